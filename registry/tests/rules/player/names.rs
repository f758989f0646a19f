//! Plays stories about the life of names through the rules. Every fact in a step is compared. Messages and refunds are
//! always compared, even if a step doesn't list them.

use super::desk;
use crate::{
    kit::*,
    story::{Step, Story, sorted},
};
use registry::{
    About, Actor, DomainName, Outcome, Reply, Stop, Timestamp, Verb,
    authinfo::AuthProof,
    contact::{self, ContactData, ContactDelete},
    domain::{
        self, Domain, DomainCreate, DomainDelete, DomainMove, DomainRenew, DomainRestore, DomainTransfer,
        DomainUpdate, Part, RestoreOp, TransferOp, TransferStatus, transfer,
    },
    event::{Alert, Event, Payment, Service},
    host::{self, HostDelete, HostUpdate},
    journal::JournalKey,
    mail::{Letter, Mail},
    news::{News, Operation},
    tables::JOURNAL,
    tld::{self, Policy, TldCreate},
    verification::is_out,
    view::das,
};
use storage::{Read, verify_digest};
use toml::Table;

const REGISTRARS: [&str; 3] = ["alpha", "beta", "gamma"];

fn name(text: &str) -> DomainName {
    DomainName::parse(text).unwrap()
}

pub fn actor(by: &str) -> Actor {
    match REGISTRARS.iter().position(|handle| *handle == by) {
        Some(n) => Actor::Registrar(3 + n as u64),
        None => operator(),
    }
}

fn handle(registrar: u64) -> &'static str {
    REGISTRARS[registrar as usize - 3]
}

fn policy(profile: &Table) -> Policy {
    // the stories don't cover how long an authInfo is valid
    let mut policy = Policy { authinfo_days: 0, ..Policy::default() };
    for (key, value) in profile {
        assert!(policy.set(key, value.clone()), "{key} = {value}");
    }
    policy
}

pub struct Play<'s> {
    pub kit: Kit,
    pub id: &'s str,
    pub zone: DomainName,
    /// The first journal row that was not compared yet.
    unseen: JournalKey,
    /// The mails that were sent so far.
    pub mails: Vec<Mail>,
}

