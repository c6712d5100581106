//! Kubernetes' quantities: `100m`, `1.5`, `2Gi`.
//! Source: apimachinery `pkg/api/resource/quantity.go`.

/// What a quantity comes to in thousandths, rounded up; `None` for what is none.
pub fn thousandths(text: &str) -> Option<i64> {
    let text = text.trim();
    let end = text.find(|c: char| !(c.is_ascii_digit() || matches!(c, '.' | '+' | '-'))).unwrap_or(text.len());
    let (number, suffix) = text.split_at(end);
    let number: f64 = if number.is_empty() && !suffix.is_empty() { 0.0 } else { number.parse().ok()? };
    let factor = match suffix {
        "" => 1e3,
        "n" => 1e-6,
        "u" => 1e-3,
        "m" => 1.0,
        "k" => 1e6,
        "M" => 1e9,
        "G" => 1e12,
        "T" => 1e15,
        "P" => 1e18,
        "E" => 1e21,
        "Ki" => 1e3 * 1024.0,
        "Mi" => 1e3 * 1024.0 * 1024.0,
        "Gi" => 1e3 * 1024.0 * 1024.0 * 1024.0,
        "Ti" => 1e3 * 1024.0 * 1024.0 * 1024.0 * 1024.0,
        "Pi" => 1e3 * 1024.0 * 1024.0 * 1024.0 * 1024.0 * 1024.0,
        "Ei" => 1e3 * 1024.0 * 1024.0 * 1024.0 * 1024.0 * 1024.0 * 1024.0,
        _ => 1e3 * 10_f64.powi(suffix.strip_prefix(['e', 'E'])?.parse().ok()?),
    };
    let product: f64 = number * factor;
    // 0.07 times 1000 is a little more than 70.
    let whole = product.round();
    let is_whole = (product - whole).abs() <= 4.0 * f64::EPSILON * product.abs();
    // Floats hold whole numbers up to 2^53, and more than that is more than any node has.
    #[expect(clippy::cast_possible_truncation, reason = "a conversion of a float stops at the ends of the range")]
    Some(if is_whole { whole } else { product.ceil() } as i64)
}

/// Thousandths as one writes them: `1500m`, `3`, and for what comes to a mebibyte or more, `768Mi`.
pub(crate) fn as_quantity(thousandths: i64) -> String {
    const UNITS: [(&str, i64); 4] = [("Gi", 1 << 30), ("Mi", 1 << 20), ("G", 1_000_000_000), ("M", 1_000_000)];
    let whole = thousandths / 1000;
    match UNITS.iter().find(|(_, size)| whole > 0 && thousandths % (size * 1000) == 0) {
        Some((unit, size)) => format!("{}{unit}", whole / size),
        None if whole >= 1 << 20 => format!("{}Mi", (whole >> 20) + 1),
        None if thousandths % 1000 == 0 => whole.to_string(),
        None => format!("{thousandths}m"),
    }
}

#[cfg(test)]
mod tests {
    use super::{as_quantity, thousandths};

    #[test]
    fn quantities_are_written_short_and_never_too_small() {
        let table =
            [("0", "0"), ("1.5", "1500m"), ("2000m", "2"), ("2048Mi", "2Gi"), ("1.5G", "1500M"), ("1025Ki", "2Mi")];
        for (text, expected) in table {
            assert_eq!(thousandths(text).map(as_quantity).as_deref(), Some(expected));
        }
    }

    #[test]
    fn quantities_are_read_as_kubernetes_reads_them() {
        let table = [
            ("100m", Some(100)),
            ("0.5", Some(500)),
            ("2", Some(2000)),
            ("1Ki", Some(1_024_000)),
            ("1e3", Some(1_000_000)),
            ("12E1", Some(120_000)),
            ("500u", Some(1)),
            ("2k", Some(2_000_000)),
            ("0.07", Some(70)),
            ("1E", Some(i64::MAX)),
            ("Mi", Some(0)),
            ("1K", None),
            ("500mo", None),
            ("512MB", None),
            ("half", None),
            ("1 Gi", None),
            ("", None),
        ];
        for (text, expected) in table {
            assert_eq!(thousandths(text), expected, "{text}");
        }
    }
}
