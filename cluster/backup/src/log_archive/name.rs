//! The names of the log's files.

use crate::HistoryPoint;

/// The log's folders in a cluster's folder.
pub(super) const LOG: &str = "history/log";
pub(super) const LEGACY_LOG: &str = "log";
/// No node has this number. Versions 0.8.0 and 0.9.0 leave a legacy file with it, which has no entries.
pub(super) const GUARD_NODE: u64 = 0;

/// `FIRST-BEFORE-LAST-AFTER-NODE`, with the history's hash before the first entry and after the last. So files with
/// different entries never have the same name. A legacy name is `FIRST-NODE`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct LogFileName {
    pub(crate) first: u64,
    /// `None` for a legacy file.
    pub(crate) span: Option<Span>,
    pub(crate) node: u64,
}

/// The point that a file continues, and that of its last entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Span {
    pub(crate) start: HistoryPoint,
    pub(crate) end: HistoryPoint,
}

/// A file as a part of one history.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct LogFile {
    pub(crate) name: LogFileName,
    /// Later entries may belong to another history.
    pub(crate) until: u64,
}

impl LogFile {
    pub(crate) fn whole(name: LogFileName) -> LogFile {
        LogFile { name, until: name.span.map_or(u64::MAX, |span| span.end.index) }
    }
}

impl LogFileName {
    pub(crate) fn file(self) -> String {
        let LogFileName { first, span, node } = self;
        match span {
            Some(Span { start, end }) => format!("{LOG}/{first:012}-{}-{end}-{node}", start.hash),
            None => format!("{LEGACY_LOG}/{first:012}-{node}"),
        }
    }

    pub(super) fn parse(text: &str) -> Option<LogFileName> {
        match Vec::from_iter(text.split('-'))[..] {
            [first, node] => {
                Some(LogFileName { first: first.parse().ok()?, span: None, node: node.parse().ok()? })
            }
            [first, before, last, after, node] => {
                let HistoryPoint { index: first, hash } = HistoryPoint::parse(first, before)?;
                let start = HistoryPoint { index: first.checked_sub(1)?, hash };
                let end = HistoryPoint::parse(last, after).filter(|end| end.index >= first)?;
                Some(LogFileName { first, span: Some(Span { start, end }), node: node.parse().ok()? })
            }
            _ => None,
        }
    }
}
