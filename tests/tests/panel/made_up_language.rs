//! The demonstration's histories, reviews and decided requests, with texts that have no Latin letter. Any Latin word that
//! is left is a value, or English that escaped translation.

use crate::panel::http_client::{Client, Response};
use panel::server::percent_encode;
use std::{collections::BTreeMap, fs, path::Path};
use test_support::html;
use tests::test_cluster::TestCluster;

const REASON: &str = "4711";
/// Stored values that are no literal of the demonstration: names that it puts together, a city, and a language's tag.
const STORED_TEXTS: [&str; 5] = [
    "Registrar Alpha (demonstration)",
    "Registrar Beta (demonstration)",
    "Registrar Gamma (demonstration)",
    "Exampleton",
    "en",
];

/// The panel's English texts, with a Greek letter for each Latin one. Ids, variables and selectors stay.
fn made_up_texts() -> String {
    let mut out = String::new();
    for line in panel::i18n::CATALOG.source("en").lines().filter(|line| !line.starts_with('#')) {
        let is_variant = line.trim_start().starts_with(['[', '*']);
        let end_of_key = if is_variant { line.find(']') } else { line.find(" =") };
        let (key, text) = line.split_at(end_of_key.unwrap_or(0));
        out += key;

        let mut is_code = false;
        for c in text.chars() {
            is_code = c == '{' || is_code && c != '}';
            out.push(if c.is_ascii_alphabetic() && !is_code { 'λ' } else { c });
        }
        out.push('\n');
    }
    out
}

/// What the demonstration's users have typed: the literals of its sources.
fn users_texts() -> Vec<String> {
    let mut all = Vec::new();
    for path in test_support::files_below(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../node/src/demo")) {
        let source = fs::read_to_string(path).unwrap();
        let literals = source.split('"').skip(1).step_by(2);
        all.extend(literals.flat_map(|text| text.split(['{', '}'])).map(|text| text.trim().to_owned()));
    }
    // A single word is mostly a key or a state. Handles are read from the lists.
    all.retain(|text| text.contains(' '));
    all
}

struct Reader {
    client: Client,
    /// Each piece of text, with the first page that had it.
    pieces: BTreeMap<String, String>,
}

impl Reader {
    /// Reads the part of a page that begins with `start`.
    fn read(&mut self, path: &str, page: &Response, start: &str) {
        assert_eq!(page.status, 200, "{path}: {}", page.alerts());
        let (_, content) = page.text.split_once(start).unwrap_or_else(|| panic!("{path} has no {start}"));
        let mut content = content.split("</main>").next().unwrap().to_owned();

        // A decision stores its summary as English text, in which the panel translates only money.
        if let Some(summary) = content.find("id=\"summary\"")
            && !content.contains("245.03")
        {
            content.truncate(summary);
        }
        for piece in content.split('<').map(|piece| html::text(&format!("<{piece}"))).skip(1) {
            self.pieces.entry(piece).or_insert_with(|| path.to_owned());
        }
    }

    fn open(&mut self, path: &str, start: &str) -> Response {
        let page = self.client.get(path);
        self.read(path, &page, start);
        page
    }

    /// The paths of the objects in a list.
    fn objects(&mut self, list: &str) -> Vec<String> {
        let prefix = format!("{}/", list.split('?').next().unwrap());
        let mut all = self.client.get(list).links();
        all.retain(|link| {
            link.strip_prefix(&prefix).is_some_and(|name| name != "new" && !name.contains(['/', '?']))
        });
        all.dedup();
        assert!(!all.is_empty(), "{list}");
        all
    }

    fn review(&mut self, path: &str, body: &str) -> Response {
        let page = self.client.send(path, Some(&format!("{body}&reason={REASON}"))).unwrap();
        self.read(path, &page, "<main");
        page
    }

