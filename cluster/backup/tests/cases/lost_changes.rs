//! A restore hands out no identifier again, and says what it takes back.

use crate::{Harness, START, flipped};
use backup::{
    BackupLocation, ClusterMarker, LogArchiver, Repetition, RestoreOptions, RestoredCluster, restore_with,
};
use config::paths;
use registry::{
    Command, Timestamp,
    auth::api_token::{ApiTokenCreate, ApiTokenRevoke},
    cluster::upgrade::UpgradeNote,
    crypto::{
        password_hash,
        seal::{Keys, SECRET_LEN},
    },
    engine::tables::{self, API_TOKEN, SKIPPED_NUMBERS},
    notices::NoticeSend,
    registrar::{RegistrarCreate, RegistrarProfile, SESSIONS_DEFAULT},
    repository::skipped_numbers::{NumberSeries, NumbersSkip},
};
use serde_json::Value;
use std::{collections::BTreeMap, fs, sync::Arc};
use storage::{DirDisk, Read, Store, StoreOptions, View};
use test_support::files_below;

impl Harness {
    fn state_of(&self, name: &str, restored: &RestoredCluster) -> View {
        let disk = DirDisk::open(paths::node_dir(&self.path(name), restored.first).join("main")).unwrap();
        Store::open(Arc::new(disk), tables::ALL, StoreOptions::default()).unwrap().view()
    }

    /// Runs a command, and archives it in a file of its own.
    async fn archive(&mut self, command: Command) {
        self.run(command);
        let index = self.registry.store().applied();
        LogArchiver::begin(&self.location(), 1, index).append(&self.after(index - 1)).await.unwrap();
    }

    /// A backup in which alpha has an API token. The log then has its revocation, and a notice.
    async fn with_revoked_token() -> (Harness, Timestamp) {
        let mut harness = Harness::at_newest_level();
        let keys = Keys::new(&BTreeMap::from([(1, [7; SECRET_LEN])]));
        harness.run(Command::RegistrarCreate(Box::new(RegistrarCreate {
            handle: "alpha".into(),
            profile: RegistrarProfile { name: "Alpha".into(), ..RegistrarProfile::default() },
            password: password_hash::seal_hash(&keys, "main", "alpha", [1; 12], "").unwrap(),
            certificate: None,
            allow_from: Vec::new(),
            sessions_max: SESSIONS_DEFAULT,
        })));
        let create = ApiTokenCreate { registrar: "alpha".into(), name: "shop".into(), ..Default::default() };
        harness.run(Command::ApiTokenCreate(Box::new(create)));
        let at = harness.back_up().await.at();

        let revoke = ApiTokenRevoke { registrar: "alpha".into(), name: "shop".into() };
        harness.archive(Command::ApiTokenRevoke(revoke)).await;
        harness
            .archive(Command::NoticeSend(NoticeSend { text: "Call Ada".into(), registrars: Vec::new() }))
            .await;
        (harness, at)
    }

    async fn restore_with(&self, name: &str, options: RestoreOptions) -> RestoredCluster {
        restore_with(&self.catalog().await, options, &self.path("keys"), &self.config(name)).await.unwrap()
    }
}

#[tokio::test]
async fn counters_jump_at_the_first_level_and_further_in_a_second_restore() {
    let harness = Harness::with_history().await;
    let at = Some(Timestamp(START + 8_000));
    let mut last = harness.registry.store().view().header().clone();
    for name in ["first", "second"] {
        let view = harness.state_of(name, &harness.restore(name, at).await.unwrap());
        let header = view.header().clone();
        // The commands of the restore itself move the index by less than this.
        assert!(
            header.index >= last.index + 20 && header.next_id > last.next_id,
            "{header:?} after {last:?}"
        );
        assert_eq!(view.row_keys(&SKIPPED_NUMBERS, ..).count(), 2, "the restore has raised the level first");
        last = header;
    }
}

#[tokio::test]
async fn a_restore_ends_the_wait_for_a_raise_but_no_hold() {
    let mut harness = Harness::at_newest_level();
    harness.run(UpgradeNote::Ready.write(0));
    harness.run(UpgradeNote::Hold.write(1));
    harness.back_up().await;

    let view = harness.state_of("new", &harness.restore("new", None).await.unwrap());
    assert_eq!(UpgradeNote::Ready.find(&view).unwrap(), None);
    assert!(UpgradeNote::Hold.find(&view).unwrap().is_some());
}

#[tokio::test]
async fn case_and_notice_numbers_begin_above_those_in_the_rest_of_the_archive() {
    let (mut harness, at) = Harness::with_revoked_token().await;
    let lost = 1 << 45;
    harness.archive(Command::NumbersSkip(NumbersSkip { series: NumberSeries::Cases, next: lost })).await;

    let view = harness.state_of("new", &harness.restore("new", Some(at)).await.unwrap());
    for series in [NumberSeries::Cases, NumberSeries::Notices] {
        assert!(series.next(&view).unwrap() > lost, "{series:?}");
    }
    assert_eq!(NumberSeries::Invoices { year: 2027 }.next(&view).unwrap(), 1);
}

