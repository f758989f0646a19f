//! Lists the transfers that wait for an answer.

use crate::{ApiError, Context, Query, billing::registrar_id, context::scan, values::DateTime};
use clap::Args;
use registry::{CommandField, domain::find_effective, registrar, view::paged_lists};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// How many pending transfers are listed.
pub const TRANSFERS_LISTED_MAX: usize = 10_000;

/// Lists the pending transfers of domains, earliest deadline first; at most 10,000.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ListTransfers {
    /// Only those from or to this registrar
    #[arg(long, value_name = "CLID")]
    pub registrar: Option<String>,
    /// Only that of this domain
    #[arg(skip)]
    pub name: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TransferListItem {
    pub name: String,
    /// The clIDs of the losing and the gaining registrar.
    pub from: String,
    pub to: String,
    pub requested: DateTime,
    pub deadline: DateTime,
    /// Its `trStatus` after the deadline, if nobody answers.
    pub unanswered: String,
}

impl Query for ListTransfers {
    async fn run(self, context: &Context) -> Result<Vec<TransferListItem>, ApiError> {
        let own = context.actor().registrar();
        scan(context.view().await?, move |view| {
            let party = if own.is_some() {
                own
            } else {
                self.registrar.map(|handle| registrar_id(view, &handle)).transpose()?
            };

            let domains = if let Some(name) = &self.name {
                let name = CommandField::Object.parse_name(name)?;
                Vec::from_iter(find_effective(view, &name)?.map(|domain| (name, domain)))
            } else {
                paged_lists::transfers(view, party)
                    .take(TRANSFERS_LISTED_MAX)
                    .collect::<Result<Vec<_>, _>>()?
            };

            let mut all = Vec::new();
            for (name, domain) in domains {
                let Some(transfer) = domain.pending_transfer() else { continue };
                if party.is_some_and(|id| id != transfer.losing && id != transfer.gaining) {
                    continue;
                }
                all.push(TransferListItem {
                    name: name.to_string(),
                    from: registrar::handle_of(view, transfer.losing)?,
                    to: registrar::handle_of(view, transfer.gaining)?,
                    requested: DateTime(transfer.requested),
                    deadline: DateTime(transfer.action),
                    unanswered: transfer.unanswered.as_str().to_owned(),
                });
            }
            Ok(all)
        })
        .await
    }
}
