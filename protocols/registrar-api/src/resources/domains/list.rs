//! Lists a registrar's domains, and the history of one.

use crate::{
    call::Call,
    paging::Page,
    problem::Problem,
    route::{Answer, Empty},
    values::{Name, Time},
};
use registry::{
    CommandField, ObjectKind, Refusal, RuleError,
    audit::history::{self, HistoryEntry},
    domain::info::{self, Visibility},
    types::idn,
    view::{self, DomainFilter, DomainItem},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Filter {
    /// A part of the name. With `*` at the end, its beginning.
    name: Option<String>,
    /// Only domains in this TLD.
    tld: Option<Name>,
    /// Statuses of RFC 5731 or RFC 3915, or `unverified`, with commas between them. Any one matches.
    status: Option<String>,
    /// Only domains that expire at this time or later.
    expires_from: Option<Time>,
    /// Only domains that expire before this time.
    expires_before: Option<Time>,
    /// Only domains with this name server.
    name_server: Option<Name>,
    /// Only domains with this contact, in any role.
    contact: Option<String>,
}

/// A domain in a list.
#[derive(Serialize, JsonSchema)]
pub(super) struct DomainSummary {
    name: String,
    unicode_name: String,
    /// The statuses of RFC 5731 and RFC 3915.
    statuses: Vec<&'static str>,
    /// Whether it has DS records.
    signed: bool,
    /// Whether it waits for the verification of its registrant.
    unverified: bool,
    created_at: Time,
    expires_at: Time,
}

pub(super) async fn list(call: Arc<Call>, filter: Filter) -> Answer<Page<DomainSummary>> {
    let filter = DomainFilter {
        name: filter.name,
        tld: filter.tld.map(|name| name.0),
        registrar: Some(call.caller.handle.clone()),
        status: filter.status,
        expires_from: filter.expires_from.map(|time| time.0),
        expires_before: filter.expires_before.map(|time| time.0),
        name_server: filter.name_server.map(|name| name.0),
        contact: filter.contact,
    };
    let from: Option<String> = call.cursor()?;
    let page = view::domains(&call.view().await?, call.cache(), &filter, from.as_deref(), call.limit)
        .map_err(filter_problem)?;

    let summary = |item: DomainItem| DomainSummary {
        name: item.name.to_string(),
        unicode_name: idn::to_unicode(&item.name).unwrap_or_else(|| item.name.to_string()),
        statuses: item.statuses,
        signed: item.is_signed,
        unverified: item.is_unverified,
        created_at: Time(item.created),
        expires_at: Time(item.expiry),
    };
    call.page(page.domains.into_iter().map(summary).collect(), page.next)
}

/// A filter that names something unknown is a bad parameter, not a missing list.
fn filter_problem(error: RuleError) -> Problem {
    let RuleError::Refused(Refusal::NotFound { about, .. } | Refusal::NameSyntax { about, .. }) = &error
    else {
        return error.into();
    };
    let field = match about {
        CommandField::Status => "status",
        CommandField::Contact => "contact",
        CommandField::NameServer => "name_server",
        _ => "tld",
    };
    Problem::invalid(field, Problem::from(error).detail)
}

/// A change of a domain.
#[derive(Serialize, JsonSchema)]
pub(super) struct DomainChange {
    at: Time,
    /// `registry`, or a clID. Your own is followed by the user or the token.
    by: String,
    /// The command or the scheduled task, such as `domain_renew`.
    command: String,
    /// The reason that the registry's staff gave.
    reason: Option<String>,
    changes: Vec<FieldChange>,
}

/// A changed value, as text for people. Secrets have neither `before` nor `after`.
#[derive(Serialize, JsonSchema)]
struct FieldChange {
    field: &'static str,
    before: Option<String>,
    after: Option<String>,
}

pub(super) async fn history(call: Arc<Call>, _: Empty) -> Answer<Page<DomainChange>> {
    let view = call.view().await?;
    let (name, _, visibility) = info::find(&view, &call.actor, &call.object)?;
    if visibility != Visibility::Full {
        return Err(Refusal::NotSponsor { about: CommandField::Object, object: name.to_string() }.into());
    }
    let from: Option<String> = call.cursor()?;
    let reader = call.actor.tenant();
    let page =
        history::history(&view, reader, ObjectKind::Domain, name.as_str(), from.as_deref(), call.limit)?;
    call.page(page.entries.into_iter().map(DomainChange::new).collect(), page.next)
}

impl DomainChange {
    fn new(entry: HistoryEntry) -> DomainChange {
        let by = if entry.by.registrar().is_some() { entry.by.to_string() } else { "registry".to_owned() };
        let changes = entry.changes.into_iter().map(|it| FieldChange {
            field: it.field,
            before: it.before.map(|value| value.to_string()),
            after: it.after.map(|value| value.to_string()),
        });
        DomainChange {
            at: Time(entry.due.unwrap_or(entry.at)),
            by,
            command: entry.command,
            reason: Some(entry.reason).filter(|reason| !reason.is_empty()),
            changes: changes.collect(),
        }
    }
}
