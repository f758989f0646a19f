//! Plays the files in `transcripts`. Each has its own registry, a sandbox. Their lines are:
//!
//! - `TOKEN METHOD PATH [BODY] [| Header: value]… => STATUS [BODY] [| header: value]…`. The response must have the members
//!   that are listed. The value `$word` stands for what it matches first, and `…` at the end for any rest.
//! - `epp CLID OBJECT VERB NAME [CONTENT] => TEXT`. The response must contain the text.
//! - `staff ACTION ARGUMENT`, or `staff` and a command of the registry as JSON.
//!
//! The token `alpha` has all scopes, `alpha-SCOPE` lacks one, and `alpha+SCOPE` has only that.
//!
//! In `operations.txt`, every operation must succeed, and is then also tried without a token, without its scope, as a
//! dry run, and twice with one key. Gamma owns nothing there, and must try every operation too.

use super::in_process::{Server, add_token, frame};
use crate::{fixture::*, policy_from_toml, scenario_runner::billing::seller, values::objects::read};
use registry::{
    Command,
    auth::{Permission, api_token::SCOPES},
    billing::{self, BilledTo, ExchangeRates, InvoiceCorrect, InvoiceNumber, SellerSet, prepare_month_end},
    cases::{Category, DomainCaseOpen, Measure, MeasureOrder},
    clearinghouse::{self, ListContent, ListEntry, TmchList},
    engine::feature_level::{LevelRaise, NEWEST},
    registrar::{RegistrarCreate, RegistrarProfile, RegistrarUpdate},
    sandbox::SandboxCreate,
    tld::{Policy, TldCreate},
    types::time::Month,
};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use tests::{
    api_client::ApiResponse,
    epp_transcript::registry_fixture::{REGISTRARS, code},
};

struct Player {
    fixture: Fixture,
    server: Server,
    operations: Vec<Operation>,
    variables: BTreeMap<String, String>,
    succeeded: BTreeSet<String>,
    tried_by_gamma: BTreeSet<String>,
}

#[derive(Clone)]
struct Operation {
    /// Such as `GET /domains/{name}`.
    route: String,
    description: Value,
    /// The members that a success always has. The `XResult` of a write requires none, so they are those of `X`.
    required: Vec<String>,
}

impl Operation {
    fn all() -> Vec<Operation> {
        let document: Value = serde_json::from_str(registrar_api::openapi_json()).unwrap();
        let mut all = Vec::new();
        for (path, methods) in document["paths"].as_object().unwrap() {
            for (method, description) in methods.as_object().unwrap() {
                let schema = &description["responses"]["200"]["content"]["application/json"]["schema"];
                let object = schema["$ref"].as_str().unwrap_or_default().trim_end_matches("Result");
                let required = document.pointer(&format!("{}/required", object.trim_start_matches('#')));
                let required = required.and_then(Value::as_array).into_iter().flatten();
                all.push(Operation {
                    required: required.map(|name| name.as_str().unwrap().to_owned()).collect(),
                    route: format!("{} {path}", method.to_uppercase()),
                    description: description.clone(),
                });
            }
        }
        all
    }

    fn matches(&self, line: &str) -> bool {
        let parts: Vec<_> = line.split('?').next().unwrap().split('/').collect();
        self.route.split('/').count() == parts.len()
            && self
                .route
                .split('/')
                .zip(parts)
                .all(|(wanted, part)| wanted == part || wanted.starts_with('{'))
    }

    fn is_write(&self) -> bool {
        self.description["parameters"]
            .as_array()
            .unwrap()
            .iter()
            .any(|parameter| parameter["name"] == "dry_run")
    }
}

fn ensure(is_true: bool, what: &str, response: &ApiResponse) -> Result<(), String> {
    let body: String = response.body.to_string().chars().take(1500).collect();
    if is_true { Ok(()) } else { Err(format!("{what}: {} {body} {:?}", response.status, response.headers)) }
}

