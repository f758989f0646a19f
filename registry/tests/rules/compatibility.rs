//! What released versions wrote: histories of commands, and a value of every variant. Each later version must read the
//! commands, write them back as they were, and come to the same states.
//!
//! If these tests fail, a format or a rule has changed without a new feature level: see "Change a format" in
//! CONTRIBUTING.md. `tests/scripts/record-release` writes the file of a new version. Never write that of a released version again.

#![allow(clippy::disallowed_methods, reason = "a test may use the environment and files")]

use crate::fixture::compatibility_recorder::{KEEP, fnv1a};
use registry::{
    Command, Outcome, StampedRequest,
    engine::{
        apply::{CommittedEntry, apply_batch},
        tables,
    },
    integrity,
};
use serde::{Deserialize, Serialize};
use serde_bytes::ByteBuf;
use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::{Path, PathBuf},
};
use storage::{Read, Store, TableMeta, View, codec};

/// The file of one version.
#[derive(Default, Serialize, Deserialize)]
struct ReleaseData {
    /// Enum → variant → a hash of its value in `enum_order.rs`.
    formats: BTreeMap<String, BTreeMap<String, u64>>,
    histories: Vec<History>,
}

/// The commands of one registry from its first one on, with the digest after each.
#[derive(Serialize, Deserialize)]
struct History {
    test: String,
    commands: Commands,
}

/// Commands as written, each with the digest after it. A `Vec<u8>` would be decoded byte by byte, by each test of an enum.
type Commands = Vec<(ByteBuf, u128)>;

/// Test runners set the variable at run time too, so a binary can work on another checkout.
fn folder() -> PathBuf {
    let package = std::env::var_os("CARGO_MANIFEST_DIR").unwrap_or(env!("CARGO_MANIFEST_DIR").into());
    Path::new(&package).join("tests/kept")
}

/// The files by version, the newest first.
fn all() -> impl Iterator<Item = (String, ReleaseData)> {
    let files = fs::read_dir(folder()).into_iter().flatten().map(|file| file.unwrap());
    let mut versions: Vec<String> = files.map(|file| file.file_name().into_string().unwrap()).collect();
    assert!(!versions.is_empty(), "nothing is kept in {}", folder().display());
    versions.sort_by_key(|version| version.split('.').map(|it| it.parse().unwrap()).collect::<Vec<u32>>());
    versions.into_iter().rev().map(|version| {
        let kept: ReleaseData = codec::decode_record(&fs::read(folder().join(&version)).unwrap()).unwrap();
        (version, kept)
    })
}

/// The logs of the histories of the newest `releases`. Together they write every table of a released version.
pub fn logs(releases: usize) -> Vec<Vec<CommittedEntry>> {
    let log_of = |history: History| -> Vec<CommittedEntry> {
        let entries = history.commands.into_iter().map(|(bytes, _)| codec::decode_record(&bytes).unwrap());
        let numbered = entries.zip(1..);
        numbered
            .map(|(entry, index)| CommittedEntry { index, meta: [].as_slice().into(), entry: Some(entry) })
            .collect()
    };
    all().take(releases).flat_map(|(_, kept)| kept.histories).map(log_of).collect()
}

