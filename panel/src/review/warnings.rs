//! What a review says of domains: which stop working, which others depend on them, what is lost for good, and what
//! restores would cost. It also says if the change's mail would wait.

use super::effect_cards::format_amounts;
use crate::{
    components::{Alert, Block, Line, Severity},
    i18n::format_count,
    mail_delay,
    page_error::PageError,
    pages,
    request_context::RequestContext,
};
use registry::{
    Command, DomainName, Outcome, Timestamp,
    audit::history::{CommandPreview, DomainLoss, PreviewDraft},
    billing::{
        Currency, LedgerEntryKind,
        pricing::fee_check::{self, FeeClient, FeeCommand, FeeQuery},
    },
    domain::{self, DomainUpdate},
    host,
    restriction::{self, Cause},
    tld::{self, NameLocation},
    types::idn,
};
use std::collections::{BTreeMap, BTreeSet};

/// How many names a warning lists.
const LISTED_MAX: usize = 10;

#[derive(Default)]
struct Consequences<'p> {
    stopped: Vec<&'p str>,
    purged: Vec<&'p str>,
    lost: Vec<&'p str>,
    restorable: Vec<&'p str>,
    /// Restorable domains whose refunded years are taken back.
    shortened: Vec<&'p str>,
    /// How many signed domains get other name servers, and keep their DS records.
    signed: usize,
    /// The earliest end of a redemption period.
    restore_until: Option<Timestamp>,
    restore_fees: BTreeMap<Currency, i64>,
}

/// The warnings for some commands together.
pub fn alerts<'p>(
    ctx: &RequestContext,
    previews: impl IntoIterator<Item = &'p CommandPreview>,
) -> Result<Vec<Block>, PageError> {
    let previews: Vec<&CommandPreview> = previews.into_iter().collect();
    let sends_mail = previews.iter().any(|preview| preview.sends_mail);
    let delay = mail_delay::alert(ctx)?.filter(|_| sends_mail);

    let mut found = Consequences::default();
    for (name, loss) in previews.into_iter().flat_map(|preview| &preview.losses) {
        match loss {
            DomainLoss::Delegation => found.stopped.push(name.as_str()),
            DomainLoss::Purged => found.purged.push(name.as_str()),
            DomainLoss::Final => found.lost.push(name.as_str()),
            DomainLoss::Years => found.shortened.push(name.as_str()),
            DomainLoss::Validation => found.signed += 1,
            DomainLoss::Restorable(until) => found.add_restorable(ctx, name, *until)?,
        }
    }

    let dependents = dependents_alerts(ctx, [&found.stopped, &found.purged, &found.lost, &found.restorable])?;
    Ok(dependents.into_iter().chain(found.into_alerts(ctx)).chain(delay.map(Block::Alert)).collect())
}

/// Warns of what stays as it is: statuses that staff remove but that have another cause, and registered names that are
/// reserved. Also warns of reservations that are replaced.
pub fn remaining<'c>(
    ctx: &RequestContext,
    commands: impl IntoIterator<Item = &'c Command>,
) -> Result<Vec<Block>, PageError> {
    if !ctx.is_staff() {
        return Ok(Vec::new());
    }
    let mut texts = Vec::new();
    let mut names = Vec::new();
    for command in commands {
        match &*command.unwrapped() {
            Command::DomainUpdate(update) if texts.len() < LISTED_MAX => {
                texts.extend(still_restricted(ctx, update)?);
            }
            Command::ReserveLabel(it) => names.push(format!("{}.{}", it.label, it.tld)),
            Command::LabelBatch(it) if it.note.is_some() => {
                names.extend(it.labels.iter().map(|label| format!("{label}.{}", it.tld)));
            }
            _ => {}
        }
    }

    let mut registered = Vec::new();
    let mut listed = Vec::new();
    for text in &names {
        let Ok(name) = DomainName::parse(text) else { continue };
        if domain::by_name(&ctx.view, &name)?.is_some() {
            registered.push(text.as_str());
        }
        if let NameLocation::Registrable { tld, .. } = tld::locate(&ctx.view, &name)?
            && tld::label_entry_by_id(&ctx.view, tld.id, name.label())?.is_some_and(|it| it.kind.is_some())
        {
            listed.push(text.as_str());
        }
    }
    for (id, names) in [("review-stays-registered", registered), ("review-reservation-replaced", listed)] {
        if !names.is_empty() {
            texts.push(ctx.t_args(id, &[("names", list(ctx, &names, names.len()).into())]));
        }
    }
    Ok(texts.into_iter().map(|text| Alert::new(Severity::Warn, text).into()).collect())
}