/// The first word, and the rest.
fn split_word(text: &str) -> (&str, &str) {
    text.split_once(' ').unwrap_or((text, ""))
}

impl Player {
    fn new() -> Player {
        let fixture = Fixture::empty();
        let Command::RepositoryCreate(repository) = create_repository("main", "NAMINGO") else {
            unreachable!()
        };
        let sandbox = SandboxCreate { repository, counterparty_password: password("sandbox") };
        fixture.done(&operator(), Command::LevelRaise(LevelRaise { to: NEWEST }));
        fixture.done(&operator(), Command::SandboxCreate(Box::new(sandbox)));
        fixture.done(&operator(), Command::SellerSet(Box::new(SellerSet { seller: seller() })));

        for (handle, iana_id) in REGISTRARS.into_iter().zip(9995..) {
            let profile = RegistrarProfile {
                address: Some(seller().address),
                iana_id: Some(iana_id),
                ..registrar(handle).profile
            };
            fixture.done(&operator(), create_registrar(RegistrarCreate { profile, ..registrar(handle) }));
            for scope in SCOPES {
                let others =
                    SCOPES.iter().filter(|other| **other != scope).map(ToString::to_string).collect();
                add_token(&fixture, handle, &format!("{handle}-{scope}"), others);
                // Webhooks deliver what `domain.read` allows, so they need that too.
                let second =
                    if scope == Permission::RegistrarAccess { Permission::DomainRead } else { scope };
                add_token(
                    &fixture,
                    handle,
                    &format!("{handle}+{scope}"),
                    vec![scope.to_string(), second.to_string()],
                );
            }
        }
        for (name, keys) in read("tests/http_api/transcripts/tlds.toml").parse::<toml::Table>().unwrap() {
            let policy = policy_from_toml::policy(Policy::default(), keys.as_table().unwrap(), &|_| None);
            fixture
                .done(&operator(), create_tld(TldCreate { roid_suffix: name.to_uppercase(), name, policy }));
        }

        Player {
            server: Server::start(&fixture),
            fixture,
            operations: Operation::all(),
            variables: BTreeMap::new(),
            succeeded: BTreeSet::new(),
            tried_by_gamma: BTreeSet::new(),
        }
    }

    fn play(&mut self, file: &str) {
        let mut failures = Vec::new();
        for (line, number) in read(&format!("tests/http_api/transcripts/{file}")).lines().zip(1..) {
            let (sent, expected) = line.split_once(" => ").unwrap_or((line, ""));
            let sent = self
                .variables
                .iter()
                .rev()
                .fold(sent.to_owned(), |text, (name, value)| text.replace(name, value));
            let result = match split_word(&sent) {
                ("" | "#", _) => Ok(()),
                ("staff", action) => self.act(action),
                ("epp", command) => self.epp(command, expected),
                (token, request) => self.exchange(token, request, expected, file == "operations.txt"),
            };
            failures.extend(result.err().map(|error| format!("{file}:{number}: {error}")));
        }
        assert!(failures.is_empty(), "{}", failures.join("\n"));
    }

