//! Style sheet, script and icons, embedded in the binary. Their path contains a digest, so browsers can cache them
//! for ever.

use bytes::Bytes;
use data_encoding::HEXLOWER;
use ring::digest::{SHA256, digest};
use std::sync::LazyLock;

/// How many bytes of the digest the path contains.
const DIGEST_BYTES: usize = 6;

/// A static file.
#[derive(Clone, Copy, Debug)]
pub struct Asset {
    pub name: &'static str,
    pub media_type: &'static str,
    pub text: &'static str,
}

pub const ASSETS: [Asset; 4] = [
    Asset {
        name: "panel.css",
        media_type: "text/css; charset=utf-8",
        text: include_str!("../static/panel.css"),
    },
    Asset {
        name: "panel.js",
        media_type: "text/javascript; charset=utf-8",
        text: include_str!("../static/panel.js"),
    },
    Asset { name: "icons.svg", media_type: "image/svg+xml", text: include_str!("../static/icons.svg") },
    Asset { name: "mark.svg", media_type: "image/svg+xml", text: include_str!("../static/mark.svg") },
];

/// The digest of all files together.
static VERSION: LazyLock<String> = LazyLock::new(|| {
    let all: String = ASSETS.iter().map(|asset| asset.text).collect();
    version_of(all.as_bytes())
});

/// A short digest, for the path of a file.
pub fn version_of(content: &[u8]) -> String {
    HEXLOWER.encode(&digest(&SHA256, content).as_ref()[..DIGEST_BYTES])
}

/// The path of a file.
pub fn url(name: &str) -> String {
    format!("/static/{}/{name}", *VERSION)
}

/// Finds a file by its name, if the version is the current one.
pub fn find(version: &str, name: &str) -> Option<(&'static str, Bytes)> {
    let asset = ASSETS.iter().find(|asset| asset.name == name && version == *VERSION)?;
    Some((asset.media_type, Bytes::from_static(asset.text.as_bytes())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn css_and_js_stay_below_60_kb() {
        let bytes: usize = ASSETS[..2].iter().map(|asset| asset.text.len()).sum();
        assert!(bytes < 60_000, "{bytes} bytes");
    }
}
