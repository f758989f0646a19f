//! Lets one input of the fuzzer stand for several files.

/// Splits an input at lines of the form `>>> name`. Whatever comes before the first such line is no file, and neither is
/// a part whose name could lead out of a folder.
pub fn files(input: &[u8]) -> Vec<(&str, Vec<u8>)> {
    let mut files: Vec<(&str, Vec<u8>)> = Vec::new();
    for line in input.split_inclusive(|byte| *byte == b'\n') {
        match (line.strip_prefix(b">>> "), files.last_mut()) {
            (Some(name), _) => files.push((str::from_utf8(name).unwrap_or_default().trim(), Vec::new())),
            (None, Some((_, content))) => content.extend(line),
            (None, None) => {}
        }
    }
    files.retain(|(name, _)| {
        name.len() <= 100 && name.split('/').all(|part| !matches!(part, "" | "." | ".."))
    });
    files
}