    fn act(&self, action: &str) -> Result<(), String> {
        let fixture = &self.fixture;
        let commands = match split_word(action) {
            ("wait-days", days) => {
                fixture.advance(days.parse::<i64>().unwrap() * DAY);
                while fixture.tick(500).1 {}
                Vec::new()
            }
            ("correct-invoice", number) => {
                let number = InvoiceNumber::parse(number).unwrap();
                let BilledTo { address, vat_id, .. } =
                    billing::invoice(&fixture.view(), number).unwrap().unwrap().buyer;
                let correct =
                    InvoiceCorrect { number, previous: None, name: "Renamed".into(), address, vat_id };
                vec![Command::InvoiceCorrect(Box::new(correct))]
            }
            ("close", month) => {
                let all =
                    prepare_month_end(&fixture.view(), Month::parse(month).unwrap(), &ExchangeRates::new())
                        .unwrap();
                all.into_iter().map(|closing| Command::MonthClose(Box::new(closing))).collect()
            }
            ("hold", name) => vec![Command::DomainCaseOpen(Box::new(DomainCaseOpen {
                category: Category::Phishing,
                names: vec![name.into()],
                reference: String::new(),
                received: None,
                due: None,
                evidence: None,
                reporter: None,
                measure: Some(MeasureOrder {
                    measure: Measure::Hold,
                    names: Vec::new(),
                    approves_shrink: false,
                }),
                notify: Default::default(),
            }))],
            ("trust", handle) => vec![update_registrar(RegistrarUpdate {
                handle: handle.into(),
                attests: Some(true),
                ..Default::default()
            })],
            ("trademark", label) => {
                let entry = ListEntry { lookup_key: "2026/key".into(), inserted: START.plus_ms(-9 * DAY) };
                let entries = [(label.to_owned(), entry)].into();
                let list =
                    ListContent { list: TmchList::Dnl, created: fixture.now(), next_update: None, entries };
                clearinghouse::load_commands(&fixture.view(), &list).unwrap()
            }
            _ => vec![serde_json::from_str(action).map_err(|error| error.to_string())?],
        };
        for command in commands {
            fixture.done(&operator().with_reason("test"), command);
        }
        Ok(())
    }

    fn epp(&self, command: &str, expected: &str) -> Result<(), String> {
        let words: Vec<_> = command.splitn(5, ' ').collect();
        let content = match words[1] {
            "poll" => "<poll op=\"req\"/>".to_owned(),
            kind => frame(kind, words[2], words[3], words.get(4).copied().unwrap_or_default()),
        };
        let response = self.server.epp(words[0], &content);
        if response.contains(expected) { Ok(()) } else { Err(response) }
    }

    fn exchange(
        &mut self,
        token: &str,
        request: &str,
        expected: &str,
        is_thorough: bool,
    ) -> Result<(), String> {
        let mut parts = request.split(" | ");
        let (method, rest) = split_word(parts.next().unwrap());
        let (path, body) = split_word(rest);
        let line = format!("{method} {path}");
        let headers: Vec<String> = parts.map(str::to_owned).collect();
        let operation = self.operations.iter().find(|operation| operation.matches(&line)).cloned();

        let response = match operation.filter(|_| is_thorough) {
            Some(operation) if token == "gamma" => {
                self.tried_by_gamma.insert(operation.route);
                self.send_as_stranger(&line, body)?
            }
            Some(operation) => {
                let response = self.send_in_all_ways(&operation, token, &line, body)?;
                self.succeeded.insert(operation.route);
                response
            }
            None => self.server.runtime.block_on(self.server.request(token, &line, &headers, body)),
        };

        let mut parts = expected.split(" | ");
        let (status, body) = split_word(parts.next().unwrap());
        ensure(response.status.to_string() == status, "status", &response)?;
        if !body.is_empty() {
            let body: Value = serde_json::from_str(body).map_err(|error| error.to_string())?;
            ensure(self.is_match(&body, &response.body), "body", &response)?;
        }
        for (name, value) in parts.map(|header| header.split_once(": ").unwrap()) {
            let found = response.headers.get(name).map_or("none", String::as_str);
            ensure(self.is_match(&value.into(), &found.into()), name, &response)?;
        }
        Ok(())
    }

