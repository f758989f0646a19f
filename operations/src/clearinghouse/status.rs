//! The trust anchors, the age of the lists, and what is due.

use crate::{
    ApiError, Context, Query,
    values::{DateTime, Open},
};
use data_encoding::HEXLOWER;
use registry::{
    clearinghouse::{TmchDuty, TmchDutyStatus, TmchList, duties, list_state, trust},
    view::state_time,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::{StorageError, View};

/// Shows the trust anchors of the Trademark Clearinghouse, its lists, and what is due.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowTmch {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TmchView {
    /// The CA's distinguished name.
    pub ca: Option<String>,
    /// SHA-256 of its certificate.
    pub ca_fingerprint: Option<String>,
    pub list_key_fingerprint: Option<String>,
    pub crl_url: Option<String>,
    pub lists: Vec<TmchListView>,
    pub duties: Vec<TmchDutyView>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TmchListView {
    /// `dnl`, `smdrl` or `crl`.
    pub list: String,
    /// Absent if the list was never loaded.
    pub entries: Option<u64>,
    pub created: Option<DateTime>,
    pub loaded: Option<DateTime>,
    /// An outdated list stays in force.
    pub outdated: bool,
    /// Why the last download failed.
    pub error: Option<String>,
}

impl TmchListView {
    pub(super) fn load(view: &View, list: TmchList) -> Result<TmchListView, StorageError> {
        let state = list_state(view, list)?;
        Ok(TmchListView {
            list: list.as_str().to_owned(),
            entries: state.current.map(|it| it.entries),
            created: state.current.map(|it| DateTime(it.created)),
            loaded: state.current.map(|it| DateTime(it.loaded)),
            outdated: state.current.is_some_and(|it| it.outdated_at() <= state_time(view)),
            error: state.error,
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TmchDutyView {
    pub tld: String,
    /// `dnl`, `smdrl`, `crl`, `sunrise-lordn` or `claims-lordn`.
    pub kind: String,
    /// `current`, `due`, `missing`, `outdated`, `failing`, `rejected`, `held` or `missed`.
    pub status: Open<TmchDutyStatus>,
    pub deadline: Option<DateTime>,
    /// Whether somebody must act.
    pub at_risk: bool,
    /// Why the last try failed.
    pub error: Option<String>,
}

impl From<TmchDuty> for TmchDutyView {
    fn from(duty: TmchDuty) -> TmchDutyView {
        TmchDutyView {
            tld: duty.tld.to_string(),
            kind: duty.kind.as_str().to_owned(),
            status: duty.status.into(),
            deadline: duty.deadline.map(DateTime),
            at_risk: duty.is_at_risk,
            error: duty.error,
        }
    }
}

impl Query for ShowTmch {
    async fn run(self, context: &Context) -> Result<TmchView, ApiError> {
        let view = context.view().await?;
        let trusted = trust(&view)?;
        let lists = TmchList::ALL.into_iter().map(|list| TmchListView::load(&view, list));
        Ok(TmchView {
            ca: trusted.authority.as_ref().map(tmch::crl::subject),
            ca_fingerprint: trusted.authority.map(|it| HEXLOWER.encode(&it.fingerprint)),
            list_key_fingerprint: trusted.list_key.map(|it| it.fingerprint),
            crl_url: trusted.crl_url,
            lists: lists.collect::<Result<_, _>>()?,
            duties: duties(&view, state_time(&view))?.into_iter().map(TmchDutyView::from).collect(),
        })
    }
}
