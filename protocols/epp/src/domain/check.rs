//! `domain:check` (RFC 5731 section 3.1.1), with fees if the client asks for them (RFC 8748 section 3.1).

use registry::domain::check::{availability, availability_with};
use registry::money::TokenHash;
use registry::money::ask::{Asker, ask};
use registry::{Refusal, Stop};

use super::label;
use crate::check::{self, Kind};
use crate::denial::{Denial, Trouble};
use crate::dispatch::unknown_extension;
use crate::ext::{Extensions, fee};
use crate::pieces::in_pieces;
use crate::read::{Read, Scene};
use crate::response::Answer;
use crate::result::ResultCode;
use crate::subject::Subject;
use crate::xml::{El, Ns, Syntax};

const KIND: Kind = Kind { verb: "domain:check", ns: Ns::Domain, prefix: "domain", name: "name" };

/// A command may request this many prices for each name that a check may have. Without a limit, one frame could ask for
/// millions.
const PRICES_EACH: usize = 10;

/// Parses `mNameType`: one or more names.
///
/// # Errors
/// The content is not valid.
pub fn parse(element: &El<'_>, extensions: &mut Extensions<'_, '_>) -> Result<Read, Syntax> {
    let names = element.seq(|s| s.many("name", 1..=usize::MAX, label))?;
    let fees = extensions.opt(Ns::Fee, "check", fee::check)?;
    let token = extensions.opt(Ns::AllocationToken, "allocationToken", fee::allocation_token)?;
    let token = token.as_deref().map(TokenHash::of);
    if fees.is_none() && token.is_none() {
        return Ok(check::of(KIND, names, |scene, name| {
            availability(scene.view, &scene.site.kept, &scene.by(), name)
        }));
    }
    let subject = Subject::new(Ns::Domain, names.first().cloned().unwrap_or_default());
    Ok(Read::long(KIND.verb, subject, move |scene| Box::pin(look(scene, names, fees, token))))
}

async fn look(
    scene: &Scene<'_>,
    names: Vec<String>,
    fees: Option<fee::Check>,
    token: Option<TokenHash>,
) -> Result<Answer, Trouble> {
    let Some(fee::Check { currency, asks, custom_names, subphase }) = fees else {
        return check::look(scene, KIND, names, move |scene, name| available(scene, name, token, false))
            .await;
    };
    match subphase {
        Some((false, _)) => {
            return Err(Denial::new(ResultCode::ParameterMissing, "a subphase needs its phase").into());
        }
        Some((true, phase)) => return Err(Refusal::PhaseUnknown { phase }.into()),
        None => {}
    }
    let most = PRICES_EACH * scene.site.limits.checks_max;
    if names.len() * asks.len() > most {
        let reason = format!("at most {most} prices can be asked for in one command: names times commands");
        return Err(Denial::new(ResultCode::ParameterPolicy, reason).into());
    }
    let answer =
        check::look(scene, KIND, names.clone(), move |scene, name| available(scene, name, token, true))
            .await?;
    let asker = Asker { registrar: scene.client.id, currency: currency.as_deref(), token };
    let price = |name: String| {
        let prices = ask(scene.view, &asker, &name, &asks)?;
        Ok::<_, Stop>((name, prices))
    };
    let prices = in_pieces(names, price).await?;
    // without any currency, the extension has left the greeting since the login
    let usual = scene.site.kept.zones(scene.view).map_err(Stop::from)?.first_currency();
    let fallback =
        currency.or(usual.map(|usual| usual.to_string())).ok_or_else(|| unknown_extension(Ns::Fee.uri()))?;
    Ok(fee::tell_check(fallback, asks.into_iter().zip(custom_names).collect(), prices, answer))
}

fn available(
    scene: &Scene<'_>,
    name: &str,
    token: Option<TokenHash>,
    asks_fees: bool,
) -> Result<Option<Refusal>, Stop> {
    availability_with(scene.view, &scene.site.kept, &scene.by(), name, token, asks_fees)
}
