//! SSH keys as users have them.

use crate::{ApiError, values::Secret};
use base64::{
    Engine,
    prelude::{BASE64_STANDARD, BASE64_STANDARD_NO_PAD},
};
use ring::digest::{SHA256, digest};

/// The keys in a `.pub` file, a `known_hosts` file or the output of `ssh-keyscan`, each as `TYPE BASE64`.
pub(super) fn parse_host_keys(text: &str) -> Result<Vec<String>, ApiError> {
    // a key begins with the length and the name of its type (RFC 4253 section 6.6)
    let is_key = |pair: &&[&str]| {
        let blob = BASE64_STANDARD.decode(pair[1]).unwrap_or_default();
        blob.len() > 4 + pair[0].len() && blob[4..].starts_with(pair[0].as_bytes())
    };
    let lines =
        text.lines().enumerate().filter(|(_, line)| !line.trim().is_empty() && !line.trim().starts_with('#'));
    let key = |(index, line): (usize, &str)| {
        let words: Vec<&str> = line.split_whitespace().collect();
        words
            .windows(2)
            .find(is_key)
            .filter(|_| !words[0].starts_with('@'))
            .map(|pair| pair.join(" "))
            .ok_or_else(|| {
                let message =
                    format!("line {} of the host keys is not a key such as \"ssh-ed25519 AAAA…\"", index + 1);
                ApiError::bad_request("host_keys", message)
            })
    };
    lines.map(key).collect()
}

/// `ssh-ed25519 SHA256:…`, as `ssh-keygen -l` prints it.
pub(super) fn fingerprint(host_key: &str) -> String {
    let (kind, blob) = host_key.split_once(' ').unwrap_or_default();
    let hash = digest(&SHA256, &BASE64_STANDARD.decode(blob).unwrap_or_default());
    format!("{kind} SHA256:{}", BASE64_STANDARD_NO_PAD.encode(hash))
}

/// A private key with the line ends that OpenSSH needs.
pub(super) fn parse_identity(key: &Secret) -> Result<Secret, ApiError> {
    let lines: Vec<&str> = key.expose().lines().map(str::trim).filter(|line| !line.is_empty()).collect();
    let is_marker = |line: &str, word: &str| line.starts_with(word) && line.ends_with(" PRIVATE KEY-----");
    let message = match lines[..] {
        [first, second, .., last] if is_marker(first, "-----BEGIN") && is_marker(last, "-----END") => {
            // the beginning of OpenSSH's format with the cipher "none"
            let is_open = !first.contains("OPENSSH") || second.starts_with("b3BlbnNzaC1rZXktdjEAAAAABG5vbmU");
            if is_open && !first.contains("ENCRYPTED") && !second.contains("ENCRYPTED") {
                return Ok(Secret::new(lines.join("\n") + "\n"));
            }
            "the SSH key has a passphrase: remove it from a copy with `ssh-keygen -p -f COPY`; the registry encrypts the key"
        }
        _ => "the SSH key is not a private key in the format of OpenSSH or PEM: name the file without .pub",
    };
    Err(ApiError::bad_request("ssh_key", message))
}
