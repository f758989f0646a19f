//! For every action that moves money, the amounts in the review equal what is then booked or reserved.

use crate::harness::{Harness, TestResponse, add_user, assert_has, assert_lacks, confirm};
use registry::{
    Actor, Command, DAY_MS, DomainName, Timestamp,
    auth::{
        self, Role, SessionBegin,
        approval::{self, ApprovalGrant},
    },
    billing::{self, Currency},
    domain::{self, Domain},
    registrar,
    tld::SetPremiumClass,
};
use std::collections::BTreeMap;
use storage::Read;
use test_support::Rng;

const SEEDS: u64 = 5;
const STEPS: usize = 70;
const NAMES: u64 = 12;
const REGISTRARS: [&str; 2] = ["alpha", "beta"];
const CODE: &str = "h7Kq2mZp9RtW4xYc8VbN3jLd6FgS";

fn random_name(random: &mut Rng) -> String {
    format!("n{}.shop", random.below(NAMES))
}

/// A TLD with random prices, a premium name, and a promotion that runs out in the middle of a bulk action.
fn create_tld(harness: &Harness, seed: u64, random: &mut Rng) {
    let mut price = || format!("\"{}.{:02}\"", 1 + random.below(20), random.below(100));
    let file = format!(
        "zone = \"shop\"\ncurrencies = [\"EUR\"]\nadd_grace_days = {}\ntransfer_pending_days = {}\nrestore_report_days = 0\n\
         pending_create_days = {}\nregistry_lock_fee = {{ EUR = \"41.50\" }}\n\
         price = [{{ currency = \"EUR\", create = {}, renew = {}, transfer = {}, restore = {} }},\n\
         {{ currency = \"EUR\", class = \"gold\", create = \"310.00\", renew = \"120.00\", transfer = \"120.00\", restore = \"standard\" }}]\n\
         promotion = [{{ name = \"launch\", on = [\"create\", \"renew\"], percent = 35, from = 2026-01-01T00:00:00Z, until = 2026-12-01T00:00:00Z, limit = 2 }}]\n",
        5 * (seed % 2),
        if seed % 4 == 3 { 0 } else { 5 },
        if seed % SEEDS == 4 { 10 } else { 0 },
        price(),
        price(),
        price(),
        price()
    );
    let read = operations::tld::read_policy(&file);
    assert!(read.diagnostics.is_empty(), "{:?}", read.diagnostics);
    harness.create_tld("shop", read.policy);
    let premium = SetPremiumClass { tld: "shop".into(), label: "n0".into(), class: Some("gold".into()) };
    harness.operate(Command::SetPremiumClass(premium));
}

/// Sessions end when the clock jumps, so each period has its own users: `alpha-N`, `beta-N` and `staff-N`.
fn sign_in(harness: &Harness, period: usize) {
    for (name, role) in [("alpha", Role::Owner), ("beta", Role::Owner), ("staff", Role::Support)] {
        let user = format!("{name}-{period}");
        harness.operate(add_user(&user, role, (role == Role::Owner).then_some(name)));
        let actor = harness.user(&user).actor("");
        let token = auth::token(&auth::token(user.as_bytes()));
        harness.run_ok(&actor, Command::SessionBegin(SessionBegin { user, token, code: 1 }));
    }
}

/// What staff do to a registrar's domains waits for a second user.
fn approve_pending(harness: &Harness) {
    let view = harness.view();
    for (number, _) in approval::pending(&view, Timestamp(view.header().state_time)).unwrap() {
        harness.run_ok(&Actor::operator("second"), Command::ApprovalGrant(ApprovalGrant::new(number)));
    }
}

/// The balance and the reserved funds that somebody sees, in cents.
fn funds(harness: &Harness, viewer: &str) -> (i64, i64) {
    let view = harness.view();
    let visible = REGISTRARS.into_iter().filter(|handle| viewer == "staff" || viewer == *handle);
    visible.fold((0, 0), |(balance, held), handle| {
        let (id, _) = registrar::by_handle(&view, handle).unwrap().unwrap();
        let account = billing::account(&view, id, Currency::parse("EUR").unwrap()).unwrap().unwrap();
        (balance + account.balance, held + account.held)
    })
}

/// A figure of the review in cents; 0 if the page lacks it.
fn figure(review: &TestResponse, key: &str) -> i64 {
    let Some((_, rest)) = review.text.split_once(&format!("data-stat=\"{key}\"")) else { return 0 };
    let amount = rest.split_once("<dd>").unwrap().1.split('<').next().unwrap();
    let cents: i64 = amount.chars().filter(char::is_ascii_digit).collect::<String>().parse().unwrap();
    assert_ne!(cents, 0, "the review shows a {key} of nothing");
    cents
}