    fn confirm(&mut self, review: &Response) {
        let form =
            review.forms().into_iter().find(|form| form.action.starts_with("/apply")).expect("a review");
        let ticket = form.fields.iter().find(|field| field.name == "ticket").and_then(|it| it.value.clone());
        let body = format!("ticket={}", percent_encode(&ticket.unwrap()));
        let result = self.client.send(&form.action, Some(&body)).unwrap();
        assert!([200, 303].contains(&result.status), "{}", result.alerts());
    }
}

/// The words of a text that are no user's own. Names have dots or digits, and codes such as `serverHold` or `EUR` have a
/// capital letter inside.
fn english_words(piece: &str, users_texts: &[String]) -> Vec<String> {
    let is_english = |word: &&str| {
        let has_inner_capital = word.chars().skip(1).any(|c| c.is_ascii_uppercase());
        word.len() > 1 && word.chars().all(|c| c.is_ascii_alphabetic()) && !has_inner_capital
    };
    let words = |text: &str| -> Vec<String> {
        let all = text.split_whitespace().map(|word| word.trim_matches(|c: char| !c.is_alphanumeric()));
        all.filter(is_english).map(str::to_owned).collect()
    };

    let mut left = words(piece);
    for own in users_texts.iter().filter(|own| piece.contains(own.as_str())) {
        let typed = words(own);
        left.retain(|word| !typed.contains(word));
    }
    left
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn histories_reviews_and_decided_requests_have_no_english() {
    let mut registry = TestCluster::demo(1);
    registry.stop();
    let texts = registry.data_dir.join("texts/panel");
    fs::create_dir_all(&texts).unwrap();
    fs::write(texts.join("en.ftl"), made_up_texts()).unwrap();
    registry.configure("[cluster]", "[cluster]\ntranslations_dir = \"texts\"");
    registry.restart_as_demo();

    let mut reader = Reader { client: Client::new(&registry), pieces: BTreeMap::new() };
    reader.client.log_in("staff");
    let domains = reader.objects("/domains?q=tld:town+status:ok");
    let [one, two, three, four] = [0, 1, 2, 3].map(|n| domains[n].trim_start_matches("/domains/"));
    for (path, body) in [
        ("/bulk".to_owned(), format!("act=delete&names={one}+{two}")),
        ("/bulk".to_owned(), format!("act=renew&years=1&names={three}")),
        (format!("/domains/{four}/move"), "to=gamma".into()),
        ("/registrars/tulip/credit".into(), "amount=245.03&currency=EUR".into()),
        ("/registrars/tulip/update".into(), "max_writes_per_second=7&sessions_max=3".into()),
        ("/seller".into(), "rate=21%0A2099-01-01:+23".into()),
    ] {
        let review = reader.review(&path, &body);
        reader.confirm(&review);
    }

    let pending = reader.objects("/approvals");
    reader.client.log_in("colleague");
    reader.review("/approvals/2", "say=grant&all=yes");
    for number in 2..=pending.len() + 1 {
        let review = reader.open(&format!("/approvals/{number}"), "<main");
        reader.confirm(&review);
        reader.open(&format!("/approvals/{number}"), "<main");
    }
    reader.open("/approvals", "<main");

    let mut objects = Vec::from([one, two, three, four].map(|name| format!("/domains/{name}")));
    for list in ["/domains", "/hosts", "/contacts", "/registrars", "/people", "/zones"] {
        objects.extend(reader.objects(list));
    }
    for object in &objects {
        reader.open(&format!("{object}?tab=history"), "<ol class=\"timeline\"");
    }

    let mut users_texts = users_texts();
    users_texts.extend(STORED_TEXTS.map(String::from));
    users_texts.extend(objects.iter().filter_map(|path| path.rsplit('/').next()).map(str::to_owned));
    let mut english = Vec::new();
    for (piece, path) in &reader.pieces {
        let words = english_words(piece, &users_texts);
        if !words.is_empty() {
            english.push(format!("{path}: {words:?} in {piece:.200}"));
        }
    }
    assert!(english.is_empty(), "{}", english.join("\n"));
    let translated = reader.pieces.keys().filter(|piece| piece.contains('λ')).count();
    assert!(translated > 200, "only {translated} texts were read");
}
