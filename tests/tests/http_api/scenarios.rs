//! Plays the lifecycle and billing scenarios twice: with the registrars' commands over EPP, and over the API. The
//! scenarios check their own facts, and both runs must end in the same state.
//!
//! The full size plays all of them. Otherwise the seed picks every eighth.

use super::in_process::{Server, frame};
use crate::{
    fixture::{Fixture, edit_registrar, keys, svtrid},
    scenario_parser::{self, Step},
    scenario_runner::{billing, lifecycle},
};
use regex_lite::Regex;
use registry::{
    Actor, Command, DomainName, Outcome, Reply,
    billing::{Purchase, PurchaseTerms, TokenHash, account_in},
    contact,
    domain::{
        self, DomainAddRem, DomainUpdate, NameServers, Period, TransferOp, TransferStatus,
        check::parse_registrable,
    },
    engine::{apply::dry_run, tables},
    registrar,
    types::authinfo::AuthProof,
};
use serde_json::{Value, json};
use std::{
    panic::{AssertUnwindSafe, catch_unwind},
    sync::Arc,
};
use storage::{Read, View};
use tests::epp_transcript::registry_fixture::code;

/// The authInfo of [`crate::fixture::strong`].
const SECRET: &str = "aB3$aB3$aB3$aB3$aB3$";

#[derive(Clone, Copy, Debug, PartialEq)]
enum Way {
    Epp,
    Api,
}

/// One command in both protocols.
struct Translation {
    frame: String,
    extensions: String,
    line: String,
    body: Value,
}

impl Translation {
    fn new(frame: String, line: impl Into<String>, body: Value) -> Translation {
        Translation { frame, extensions: String::new(), line: line.into(), body }
    }
}

fn elements(name: &str, texts: impl IntoIterator<Item = impl std::fmt::Display>) -> String {
    let end = name.split(' ').next().unwrap();
    let texts = texts.into_iter().map(|text| text.to_string()).filter(|text| !text.is_empty());
    texts.map(|text| format!("<{name}>{text}</{end}>")).collect()
}

fn years(period: Option<Period>) -> Option<u16> {
    period.map(|period| period.number)
}

fn period(period: Option<Period>) -> String {
    elements("period unit=\"y\"", years(period))
}

fn auth_info(secret: Option<&str>) -> String {
    elements("authInfo", [elements("pw", secret)])
}

fn hosts(servers: &NameServers) -> &[String] {
    let NameServers::Objects(names) = servers else { panic!("the scenarios have host objects") };
    names
}

fn servers(servers: &NameServers) -> String {
    elements("ns", [elements("hostObj", hosts(servers))])
}

/// `None`: a patch can't ask for this. It can't remove a server status, or set the registrant that is set already.
fn translate_update(update: &DomainUpdate, old: &Value) -> Option<Translation> {
    let DomainUpdate { name, add, rem, registrant, .. } = update;
    if rem.statuses.iter().any(|word| word.starts_with("server"))
        || registrant.as_ref().is_some_and(|id| old["registrant"] == *id)
    {
        return None;
    }
    let changed = |member: &str, add: &[String], rem: &[String]| -> Vec<String> {
        let all: Vec<String> = serde_json::from_value(old[member].clone()).unwrap_or_default();
        all.iter().filter(|item| !rem.contains(item)).chain(add).cloned().collect()
    };
    let secret = update.authinfo.as_ref().map(|_| SECRET);
    let mut body = json!({
        "statuses": changed("statuses", &add.statuses, &rem.statuses),
        "name_servers": changed("name_servers", hosts(&add.hosts), hosts(&rem.hosts)),
        "registrant": registrant,
        "auth_info": secret,
    });
    body.as_object_mut().unwrap().retain(|_, value| !value.is_null());

    let part = |part: &DomainAddRem| {
        part.statuses.iter().fold(servers(&part.hosts), |all, word| format!("{all}<status s=\"{word}\"/>"))
    };
    let change = elements("registrant", registrant) + &auth_info(secret);
    let content =
        [elements("add", [part(add)]), elements("rem", [part(rem)]), elements("chg", [change])].concat();
    Some(Translation::new(frame("domain", "update", name, &content), format!("PATCH /domains/{name}"), body))
}

