//! The service of one repository: the operator's settings, and the caches whose content depends on them or on that
//! repository's state.

use std::sync::Arc;

use arc_swap::{ArcSwap, Guard};
use net::{Metrics, ResponseMetrics, Service};
use registry::{
    DomainName,
    view::{REGISTRAR_TABLES, ViewCache},
};
use storage::RevisionCache;

use crate::{
    DisclosureKeys, QueryKind,
    disclosure::DisclosureCounts,
    drop_list::DropLists,
    object::{HTML, JSON},
    response::{METRIC_LABELS, Preambles, Template, Terms},
};

/// Is called for each query, with the name that it is about.
pub type QueryObserver = Arc<dyn Fn(QueryKind, Option<&DomainName>) + Send + Sync>;

/// What the responses need besides the registry's state.
pub struct RdapService {
    pub(crate) base_url: String,
    /// The preambles for TLDs under contract with ICANN, then those for other TLDs.
    icann_preambles: ArcSwap<Preambles>,
    own_preambles: ArcSwap<Preambles>,
    /// Encoded registrars for domains' responses.
    pub(crate) registrars: RevisionCache<Template>,
    pub(crate) cache: ViewCache,
    pub(crate) drop_lists: DropLists,
    pub(crate) responses: ResponseMetrics,
    pub(crate) metrics: Metrics,
    pub(crate) terms: ArcSwap<TermsOfService>,
    pub(crate) panel_url: Option<String>,
    pub(crate) cursor_secret: Vec<u8>,
    pub(crate) disclosure: Option<DisclosureKeys>,
    pub(crate) disclosure_counts: DisclosureCounts,
    pub(crate) observer: Option<QueryObserver>,
}

pub(crate) struct TermsOfService {
    /// At least one.
    pub(crate) paragraphs: Vec<String>,
    url: String,
    media: &'static str,
}

impl TermsOfService {
    fn new(base_url: &str, url: &str, text: &str) -> TermsOfService {
        let lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
        let mut paragraphs: Vec<String> = lines.map(str::to_owned).collect();
        if paragraphs.is_empty() {
            // RFC 9083 requires a description in every notice.
            paragraphs.push(format!("The terms of service are at {url}"));
        }
        // Below the base URL is only this server's own help response.
        let media = if url.starts_with(base_url) { JSON } else { HTML };
        TermsOfService { paragraphs, url: url.to_owned(), media }
    }

    /// The address of their web page, if they have one.
    pub(crate) fn page(&self) -> Option<String> {
        (self.media == HTML).then(|| self.url.clone())
    }

    fn preambles(&self, base_url: &str, icann: bool) -> Arc<Preambles> {
        let notice = Terms { text: &self.paragraphs, url: &self.url, media: self.media };
        Arc::new(Preambles::new(base_url, notice, icann))
    }
}

/// Most registrars in that cache.
const REGISTRARS: usize = 1024;

/// Why the settings are not valid. Each message names the setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RdapConfigError {
    #[error(
        "the RDAP base URL must begin with https:// or http:// and end with a slash, \
         for example https://rdap.nic.example/"
    )]
    BaseUrl,
    #[error("the URL of the terms of service must begin with https:// or http://")]
    TermsUrl,
}

