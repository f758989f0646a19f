//! The look-up page for browsers. It shows what RDAP and DAS answer, from this node's own state, and needs no script and
//! nothing from another server.

mod domain_cards;
mod drop_fee_card;
mod page;
mod typed_name;

use std::{sync::Arc, time::Instant};

use hyper::{
    Method, Response, StatusCode,
    header::{self, HeaderValue},
    http::request::Parts,
};
use net::{PartitionSet, Partitions, Route};
use registry::{
    Backend, DomainName, Freshness,
    tld::NameLocation,
    types::idn,
    view::{self, DasStatus},
};
use storage::View;
use translations::Catalog;

use crate::{
    QueryKind, RdapService, connection::Client, http_handler::HttpResponse, query_string::Parameters,
    repositories::Repositories, response::RdapError,
};
use page::{Brand, Card, Link, Page, Row, Texts, Value, Verdict};

/// The style of the header and footer, which the public forms of the control panel share.
pub const FRAME_STYLE: &str = include_str!("../../static/frame.css");

/// The texts of the page.
pub static CATALOG: Catalog = Catalog::new(
    "lookup",
    &[
        ("en", include_str!("../../lang/en.ftl")),
        ("de", include_str!("../../lang/de.ftl")),
        ("fr", include_str!("../../lang/fr.ftl")),
        ("nl", include_str!("../../lang/nl.ftl")),
    ],
);

/// In how many TLDs a word without a TLD is checked, and how many the page names.
const TLDS_MAX: usize = 12;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Resource {
    Lookup,
    Registrars,
    Logo,
}

impl Resource {
    /// `None` for a request of RDAP.
    pub(crate) fn of(request: &Parts) -> Option<Resource> {
        let wants_html = || {
            let accept = request.headers.get(header::ACCEPT).and_then(|value| value.to_str().ok());
            accept.is_some_and(|accept| accept.contains("text/html"))
        };
        match request.uri.path() {
            _ if !matches!(request.method, Method::GET | Method::HEAD) => None,
            "/" if wants_html() => Some(Resource::Lookup),
            "/registrars" => Some(Resource::Registrars),
            "/logo" => Some(Resource::Logo),
            _ => None,
        }
    }
}

pub(crate) async fn respond<B: Backend>(
    resource: Resource,
    request: &Parts,
    repositories: &Repositories<B>,
    client: &Client,
) -> HttpResponse {
    let started = Instant::now();
    let parameters = Parameters::parse(request.uri.query()).unwrap_or_default();
    let typed = parameters.get("q").unwrap_or_default().trim();
    let name = typed_name::parse(typed);

    let partitions = &repositories.partitions;
    let mut sources = Vec::new();
    let current = partitions.current();
    for (index, backend) in partitions.backends(partitions.select_all()) {
        if let Ok(db) = backend.view(Freshness::Local).await {
            sources.push(Source { index, db, service: &repositories.services[index] });
        }
    }

    let owner = name.as_ref().and_then(|name| partitions.select_domain(name.as_str()).owner);
    let service = &*repositories.services[owner.unwrap_or(0)];
    let brand: Arc<Brand> =
        sources.first().and_then(|first| Brand::cached(&first.db).ok()).unwrap_or_default();
    if resource == Resource::Logo {
        return logo(&brand);
    }

    let texts = Texts::for_request(request, &parameters);
    let mut page = Page::new(service, texts, &brand, resource, typed);
    let filled = client.rate_limit.take(1).map_err(|seconds| RdapError::TooMany { seconds }).and_then(|()| {
        if sources.is_empty() {
            return Err(RdapError::Unavailable);
        }
        let mut lookup = Lookup { partitions, sources: &sources, current, client, page: &mut page };
        lookup.add_policy_links(name.as_ref())?;
        match &name {
            _ if resource == Resource::Registrars => lookup.registrars(),
            _ if typed.is_empty() => Ok(()),
            Some(name) => lookup.name(name),
            None => lookup.refuse("error-invalid"),
        }
    });

    let wait_s = filled.as_ref().err().and_then(RdapError::retry_after_s);
    let (status, label) = filled.as_ref().err().map_or((StatusCode::OK, "found"), RdapError::kind);
    match (&filled, wait_s) {
        (Ok(()), _) => {}
        (Err(_), Some(seconds)) => {
            page.error = Some(texts.with("error-limited", &[("seconds", seconds.into())]));
        }
        (Err(_), None) => page.error = Some(texts.get("error-unavailable")),
    }

    service.responses.count(label, 1);
    service.responses.record_duration(started.elapsed());

    let mut response = page.response();
    *response.status_mut() = status;
    response.headers_mut().extend(wait_s.map(|seconds| (header::RETRY_AFTER, HeaderValue::from(seconds))));
    response
}

