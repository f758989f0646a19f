//! Lists applications.

use crate::{
    ApiError, Context, Query,
    context::scan,
    tld::show::find_tld,
    values::{DateTime, Open},
};
use clap::{Args, ValueEnum};
use registry::{
    contact,
    launch::{self, Application, ApplicationStatus},
    registrar,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::View;

/// How many applications one request examines.
const SCANNED_MAX: usize = 2000;

/// Lists the applications of sunrise and landrush phases, oldest first.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ListApplications {
    /// Only those of this TLD
    #[arg(long, value_name = "TLD")]
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub tld: Option<String>,
    /// Only those for this domain
    #[arg(long, value_name = "NAME")]
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: Option<String>,
    /// Only those with this status
    #[arg(long)]
    pub status: Option<ApplicationState>,
    /// The value of `next` in the previous page.
    #[arg(skip)]
    pub from: u64,
}

/// The status of an application, as in RFC 8334.
#[derive(ValueEnum, Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[value(rename_all = "camelCase")]
pub enum ApplicationState {
    Validated,
    PendingAllocation,
    Allocated,
    Rejected,
}

impl ApplicationState {
    fn status(self) -> ApplicationStatus {
        match self {
            ApplicationState::Validated => ApplicationStatus::Validated,
            ApplicationState::PendingAllocation => ApplicationStatus::PendingAllocation,
            ApplicationState::Allocated => ApplicationStatus::Allocated,
            ApplicationState::Rejected => ApplicationStatus::Rejected,
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ApplicationPage {
    pub applications: Vec<ApplicationView>,
    /// Set if the list continues, even after an empty page.
    pub next: Option<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ApplicationView {
    pub id: u64,
    pub name: String,
    /// Applications in one TLD with the same index label contend with each other.
    pub index_label: String,
    /// The clID.
    pub registrar: String,
    /// The contact handle, until the application is decided.
    pub registrant: Option<String>,
    pub phase: String,
    /// `validated`, `pendingAllocation`, `allocated` or `rejected`.
    pub status: Open<ApplicationStatus>,
    pub years: u8,
    /// The price that is reserved until the decision, such as `12.00 EUR`.
    pub reserved: Option<String>,
    /// What the allocation cost.
    pub charged: Option<String>,
    pub submitted: DateTime,
    /// Why its registrar could not create the name now, if the application waits for staff.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub obstacle: Option<String>,
}

impl ApplicationView {
    /// The header of a CSV file with applications.
    pub const COLUMNS: [&str; 10] = [
        "domain",
        "application",
        "index_label",
        "registrar",
        "registrant",
        "phase",
        "status",
        "years",
        "reserved",
        "submitted",
    ];

    pub fn new(view: &View, application: &Application) -> Result<ApplicationView, ApiError> {
        let Application { domain, status, .. } = application;
        let price = application.price.map(|price| price.to_string());
        let obstacle = match status {
            ApplicationStatus::PendingAllocation => application.sponsor_obstacle(view)?,
            _ => None,
        };
        Ok(ApplicationView {
            id: application.id(),
            name: application.name.to_string(),
            index_label: application.index_label.clone(),
            registrar: registrar::handle_of(view, domain.sponsor)?,
            registrant: domain.registrant.map(|id| contact::handle_of(view, id)).transpose()?,
            phase: application.phase().into(),
            status: application.status.into(),
            years: application.years,
            reserved: price.clone().filter(|_| !status.is_final()),
            charged: price.filter(|_| *status == ApplicationStatus::Allocated),
            submitted: DateTime(domain.created),
            obstacle: obstacle.map(|refusal| refusal.to_string()),
        })
    }

    /// Its cells under [`ApplicationView::COLUMNS`].
    pub fn into_cells(self) -> [String; 10] {
        [
            self.name,
            self.id.to_string(),
            self.index_label,
            self.registrar,
            self.registrant.unwrap_or_default(),
            self.phase,
            self.status.to_string(),
            self.years.to_string(),
            self.reserved.unwrap_or_default(),
            self.submitted.to_string(),
        ]
    }
}

impl Query for ListApplications {
    async fn run(self, context: &Context) -> Result<ApplicationPage, ApiError> {
        let own = context.actor().registrar();
        scan(context.view().await?, move |view| {
            let tld = self.tld.map(|tld| find_tld(view, &tld)).transpose()?;

            let mut page = ApplicationPage::default();
            for (scanned, found) in launch::all(view, self.from).enumerate() {
                let found = found?;
                if scanned == SCANNED_MAX {
                    page.next = Some(found.id());
                    break;
                }
                if own.is_none_or(|own| own == found.domain.sponsor)
                    && tld.as_ref().is_none_or(|(tld, _)| found.name.is_child_of(tld))
                    && self.name.as_ref().is_none_or(|name| name.eq_ignore_ascii_case(found.name.as_str()))
                    && self.status.is_none_or(|state| state.status() == found.status)
                {
                    page.applications.push(ApplicationView::new(view, &found)?);
                }
            }
            Ok(page)
        })
        .await
    }
}
