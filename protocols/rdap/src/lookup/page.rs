//! What `templates/lookup.html` shows. The template escapes every text.

use std::sync::Arc;

use askama::Template;
use base64::{Engine, engine::general_purpose::STANDARD};
use hyper::{
    Response,
    body::Bytes,
    header::{self, HeaderValue},
    http::request::Parts,
};
use registry::{
    DomainName, Timestamp,
    engine::tables::BRANDING,
    tld::branding::Branding,
    types::{dnssec::hex, idn::to_unicode},
    view::DasStatus,
};
use ring::digest::{SHA256, digest};
use storage::{Read, StorageError, View};
use translations::{Arg, Language};

use super::{CATALOG, Resource};
use crate::{
    RdapService,
    http_handler::HttpResponse,
    query_string::{Parameters, percent_encode},
};

const STYLE: &str = include_str!("../../static/lookup.css");

/// The reader's language.
#[derive(Clone, Copy)]
pub(super) struct Texts {
    language: &'static Language,
    /// The reader chose it on the page, so links must keep it. There is no cookie.
    is_chosen: bool,
}

impl Texts {
    pub(super) fn for_request(request: &Parts, parameters: &Parameters) -> Texts {
        let chosen = parameters.get("lang").and_then(|tag| CATALOG.find(tag));
        let accepted = request.headers.get(header::ACCEPT_LANGUAGE).and_then(|value| value.to_str().ok());
        let language = chosen.unwrap_or_else(|| CATALOG.negotiate(accepted.unwrap_or_default()));
        Texts { language, is_chosen: chosen.is_some() }
    }

    pub(super) fn get(self, id: &str) -> String {
        self.with(id, &[])
    }

    pub(super) fn with(self, id: &str, args: &[Arg<'_>]) -> String {
        self.language.format(id, None, args).unwrap_or_else(|| id.to_owned())
    }

    /// `1 March 2027`
    pub(super) fn date(self, at: Timestamp) -> String {
        let date = at.date();
        let part = |n: usize| date.split('-').nth(n).unwrap_or_default().trim_start_matches('0').to_owned();
        let months = self.get("months");
        let number = part(1).parse().unwrap_or(1_usize);
        let month = months.split(',').nth(number - 1).unwrap_or_default().trim();
        self.with("date", &[("day", part(2).into()), ("month", month.into()), ("year", part(0).into())])
    }

    /// `1 March 2027, 12:00 UTC`
    pub(super) fn date_time(self, at: Timestamp) -> String {
        format!("{}, {} UTC", self.date(at), at.to_string().get(11..16).unwrap_or_default())
    }

    /// A link to a public page, in the same language.
    pub(super) fn href(self, path: &str, typed: &str) -> String {
        let typed = (!typed.is_empty()).then(|| format!("q={}", percent_encode(typed)));
        let language = self.is_chosen.then(|| format!("lang={}", self.language.tag()));
        let query: Vec<String> = typed.into_iter().chain(language).collect();
        let separator = if path.contains('?') { '&' } else { '?' };
        if query.is_empty() { path.to_owned() } else { format!("{path}{separator}{}", query.join("&")) }
    }

    pub(super) fn name_href(self, name: &DomainName) -> String {
        self.href("./", name.as_str())
    }
}

pub(super) struct Link {
    pub text: String,
    pub href: String,
}

struct LanguageLink {
    tag: &'static str,
    name: String,
    href: String,
    is_current: bool,
}

#[derive(Default)]
pub(super) struct Value {
    pub text: String,
    pub href: Option<String>,
    /// Smaller text below it.
    pub detail: Option<String>,
}

impl Value {
    pub(super) fn text(text: impl Into<String>) -> Value {
        Value { text: text.into(), ..Value::default() }
    }

    pub(super) fn website(url: &str) -> Value {
        let host = url.strip_prefix("https://").or_else(|| url.strip_prefix("http://"));
        Value { href: host.map(|_| url.to_owned()), ..Value::text(host.unwrap_or(url).trim_end_matches('/')) }
    }

