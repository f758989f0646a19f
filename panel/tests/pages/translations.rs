//! Every text id in the sources has a translation, and every translation is used. Pages are in the browser's
//! language.

use crate::harness::{Harness, assert_has, user_with_role};
use panel::i18n::CATALOG;
use registry::{
    Actor, Command,
    auth::Role,
    sandbox::{SAMPLE_KINDS, SandboxPoll},
};
use std::{collections::BTreeSet, fs, path::Path};

fn literals(source: &str) -> impl Iterator<Item = &str> {
    source.split('"').filter(|text| {
        let is_fit = |c: char| c.is_ascii_alphanumeric() || "-_{}.()".contains(c);
        !text.is_empty() && text.chars().all(is_fit)
    })
}

/// Whether a format such as `act-{word}-title` can give an id.
fn matches_pattern(format: &str, id: &str) -> bool {
    let (Some(open), Some(close)) = (format.find('{'), format.rfind('}')) else { return format == id };
    let before = &format[..open];
    let after = &format[close + 1..];
    !(before.is_empty() && after.is_empty())
        && id.len() > before.len() + after.len()
        && id.starts_with(before)
        && id.ends_with(after)
}

/// The lines of all declarations of forms.
fn form_lines(source: &str) -> impl Iterator<Item = &str> {
    source.split("\nform! {").skip(1).flat_map(|rest| rest.lines().take_while(|line| *line != "}"))
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn every_text_id_is_defined_and_used() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let files =
        ["src", "templates", "../lib/translations/src"].map(|dir| test_support::files_below(&root.join(dir)));
    let titles = root.join("../operations/src/auth/command_title.rs");
    let source: String =
        files.iter().flatten().chain([&titles]).map(|path| fs::read_to_string(path).unwrap()).collect();
    let texts = CATALOG.source("en");
    let ids: Vec<&str> = texts
        .lines()
        .filter_map(|line| Some(line.split_once(" = ")?.0))
        .filter(|id| id.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-'))
        .collect();
    let unique: BTreeSet<&str> = ids.iter().copied().collect();
    let in_calls = [".t(\"", ".t_args(\""].iter().flat_map(|call| source.split(call).skip(1));
    let in_forms = form_lines(&source).flat_map(|line| {
        [" = \"", "\" else \"", "hint(\"", "heading(\""]
            .into_iter()
            .filter_map(|mark| Some(line.split_once(mark)?.1))
    });
    let missing: BTreeSet<&str> = in_calls
        .chain(in_forms)
        .filter_map(|rest| rest.split('"').next())
        .filter(|id| !unique.contains(id))
        .collect();
    assert!(missing.is_empty(), "no text for {missing:?}");
    // A field's name is its default label.
    let names = form_lines(&source).filter_map(|line| Some(line.trim().split_once(':')?.0));
    let repeated = texts.lines().filter_map(|line| line.split_once(" = { ")?.1.strip_suffix(" }"));
    let formats: BTreeSet<&str> = literals(&source).chain(names).chain(repeated).collect();
    let unused: Vec<&&str> =
        ids.iter().filter(|id| !formats.iter().any(|format| matches_pattern(format, id))).collect();
    assert!(unused.is_empty(), "nobody says {unused:?}");
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn no_review_is_confirmed_with_a_bare_save() {
    for path in test_support::files_below(&Path::new(env!("CARGO_MANIFEST_DIR")).join("src")) {
        let source = fs::read_to_string(&path).unwrap();
        assert!(!(source.contains("Dialog::") && source.contains("\"save\"")), "{}", path.display());
    }
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn every_language_has_every_text_with_the_same_variables() {
    assert_eq!(
        CATALOG.all().iter().map(|language| language.tag()).collect::<Vec<_>>(),
        ["en", "de", "fr", "nl"]
    );
    assert_eq!(CATALOG.inconsistencies(), [""; 0]);
}

async fn page_in(harness: &Harness, language: &str, path: &str) -> String {
    harness.request("alpha-owner", "GET", path, String::new(), &[("accept-language", language)]).await.text
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn every_kind_of_poll_message_is_translated_with_its_values() {
    let harness = Harness::sandbox();
    let alpha = harness.registrar("alpha").0;
    harness.run_ok(&Actor::Registrar(alpha), Command::SandboxPoll(SandboxPoll { kind: None }));
    let sentences = async |language: &str| -> Vec<String> {
        let page = page_in(&harness, language, "/messages?rows=100").await;
        let prefix = CATALOG.find(language).unwrap().text("sandbox-sample").unwrap();
        let page = page.replace(&prefix, "");
        page.split("<td class=\"p2\">")
            .skip(1)
            .map(|rest| rest.split('<').next().unwrap().to_owned())
            .collect()
    };

    let english = sentences("en").await;
    assert!(english.len() >= SAMPLE_KINDS.len(), "{english:#?}");
    for language in ["de", "fr", "nl"] {
        let all = sentences(language).await;
        assert!(all.iter().all(|text| !text.contains('{')), "a value is missing in {all:#?}");
        let same: Vec<_> = all.iter().filter(|text| english.contains(text)).collect();
        assert_eq!(same.len(), 1, "only what staff wrote stays as it is: {same:#?}");
    }
    assert!(page_in(&harness, "de", "/messages?q=guthaben").await.contains("Ihr Guthaben"));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn countries_are_named_and_sorted_in_the_users_language() {
    let page = page_in(&Harness::new(), "de", "/contacts/new").await;
    let places = ["Ägypten (EG)", "Deutschland (DE)", "Oman (OM)", "Österreich (AT)", "Polen (PL)"];
    assert!(places.map(|name| page.find(name).expect(name)).is_sorted());
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn pages_speak_the_language_of_the_browser() {
    let harness = Harness::new();
    let user = user_with_role(Role::Administrator, None);
    for (header, tag, word) in
        [("de-AT", "de", "Posteingang"), ("is, fr;q=0.7", "fr", "Réception"), ("is", "en", "Inbox")]
    {
        let page =
            harness.request(&user, "GET", "/", String::new(), &[("accept-language", header)]).await.text;
        assert!(page.contains(&format!("<html lang=\"{tag}\"")) && page.contains(word), "{header}: {page}");
    }
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn each_printed_time_can_be_typed() {
    for texts in panel::i18n::Texts::all() {
        for month in 1..=12 {
            let at = registry::Timestamp::parse(&format!("2027-{month:02}-25T14:05:00Z")).unwrap();
            let printed = format!("{} UTC", texts.date_time(at));
            assert_eq!(texts.with_iso_date(&printed), format!("{}, 14:05 UTC", at.date()));
            assert_eq!(texts.parse_time(&printed), Some(at), "{printed}");
            assert_eq!(operations::values::parse_time(&printed), Some(at), "in the CLI: {printed}");
        }
    }

    for mails in mail::CATALOG.all() {
        for month in 1..=12 {
            let printed = format!("25 {} 2027", mails.text(&format!("month-{month}")).unwrap());
            let date = operations::values::parse_time(&printed).map(registry::Timestamp::date);
            assert_eq!(date, Some(format!("2027-{month:02}-25")), "{printed}");
        }
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn readiness_findings_are_translated_with_their_values_and_commands() {
    let harness = Harness::new();
    let page =
        harness.request("operator", "GET", "/readiness", String::new(), &[("accept-language", "fr")]).await;
    assert_has(
        &page,
        &[
            "Aucun dépôt ne contient les domaines de example.",
            "Exécutez ensuite",
            "duty set escrow example --host",
        ],
    );
    for finding in operations::doctor::run_doctor(&harness.services, false).await.unwrap().findings {
        assert!(!page.text.contains(&finding.message), "{}", finding.message);
    }
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_german_relative_time_fits_into_a_sentence() {
    let german = panel::i18n::Texts::for_tag("de").unwrap();
    let now = crate::harness::START;
    let times = [23, 72, -72].map(|hours| german.relative_time(now, now.plus_ms(hours * 3_600_000)));
    assert_eq!(times, ["in 23 Stunden", "in 3 Tagen", "vor 3 Tagen"]);
}
