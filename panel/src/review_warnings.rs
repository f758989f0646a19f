//! What a review says of domains: which stop working, which others depend on them, what is lost for good, and what restores would cost.

use crate::{
    components::{Alert, Block, Line, Severity},
    effect_cards::format_amounts,
    i18n::format_count,
    page_error::PageError,
    pages::domains,
    request_context::RequestContext,
};
use registry::{
    DomainName, Timestamp,
    audit::history::{CommandPreview, DomainLoss},
    billing::{
        Currency, LedgerEntryKind,
        pricing::fee_check::{self, FeeClient, FeeCommand, FeeQuery},
    },
    domain,
    host::{self, Dependents},
    view,
};
use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

/// How many names a warning lists.
const LISTED_MAX: usize = 10;

#[derive(Default)]
struct Consequences<'p> {
    stopped: Vec<&'p str>,
    lost: Vec<&'p str>,
    restorable: Vec<&'p str>,
    /// Restorable domains whose refunded years are taken back.
    shortened: Vec<&'p str>,
    /// The earliest end of a redemption period.
    restore_until: Option<Timestamp>,
    restore_fees: BTreeMap<Currency, i64>,
}

/// The warnings for some commands together.
pub fn alerts<'p>(
    ctx: &RequestContext,
    previews: impl IntoIterator<Item = &'p CommandPreview>,
) -> Result<Vec<Block>, PageError> {
    let mut found = Consequences::default();
    for (name, loss) in previews.into_iter().flat_map(|preview| &preview.losses) {
        match loss {
            DomainLoss::Delegation => found.stopped.push(name.as_str()),
            DomainLoss::Final => found.lost.push(name.as_str()),
            DomainLoss::Years => found.shortened.push(name.as_str()),
            DomainLoss::Restorable(until) => found.add_restorable(ctx, name, *until)?,
        }
    }

    let dependents = dependents_alerts(ctx, [&found.stopped, &found.lost, &found.restorable])?;
    Ok(dependents.into_iter().chain(found.into_alerts(ctx)).collect())
}

/// One warning for each of the domains with the most dependents.
fn dependents_alerts(ctx: &RequestContext, lists: [&Vec<&str>; 3]) -> Result<Vec<Block>, PageError> {
    let names: BTreeSet<DomainName> =
        lists.into_iter().flatten().filter_map(|it| DomainName::parse(it).ok()).collect();
    let mut all = Vec::new();
    for name in names {
        all.push((host::dependents(&ctx.view, &name)?, name));
    }
    all.retain(|(dependents, _)| dependents.domains > 0);
    all.sort_by_key(|(dependents, _)| Reverse(dependents.domains));

    let alert = |(dependents, name): (Dependents, DomainName)| {
        let args = [
            ("name", domains::unicode(&name).into()),
            ("count", domains::dependents::count(dependents).into()),
        ];
        Alert::new(Severity::Warn, ctx.t_args("review-dependents", &args)).into()
    };
    Ok(all.into_iter().take(LISTED_MAX).map(alert).collect())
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
            ("review-lost-for-good", &self.lost),
            ("review-years-lost", &self.shortened),
        ] {
            if !names.is_empty() {
                let text = ctx.t_args(id, &[("names", list(ctx, names).into())]);
                alerts.push(Alert::new(Severity::Warn, text).into());
            }
        }

        if let Some(until) = self.restore_until {
            let args =
                [("names", list(ctx, &self.restorable).into()), ("date", ctx.texts.date_time(until).into())];
            let fees = Vec::from_iter(self.restore_fees);
            let cost = (!fees.is_empty())
                .then(|| ctx.t_args("review-restore-cost", &[("amount", format_amounts(&fees).into())]));
            let line = Line::from(ctx.t_args("review-restorable", &args)).and(cost);
            alerts.push(Alert::new(Severity::Info, line).into());
        }
        alerts
    }
}

/// `a.example, b.example and 29 more`
fn list(ctx: &RequestContext, names: &[&str]) -> String {
    let first: Vec<_> = names.iter().take(LISTED_MAX).map(|name| view::unicode_name(name)).collect();
    let listed = first.join(", ");
    match names.len() - first.len() {
        0 => listed,
        more => {
            let args = [("names", listed.into()), ("more", format_count(more as u64).into())];
            ctx.t_args("review-and-more", &args)
        }
    }
}
