//! Thirteen months of registrars' commands, so that the first domains have expired and were renewed.
//!
//! The clock moves in steps of a day, or of several days where no chart shows single days. The commands of one step
//! don't depend on each other and are submitted together. What must come after one of them waits for the next step.
//!
//! The random choices depend on today's weekday, because weekends have fewer registrations, but not on the date. So there
//! are only seven histories of domains, and the tests can be run on all of them.

use super::{
    Seeder, bank_statements, commands, fake_names, query_counts,
    setup::{self, REGISTRARS},
};
use crate::{jobs::JobError, registry_clock};
use command_log::{CommandLog, CommandRecord};
use futures_util::future::join_all;
use job::JobProgress;
use registry::{
    Actor, Backend, Command, DAY_MS, DomainName, Outcome, Reply, Timestamp,
    audit::daily_usage_counts::{self, DayKey, Usage, UsageCount},
    billing::{self, ExchangeRates, PaymentReference},
    domain::{self, Domain, DomainDelete, DomainRenew, DomainTransfer, DomainUpdate, TransferOp},
    engine::scheduler,
    types::{
        authinfo::{AuthProof, NewAuthInfo},
        time,
    },
};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::{Duration, Instant},
};

/// The last days have a step each.
const DAILY_DAYS: i64 = 90;
const EARLIER_STEP_DAYS: i64 = 5;
/// The commands of the last days are in the command log.
const LOGGED_DAYS: i64 = 7;
/// Risky domains of the last days are still waiting for their registrants, or suspended.
const RISKY_DAYS: i64 = 45;
/// Indexes into [`REGISTRARS`], each as often as its share of the market.
const MARKET: [usize; 13] = [0, 1, 0, 2, 1, 0, 3, 0, 1, 2, 0, 4, 3];
/// How many days each of the [`REGISTRARS`] takes to pay an invoice. Only the smallest is late. These are not random,
/// because a random choice at the end of a month would make all later ones depend on the date.
const PAYMENT_DAYS: [i64; REGISTRARS.len()] = [4, 8, 12, 6, 50];

/// A command of the registrar with this index.
type Order = (usize, Command);

struct History<'s> {
    seeder: &'s Seeder<'s>,
    actors: Vec<Actor>,
    /// Where the history ends.
    present: Timestamp,
    /// How many labels are used.
    labels: usize,
    /// The domains in `demo` that were ordered before this step.
    domains: Vec<String>,
    /// The state of the generator that chooses among them.
    random: u64,
    /// The domains that have a command in this step already.
    busy: BTreeSet<String>,
    next_step: Vec<Order>,
    /// Domains that have got an authInfo, each with the gaining registrar and the proof.
    transfers: Vec<(String, usize, AuthProof)>,
    /// Each with the time at which it arrives.
    payments: Vec<(Timestamp, bank_statements::Payment)>,
    usage: BTreeMap<DayKey, Usage>,
    records: Vec<CommandRecord>,
}

/// Plays the history up to the present.
pub async fn play(
    seeder: &Seeder<'_>,
    log: Option<&CommandLog>,
    progress: &JobProgress,
) -> Result<(), JobError> {
    let mut history = History {
        seeder,
        actors: setup::create(seeder).await?,
        present: registry_clock::now(),
        labels: 0,
        domains: Vec::new(),
        random: 1,
        busy: BTreeSet::new(),
        next_step: Vec::new(),
        transfers: Vec::new(),
        payments: Vec::new(),
        usage: BTreeMap::new(),
        records: Vec::new(),
    };

    let present = history.present;
    let mut days_ago = registry_clock::HISTORY_DAYS;
    while days_ago > 0 {
        let days = if days_ago > DAILY_DAYS { EARLIER_STEP_DAYS } else { 1 };
        days_ago -= days;
        registry_clock::advance_past(present.plus_ms(-days_ago * DAY_MS));
        history.step(days_ago, days).await?;
        progress.report();
    }

    registry_clock::return_to_present();
    history.finish(log).await
}