impl Play<'_> {
    fn settled(&self, text: &str) -> Option<Domain> {
        domain::settled(&self.kit.view(), &name(text)).unwrap()
    }

    pub fn step(&mut self, step: &Step) {
        let place = format!("{}: {step}", self.id);
        self.kit.set(step.at);
        let tick = |kit: &Kit| while kit.tick(500).1 {};
        if !step.is("down") {
            tick(&self.kit);
            self.kit.copy_contacts();
        }
        if step.text("do").is_some() {
            assert_eq!(Some(self.carry_out(step)), step.number("code"), "code, {place}");
        }
        if step.is("down") {
            tick(&self.kit);
        }
        self.kit.copy_contacts();
        self.compare_events(step, &place);
        match step.text("host") {
            Some(host) => self.compare_host(step, host, &place),
            None => self.compare_domain(step, &place),
        }
        verify_digest(&self.kit.view()).unwrap();
    }

    pub fn carry_out(&self, step: &Step) -> u16 {
        let by = actor(step.text("by").unwrap());
        if step.text("op") == Some("query") {
            let (name, proof) = (step.text("name").unwrap(), self.proof(step));
            return match transfer::query(&self.kit.view(), &by, name, &proof) {
                Ok(_) => 1000,
                Err(Stop::Refused(no)) => no.code(),
                Err(stop) => panic!("{stop:?}"),
            };
        }
        self.run(&by, self.verb(step))
    }

    /// Carries out a command, and returns its code in EPP.
    pub fn run(&self, by: &Actor, verb: Verb) -> u16 {
        match self.kit.run(by, verb) {
            Outcome::Done(Reply::ContactWaits) => 1001,
            Outcome::Done(Reply::DomainDeleted { pending: true }) => 1001,
            Outcome::Done(Reply::DomainTransferred(info)) if info.status == TransferStatus::Pending => 1001,
            Outcome::Done(_) => 1000,
            Outcome::Refused(no) => no.code(),
            other => panic!("{other:?}"),
        }
    }

    /// The accepting node's check of the authInfo. Requests have the right one unless the step says otherwise.
    fn proof(&self, step: &Step) -> AuthProof {
        let usual = if step.text("op") == Some("request") { "right" } else { "none" };
        match step.text("auth").unwrap_or(usual) {
            "none" => AuthProof::Missing,
            "wrong" => AuthProof::Wrong,
            _ => {
                let stored = self.settled(step.text("name").unwrap()).and_then(|domain| domain.authinfo);
                stored.map_or(AuthProof::Wrong, AuthProof::Matches)
            }
        }
    }

    fn verb(&self, step: &Step) -> Verb {
        let name = step.text("name").unwrap().to_owned();
        let period = years(step.number("years").unwrap_or(1));
        match step.text("do").unwrap() {
            "create" => {
                let hosts = step.list("ns").unwrap_or_else(|| OUTSIDE.map(str::to_owned).into());
                let registrant = step.text("registrant").map(str::to_owned);
                let (name_servers, authinfo) = (domain::NameServers::Objects(hosts), strong());
                create(DomainCreate { period, name_servers, registrant, authinfo, ..domain(&name) })
            }
            "renew" => {
                let right = || self.settled(&name).unwrap().expiry.date();
                let from = step.text("from").map_or_else(right, str::to_owned);
                Verb::DomainRenew(DomainRenew { name, from, period })
            }
            "update" => {
                let part = |statuses, hosts| Part {
                    statuses: step.list(statuses).unwrap_or_default(),
                    hosts: domain::NameServers::Objects(step.list(hosts).unwrap_or_default()),
                    contacts: Vec::new(),
                };
                Verb::DomainUpdate(Box::new(DomainUpdate {
                    name,
                    add: part("add", "add_ns"),
                    rem: part("rem", "rem_ns"),
                    registrant: step.text("registrant").map(str::to_owned),
                    authinfo: step.text("auth").map(|_| strong()),
                    secdns: None,
                }))
            }
            "delete" => Verb::DomainDelete(DomainDelete { name, cltrid: Some("ABC-1".into()) }),
            "restore" => {
                let is_report = step.is("report");
                Verb::DomainRestore(DomainRestore {
                    name,
                    op: if is_report { RestoreOp::Report } else { RestoreOp::Request },
                    report: is_report.then(report),
                    change: step.is("changes").then(|| (About::Status, "clientHold".to_owned())),
                })
            }
            "transfer" => Verb::DomainTransfer(DomainTransfer {
                name,
                op: match step.text("op").unwrap() {
                    "request" => TransferOp::Request,
                    "approve" => TransferOp::Approve,
                    "reject" => TransferOp::Reject,
                    "cancel" => TransferOp::Cancel,
                    other => panic!("{other}"),
                },
                period: period.filter(|_| step.number("years").is_some()),
                proof: self.proof(step),
            }),
            "move" => Verb::DomainMove(DomainMove { name, to: step.text("to").unwrap().into() }),
            "host-create" => {
                let inside = name.ends_with(&format!(".{}", self.zone));
                create_host(&name, if inside { &["208.77.190.196"] } else { &[] })
            }
            "host-delete" => Verb::HostDelete(HostDelete { name }),
            "host-rename" => {
                let new_name = step.text("to").map(str::to_owned);
                Verb::HostUpdate(Box::new(HostUpdate { name, new_name, ..HostUpdate::default() }))
            }
            "contact-create" => create_contact(contact(&name)),
            "contact-update" => {
                let data = ContactData { email: "new@example.com".into(), ..person() };
                update_contact(&self.kit, &name, &data)
            }
            "contact-delete" => Verb::ContactDelete(ContactDelete { handle: name }),
            other => panic!("{other}"),
        }
    }

    /// Compares everything that happened since the previous step with what the step lists.
    pub fn compare_events(&mut self, step: &Step, place: &str) {
        let (mut polls, mut charges, mut refunds) = (Vec::new(), Vec::new(), Vec::new());
        let (mut mails, mut alerts) = (Vec::new(), Vec::new());
        for item in self.kit.view().range(&JOURNAL, self.unseen..) {
            let (key, row) = item.unwrap();
            self.unseen = (key.0, key.1 + 1);
            for event in row.events {
                match event {
                    Event::Charge(payment) => charges.push(paid(&payment)),
                    Event::Refund { payment, .. } => refunds.push(paid(&payment)),
                    Event::Notice { to, news } => polls.push(format!("{} {}", handle(to), element(&news))),
                    Event::Mail(mail) => {
                        mails.push(self.words(&mail));
                        self.mails.push(*mail);
                    }
                    Event::Alert(alert) => alerts.push(match *alert {
                        Alert::Brake { holder, .. } => format!("{holder} brake"),
                        Alert::Locked { holder, .. } => format!("{holder} locked"),
                        Alert::LettersDropped { holder } => format!("{holder} dropped"),
                        Alert::ServiceSilent { .. } => "service".to_owned(),
                        Alert::Request { name, due, .. } => {
                            let left = (due.0 - row.due.unwrap_or(row.at).0) / 3_600_000;
                            if left > 0 { format!("{name} {left}h") } else { format!("{name} late") }
                        }
                    }),
                    _ => {}
                }
            }
        }
        assert_eq!(sorted(polls), step.sorted("polls").unwrap_or_default(), "polls, {place}");
        assert_eq!(sorted(refunds), step.sorted("refunds").unwrap_or_default(), "refunds, {place}");
        assert_eq!(sorted(mails), step.sorted("mails").unwrap_or_default(), "mails, {place}");
        assert_eq!(sorted(alerts), step.sorted("alerts").unwrap_or_default(), "alerts, {place}");
        if let Some(expected) = step.sorted("charges") {
            assert_eq!(sorted(charges), expected, "charges, {place}");
        }
    }

    /// A mail in the stories' notation: whom each letter is about, and what it says.
    fn words(&self, mail: &Mail) -> String {
        let view = self.kit.view();
        let letter = |letter: &Letter| {
            if let Some(words) = desk::words(&view, letter) {
                return words;
            }
            format!("{} {}", contact::handle_of(&view, letter.contact).unwrap(), letter.kind.word())
        };
        mail.letters.iter().map(letter).collect::<Vec<_>>().join("+")
    }

    pub fn compare_domain(&self, step: &Step, place: &str) {
        let (view, now) = (self.kit.view(), self.kit.now());
        let text = step.text("see").or_else(|| step.text("name")).unwrap();
        if let Some(expected) = step.text("das") {
            assert_eq!(das(&view, text).unwrap().word(), expected, "das, {place}");
        }
        let facts = ["expiry", "sponsor", "registrant_is", "epp", "rgp", "zone"];
        if !facts.iter().any(|fact| step.has(fact)) {
            return;
        }
        let found = self.settled(text).unwrap_or_else(|| panic!("{text} is not there, {place}"));
        let policy = tld::by_name(&view, &self.zone).unwrap().unwrap().policy;
        let words = |words: Vec<&str>| sorted(words.into_iter().map(str::to_owned).collect());
        if let Some(expected) = step.text("expiry") {
            assert_eq!(Some(found.expiry), Timestamp::parse(expected), "expiry, {place}");
        }
        if let Some(expected) = step.text("sponsor") {
            assert_eq!(handle(found.sponsor), expected, "sponsor, {place}");
        }
        if let Some(expected) = step.text("registrant_is") {
            let registrant = contact::linked(&view, found.registrant.unwrap()).unwrap();
            assert_eq!(
                (registrant.handle.as_str(), registrant.sponsor),
                (expected, found.sponsor),
                "registrant, {place}"
            );
        }
        if let Some(expected) = step.sorted("epp") {
            let is_out = is_out(&view, &name(text), &found, &policy).unwrap();
            assert_eq!(words(found.status_words(&policy, now, is_out)), expected, "epp, {place}");
        }
        if let Some(expected) = step.sorted("rgp") {
            let rgp = found.rgp_statuses(now).into_iter().map(|status| status.word).collect();
            assert_eq!(words(rgp), expected, "rgp, {place}");
        }
        if step.has("zone") {
            let is_out = is_out(&view, &name(text), &found, &policy).unwrap();
            assert_eq!(found.delegation().is_some() && !is_out, step.is("zone"), "zone, {place}");
        }
    }

    fn compare_host(&self, step: &Step, text: &str, place: &str) {
        let view = self.kit.view();
        let exists = host::by_name(&view, &name(text)).unwrap().is_some();
        assert_eq!(exists, step.is("exists"), "exists, {place}");
        if exists {
            let info = host::info::info(&view, text).unwrap();
            let linked = info.statuses.iter().any(|word| word == "linked");
            assert!(step.text("sponsor").is_none_or(|sponsor| info.sponsor == sponsor), "sponsor, {place}");
            assert!(!step.has("linked") || linked == step.is("linked"), "linked, {place}");
        }
    }
}

