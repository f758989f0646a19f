//! The manual as a real node serves it.

use crate::panel::http_client::Client;
use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::Path,
};
use tests::{admin_cli::admin_args, test_cluster::TestCluster};

/// Each text between these two marks.
fn between<'t>(text: &'t str, start: &'t str, end: &'t str) -> impl Iterator<Item = &'t str> {
    text.split(start).skip(1).filter_map(move |rest| Some(rest.split_once(end)?.0))
}

/// The guides that the menus and the forms name. No registry shows all of them, so they come from the source.
fn help_links() -> Vec<String> {
    let layout = Path::new(env!("CARGO_MANIFEST_DIR")).join("../panel/src/layout");
    let sources =
        ["navigation.rs", "form_guides.rs"].map(|file| fs::read_to_string(layout.join(file)).unwrap());
    let guides = sources.iter().flat_map(|source| source.split('"')).filter(|text| text.contains(".md"));
    guides.map(|guide| format!("/help/docs/{guide}")).collect()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn every_help_link_and_every_link_of_the_manual_has_its_target() {
    let registry = TestCluster::start(1, 0);
    admin_args(&registry, &["user", "add", "clerk", "--role", "support"]);
    let mut client = Client::new(&registry);
    client.log_in("clerk");

    // Each link, with the page that has it.
    let mut links: Vec<_> = help_links().into_iter().map(|link| (link, "the menu".to_owned())).collect();
    assert!(links.len() > 150, "{links:?}");
    links.push(("/help/".into(), "the search".into()));

    let mut anchors = BTreeMap::<String, BTreeSet<String>>::new();
    while let Some((link, from)) = links.pop() {
        let (path, anchor) = link.split_once('#').unwrap_or((&link, ""));
        let own = anchors.entry(path.to_owned()).or_insert_with(|| {
            let page = client.get(path);
            assert_eq!(page.status, 200, "{link} in {from}");
            if !page.is_html {
                return BTreeSet::new();
            }
            links.extend(targets(path, &page.text).into_iter().map(|link| (link, path.to_owned())));
            ids(path, &page.text)
        });
        assert!(anchor.is_empty() || own.contains(anchor), "{link} in {from}");
    }
    assert!(anchors.len() > 150, "only {} files were reached", anchors.len());
}

/// The links and images of a page's article that stay in the panel.
fn targets(path: &str, page: &str) -> Vec<String> {
    let article = between(page, "<article", "</article>").next().unwrap();
    let all = between(article, "<a href=\"", "\"").chain(between(article, "<img src=\"", "\""));
    let local = all.filter(|link| !link.starts_with("http"));
    local.map(|link| if link.starts_with('#') { format!("{path}{link}") } else { link.to_owned() }).collect()
}

/// The IDs of a page. A heading must not have one that the frame uses.
fn ids(path: &str, page: &str) -> BTreeSet<String> {
    let mut all = BTreeSet::new();
    for id in between(page, "<", ">").filter_map(|tag| between(tag, " id=\"", "\"").next()) {
        assert!(all.insert(id.to_owned()), "{path} has the ID {id} twice");
    }
    all
}
