//! Tries every row of the table of commands against its declarations: what one of two administrators can do alone, and
//! which locks stop it.
//!
//! The samples of released commands come from the kept histories. Those of newer ones come from the random histories,
//! in `determinism.rs`.

use crate::{
    auth::{
        api_tokens::{issue, token},
        lone_administrator,
        users::{guard_delegations, new_user, remove_user, set_approval, staff},
    },
    billing::charges::open,
    compatibility::{each_released_success, variants_in},
    fixture::*,
    refusals::domain_lifecycle::statuses,
};
use registry::{
    Actor, Command, ObjectKind, Outcome, Refusal, StampedRequest, Timestamp,
    audit::history::{ChangeKind, ObjectDiff, PreviewDraft},
    auth::{self, Role, UserAdd},
    billing::{AccountKey, Money, Seller},
    contact::ContactData,
    domain::DomainAddRem,
    engine::{
        feature_level::{self, NEWEST},
        locks::{Lock, Locks},
        record_with_history::FieldValue,
        tables::{
            ACCOUNT, API_TOKEN_HASH, NODE, PROVIDER, REGISTRAR, REQUESTER, SELLER, TOKEN, USER, USER_SIGN_IN,
        },
    },
    host::{HostAddRem, HostUpdate},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::RangeBounds,
};
use storage::{Read, View, codec::encode};
use words::words;

const PERMISSIONS: &str = include_str!("../../../../docs/reference/permissions.md");
pub(super) const ADMINISTRATOR: &str = "first-of-two";
pub(super) const COLLEAGUE: &str = "second-of-two";
/// How many commands of the same shape are tried.
const SAMPLES_MAX: usize = 2;

words! {
    /// As the table of exceptions names them.
    pub enum Harm {
        Credential = "credential",
        Money = "money",
        Registrant = "registrant",
        Delegation = "delegation",
        Hold = "hold",
    }
}

/// What the samples have shown so far.
#[derive(Default)]
pub struct GuardCheck {
    shapes: BTreeMap<Vec<String>, usize>,
    tried: BTreeSet<&'static str>,
    waited: BTreeSet<&'static str>,
    harms: BTreeSet<(&'static str, Harm)>,
    wrong_locks: BTreeSet<&'static str>,
}

impl GuardCheck {
    /// Tries a command that has succeeded on `view`.
    pub fn try_out(&mut self, view: &View, sample: &StampedRequest) {
        let sent = sample.request.command.unconditional();
        let command = if let Command::ApprovalRequest(request) = sent { &*request.command } else { sent };
        // A grant is the work of a second user.
        if !command.is_journalled() || matches!(command, Command::ApprovalGrant(_)) {
            return;
        }
        let count = self.shapes.entry(variants_in(sent)).or_default();
        if *count == SAMPLES_MAX {
            return;
        }
        let Some(mut draft) = guarded(view, sample.at) else { return };
        *count += 1;

        let name = command.name();
        if !self.tried.contains(name) || test_support::is_full_size() {
            lone_administrator::assert_harmless_in_a_sequence(view, sample.at, command);
        }
        self.tried.extend([sent.name(), name]);
        let (outcome, harms) = run_alone(&mut draft, command);
        self.waited.extend((outcome == Outcome::Refused(Refusal::ApprovalRequired)).then_some(name));
        self.harms.extend(harms.into_iter().map(|harm| (name, harm)));

        let declared = Command::LOCKS.iter().find(|(known, _)| *known == name).unwrap().1;
        if !obeys(declared, view, sample.at, &sample.request.by, command) {
            self.wrong_locks.insert(name);
        }
    }

