//! Who held a domain on a day.

use super::{PersonalField, contact_fields};
use crate::{ApiError, Context, Workflow, context::scan, operation::Prepared, values::DateTime};
use clap::Args;
use registry::{
    Command, CommandField, Timestamp, contact,
    privacy::{
        data_subject::SubjectAccess,
        registrant_history::{RegistrantLookup, holdings},
    },
    types::idn,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Shows who held a domain on a day, with their data of that time. The journal keeps who asked, and why.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowRegistrantHistory {
    /// The domain
    pub name: String,
    /// The day, in UTC
    #[arg(long, value_name = "DATE")]
    pub on: DateTime,
    /// The reason, kept in the journal. The registrar is not notified
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

/// A part of the day in which registrar, registrant and data stayed the same.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct HoldingView {
    pub from: DateTime,
    pub until: DateTime,
    pub registrar: String,
    /// The contact's handle; absent if the domain had no registrant.
    pub registrant: Option<String>,
    /// Empty if the data of that time was not kept, or is erased.
    pub data: Vec<PersonalField>,
}

impl Workflow for ShowRegistrantHistory {
    /// Shows the data only after the journal has recorded the access.
    async fn execute(self, context: &Context) -> Result<Vec<HoldingView>, ApiError> {
        let ascii = idn::pasted_name(&self.name).into_owned();
        let name = CommandField::Object.parse_name(&ascii)?;
        let now = context.services().backend.now();
        let start = Timestamp::parse(&self.on.0.date()).unwrap_or(self.on.0);
        if start > now {
            return Err(ApiError::bad_request("on", format!("{} is in the future", start.date())));
        }

        let lookup = Command::RegistrantLookup(RegistrantLookup { name: name.to_string() });
        let own = context.clone();
        let found = scan(context.view().await?, move |view| {
            let services = own.services();
            let mut all = Vec::new();
            for holding in holdings(view, &name, &(start..start.plus_days(1).min(now.plus_ms(1))))? {
                let open = |(handle, sealed): (&String, _)| {
                    contact::open(&services.keys, &services.repository, handle, sealed)
                };
                let data = holding.handle.as_ref().zip(holding.data.as_ref()).map(open).transpose()?;
                all.push(HoldingView {
                    from: DateTime(holding.period.start),
                    until: DateTime(holding.period.end),
                    registrar: registry::registrar::handle_of(view, holding.registrar)?,
                    registrant: holding.handle,
                    data: data.as_ref().map(contact_fields).unwrap_or_default(),
                });
            }
            Ok(all)
        })
        .await?;

        context.submit(Prepared::with_reason(lookup, self.reason.clone())).await?;

        // The lookup names only the domain, and a search for a contact must find this view too.
        let handles = BTreeSet::from_iter(found.iter().filter_map(|holding| holding.registrant.clone()));
        if !handles.is_empty() {
            for access in SubjectAccess::naming_each(&Vec::from_iter(handles)) {
                context
                    .submit(Prepared::with_reason(Command::SubjectAccess(access), self.reason.clone()))
                    .await?;
            }
        }
        Ok(found)
    }
}
