//! IDN tables in the rules: which labels they allow, variants, and changes of tables.

use crate::{
    fixture::*,
    refusals::{
        Case,
        domain_lifecycle::{delete, renew, statuses, transfer, update},
    },
};
use registry::{
    Actor, Command, DomainName, Refusal,
    domain::{self, CreateOptions, Domain, DomainCreate, DomainUpdate, TransferOp},
    engine::tables::{IDN_LABEL, VARIANT_SET},
    idn::{
        self, Action, Entry, IdnChoice, IdnSource, IdnTable, IdnTableAdd, IdnTableRef, IdnaError,
        IdnaProperties, TableError, Variant, VariantTrigger,
    },
    tld::{self, Policy, ReservationType, TransferContacts, VariantPolicy},
    types::{authinfo::AuthProof, idn::parse_name},
    view::{self, DasLookup, DasStatus, ViewCache},
};
use storage::Read;

/// A table with ASCII and these letters. In each pair, the second is an allocatable variant of the first, and the first
/// a blocked variant of the second.
fn table(letters: &str, pairs: &[(&str, &str)]) -> IdnTable {
    let chars = ('a'..='z').chain('0'..='9').chain(['-']).chain(letters.chars());
    let mut table = IdnTable {
        repertoire: chars.map(|c| (c.to_string().into(), Entry::default())).collect(),
        longest: 2,
        actions: vec![Action {
            disposition: "blocked".into(),
            condition: None,
            trigger: Some((VariantTrigger::Any, 2)),
        }],
        idna: IdnaProperties {
            permitted: [0x2D..=0x7A, 0xDF..=0xFF].into_iter().collect(),
            ..IdnaProperties::default()
        },
        ..IdnTable::default()
    };
    for (from, to, type_bit) in pairs.iter().flat_map(|(one, other)| [(*one, *other, 1), (*other, *one, 2)]) {
        let variant = Variant { target: to.into(), context: None, type_bit };
        table.repertoire.entry(from.into()).or_default().variants.push(variant);
    }
    table
}

/// How a policy names the table `de` or `fr`, and the command that uploads it.
pub fn upload_table(tag: &str) -> (IdnTableRef, Command) {
    let file = format!("{tag}.xml");
    let source = IdnSource(tag.into());
    let table = match tag {
        "de" => table("äöüß", &[("ß", "ss")]),
        _ => table("çéèü", &[("é", "e"), ("è", "e"), ("ü", "u")]),
    };
    (IdnTableRef::new(&file, &source.0), Command::IdnTableAdd(Box::new(IdnTableAdd { file, source, table })))
}

/// Uploads the tables `de` or `fr`, and changes a TLD's policy to have them.
pub fn set_tables(fixture: &Fixture, zone: &str, tags: &[&str], change: impl FnOnce(&mut Policy)) {
    let mut policy = Policy { idn: Vec::new(), ..fixture.stored_tld(zone).policy };
    for tag in tags {
        let (reference, add) = upload_table(tag);
        policy.idn.push(reference);
        fixture.operate(add);
    }
    change(&mut policy);
    fixture.operate(set_policy(fixture, zone, policy));
}

fn name(text: &str) -> DomainName {
    parse_name(text).unwrap()
}

pub fn ascii(text: &str) -> String {
    name(text).to_string()
}

pub fn stored(fixture: &Fixture, text: &str) -> Option<Domain> {
    domain::find_effective(&fixture.view(), &name(text)).unwrap()
}

pub fn register(text: &str) -> Command {
    create(DomainCreate { authinfo: strong(), ..domain(&ascii(text)) })
}

fn register_with(text: &str, table: &str, u_name: Option<&str>) -> Command {
    let idn = Some(IdnChoice { table: table.into(), u_name: u_name.map(Into::into) });
    create(DomainCreate {
        options: CreateOptions { idn, ..CreateOptions::default() },
        ..domain(&ascii(text))
    })
}

/// What DAS says. Its fast path, EPP's check and a create by beta must agree.
#[track_caller]
pub fn availability(fixture: &Fixture, text: &str) -> DasStatus {
    let text = ascii(text);
    let state = fixture.view();
    let cache = ViewCache::default();
    let status = view::das(&state, &text).unwrap();
    assert_eq!(
        DasLookup::new(&state, &cache).unwrap().status(text.as_bytes(), &mut Vec::new()).unwrap(),
        status
    );
    let checked = domain::check::availability(&state, &cache, &BETA, &text).unwrap();
    let created =
        registry::engine::apply::early_refusal(&state, &BETA, &register(&text), fixture.now()).unwrap();
    assert_eq!((&checked, checked.is_none()), (&created, status == DasStatus::Free), "{text}");
    status
}

