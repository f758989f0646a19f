//! Runs the lifecycle scenarios through the rules. Every fact in a step is compared. Messages and refunds are always
//! compared, even if a step doesn't list them.

use super::disclosure;
use crate::{
    fixture::*,
    scenario_parser::{Scenario, Step, sorted},
};
use registry::{
    Actor, Command, CommandField, DomainName, Outcome, RegistrarId, Reply, RuleError, Timestamp, contact,
    contact::{ContactData, ContactDelete},
    domain,
    domain::{
        Domain, DomainAddRem, DomainCreate, DomainDelete, DomainMove, DomainRenew, DomainRestore,
        DomainTransfer, DomainUpdate, RestoreOp, TransferOp, TransferStatus, transfer,
    },
    engine::{
        event::{BillableService, Event, Payment, StaffAlert},
        journal::JournalKey,
        tables::JOURNAL,
    },
    host,
    host::{HostDelete, HostUpdate},
    mail::{Mail, MailNotice},
    poll::message::{OperatorAction, PollMessage},
    tld,
    tld::{Policy, TldCreate},
    types::authinfo::AuthProof,
    verification::is_suspended,
    view::das,
};
use storage::{Read, verify_digest};
use toml::Table;

const REGISTRARS: [&str; 3] = ["alpha", "beta", "gamma"];

pub fn actor(by: &str) -> Actor {
    match REGISTRARS.iter().position(|handle| *handle == by) {
        Some(n) => Actor::Registrar(RegistrarId(3 + n as u64)),
        None => operator(),
    }
}

fn handle(registrar: RegistrarId) -> &'static str {
    REGISTRARS[registrar.0 as usize - 3]
}

fn policy(profile: &Table) -> Policy {
    // the scenarios don't cover how long an authInfo is valid
    let mut policy = Policy { authinfo_days: 0, ..Policy::default() };
    for (key, value) in profile {
        assert!(policy.set(key, value.clone()), "{key} = {value}");
    }
    policy
}

pub struct LifecycleRunner<'s> {
    pub fixture: Fixture,
    pub id: &'s str,
    pub zone: DomainName,
    /// The first journal row that was not compared yet.
    unseen: JournalKey,
    /// The mails that were sent so far.
    pub mails: Vec<Mail>,
}

