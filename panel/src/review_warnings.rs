//! What a review says of domains: which stop working, what is lost for good, and what restores would cost.

use crate::{
    components::{Alert, Block, Line, Severity},
    effect_cards::format_amounts,
    i18n::format_count,
    page_error::PageError,
    request_context::RequestContext,
};
use registry::{
    Outcome, Reply, Timestamp,
    audit::history::{CommandPreview, FieldChange, ObjectDiff, ObjectKind},
    billing::{
        Currency, LedgerEntryKind,
        pricing::fee_check::{self, FeeClient, FeeCommand, FeeQuery},
    },
    domain::{self, check::parse_registrable},
    view,
};
use std::collections::BTreeMap;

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
    for preview in previews {
        let Outcome::Done(reply) = &preview.outcome else { continue };
        let (reply, _) = reply.clone().split_fees();
        for object in preview.objects.iter().filter(|object| object.kind == ObjectKind::Domain) {
            match reply {
                Reply::DomainDeleted { pending } => found.add_deletion(ctx, object, pending)?,
                _ if object.changes.iter().any(ends_delegation) => found.stopped.push(&object.name),
                _ => {}
            }
        }
    }
    Ok(found.into_alerts(ctx))
}

/// Whether a change sets the first hold, or removes the last name server.
fn ends_delegation(change: &FieldChange) -> bool {
    let [before, after] = [&change.before, &change.after].map(|value| value.as_deref().unwrap_or_default());
    match change.field {
        "statuses" => after.contains("Hold") && !before.contains("Hold"),
        "name servers" | "name servers of its own" => after.is_empty() && !before.is_empty(),
        _ => false,
    }
}

impl<'p> Consequences<'p> {
    /// `is_pending`: the name is not free at once.
    fn add_deletion(
        &mut self,
        ctx: &RequestContext,
        object: &'p ObjectDiff,
        is_pending: bool,
    ) -> Result<(), PageError> {
        let name = object.name.as_str();
        self.stopped.push(name);
        let found = parse_registrable(&ctx.view, name)?;
        let days = found.tld.policy.redemption_days;
        if !is_pending || days == 0 {
            self.lost.push(name);
            return Ok(());
        }

        self.restorable.push(name);
        let until = ctx.state_time().plus_days(days);
        self.restore_until = Some(self.restore_until.map_or(until, |earlier| earlier.min(until)));
        if object.changes.iter().any(|change| change.field == "expiry") {
            self.shortened.push(name);
        }

        let Some(domain) = domain::find_effective(&ctx.view, &found.name)? else { return Ok(()) };
        let client = FeeClient { registrar: domain.sponsor, currency: None, token: None };
        let query = FeeQuery { command: FeeCommand::Restore, period: None, phase: None };
        let prices = fee_check::check_fees(&ctx.view, &client, name, &[query])?;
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