    pub(super) fn email(address: &str) -> Value {
        let href = format!("mailto:{}", percent_encode(address).replace("%40", "@"));
        Value { href: Some(href), ..Value::text(address) }
    }
}

pub(super) struct Row {
    pub label: String,
    pub values: Vec<Value>,
}

#[derive(Default)]
pub(super) struct Card {
    pub id: &'static str,
    pub title: String,
    pub note: Option<String>,
    /// A list without labels.
    pub items: Vec<Value>,
    pub rows: Vec<Row>,
    pub actions: Vec<Link>,
}

/// Whether a name is available.
pub(super) struct Verdict {
    pub name: String,
    /// The A-labels, if they differ.
    pub ascii: Option<String>,
    pub href: String,
    /// The word of DAS.
    pub status: &'static str,
    pub label: String,
    pub text: String,
}

impl Verdict {
    pub(super) fn new(texts: Texts, name: &DomainName, status: DasStatus) -> Verdict {
        let unicode = to_unicode(name);
        let status = status.as_str();
        Verdict {
            ascii: unicode.as_ref().map(|_| name.to_string()),
            name: unicode.unwrap_or_else(|| name.to_string()),
            href: texts.name_href(name),
            status,
            label: texts.get(&format!("name-{status}")),
            text: texts.get(&format!("name-{status}-text")),
        }
    }
}

#[derive(Template)]
#[template(path = "lookup.html")]
pub(super) struct Page {
    pub texts: Texts,
    pub title: String,
    heading: String,
    lede: String,
    is_lookup: bool,
    registry: String,
    logo_url: Option<String>,
    style: String,
    home: String,
    registrars_url: String,
    languages: Vec<LanguageLink>,
    typed: String,
    pub error: Option<String>,
    /// With a dot before each.
    pub tlds: Vec<String>,
    pub verdict: Option<Verdict>,
    /// A word in each TLD.
    pub choices: Vec<Verdict>,
    pub cards: Vec<Card>,
    pub as_of: Option<String>,
    pub json_url: Option<String>,
    pub services: Vec<Link>,
    pub policies: Vec<Link>,
    terms: Vec<String>,
}

/// The registry's [`Branding`], prepared for pages.
#[derive(Default)]
pub(super) struct Brand {
    name: Option<String>,
    style: String,
    logo_url: Option<String>,
    /// With its media type.
    pub logo: Option<(String, Bytes)>,
}

impl Brand {
    pub(super) fn cached(db: &View) -> Result<Arc<Brand>, StorageError> {
        db.cached(BRANDING.meta(), |db| {
            let Branding { name, color, logo } = Branding::load(db)?;
            let version = |bytes: &[u8]| hex(&digest(&SHA256, bytes).as_ref()[..6]);
            Ok(Brand {
                name,
                style: color.map(|color| format!(":root {{ --brand: {color}; }}")).unwrap_or_default(),
                logo_url: logo.as_ref().map(|logo| format!("logo?v={}", version(&logo.bytes))),
                logo: logo.map(|logo| (logo.media_type, logo.bytes.into())),
            })
        })
    }
}

impl Page {
    pub(super) fn new(
        service: &RdapService,
        texts: Texts,
        brand: &Brand,
        resource: Resource,
        typed: &str,
    ) -> Page {
        let is_lookup = resource == Resource::Lookup;
        let (path, id) = if is_lookup { ("./", "lookup") } else { ("registrars", "registrars") };
        let language = |language: &'static Language| LanguageLink {
            tag: language.tag(),
            name: language.name(),
            href: Texts { language, is_chosen: true }.href(path, typed),
            is_current: language.tag() == texts.language.tag(),
        };

        let link = |id: &str, href: String| Link { text: texts.get(id), href };
        let forms = service.panel_url.iter().flat_map(|panel| {
            [
                link("link-disclosure", texts.href(&format!("{panel}disclosure/new"), "")),
                link("link-abuse", texts.href(&format!("{panel}abuse"), "")),
            ]
        });

        let terms = service.terms.load();
        Page {
            texts,
            title: texts.get(&format!("{id}-title")),
            heading: texts.get(&format!("{id}-title")),
            lede: texts.get(&format!("{id}-lede")),
            is_lookup,
            registry: brand.name.clone().unwrap_or_else(|| texts.get("registry")),
            logo_url: brand.logo_url.clone(),
            style: format!("{STYLE}{}{}", super::FRAME_STYLE, brand.style),
            home: texts.href("./", ""),
            registrars_url: texts.href("registrars", ""),
            languages: CATALOG.all().iter().map(language).collect(),
            typed: typed.to_owned(),
            error: None,
            tlds: Vec::new(),
            verdict: None,
            choices: Vec::new(),
            cards: Vec::new(),
            as_of: None,
            json_url: None,
            services: forms.collect(),
            policies: Vec::from_iter(terms.page().map(|url| link("link-terms", url))),
            terms: terms.paragraphs.clone(),
        }
    }

    fn t(&self, id: &str) -> String {
        self.texts.get(id)
    }

    /// The browser may load nothing but the logo.
    pub(super) fn response(&self) -> HttpResponse {
        let policy = format!(
            "default-src 'none'; style-src 'sha256-{}'; img-src 'self' data:; form-action 'self'; base-uri 'none'; \
             frame-ancestors 'none'",
            STANDARD.encode(digest(&SHA256, self.style.as_bytes()))
        );
        let mut response: HttpResponse = Response::new(self.render().unwrap_or_default().into());
        let headers = response.headers_mut();
        headers.insert(header::CONTENT_TYPE, HeaderValue::from_static("text/html; charset=utf-8"));
        headers
            .extend(HeaderValue::from_str(&policy).map(|policy| (header::CONTENT_SECURITY_POLICY, policy)));
        headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-cache"));
        // Registrars must not learn which names somebody has checked.
        headers.insert(header::REFERRER_POLICY, HeaderValue::from_static("no-referrer"));
        response
    }
}