fn translate_restore(name: &str, has_report: bool) -> Translation {
    let at = "2027-07-10T22:00:00.000Z";
    let report = json!({ "data_before": "a", "data_after": "b", "deleted_at": at, "restored_at": at, "reason": "c", "statements": ["d"] });
    let parts = [
        ("preData", "a"),
        ("postData", "b"),
        ("delTime", at),
        ("resTime", at),
        ("resReason", "c"),
        ("statement", "d"),
    ];
    let restore = match has_report {
        true => elements(
            "restore op=\"report\"",
            [elements("report", [parts.map(|(name, text)| elements(name, [text])).concat()])],
        ),
        false => "<restore op=\"request\"/>".to_owned(),
    };
    Translation {
        frame: frame("domain", "update", name, "<chg/>"),
        extensions: elements("update xmlns=\"urn:ietf:params:xml:ns:rgp-1.0\"", [restore]),
        line: format!("POST /domains/{name}/restore"),
        body: json!({ "report": has_report.then_some(report) }),
    }
}

fn translate(server: &Server, clid: &str, command: &Command) -> Option<Translation> {
    let name = command.object();
    let (kind, verb) = command.name().split_once('_').unwrap();
    let path = format!("/{kind}s/{name}");
    let usual = |content: &str| frame(kind, verb, &name, content);
    Some(match command {
        Command::DomainCreate(it) => Translation::new(
            usual(
                &[
                    period(it.period),
                    servers(&it.name_servers),
                    elements("registrant", &it.registrant),
                    auth_info(Some(SECRET)),
                ]
                .concat(),
            ),
            "POST /domains",
            json!({ "name": name, "years": years(it.period), "name_servers": hosts(&it.name_servers), "registrant": it.registrant, "auth_info": SECRET }),
        ),
        Command::DomainRenew(it) => Translation::new(
            usual(&(elements("curExpDate", [&it.from]) + &period(it.period))),
            format!("POST {path}/renew"),
            json!({ "current_expiry": it.from, "years": years(it.period) }),
        ),
        Command::DomainUpdate(it) => {
            translate_update(it, &server.send(clid, &format!("GET {path}"), &Value::Null).body)?
        }
        Command::DomainRestore(it) if it.change.is_some() => return None,
        Command::DomainRestore(it) => translate_restore(&name, it.report.is_some()),
        Command::DomainTransfer(it) if it.op == TransferOp::Request => {
            let secret = match it.proof {
                AuthProof::Missing => None,
                AuthProof::Wrong => Some("wrong"),
                AuthProof::Matches(_) => Some(SECRET),
            };
            let frame = frame(kind, "transfer:request", &name, &(period(it.period) + &auth_info(secret)));
            Translation::new(
                frame,
                format!("POST {path}/transfer"),
                json!({ "auth_info": secret, "years": years(it.period) }),
            )
        }
        Command::DomainTransfer(it) => {
            let op = format!("{:?}", it.op).to_lowercase();
            Translation::new(
                frame(kind, &format!("transfer:{op}"), &name, ""),
                format!("POST {path}/transfer/{op}"),
                Value::Null,
            )
        }
        Command::HostCreate(it) => Translation::new(
            usual(&elements("addr", &it.addresses)),
            "POST /hosts",
            json!({ "name": name, "addresses": it.addresses }),
        ),
        Command::HostUpdate(it) => Translation::new(
            usual(&elements("chg", [elements("name", &it.new_name)])),
            format!("PATCH {path}"),
            json!({ "name": it.new_name }),
        ),
        Command::ContactCreate(_) => Translation::new(
            usual(
                "<postalInfo type=\"int\"><name>Ada</name><addr><city>Ede</city><cc>NL</cc></addr></postalInfo>\
                 <email>ada@example.com</email><authInfo><pw/></authInfo>",
            ),
            "POST /contacts",
            json!({ "id": name, "name": "Ada", "city": "Ede", "country": "NL", "email": "ada@example.com" }),
        ),
        Command::ContactUpdate(_) => Translation::new(
            usual("<chg><email>new@example.com</email></chg>"),
            format!("PATCH {path}"),
            json!({ "email": "new@example.com" }),
        ),
        _ if verb == "delete" => Translation::new(usual(""), format!("DELETE {path}"), Value::Null),
        other => panic!("no translation for {other:?}"),
    })
}

