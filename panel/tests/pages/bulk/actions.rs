//! One preview and one confirmation for many domains.

use crate::harness::{Harness, confirm, hidden_field};

fn exists(harness: &Harness, name: &str) -> bool {
    harness.find_domain(name).is_some()
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn registers_many_domains_with_one_preview() {
    let harness = Harness::new();
    let user_name = "alpha-engineer";
    let check = harness
        .get(user_name, "/domains/new?names=bulk-a,bulk-b.example,alpha-dns.example,bücher.example")
        .await;
    for text in ["bulk-a.test", "bulk-a.example", "bulk-b.example", "bücher.example", "already yours"] {
        assert!(check.text.contains(text), "{text} is missing in {}", check.text);
    }
    let picks = ["bulk-a.test", "bulk-a.example", "bulk-b.example", "beta-dns.example", "bulk-a.example"];
    let mut fields: Vec<(&str, &str)> = picks.iter().map(|name| ("pick", *name)).collect();
    fields.extend([("years", "1"), ("owner", "alpha-owner"), ("admin", "alpha-owner")]);
    let preview = harness.post(user_name, "/domains/new", &fields).await;
    assert!(
        preview.text.contains("1 domain will be skipped") && !exists(&harness, "bulk-b.example"),
        "{}",
        preview.text
    );
    // a second click, and one much later, find what the first one did
    for wait in [0, 1000, 400_000] {
        harness.advance(wait);
        let done = confirm(&harness, user_name, &preview).await;
        assert!(done.text.contains("3 of 3 domains registered"), "{wait}: {}", done.text);
    }
    assert!(picks[..3].iter().all(|name| exists(&harness, name)));
    let other =
        harness.post("beta-engineer", "/apply-all", &[("ticket", &hidden_field(&preview, "ticket"))]).await;
    assert_eq!(other.status, 404);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn domain_changed_after_preview_is_skipped() {
    let harness = Harness::new();
    let user_name = "alpha-engineer";
    let names = ("names", "alpha-name.test alpha-dns.example nowhere.example");
    let preview = harness.post(user_name, "/bulk", &[names, ("act", "hold")]).await;
    let one = harness
        .post(user_name, "/domains/alpha-name.test/renew", &[("years", "1"), ("from", "2027-01-01")])
        .await;
    assert_eq!(confirm(&harness, user_name, &one).await.status, 303);
    let done = confirm(&harness, user_name, &preview).await;
    assert!(done.text.contains("1 of 2 domains completed"), "{}", done.text);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_pasted_table_gives_only_its_column_of_names() {
    let harness = Harness::new();
    let preview =
        async |names| harness.post("alpha-engineer", "/bulk", &[("names", names), ("act", "hold")]).await;
    let table = "Moved to\tDomain name\r\nalpha-dns.example\t\"alpha-name.test\"\r\n";
    let titled = "To cancel by 31.12.2027\nDomain\tReplaced by\nalpha-name.test\talpha-dns.example";
    let plural = "Domains\tRedirect\nalpha-name.test\talpha-dns.example";
    assert!(preview(plural).await.text.contains("ignored the column"));
    let question = preview("Old\tNew\nalpha-name.test\talpha-dns.example").await;
    assert!(question.status == 422 && question.text.contains("unclear which column"), "{}", question.text);
    for text in [table, titled, plural, "\u{feff}\"alpha-name.test\"\n# alpha-dns.example"] {
        let page = preview(text).await.text;
        assert!(page.contains("alpha-name.test") && !page.contains("alpha-dns.example"), "{page}");
        assert!(!page.contains("isn’t registered"), "{page}");
    }
    let page = preview("name,note\nalpha-name.test,\"open\nalpha-dns.example,x").await.text;
    assert!(page.contains("line 2: the quote in this line is never closed"), "{page}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn bulk_renewal_on_a_lagging_node_never_deletes() {
    let harness = Harness::new();
    let user_name = "alpha-engineer";
    harness.fall_behind();
    harness.operate(Harness::create_domain("young.example", "alpha"));
    let preview = harness
        .post(user_name, "/bulk", &[("names", "young.example nowhere.example"), ("act", "renew")])
        .await;
    confirm(&harness, user_name, &preview).await;
    assert_eq!(harness.domain("young.example").expiry.date(), "2028-01-01");
    assert!(preview.text.contains("isn’t registered"), "{}", preview.text);
}