fn table_of(fixture: &Fixture, text: &str) -> Option<String> {
    let table = idn::table_of(&fixture.view(), &fixture.stored_tld("example"), name(text).label()).unwrap();
    table.map(|table| table.tag().to_owned())
}

fn blocked_by(text: &str, variant: &str) -> Refusal {
    Refusal::VariantBlocked { name: ascii(text), variant: ascii(variant) }
}

pub fn refusals() -> Vec<Case> {
    let fixture = Fixture::new();
    set_tables(&fixture, "example", &["de", "fr"], |policy| policy.idn_only = true);
    fixture.done(&ALPHA, register("café.example"));
    let no = |command| fixture.refused(&ALPHA, command);
    let idna = |text: &str, fault| Refusal::IdnaInvalid { name: ascii(text), fault };
    let not_listed = |text: &str, c| Refusal::NotInIdnTable {
        name: ascii(text),
        table: "de".into(),
        fault: TableError::NotListed(c),
    };
    vec![
        (no(register("xn--n3h.example")), idna("xn--n3h.example", IdnaError::Disallowed('☃'))),
        (
            no(register("xn--zzzzzzzzzzz99999.example")),
            Refusal::FakeALabel { name: "xn--zzzzzzzzzzz99999.example".into() },
        ),
        (
            no(register_with("bär.example", "de", Some("bar.example"))),
            idna("bär.example", IdnaError::OtherULabel),
        ),
        (no(register_with("ça.example", "de", None)), not_listed("ça.example", 'ç')),
        (no(register("çä.example")), not_listed("çä.example", 'ç')),
        (
            no(register_with("bär.example", "sv", None)),
            Refusal::IdnTableUnknown { table: "sv".into(), tables: "de, fr".into() },
        ),
        (no(register("abc.example")), Refusal::IdnRequired { name: "abc.example".into() }),
        (no(register("cafè.example")), blocked_by("cafè.example", "café.example")),
    ]
}

#[test]
fn labels_are_refused() {
    refusals().into_iter().for_each(|(actual, expected)| assert_eq!(actual, expected));
}

#[test]
fn a_domain_keeps_the_table_that_it_was_registered_with() {
    let fixture = Fixture::new();
    set_tables(&fixture, "example", &["de", "fr"], |_| ());
    fixture.done(&ALPHA, register("tür.example"));
    fixture.done(&ALPHA, register_with("für.example", "FR", Some("für.example")));
    fixture.done(&ALPHA, register_with("plain.example", "fr", None));
    let tables = || ["tür.example", "für.example", "plain.example"].map(|text| table_of(&fixture, text));
    assert_eq!(tables(), [Some("de".into()), Some("fr".into()), None]);
    set_tables(&fixture, "example", &["fr", "de"], |_| ());
    assert_eq!(tables(), [Some("de".into()), Some("fr".into()), None]);
}

#[test]
fn a_name_blocks_its_variants_until_it_is_purged() {
    let fixture = Fixture::new();
    set_tables(&fixture, "example", &["de"], |_| ());
    for (first, second) in [("straße", "strasse"), ("masse", "maße"), ("sß", "ßs")] {
        let first = format!("{first}.example");
        let second = format!("{second}.example");
        fixture.done(&ALPHA, register(&first));
        assert_eq!(availability(&fixture, &second), DasStatus::Blocked);
        assert_eq!(fixture.refused(&ALPHA, register(&second)), blocked_by(&second, &first));
        fixture.advance(6 * DAY);
        fixture.done(&ALPHA, delete(&ascii(&first)));
        assert_eq!(availability(&fixture, &second), DasStatus::Blocked);
        // the purge is overdue, and no tick has run it
        fixture.advance(36 * DAY);
        fixture.heartbeat();
        let checked =
            domain::check::availability(&fixture.view(), &ViewCache::default(), &BETA, &ascii(&second));
        assert_eq!(checked.unwrap(), None);
        assert_eq!(view::das(&fixture.view(), &ascii(&second)).unwrap(), DasStatus::Blocked);
        fixture.done(&BETA, register(&second));
        fixture.done(&BETA, delete(&ascii(&second)));
    }
    let state = fixture.view();
    assert_eq!((state.range(&IDN_LABEL, ..).count(), state.range(&VARIANT_SET, ..).count()), (0, 0));
}