fn logo(brand: &Brand) -> HttpResponse {
    let mut response = HttpResponse::default();
    let Some((media_type, bytes)) = &brand.logo else {
        *response.status_mut() = StatusCode::NOT_FOUND;
        return response;
    };
    response = Response::new(bytes.clone().into());
    let headers = response.headers_mut();
    headers.extend(HeaderValue::from_str(media_type).map(|value| (header::CONTENT_TYPE, value)));
    // The page's link changes with the logo.
    headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("public, max-age=86400"));
    // An SVG file may contain scripts.
    let policy = "sandbox; script-src 'none'; object-src 'none'; frame-src 'none'";
    headers.insert(header::CONTENT_SECURITY_POLICY, HeaderValue::from_static(policy));
    response
}

/// The state of a partition that is open.
struct Source<'a> {
    index: usize,
    db: View,
    service: &'a RdapService,
}

/// Fills a page from one view of each partition.
struct Lookup<'a, B> {
    partitions: &'a Partitions<B>,
    sources: &'a [Source<'a>],
    /// The partitions that were current before their views were taken.
    current: PartitionSet,
    client: &'a Client,
    page: &'a mut Page,
}

impl<'a, B> Lookup<'a, B> {
    /// The state that answers for a name. Any can say that a foreign name is foreign.
    fn source(&self, name: &DomainName) -> Option<&'a Source<'a>> {
        match self.partitions.routes().of(name.as_str().as_bytes()) {
            Route::Partition(index) => self.sources.iter().find(|source| source.index == index),
            Route::Foreign if self.current == self.partitions.all() => self.sources.first(),
            Route::Foreign | Route::Unserved => None,
        }
    }

    /// As DAS answers.
    fn status(&self, name: &DomainName) -> Result<DasStatus, RdapError> {
        let Some(source) = self.source(name) else { return Ok(DasStatus::Unavailable) };
        let status = view::das(&source.db, name.as_str())?;
        let is_known = status == DasStatus::Registered || self.current.contains(source.index);
        Ok(if is_known { status } else { DasStatus::Unavailable })
    }

    /// The first TLDs, with those that `name` is in before the others, and whether there are more.
    fn tld_names(&self, name: Option<&DomainName>) -> Result<(Vec<DomainName>, bool), RdapError> {
        let mut all: Vec<_> = match self.sources {
            [only] if self.partitions.is_single() => {
                only.service.cache.tlds(&only.db)?.names().map(|(tld, _)| tld).collect()
            }
            _ => self.partitions.routes().tlds().filter_map(|(tld, _)| DomainName::parse(tld).ok()).collect(),
        };
        let has_more = all.len() > TLDS_MAX;
        all.sort_by_key(|tld| !name.is_some_and(|name| name.suffixes().any(|suffix| suffix == *tld)));
        all.truncate(TLDS_MAX);
        Ok((all, has_more))
    }

    fn add_policy_links(&mut self, name: Option<&DomainName>) -> Result<(), RdapError> {
        let (tlds, has_more) = self.tld_names(name)?;
        for tld in tlds {
            let shown = format!(".{}", idn::unicode_name(tld.as_str()));
            let panel = self.source(&tld).and_then(|source| source.service.panel_url.as_ref());
            let href = panel.map(|panel| self.page.texts.href(&format!("{panel}policy/{tld}"), ""));
            let text = self.page.texts.with("link-policy", &[("tld", shown.as_str().into())]);
            self.page.policies.extend(href.map(|href| Link { text, href }));
            self.add_service_links(&tld, &shown)?;
            self.page.tlds.push(shown);
        }
        self.page.tlds.extend(has_more.then(|| "…".to_owned()));
        Ok(())
    }

    /// The links to what a TLD's policy turns on.
    fn add_service_links(&mut self, name: &DomainName, shown: &str) -> Result<(), RdapError> {
        let Some(Source { db, service, .. }) = self.source(name) else { return Ok(()) };
        let tlds = service.cache.tlds(db)?;
        let Some((_, tld)) = tlds.names().find(|(own, _)| own == name) else { return Ok(()) };
        let texts = self.page.texts;

        if tld.policy.drop_list {
            let text = texts.with("link-drop-list", &[("tld", shown.into())]);
            self.page.services.push(Link { text, href: format!("drop-list/{name}.csv") });
        }
        if let Some(panel) = service.panel_url.as_ref().filter(|_| tld.policy.registrant_page) {
            let href = texts.href(&format!("{panel}registrant"), "");
            if self.page.services.iter().all(|link| link.href != href) {
                self.page.services.push(Link { text: texts.get("link-registrant"), href });
            }
        }
        Ok(())
    }

