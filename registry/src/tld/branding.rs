//! The registry's name, colour and logo, as the control panel and the look-up page show them.

use crate::engine::{
    outcome::Reply,
    refusal::{Refusal, RuleError},
    rule::{Rule, RuleContext},
    tables,
};
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError};

/// The largest logo. Pages read it with the name, so it stays small.
pub const LOGO_BYTES_MAX: usize = 64 << 10;
/// The most characters in a name.
const NAME_MAX: usize = 60;

/// What is absent has the product's default.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Branding {
    pub name: Option<String>,
    /// `#rrggbb`. White text on it has a contrast of 4.5 to 1 or more.
    pub color: Option<String>,
    pub logo: Option<Logo>,
}

impl Record for Branding {}

impl Branding {
    pub fn load(db: &impl Read) -> Result<Branding, StorageError> {
        Ok(db.get(&tables::BRANDING, &0)?.unwrap_or_default())
    }
}

/// An image. SVG can contain scripts, so serve it with a content security policy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Logo {
    pub media_type: String,
    pub bytes: Vec<u8>,
}

impl Logo {
    /// `None` if it is not SVG, PNG, JPEG or WebP.
    pub fn from_bytes(bytes: Vec<u8>) -> Option<Logo> {
        Some(Logo { media_type: media_type(&bytes)?.to_owned(), bytes })
    }
}

fn media_type(bytes: &[u8]) -> Option<&'static str> {
    let is_svg = |text: &str| {
        let text = text.trim_start_matches('\u{feff}').trim();
        text.starts_with('<') && text.contains("http://www.w3.org/2000/svg") && text.ends_with("</svg>")
    };
    match bytes {
        [0x89, b'P', b'N', b'G', ..] => Some("image/png"),
        [0xff, 0xd8, 0xff, ..] => Some("image/jpeg"),
        [b'R', b'I', b'F', b'F', _, _, _, _, b'W', b'E', b'B', b'P', ..] => Some("image/webp"),
        _ => std::str::from_utf8(bytes).is_ok_and(is_svg).then_some("image/svg+xml"),
    }
}

/// Whether a colour is `#rrggbb`, and white text on it is readable by WCAG 2: its relative luminance is at most 0.183.
fn is_readable_color(color: &str) -> bool {
    let digits =
        color.strip_prefix('#').filter(|hex| hex.len() == 6 && hex.bytes().all(|b| b.is_ascii_hexdigit()));
    let Some(rgb) = digits.and_then(|hex| u32::from_str_radix(hex, 16).ok()) else { return false };
    // sRGB to linear light, in millionths: a cubic that is within 0.002 of the standard's curve
    let linear = |shift: u32| {
        let c = u64::from((rgb >> shift) & 0xff) * 1_000_000 / 255;
        c * (c * (c * 305_306 / 1_000_000 + 682_171) / 1_000_000 + 12_523) / 1_000_000
    };
    (2126 * linear(16) + 7152 * linear(8) + 722 * linear(0)) / 10_000 <= 182_000
}

/// Replaces the branding.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BrandingSet {
    pub branding: Branding,
}

impl Rule for BrandingSet {
    fn object(&self) -> String {
        "repository".into()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;

        let Branding { name, color, logo } = &self.branding;
        let is_name = |name: &str| {
            (1..=NAME_MAX).contains(&name.trim().chars().count()) && !name.contains(char::is_control)
        };
        let is_logo = |logo: &Logo| {
            logo.bytes.len() <= LOGO_BYTES_MAX && media_type(&logo.bytes) == Some(logo.media_type.as_str())
        };
        let checks = [
            (name.as_deref().is_none_or(is_name), "name", "one line of 1 to 60 characters"),
            (
                color.as_deref().is_none_or(is_readable_color),
                "color",
                "written as #1d4fa8, and dark enough for white text (contrast 4.5:1)",
            ),
            (logo.as_ref().is_none_or(is_logo), "logo", "an SVG, PNG, JPEG or WebP image of at most 64 KiB"),
        ];
        if let Some((_, field, reason)) = checks.into_iter().find(|(is_valid, ..)| !is_valid) {
            return Err(Refusal::RepositoryInvalid { field: field.into(), reason: reason.into() }.into());
        }

        match ctx.get(&tables::BRANDING, &0)? {
            Some(old) => ctx.replace(&tables::BRANDING, &0, &old, &self.branding)?,
            None => ctx.insert(&tables::BRANDING, &0, &self.branding)?,
        }
        Ok(Reply::Ok)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn color_must_contrast_with_white() {
        // white has 4.6:1 on #757575, and 4.48:1 on #777777
        for color in ["#000000", "#1d4fa8", "#757575", "#C8102E", "#0000ff"] {
            assert!(is_readable_color(color), "{color}");
        }
        for color in ["#777777", "#ff0000", "#ffff00", "1d4fa8", "#123", "#+12345", "#00000;}", "red"] {
            assert!(!is_readable_color(color), "{color}");
        }
    }

    #[test]
    fn logo_type_comes_from_its_content() {
        let svg = b"<?xml version=\"1.0\"?>\n<svg xmlns=\"http://www.w3.org/2000/svg\"></svg>\n";
        let files: [&[u8]; 5] = [svg, &svg[..60], b"\x89PNG\r\n", b"<html></html>", b""];
        assert_eq!(files.map(media_type), [Some("image/svg+xml"), None, Some("image/png"), None, None]);
    }
}
