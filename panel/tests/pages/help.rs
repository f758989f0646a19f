//! How the panel serves a manual. The tests of a real node check the real one.

use crate::harness::{Harness, assert_has, assert_lacks};

pub const MANUAL: panel::Manual = &[
    ("LICENSE", b"<script>terms</script>"),
    ("docs/SUMMARY.md", CONTENTS.as_bytes()),
    ("docs/how-to/guide.md", GUIDE.as_bytes()),
    ("docs/how-to/hostile.md", HOSTILE.as_bytes()),
    ("docs/images/page.png", b"picture"),
];

const CONTENTS: &str = "# Contents

# Operators

# Staff

- [Guide](how-to/guide.md)

# Registrars

- [Hostile](how-to/hostile.md)

# Design decisions
";

const GUIDE: &str = "# A `short` guide

[Up](../SUMMARY.md#staff), [down](#cant-log-in), [terms](./../../LICENSE), [web](https://example.net/),
[source](../../src/lib.rs), [![a page](../images/page.png)](missing.md) and [outside](../../../LICENSE).

## Can't log in?

| key | value |
|---|--:|
| size | 7 <!-- a secret --> |

<!-- a secret
on two lines -->

## Can't log in?

    <!-- code --> <table>
";

const HOSTILE: &str = r#"# <script>title</script>

<script>alert(1)</script>

<!-- a comment --><iframe src="/">

Text <img src=x onerror=alert(1)>, [a](javascript:alert(1)), [b](JaVaScRiPt:alert(1)), <javascript:alert(1)>,
[c](&#106;avascript:alert(1)), [d](data:text/html,x), [e](//example.net/), [f](/logout), ![g](javascript:alert(1)),
[h][reference], [i](<#" onclick="alert(1)> '" onclick="alert(1)').

[reference]: javascript:alert(1)
"#;

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_guide_has_anchors_links_tables_and_images() {
    let harness = Harness::new();
    let page = harness.get("alpha-reader", "/help/docs/how-to/guide.md").await;
    assert_has(
        &page,
        &[
            "<title>A short guide · ",
            r#"<h1 id="a-short-guide">"#,
            r#"<h2 id="cant-log-in">"#,
            r#"<h2 id="cant-log-in-1">"#,
            r#"<a href="/help/docs/SUMMARY.md#staff">Up</a>"#,
            r##"<a href="#cant-log-in">down</a>"##,
            r#"<a href="/help/LICENSE">terms</a>"#,
            r#"<a href="https://example.net/">web</a>"#,
            r#"source, <img src="/help/docs/images/page.png" alt="a page" /> and outside."#,
            "<td>size</td>",
            "&lt;!-- code --&gt; &lt;table&gt;",
        ],
    );
    assert_lacks(&page, &["secret", "two lines", "style="]);
    assert_eq!(page.text.matches("<h1").count(), 1);

    for (path, media_type) in
        [("docs/images/page.png", "image/png"), ("LICENSE", "text/plain; charset=utf-8")]
    {
        let file = harness.get("alpha-reader", &format!("/help/{path}")).await;
        assert_eq!(file.headers["content-type"], media_type);
        assert_eq!(file.headers["x-content-type-options"], "nosniff");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn staff_and_registrars_get_their_own_contents() {
    let harness = Harness::new();
    let parts = async |user, path| {
        let page = harness.get(user, path).await;
        let article = test_support::html::contents(&page.text, "<article", "</article>").next().unwrap();
        Vec::from_iter(
            article.split("<h2 id=\"").skip(1).map(|rest| rest.split('"').next().unwrap().to_owned()),
        )
    };
    assert_eq!(parts("alpha-reader", "/help/").await, ["registrars"]);
    assert_eq!(parts("support", "/help/").await, ["staff", "operators", "registrars"]);
    assert!(parts("support", "/help/docs/SUMMARY.md").await.contains(&"design-decisions".to_owned()));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_contents_are_english_in_a_translated_frame() {
    let page =
        Harness::new().request("support", "GET", "/help/", String::new(), &[("accept-language", "de")]).await;
    assert_has(
        &page,
        &[
            r#"<html lang="de""#,
            "<span>Hilfe</span>",
            r#"<article class="manual" lang="en""#,
            r#"<h2 id="staff">Staff</h2>"#,
            r#"href="/help/docs/how-to/guide.md""#,
        ],
    );
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn raw_html_and_script_links_become_text() {
    let page = Harness::new().get("support", "/help/docs/how-to/hostile.md").await;
    assert_has(&page, &["&lt;script&gt;alert(1)&lt;/script&gt;", "&lt;iframe", "&lt;img src=x"]);
    assert_lacks(&page, &["<script>", "a comment", "onclick=\""]);

    let article = test_support::html::contents(&page.text, "<article", "</article>").next().unwrap();
    let tags: Vec<_> = article.split('<').skip(1).filter_map(|rest| rest.split([' ', '>']).next()).collect();
    let unexpected: Vec<_> = tags.iter().filter(|tag| !["h1", "/h1", "p", "/p"].contains(*tag)).collect();
    assert_eq!(unexpected, [&"a", &"/a"], "only the link within the page stays: {article}");
    assert!(article.contains("<a href=\"#"), "{article}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn only_the_table_is_served() {
    let harness = Harness::new();
    for path in [
        "Cargo.toml",
        "../Cargo.toml",
        "docs/../LICENSE",
        "docs/%2e%2e/LICENSE",
        "..%2fREADME.md",
        "/LICENSE",
        "docs/",
    ] {
        assert_eq!(harness.get("administrator", &format!("/help/{path}")).await.status, 404, "{path}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_visitor_must_sign_in_and_then_returns_to_the_guide() {
    let harness = Harness::new();
    for path in ["/help/", "/help/docs/how-to/guide.md", "/help/docs/images/page.png", "/help/nothing"] {
        let page = harness.get("", path).await;
        assert_eq!((page.status, page.location), (303, format!("/login?to={path}")));
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_help_link_depends_on_the_section_and_the_user() {
    let harness = Harness::new();
    for (user, path, guide) in [
        ("administrator", "/domains/alpha-name.test", "docs/how-to/domains.md"),
        ("administrator", "/cases", "docs/how-to/cases.md"),
        ("administrator", "/contacts/alpha-owner", "docs/how-to/control-panel.md#look-at-a-contact"),
        ("administrator", "/cluster", "docs/how-to/control-panel.md#watch-the-cluster"),
        ("alpha-owner", "/cases", "docs/how-to/registrar-panel.md#answer-a-case"),
        ("administrator", "/seller", "docs/how-to/billing.md#set-up-invoices"),
        ("administrator", "/domains/alpha-name.test/hold", "docs/how-to/domains.md#put-a-domain-on-hold"),
        ("alpha-owner", "/domains/alpha-name.test/renew", "docs/how-to/registrar-panel.md#change-a-domain"),
        ("alpha-owner", "/me", "docs/how-to/registrar-panel.md#change-your-own-account"),
        ("alpha-owner", "/search?q=nothing", ""),
    ] {
        assert_has(&harness.get(user, path).await, &[&format!("help\" href=\"/help/{guide}\"")]);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_search_for_help_offers_the_manual() {
    let harness = Harness::new();
    for (language, text) in
        [("en", "help"), ("en", "manual"), ("de", "Help"), ("de", "hilfe"), ("fr", "aide")]
    {
        let path = format!("/search?q={text}");
        let page = harness
            .request("alpha-owner", "GET", &path, String::new(), &[("accept-language", language)])
            .await;
        assert_eq!(page.location, "/help/", "{text} in {language}");
    }
    assert_has(&harness.get("support", "/search?as=suggestions&q=help").await, &["href=\"/help/\""]);
}
