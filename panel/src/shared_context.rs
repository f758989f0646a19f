//! What the panel needs from its node.

use crate::{
    auth::{invalid_link_throttle::LinkThrottle, login_throttle::LoginThrottle},
    csv_export::ExportSlots,
    page_error::PageError,
    weekly_expiry_counts::ExpiryCache,
};
use mail::VerificationProvider;
use operations::shared_services::Services;
use registry::view::ViewCache;
use std::sync::Arc;
use storage::View;

/// What all requests to a node's panel share.
pub struct PanelContext {
    /// The node's id.
    pub node: u64,
    /// Shared with the admin API. A node without sealing keys has no panel.
    pub services: Arc<Services>,
    pub cache: ViewCache,
    /// The external provider that verifies registrants.
    pub provider: Option<VerificationProvider>,
    /// `None` if registrars can't pay by card.
    pub stripe: Option<Arc<stripe::Stripe>>,
    /// The public look-up page, to which the public forms link.
    pub lookup_url: Option<String>,
    pub memory: PanelMemory,
}

/// What this node's panel keeps in memory between requests.
#[derive(Default)]
pub struct PanelMemory {
    pub(crate) login_throttle: LoginThrottle,
    /// Invalid mailed links.
    pub(crate) link_throttle: LinkThrottle,
    /// Disclosure requests from the public form, by the hour.
    pub(crate) disclosure_throttle: LinkThrottle<3600>,
    /// Abuse reports in an hour.
    pub(crate) abuse_throttle: LinkThrottle<3600>,
    /// Messages to registrants, by the hour.
    pub(crate) message_throttle: LinkThrottle<3600>,
    /// Requests for a link to the registrants' page, by the hour.
    pub(crate) registrant_link_throttle: LinkThrottle<3600>,
    /// Requests for a password reset, by the hour.
    pub(crate) reset_throttle: LinkThrottle<3600>,
    /// Requests to Stripe.
    pub(crate) top_up_throttle: LinkThrottle,
    /// Held while the checks run that the inbox has started.
    pub(crate) first_doctor_run: Arc<tokio::sync::Mutex<()>>,
    pub(crate) sent_forms: crate::forms::repeats::SentForms,
    /// How much of the journal is searched for a form's earlier command. `None`: the default.
    pub(crate) form_search_limit: Option<usize>,
    pub(crate) exports: ExportSlots,
    pub(crate) expiries: ExpiryCache,
    pub(crate) at_risk: crate::pages::domain::dependents::AtRiskCache,
    pub(crate) task_counts: crate::inbox::counts::CountCache,
    /// Held while the search indexes are updated ahead of a search.
    pub(crate) index_refresh: Arc<tokio::sync::Mutex<()>>,
    pub(crate) roids: Arc<tokio::sync::Mutex<registry::view::roid_search::RoidIndex>>,
    pub(crate) case_references: parking_lot::Mutex<crate::pages::search::hits::CaseReferences>,
    pub(crate) subject_searches: crate::pages::privacy::Searches<Vec<operations::privacy::SubjectRecord>>,
    pub(crate) erasure_searches: crate::pages::privacy::Searches<operations::operation::Prepared>,
    /// The SHA-256 of the key in login links. `None`: there are no such links.
    pub(crate) login_key_hash: Option<[u8; 32]>,
}

impl PanelMemory {
    /// For the demonstration only: whoever knows `key` can log in as any user from this machine, with a
    /// [`login_link`](crate::login_link).
    pub fn with_login_links(key: &str) -> PanelMemory {
        PanelMemory { login_key_hash: Some(registry::auth::token(key.as_bytes())), ..PanelMemory::default() }
    }

    /// For tests: the search for a form's earlier command gives up after so many journal rows and events.
    pub fn with_form_search_limit(limit: usize) -> PanelMemory {
        PanelMemory { form_search_limit: Some(limit), ..PanelMemory::default() }
    }
}

impl PanelContext {
    /// The name of the repository. Sealed records are bound to it.
    ///
    /// # Errors
    /// The repository is not bootstrapped yet.
    pub fn repository(&self, view: &View) -> Result<String, PageError> {
        Ok(self.cache.repository(view)?.name.clone())
    }
}