fn split_terms(command: &Command) -> (Command, PurchaseTerms) {
    let Command::CommandWithTerms(with_terms) = command else {
        return (command.clone(), PurchaseTerms::default());
    };
    let inner = match with_terms.command.clone() {
        Purchase::Create(it) => Command::DomainCreate(it),
        Purchase::Renew(it) => Command::DomainRenew(it),
        Purchase::Transfer(it) => Command::DomainTransfer(it),
        Purchase::Restore(it) => Command::DomainRestore(it),
        Purchase::Update(it) => Command::DomainUpdate(it),
    };
    (inner, with_terms.terms.clone())
}

/// Sends a registrar's command, and checks the response against the outcome that the rules predict.
fn send(server: &Server, way: Way, by: &Actor, command: &Command) -> Option<Outcome> {
    let id = by.registrar()?;
    // A leader's heartbeat has moved state time before any client is served.
    server.backend.run(Command::Heartbeat, Actor::System, svtrid(0)).unwrap();
    let view = server.backend.store().view();
    let clid = registrar::handle_of(&view, id).unwrap();

    let (mut command, terms) = split_terms(command);
    let mut sent = translate(server, &clid, &command)?;
    if let Some(fee) = &terms.fee {
        let tld = parse_registrable(&view, &command.object()).unwrap().tld;
        let own = || account_in(&view, &tld.policy, id).unwrap().unwrap().0.to_string();
        let currency = fee.currency.as_deref().map_or_else(own, str::to_owned);
        let verb = command.name().replace("domain_", "").replace("restore", "update");
        let content = elements("currency", [&currency]) + &elements("fee", [fee.amount]);
        sent.extensions +=
            &elements(&format!("{verb} xmlns=\"urn:ietf:params:xml:ns:epp:fee-1.0\""), [content]);
        sent.body["max_price"] = json!({ "amount": fee.amount.to_string(), "currency": currency });
    }
    if let Some(hash) = terms.token {
        let file = std::fs::read_to_string(billing::FILE).unwrap();
        let token = file.split('"').find(|text| TokenHash::new(text) == hash).unwrap();
        sent.extensions +=
            &elements("allocationToken xmlns=\"urn:ietf:params:xml:ns:allocationToken-1.0\"", [token]);
        sent.body["allocation_token"] = token.into();
    }

    // The server has chosen another salt than the scenario.
    if let Command::DomainTransfer(transfer) = &mut command
        && matches!(transfer.proof, AuthProof::Matches(_))
    {
        let stored = domain::find_effective(&view, &DomainName::parse(&transfer.name).unwrap()).unwrap();
        transfer.proof =
            stored.and_then(|domain| domain.authinfo).map_or(AuthProof::Wrong, AuthProof::Matches);
    }
    let (outcome, _) = dry_run(&view, by, &command.with_terms(terms), server.backend.now()).unwrap();

    if way == Way::Epp {
        let response = server.epp(&clid, &(sent.frame + &elements("extension", [sent.extensions])));
        assert_eq!(code(&response), Some(code_of(&outcome)), "{response}");
    } else {
        let response = server.send(&clid, &sent.line, &sent.body);
        assert_eq!(response.epp_code(), code_of(&outcome), "{} {}: {}", sent.line, sent.body, response.body);
        if let Outcome::Done(Reply::Billed { fees, .. }) = &outcome {
            let units = |member: &str| {
                response.body[member]["amount"]
                    .as_str()
                    .map_or(0, |text| fees.currency.parse_amount(text).unwrap())
            };
            assert_eq!(
                units("charge") - units("refund"),
                fees.lines.iter().map(|line| line.units).sum::<i64>()
            );
        }
    }
    Some(outcome)
}

fn code_of(outcome: &Outcome) -> u16 {
    match outcome {
        Outcome::Refused(refusal) => refusal.code(),
        Outcome::Done(reply) => match reply.clone().split_fees().0 {
            Reply::DomainDeleted { pending: true } | Reply::ContactUpdatePending => 1001,
            Reply::DomainTransferred(info) if info.status == TransferStatus::Pending => 1001,
            _ => 1000,
        },
        other => panic!("{other:?}"),
    }
}