#[test]
fn lists_apply_to_variants_whether_they_came_before_or_after_the_table() {
    let fixture = Fixture::new();
    fixture.operate(reserve_label(name("fuß.example").label(), ReservationType::Blocked));
    set_tables(&fixture, "example", &["de"], |_| ());
    let gruss = name("gruß.example");
    fixture.operate(reserve_label(gruss.label(), ReservationType::Reserved));
    fixture.operate(reserve_label("strasse", ReservationType::Reserved));
    let statuses =
        ["fuss.example", "gruss.example", "straße.example"].map(|text| availability(&fixture, text));
    assert_eq!(statuses, [DasStatus::Blocked, DasStatus::Reserved, DasStatus::Reserved]);
    fixture.operate(release_label(gruss.label(), ReservationType::Reserved));
    assert_eq!(availability(&fixture, "gruss.example"), DasStatus::Free);
}

/// In `test`: alpha has `straße` and `strasse` for `reg-1`, and the contact `reg-2`.
fn with_variant_set() -> (Fixture, [String; 2]) {
    let fixture = Fixture::new().with_contacts();
    fixture.done(&ALPHA, create_contact(contact("reg-2")));
    set_tables(&fixture, "test", &["de"], |policy| {
        (policy.variants, policy.transfer_contacts) = (VariantPolicy::Registrant, TransferContacts::Copy);
    });
    let names = ["straße.test", "strasse.test"].map(ascii);
    for name in &names {
        fixture.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..thick(name) }));
    }
    (fixture, names)
}

#[test]
fn only_the_registrant_gets_an_allocatable_variant() {
    let (fixture, [original, variant]) = with_variant_set();
    let tld = fixture.stored_tld("test");
    assert_eq!(idn::original_name(&fixture.view(), &tld, &name(&variant)).unwrap(), Some(name(&original)));
    assert_eq!(idn::original_name(&fixture.view(), &tld, &name(&original)).unwrap(), None);
    fixture.done(&ALPHA, delete(&variant));
    let for_other = create(DomainCreate { registrant: Some("reg-2".into()), ..thick(&variant) });
    assert_eq!(fixture.refused(&ALPHA, for_other), blocked_by(&variant, &original));
    let check = |by: &Actor| {
        domain::check::availability(&fixture.view(), &ViewCache::default(), by, &variant).unwrap()
    };
    assert_eq!((check(&ALPHA), check(&BETA)), (None, Some(blocked_by(&variant, &original))));
    let mut hold = DomainUpdate { name: original.clone(), ..DomainUpdate::default() };
    hold.add.statuses.push("serverHold".into());
    fixture.done(&operator().with_reason("phishing"), update(hold));
    assert_eq!(fixture.refused(&ALPHA, create(thick(&variant))), blocked_by(&variant, &original));
    // allocatable has a direction
    fixture.done(&ALPHA, create(thick("masse.test")));
    assert_eq!(
        fixture.refused(&ALPHA, create(thick(&ascii("maße.test")))),
        blocked_by("maße.test", "masse.test")
    );
}

#[test]
fn variants_keep_one_registrant() {
    let (fixture, [original, variant]) = with_variant_set();
    let change = || edit_domain(&original, |it| it.registrant = Some("reg-2".into()));
    let before = stored(&fixture, &variant).unwrap().registrant;
    fixture.done(&ALPHA, statuses(&variant, &["clientUpdateProhibited"], &[]));
    let locked = Refusal::StatusProhibits { name: variant.clone(), status: "clientUpdateProhibited".into() };
    assert_eq!(fixture.refused(&ALPHA, change()), locked);
    fixture.done(&ALPHA, statuses(&variant, &[], &["clientUpdateProhibited"]));
    fixture.done(&ALPHA, change());
    let registrants = [&original, &variant].map(|text| stored(&fixture, text).unwrap().registrant);
    assert!(registrants[0] == registrants[1] && registrants[0] != before);
}

#[test]
fn variants_are_transferred_together() {
    for is_answered in [true, false] {
        let (fixture, [original, variant]) = with_variant_set();
        fixture.done(&ALPHA, statuses(&variant, &["clientTransferProhibited"], &[]));
        let locked =
            Refusal::StatusProhibits { name: variant.clone(), status: "clientTransferProhibited".into() };
        assert_eq!(fixture.refused(&BETA, request_transfer(&original)), locked);
        fixture.done(&ALPHA, statuses(&variant, &[], &["clientTransferProhibited"]));
        fixture.done(&BETA, request_transfer(&original));
        assert_eq!(
            fixture.refused(&GAMMA, request_transfer(&variant)),
            Refusal::PendingTransfer { name: original.clone() }
        );
        let expiry = stored(&fixture, &variant).unwrap().expiry;
        if is_answered {
            fixture.done(&ALPHA, transfer(&original, TransferOp::Approve, AuthProof::Missing, None));
        } else {
            fixture.advance(6 * DAY);
            fixture.tick(100);
        }
        fixture.copy_contacts();
        let [first, second] = [&original, &variant].map(|text| stored(&fixture, text).unwrap());
        assert_eq!((Some(second.sponsor), second.expiry), (BETA.registrar(), expiry));
        assert!(first.has_owner_of(&second));
        assert_eq!(
            registry::contact::load_linked(&fixture.view(), first.registrant.unwrap()).unwrap().sponsor,
            first.sponsor
        );
    }
}

