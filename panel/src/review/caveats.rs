//! Translates what a command leaves undone.

use super::warnings::list;
use crate::{
    components::{Alert, Block, Severity},
    pages::{billing::known_payment, domain::unicode, registrar::at_risk},
    request_context::RequestContext,
};
use operations::Caveat;
use registry::DomainName;

pub(super) fn blocks(ctx: &RequestContext, caveat: &Caveat) -> Vec<Block> {
    let text = match caveat {
        Caveat::InnerTldsLeftOut { tlds, .. } => {
            let names = Vec::from_iter(tlds.iter().map(|name| format!(".{}", unicode(name))));
            ctx.t_args("review-inner-tlds", &[("names", names.join(", ").into())])
        }
        Caveat::DomainsAtRisk(found) => return at_risk::cards(ctx, found),
        Caveat::LikelyDuplicate(known) => return vec![known_payment::warning(ctx, known).into()],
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
        Caveat::StayExpired(names) => {
            let names = Vec::from_iter(names.iter().map(DomainName::as_str));
            ctx.t_args("review-stay-expired", &[("names", list(ctx, &names, names.len()).into())])
        }
    };
    vec![Alert::new(Severity::Warn, text).into()]
}
