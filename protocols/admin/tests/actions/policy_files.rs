//! Tests policies as files: only a plan can change a policy.

use crate::support::Node;
use admin::CallError;
use operations::{
    audit::SearchJournal,
    billing::SetAccount,
    tld::{
        ApplyPolicy, ContactModel, CreateTld, DiffPolicy, ExportPolicy, ListPolicyVersions, PlanPolicy,
        PolicyApplied, PolicyPlan, PolicyPlanned,
    },
    values::DateTime,
    zone::AddProvider,
};
use registry::{DAY_MS, domain::check::availability, view::ViewCache};
use std::collections::BTreeMap;

/// A node with the TLD `example` and one registrar.
async fn start() -> Node {
    let node = Node::start().await;
    let name = "example".into();
    let roid_suffix = "EXAMPLE".into();
    let create = CreateTld {
        name,
        model: ContactModel::Minimum,
        contacts_required: vec![],
        roid_suffix,
        adopt_hosts: false,
        open: true,
        example: None,
    };
    node.client.call(&create).await.unwrap();
    node.create_registrars(&["alpha"]).await;
    node
}

async fn export(node: &Node) -> String {
    node.client.call(&ExportPolicy { name: "example".into(), at: None, lists: false }).await.unwrap().file
}

pub async fn plan(node: &Node, file: &str) -> PolicyPlan {
    match node.client.call(&PlanPolicy { file: file.into(), lists: BTreeMap::new() }).await.unwrap() {
        PolicyPlanned::Plan(plan) => plan,
        PolicyPlanned::Mistakes(diagnostics) => panic!("{diagnostics:?}"),
    }
}

async fn diagnostics_of(node: &Node, file: &str) -> Vec<String> {
    match node.client.call(&PlanPolicy { file: file.into(), lists: BTreeMap::new() }).await.unwrap() {
        PolicyPlanned::Mistakes(all) => all.iter().map(|m| format!("{}: {}", m.line, m.message)).collect(),
        PolicyPlanned::Plan(plan) => panic!("{plan:?}"),
    }
}

/// Creates a TLD, or replaces its policy.
pub async fn put(node: &Node, file: &str) {
    let applied = apply(node, file, &plan(node, file).await.number).await.unwrap();
    assert!(matches!(applied, PolicyApplied::Done { .. }), "{applied:?}");
}

async fn apply(node: &Node, file: &str, number: &str) -> Result<PolicyApplied, CallError> {
    let apply = ApplyPolicy {
        file: file.into(),
        lists: BTreeMap::new(),
        plan: number.into(),
        reason: "board decision 4/27".into(),
    };
    node.client.call(&apply).await
}