    fn send_in_all_ways(
        &self,
        operation: &Operation,
        token: &str,
        line: &str,
        body: &str,
    ) -> Result<ApiResponse, String> {
        let applied = || self.fixture.backend.store().applied();
        let before = applied();
        let key = [format!("Idempotency-Key: {before}")];
        let send = |token: &str, line: &str| {
            self.server.runtime.block_on(self.server.request(token, line, &key, body))
        };
        let scope = operation.description["x-scope"].as_str().unwrap();

        let unknown = send("nobody", line);
        ensure(unknown.status == 401, "without a token", &unknown)?;
        let forbidden = send(&format!("{token}-{scope}"), line);
        ensure(forbidden.status == 403 && forbidden.epp_code() == 2201, "without the scope", &forbidden)?;
        let trial = send(
            &format!("{token}+{scope}"),
            &format!("{line}{}", if operation.is_write() { "?dry_run=true" } else { "" }),
        );
        ensure(trial.status == 200 && applied() == before, "with only the scope, and no effect", &trial)?;

        let response = send(token, line);
        let is_documented = operation.description["responses"].get(response.status.to_string()).is_some();
        ensure(is_documented && !response.is_replay(), "a documented success", &response)?;
        let is_whole = operation.required.iter().all(|name| response.body.get(name).is_some());
        ensure(is_whole, "the required members", &response)?;
        ensure(trial.body["fees"] == response.body["fees"], "the price of the dry run", &trial)?;
        if operation.is_write() {
            ensure(!operation.required.is_empty() && trial.body["dry_run"] == true, "the receipt", &trial)?;
            let replay = send(token, line);
            let is_same = replay.status == response.status && replay.body["fees"] == response.body["fees"];
            ensure(is_same && replay.is_replay() && applied() == before + 1, "the replay", &replay)?;
        }
        Ok(response)
    }

    /// If EPP has the command, it must have the same result.
    fn send_as_stranger(&self, line: &str, body: &str) -> Result<ApiResponse, String> {
        let response = self.server.runtime.block_on(self.server.request("gamma", line, &[], body));
        let parts: Vec<_> = line.split('/').collect();
        let &[method, kind @ ("domains" | "hosts" | "contacts"), name, ref action @ ..] = parts.as_slice()
        else {
            return Ok(response);
        };
        let (verb, content) = match (method.trim(), action) {
            ("GET", []) => ("info".to_owned(), ""),
            ("DELETE", []) => ("delete".to_owned(), ""),
            ("PATCH", []) => ("update".to_owned(), "<add><status s=\"clientDeleteProhibited\"/></add>"),
            (_, ["renew"]) => ("renew".to_owned(), "<curExpDate>2028-01-01</curExpDate>"),
            ("GET", ["transfer"]) => ("transfer:query".to_owned(), ""),
            (_, ["transfer"]) => ("transfer:request".to_owned(), "<authInfo><pw>guess</pw></authInfo>"),
            (_, ["transfer", op]) => (format!("transfer:{op}"), ""),
            _ => return Ok(response),
        };
        let over_epp = self.server.epp("gamma", &frame(kind.trim_end_matches('s'), &verb, name, content));
        ensure(code(&over_epp) == Some(response.epp_code()), &over_epp, &response)?;
        Ok(response)
    }

    fn is_match(&mut self, expected: &Value, found: &Value) -> bool {
        match (expected, found) {
            (Value::Object(members), Value::Object(_)) => {
                members.iter().all(|(name, value)| self.is_match(value, &found[name]))
            }
            (Value::Array(all), Value::Array(items)) => {
                all.len() == items.len() && all.iter().zip(items).all(|(one, item)| self.is_match(one, item))
            }
            (Value::String(name), Value::String(text)) if name.starts_with('$') => {
                *self.variables.entry(name.clone()).or_insert_with(|| text.clone()) == *text
            }
            (Value::String(start), Value::String(text)) if start.ends_with('…') => {
                text.starts_with(start.trim_end_matches('…'))
            }
            _ => expected == found,
        }
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn every_operation_succeeds_needs_its_scope_and_keeps_others_out() {
    let mut player = Player::new();
    player.play("operations.txt");
    let all: BTreeSet<String> = player.operations.iter().map(|operation| operation.route.clone()).collect();
    println!("{} operations", all.len());
    assert_eq!(&all - &player.succeeded, BTreeSet::new(), "never succeeded");
    assert_eq!(&all - &player.tried_by_gamma, BTreeSet::new(), "never tried by another registrar");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn retries_are_safe() {
    Player::new().play("retries.txt");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn patches_merge() {
    Player::new().play("patches.txt");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn errors_name_their_cause() {
    Player::new().play("errors.txt");
}