/// Enums and variants that have another name than in a released version: `("Old", "New")` or
/// `("Enum::Old", "New")`, with the names of that version on the left.
const RENAMED: &[(&str, &str)] = &[
    ("Verb", "Command"),
    ("Verb::Beat", "Heartbeat"),
    ("Verb::Mark", "Checkpoint"),
    ("Verb::RepositoryFound", "RepositoryCreate"),
    ("Verb::MarkName", "ReserveLabel"),
    ("Verb::UnmarkName", "UnreserveLabel"),
    ("Verb::PersonAdd", "UserAdd"),
    ("Verb::PersonUpdate", "UserUpdate"),
    ("Verb::PersonSecrets", "UserSecrets"),
    ("Verb::PersonRemove", "UserRemove"),
    ("Verb::SessionProve", "SessionStepUp"),
    ("Verb::ApprovalRefuse", "ApprovalReject"),
    ("Verb::ContactLook", "ContactReveal"),
    ("Verb::Hold", "RestoreHold"),
    ("Verb::Bid", "CommandWithTerms"),
    ("Verb::Pay", "RecordPayment"),
    ("Verb::BillingSet", "RegistrarSetBilling"),
    ("Verb::NameClass", "SetPremiumClass"),
    ("Verb::Book", "ManualEntry"),
    ("Verb::RulesSet", "SettingsSet"),
    ("Verb::HolderAnswer", "RegistrantResponse"),
    ("Verb::HolderJudge", "VerificationReview"),
    ("Verb::BookAll", "ManualEntryBatch"),
    ("Verb::MailPlace", "MailAdvance"),
    ("Verb::MailOrder", "MailQueueAction"),
    ("Verb::ServiceAnswer", "ProviderResult"),
    ("Verb::ImportPart", "ImportBatch"),
    ("Verb::RegistrarDistrust", "RevokeAttestations"),
    ("Verb::DisclosureAsk", "DisclosureSubmit"),
    ("Verb::DisclosureObject", "DisclosureObjection"),
    ("Verb::DisclosureLook", "DisclosureReveal"),
    ("Verb::DrillKeep", "DrillRecord"),
    ("Verb::DomainClass", "DomainSetClass"),
    ("Who", "RequesterKind"),
    ("Tell", "NotifyWhen"),
    ("State", "DisclosureState"),
    ("MailOrder", "MailQueueAction"),
    ("Fate", "DeliveryResult"),
    ("Decision", "ZoneDecision"),
    ("Decision::Thaw", "Unfreeze"),
    ("Decision::After", "RaiseSerial"),
    ("Concern", "ZoneCheckFailure"),
    ("Stage", "EpochStage"),
    ("HolderKind", "RegistrantKind"),
    ("Method", "VerificationMethod"),
    ("Reason", "CaseReason"),
    ("LetterKind", "MailNoticeKind"),
    ("LetterKind::Ask", "VerificationRequest"),
    ("LetterKind::Held", "Suspended"),
    ("LetterKind::Answer", "Decision"),
    ("Reply::Marked", "Checkpoint"),
    ("Reply::NameMarked", "LabelReserved"),
    ("Reply::ContactWaits", "ContactUpdatePending"),
    ("Reply::ImportPart", "ImportBatch"),
    ("Reply::Request", "Disclosure"),
    ("Arrival", "ImportItem"),
    ("Arrival::Mark", "Label"),
    ("RgpArrival", "ImportedRgpStatus"),
    ("Role::Desk", "DisclosureDesk"),
    ("Role::Own", "Custom"),
    ("Staff::Person", "User"),
    ("News", "PollMessage"),
    ("News::Holder", "Registrant"),
    ("News::FeeOverLowered", "FeeThresholdLowered"),
    ("Operation", "OperatorAction"),
    ("Cause", "TransferEndCause"),
    ("Begun", "DeletedBy"),
    ("Begun::BySponsor", "Sponsor"),
    ("Begun::ByOperator", "Operator"),
    ("Begun::ByTime", "Scheduler"),
    ("Service", "BillableService"),
    ("Strength", "AuthInfoStrength"),
    ("DnssecForm", "DnssecInterface"),
    ("MarkKind", "ReservationType"),
    ("About", "CommandField"),
    ("Unit", "PeriodUnit"),
    ("ContactFault", "ContactDataError"),
    ("DsFault", "DsError"),
    ("NameFault", "NameError"),
    ("PostalKind", "PostalInfoType"),
    ("Item", "DiscloseItem"),
    ("Column", "PricedCommand"),
    ("Tax", "TaxTreatment"),
    ("Tax::Reverse", "ReverseCharge"),
    ("Kind", "LedgerEntryKind"),
    ("PricedBy::Gift", "Waiver"),
    ("Whom", "PriceScope"),
    ("Warned", "BalanceAlert"),
    ("Warned::Not", "None"),
    ("Admitted", "AdmittedRegistrars"),
];

/// Today's name of an enum, or of a variant given as `Enum::Variant`.
fn current_name(released: &str) -> &str {
    let renamed = RENAMED.iter().find(|(old, _)| *old == released);
    renamed.map_or_else(|| released.rsplit("::").next().unwrap(), |(_, new)| new)
}

/// The names under which `enum_order.rs` and its modules pin enums.
fn pinned_enums() -> Vec<String> {
    let rules = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/rules");
    let more = fs::read_dir(rules.join("enum_order")).unwrap().map(|file| file.unwrap().path());
    let source: String =
        more.chain([rules.join("enum_order.rs")]).map(|path| fs::read_to_string(path).unwrap()).collect();
    let names = source.lines().filter_map(|line| line.strip_prefix("pinned! {")?.split_whitespace().nth(1));
    names.map(str::to_owned).collect()
}