impl RdapService {
    /// `base_url` is what clients see before `domain/…`, even behind a proxy. It ends with a slash. `terms_url` leads
    /// to the terms of service. `terms` is their summary, with one paragraph per line.
    ///
    /// # Errors
    /// A URL is not valid.
    pub fn new(
        base_url: impl Into<String>,
        terms_url: impl Into<String>,
        terms: &str,
        metrics: Metrics,
    ) -> Result<RdapService, RdapConfigError> {
        let base_url = base_url.into();
        let terms_url = terms_url.into();
        if !registry::HttpUrl::parse(&base_url).is_some_and(registry::HttpUrl::is_plain)
            || !base_url.ends_with('/')
        {
            return Err(RdapConfigError::BaseUrl);
        }
        if !registry::HttpUrl::parse(&terms_url).is_some_and(registry::HttpUrl::is_plain) {
            return Err(RdapConfigError::TermsUrl);
        }

        let terms = TermsOfService::new(&base_url, &terms_url, terms);
        let icann_preambles = ArcSwap::new(terms.preambles(&base_url, true));
        let own_preambles = ArcSwap::new(terms.preambles(&base_url, false));

        let answers = metrics.responses(Service::Rdap, METRIC_LABELS);
        let registrars = RevisionCache::new(REGISTRAR_TABLES, REGISTRARS);
        let cache = ViewCache::default();
        Ok(RdapService {
            base_url,
            icann_preambles,
            own_preambles,
            registrars,
            cache,
            drop_lists: DropLists::default(),
            responses: answers,
            metrics,
            terms: ArcSwap::from_pointee(terms),
            panel_url: None,
            cursor_secret: random::bytes::<32>().to_vec(),
            disclosure: None,
            disclosure_counts: DisclosureCounts::default(),
            observer: None,
        })
    }

    /// Links to the public forms of the control panel at this base URL.
    #[must_use]
    pub fn with_panel_url(self, url: Option<&str>) -> RdapService {
        RdapService { panel_url: url.map(str::to_owned), ..self }
    }

    /// Servers with the same secret accept each other's cursors. Without one, a cursor works only here.
    #[must_use]
    pub fn with_cursor_secret(self, secret: &str) -> RdapService {
        RdapService { cursor_secret: format!("RDAP cursor {secret}").into_bytes(), ..self }
    }

    /// Accepts the tokens of requester accounts over TLS.
    #[must_use]
    pub fn with_disclosure(self, disclosure: Option<DisclosureKeys>) -> RdapService {
        RdapService { disclosure, ..self }
    }

    #[must_use]
    pub fn observe_queries(self, observer: QueryObserver) -> RdapService {
        RdapService { observer: Some(observer), ..self }
    }

    pub fn base_url(&self) -> &str {
        &self.base_url
    }

    /// Replaces the terms that [`RdapService::new`] got. The caller has checked the URL.
    pub fn set_terms(&self, terms_url: &str, terms: &str) {
        let terms = TermsOfService::new(&self.base_url, terms_url, terms);
        self.icann_preambles.store(terms.preambles(&self.base_url, true));
        self.own_preambles.store(terms.preambles(&self.base_url, false));
        self.terms.store(Arc::new(terms));
    }

    pub(crate) fn preambles(&self, icann: bool) -> Guard<Arc<Preambles>> {
        if icann { self.icann_preambles.load() } else { self.own_preambles.load() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use prometheus_client::registry::Registry;

    fn service(base_url: &str, terms_url: &str) -> Result<RdapService, RdapConfigError> {
        RdapService::new(base_url, terms_url, "", Metrics::register(&mut Registry::default()))
    }

    #[test]
    fn urls_are_checked() {
        assert!(service("http://127.0.0.1:7080/", "https://nic.example/terms").is_ok());
        for base in ["", "/", "rdap.example/", "https://rdap.example", "https:///", "http://a b/"] {
            assert_eq!(
                service(base, "https://nic.example/terms").err(),
                Some(RdapConfigError::BaseUrl),
                "{base}"
            );
        }
        assert_eq!(service("https://rdap.example/", "terms.html").err(), Some(RdapConfigError::TermsUrl));
    }

    #[test]
    fn the_notice_is_never_empty() {
        let service = service("https://rdap.example/", "https://nic.example/terms").unwrap();
        let mut head = Vec::new();
        service.preambles(true).plain.fill(&mut head, "");
        let head = String::from_utf8(head).unwrap();
        assert!(head.contains(r#"["The terms of service are at https://nic.example/terms"]"#), "{head}");
    }
}