/// Repeats a billing scenario's price check. The API has no other currency than the account's, and no check of a delete.
fn check_prices(server: &Server, step: &Step) {
    for fee in step.list("fees").unwrap_or_default().iter().filter(|fee| !fee.starts_with("delete")) {
        let words: Vec<_> = fee.split(' ').collect();
        let years = words[1].parse::<u16>().ok().filter(|_| words.len() == 3);
        let body = json!({ "names": [step.text("name")], "years": years, "phase": step.text("phase"), "allocation_token": step.text("token") });
        let found = server.send(step.text("by").unwrap(), "POST /checks", &body).body["items"][0].take();
        assert_eq!(found["available"], step.is("avail"), "{step}: {found}");
        assert_eq!(
            found["prices"][words[0]]["amount"].as_str().unwrap_or("none"),
            words[words.len() - 1],
            "{step}: {found}"
        );
    }
}

/// The rows as text. It has no salts, nonces and svTRIDs, which differ between any two runs.
fn state(view: &View) -> Vec<String> {
    let mut rows = Vec::new();
    macro_rules! add {
        ($($table:ident)*) => { $(rows.extend(view.range(&tables::$table, ..).map(|row| format!("{:?}", row.unwrap())));)* };
    }
    add!(DOMAIN HOST CONTACT ACCOUNT INVOICE POLL TOKEN PROMOTION_USE ADD_GRACE RESTORE_REPORT);
    for (_, stored) in view.range(&tables::CONTACT, ..).map(Result::unwrap) {
        rows.push(json!(contact::open(&keys(), "main", &stored.handle, &stored.sealed).unwrap()).to_string());
    }
    let svtrid = Regex::new(r"svtrid: (SvTrid \{[^}]*\}|[^,} ]*)").unwrap();
    rows.iter().map(|row| svtrid.replace_all(row, "").into_owned()).collect()
}

/// Plays a scenario both ways.
fn passes(play: impl Fn(Fixture, &Server)) -> bool {
    let run = |way: Way| {
        let mut fixture = Fixture::new();
        for handle in ["alpha", "beta", "gamma"] {
            fixture.operate(edit_registrar(handle, |update| update.access.allow_from_anywhere = true));
        }
        let server = Arc::new(Server::start(&fixture));
        let shared = server.clone();
        fixture.transport =
            Some(Box::new(move |by: &Actor, command: &Command| send(&shared, way, by, command)));
        play(fixture, &server);
        state(&server.backend.store().view())
    };
    catch_unwind(AssertUnwindSafe(|| assert_eq!(run(Way::Epp), run(Way::Api)))).is_ok()
}

fn sample<T>(all: &[T]) -> Vec<&T> {
    let step: usize = test_support::by_size(8, 1);
    let chosen: Vec<_> = all.iter().skip(test_support::seed() as usize % step).step_by(step).collect();
    println!("{} of {} scenarios", chosen.len(), all.len());
    assert!(!chosen.is_empty());
    chosen
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn lifecycle_scenarios_end_as_over_epp() {
    let all = scenario_parser::all();
    let failed = sample(&all).into_iter().filter(|scenario| {
        !passes(|fixture, _| {
            fixture.set(scenario.steps[0].at);
            let mut runner = lifecycle::begin(fixture, scenario);
            scenario.steps.iter().for_each(|step| runner.step(step));
        })
    });
    assert_eq!(failed.map(|scenario| scenario.id.as_str()).collect::<Vec<_>>(), [""; 0]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn billing_scenarios_end_as_over_epp() {
    let file: toml::Table = std::fs::read_to_string(billing::FILE).unwrap().parse().unwrap();
    let failed = sample(file["scenario"].as_array().unwrap()).into_iter().filter(|scenario| {
        !passes(|fixture, server| {
            billing::run_scenario(fixture, scenario, &file["profile"], |step| check_prices(server, step));
        })
    });
    assert_eq!(failed.map(|scenario| scenario["id"].as_str().unwrap()).collect::<Vec<_>>(), [""; 0]);
}
