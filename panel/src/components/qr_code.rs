//! QR codes, drawn as inline SVG. They are black on white in every colour scheme, because scanners need that.

use askama::Template;
use qrcode::{Color, EcLevel};

/// The empty border that ISO/IEC 18004 asks for, in modules.
const QUIET_ZONE: usize = 4;

#[derive(Clone, Debug, Template)]
#[template(
    ext = "html",
    source = r##"<svg class="qr" width="200" height="200" viewBox="0 0 {{ size }} {{ size }}" shape-rendering="crispEdges" role="img" aria-label="{{ label }}"><rect width="{{ size }}" height="{{ size }}" fill="#fff"/><path fill="#000" d="{{ path }}"/></svg>"##
)]
pub struct QrCode {
    label: String,
    /// The length of a side in modules, with the quiet zone.
    size: usize,
    path: String,
}

impl QrCode {
    /// Encodes `text` with error correction level M. `label` is for screen readers. `None`: the text is too long.
    pub fn new(text: &str, label: String) -> Option<QrCode> {
        let code = qrcode::QrCode::with_error_correction_level(text, EcLevel::M).ok()?;
        let mut path = String::new();
        for (y, row) in code.to_colors().chunks(code.width()).enumerate() {
            let mut x = QUIET_ZONE;
            for run in row.chunk_by(PartialEq::eq) {
                if run[0] == Color::Dark {
                    path.push_str(&format!("M{x} {}h{len}v1h-{len}z", y + QUIET_ZONE, len = run.len()));
                }
                x += run.len();
            }
        }
        Some(QrCode { label, size: code.width() + 2 * QUIET_ZONE, path })
    }
}

impl From<QrCode> for super::Line {
    fn from(code: QrCode) -> super::Line {
        super::Inline::QrCode(code).into()
    }
}
