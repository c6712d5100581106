//! Lengths of time, as programs write them.

use std::time::Duration;

/// `45s`, `PT45S`, `1m30s`, `00:00:45`, or a number of some unit.
pub(in crate::cluster) fn any_duration(text: &str, unit: &str) -> Option<Duration> {
    let text = text.trim().trim_matches(['"', '\'']).to_ascii_lowercase();
    match *text.split(':').collect::<Vec<_>>() {
        [hours, minutes, seconds] => go_duration(&format!("{hours}h{minutes}m{seconds}s")),
        _ if text.parse::<f64>().is_ok() => go_duration(&format!("{text}{unit}")),
        _ => go_duration(text.strip_prefix("pt").unwrap_or(&text)),
    }
}

/// `5s`, `1m30s`, `500ms`: what Go's `time.ParseDuration` reads.
pub(in crate::cluster) fn go_duration(text: &str) -> Option<Duration> {
    let mut rest = text.trim();
    let mut total = 0.0;
    while !rest.is_empty() {
        let digits = rest.find(|c: char| !c.is_ascii_digit() && c != '.')?;
        let (number, after) = rest.split_at(digits);
        let unit = after.find(|c: char| c.is_ascii_digit()).unwrap_or(after.len());
        let (unit, next) = after.split_at(unit);
        let seconds = match unit {
            "h" => 3600.0,
            "m" => 60.0,
            "s" => 1.0,
            "ms" => 0.001,
            "us" | "µs" | "ns" => 0.0,
            _ => return None,
        };
        total += number.parse::<f64>().ok()? * seconds;
        rest = next;
    }
    Duration::try_from_secs_f64(total).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_are_read_as_go_reads_them() {
        assert_eq!(go_duration("5s"), Some(Duration::from_secs(5)));
        assert_eq!(go_duration("1m30s"), Some(Duration::from_secs(90)));
        assert_eq!(go_duration("500ms"), Some(Duration::from_millis(500)));
        assert_eq!(go_duration("5"), None);
        assert_eq!(go_duration("five"), None);
    }
}