/// A release records formats by name, so two enums with one name would be compared with each other.
#[test]
fn no_enum_is_pinned_under_the_name_of_another() {
    let mut taken: BTreeSet<String> = RENAMED.iter().map(|(old, _)| (*old).to_owned()).collect();
    for name in pinned_enums() {
        assert!(
            taken.insert(name.clone()),
            "another enum is or was called {name}: import this one with `as`"
        );
    }
}

/// [`assert_formats`] sees only the enums that call it, so one that was renamed or dropped would go unchecked.
#[test]
fn every_enum_of_a_released_version_is_still_compared() {
    let pinned = pinned_enums();
    for (version, kept) in all() {
        assert!(!kept.formats.is_empty(), "version {version} has no formats");
        for kind in kept.formats.keys() {
            let advice = "pin it in enum_order.rs, or add its new name to RENAMED";
            assert!(
                pinned.iter().any(|name| name == current_name(kind)),
                "nothing checks {kind} of version {version}: {advice}"
            );
        }
    }
}

/// Compares one value of each variant of an enum with those of released versions.
pub fn assert_formats(kind: &str, values: &[(&str, Vec<u8>)]) {
    let own: BTreeMap<String, u64> =
        values.iter().map(|(name, bytes)| ((*name).to_owned(), fnv1a(bytes))).collect();
    for (version, kept) in all() {
        for (released, variants) in kept.formats.iter().filter(|(released, _)| current_name(released) == kind)
        {
            for (variant, hash) in variants {
                let path = format!("{released}::{variant}");
                let change = "has another name, another format, or another value in enum_order.rs";
                assert_eq!(
                    own.get(current_name(&path)),
                    Some(hash),
                    "{path} {change} than in version {version}"
                );
            }
        }
    }
    if let Some(folder) = std::env::var_os(KEEP) {
        fs::write(PathBuf::from(folder).join(format!("{FORMATS}{kind}")), codec::encode_record(&own))
            .unwrap();
    }
}

/// The beginning of the names of files that [`assert_formats`] leaves.
const FORMATS: &str = "formats of ";

/// Applies a command. Returns its outcome and the new digest.
fn apply(store: &Store, entry: StampedRequest) -> (Outcome, u128) {
    let index = store.view().header().index + 1;
    let step = CommittedEntry { index, meta: [].as_slice().into(), entry: Some(entry) };
    let outcome = apply_batch(store, &[step]).unwrap().remove(0).unwrap();
    (outcome, store.view().header().digest)
}

#[test]
fn histories_of_released_versions_lead_to_the_same_states() {
    let histories = all().enumerate().flat_map(|(age, (version, kept))| {
        // The newest release alone has every released command and table.
        let step = if age == 0 { 1 } else { test_support::by_size(4, 1) };
        kept.histories.into_iter().step_by(step).map(move |history| (version.clone(), history))
    });
    for (version, History { test, commands }) in histories {
        let store = Store::memory(tables::ALL);
        for (number, (bytes, digest)) in commands.into_iter().enumerate() {
            let at = || format!("version {version}, {test}, command {number}");
            let entry: StampedRequest =
                codec::decode_record(&bytes).unwrap_or_else(|e| panic!("{}: {e}", at()));
            assert_eq!(
                codec::encode_record(&entry),
                bytes.into_vec(),
                "{}: {entry} is written differently",
                at()
            );
            let (outcome, now) = apply(&store, entry.clone());
            assert_eq!(now, digest, "{}: {entry} leaves another state; its outcome is {outcome:?}", at());
        }
        let findings = integrity::check_view(&store.view()).unwrap().findings;
        assert_eq!(findings, [], "version {version}, {test}");
    }
}

/// Visits each command that succeeds in the histories of the newest released version, with the state before it.
pub fn each_released_success(mut visit: impl FnMut(&View, &StampedRequest)) {
    let (_, newest) = all().next().unwrap();
    for history in newest.histories {
        let store = Store::memory(tables::ALL);
        for (bytes, _) in history.commands {
            let entry: StampedRequest = codec::decode_record(&bytes).unwrap();
            let before = store.view();
            if matches!(apply(&store, entry.clone()).0, Outcome::Done(_)) {
                visit(&before, &entry);
            }
        }
    }
}