#[tokio::test]
async fn plan_counts_affected_domains_and_applies_once() {
    let node = start().await;
    node.register("old.example").await;
    node.advance_ms(70 * DAY_MS);
    node.register("young.example").await;
    let now = export(&node).await;
    assert!(plan(&node, &now).await.changes.is_empty());
    let applied = apply(&node, &now, &plan(&node, &now).await.number).await.unwrap();
    assert_eq!(applied, PolicyApplied::Unchanged(true));

    let new = now
        .replace("at_expiry = \"renew\"", "at_expiry = \"hold\"")
        .replace("auto_renew_grace_days = 45", "auto_renew_grace_days = 0")
        .replace("lock_after_create_days = 0", "lock_after_create_days = 60");
    let planned = plan(&node, &new).await;
    let seen: Vec<_> =
        planned.changes.iter().map(|c| [&*c.key, &*c.old, &*c.new, &*c.effect].join(" | ")).collect();
    assert_eq!(
        seen,
        [
            "at_expiry | \"renew\" | \"hold\" | at once: the next expiry of 2 names",
            "auto_renew_grace_days | 45 | 0 | for what begins later",
            "lock_after_create_days | 0 | 60 | at once: 1 name locked or free again",
        ]
    );

    // the file differs from the planned one: nothing happens, and its own plan is returned
    let other = new.replace("= 60", "= 61");
    let Ok(PolicyApplied::Moved(moved)) = apply(&node, &other, &planned.number).await else { panic!() };
    assert_eq!(moved, plan(&node, &other).await);
    assert_eq!(export(&node).await, now);

    assert!(matches!(apply(&node, &new, &planned.number).await, Ok(PolicyApplied::Done { .. })));
    assert!(plan(&node, &export(&node).await.replace("= 60", "= 0")).await.changes.len() == 1);
    let last =
        node.client.call(&SearchJournal { rows: 1, ..Default::default() }).await.unwrap().rows.remove(0).row;
    assert_eq!(
        (&*last.verb, &*last.by, &*last.reason),
        ("policy_set", "operator (owner of node 1)", "board decision 4/27")
    );

    let before =
        ExportPolicy { name: "example".into(), at: Some("2027-01-16".parse().unwrap()), lists: false };
    let before = node.client.call(&before).await.unwrap().file;
    assert!(
        before.starts_with("# The policy of .example, as it was on 2027-01-16T00:00:00.000Z."),
        "{before}"
    );
    assert_eq!(before.lines().skip(1).collect::<Vec<_>>(), now.lines().skip(1).collect::<Vec<_>>());
    let never =
        ExportPolicy { name: "example".into(), at: Some("2026-01-01".parse().unwrap()), lists: false };
    assert!(node.client.call(&never).await.is_err());

    // The plan's number belongs to the old state of the TLD, but a repeat needs none.
    assert_eq!(apply(&node, &new, &planned.number).await.unwrap(), PolicyApplied::Unchanged(true));
}

#[tokio::test]
async fn every_version_of_a_policy_is_kept_and_compared() {
    let node = start().await;
    let first = export(&node).await;
    let change = ["redemption_days = 30", "redemption_days = 40"];
    let second = first.replace(change[0], change[1]);
    node.advance_ms(DAY_MS);
    let before = node.now();
    let number = plan(&node, &second).await.number;
    node.advance_ms(DAY_MS);
    apply(&node, &second, &number).await.unwrap();
    let all = node.client.call(&ListPolicyVersions { name: "example".into() }).await.unwrap();
    let shown: Vec<_> = all.iter().map(|version| (version.keys.join(","), &*version.reason)).collect();
    assert_eq!(shown, [("redemption_days".to_owned(), "board decision 4/27"), (String::new(), "")]);
    let diff = DiffPolicy { name: "example".into(), from: DateTime(before), to: None };
    let changes = node.client.call(&diff).await.unwrap();
    assert_eq!((changes.len(), &*changes[0].old, &*changes[0].new), (1, "30", "40"));
    let same = DiffPolicy { to: Some(DateTime(before)), ..diff };
    assert!(node.client.call(&same).await.unwrap().is_empty());
}

#[tokio::test]
async fn plan_shows_price_notices_and_requirements() {
    let node = start().await;
    let price = |renew: &str| {
        format!(
            "zone = \"example\"\ncurrencies = [\"EUR\"]\nprice = [\n  {{ currency = \"EUR\", create = \"12.00\", renew = \
             \"{renew}\", transfer = \"9.50\", restore = \"60.00\" }},\n]\n"
        )
    };
    let first = price("9.50");
    apply(&node, &first, &plan(&node, &first).await.number).await.unwrap();
    let account = SetAccount { registrar: "alpha".into(), currency: "EUR".into(), limit: None, warn: None };
    node.client.call(&account).await.unwrap();
    let planned = plan(&node, &price("10.20")).await;
    let change = planned.changes.iter().find(|change| change.key == "renew EUR").unwrap();
    assert_eq!(
        [&*change.old, &*change.new, &*change.effect],
        ["9.50", "10.20", "+7.4 %, at once (180 days needed)"]
    );
    assert_eq!((planned.told, planned.needs.len()), (1, 1));
    assert!(
        planned.needs[0].starts_with("--reason, because renew, class standard rises from"),
        "{planned:?}"
    );
    let quiet = ApplyPolicy {
        file: price("10.20"),
        lists: BTreeMap::new(),
        plan: planned.number,
        reason: String::new(),
    };
    let Ok(PolicyApplied::Mistakes(found)) = node.client.call(&quiet).await else { panic!() };
    assert!(
        (found[0].line, found[0].message.ends_with("; sooner only with --reason")) == (4, true),
        "{found:?}"
    );
    assert!(matches!(
        node.client.call(&ApplyPolicy { reason: "court".into(), ..quiet }).await,
        Ok(PolicyApplied::Done { .. })
    ));
}

