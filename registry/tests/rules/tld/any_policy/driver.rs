//! Turns actions into commands.

use super::{
    actions::Action,
    observation::{NAMES, Observation, Stage, TLD},
};
use crate::{
    cases::{close, new_case, open_case, people, request_lock, respond},
    domain::expiry::run_until,
    fixture::*,
    idn_variants::upload_table,
    import::objects::{batch, begin, domain_of, end, imported_domain},
    refusals::domain_lifecycle::{delete, renew, restore, statuses, transfer, valid_proof},
};
use registry::{
    Actor, Command, Outcome, Reply, Timestamp,
    audit::selection::{ChangeSelection, ChangeType},
    billing::{
        Currency, Decimal, FeeLimit, PurchaseTerms,
        pricing::fee_check::{FeeClient, FeeCommand, FeeQuery, check_fees},
    },
    bulk::{BulkRunner, BulkStart, BulkWork},
    domain::{DomainCreate, DomainDecide, RestoreOp, TransferOp},
    engine::feature_level::NEWEST,
    import::{ImportItem, ImportedDomain, ImportedRgpStatus, ImportedTransfer, Provenance},
    registry_lock::{self, NewLockChange},
    tld::{Policy, PolicySet, TldPause},
};
use storage::Read;

const HOST: &str = "ns.dns.invalid";

pub struct Driver {
    pub fixture: Fixture,
    pub level: u8,
    /// What a fee check said right before the last action, in cents.
    pub quote: Option<i64>,
    open_cases: Vec<u64>,
}

fn staff() -> Actor {
    operator().with_reason("ticket 4")
}

fn euro() -> Currency {
    Currency::parse("EUR").unwrap()
}

fn handle(registrar: &Actor) -> &'static str {
    if *registrar == ALPHA { "alpha" } else { "beta" }
}

impl Driver {
    pub fn new(level: u8, policy: &Policy, now: Timestamp) -> Driver {
        let fixture = Fixture::at_level(level);
        fixture.set(now);
        for registrar in ["alpha", "beta"] {
            fixture.operate(set_account(registrar, euro(), Some(10_000_000)));
        }
        fixture.operate(upload_table("de").1);
        fixture.done(&staff(), policy_change(&fixture, policy));
        fixture.done(&GAMMA, create_host(HOST, &[]));
        Driver { fixture, level, quote: None, open_cases: Vec::new() }
    }

    /// `deleted` is the name before its sponsor deleted it. `None`: the action makes no sense in this state.
    pub fn run(
        &mut self,
        action: &Action,
        text: &str,
        seen: &Observation,
        deleted: Option<&Observation>,
    ) -> Option<Outcome> {
        self.quote = None;
        let sponsor = seen.sponsor();
        let other = if sponsor == ALPHA { BETA } else { ALPHA };
        let fixture = &self.fixture;
        Some(match action {
            Action::Wait(until) => {
                run_until(fixture, *until);
                Outcome::Done(Reply::Ok)
            }
            Action::Create => {
                let new = DomainCreate { name_servers: name_servers(&[HOST]), ..domain(text) };
                self.buy(&sponsor, text, FeeCommand::Create, create(new))
            }
            Action::Renew => {
                self.buy(&sponsor, text, FeeCommand::Renew, renew(text, &seen.expiry().date(), 1))
            }
            Action::Delete => {
                // The registrant takes a code along, for a transfer in the redemption period.
                fixture.run(&sponsor, edit_domain(text, |it| it.authinfo = Some(strong())));
                self.buy(&sponsor, text, FeeCommand::Delete, delete(text))
            }
            Action::Restore(op) => self.buy(&sponsor, text, FeeCommand::Restore, restore(text, *op)),
            Action::Transfer(TransferOp::Request) => {
                fixture.run(&sponsor, edit_domain(text, |it| it.authinfo = Some(strong())));
                self.buy(&other, text, FeeCommand::Transfer, request_transfer(text))
            }
            Action::Transfer(op) => {
                let by = if *op == TransferOp::Cancel { other } else { sponsor };
                fixture.run(&by, transfer(text, *op, valid_proof(), None))
            }
            Action::Toggle(status) => {
                let by = if status.is_client_status() { sponsor } else { staff() };
                let words = [status.as_str()];
                let update =
                    if seen.has(*status) { statuses(text, &[], &words) } else { statuses(text, &words, &[]) };
                fixture.run(&by, update)
            }
            Action::ApproveCreate => {
                let decision = DomainDecide { name: text.into(), approve: true, id: None };
                fixture.run(&staff(), Command::DomainDecide(decision))
            }
            Action::OpenCase(category, measure) => {
                let outcome =
                    fixture.run(&staff(), open_case(new_case(*category, &[text], Some(measure.clone()))));
                if let Outcome::Done(Reply::CaseOpened { number }) = &outcome {
                    self.open_cases.push(*number);
                }
                outcome
            }
            Action::CloseCase => fixture.run(&staff(), close(self.open_cases.pop()?)),
            Action::RegistryLock => match registry_lock::by_name(&fixture.view(), &name(text)).unwrap() {
                Some(_) => self.change_lock(text, NewLockChange::Remove),
                None => self.change_lock(text, NewLockChange::Lock(people(1))),
            },
            Action::Unlock => self.change_lock(text, NewLockChange::Unlock { minutes: 30 }),
            Action::StaffDelete => fixture.run(&staff(), delete(text)),
            Action::StaffRestore => {
                let terms = PurchaseTerms { waives_fee: true, ..PurchaseTerms::default() };
                fixture.run(&staff(), restore(text, RestoreOp::Report).with_terms(terms))
            }
            Action::Move => fixture.run(&staff(), move_domain(text, handle(&other))),
            Action::Undo => self.undo(text, deleted?),
            Action::Pause(days) => {
                let pause =
                    TldPause { name: TLD.into(), until: seen.at.plus_days(*days), inner: Default::default() };
                fixture.run(&staff(), Command::TldPause(pause))
            }
            Action::SetPolicy(policy) => fixture.run(&staff(), policy_change(fixture, policy)),
            Action::ExportAndImport => self.move_to_new_registry(&seen.tld.policy)?,
            Action::Upgrade => {
                self.level = NEWEST;
                fixture.run(&staff(), raise_level(NEWEST))
            }
        })
    }

