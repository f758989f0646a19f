//! `domain:check` (RFC 5731 section 3.1.1), with fees (RFC 8748 section 3.1) and trademark claims (RFC 8334 section 3.1)
//! if the client asks for them.

use registry::{
    RuleError,
    billing::{TokenHash, pricing::fee_check::FeeClient},
    domain::check::{availability, availability_with},
};

use super::label;
use crate::{
    command::{
        self,
        check::ObjectMapping,
        read::{ReadCommand, ReadContext},
    },
    cooperative_yield::map_yielding,
    dispatch::unknown_extension,
    error::{CommandError, EppError},
    ext::{
        Extensions, fee,
        launch::{self, check::LaunchCheck, fee_phase::price_name},
    },
    request_kind::RequestKind,
    response::{ResponseBody, error_value::CommandSubject, result_code::ResultCode},
    xml::{Element, Ns, SyntaxError},
};

const MAPPING: ObjectMapping =
    ObjectMapping { command: RequestKind::DomainCheck, ns: Ns::Domain, prefix: "domain", name: "name" };

/// A command may request this many prices for each name that a check may have. Without a limit, one frame could ask for
/// millions.
const PRICES_PER_NAME: usize = 10;

/// Parses `mNameType`: one or more names.
///
/// # Errors
/// The content is not valid.
pub fn parse(element: &Element<'_>, extensions: &mut Extensions<'_, '_>) -> Result<ReadCommand, SyntaxError> {
    let names = element.seq(|s| s.many("name", 1..=usize::MAX, label))?;
    let fees = extensions.opt(Ns::Fee, "check", fee::check)?;
    let token = extensions.opt(Ns::AllocationToken, "allocationToken", fee::allocation_token)?;
    let token = token.as_deref().map(TokenHash::new);
    let launch = extensions.opt(Ns::Launch, "check", launch::check::parse)?;
    if fees.is_none() && token.is_none() && launch.is_none() {
        return Ok(command::check::command(MAPPING, names, |ctx, name| {
            availability(ctx.view, &ctx.service.cache, &ctx.actor(), name)
        }));
    }
    let subject = CommandSubject::new(Ns::Domain, names.first().cloned().unwrap_or_default());
    Ok(ReadCommand::yielding(MAPPING.command, subject, move |ctx| {
        Box::pin(execute(ctx, names, fees, token, launch))
    }))
}

async fn execute(
    ctx: &ReadContext<'_>,
    names: Vec<String>,
    fees: Option<fee::FeeCheck>,
    token: Option<TokenHash>,
    launch: Option<LaunchCheck>,
) -> Result<ResponseBody, CommandError> {
    let Some(fee::FeeCheck { currency, queries: asks, custom_names, subphases }) = fees else {
        return check_names(ctx, names, token, launch, false).await;
    };

    if asks.iter().zip(&subphases).any(|(query, subphase)| subphase.is_some() && query.phase.is_none()) {
        return Err(EppError::new(ResultCode::ParameterMissing, "a subphase needs its phase").into());
    }

    // The limit on names doesn't bound the work, because each name is priced for every command.
    let max = PRICES_PER_NAME * ctx.service.limits.checks_max;
    if names.len() * asks.len() > max {
        let reason = format!("at most {max} prices can be asked for in one command: names times commands");
        return Err(EppError::new(ResultCode::ParameterPolicy, reason).into());
    }

    let response = check_names(ctx, names.clone(), token, launch, true).await?;

    let asker = FeeClient { registrar: ctx.client.id, currency: currency.as_deref(), token };
    let price = |name: String| {
        let priced = price_name(ctx.view, &asker, name.clone(), &asks, &subphases);
        priced.map_err(|error| CommandError::of_checked_name(error, Ns::Domain, &name))
    };
    let prices = map_yielding(names, price).await?;

    // without any currency, the extension has left the greeting since the login
    let default = ctx.service.cache.tlds(ctx.view).map_err(RuleError::from)?.first_currency();
    let fallback = currency
        .or(default.map(|default| default.to_string()))
        .ok_or_else(|| unknown_extension(Ns::Fee.uri()))?;
    Ok(fee::extend_check(fallback, asks.into_iter().zip(custom_names).collect(), prices, response))
}

/// Responds with the availability of the names, or with their claim keys.
async fn check_names(
    ctx: &ReadContext<'_>,
    names: Vec<String>,
    token: Option<TokenHash>,
    mut launch: Option<LaunchCheck>,
    with_fees: bool,
) -> Result<ResponseBody, CommandError> {
    if let Some(claims) = launch.take_if(|check| check.wants_keys()) {
        command::check::admit(ctx, &MAPPING, &names)?;
        return claims.claim_keys(ctx.view, names).await;
    }
    command::check::execute(ctx, MAPPING, names, move |ctx, name| {
        if let Some(check) = &launch {
            check.ensure_phase(ctx.view, name)?;
        }
        availability_with(ctx.view, &ctx.service.cache, &ctx.actor(), name, token, with_fees)
    })
    .await
}
