//! Renews, deletes and restores a domain.

use super::show::{Domain, render};
use crate::{
    call::Call,
    problem::Problem,
    route::{Answer, Empty},
    values::{Amount, Receipt, Time, period, terms},
};
use epp::{domain::restore::REPORT_MAX, xml::simple_types::collapse};
use registry::{
    Command,
    crypto::seal::Sealed,
    domain::{DomainDelete, DomainRenew, DomainRestore, RestoreOp, info::HostsFilter, seal_report},
    reports::Counter,
};
use schemars::JsonSchema;
use serde::Deserialize;
use std::sync::Arc;

/// A renewal.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Renewal {
    /// The default is 1.
    years: Option<u16>,
    /// The domain's `expires_at`, or only its date. It keeps a repeated request from renewing twice.
    current_expiry: Time,
    /// The most that you will pay. A premium name needs it.
    max_price: Option<Amount>,
}

pub(super) async fn renew(call: Arc<Call>, input: Renewal) -> Answer<Domain> {
    call.count(Counter::DomainRenew);
    let renew = DomainRenew {
        name: call.object.clone(),
        from: input.current_expiry.0.date(),
        period: period(input.years),
    };
    let command = Command::DomainRenew(renew).with_terms(terms(input.max_price.as_ref(), None)?);
    let done = call.write(|_| Ok(command)).await?;
    render(&call, &done.view, &call.object, HostsFilter::All)
}

pub(super) async fn delete(call: Arc<Call>, _: Empty) -> Answer<Receipt> {
    call.count(Counter::DomainDelete);
    call.write(|_| Ok(Command::DomainDelete(DomainDelete { name: call.object.clone(), cltrid: None })))
        .await?;
    Ok(call.receipt())
}

/// A restore (RFC 3915).
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Restore {
    /// If the TLD needs a report, the domain is in `pendingRestore` until a request has one.
    report: Option<RestoreReport>,
    /// The most that you will pay. A premium name needs it.
    max_price: Option<Amount>,
}

/// The report of RFC 3915 section 4.2.5.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct RestoreReport {
    /// The registration data before the delete.
    data_before: String,
    /// The registration data now.
    data_after: String,
    deleted_at: Time,
    restored_at: Time,
    reason: String,
    /// That you did not restore the name for your own use, and that the report is true.
    #[schemars(length(min = 1, max = 2))]
    statements: Vec<String>,
    other: Option<String>,
}

pub(super) async fn restore(call: Arc<Call>, input: Restore) -> Answer<Domain> {
    call.count(if input.report.is_some() { Counter::RestoreReport } else { Counter::RestoreRequest });
    let report = input.report.map(|report| report.seal(&call)).transpose()?;
    let op = if report.is_some() { RestoreOp::Report } else { RestoreOp::Request };

    let restore = DomainRestore { name: call.object.clone(), op, report, change: None, overrules_case: None };
    let command = Command::DomainRestore(restore).with_terms(terms(input.max_price.as_ref(), None)?);
    let done = call.write(|_| Ok(command)).await?;
    render(&call, &done.view, &call.object, HostsFilter::All)
}

impl RestoreReport {
    /// Stores it as EPP does: a line for each element.
    fn seal(self, call: &Call) -> Result<Sealed, Problem> {
        if !(1..=2).contains(&self.statements.len()) {
            return Err(Problem::invalid("report.statements", "a report has one or two statements"));
        }
        let mut parts = vec![
            ("preData", self.data_before),
            ("postData", self.data_after),
            ("delTime", self.deleted_at.0.to_string()),
            ("resTime", self.restored_at.0.to_string()),
            ("resReason", self.reason),
        ];
        parts.extend(self.statements.into_iter().map(|text| ("statement", text)));
        parts.extend(self.other.map(|text| ("other", text)));

        let text: String =
            parts.iter().map(|(element, text)| format!("{element}: {}\n", collapse(text))).collect();
        if text.len() > REPORT_MAX {
            return Err(Problem::new(
                2306,
                "invalid_request",
                format!("a report has at most {REPORT_MAX} bytes"),
            )
            .at("report"));
        }
        let services = call.services();
        Ok(seal_report(&services.keys, &services.repository, &call.object, random::bytes(), &text)?)
    }
}