    fn refuse(&mut self, id: &str) -> Result<(), RdapError> {
        self.page.error = Some(self.page.texts.with(id, &[("tlds", self.page.tlds.join(", ").into())]));
        Ok(())
    }

    fn name(&mut self, typed: &DomainName) -> Result<(), RdapError> {
        if typed.is_single_label() {
            return self.label(typed);
        }

        let Source { db, service, .. } = self.source(typed).ok_or(RdapError::Unavailable)?;
        let name = match service.cache.tlds(db)?.locate(typed) {
            NameLocation::Registrable { name, .. } | NameLocation::Below { domain: name, .. } => name,
            NameLocation::Tld { .. } => return self.refuse("error-tld"),
            NameLocation::Foreign => return self.refuse("error-foreign"),
        };

        if let Some(observer) = &service.observer {
            observer(QueryKind::Page, Some(&name));
        }

        let texts = self.page.texts;
        let status = self.status(&name)?;
        let domain = view::domain(db, &service.cache, &name)?;
        let is_in_doubt = self.partitions.routes().may_have_unknown_tld(typed.as_str().as_bytes())
            && self.current != self.partitions.all();
        if (status == DasStatus::Unavailable || is_in_doubt) && domain.is_none() {
            return Err(RdapError::Unavailable);
        }

        let mut verdict = Verdict::new(texts, &name, status);
        if let Some(domain) = domain {
            verdict = Verdict::new(texts, &name, DasStatus::Registered);
            verdict.text = domain_cards::summary(texts, &domain);
            self.page.cards = domain_cards::all(texts, service, &domain);
            self.page.json_url = Some(format!("domain/{name}"));
        }

        let now = view::state_time(db);
        if status == DasStatus::Free
            && let NameLocation::Registrable { tld, .. } = service.cache.tlds(db)?.locate(&name)
            && let Some(fee) = view::drop_fee(db, &tld, &name)?
        {
            self.page.cards.push(drop_fee_card::card(texts, &fee, now));
        }

        let at = texts.date_time(now);
        self.page.as_of = Some(texts.with("as-of", &[("time", at.into())]));
        self.page.title = format!("{} · {}", verdict.name, verdict.label);
        self.page.verdict = Some(verdict);
        Ok(())
    }

    /// Checks a word in each TLD. Each counts as a query.
    fn label(&mut self, label: &DomainName) -> Result<(), RdapError> {
        let (tlds, _) = self.tld_names(None)?;
        let names: Vec<_> =
            tlds.iter().filter_map(|tld| DomainName::parse(&format!("{label}.{tld}")).ok()).collect();
        match &names[..] {
            [] => return self.refuse("error-invalid"),
            [only] => return self.name(only),
            [_, more @ ..] => {
                let more = u32::try_from(more.len()).unwrap_or(u32::MAX);
                self.client.rate_limit.take(more).map_err(|seconds| RdapError::TooMany { seconds })?;
            }
        }
        for name in &names {
            let verdict = Verdict::new(self.page.texts, name, self.status(name)?);
            self.page.choices.push(verdict);
        }
        Ok(())
    }

    fn registrars(&mut self) -> Result<(), RdapError> {
        let row = |registrar: view::PublicRegistrar| {
            let profile = registrar.profile;
            Row { label: profile.name, values: Vec::from_iter(profile.url.as_deref().map(Value::website)) }
        };
        let mut all: Vec<view::PublicRegistrar> = Vec::new();
        for source in self.sources {
            let mut more = view::active_registrars(&source.db)?;
            more.retain(|new| all.iter().all(|known| known.profile.name != new.profile.name));
            all.append(&mut more);
        }
        all.sort_by_cached_key(|registrar| registrar.profile.name.to_lowercase());
        let rows: Vec<Row> = all.into_iter().map(row).collect();
        let title = self.page.texts.with("registrars-count", &[("count", rows.len().into())]);
        self.page.cards = vec![Card { id: "registrars", title, rows, ..Card::default() }];
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn all_languages_have_the_same_texts() {
        assert_eq!(super::CATALOG.inconsistencies(), Vec::<String>::new());
    }
}