#[test]
fn names_stay_when_tables_make_them_collide_or_go_away() {
    let fixture = Fixture::new();
    set_tables(&fixture, "example", &["de"], |policy| policy.variants = VariantPolicy::Registrant);
    for (by, text) in
        [(ALPHA, "müller.example"), (BETA, "muller.example"), (ALPHA, "grün.example"), (ALPHA, "maß.example")]
    {
        fixture.done(&by, register(text));
    }
    set_tables(&fixture, "example", &["de", "fr"], |_| ());
    assert_eq!(availability(&fixture, "grun.example"), DasStatus::Blocked);
    set_tables(&fixture, "example", &["fr"], |_| ());
    assert_eq!(availability(&fixture, "mass.example"), DasStatus::Free);
    assert_eq!(availability(&fixture, "maß.example"), DasStatus::Registered);
    let published = idn::published_tables(&fixture.view(), &fixture.stored_tld("example")).unwrap();
    assert_eq!(Vec::from_iter(published.iter().map(IdnTableRef::tag)), ["fr", "de"]);
    for (by, text) in [(ALPHA, "müller.example"), (BETA, "muller.example"), (ALPHA, "maß.example")] {
        fixture.done(&by, renew(&ascii(text), "2027-01-01", 1));
    }
    // they never had one owner, so they don't follow each other
    fixture.done(&GAMMA, request_transfer("muller.example"));
    fixture.done(&BETA, transfer("muller.example", TransferOp::Approve, AuthProof::Missing, None));
    assert_eq!(Some(stored(&fixture, "müller.example").unwrap().sponsor), ALPHA.registrar());
}

#[test]
fn a_large_tld_keeps_its_old_tables_until_all_names_are_indexed() {
    let fixture = Fixture::new();
    set_tables(&fixture, "example", &["de"], |_| ());
    let numbers = 0..520;
    for n in numbers.clone() {
        fixture.done(&ALPHA, register(&format!("süß{n}.example")));
    }
    set_tables(&fixture, "example", &["de", "fr"], |_| ());
    let is_reindexing = || idn::is_reindexing(&fixture.view(), fixture.stored_tld("example").id).unwrap();
    assert!(is_reindexing());
    let statuses =
        || ["süss7.example", "suss7.example", "ça.example"].map(|text| availability(&fixture, text));
    assert_eq!(statuses(), [DasStatus::Blocked, DasStatus::Free, DasStatus::Invalid]);
    // it sorts before the names that are indexed already
    fixture.done(&ALPHA, register("aü.example"));
    while fixture.tick(100).1 {}
    assert!(!is_reindexing());
    assert_eq!(statuses(), [DasStatus::Blocked, DasStatus::Blocked, DasStatus::Free]);
    assert_eq!(availability(&fixture, "au.example"), DasStatus::Blocked);
    assert!(
        numbers
            .into_iter()
            .all(|n| view::das(&fixture.view(), &format!("suss{n}.example")).unwrap() == DasStatus::Blocked)
    );
}

#[test]
fn an_ascii_create_writes_no_row_for_variants() {
    let fixture = Fixture::new();
    set_tables(&fixture, "example", &["de", "fr"], |_| ());
    fixture.done(&ALPHA, register("strasse.example"));
    let state = fixture.view();
    assert_eq!(state.range(&IDN_LABEL, ..).count() + state.range(&VARIANT_SET, ..).count(), 0);
}

#[test]
fn a_new_registrant_clears_the_authinfo_of_the_domain_and_its_variants() {
    assert!(tld::Policy::for_new_tld().authinfo_reset);
    for (authinfo_reset, registrant, authinfo, expected) in [
        (true, "reg-2", None, [false, false]),
        (true, "reg-2", Some(strong()), [true, false]),
        (true, "reg-1", None, [true, true]),
        (false, "reg-2", None, [true, true]),
    ] {
        let (fixture, names) = with_variant_set();
        let policy = tld::Policy { authinfo_reset, ..fixture.stored_tld("test").policy };
        if authinfo_reset {
            fixture.operate(set_policy(&fixture, "test", policy));
        }
        let change = DomainUpdate {
            name: names[0].clone(),
            registrant: Some(registrant.into()),
            authinfo,
            ..DomainUpdate::default()
        };
        fixture.done(&ALPHA, update(change));
        let is_set = names.map(|text| stored(&fixture, &text).unwrap().authinfo.is_some());
        assert_eq!(is_set, expected, "{authinfo_reset} {registrant}");
    }
}
