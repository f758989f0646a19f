//! The product builds XML trees in one place, which checks their limits first.

use super::{assert_none, source_scanner::rust};

#[test]
fn only_bounded_xml_builds_a_tree() {
    let builds_tree = |code: &str| {
        let product = code.split("\nmod tests {").next().unwrap_or_default();
        product.contains("roxmltree") && product.contains("Document::parse")
    };
    let sources = rust().iter().filter(|source| source.path.contains("/src/") && builds_tree(source.code()));
    let (inside, outside): (Vec<_>, Vec<_>) =
        sources.map(|source| source.path.clone()).partition(|path| path.starts_with("lib/bounded-xml/"));

    assert!(!inside.is_empty(), "the search finds nothing");
    assert_none(&outside, "use bounded_xml::parse");
}
