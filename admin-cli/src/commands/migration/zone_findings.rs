//! The conflicts between the files and their zones, and the records that are no delegation, as an import lists them.

use crate::output::{excerpt, one_line};
use escrow::ZoneFinding;
use serde::Serialize;
use std::fmt::Write;

/// How many findings of one kind the text shows, and how many the JSON has.
const PRINTED_MAX: usize = 20;
const KEPT_MAX: usize = 1000;

/// The findings of one kind.
#[derive(Debug, Serialize)]
pub struct ZoneFindingGroup {
    kind: &'static str,
    what: &'static str,
    count: usize,
    first: Vec<ZoneFindingLine>,
}

#[derive(Debug, Serialize)]
struct ZoneFindingLine {
    place: String,
    text: String,
}

impl ZoneFindingGroup {
    /// `findings` are sorted by kind.
    pub fn all(findings: &[ZoneFinding]) -> Vec<ZoneFindingGroup> {
        let line =
            |it: &ZoneFinding| ZoneFindingLine { place: it.location.to_string(), text: excerpt(&it.text) };
        let group = |same: &[ZoneFinding]| ZoneFindingGroup {
            kind: same[0].kind.as_str(),
            what: same[0].kind.heading(),
            count: same.len(),
            first: same.iter().take(KEPT_MAX).map(line).collect(),
        };
        findings.chunk_by(|one, other| one.kind == other.kind).map(group).collect()
    }

    pub fn text(&self) -> String {
        let mut out = format!("\n{}: {}\n", self.what, self.count);
        for ZoneFindingLine { place, text } in self.first.iter().take(PRINTED_MAX) {
            let _ = writeln!(out, "  {place}: {}", one_line(text));
        }
        if self.count > PRINTED_MAX {
            out += "  … and more; --notes FILE writes them all\n";
        }
        out
    }
}