#[tokio::test]
async fn policy_file_creates_a_tld() {
    let node = start().await;
    let file = "zone = \"swift\"\nroid_suffix = \"SWIFT\"\nregistrars = \"all\"\ncreate_years = [1, 5]\nmax_years = 5\n";
    let planned = plan(&node, file).await;
    assert!(planned.is_new && planned.changes.len() == 2, "{planned:?}");
    assert!(matches!(apply(&node, file, &planned.number).await, Ok(PolicyApplied::Done { .. })));
    let export =
        node.client.call(&ExportPolicy { name: "swift".into(), at: None, lists: false }).await.unwrap().file;
    assert!(export.contains("\nmax_years = 5 "), "{export}");
}

#[tokio::test]
async fn reports_all_errors_with_their_lines() {
    let node = start().await;
    let text = "zone = \"example\"\nredemption_days = \"30\"\ngrace_days = 4\nmax_years = 5\nmax_years = 6\n\
                contacts = [\"owner\"]\nat_expiry = 3\ncreate_years = 1\nexpired_hold_days = 9\n\
                renew_grace_days = 400";
    assert_eq!(
        diagnostics_of(&node, text).await,
        [
            "2: redemption_days = \"30\": must be a whole number of days, 0 to 364",
            "3: grace_days: there is no such key; `tld export` shows all",
            "5: max_years is there twice: leave one of them",
            "6: contacts = [\"owner\"]: must be a list of \"admin\", \"billing\" and \"tech\", such as [\"admin\", \
             \"tech\"] or []",
            "7: at_expiry = 3: must be \"renew\" or \"hold\"",
            "8: create_years = 1: must be the least and the most years, such as [1, 10]",
            "10: renew_grace_days = 400: must be a whole number of days, 0 to 364",
        ]
    );
    let text = "zone = \"example\"\nroid_suffix = \"OTHER\"\nicann = true\nredemption_days = 40\nat_expiry = \"hold\"\n\
                transfer_unanswered = \"reject\"\nadd_grace_days = 365\n";
    assert_eq!(
        diagnostics_of(&node, text).await,
        [
            "2: roid_suffix = \"OTHER\": must stay \"EXAMPLE\": it never changes",
            "4: redemption_days = 40: must be 30 under the contract with ICANN",
            "5: auto_renew_grace_days is left out, and so 45: must be 0, since at_expiry = \"hold\" renews nothing by \
             itself",
            "6: transfer_unanswered = \"reject\": must be \"approve\" under the contract with ICANN",
            "7: add_grace_days = 365: must be a whole number of days, 0 to 364",
        ]
    );
    assert_eq!(diagnostics_of(&node, "zone = \"example\"\ncontacts = [\n").await.len(), 1);
    let missing = "1: zone is missing: say which TLD this policy is for, as in zone = \"example\"";
    let years = "1: create_years is left out, and so [1, 10]: must end with max_years or less";
    assert_eq!(diagnostics_of(&node, "max_years = 5").await, [missing, years]);
    let new = diagnostics_of(&node, "\nzone = \"swift-names\"").await;
    assert!(new[0].starts_with("2: roid_suffix is missing: the new TLD swift-names"), "{new:?}");
    let suffix = diagnostics_of(&node, "zone = \"swift\"\nroid_suffix = \"A-B\"").await;
    assert_eq!(suffix, ["2: roid_suffix = \"A-B\": must be 1 to 8 letters, digits and underscores"]);
    let nested = diagnostics_of(&node, "zone = \"a.b.example\"\nroid_suffix = \"A\"").await;
    assert_eq!(nested, ["1: TLD name: a TLD inside another one must be exactly one label below it"]);
}

