//! Plays the transcripts in `tests/epp`. `UPDATE_GOLDEN=1 tests/run --test system transcripts::` rewrites them
//! instead of comparing. A changed transcript means that registrars see a change. Commit it only if you can say why it
//! is right.

use registry::Refusal;
use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
};
use tests::epp_transcript::{Document, FOLDER, run_scenario, schema_validation};

macro_rules! folders {
    ($($folder:ident)*) => {
        const FOLDERS: &[&str] = &[$(stringify!($folder)),*];
        $(
            #[test]
            fn $folder() {
                replay(stringify!($folder));
            }
        )*
    };
}
folders! { session contact host domain poll stories }

/// The folder with templates, which are not transcripts.
const FRAMES: &str = "frames";

fn replay(folder: &str) {
    let files = files(&Path::new(FOLDER).join(folder));
    assert!(!files.is_empty(), "{folder} holds no transcript");
    let mut documents: Vec<Document> = Vec::new();
    let mut faults = Vec::new();
    for path in files {
        match run_scenario(&path) {
            Err(reason) => faults.push(reason),
            Ok(played) => {
                match played.difference {
                    Some(_) if test_support::update_golden(&path, &played.text) => {}
                    Some(difference) => faults.push(format!("{}:\n{difference}", path.display())),
                    None => {}
                }
                documents.extend(played.documents);
            }
        }
    }
    assert!(
        faults.is_empty(),
        "{}\n(- is what the transcript says, + what happened; UPDATE_GOLDEN=1 writes that down)",
        faults.join("\n")
    );
    schema_validation::assert_as_expected(&documents);
}

/// The transcripts below a folder.
fn files(folder: &Path) -> Vec<PathBuf> {
    let mut found = test_support::files_below(folder);
    found.retain(|path| path.extension().is_some_and(|extension| extension == "txt"));
    found
}

fn texts() -> Vec<(PathBuf, String)> {
    let read = |path: PathBuf| {
        let text = fs::read_to_string(&path).expect("a transcript that can be read");
        (path, text)
    };
    files(Path::new(FOLDER)).into_iter().map(read).collect()
}

#[test]
fn no_folder_is_left_out() {
    let mut there = BTreeSet::new();
    for entry in fs::read_dir(FOLDER).expect("the folder of transcripts") {
        let entry = entry.expect("a folder that can be listed");
        if entry.path().is_dir() {
            there.insert(entry.file_name().into_string().expect("an ASCII name"));
        }
    }
    let played: BTreeSet<String> = FOLDERS.iter().chain(&[FRAMES]).map(ToString::to_string).collect();
    assert_eq!(there, played);
}

#[test]
fn each_transcript_names_its_subject_and_source() {
    for (path, text) in texts() {
        let head: Vec<&str> = text.lines().take_while(|line| line.starts_with("# ")).collect();
        assert!(!head.is_empty(), "{} begins without a sentence", path.display());
        assert!(head.iter().any(|line| line.contains("RFC ")), "{} names no RFC", path.display());
    }
}

/// Frames that are not well-formed, but that a lenient parser would accept.
#[test]
fn each_of_the_fourteen_malformed_frames_is_2001() {
    let path = Path::new(FOLDER).join("session/malformed.txt");
    let text = fs::read_to_string(&path).expect("a transcript that can be read");
    let codes: Vec<&str> = text
        .split("\nC!:\n")
        .skip(1)
        .filter_map(|exchange| exchange.split("<result code=\"").nth(1)?.get(..4))
        .collect();
    assert_eq!(codes, ["2001"; 14]);
}

