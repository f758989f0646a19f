//! Pages of text, rules and QR codes. Positions are in points from the top left corner of an A4 sheet.
//!
//! The embedded font covers Latin, Greek and Cyrillic, which need no shaping. Other characters show as U+FFFD.

use super::PdfError;
use icu_normalizer::ComposingNormalizerBorrowed;
use krilla::{
    Document,
    color::luma,
    geom::{PathBuilder, Point, Rect},
    metadata::Metadata,
    page::PageSettings,
    paint::Fill,
    text::{Font, GlyphId, KrillaGlyph},
};
use qrcode::{Color, EcLevel, QrCode};
use ttf_parser::Face;

pub const WIDTH: f32 = 595.28;
pub const HEIGHT: f32 = 841.89;

const REGULAR: &[u8] = include_bytes!("../../fonts/NotoSans-Regular.ttf");
const BOLD: &[u8] = include_bytes!("../../fonts/NotoSans-Bold.ttf");

#[derive(Clone, Copy)]
pub struct Style {
    pub size: f32,
    pub is_bold: bool,
    /// 0 is black.
    pub gray: u8,
}

enum Mark {
    Text {
        x: f32,
        y: f32,
        style: Style,
        text: String,
    },
    /// Each has its left edge, top edge, width and height.
    Boxes {
        boxes: Vec<[f32; 4]>,
        gray: u8,
    },
}

pub struct Canvas {
    faces: [Face<'static>; 2],
    pages: Vec<Vec<Mark>>,
    /// The page that marks go to.
    pub page: usize,
}

impl Canvas {
    pub fn new() -> Result<Canvas, PdfError> {
        let face = |bytes| Face::parse(bytes, 0).map_err(|_| PdfError::Font);
        Ok(Canvas { faces: [face(REGULAR)?, face(BOLD)?], pages: vec![Vec::new()], page: 0 })
    }

    pub fn add_page(&mut self) {
        self.page = self.pages.len();
        self.pages.push(Vec::new());
    }

    /// A character's glyph, and its width for a font size of 1.
    fn glyph(&self, c: char, style: Style) -> (u16, f32) {
        let face = &self.faces[usize::from(style.is_bold)];
        let id =
            face.glyph_index(c).or_else(|| face.glyph_index(char::REPLACEMENT_CHARACTER)).unwrap_or_default();
        (id.0, f32::from(face.glyph_hor_advance(id).unwrap_or_default()) / f32::from(face.units_per_em()))
    }

    fn width(&self, text: &str, style: Style) -> f32 {
        text.chars().map(|c| self.glyph(c, style).1).sum::<f32>() * style.size
    }

    /// Breaks a text into lines, at spaces where it can.
    pub fn wrap(&self, text: &str, style: Style, width: f32) -> Vec<String> {
        let mut lines = Vec::new();
        let mut line = String::new();
        for c in text.chars() {
            line.push(c);
            if c != ' ' && self.width(&line, style) > width {
                let rest =
                    line.split_off(line.rfind(' ').map_or(line.len() - c.len_utf8(), |space| space + 1));
                lines.push(std::mem::replace(&mut line, rest).trim_end().to_owned());
            }
        }
        lines.push(line);
        lines
    }

    /// `y` is the baseline.
    pub fn text(&mut self, x: f32, y: f32, style: Style, text: &str) {
        let face = &self.faces[usize::from(style.is_bold)];
        let composed = ComposingNormalizerBorrowed::new_nfc().normalize(text);
        let text = composed.replace(|c: char| face.glyph_index(c).is_none(), "\u{fffd}");
        if !text.is_empty() {
            self.pages[self.page].push(Mark::Text { x, y, style, text });
        }
    }

    /// A text that ends at `x`. It gets smaller if it is wider than `room`.
    pub fn text_right(&mut self, x: f32, room: f32, y: f32, style: Style, text: &str) {
        let style = Style { size: style.size * (room / self.width(text, style)).min(1.0), ..style };
        self.text(x - self.width(text, style), y, style, text);
    }

    pub fn rule(&mut self, left: f32, right: f32, y: f32, gray: u8) {
        self.pages[self.page].push(Mark::Boxes { boxes: vec![[left, y, right - left, 0.5]], gray });
    }

    /// EPC069-12 asks for error correction level M. The caller leaves a margin around it.
    pub fn qr_code(&mut self, x: f32, y: f32, side: f32, text: &str) -> Result<(), PdfError> {
        let code = QrCode::with_error_correction_level(text, EcLevel::M).map_err(|_| PdfError::QrCode)?;
        let modules = code.to_colors();
        let width = code.width();
        let unit = side / width as f32;
        let dark = modules.iter().enumerate().filter(|(_, color)| **color == Color::Dark);
        let boxes =
            dark.map(|(at, _)| [x + (at % width) as f32 * unit, y + (at / width) as f32 * unit, unit, unit]);
        self.pages[self.page].push(Mark::Boxes { boxes: boxes.collect(), gray: 0 });
        Ok(())
    }

    pub fn finish(self, metadata: Metadata) -> Result<Vec<u8>, PdfError> {
        let font = |bytes: &'static [u8]| Font::new(bytes.into(), 0).ok_or(PdfError::Font);
        let fonts = [font(REGULAR)?, font(BOLD)?];
        let fill = |gray: u8| Some(Fill { paint: luma::Color::new(gray).into(), ..Fill::default() });

        let mut document = Document::new();
        document.set_metadata(metadata);
        for marks in &self.pages {
            let mut page = document.start_page_with(PageSettings::from_wh(WIDTH, HEIGHT).unwrap_or_default());
            let mut surface = page.surface();
            for mark in marks {
                match mark {
                    Mark::Text { x, y, style, text } => {
                        let start = Point::from_xy(*x, *y);
                        let font = fonts[usize::from(style.is_bold)].clone();
                        surface.set_fill(fill(style.gray));
                        surface.draw_glyphs(start, &self.glyphs(text, *style), font, text, style.size, false);
                    }
                    Mark::Boxes { boxes, gray } => {
                        let mut path = PathBuilder::new();
                        let rects = boxes
                            .iter()
                            .filter_map(|&[x, y, width, height]| Rect::from_xywh(x, y, width, height));
                        rects.for_each(|rect| path.push_rect(rect));
                        surface.set_fill(fill(*gray));
                        if let Some(path) = path.finish() {
                            surface.draw_path(&path);
                        }
                    }
                }
            }

            surface.finish();
            page.finish();
        }

        document.finish().map_err(|error| PdfError::Writer(format!("{error:?}")))
    }

    fn glyphs(&self, text: &str, style: Style) -> Vec<KrillaGlyph> {
        let glyph = |(at, c): (usize, char)| {
            let (id, advance) = self.glyph(c, style);
            KrillaGlyph::new(GlyphId::new(id.into()), advance, 0.0, 0.0, 0.0, at..at + c.len_utf8(), None)
        };
        text.char_indices().map(glyph).collect()
    }
}