/// What a history shows: its commands with their variants and kinds of outcome, the kinds of events, and the tables that it
/// writes. `None` if a test caused a defect in it.
fn shows(entries: &[Vec<u8>]) -> Option<(BTreeSet<String>, Commands)> {
    let store = Store::memory(tables::ALL);
    let mut seen = BTreeSet::new();
    let mut kept = Vec::new();
    let empty = store.view();
    for bytes in entries {
        let entry: StampedRequest = codec::decode_record(bytes).unwrap();
        let command = entry.request.command.name();
        let variants = variants_in(&entry.request.command);
        let (outcome, digest) = apply(&store, entry);
        if matches!(outcome, Outcome::Done(_)) {
            seen.insert(format!("command {}", variants[0]));
            seen.extend(variants.iter().map(|variant| format!("{command} {variant}")));
        }
        match outcome {
            Outcome::Internal => return None,
            Outcome::Done(reply) => seen.insert(format!("{command} {}", codec::encode(&reply)[0])),
            Outcome::Refused(no) => seen.insert(no.reason().to_owned()),
            other => seen.insert(format!("{other:?}")),
        };
        kept.push((ByteBuf::from(bytes.clone()), digest));
    }
    // A test may have corrected a digest that it had damaged itself. Without that damage, the correction is one.
    storage::verify_digest(&store.view()).ok()?;

    for row in store.view().range(&tables::JOURNAL, ..) {
        let row = row.unwrap().1;
        seen.insert(row.command.to_string());
        seen.extend(row.events.iter().map(|event| format!("event {}", codec::encode(event)[0])));
    }
    let is_written =
        |table: &&TableMeta| store.view().revision(**table).unwrap() != empty.revision(**table).unwrap();
    seen.extend(tables::ALL.iter().filter(is_written).map(|table| format!("table {}", table.name)));
    Some((seen, kept))
}

/// The names of the variants and structs in a command, its own first.
pub fn variants_in(command: &Command) -> Vec<String> {
    let text = format!("{command:?}");
    let words = text.split('"').step_by(2).flat_map(|code| code.split(|c: char| !c.is_alphanumeric()));
    let is_name = |word: &&str| word.starts_with(char::is_uppercase) && word.contains(char::is_lowercase);
    words.filter(is_name).map(str::to_owned).collect()
}

/// One history that could be kept.
struct Candidate {
    history: History,
    shows: BTreeSet<String>,
    bytes: usize,
}

/// Writes the file of this version from what the other tests left: as few histories as show everything.
#[test]
#[ignore = "on request: see docs/how-to/testing.md"]
fn on_request_keep() {
    if !test_support::is_recording_release() {
        return;
    }
    let from = PathBuf::from(std::env::var_os(KEEP).expect("run tests/scripts/record-release"));
    let mut kept = ReleaseData::default();
    let mut all = Vec::new();
    let mut files: Vec<_> = fs::read_dir(from).unwrap().map(|file| file.unwrap()).collect();
    files.sort_by_key(fs::DirEntry::file_name);
    for file in files {
        let test = file.file_name().into_string().unwrap();
        let bytes = fs::read(file.path()).unwrap();
        if let Some(kind) = test.strip_prefix(FORMATS) {
            kept.formats.insert(kind.to_owned(), codec::decode_record(&bytes).unwrap());
        } else if let Some((shows, commands)) = shows(&codec::decode_record::<Vec<Vec<u8>>>(&bytes).unwrap())
        {
            all.push(Candidate { history: History { test, commands }, shows, bytes: bytes.len() });
        }
    }
    let mut covered = BTreeSet::new();
    loop {
        let new_coverage = |one: &Candidate| one.shows.difference(&covered).count();
        all.retain(|one| new_coverage(one) > 0);
        // the most new coverage for the space
        let worth = |n: &usize| new_coverage(&all[*n]) * 1_000_000 / (all[*n].bytes + 500);
        let Some(best) = (0..all.len()).max_by_key(worth) else { break };
        let Candidate { history, shows, .. } = all.swap_remove(best);
        covered.extend(shows);
        kept.histories.push(history);
    }
    let bytes = codec::encode_record(&kept);
    println!("{} histories in {} bytes show {} things", kept.histories.len(), bytes.len(), covered.len());
    let commands = kept.formats["Command"].keys().map(|variant| format!("command {variant}"));
    // No rule writes the tables of edges, which this list lacks.
    let tables = tables::EXPOSURES.iter().map(|(table, _)| format!("table {}", table.name));
    let missing: Vec<String> = commands.chain(tables).filter(|it| !covered.contains(it)).collect();
    assert!(
        missing.is_empty(),
        "no history shows these; add a short test with a `Fixture` for each: {missing:?}"
    );
    fs::create_dir_all(folder()).unwrap();
    fs::write(folder().join(env!("CARGO_PKG_VERSION")), bytes).unwrap();
}