    /// Checks the fee, and states it.
    fn buy(&mut self, by: &Actor, text: &str, kind: FeeCommand, command: Command) -> Outcome {
        let client = FeeClient { registrar: by.registrar().unwrap(), currency: None, token: None };
        let query = FeeQuery { command: kind, period: None, phase: None };
        let fees = check_fees(&self.fixture.view(), &client, text, &[query]).unwrap();
        let units: i64 = fees.fees.iter().flat_map(|fee| &fee.lines).map(|line| line.units).sum();
        self.quote = Some(units);

        let amount = Decimal::parse(&euro().format_amount(units.max(0))).unwrap();
        let terms =
            PurchaseTerms { fee: Some(FeeLimit { amount, currency: None }), ..PurchaseTerms::default() };
        self.fixture.run(by, command.with_terms(terms))
    }

    fn change_lock(&self, text: &str, change: NewLockChange) -> Outcome {
        match self.fixture.run(&staff(), request_lock(text, change)) {
            Outcome::Done(_) => self.fixture.run(&Actor::System, respond(&self.fixture, text, 0, true)),
            other => other,
        }
    }

    fn undo(&self, text: &str, deleted: &Observation) -> Outcome {
        let fixture = &self.fixture;
        let selection = ChangeSelection {
            registrar: deleted.sponsor().registrar(),
            since: Some(deleted.at),
            kinds: vec![ChangeType::Delete],
            ..ChangeSelection::default()
        };
        let view = fixture.view();
        let order = BulkStart {
            waives_fees: true,
            reason: "a mistake".into(),
            excluded_names: NAMES.into_iter().filter(|other| *other != text).map(String::from).collect(),
            is_converging: self.level >= 6,
            repeats_undone: self.level >= 7,
            ..BulkStart::new(BulkWork::Undo { selection, excluded: Vec::new() }, view.header().index)
        };

        let outcome = fixture.run(&staff(), Command::BulkStart(Box::new(order)));
        if let Outcome::Done(Reply::BulkStarted { number }) = &outcome {
            let mut runner = BulkRunner::new(&fixture.view(), *number).unwrap();
            while let Some(step) = runner.next_step(&fixture.view(), &keys(), || [9; 12]).unwrap() {
                fixture.done(&Actor::System, Command::BulkStep(Box::new(step)));
            }
        }
        outcome
    }

    fn move_to_new_registry(&mut self, policy: &Policy) -> Option<Outcome> {
        let seen = NAMES.map(|text| Observation::new(&self.fixture, text));
        if seen.iter().any(|it| it.stage == Stage::PendingCreate) {
            return None;
        }
        let items =
            NAMES.iter().zip(&seen).filter_map(|(text, seen)| export(text, seen, self.level)).collect();

        *self = Driver::new(self.level, policy, self.fixture.now());
        self.fixture.operate(begin(&[TLD]));
        assert_eq!(
            self.fixture.operate(batch(0, items)),
            Reply::ImportBatch { refused: Vec::new(), next: 1 }
        );
        Some(self.fixture.run(&operator(), end(1)))
    }
}

fn policy_change(fixture: &Fixture, policy: &Policy) -> Command {
    Command::PolicySet(Box::new(PolicySet {
        tld: TLD.into(),
        revision: fixture.stored_tld(TLD).row,
        policy: policy.clone(),
        checked_at: Some(fixture.view().header().index),
    }))
}

/// What the files of an export say about a domain. They have dates only for the periods of RFC 3915.
fn export(text: &str, seen: &Observation, level: u8) -> Option<ImportItem> {
    let domain = seen.domain.as_ref()?;
    let mut rgp = Vec::from_iter(domain.open_graces(seen.at).map(|grace| ImportedRgpStatus::Grace {
        service: grace.service,
        until: Some(grace.until),
        years: Some(grace.years),
    }));
    let until = Some(seen.until);
    match seen.stage {
        Stage::PendingRestore => rgp.push(ImportedRgpStatus::PendingRestore { until }),
        Stage::Redemption => rgp.push(ImportedRgpStatus::Redemption { until }),
        Stage::PendingDelete => rgp.push(ImportedRgpStatus::PendingDelete { until }),
        _ => {}
    }

    let transfer = seen.transfer.clone().map(|it| ImportedTransfer {
        status: it.info.status,
        gaining: it.info.gaining,
        requested: it.info.requested,
        acting: it.info.losing,
        action: it.info.action,
        expiry: it.info.expiry,
    });
    let provenance = Provenance {
        sponsor: handle(&seen.sponsor()).into(),
        created: Some(domain.created),
        updated: domain.updated,
        transferred: domain.transferred,
        transfer,
        statuses: domain.statuses.iter().collect(),
        ..Provenance::default()
    };
    let name_servers = name_servers(&[HOST]);
    let is_on_hold = (level >= 7).then_some(seen.stage == Stage::OnHold);
    Some(domain_of(ImportedDomain {
        provenance,
        expiry: domain.expiry,
        name_servers,
        rgp,
        is_on_hold,
        ..imported_domain(text)
    }))
}
