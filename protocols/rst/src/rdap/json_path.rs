//! The part of JSONPath (RFC 9535) that the profile's redactions use: members, indexes, `[:n]`, and filters that
//! compare with a text.

use serde_json::Value;

/// The selected values. `None` if the path has other syntax.
pub fn select<'v>(root: &'v Value, path: &str) -> Option<Vec<&'v Value>> {
    let mut nodes = vec![root];
    let mut rest = path.strip_prefix(['$', '@'])?;

    while !rest.is_empty() {
        let items: Vec<&Value> = nodes.iter().copied().flat_map(super::profile::list).collect();
        let selected: Vec<&'v Value>;
        if let Some(after) = rest.strip_prefix('.') {
            let (name, after) = after.split_at(after.find(['.', '[']).unwrap_or(after.len()));
            if name.is_empty() {
                return None;
            }
            (selected, rest) = (nodes.iter().copied().filter_map(|node| node.get(name)).collect(), after);
        } else if let Some(after) = rest.strip_prefix("[?(") {
            let (filter, after) = after.split_once(")]")?;
            let (inner, text) = filter.split_once("==")?;
            let text = text.trim().trim_matches(['\'', '"']);
            let is_match = |item: &&Value| {
                select(item, inner.trim()).is_some_and(|found| found.iter().any(|it| *it == text))
            };
            (selected, rest) = (items.into_iter().filter(is_match).collect(), after);
        } else {
            let (index, after) = rest.strip_prefix('[')?.split_once(']')?;
            let (skip, take) = match index.strip_prefix(':') {
                Some(end) => (0, end.parse().ok()?),
                None => (index.parse().ok()?, 1),
            };
            let part = |node: &'v Value| super::profile::list(node).skip(skip).take(take);
            (selected, rest) = (nodes.iter().copied().flat_map(part).collect(), after);
        }
        nodes = selected;
    }

    Some(nodes)
}