fn find(harness: &Harness, name: &str) -> Option<(Domain, &'static str, &'static str)> {
    let view = harness.view();
    let domain = domain::find_effective(&view, &DomainName::parse(name).unwrap()).unwrap()?;
    let is_alpha = registrar::handle_of(&view, domain.sponsor).unwrap() == "alpha";
    Some(if is_alpha { (domain, "alpha", "beta") } else { (domain, "beta", "alpha") })
}

/// An action that suits the state of a name: who does it, its kind, and its path.
fn choose(harness: &Harness, name: &str, random: &mut Rng) -> (&'static str, &'static str, String) {
    let Some((domain, sponsor, other)) = find(harness, name) else {
        let who = ["alpha", "beta", "alpha", "staff"][random.below(4) as usize];
        return (who, if random.below(3) == 0 { "bulk create" } else { "create" }, "/domains/new".into());
    };
    let kinds: &[&str] = match () {
        () if domain.pending_create().is_some() => &["approve create", "approve create", "reject create"],
        () if domain.stage.is_deleted() => &["restore"],
        () if domain.pending_transfer().is_some() => &["approve", "approve", "reject", "cancel"],
        () => &["renew", "bulk renew", "delete", "transfer", "transfer"],
    };
    let kind = kinds[random.below(kinds.len() as u64) as usize];
    match kind {
        "transfer" => (other, kind, "/transfers".into()),
        "cancel" => (other, kind, format!("/domains/{name}/cancel")),
        "approve create" => ("staff", kind, format!("/pending-creates/{name}/approve")),
        "reject create" => ("staff", kind, format!("/pending-creates/{name}/reject")),
        "bulk renew" => (sponsor, kind, "/bulk".into()),
        _ => (if random.below(4) == 0 { "staff" } else { sponsor }, kind, format!("/domains/{name}/{kind}")),
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_review_shows_what_is_booked_or_reserved() {
    let mut with_money = BTreeMap::<&str, u32>::new();
    for seed in test_support::seeds(SEEDS) {
        let harness = Harness::new();
        let mut random = Rng::new(seed);
        create_tld(&harness, seed, &mut random);
        for step in 0..STEPS {
            let period = step / (STEPS / 2);
            if step % (STEPS / 2) == 0 {
                // a year later there are automatic renewals, which a delete or a transfer refunds
                harness.advance(period as i64 * 370 * DAY_MS);
                // the leader's scheduler does this as soon as something is due
                harness.run_ok(&Actor::System, Command::Tick { limit: 500 });
                sign_in(&harness, period);
            }
            let name = random_name(&mut random);
            let years = (1 + random.below(2)).to_string();
            let (who, kind, path) = choose(&harness, &name, &mut random);
            if kind == "transfer" {
                let sponsor = format!("{}-{period}", find(&harness, &name).unwrap().1);
                let review =
                    harness.post(&sponsor, &format!("/domains/{name}/code"), &[("code", CODE)]).await;
                confirm(&harness, &sponsor, &review).await;
            }
            let more = (0..3).filter(|_| kind.starts_with("bulk")).map(|_| random_name(&mut random));
            let names = more.fold(name.clone(), |names, more| format!("{names} {more}"));
            let mut fields =
                vec![("names", &*names), ("years", &years), ("act", "renew"), ("sponsor", "beta")];
            fields.extend([("reason", "a test"), ("report", "by mistake")]);
            if kind == "transfer" {
                fields.extend([("name", &*name), ("code", CODE)]);
            }
            let user = format!("{who}-{period}");
            let review = harness.post(&user, &path, &fields).await;
            if !review.text.contains("name=\"ticket\"") {
                continue;
            }
            let before = funds(&harness, who);
            let done = confirm(&harness, &user, &review).await;
            approve_pending(&harness);
            let after = funds(&harness, who);
            let booked = figure(&review, "refunded") - figure(&review, "charged");
            let reserved = figure(&review, "reserved") - figure(&review, "released");
            let what = format!("seed {seed}, step {step}: {kind} of {names} by {who}");
            assert!([200, 303].contains(&done.status), "{what}: {}", done.text);
            assert_eq!((after.0 - before.0, after.1 - before.1), (booked, reserved), "{what}");
            *with_money.entry(kind).or_default() += u32::from(after != before);
        }
    }
    println!("actions that moved money: {with_money:?}");
    for kind in [
        "create",
        "bulk create",
        "renew",
        "bulk renew",
        "delete",
        "restore",
        "transfer",
        "approve",
        "cancel",
        "approve create",
    ] {
        test_support::assert_reached(with_money.get(kind).is_some_and(|count| *count > 0), kind);
    }
}

/// The promotion is for two domains.
#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_bulk_action_requests_no_approval_that_the_others_would_outdate() {
    let harness = Harness::new();
    create_tld(&harness, 0, &mut Rng::new(1));
    sign_in(&harness, 0);
    let fields = [("names", "n1.shop n2.shop n3.shop"), ("sponsor", "beta"), ("reason", "a test")];
    let review = harness.post("staff-0", "/domains/new", &fields).await;
    assert!(review.text.contains("Its price depends on the other domains"), "{}", review.text);

    let (before, _) = funds(&harness, "staff");
    confirm(&harness, "staff-0", &review).await;
    approve_pending(&harness);
    assert_eq!(before - funds(&harness, "staff").0, figure(&review, "charged"));
    let registered = ["n1.shop", "n2.shop", "n3.shop"].map(|name| find(&harness, name).is_some());
    assert_eq!(registered, [true, true, false]);
}

/// The fee is booked only when the lock contacts have confirmed.
#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_review_of_a_registry_lock_names_its_fee() {
    let harness = Harness::new();
    create_tld(&harness, 0, &mut Rng::new(1));
    let review = harness.post("alpha-owner", "/domains/new", &[("names", "n1.shop")]).await;
    confirm(&harness, "alpha-owner", &review).await;
    let fields = [("do", "request"), ("people", "Ada Keyholder <ada@security.example>")];
    let review = harness.post("alpha-owner", "/domains/n1.shop/registry-lock", &fields).await;
    assert!(review.text.contains("name=\"ticket\"") && review.text.contains("41.50 EUR"), "{}", review.text);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_repeated_credit_or_debit_gets_a_warning() {
    let harness = Harness::new();
    let currency = registry::billing::Currency::parse("EUR").unwrap();
    let entry = |registrar: &str, units| registry::billing::ManualEntry {
        registrar: registrar.into(),
        money: registry::billing::Money { units, currency },
        corrects: None,
        invoice: None,
    };
    let page_of = async |author: &str, command| {
        harness.run_ok(&harness.user(author).actor("agreed"), operations::auth::approval_request(command));
        let number = registry::auth::approval::pending(&harness.view(), harness.now()).unwrap()[0].0;
        harness.get("administrator", &format!("/approvals/{number}")).await
    };
    let credit = || Command::ManualEntry(entry("alpha", 15_000));

    let first = page_of("finance", credit()).await;
    assert_lacks(&first, &["duplicate"]);
    let form = [("amount", "150.00"), ("currency", "EUR"), ("reason", "agreed")];
    let second = harness.post("administrator", "/registrars/alpha/credit", &form).await;
    assert_has(&second, &["Request 1 asks for the same"]);
    let second = page_of("administrator", credit()).await;
    assert_has(&second, &["Request 1 asks for the same"]);
    assert_lacks(&second, &["Request 2 asks"]);

    confirm(&harness, "administrator", &first).await;
    let warning = "150.00 EUR was already posted for";
    assert_has(&harness.get("finance", "/approvals/2").await, &[warning]);
    let entries = vec![entry("beta", 15_000), entry("alpha", 15_000)];
    let list = Command::ManualEntryBatch(registry::billing::ManualEntryBatch { entries });
    assert_eq!(page_of("finance", list).await.text.matches(warning).count(), 1);
    assert_lacks(&page_of("finance", Command::ManualEntry(entry("alpha", -15_000))).await, &["duplicate"]);

    // The decision has deleted the command, but not what its title needs.
    assert_has(
        &harness.get("finance", "/approvals/1").await,
        &["Credit 150.00 EUR", "Balance change, alpha: 150.00 EUR"],
    );
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_form_has_every_vat_rate_and_a_future_one_can_move_or_go() {
    let harness = Harness::new();
    for rates in ["21\n2026-06-01: 23", "21\n2026-07-01: 23", "21"] {
        let review = harness.post("administrator", "/seller", &[("rate", rates)]).await;
        confirm(&harness, "administrator", &review).await;
        let form = harness.get("administrator", "/seller").await.text.replace(".00", "");
        assert!(form.contains(&format!("{rates}</textarea>")), "{form}");
    }
}