#[tokio::test]
async fn price_list_errors_name_their_rows() {
    let node = start().await;
    let text = "zone = \"example\"\ncurrencies = [\"EUR\"]\nprice = [\n  { currency = \"EUR\", create = \"12.5\", renew = \
                \"9.50\", transfer = \"9.50\", restore = \"60.00\" },\n  { currency = \"EURO\", create = 12 },\n  { currency = \
                \"EUR\", class = \"gold\", cost = \"1.00\" },\n]\npromotion = [\n  { name = \"spring\", from = \
                2027-03-01T00:00:00Z, until = 2027-02-01T00:00:00Z, percent = 10 },\n]\n";
    assert_eq!(
        diagnostics_of(&node, text).await,
        [
            "4: create = \"12.5\": EUR has 2 decimals; write it as \"12.50\"",
            "5: currency: \"EURO\" is not a supported currency; write it as \"EUR\"",
            "6: cost: there is no such key here",
            "9: promotion spring ends on 2027-02-01, before it begins on 2027-03-01",
        ]
    );
    let lacks = "zone = \"example\"\ncurrencies = [\"EUR\"]\nprice = [\n  { currency = \"EUR\", create = \"12.00\", renew = \
                 \"9.50\", transfer = \"9.50\" },\n]\n";
    let lacks = diagnostics_of(&node, lacks).await;
    assert_eq!(
        lacks,
        ["4: price: must have one for restore in EUR, class standard: every name can come to need it"]
    );
}

#[tokio::test]
async fn requiring_contacts_needs_every_domain_to_have_them() {
    let node = start().await;
    let thick = export(&node).await.replace("data = \"minimum\"", "data = \"maximum\"");
    let planned = plan(&node, &thick).await;
    // registered after the plan was made, and without contacts
    node.register("bare.example").await;
    let lacks = "must wait until every name has its contacts: bare.example lacks some";
    let Ok(PolicyApplied::Mistakes(found)) = apply(&node, &thick, &planned.number).await else { panic!() };
    assert_eq!(found[0].message, format!("data = \"maximum\": {lacks}"));
    assert_eq!(diagnostics_of(&node, &thick).await, [format!("{}: {}", found[0].line, found[0].message)]);
}

#[tokio::test]
async fn example_files_create_tlds_with_prices_and_lists() {
    let node = Node::start().await;
    node.create_registrars(&["oskelund", "alpha", "beta"]).await;
    let reserved = "label,kind,note\nnic,operator,for the registry\nhate,blocked,\nbank,token,\n";
    let premium = "label,class\nrubin,gold\nopal,silver\n";
    let all = ["gtld-premium.csv", "gtld-reserved.csv", "hold-reserved.csv", "swift-reserved.csv"];
    let content = |name: &str| if name.contains("premium") { premium } else { reserved };
    let lists: BTreeMap<_, _> = all.map(|name| (name.to_owned(), content(name).to_owned())).into();
    for tld in ["gtld", "hold", "swift"] {
        let file = std::fs::read_to_string(test_support::data(&format!("policies/{tld}.toml"))).unwrap();
        let plan = PlanPolicy { file: file.clone(), lists: lists.clone() };
        let plan = match node.client.call(&plan).await.unwrap() {
            PolicyPlanned::Plan(plan) => plan,
            PolicyPlanned::Mistakes(diagnostics) => panic!("{diagnostics:?}"),
        };
        let apply = ApplyPolicy { file, lists: lists.clone(), plan: plan.number, reason: "founding".into() };
        assert!(matches!(node.client.call(&apply).await, Ok(PolicyApplied::Done { .. })));
        let export = ExportPolicy { name: plan.zone, at: None, lists: true };
        let exported = node.client.call(&export).await.unwrap();
        let back = PlanPolicy { file: exported.file.clone(), lists: exported.lists };
        match node.client.call(&back).await.unwrap() {
            PolicyPlanned::Plan(plan) => assert!(plan.changes.is_empty(), "{:?}", plan.changes),
            PolicyPlanned::Mistakes(diagnostics) => panic!("{diagnostics:?} in {}", exported.file),
        }
    }
    crate::actions::domain_lifecycle::run_in_each_tld(&node).await;
}