/// Refusals that no transcript shows, and why. Most are answers to the operator's API.
const NOT_SHOWN: &[(&str, &str)] = &[
    ("program_cannot_approve", "only staff approve"),
    ("drill_running", "EPP has no command for drills"),
    ("own_removal", "EPP has no command for users"),
    ("suspended_by_other", "EPP has no command for users"),
    ("own_suspension", "EPP has no command for users"),
    ("only_owner", "EPP has no command for users"),
    ("registrant_approved", "`cctld_examples.rs` shows it, in a TLD with approvals"),
    ("access_not_set_up", "`registrar_access` in the tests of the crate `epp` shows it"),
    ("access_ended", "a node closes such a session by itself; `auth::revocations` shows the refusal"),
    ("variant_not_deleted", "it needs variants and transfers in redemption; the tests of the rules show it"),
    ("pending_create_replaced", "only staff decide"),
    ("contact_changed", "only staff review"),
    ("secrecy_unavailable", "EPP has no disclosure requests"),
    ("registrant_gone", "only staff decide"),
    ("registrant_changed", "only staff decide"),
    ("locked_or_disputed", "registrants use their page"),
    ("recent_registrant_change", "registrants use their page"),
    ("role_invalid", "people use the operator's API and the control panel"),
    ("exemption_invalid", "staff exempt domains from expiry"),
    ("announcement_invalid", "staff announce maintenance and send notices"),
    ("draft_invalid", "policies are changed by the operator"),
    ("person_invalid", "people use the operator's API and the control panel"),
    ("person_unknown", "people use the operator's API and the control panel"),
    ("not_permitted", "registrars have no roles in EPP"),
    ("second_person_needed", "registrars act alone in EPP"),
    ("code_used", "one-time codes belong to the control panel"),
    ("session_over", "sessions of the control panel"),
    ("approval_invalid", "registrars act alone in EPP"),
    ("registrar_invalid", "registrars are accredited by the operator"),
    ("zone_state", "the operator decides how zones are published"),
    ("provider_invalid", "the operator says who takes the zones"),
    ("tld_invalid", "zones are made by the operator"),
    ("names_below_tld", "zones are made by the operator"),
    ("label_syntax", "names are reserved and blocked by the operator"),
    ("not_marked", "names are released by the operator"),
    ("marked", "names are reserved and blocked by the operator"),
    ("key_epoch_invalid", "key epochs are changed by the operator and the nodes"),
    ("level_needed", "nothing came after the first release yet"),
    (
        "urgent_unsupported",
        "only below feature level 3; registry/tests/rules/domain/tolerant_input.rs shows it",
    ),
    ("level_not_higher", "the operator raises the feature level"),
    ("node_invalid", "nodes are added and removed by the operator"),
    ("not_suspended", "registrars are suspended and let act again by the operator"),
    ("frozen", "staff freeze registrars; registry/tests/rules/registrar/freeze.rs shows it"),
    ("not_frozen", "staff lift a freeze"),
    ("repository_founded", "the repository is founded by the operator"),
    ("repository_invalid", "the repository is founded by the operator"),
    ("clock_runs", "the clock of a registry for tests is moved by the operator"),
    ("price_notice", "prices are set by the operator"),
    ("more_than_paid", "the operator books by hand"),
    ("month_open", "the operator closes months"),
    ("moving_in", "the operator opens imports; registry/tests/rules/import/objects.rs shows it"),
    ("import_blocked", "the operator brings names from other registries"),
    ("import_state", "the operator brings names from other registries"),
    ("import_invalid", "the operator brings names from other registries"),
    ("money_invalid", "payments and tokens come from the operator"),
    ("sponsor_required", "a registrar sponsors what it creates; the operator has to name one"),
    ("not_operator", "no EPP command is for the operator alone, or names another sponsor"),
    ("contacts_unsupported", "where no zone takes contacts they are not in the greeting: 2307 comes first"),
    ("hosts_unsupported", "where no zone has host objects they are not in the greeting: 2307 comes first"),
    ("reason_missing", "only the operator has to say why"),
    ("second_person", "the disclosure desk is not in EPP"),
    ("field_not_allowed", "the disclosure desk is not in EPP"),
    ("holder_asked", "the disclosure desk is not in EPP"),
    ("too_many_requests", "the disclosure desk is not in EPP"),
    ("request_answered", "the disclosure desk is not in EPP"),
    ("requester_invalid", "the disclosure desk is not in EPP"),
    ("link_dead", "holders open links on the registry's pages"),
    ("claim_false", "staff or the holder say that data are false"),
    ("case_missing", "staff decide about cases"),
    ("case_invalid", "staff decide about cases"),
    ("case_not_mergeable", "staff decide about cases"),
    ("too_many_cases", "staff decide about cases"),
    ("attachment_size", "files of cases are not in EPP"),
    ("too_many_attachments", "files of cases are not in EPP"),
    ("already_reminded", "staff send payment reminders"),
    ("invoice_not_overdue", "staff send payment reminders"),
    ("already_reversed", "staff reverse payments"),
    ("card_payment_not_reversible", "staff reverse payments"),
    ("reversal_not_reversible", "staff reverse payments"),
    ("last_account", "staff close accounts"),
    ("arrival_out_of_range", "staff enter letters"),
    ("payment_day_invalid", "staff record payments"),
    ("not_correctable", "staff correct invoices"),
    ("tax_treatment_changed", "staff correct invoices"),
    ("vat_id_invalid", "staff correct invoices"),
    ("registrar_email_missing", "staff send payment reminders"),
    ("api_token_invalid", "API tokens are not in EPP"),
    ("api_refused", "API tokens are not in EPP"),
    ("scope_missing", "API tokens are not in EPP"),
    ("scope_not_grantable", "API tokens are not in EPP"),
    ("api_token_name", "API tokens are not in EPP"),
    ("api_token_expiry", "API tokens are not in EPP"),
    ("too_many_api_tokens", "API tokens are not in EPP"),
    ("webhook_url_length", "webhooks are not in EPP"),
    ("too_many_webhooks", "webhooks are not in EPP"),
    ("too_many_bulk_jobs", "bulk jobs are not in EPP"),
    ("webhook_failing", "webhooks are not in EPP"),
    ("mailbox_limit", "invitations to the control panel are not in EPP"),
    ("not_pending_create", "staff decide about pending creates"),
    ("phase_running", "staff allocate applications"),
    ("auction_price", "staff allocate applications"),
    ("delivery_invalid", "the operator says where deposits and reports go"),
    ("tmch_invalid", "only the operator deals with the Clearinghouse"),
    ("not_sandbox", "tests/tests/sandbox shows it over EPP"),
    ("sandbox_invalid", "it needs a sandbox; tests/tests/sandbox shows it over EPP"),
    ("lock_state", "registry locks are not in EPP"),
    ("pause_end", "only staff pause a TLD"),
    ("deleted_by_case", "only staff restore a domain that is pending delete"),
    ("status_held", "only staff remove server statuses"),
    ("idn_required", "it needs IDN tables; registry/tests/rules/idn_variants.rs shows it"),
    ("idn_table_unknown", "it needs IDN tables; registry/tests/rules/idn_variants.rs shows it"),
    ("idna_invalid", "it needs IDN tables; registry/tests/rules/idn_variants.rs shows it"),
    ("not_in_idn_table", "it needs IDN tables; registry/tests/rules/idn_variants.rs shows it"),
    ("variant_blocked", "it needs IDN tables; registry/tests/rules/idn_variants.rs shows it"),
    ("label_length", "registry/tests/rules/domain/registration_rules.rs shows it"),
    ("registrant_country", "registry/tests/rules/domain/registration_rules.rs shows it"),
    ("identity_missing", "registry/tests/rules/domain/registration_rules.rs shows it"),
    ("identity_invalid", "registry/tests/rules/domain/registration_rules.rs shows it"),
    ("name_has_records", "registry/tests/rules/zone/delegations.rs shows it"),
    ("too_few_hosts", "registry/tests/rules/zone/delegations.rs shows it"),
    (
        "authinfo_spent",
        "ten guesses take a minute; protocols/epp/tests/wire/session.rs shows it with a clock of its own",
    ),
];

/// Returns all reasons. Variants are numbered, and every payload has a value with only zeros.
fn reasons() -> BTreeSet<&'static str> {
    let of = |number: u8| {
        (0..32).find_map(|zeros| {
            let bytes = [&[number][..], &vec![0; zeros]].concat();
            storage::codec::decode::<Refusal>(&bytes).ok()
        })
    };
    (0..u8::MAX).map_while(of).map(|refusal| refusal.reason()).collect()
}

#[test]
fn every_refusal_has_its_transcript() {
    let texts = texts();
    let refused = texts.iter().flat_map(|(_, text)| text.lines()).filter_map(|l| l.strip_prefix("refused: "));
    let shown: BTreeSet<&str> = refused.collect();
    let all = reasons();
    let elsewhere: BTreeSet<&str> = NOT_SHOWN.iter().map(|(reason, _)| *reason).collect();
    let missing: Vec<_> = all.difference(&shown).filter(|reason| !elsewhere.contains(*reason)).collect();
    assert!(missing.is_empty(), "no transcript shows {missing:?}");
    let stale: Vec<_> = elsewhere.iter().filter(|r| shown.contains(*r) || !all.contains(*r)).collect();
    assert!(stale.is_empty(), "these are shown, or are no refusals: {stale:?}");
}
