//! Translates what a command overrides or leaves undone.

use super::warnings::list;
use crate::{
    components::{Alert, Block, Severity},
    i18n::group_digits,
    page_error::PageError,
    pages::{
        billing::{close_account, known_payment},
        domain::unicode,
        registrar::at_risk,
    },
    refusal_messages::refusal_message,
    request_context::RequestContext,
};
use operations::dry_run::{Caveat, ShortNotice};
use registry::{
    DomainName, Timestamp, audit::history::CommandPreview, auth::overrides::Override, billing::Currency,
};

/// What staff override with some commands, each with the name of its object.
pub(super) fn of_staff<'p>(
    ctx: &RequestContext,
    previews: impl IntoIterator<Item = (String, &'p CommandPreview)>,
) -> Result<Vec<Block>, PageError> {
    let caveats = operations::dry_run::staff_caveats(&ctx.operation_context()?, &ctx.view, previews)?;
    Ok(caveats.iter().flat_map(|caveat| blocks(ctx, caveat)).collect())
}

/// The rule that would stop a registrar, as a sentence.
pub fn override_text(ctx: &RequestContext, rule: &Override) -> String {
    ctx.t_args(&format!("override-{}", rule.kind), &[("detail", rule.detail.as_str().into())])
}

fn not_for_sale_text(
    ctx: &RequestContext,
    class: &str,
    currency: Currency,
    until: Option<Timestamp>,
) -> String {
    let args = [
        ("class", class.into()),
        ("currency", currency.to_string().into()),
        ("date", until.map(|start| ctx.texts.date(start)).unwrap_or_default().into()),
    ];
    ctx.t_args(if until.is_some() { "review-not-for-sale-yet" } else { "review-not-for-sale" }, &args)
}

pub(super) fn blocks(ctx: &RequestContext, caveat: &Caveat) -> Vec<Block> {
    let text = match caveat {
        Caveat::InnerTldsLeftOut { tlds } => {
            let names = Vec::from_iter(tlds.iter().map(|name| format!(".{}", unicode(name))));
            ctx.t_args("review-inner-tlds", &[("names", names.join(", ").into())])
        }
        Caveat::DomainsAtRisk(found) => return at_risk::cards(ctx, found),
        Caveat::LikelyDuplicate(known) => return vec![known_payment::warning(ctx, known).into()],
        Caveat::RepeatedEntry(known) => return vec![known_payment::entry_warning(ctx, known).into()],
        Caveat::EqualRequest(number) => {
            ctx.t_args("review-equal-request", &[("number", number.to_string().into())])
        }
        Caveat::CurrencySwitch(switch) => close_account::currency_warning(ctx, switch),
        Caveat::SponsorSuspended { registrar } => {
            ctx.t_args("review-sponsor-suspended", &[("name", registrar.as_str().into())])
        }
        Caveat::NotAdmitted { registrar, tld, domains } => {
            let args =
                [("name", registrar.as_str().into()), ("tld", unicode(tld).into()), ("n", (*domains).into())];
            ctx.t_args("review-not-admitted", &args)
        }
        Caveat::NoAccount { registrar, tld, currency, domains } => {
            let args = [
                ("name", registrar.as_str().into()),
                ("tld", unicode(tld).into()),
                ("currency", currency.to_string().into()),
                ("n", (*domains).into()),
            ];
            ctx.t_args("review-no-account", &args)
        }
        Caveat::Override { rule, objects } => {
            let names = Vec::from_iter(objects.iter().map(String::as_str));
            let args =
                [("names", list(ctx, &names, names.len()).into()), ("rule", override_text(ctx, rule).into())];
            ctx.t_args("review-override", &args)
        }
        Caveat::Shortfall { registrar, amount: None } => {
            ctx.t_args("review-over-limit", &[("name", registrar.as_str().into())])
        }
        Caveat::Shortfall { registrar, amount: Some(amount) } => {
            let args =
                [("name", registrar.as_str().into()), ("amount", group_digits(&amount.to_string()).into())];
            ctx.t_args("review-over-limit-by", &args)
        }
        Caveat::FundsHeld { registrar, amount } => {
            let args =
                [("name", registrar.as_str().into()), ("amount", group_digits(&amount.to_string()).into())];
            return vec![Alert::new(Severity::Info, ctx.t_args("review-funds-held", &args)).into()];
        }
        Caveat::ReachesDomains(names) => {
            let names = Vec::from_iter(names.iter().map(unicode)).join(", ");
            let text = ctx.t_args("review-reaches-domains", &[("names", names.into())]);
            return vec![Alert::new(Severity::Info, text).into()];
        }
        Caveat::ReachesRegistrars(handles) => {
            ctx.t_args("review-reaches-registrars", &[("names", handles.join(", ").into())])
        }
        Caveat::WideNetwork(network) => {
            let args = [
                ("network", network.to_string().into()),
                ("first", network.network().to_string().into()),
                ("last", network.broadcast().to_string().into()),
            ];
            ctx.t_args("review-wide-network", &args)
        }
        Caveat::ShortNotice(early) => {
            let cause = match early {
                ShortNotice::Increase(refusal) => refusal_message(ctx.texts, refusal),
                ShortNotice::FeeThreshold(sum) => {
                    ctx.t_args("price-threshold-falls", &[("amount", group_digits(&sum.to_string()).into())])
                }
            };
            format!("{} {cause}", ctx.t("price-notice-waived"))
        }
        Caveat::NotForSale { class, currency, until } => not_for_sale_text(ctx, class, *currency, *until),
        Caveat::MissedDropFee(names) => {
            let names = Vec::from_iter(names.iter().map(DomainName::as_str));
            ctx.t_args("review-missed-drop-fee", &[("names", list(ctx, &names, names.len()).into())])
        }
        Caveat::StayExpired(names) => {
            let names = Vec::from_iter(names.iter().map(DomainName::as_str));
            ctx.t_args("review-stay-expired", &[("names", list(ctx, &names, names.len()).into())])
        }
    };
    vec![Alert::new(Severity::Warn, text).into()]
}