#[tokio::test]
async fn invoice_numbers_continue_after_the_highest_archived_one() {
    let skip = |series, next| Command::NumbersSkip(NumbersSkip { series, next });
    let numbers =
        |restored: &RestoredCluster| Vec::from_iter(restored.next_invoices.iter().map(ToString::to_string));
    let invoices = NumberSeries::Invoices { year: 2027 };
    let (mut harness, at) = Harness::with_revoked_token().await;
    harness.archive(skip(NumberSeries::Invoices { year: 2026 }, 90)).await;
    harness.archive(skip(invoices, 4)).await;
    harness.archive(skip(NumberSeries::CreditNotes { year: 2027 }, 2)).await;

    let restored = harness.restore("log", Some(at)).await.unwrap();
    assert_eq!(numbers(&restored), ["2026-000090", "2027-000004", "C2027-000002"]);
    let view = harness.state_of("log", &restored);
    assert_eq!(invoices.next(&view).unwrap(), 4);
    assert_eq!(NumberSeries::CreditNotes { year: 2026 }.next(&view).unwrap(), 1);

    // Only a backup beyond the end of the log has this number.
    harness.run(skip(invoices, 6));
    harness.back_up().await;
    assert_eq!(numbers(&harness.restore_without_repetition("backup", at).await)[1], "2027-000006");

    // Only a later cluster has this one.
    harness.run(skip(invoices, 8));
    let root = BackupLocation::open_or_create(harness.path("backup").to_str().unwrap()).unwrap();
    let successor = root.for_cluster("bb");
    let marker = ClusterMarker::new(&harness.registry.store().view(), &[]).unwrap();
    marker.write(&successor).await.unwrap();
    harness.back_up_to(&successor).await;
    assert_eq!(numbers(&harness.restore("successor", None).await.unwrap()), ["2027-000008"]);
}

#[tokio::test]
async fn a_lost_revocation_is_listed_and_repeated_by_default() {
    let (harness, at) = Harness::with_revoked_token().await;
    assert!(harness.restore("newest", None).await.unwrap().loss.is_none());
    let plain = RestoreOptions { at: Some(at), ..RestoreOptions::default() };

    let dry_run =
        harness.restore_with("dry", RestoreOptions { is_dry_run: true, ..plain }).await.loss.unwrap();
    assert_eq!((dry_run.changes.len(), dry_run.events["alpha"], dry_run.incomplete), (2, 1, None));
    assert!(!harness.path("dry").exists());

    for (name, skips_repetition, expected, tokens) in
        [("listed", true, Repetition::NotTried, 1), ("repeated", plain.skips_repetition, Repetition::Done, 0)]
    {
        let restored = harness.restore_with(name, RestoreOptions { skips_repetition, ..plain }).await;
        assert_eq!(harness.state_of(name, &restored).row_keys(&API_TOKEN, ..).count(), tokens);
        let (change, repetition) = restored.loss.unwrap().changes.remove(0);
        assert_eq!((change.object.as_str(), repetition), ("API token shop of alpha", expected));

        let lines =
            fs::read_to_string(harness.path(name).join(paths::LOST_EVENTS).join("alpha.jsonl")).unwrap();
        let event: Value = serde_json::from_str(&lines).unwrap();
        assert!(event["type"] == "registry.notice" && !lines.contains("Ada"), "{lines}");
    }
}

#[tokio::test]
async fn damage_after_the_chosen_second_stops_the_restore_and_names_the_switch() {
    let (harness, at) = Harness::with_revoked_token().await;
    let files = files_below(&harness.path("backup"));
    let last = files.iter().rfind(|file| file.parent().unwrap().ends_with("log")).unwrap();
    fs::write(last, flipped(&fs::read(last).unwrap())).unwrap();

    let refusal = harness.restore("refused", Some(at)).await.unwrap_err().to_string();
    assert!(refusal.contains("is damaged") && refusal.contains("--no-repeat"), "{refusal}");
    assert!(!harness.path("refused").exists());

    let loss = harness.restore_without_repetition("new", at).await.loss.unwrap();
    assert_eq!((loss.changes.len(), loss.events.len()), (1, 0));
    assert!(loss.incomplete.unwrap().contains("is damaged"));
}

#[tokio::test]
async fn a_backup_beyond_the_log_stops_the_restore_only_if_it_has_a_change() {
    let (mut harness, at) = Harness::with_revoked_token().await;
    harness.archive(Command::Heartbeat).await;
    harness.run(Command::Heartbeat);
    harness.back_up().await;
    assert_eq!(harness.restore("idle", Some(at)).await.unwrap().loss.unwrap().incomplete, None);

    harness.work(1);
    harness.back_up().await;
    let refusal = harness.restore("refused", Some(at)).await.unwrap_err().to_string();
    assert!(refusal.contains("the archived log ends before entry"), "{refusal}");
}