#[tokio::test]
async fn a_plan_warns_of_open_times_in_a_launch_and_says_how_to_close_them() {
    let node = start().await;
    let file = r#"zone = "launch"
        registrars = "all"
        phases = [
          { phase = "landrush", from = 2027-04-01T00:00:00Z, until = 2027-05-01T00:00:00Z },
          { phase = "sunrise", from = 2027-02-01T00:00:00Z, until = 2027-03-01T00:00:00Z },
        ]"#;
    let warnings = plan(&node, file).await.thoughts;
    let [before, between] = &warnings[..] else { panic!("{warnings:?}") };
    assert!(before.starts_with("The TLD is open from now until sunrise begins"), "{before}");
    assert!(between.starts_with("The TLD is open from 2027-03-01T00:00:00Z until landrush"), "{between}");
    let rows = [before, between].map(|warning| warning.split_once("phases: ").unwrap().1).join(", ");
    let file = file.replace('[', &format!("[{rows},"));
    let closed = plan(&node, &file).await;
    assert!(closed.thoughts.is_empty(), "{closed:?}");
    apply(&node, &file, &closed.number).await.unwrap();
    let view = node.backend.store().view();
    let alpha = crate::actions::domain_lifecycle::actor(&node, "alpha");
    let refusal = availability(&view, &ViewCache::default(), &alpha, "a.launch").unwrap().unwrap();
    assert!(refusal.to_string().contains("general availability begins on 2027-04-01"), "{refusal}");
}

#[tokio::test]
async fn a_plan_says_that_prices_bind_under_the_contract_with_icann() {
    let node = start().await;
    for icann in [true, false] {
        let file = format!(
            "zone = 'shop'\nicann = {icann}\ncurrencies = ['EUR']\n\
             price = [{{ currency = 'EUR', create = '1.00', renew = '1.00', transfer = '1.00', restore = '1.00' }}]"
        );
        let warnings = plan(&node, &file).await.thoughts.concat();
        assert_eq!(
            warnings.contains("30 days of notice for creates, and 180 for renewals"),
            icann,
            "{warnings}"
        );
    }
}

#[tokio::test]
async fn a_plan_shows_rows_and_warns_of_misspelt_phases_and_of_bad_publication() {
    let node = start().await;
    let file = r#"zone = "launch"
        dns = { servers = ["a.nic.launch", "ns.example.net"] }
        phases = [{ phase = "sunrize", from = 2027-02-01T00:00:00Z, until = 2027-03-01T00:00:00Z }]"#;
    let first = plan(&node, file).await;
    for expected in ["can register during the phase \"sunrize\"", "a.nic.launch ADDRESS"] {
        assert!(first.thoughts.concat().contains(expected), "{first:?}");
    }
    // An empty zone does harm only if a name server takes it.
    assert!(!first.thoughts.concat().contains("published empty"), "{first:?}");
    let provider = AddProvider { name: "quay".into(), servers: Vec::new(), key: None, zones: Vec::new() };
    node.client.call(&provider).await.unwrap();
    assert!(plan(&node, file).await.thoughts.concat().contains("published empty"));
    assert!(diagnostics_of(&node, &file.replace("sunrize", "Sunrise")).await[0].contains("lower case"));
    apply(&node, file, &first.number).await.unwrap();
    let change = plan(&node, &file.replace("sunrize", "sunrise")).await.changes.remove(0);
    let rows: Vec<_> = change.rows.iter().filter_map(|row| row.split(',').next()).collect();
    assert_eq!(rows, ["- { phase = \"sunrize\"", "+ { phase = \"sunrise\""]);
    assert_eq!(change.new, "1 changed");
}