impl LifecycleRunner<'_> {
    fn settled(&self, text: &str) -> Option<Domain> {
        domain::find_effective(&self.fixture.view(), &name(text)).unwrap()
    }

    pub fn step(&mut self, step: &Step) {
        let location = format!("{}: {step}", self.id);
        self.fixture.set(step.at);
        let tick = |fixture: &Fixture| while fixture.tick(500).1 {};
        if !step.is("down") {
            tick(&self.fixture);
            self.fixture.copy_contacts();
        }
        if step.text("do").is_some() {
            assert_eq!(Some(self.execute(step)), step.number("code"), "code, {location}");
        }
        if step.is("down") {
            tick(&self.fixture);
        }
        self.fixture.copy_contacts();
        self.compare_events(step, &location);
        match step.text("host") {
            Some(host) => self.compare_host(step, host, &location),
            None => self.compare_domain(step, &location),
        }
        verify_digest(&self.fixture.view()).unwrap();
    }

    pub fn execute(&self, step: &Step) -> u16 {
        let by = actor(step.text("by").unwrap());
        if step.text("op") == Some("query") {
            let name = step.text("name").unwrap();
            let proof = self.proof(step);
            return match transfer::query(&self.fixture.view(), &by, name, &proof) {
                Ok(_) => 1000,
                Err(RuleError::Refused(no)) => no.code(),
                Err(stop) => panic!("{stop:?}"),
            };
        }
        self.run(&by, self.command(step))
    }

    /// Carries out a command, and returns its code in EPP.
    pub fn run(&self, by: &Actor, command: Command) -> u16 {
        match self.fixture.run(by, command) {
            Outcome::Done(Reply::ContactUpdatePending) => 1001,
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

    fn command(&self, step: &Step) -> Command {
        let name = step.text("name").unwrap().to_owned();
        let period = years(step.number("years").unwrap_or(1));
        match step.text("do").unwrap() {
            "create" => {
                let hosts = step.list("ns").unwrap_or_else(|| OUTSIDE.map(str::to_owned).into());
                let registrant = step.text("registrant").map(str::to_owned);
                let name_servers = domain::NameServers::Objects(hosts);
                let authinfo = strong();
                create(DomainCreate { period, name_servers, registrant, authinfo, ..domain(&name) })
            }
            "renew" => {
                let right = || self.settled(&name).unwrap().expiry.date();
                let from = step.text("from").map_or_else(right, str::to_owned);
                Command::DomainRenew(DomainRenew { name, from, period })
            }
            "update" => {
                let part = |statuses, hosts| DomainAddRem {
                    statuses: step.list(statuses).unwrap_or_default(),
                    hosts: domain::NameServers::Objects(step.list(hosts).unwrap_or_default()),
                    contacts: Vec::new(),
                };
                Command::DomainUpdate(Box::new(DomainUpdate {
                    name,
                    add: part("add", "add_ns"),
                    rem: part("rem", "rem_ns"),
                    registrant: step.text("registrant").map(str::to_owned),
                    authinfo: step.text("auth").map(|_| strong()),
                    secdns: None,
                    ..Default::default()
                }))
            }
            "delete" => Command::DomainDelete(DomainDelete { name, cltrid: Some("ABC-1".into()) }),
            "restore" => {
                let is_report = step.is("report");
                Command::DomainRestore(DomainRestore {
                    name,
                    op: if is_report { RestoreOp::Report } else { RestoreOp::Request },
                    report: is_report.then(report),
                    overrules_case: None,
                    change: step.is("changes").then(|| (CommandField::Status, "clientHold".to_owned())),
                })
            }
            "transfer" => Command::DomainTransfer(DomainTransfer {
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
            "move" => Command::DomainMove(DomainMove { name, to: step.text("to").unwrap().into() }),
            "host-create" => {
                let inside = name.ends_with(&format!(".{}", self.zone));
                create_host(&name, if inside { &["208.77.190.196"] } else { &[] })
            }
            "host-delete" => Command::HostDelete(HostDelete { name }),
            "host-rename" => {
                let new_name = step.text("to").map(str::to_owned);
                Command::HostUpdate(Box::new(HostUpdate { name, new_name, ..HostUpdate::default() }))
            }
            "contact-create" => create_contact(contact(&name)),
            "contact-update" => {
                let data = ContactData { email: "new@example.com".into(), ..contact_data() };
                update_contact(&self.fixture, &name, &data)
            }
            "contact-delete" => Command::ContactDelete(ContactDelete { handle: name }),
            other => panic!("{other}"),
        }
    }

    /// Compares everything that happened since the previous step with what the step lists.
    pub fn compare_events(&mut self, step: &Step, location: &str) {
        let mut polls = Vec::new();
        let mut charges = Vec::new();
        let mut refunds = Vec::new();
        let mut mails = Vec::new();
        let mut alerts = Vec::new();
        for item in self.fixture.view().range(&JOURNAL, self.unseen..) {
            let (key, row) = item.unwrap();
            self.unseen = (key.0, key.1 + 1);
            for event in row.events {
                match event {
                    Event::Charge(payment) => charges.push(paid(&payment)),
                    Event::Refund { payment, .. } => refunds.push(paid(&payment)),
                    Event::Notice { to, message: poll_message } => {
                        if let PollMessage::DomainDeleted { cltrid, .. } = &poll_message {
                            // A transport sends no clTRID, because the HTTP API has none.
                            assert_eq!(
                                cltrid.as_deref(),
                                self.fixture.transport.is_none().then_some("ABC-1")
                            );
                        }
                        polls.push(format!("{} {}", handle(to), element(&poll_message)));
                    }
                    Event::Mail(mail) => {
                        mails.push(self.words(&mail));
                        self.mails.push(*mail);
                    }
                    Event::StaffAlert(alert) => alerts.push(match *alert {
                        StaffAlert::SuspensionLimit { registrant, .. } => format!("{registrant} brake"),
                        StaffAlert::Locked { registrant, .. } => format!("{registrant} locked"),
                        StaffAlert::NoticesDropped { registrant } => format!("{registrant} dropped"),
                        StaffAlert::CaseDeadline { case, .. } | StaffAlert::CaseUnanswered { case } => {
                            format!("case {case}")
                        }
                        StaffAlert::MassChange { registrar, .. } => format!("{registrar} mass change"),
                        StaffAlert::FailuresBegun { .. } | StaffAlert::FailuresEnded { .. } => {
                            "doctor".to_owned()
                        }
                        StaffAlert::ProviderSilent { .. } => "service".to_owned(),
                        StaffAlert::DisclosureDeadline { name, due, .. } => {
                            let left = (due.0 - row.due.unwrap_or(row.at).0) / 3_600_000;
                            if left > 0 { format!("{name} {left}h") } else { format!("{name} late") }
                        }
                    }),
                    _ => {}
                }
            }
        }
        assert_eq!(sorted(polls), step.sorted("polls").unwrap_or_default(), "polls, {location}");
        assert_eq!(sorted(refunds), step.sorted("refunds").unwrap_or_default(), "refunds, {location}");
        assert_eq!(sorted(mails), step.sorted("mails").unwrap_or_default(), "mails, {location}");
        assert_eq!(sorted(alerts), step.sorted("alerts").unwrap_or_default(), "alerts, {location}");
        if let Some(expected) = step.sorted("charges") {
            assert_eq!(sorted(charges), expected, "charges, {location}");
        }
    }

    /// A mail in the scenarios' notation: whom each notice is about, and what it says.
    fn words(&self, mail: &Mail) -> String {
        let view = self.fixture.view();
        let mail_notice = |mail_notice: &MailNotice| {
            if let Some(words) = disclosure::words(&view, mail_notice) {
                return words;
            }
            format!(
                "{} {}",
                contact::handle_of(&view, mail_notice.contact).unwrap(),
                mail_notice.kind.as_str()
            )
        };
        mail.notices.iter().map(mail_notice).collect::<Vec<_>>().join("+")
    }

    pub fn compare_domain(&self, step: &Step, location: &str) {
        let view = self.fixture.view();
        let now = self.fixture.now();
        let text = step.text("see").or_else(|| step.text("name")).unwrap();
        if let Some(expected) = step.text("das") {
            assert_eq!(das(&view, text).unwrap().as_str(), expected, "das, {location}");
        }
        let facts = ["expiry", "sponsor", "registrant_is", "epp", "rgp", "zone"];
        if !facts.iter().any(|fact| step.has(fact)) {
            return;
        }
        let found = self.settled(text).unwrap_or_else(|| panic!("{text} is not there, {location}"));
        let policy = tld::by_name(&view, &self.zone).unwrap().unwrap().policy;
        let words = |words: Vec<&str>| sorted(words.into_iter().map(str::to_owned).collect());
        if let Some(expected) = step.text("expiry") {
            assert_eq!(Some(found.expiry), Timestamp::parse(expected), "expiry, {location}");
        }
        if let Some(expected) = step.text("sponsor") {
            assert_eq!(handle(found.sponsor), expected, "sponsor, {location}");
        }
        if let Some(expected) = step.text("registrant_is") {
            let registrant = contact::load_linked(&view, found.registrant.unwrap()).unwrap();
            assert_eq!(
                (registrant.handle.as_str(), registrant.sponsor),
                (expected, found.sponsor),
                "registrant, {location}"
            );
        }
        if let Some(expected) = step.sorted("epp") {
            let is_out = is_suspended(&view, &name(text), &found, &policy).unwrap();
            assert_eq!(words(found.status_names(&policy, now, is_out)), expected, "epp, {location}");
        }
        if let Some(expected) = step.sorted("rgp") {
            let rgp = found.rgp_statuses(now).into_iter().map(|status| status.name).collect();
            assert_eq!(words(rgp), expected, "rgp, {location}");
        }
        if step.has("zone") {
            let is_out = is_suspended(&view, &name(text), &found, &policy).unwrap();
            assert_eq!(found.delegation().is_some() && !is_out, step.is("zone"), "zone, {location}");
        }
    }

    fn compare_host(&self, step: &Step, text: &str, location: &str) {
        let view = self.fixture.view();
        let exists = host::by_name(&view, &name(text)).unwrap().is_some();
        assert_eq!(exists, step.is("exists"), "exists, {location}");
        if exists {
            let info = host::info::info(&view, text).unwrap();
            let linked = info.statuses.iter().any(|word| word == "linked");
            assert!(
                step.text("sponsor").is_none_or(|sponsor| info.sponsor == sponsor),
                "sponsor, {location}"
            );
            assert!(!step.has("linked") || linked == step.is("linked"), "linked, {location}");
        }
    }
}

fn paid(payment: &Payment) -> String {
    let what = match payment.service {
        BillableService::Create => "create",
        BillableService::Renew => "renew",
        BillableService::AutoRenew => "auto_renew",
        BillableService::Transfer => "transfer",
        BillableService::Restore => return format!("{} restore", handle(payment.registrar)),
    };
    format!("{} {what} {}", handle(payment.registrar), payment.years)
}

/// The element of a message and its operation, in the scenarios' notation.
fn element(poll_message: &PollMessage) -> String {
    let operation = match poll_message {
        PollMessage::DomainAutoRenewed { .. } => return "renData".into(),
        PollMessage::TransferRequested { transfer, .. } | PollMessage::TransferEnded { transfer, .. } => {
            return format!("trnData:{}", transfer.status.as_str());
        }
        PollMessage::DomainDeleted { .. } => {
            return "panData:1".into();
        }
        PollMessage::ContactChanged { done, .. } => return format!("panData:{}", u8::from(*done)),
        PollMessage::Registrant { event, .. } => return format!("verify:{}", event.as_str()),
        PollMessage::BalanceLow { .. } => "balance",
        PollMessage::DomainExpired { .. } => "expire",
        PollMessage::DomainAutoDeleted { .. } => "autoDelete",
        PollMessage::HostAutoPurged { .. } | PollMessage::DomainAutoPurged { .. } => "autoPurge",
        PollMessage::NameServerLost { .. }
        | PollMessage::HostRenamed { .. }
        | PollMessage::DomainClassChanged { .. }
        | PollMessage::DsChanged { .. }
        | PollMessage::RegistryLock { .. }
        | PollMessage::ContactsCopied { .. } => "update",
        PollMessage::ContactOperated { .. }
        | PollMessage::ContactAutoPurged { .. }
        | PollMessage::Application(_)
        | PollMessage::DomainCreateDecided { .. }
        | PollMessage::RegistrarMoved { .. }
        | PollMessage::Case { .. }
        | PollMessage::PricesChange { .. }
        | PollMessage::Maintenance { .. }
        | PollMessage::Notice { .. }
        | PollMessage::TldPaused { .. }
        | PollMessage::RemovalsWithheld { .. }
        | PollMessage::DomainExpiredInZone { .. }
        | PollMessage::AuthInfoIssued { .. }
        | PollMessage::DnssecProblem { .. }
        | PollMessage::WebhookDisabled { .. }
        | PollMessage::CredentialChanged { .. }
        | PollMessage::FeeThresholdLowered { .. } => {
            return "text".into();
        }
        PollMessage::DomainOperated { operation, .. } | PollMessage::HostOperated { operation, .. } => {
            match operation {
                OperatorAction::Create => "create",
                OperatorAction::Update => "update",
                OperatorAction::Renew => "renew",
                OperatorAction::Delete { .. } => "delete",
                OperatorAction::Restore { .. } => "restore",
            }
        }
    };
    format!("infData:{operation}")
}

/// The external hosts that exist in every scenario.
const OUTSIDE: [&str; 2] = ["ns1.dns.icann", "ns2.dns.icann"];

/// Prepares a scenario: its TLD and the external hosts.
pub fn begin(fixture: Fixture, scenario: &Scenario) -> LifecycleRunner<'_> {
    let zone = name(&scenario.profile);
    let policy = policy(&scenario.policy);
    let create = TldCreate { name: zone.to_string(), roid_suffix: "ZONE".into(), policy };
    fixture.operate(create_tld(create));
    OUTSIDE.iter().for_each(|host| drop(fixture.done(&GAMMA, create_host(host, &[]))));
    let unseen = (fixture.view().header().index + 1, 0);
    LifecycleRunner { fixture, id: &scenario.id, zone, unseen, mails: Vec::new() }
}
