//! Lists of names, and the cases that they open.

use crate::{
    run_cli::{RunOutput, run_ok, run_on},
    support::Node,
};
use operations::{
    cases::FeedScanner,
    values::{ListKind, NameList, NameListError},
};
use std::fs;

async fn start() -> Node {
    let node = Node::start().await;
    run_ok(&node, &["tld", "create", "example", "--open", "--minimum-data"]).await;
    node.create_registrars(&["alpha"]).await;
    for name in ["bad.example", "hoster.example"] {
        node.register(name).await;
    }
    node
}

async fn run_line(node: &Node, line: &str) -> RunOutput {
    run_on(node, &Vec::from_iter(line.split(' '))).await
}

/// The names of a list, or the kind of its error.
fn verdict(text: &str, kind: ListKind) -> String {
    match NameList::parse(text, kind, None) {
        Ok(list) => list.names.join(" "),
        Err(NameListError::UnclearColumn(_)) => "unclear".into(),
        Err(NameListError::Heading(_)) => "heading".into(),
        Err(NameListError::Bystander(_)) => "bystander".into(),
        Err(error) => error.to_string(),
    }
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn every_kind_of_list_takes_one_column_or_asks() {
    for kind in [ListKind::Reported, ListKind::Domains, ListKind::Candidates, ListKind::Labels] {
        for (text, expected) in [
            ("To cancel by 31.12.2027\nDomain\tReplaced by\nold.example\tnew.example", "old.example"),
            ("Domains\tRedirect\nold.example\tnew.example", "old.example"),
            ("a.example, b.example,c.example", "a.example b.example c.example"),
            ("Domain\nold.example is now new.example", "unclear"),
            ("old.example -> new.example", "unclear"),
            ("a.example b.example\nc.example d.example", "unclear"),
        ] {
            assert_eq!(verdict(text, kind), expected, "{kind:?}: {text}");
        }
        for text in ["old.example\tnew.example", "Old\tNew\nold.example\tnew.example"] {
            assert!(NameList::parse(text, kind, None).is_err(), "{kind:?}: {text}");
        }
        let notices = NameList::parse("Domain,Keep\na.example,no,soon", kind, None).unwrap().notices;
        assert_eq!(notices[0].to_string(), "line 1: ignored the columns \"Keep\", 3");
    }
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_label_is_an_entry_only_where_labels_are_expected() {
    let many = Vec::from_iter((0..2000).map(|n| format!("n{n}.example")));
    for (kind, text, expected) in [
        (ListKind::Candidates, "name, shop.example", "name shop.example"),
        (ListKind::Candidates, "server\nname\nshop.example", "server name shop.example"),
        (ListKind::Candidates, "shop cafe\nbar", "unclear"),
        (ListKind::Labels, "Name,Label\nAda,shop", "shop"),
        (ListKind::Labels, "nic\n# name servers\n#N/A\nns", "nic #N/A ns"),
        (ListKind::Domains, "a.example\nServers\nns.example", "heading"),
        (ListKind::Domains, many.join(",").as_str(), many.join(" ").as_str()),
    ] {
        assert_eq!(verdict(text, kind), expected, "{kind:?}");
    }
    assert!(verdict("nic,blocked", ListKind::Labels).starts_with("line 1: the row has 2 cells"));
    assert!(verdict(&"a\n".repeat(20_000), ListKind::Domains).contains("more than 10000 rows"));
    assert!(verdict(&"a.example ".repeat(110_000), ListKind::Labels).contains("longer than 1 MiB"));
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_list_gives_the_reported_names_or_is_refused() {
    let mut wrong = Vec::new();
    for (text, expected) in [
        ("Order for v.example\n\nDomain,Name server\na.example,ns1.v.example", "a.example"),
        (
            "\u{feff}Note;NS;Domain\r\n\"a;b\";ns1.v.example;a.example\r\n;ns1.v.example;b.example",
            "a.example b.example",
        ),
        ("# target,url\nv.example,https://a.example/login", "https://a.example/login"),
        ("#,Domain\n1,a.example", "a.example"),
        ("domain,url\na.example,https://www.a.example/", "a.example"),
        ("url\n\"https://a.example/?x,v.example\"", "https://a.example/?x"),
        ("https://a.example/a, https://b.example/b\n", "https://a.example/a https://b.example/b"),
        ("0.0.0.0 a.example b.example # v.example\n0.0.0.0 c.example", "a.example b.example c.example"),
        ("# bad\n1. a.example\n||b.example^$all\nc", "a.example b.example^$all c"),
        ("a.example,ns1.v.example", "unclear"),
        ("a.example,v.example\nb.example,v.example", "unclear"),
        ("# brand,site\nv.example,a.example", "unclear"),
        ("a.example,\n,v.example", "unclear"),
        ("Label,NS\na,ns1.v.example", "unclear"),
        ("domain,url\nv.example,https://a.example/", "unclear"),
        ("Host,Site\nv.example,a.example", "unclear"),
        ("Note,NS,Domain\nx,y,ns1.v.example,a.example", "unclear"),
        ("Domain\na.example\n\nTo be spared\nv.example", "heading"),
        ("a.example\n# Name servers\nns1.v.example", "heading"),
        ("Domain,Role\na.example,phishing\nv.example,Victim", "bystander"),
        ("a.example\nv.example (victim)", "bystander"),
        ("Type,Data\nsite,a.example\nurl,unknown\nsite,b.example", "unclear"),
        ("a.example\nName servers\nns1.v.example", "heading"),
    ] {
        let found = verdict(text, ListKind::Reported);
        wrong.extend((found != expected).then(|| format!("{text:?}: {found}")));
    }
    assert_eq!(wrong, [""; 0]);
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn the_type_of_an_indicator_is_no_header() {
    let text = "domain,a.example,\nurl,hxxp://192.0.2.1/a,\nip,192.0.2[.]2,C2 server\ndomain,b.example,";
    let names = NameList::parse(text, ListKind::Reported, Some("2")).unwrap().names;
    assert_eq!(names, ["a.example", "hxxp://192.0.2.1/a", "192.0.2[.]2", "b.example"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn feeds_report_only_the_listed_domain_and_count_unreadable_lines() {
    let node = start().await;
    let view = node.backend.store().view();
    for feed in [
        ".bad.example",
        "bad[dot]example",
        "||bad.example^$all\n@@||hoster.example^",
        "0.0.0.0 a.example bad.example",
        "# target,url\nhoster.example,https://bad.example/",
    ] {
        let mut scanner = FeedScanner::new("list");
        scanner.push(&view, format!("{feed}\nnonsense").as_bytes()).unwrap();
        let found = scanner.finish(&view).unwrap().unwrap();
        let names = Vec::from_iter(found.domains.keys().map(|name| name.as_str()));
        assert_eq!((names, found.unreadable), (vec!["bad.example"], 1), "{feed}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_names_are_shown_before_and_after_a_measure() {
    let node = start().await;
    let comments = format!("#{}\n", "x".repeat(1023)).repeat(1025);
    let list = "Site,NS\nbad.example,ns1.hoster.example\ngone.example,ns1.hoster.example\n";
    fs::write(node.data_dir().join("a.csv"), comments + list).unwrap();

    let open = "case open --file a.csv --category botnet --measure hold --skip-unknown";
    let refused = run_line(&node, open).await;
    assert!(refused.status == 2 && refused.err.contains("unclear which column"), "{}", refused.err);
    for (option, is_held) in [(" --dry-run", false), ("", true)] {
        let done = run_line(&node, &format!("{open} --column site{option}")).await;
        assert!(
            done.out.contains("bad.example") && done.out.contains("gone[.]example"),
            "{}{}",
            done.out,
            done.err
        );
        assert_eq!(run_line(&node, "domain show bad.example").await.out.contains("serverHold"), is_held);
    }
    assert!(!run_ok(&node, &["domain", "show", "hoster.example"]).await.contains("serverHold"));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_export_lists_open_cases_and_what_a_redirect_has_replaced() {
    let node = start().await;
    let mut out = String::new();
    for line in [
        "host create ns1.old.net --registrar alpha --reason test",
        "domain update bad.example --add-ns ns1.old.net --reason test",
        "case open bad.example --category urs --reference FA1 --measure redirect --ns a.urs.net --ns b.urs.net",
        "export copy --without-contacts --reason test",
    ] {
        out = run_ok(&node, &Vec::from_iter(line.split(' '))).await;
    }
    let saved = fs::read_to_string(node.data_dir().join("copy/left-out.txt")).unwrap();
    for expected in
        ["bad.example: open case 1 (urs, FA1, ", "before the redirect (NS ns1.old.net)", "  contacts\n"]
    {
        assert!(saved.contains(expected.trim_start()), "{expected}: {saved}");
        assert!(out.contains(expected), "{expected}: {out}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_file_of_the_largest_size_follows_a_merge_and_comes_back_whole() {
    let node = start().await;
    let ok = async |line: &str| run_ok(&node, &Vec::from_iter(line.split(' '))).await;
    for _ in 0..2 {
        ok("case open bad.example --category spam").await;
    }
    // every kibibyte differs, so parts in the wrong order would show
    let content: String = (0..10 << 10).map(|n| format!("{n:08}").repeat(128)).collect();
    fs::write(node.data_dir().join("order.txt"), &content).unwrap();
    fs::write(node.data_dir().join("large.txt"), format!("{content}x")).unwrap();
    assert!(run_line(&node, "case attach 2 large.txt").await.err.contains("10 MiB"));

    let attached = ok("case attach 2 order.txt").await;
    let id = attached.split(' ').nth(4).unwrap();
    ok("case merge 2 --into 1").await;
    ok("case close-many 1 --outcome resolved --notify reporter,registrant").await;
    assert!(ok("case show 1").await.contains(&format!("{id} order.txt (10485760 bytes)")));
    assert!(ok(&format!("case download 1 {id}")).await == content);

    ok(&format!("case erase-file 1 {id} --reason asked")).await;
    assert_eq!(run_line(&node, &format!("case download 1 {id}")).await.status, 1);
}
