//! A domain's DNSSEC data in the form that its TLD takes: DS records, or keys.

use crate::{
    components::Field,
    forms::{self, Edited, FieldBuilder, Text},
    request_context::RequestContext,
};
use operations::{
    ApiError,
    domain::{CreateDomain, DsRecord, UpdateDomain},
};
use registry::{domain::Domain, tld::DnssecInterface, types::pasted_record};

const NAME: &str = "ds";

/// A case can give a domain DS records without keys, also in a TLD that takes keys.
fn stored(domain: &Domain, interface: DnssecInterface) -> Vec<String> {
    match interface {
        DnssecInterface::Key if !domain.keys.is_empty() => {
            domain.keys.iter().map(ToString::to_string).collect()
        }
        _ => domain.ds.iter().map(ToString::to_string).collect(),
    }
}

fn builder(ctx: &RequestContext, interface: DnssecInterface) -> FieldBuilder<'_> {
    let (label, hint) = match interface {
        DnssecInterface::Ds => ("ds-records", "ds-records-hint"),
        DnssecInterface::Key => ("dnskey-records", "dnskey-records-hint"),
    };
    forms::field::<Text>(ctx, NAME, label).set_of_lines(2).hint(hint)
}

pub fn field(ctx: &RequestContext, domain: &Domain, interface: DnssecInterface) -> Field {
    builder(ctx, interface).values(stored(domain, interface)).build()
}

/// The field of a domain that doesn't exist yet.
pub fn new_field(ctx: &RequestContext, interface: DnssecInterface) -> Field {
    builder(ctx, interface).build()
}

/// The data of a typed record, written as [`stored`] writes it.
fn record_data(ctx: &RequestContext, line: &str, interface: DnssecInterface) -> Result<String, ApiError> {
    let (data, error) = match interface {
        DnssecInterface::Ds => (pasted_record::ds(line).map(|ds| ds.data.to_string()), "ds-unreadable"),
        // The fields of a DS record can pass for those of a key, whose protocol is always 3.
        DnssecInterface::Key => {
            let key = pasted_record::key(line).filter(|key| key.data.protocol == 3);
            (key.map(|key| key.data.to_string()), "dnskey-unreadable")
        }
    };
    data.ok_or_else(|| ApiError::bad_request(NAME, ctx.t_args(error, &[("text", line.into())])))
}

/// Adds the field's records to `create`.
pub fn with_records(
    ctx: &RequestContext,
    mut create: CreateDomain,
    interface: DnssecInterface,
) -> Result<CreateDomain, ApiError> {
    for line in pasted_record::lines(ctx.form.get(NAME)) {
        record_data(ctx, &line, interface)?;
        match interface {
            DnssecInterface::Ds => create.ds.extend(line.parse::<DsRecord>().ok()),
            DnssecInterface::Key => create.keys.push(line),
        }
    }
    Ok(create)
}

/// Adds the field's edits to `update`.
pub fn with_changes(
    ctx: &RequestContext,
    mut update: UpdateDomain,
    domain: &Domain,
    interface: DnssecInterface,
) -> Result<UpdateDomain, ApiError> {
    let Ok(Some(text)) = forms::read::<Edited>(ctx, NAME, NAME, None) else { return Ok(update) };

    // Records are compared by their data, since each can be written in many ways.
    let mut removed = stored(domain, interface);
    let mut added = Vec::new();
    for line in pasted_record::lines(&text) {
        let data = record_data(ctx, &line, interface)?;
        match removed.iter().position(|known| *known == data) {
            Some(position) => drop(removed.remove(position)),
            None => added.push(line),
        }
    }

    if interface == DnssecInterface::Ds {
        update.add_ds = added.iter().filter_map(|line| line.parse().ok()).collect();
        update.remove_ds = removed.iter().filter_map(|line| line.parse().ok()).collect();
    } else {
        update.add_keys = added;
        if domain.keys.is_empty() {
            update.remove_dnssec = !removed.is_empty();
        } else {
            update.remove_keys = removed;
        }
    }
    Ok(update)
}