    /// Each command of these feature levels must have had a sample.
    #[track_caller]
    pub fn assert_as_declared(&self, levels: impl RangeBounds<u8>) {
        // The first two go by the name of the command inside them.
        let is_exempt = |name: &str| ["bid", "conditional", "approval_grant"].contains(&name);
        let wanted =
            Command::LEVELS.iter().filter(|(name, since)| levels.contains(since) && !is_exempt(name));
        let untried: Vec<_> = wanted.filter(|(name, _)| !self.tried.contains(name)).collect();

        let listed = exceptions();
        let unlisted: Vec<_> = self.harms.difference(&listed).collect();
        let wrong_locks = &self.wrong_locks;
        assert!(
            unlisted.is_empty() && wrong_locks.is_empty(),
            "require approval, or give a reason in permissions.md: {unlisted:?}\n\
             these change objects against their `locks`: {wrong_locks:?}\n\
             these had no sample: {untried:?}"
        );
        test_support::assert_reached(untried.is_empty(), &format!("a sample of {untried:?}"));
    }
}

/// The rows `| commands | harms | reason |` of the page's first table.
pub(super) fn exceptions() -> BTreeSet<(&'static str, Harm)> {
    let (written, _) = PERMISSIONS.split_once("<!--").unwrap();
    let mut all = BTreeSet::new();
    for row in written.lines().filter(|line| line.starts_with("| `")) {
        let cells: Vec<&str> = row.split('|').map(str::trim).collect();
        assert!(!cells[3].is_empty(), "an exception needs a reason: {row}");
        for command in cells[1].split(", ").map(|name| name.trim_matches('`')) {
            assert!(
                Command::LEVELS.iter().any(|(known, _)| *known == command),
                "there is no command {command}"
            );
            all.extend(cells[2].split(", ").map(|word| (command, Harm::parse(word).expect(word))));
        }
    }
    all
}

/// The state with two administrators, all settings on, and no approval threshold. `None`: it can't have those.
fn guarded(view: &View, at: Timestamp) -> Option<PreviewDraft> {
    let add =
        |name| Command::UserAdd(Box::new(UserAdd { password: None, ..new_user(name, Role::Administrator) }));
    let mut steps = Vec::new();
    if feature_level::current(view).unwrap() < NEWEST {
        steps.push(raise_level(NEWEST));
    }
    steps.extend([add(ADMINISTRATOR), add(COLLEAGUE)]);
    steps.extend(strictest_settings(view, NEWEST));

    let mut draft = PreviewDraft::new(view, at);
    steps.iter().all(|step| run_as_root(&mut draft, step)).then_some(draft)
}

pub(super) fn strictest_settings(view: &View, level: u8) -> Vec<Command> {
    let mut steps = vec![set_approval(Some(true), Some(true))];
    steps.extend((level == 9).then(|| guard_delegations(true)));
    if let Some(old) = view.get(&SELLER, &0).unwrap().filter(|old| !old.approval_threshold.0.is_empty()) {
        steps.push(set_seller(Seller { approval_threshold: Default::default(), ..old }));
    }
    steps
}

pub(super) fn run_as_root(draft: &mut PreviewDraft, command: &Command) -> bool {
    matches!(draft.preview(&operator().with_reason("test"), command).unwrap().outcome, Outcome::Done(_))
}

/// What a command does if one administrator sends it.
pub(super) fn run_alone(draft: &mut PreviewDraft, command: &Command) -> (Outcome, BTreeSet<Harm>) {
    let had = credentials(draft.state());
    let limits = credit_limits(draft.state());
    let preview = draft.preview(&staff(ADMINISTRATOR), command).unwrap();

    let mut harms: BTreeSet<Harm> = preview.objects.iter().flat_map(harms_to).collect();
    if !credentials(draft.state()).is_subset(&had) {
        harms.insert(Harm::Credential);
    }
    let is_raised = |(key, limit): (AccountKey, i64)| limit > limits.get(&key).copied().unwrap_or_default();
    if preview.entries.iter().any(|entry| entry.money.units != 0)
        || credit_limits(draft.state()).into_iter().any(is_raised)
    {
        harms.insert(Harm::Money);
    }
    (preview.outcome, harms)
}

fn harms_to(object: &ObjectDiff) -> Vec<Harm> {
    match object.change_kind {
        ChangeKind::Deleted if object.kind == ObjectKind::Domain => return vec![Harm::Delegation],
        ChangeKind::Created | ChangeKind::Deleted => return Vec::new(),
        ChangeKind::Changed => {}
    }

    let is_held = |all: &Option<FieldValue>| {
        all.iter().flat_map(FieldValue::items).any(|it| *it == FieldValue::text("serverHold"))
    };
    let harms = object.changes.iter().filter_map(|change| match (object.kind, change.field) {
        (ObjectKind::Domain, "registrant" | "sponsor") | (ObjectKind::Contact, "data" | "sponsor") => {
            Some(Harm::Registrant)
        }
        (
            ObjectKind::Domain,
            "name servers" | "name servers of its own" | "DS records" | "DNSSEC keys" | "stage",
        )
        | (ObjectKind::Host, "name" | "addresses") => Some(Harm::Delegation),
        (ObjectKind::Domain, "statuses") if is_held(&change.before) != is_held(&change.after) => {
            Some(Harm::Hold)
        }
        _ => None,
    });
    harms.collect()
}

/// Everything that lets somebody in, or gives them a right.
fn credentials(db: &impl Read) -> BTreeSet<Vec<u8>> {
    let mut all = BTreeSet::new();
    all.extend(db.row_keys(&API_TOKEN_HASH, ..).map(|hash| encode(&("api token", hash.unwrap()))));
    all.extend(db.row_keys(&TOKEN, ..).map(|hash| encode(&("allocation token", hash.unwrap()))));
    all.extend(db.range(&NODE, ..).map(Result::unwrap).map(|(id, it)| encode(&("node", id, it.certificate))));
    all.extend(db.range(&PROVIDER, ..).map(Result::unwrap).map(|it| encode(&("provider", it))));
    let requesters = db.range(&REQUESTER, ..).map(Result::unwrap).filter(|(_, it)| it.closed.is_none());
    all.extend(requesters.map(|(_, it)| encode(&("requester", it.token))));

    for (id, it) in db.range(&REGISTRAR, ..).map(Result::unwrap) {
        all.insert(encode(&("password", id, &it.password)));
        all.extend(it.certificates.iter().map(|certificate| encode(&("certificate", id, certificate))));
        all.extend(it.allow_from.iter().map(|network| encode(&("network", id, network.to_string()))));
        all.extend(it.certificates.is_empty().then(|| encode(&("any certificate", id))));
        all.extend(it.allow_from.is_empty().then(|| encode(&("any network", id))));
    }

    for (name, it) in db.range(&USER, ..).map(Result::unwrap).filter(|(_, it)| it.removed.is_none()) {
        let permissions = auth::permissions(db, it.role).unwrap();
        all.extend(permissions.iter().map(|permission| encode(&("permission", &name, permission.as_str()))));
        // The administrator may replace their own secrets, and take back their own suspension of somebody.
        let secrets = it.password.iter().chain(&it.totp_secret).filter(|_| name != ADMINISTRATOR);
        all.extend(secrets.map(|secret| encode(&("secret", &name, secret))));
        if it.suspended.as_ref().is_none_or(|suspension| suspension.by == [ADMINISTRATOR]) {
            all.insert(encode(&("not suspended", &name)));
        }
        all.extend(
            it.certificates.iter().map(|certificate| encode(&("user certificate", &name, certificate))),
        );
        all.extend(it.unix_users.iter().map(|account| encode(&("unix user", &name, account))));
    }
    for (name, it) in
        db.range(&USER_SIGN_IN, ..).map(Result::unwrap).filter(|(name, _)| name != ADMINISTRATOR)
    {
        all.extend(it.links.iter().map(|link| encode(&("link", &name, link.serial))));
    }
    all
}

fn credit_limits(db: &impl Read) -> BTreeMap<AccountKey, i64> {
    db.range(&ACCOUNT, ..).map(Result::unwrap).map(|(key, account)| (key, account.limit)).collect()
}

/// Whether an approved command behaves as `declared` says. Cases and registry locks have tests of their own.
fn obeys(declared: Locks, view: &View, at: Timestamp, by: &Actor, command: &Command) -> bool {
    let changed = |draft: &mut PreviewDraft| {
        let mut objects = draft.preview_approved(by, command).unwrap().objects;
        objects.retain(is_lockable_change);
        objects
    };
    let changed_without_locks = || {
        let mut objects = changed(&mut guarded(view, at).unwrap());
        // Those that the command has created itself don't count.
        objects.retain(|object| object.before.is_some());
        objects
    };

    let statuses: Vec<&str> = match declared {
        Locks::Ignored | Locks::Inherited => return true,
        Locks::Unrelated => return changed_without_locks().is_empty(),
        Locks::StoppedBy(locks) => locks.iter().filter_map(|lock| Some(lock.status()?.as_str())).collect(),
    };
    let objects = changed_without_locks();
    if objects.is_empty() || statuses.is_empty() {
        return true;
    }

    let mut locked = guarded(view, at).unwrap();
    let can_lock = objects.iter().all(|it| run_as_root(&mut locked, &lock(it, &statuses)));
    let is_locked =
        |object: &ObjectDiff| objects.iter().any(|it| (it.kind, &it.name) == (object.kind, &object.name));
    !can_lock || !changed(&mut locked).iter().any(is_locked)
}

/// Staff can set a hold despite any lock.
fn is_lockable_change(object: &ObjectDiff) -> bool {
    let is_changed = harms_to(object).iter().any(|harm| *harm != Harm::Hold)
        || object.changes.iter().any(|change| change.field == "expiry");
    matches!(object.kind, ObjectKind::Domain | ObjectKind::Host | ObjectKind::Contact)
        && (is_changed || object.change_kind == ChangeKind::Deleted)
}

fn lock(object: &ObjectDiff, words: &[&str]) -> Command {
    let name = object.name.clone();
    let add: Vec<String> = words.iter().map(ToString::to_string).collect();
    match object.kind {
        ObjectKind::Host => {
            let add = HostAddRem { statuses: add, ..HostAddRem::default() };
            Command::HostUpdate(Box::new(HostUpdate { name, add, ..HostUpdate::default() }))
        }
        ObjectKind::Contact => edit_contact(&name, |it| it.add = add),
        _ => statuses(&name, words, &[]),
    }
}

#[test]
fn one_of_two_administrators_does_no_harm_alone() {
    let mut check = GuardCheck::default();
    each_released_success(|view, sample| check.try_out(view, sample));
    check.assert_as_declared(..NEWEST);
    for name in ["api_token_create", "registrar_password", "payment", "domain_delete"] {
        assert!(check.waited.contains(name), "{name} is not among those that waited: {:?}", check.waited);
    }
}

fn add_name_server() -> Command {
    let add = DomainAddRem { hosts: name_servers(&["ns.dns.invalid"]), ..DomainAddRem::default() };
    edit_domain("a.test", |it| it.add = add)
}

fn with_objects() -> Fixture {
    let fixture = Fixture::new().with_contacts();
    fixture.done(&ALPHA, create(thick("a.test")));
    fixture.done(&ALPHA, create_host("ns.dns.invalid", &[]));
    open(&fixture, "alpha", "EUR");
    fixture
}

#[test]
fn each_harm_is_noticed_once_the_colleague_is_gone() {
    let fixture = with_objects();
    let money = Money::parse("1.00 EUR").unwrap();
    let payment = record_payment("alpha", money, "R1");
    let limit = set_account("alpha", money.currency, Some(1));
    let data = ContactData { email: "eve@example.com".into(), ..contact_data() };

    for (command, harm) in [
        (issue(token("shop", &[])), Harm::Credential),
        (payment, Harm::Money),
        (limit, Harm::Money),
        (update_contact(&fixture, "adm-1", &data), Harm::Registrant),
        (add_name_server(), Harm::Delegation),
    ] {
        let mut draft = guarded(&fixture.view(), fixture.now()).unwrap();
        let waits = (Outcome::Refused(Refusal::ApprovalRequired), BTreeSet::new());
        assert_eq!(run_alone(&mut draft, &command), waits, "{command:?}");

        assert!(run_as_root(&mut draft, &remove_user(COLLEAGUE)));
        assert_eq!(run_alone(&mut draft, &command).1, BTreeSet::from([harm]), "{command:?}");
    }
}

#[test]
fn a_wrong_declaration_of_locks_is_noticed() {
    let fixture = with_objects();
    let fits = |declared| obeys(declared, &fixture.view(), fixture.now(), &ALPHA, &add_name_server());

    assert!(fits(Locks::StoppedBy(&[Lock::Update])));
    assert!(!fits(Locks::StoppedBy(&[Lock::Renew])));
    assert!(!fits(Locks::Unrelated));
}