fn still_restricted(ctx: &RequestContext, update: &DomainUpdate) -> Result<Option<String>, PageError> {
    let name = DomainName::parse(&update.name).ok().filter(|_| !update.rem.statuses.is_empty());
    let Some(name) = name else { return Ok(None) };
    let now = ctx.panel.services.backend.now();
    let mut draft = PreviewDraft::new(&ctx.view, now);
    let by = ctx.current_user()?.user.actor("a review");
    let preview = draft.preview_approved(&by, &Command::DomainUpdate(Box::new(update.clone())))?;

    let after = draft.state();
    let domain = domain::by_name(after, &name)?.filter(|_| matches!(preview.outcome, Outcome::Done(_)));
    let (Some(domain), NameLocation::Registrable { tld, .. }) = (domain, tld::locate(after, &name)?) else {
        return Ok(None);
    };
    let causes = restriction::causes(after, &name, &domain, &tld.policy, now)?.into_iter();
    let lasting =
        causes.filter(|(_, cause)| *cause != Cause::TransferPolicy).map(|(status, _)| status.as_str());
    let kept: BTreeSet<&str> =
        lasting.filter(|status| update.rem.statuses.iter().any(|it| it == status)).collect();

    let args = [
        ("statuses", Vec::from_iter(kept.clone()).join(", ").into()),
        ("name", pages::domain::unicode(&name).into()),
    ];
    Ok((!kept.is_empty()).then(|| ctx.t_args("review-still-restricted", &args)))
}

/// One warning for each of the domains with the most dependents.
fn dependents_alerts(ctx: &RequestContext, lists: [&Vec<&str>; 4]) -> Result<Vec<Block>, PageError> {
    let names: Vec<DomainName> =
        lists.into_iter().flatten().filter_map(|it| DomainName::parse(it).ok()).collect();
    let all = host::with_dependents(&ctx.view, &names)?;

    let mut texts = Vec::new();
    for (name, dependents) in all.iter().take(LISTED_MAX) {
        let args = [
            ("name", pages::domain::unicode(name).into()),
            ("count", pages::domain::dependents::count(*dependents).into()),
        ];
        texts.push(ctx.t_args("review-dependents", &args));
    }
    if all.len() > LISTED_MAX {
        texts.push(ctx.t_args("review-more-dependents", &[("n", (all.len() - LISTED_MAX).into())]));
    }
    Ok(texts.into_iter().map(|text| Alert::new(Severity::Warn, text).into()).collect())
}

impl<'p> Consequences<'p> {
    fn add_restorable(
        &mut self,
        ctx: &RequestContext,
        name: &'p DomainName,
        until: Timestamp,
    ) -> Result<(), PageError> {
        self.restorable.push(name.as_str());
        self.restore_until = Some(self.restore_until.map_or(until, |earlier| earlier.min(until)));

        let Some(domain) = domain::by_name(&ctx.view, name)? else { return Ok(()) };
        let client = FeeClient { registrar: domain.sponsor, currency: None, token: None };
        let query = FeeQuery { command: FeeCommand::Restore, period: None, phase: None };
        let prices = fee_check::check_fees(&ctx.view, &client, name.as_str(), &[query])?;
        let mut lines = prices.fees.iter().flat_map(|fee| &fee.lines);
        let fee = lines.find(|line| line.kind == LedgerEntryKind::Restore);
        if let Some((currency, fee)) = prices.currency.zip(fee) {
            *self.restore_fees.entry(currency).or_default() += fee.units;
        }
        Ok(())
    }

    fn into_alerts(self, ctx: &RequestContext) -> Vec<Block> {
        let mut alerts: Vec<Block> = Vec::new();
        for (id, names) in [
            ("review-stops-working", &self.stopped),
            ("review-purged", &self.purged),
            ("review-lost-for-good", &self.lost),
            ("review-years-lost", &self.shortened),
        ] {
            if !names.is_empty() {
                let text = ctx.t_args(id, &[("names", list(ctx, names, names.len()).into())]);
                alerts.push(Alert::new(Severity::Warn, text).into());
            }
        }

        if self.signed > 0 {
            let text = ctx.t_args("bulk-warn-signed", &[("n", self.signed.into())]);
            alerts.push(Alert::new(Severity::Warn, text).into());
        }

        if let Some(until) = self.restore_until {
            let args = [
                ("names", list(ctx, &self.restorable, self.restorable.len()).into()),
                ("date", ctx.texts.date_time(until).into()),
            ];
            let fees = Vec::from_iter(self.restore_fees);
            let cost = (!fees.is_empty())
                .then(|| ctx.t_args("review-restore-cost", &[("amount", format_amounts(&fees).into())]));
            let line = Line::from(ctx.t_args("review-restorable", &args)).and(cost);
            alerts.push(Alert::new(Severity::Info, line).into());
        }
        alerts
    }
}

/// `a.example, b.example and 29 more`. `names` are the first of `total`.
pub fn list(ctx: &RequestContext, names: &[&str], total: usize) -> String {
    let first: Vec<_> = names.iter().take(LISTED_MAX).map(|name| idn::unicode_name(name)).collect();
    let listed = first.join(", ");
    match total.saturating_sub(first.len()) {
        0 => listed,
        more => {
            let args = [("names", listed.into()), ("more", format_count(more as u64).into())];
            ctx.t_args("review-and-more", &args)
        }
    }
}