#[tokio::test]
async fn rejects_prices_without_currencies() {
    let file = "zone = \"shop\"\nprice = [{ currency = \"EUR\", create = \"12.00\" }]";
    assert!(diagnostics_of(&start().await, file).await[0].contains("all names are free"));
}

#[tokio::test]
async fn reports_all_conflicts_with_the_state_at_their_rows() {
    let node = start().await;
    let file = r#"zone = "example"
        icann = true
        currencies = ["EUR"]
        price = [
          { currency = "EUR", create = "12.00", renew = "9.50", transfer = "9.50", restore = "60.00" },
        ]"#;
    apply(&node, file, &plan(&node, file).await.number).await.unwrap();
    let rows = r#"},
        { currency = "EUR", registrar = "alfa", create = "1.00" },
        { currency = "EUR", registrar = "bravo", create = "1.0" },
        { currency = "EUR", registrar = "alpha", group = "big", create = "1.00" },
        { currency = "EUR", phase = "landrash", create = "80.00" },
        { currency = "EUR", from = 2027-02-01T00:00:00Z, renew = "10.00" },
        { currency = "EUR", from = 2027-02-01T00:00:00Z, restore = "70.00" },
        { currency = "EUR", class = "gold", create = "90.00", restore = "90.00" },
        { currency = "EUR", class = "gold", until = 2028-01-01T00:00:00Z, renew = "90.00", transfer = "90.00" },
        { currency = "EUR", class = "gold", from = 2028-02-01T00:00:00Z, renew = "90.00", transfer = "90.00" },"#;
    let file = file.replace("},", rows) + "\nnotice_days = { create = 1, renew = 1 }";
    let expected = [
        "6: price: must name registrars that are there: alfa is not",
        "7: create = \"1.0\"",
        "7: price: must name registrars that are there: bravo is not",
        "8: a price is for a registrar or for a group",
        "9: price: must name a phase that is in phases: landrash is not",
        "10: renew, class standard rises from",
        "11: restore, class standard rises from",
        "13: price: must have one for renew in EUR, class gold, at 2028-01-01",
        "13: price: must have one for transfer in EUR, class gold, at 2028-01-01",
        "16: notice_days",
    ];
    let found = diagnostics_of(&node, &file).await;
    assert_eq!(found.len(), expected.len(), "{found:#?}");
    assert!(found.iter().zip(expected).all(|(found, begin)| found.starts_with(begin)), "{found:#?}");
}

#[tokio::test]
async fn a_file_without_the_later_keys_changes_none_of_them() {
    let node = start().await;
    let value = |file: &str| {
        let line = file.lines().find(|line| line.starts_with("authinfo_bits")).unwrap();
        line.split_whitespace().nth(2).unwrap().to_owned()
    };
    assert_eq!(value(&export(&node).await), "50", "by `tld create`");
    let old = "zone = \"example\"\n";
    assert!(plan(&node, old).await.changes.is_empty());
    let legacy = format!("{old}authinfo_bits = \"legacy\"\n");
    apply(&node, &legacy, &plan(&node, &legacy).await.number).await.unwrap();
    assert_eq!(value(&export(&node).await), "\"legacy\"");
    assert!(plan(&node, old).await.changes.is_empty());
    let new = "zone = \"shop\"\n";
    apply(&node, new, &plan(&node, new).await.number).await.unwrap();
    let shop = node.client.call(&ExportPolicy { name: "shop".into(), at: None, lists: false }).await.unwrap();
    assert_eq!(value(&shop.file), "50", "by a file");
    for wrong in ["19", "129", "300", "\"weak\"", "true"] {
        let must = "must be a whole number of bits, 20 to 128, or \"legacy\"";
        let found = diagnostics_of(&node, &format!("{old}authinfo_bits = {wrong}\n")).await;
        assert_eq!(found, [format!("2: authinfo_bits = {wrong}: {must}")]);
    }
}