fn paid(payment: &Payment) -> String {
    let what = match payment.what {
        Service::Create => "create",
        Service::Renew => "renew",
        Service::AutoRenew => "auto_renew",
        Service::Transfer => "transfer",
        Service::Restore => return format!("{} restore", handle(payment.registrar)),
    };
    format!("{} {what} {}", handle(payment.registrar), payment.years)
}

/// The element of a message and its operation, in the stories' notation.
fn element(news: &News) -> String {
    let operation = match news {
        News::DomainAutoRenewed { .. } => return "renData".into(),
        News::TransferRequested { transfer, .. } | News::TransferEnded { transfer, .. } => {
            return format!("trnData:{}", transfer.status.word());
        }
        News::DomainDeleted { cltrid, .. } => {
            assert_eq!(cltrid.as_deref(), Some("ABC-1"));
            return "panData:1".into();
        }
        News::ContactChanged { done, .. } => return format!("panData:{}", u8::from(*done)),
        News::Holder { event, .. } => return format!("verify:{}", event.word()),
        News::BalanceLow { .. } => "balance",
        News::DomainExpired { .. } => "expire",
        News::DomainAutoDeleted { .. } => "autoDelete",
        News::DomainAutoPurged { .. } => "autoPurge",
        News::NameServerLost { .. }
        | News::HostRenamed { .. }
        | News::DomainClassChanged { .. }
        | News::ContactsCopied { .. } => "update",
        News::ContactOperated { .. }
        | News::RegistrarMoved { .. }
        | News::PricesChange { .. }
        | News::FeeOverLowered { .. } => {
            return "text".into();
        }
        News::DomainOperated { operation, .. } | News::HostOperated { operation, .. } => match operation {
            Operation::Create => "create",
            Operation::Update => "update",
            Operation::Renew => "renew",
            Operation::Delete { .. } => "delete",
            Operation::Restore { .. } => "restore",
        },
    };
    format!("infData:{operation}")
}

/// The hosts outside the registry's zones that exist in every story.
const OUTSIDE: [&str; 2] = ["ns1.dns.icann", "ns2.dns.icann"];

/// Prepares a story: its zone and the hosts outside.
pub fn begin(kit: Kit, story: &Story) -> Play<'_> {
    let zone = name(&story.profile);
    let policy = policy(&story.policy);
    let create = TldCreate { name: zone.to_string(), roid_suffix: "ZONE".into(), policy };
    kit.done(&operator(), create_tld(create));
    OUTSIDE.iter().for_each(|host| drop(kit.done(&GAMMA, create_host(host, &[]))));
    let unseen = (kit.view().header().index + 1, 0);
    Play { kit, id: &story.id, zone, unseen, mails: Vec::new() }
}
