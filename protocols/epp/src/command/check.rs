//! `check` for domains, hosts and contacts (RFC 5731, 5732 and 5733, section 3.1.1).

use registry::{Refusal, RuleError};

use super::read::{ReadCommand, ReadContext};
use crate::{
    cooperative_yield::map_yielding,
    error::{CommandError, EppError},
    request_kind::RequestKind,
    response::{ResponseBody, error_value::CommandSubject, result_code::ResultCode},
    xml::{Ns, XmlWriter},
};

/// The XML names for a kind of object.
pub(crate) struct ObjectMapping {
    pub command: RequestKind,
    pub ns: Ns,
    /// The namespace prefix.
    pub prefix: &'static str,
    /// The element with the object's name.
    pub name: &'static str,
}

/// Returns why an object can't be created, or `None` if it can.
type Availability = fn(&ReadContext<'_>, &str) -> Result<Option<Refusal>, RuleError>;

struct CheckResult {
    /// The name exactly as in the command.
    name: String,
    /// Why it is not available. `None` if it is.
    reason: Option<&'static str>,
}

pub(crate) fn command(mapping: ObjectMapping, names: Vec<String>, availability: Availability) -> ReadCommand {
    let subject = CommandSubject::new(mapping.ns.clone(), names.first().cloned().unwrap_or_default());
    ReadCommand::yielding(mapping.command, subject, move |ctx| {
        Box::pin(execute(ctx, mapping, names, availability))
    })
}

pub(crate) async fn execute(
    ctx: &ReadContext<'_>,
    mapping: ObjectMapping,
    names: Vec<String>,
    availability: impl Fn(&ReadContext<'_>, &str) -> Result<Option<Refusal>, RuleError> + Send + Sync,
) -> Result<ResponseBody, CommandError> {
    admit(ctx, &mapping, &names)?;
    let line = |name: String| match availability(ctx, &name) {
        Ok(taken) => Ok(CheckResult { name, reason: taken.as_ref().map(short_reason) }),
        Err(error) => Err(CommandError::of_checked_name(error, mapping.ns.clone(), &name)),
    };
    let lines = map_yielding(names, line).await?;
    Ok(ResponseBody::with_data(move |w| render(w, &mapping, &lines)))
}

/// Counts a check for the reports, and refuses one with too many names.
pub(crate) fn admit(
    ctx: &ReadContext<'_>,
    mapping: &ObjectMapping,
    names: &[String],
) -> Result<(), CommandError> {
    if let Some(counters) = ctx.counters {
        let counter = crate::query_counts::check_counter(mapping.command);
        counters.count(ctx.view, ctx.now(), counter, ctx.client.id, names.iter().map(String::as_str));
    }
    let max = ctx.service.limits.checks_max;
    if names.len() > max {
        let reason = format!("at most {max} objects can be checked in one command");
        return Err(EppError::new(ResultCode::ParameterPolicy, reason).into());
    }
    Ok(())
}

/// Writes `chkDataType`.
fn render(w: &mut XmlWriter, mapping: &ObjectMapping, lines: &[CheckResult]) {
    let tag = |local: &str| format!("{}:{local}", mapping.prefix);
    let line = tag("cd");
    let name = tag(mapping.name);
    let reason = tag("reason");
    w.element(&tag("chkData"), &[(&format!("xmlns:{}", mapping.prefix), mapping.ns.uri())], |w| {
        for checked in lines {
            w.element(&line, &[], |w| {
                let is_free = if checked.reason.is_none() { "1" } else { "0" };
                w.leaf_with(&name, &[("avail", is_free)], &checked.name);
                if let Some(why) = checked.reason {
                    w.leaf(&reason, why);
                }
            });
        }
    });
}

/// Returns a short reason: `reasonType` allows only 32 characters.
fn short_reason(refusal: &Refusal) -> &'static str {
    match refusal {
        Refusal::Exists { .. } => "In use",
        Refusal::Reserved { .. } => "Reserved",
        Refusal::Blocked { .. } => "Blocked",
        Refusal::NameSyntax { .. } => "Invalid name",
        Refusal::NotServed { .. } => "Not in a TLD of this registry",
        Refusal::NotRegistrable { .. } => "Not directly under a TLD",
        Refusal::ReservedHyphens { .. } => "Hyphens in position 3 and 4",
        Refusal::FakeALabel { .. } => "Invalid A-label",
        Refusal::IdnUnsupported { .. } => "IDNs not supported in this TLD",
        Refusal::IdnaInvalid { .. } => "Invalid under IDNA2008",
        Refusal::NotInIdnTable { .. } => "Not allowed by the IDN tables",
        Refusal::IdnRequired { .. } => "Only IDNs in this TLD",
        Refusal::VariantBlocked { .. } => "Variant of a registered name",
        Refusal::LabelLength { .. } => "Too short or too long",
        Refusal::FeeRequired { .. } => "Premium: ask with fee extension",
        Refusal::NotForSale { .. } => "Not for sale",
        Refusal::NoAccount { .. } => "No account for this TLD",
        Refusal::NotAdmitted { .. } => "Not admitted to this TLD",
        Refusal::PhaseClosed { .. } => "Not open yet",
        Refusal::NameAppliedFor { .. } => "Awaits allocation",
        Refusal::PhaseNeedsToken { .. } => "Needs an allocation token",
        Refusal::TokenWrong => "Not with this token",
        Refusal::HandleSyntax { .. } => "Invalid identifier",
        Refusal::HostNotAllowed { .. } => "Not allowed as a host",
        Refusal::NotSponsor { .. } => "Domain has another sponsor",
        Refusal::TooManySubordinates { .. } => "Too many subordinate hosts",
        _ => "Not available",
    }
}