impl History<'_> {
    async fn step(&mut self, days_ago: i64, days: i64) -> Result<(), JobError> {
        let seeder = self.seeder;
        let known = self.domains.len();
        let now = seeder.jobs.cluster.now();

        // The first tick also brings state time, which the billing goes by, to this day.
        let tick = Command::Tick { limit: scheduler::TICK_MAX };
        while let Reply::Ticked { more: true, .. } = seeder.execute(tick.clone(), Actor::System).await? {}
        self.bill(now).await?;
        if days_ago % EARLIER_STEP_DAYS == 0 {
            query_counts::count(seeder, now, known).await?;
        }

        let mut orders = std::mem::take(&mut self.next_step);
        self.busy = self.transfers.iter().map(|(name, ..)| name.clone()).collect();
        self.request_transfers(&mut orders);
        for day in days_ago..days_ago + days {
            self.register(now.plus_ms((days_ago - day) * DAY_MS), day, &mut orders)?;
            self.manage(known, day, &mut orders)?;
        }

        // Only the deliberately invalid command that is added after this may be refused.
        let must_succeed = orders.len();
        if days_ago < DAILY_DAYS {
            orders.push(self.mistake(known, days_ago));
        }

        let results = join_all(orders.iter().map(|(registrar, command)| {
            let actor = self.actors[*registrar].clone();
            let svtrid = seeder.jobs.svtrids.next();
            async move {
                let started = Instant::now();
                let outcome = seeder.jobs.cluster.submit(command.clone(), actor, svtrid).await?;
                Ok::<_, JobError>((outcome, svtrid.to_string(), started.elapsed()))
            }
        }))
        .await;

        for (index, (order, result)) in orders.iter().zip(results).enumerate() {
            match result? {
                (Outcome::Refused(refusal), ..) if index < must_succeed => {
                    let subject = format!("{} {}", order.1.name(), order.1.object());
                    return Err(JobError::Refused(Box::new(refusal)).context(subject));
                }
                (outcome, svtrid, elapsed) => self.record(order, outcome, svtrid, elapsed, now, days_ago)?,
            }
        }
        Ok(())
    }

    fn below(&mut self, limit: usize) -> usize {
        self.random =
            self.random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.random >> 33) as usize % limit
    }

    /// New domains of one day: more as time goes on, and fewer on weekends.
    fn register(&mut self, at: Timestamp, days_ago: i64, orders: &mut Vec<Order>) -> Result<(), JobError> {
        // 1 January 1970 was a Thursday
        let is_weekend = (time::day_of(at) + 3) % 7 > 4;
        let growth = ((registry_clock::HISTORY_DAYS - days_ago) / 100) as usize;

        for _ in 0..if is_weekend { 1 + self.below(3) } else { 5 + growth + self.below(5) } {
            self.labels += 1;
            let label = fake_names::label(self.labels);
            let registrar = MARKET[self.below(MARKET.len())];
            if self.below(8) == 0 {
                self.register_in_town(&label, registrar, orders)?;
                continue;
            }
            let name = format!("{label}.demo");
            let hosts = setup::name_servers(REGISTRARS[registrar].0);
            orders.push((registrar, commands::domain(name.clone(), hosts, None, None)));
            self.domains.push(name);
        }

        if (1..RISKY_DAYS).contains(&days_ago) && days_ago % 4 == 1 {
            self.labels += 1;
            self.register_in_town(
                &fake_names::risky_label(days_ago as usize),
                days_ago as usize % 3,
                orders,
            )?;
        }
        Ok(())
    }

    fn register_in_town(
        &mut self,
        label: &str,
        registrar: usize,
        orders: &mut Vec<Order>,
    ) -> Result<(), JobError> {
        let handle = format!("C{:05}", self.labels);
        let data =
            commands::contact_data(&fake_names::registrant(self.labels), &format!("owner@{label}.example"));
        orders.push((registrar, commands::contact(self.seeder, &handle, &data, None)?));
        let hosts = setup::name_servers(REGISTRARS[registrar].0);
        self.next_step
            .push((registrar, commands::domain(format!("{label}.town"), hosts, Some(&handle), None)));
        Ok(())
    }

    /// What registrars do on one day with the first `known` domains.
    fn manage(&mut self, known: usize, days_ago: i64, orders: &mut Vec<Order>) -> Result<(), JobError> {
        if days_ago % 2 == 0
            && let Some((name, sponsor, domain)) = self.choose(known, |_| true)?
        {
            let renew = DomainRenew { name, from: domain.expiry.date(), period: None };
            orders.push((sponsor, Command::DomainRenew(renew)));
        }
        // The alarm of `--incident` would count a deletion by the main registrar in the last hour.
        if days_ago % 3 == 0
            && let Some((name, sponsor, _)) = self.choose(known, |sponsor| days_ago > 0 || sponsor != 0)?
        {
            orders.push((sponsor, Command::DomainDelete(DomainDelete { name, cltrid: None })));
        }
        // The main registrar loses and gains in turn, so that its portal shows both directions.
        let is_losing = days_ago % 2 == 0;
        if (days_ago < LOGGED_DAYS || days_ago % 5 == 0)
            && let Some((name, sponsor, _)) = self.choose(known, |sponsor| (sponsor == 0) == is_losing)?
        {
            let secret = format!("Aa-{:032x}", random::u128());
            let authinfo = NewAuthInfo::new(self.seeder.keys(), random::bytes(), &secret)?;
            let gaining = if is_losing { 1 + self.below(REGISTRARS.len() - 1) } else { 0 };
            let proof = authinfo.stored.map_or(AuthProof::Missing, AuthProof::Matches);
            self.transfers.push((name.clone(), gaining, proof));
            let update = DomainUpdate { name, authinfo: Some(authinfo), ..DomainUpdate::default() };
            orders.push((sponsor, Command::DomainUpdate(Box::new(update))));
        }

        Ok(())
    }

    /// A command that the registry refuses: the name is taken or reserved, or the authInfo is wrong.
    fn mistake(&mut self, known: usize, days_ago: i64) -> Order {
        let index = self.below(known);
        let name = self.domains[index].clone();
        let command = match days_ago % 3 {
            0 => commands::domain(name, Vec::new(), None, None),
            1 => commands::domain("police.demo".into(), Vec::new(), None, None),
            _ => transfer_request(name, AuthProof::Wrong),
        };
        (days_ago as usize % 2, command)
    }

    /// A registered domain that is not being deleted or transferred, with the index of its sponsor.
    fn choose(
        &mut self,
        known: usize,
        is_wanted: impl Fn(usize) -> bool,
    ) -> Result<Option<(String, usize, Domain)>, JobError> {
        for _ in 0..known.min(30) {
            let index = self.below(known);
            let Ok(name) = DomainName::parse(&self.domains[index]) else { continue };
            let Some(domain) = domain::by_name(&self.seeder.view(), &name)? else { continue };
            let sponsor = self.actors.iter().position(|actor| actor.registrar() == Some(domain.sponsor));
            let is_idle = !domain.stage.is_deleted() && domain.pending_transfer().is_none();
            if let Some(sponsor) = sponsor.filter(|sponsor| is_idle && is_wanted(*sponsor))
                && self.busy.insert(name.to_string())
            {
                return Ok(Some((name.to_string(), sponsor, domain)));
            }
        }
        Ok(None)
    }

    /// Nobody answers them, so they complete after the TLD's five days, and the last ones are still pending.
    fn request_transfers(&mut self, orders: &mut Vec<Order>) {
        let requests = self.transfers.drain(..);
        orders.extend(requests.map(|(name, gaining, proof)| (gaining, transfer_request(name, proof))));
    }

    /// Closes the months that are over, and records the payments of earlier invoices.
    async fn bill(&mut self, now: Timestamp) -> Result<(), JobError> {
        let seeder = self.seeder;
        let arrived: Vec<_> = self.payments.extract_if(.., |(at, _)| *at <= now).collect();
        bank_statements::import(seeder, now, arrived.into_iter().map(|(_, payment)| payment).collect())
            .await?;

        let Some(month) = billing::next_to_close(&seeder.view())? else { return Ok(()) };
        let closings = billing::prepare_month_end(&seeder.view(), month, &ExchangeRates::new())?;
        for closing in closings {
            let reply = seeder.execute(Command::MonthClose(Box::new(closing)), Actor::System).await?;
            let Reply::Invoiced { numbers } = reply else { continue };
            for number in numbers {
                let invoice = billing::invoice(&seeder.view(), number)?;
                let Some(invoice) = invoice.filter(|invoice| invoice.payable > 0) else { continue };
                let buyer = REGISTRARS.iter().position(|(handle, _)| invoice.buyer.handle == *handle);
                let Some(buyer) = buyer else { continue };

                // The second smallest registrar forgets the reference of its last invoice.
                let is_last = now.plus_ms(31 * DAY_MS) >= self.present;
                let (days, text) = if is_last && buyer == 3 {
                    (0, "Domains".to_owned())
                } else {
                    (PAYMENT_DAYS[buyer], PaymentReference::Invoice(number).printed())
                };
                self.payments.push((now.plus_ms(days * DAY_MS), (invoice.payable, invoice.buyer.name, text)));
            }
        }
        Ok(())
    }

    /// Counts a command as an EPP server would, and keeps the recent ones for the command log.
    fn record(
        &mut self,
        order: &Order,
        outcome: Outcome,
        svtrid: String,
        elapsed: Duration,
        now: Timestamp,
        days_ago: i64,
    ) -> Result<(), JobError> {
        let (registrar, command) = order;
        let (code, refusal, reason) = match outcome {
            Outcome::Done(_) => {
                let is_pending = matches!(command, Command::DomainTransfer(_) | Command::DomainDelete(_));
                (1000 + u16::from(is_pending), String::new(), String::new())
            }
            Outcome::Refused(refusal) => (refusal.code(), refusal.reason().into(), refusal.to_string()),
            other => return Err(JobError::from(other).context(command.object())),
        };

        let Some(registrar) = self.actors[*registrar].registrar() else { return Ok(()) };
        let day = self.usage.entry((registrar.0, time::day_of(now))).or_default();
        day.commands += 1;
        day.refused += u64::from(!refusal.is_empty());

        if days_ago < LOGGED_DAYS {
            self.records.push(CommandRecord {
                at: now.0,
                node: self.seeder.jobs.cluster.id(),
                svtrid,
                registrar: registrar.0,
                verb: command.name().replace('_', ":"),
                object: command.object(),
                code,
                refusal,
                reason,
                ms: elapsed.as_millis() as u64,
                ..CommandRecord::default()
            });
        }
        Ok(())
    }

    /// Fills the charts and the command log.
    async fn finish(self, log: Option<&CommandLog>) -> Result<(), JobError> {
        let History { seeder, usage, records, .. } = self;
        let count = |count| seeder.execute(Command::UsageCount(Box::new(count)), Actor::System);
        count(UsageCount::of_days(None, usage)).await?;
        loop {
            let Some(counted) = daily_usage_counts::count(&seeder.view())? else { break };
            count(counted).await?;
        }
        let Some(log) = log else { return Ok(()) };
        super::refused_logins::append(seeder, log)?;
        records.into_iter().for_each(|record| log.append(record));
        // The log counts its records for the job `usage`, but these are in the charts already.
        log.take_counts();
        Ok(())
    }
}

fn transfer_request(name: String, proof: AuthProof) -> Command {
    Command::DomainTransfer(DomainTransfer { name, op: TransferOp::Request, period: None, proof })
}
