//! Ways between folders and files.

/// The folder of a path; empty for the top folder, unless that is the root of all paths.
pub(crate) fn folder_of(path: &str) -> &str {
    match memchr::memrchr(b'/', path.as_bytes()) {
        Some(0) if path.len() > 1 => "/",
        Some(end) => path.get(..end).unwrap_or(""),
        None => "",
    }
}

/// A folder and those that it is in, from the inside.
pub(crate) fn up_from(folder: &str) -> impl Iterator<Item = &str> {
    std::iter::successors(Some(folder), |inner| Some(folder_of(inner)).filter(|above| above != inner))
}

/// How a file is named from a folder, both with `/` between folders: `web.yaml`, `../shop/web.yaml`. A folder ends with a
/// `/`, and is empty when paths count from it already. Where there is no way, as to another drive, the file keeps its name.
pub fn way(folder: &str, file: &str) -> String {
    let same = folder.bytes().zip(file.bytes()).take_while(|(a, b)| a == b).count();
    let shared = folder.as_bytes().get(..same).unwrap_or_default().iter().rposition(|byte| *byte == b'/');
    let shared = shared.map_or(0, |slash| slash + 1);
    let (up, down) = (folder.get(shared..).unwrap_or(""), file.get(shared..).unwrap_or(file));
    let is_elsewhere = shared == 0 && (folder.starts_with('/') != file.starts_with('/') || folder.contains(':'));
    if is_elsewhere || shared == 1 && folder.starts_with("//") {
        file.to_owned()
    } else {
        "../".repeat(up.matches('/').count()) + down
    }
}

/// Where a path leads to from a folder with a `/` behind it.
pub fn resolve(folder: &str, path: &str) -> String {
    let is_absolute = path.starts_with('/') || path.get(1..3) == Some(":/");
    let whole = if is_absolute { path.to_owned() } else { format!("{folder}{path}") };
    let mut parts: Vec<&str> = Vec::new();
    for part in whole.split('/') {
        match part {
            "." => {}
            ".." if parts.last().is_some_and(|last| !matches!(*last, "" | "..")) => drop(parts.pop()),
            _ => parts.push(part),
        }
    }
    parts.join("/")
}

#[cfg(test)]
mod tests {
    use super::{resolve, way};

    #[test]
    fn a_way_leads_up_to_what_is_shared_and_then_down() {
        for (folder, file, expected) in [
            ("/work/shop/", "/work/shop/apps/web.yaml", "apps/web.yaml"),
            ("/work/shop/", "/work/shopping/web.yaml", "../shopping/web.yaml"),
            ("/work/shop/team-a/", "/work/shop/team-b/web.yaml", "../team-b/web.yaml"),
            ("/work/", "/web.yaml", "../web.yaml"),
            ("/", "/work/web.yaml", "work/web.yaml"),
            ("", "apps/web.yaml", "apps/web.yaml"),
            ("", "/work/web.yaml", "/work/web.yaml"),
            ("/work/", "<stdin>", "<stdin>"),
            ("C:/work/", "D:/web.yaml", "D:/web.yaml"),
            ("C:/work/shop/", "C:/work/web.yaml", "../web.yaml"),
        ] {
            assert_eq!(way(folder, file), expected, "{folder} to {file}");
        }
    }
    #[test]
    fn a_path_leads_from_its_folder() {
        assert_eq!(resolve("/shop/apps/", "../base/./web.yaml"), "/shop/base/web.yaml");
        assert_eq!(resolve("/shop/", "/etc/web.yaml"), "/etc/web.yaml");
        assert_eq!(resolve("", "../web.yaml"), "../web.yaml");
        assert_eq!(resolve("/", "../web.yaml"), "/../web.yaml");
    }
}
