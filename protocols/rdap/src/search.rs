//! Searches (RFC 9082 section 3.2) with paging (RFC 8977).
//!
//! [`registry::view::search`] limits the cost of a page. Here, one page is computed at a time, on a thread of its own,
//! and a pause of the same length follows. So all searches together get half a core, and look-ups don't wait for them.

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use hyper::http::request::Parts;
use registry::{
    Backend, Freshness,
    view::{self, NameServerFilter, Pattern, PatternError, SearchPosition, SearchQuery},
};
use ring::{
    aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey},
    digest::{SHA256, digest},
    rand::{SecureRandom, SystemRandom},
};
use tokio::{sync::Semaphore, task::spawn_blocking, time::timeout};

use crate::{
    RdapService,
    connection::Client,
    query_string::{Parameters, percent_encode},
    repositories::Repository,
    request_path::{RequestError, SearchClass},
    response::{RdapError, RdapResponse, ResponseContext},
};

/// A page counts as this many further queries in the rate limit.
const EXTRA_QUERIES: u32 = 9;
/// How long a search waits for its turn.
const WAIT_MAX: Duration = Duration::from_secs(5);
/// The turn of this process.
static TURN: Semaphore = Semaphore::const_new(1);
/// Cursors are padded to a multiple of this many bytes, so that their length doesn't show that of a name.
const CURSOR_BLOCK: usize = 160;

pub(crate) fn random<const N: usize>() -> Result<[u8; N], RdapError> {
    let mut bytes = [0; N];
    SystemRandom::new().fill(&mut bytes).map_err(|_| RdapError::Unavailable)?;
    Ok(bytes)
}

pub(crate) async fn respond<B: Backend>(
    request: &Parts,
    Repository { backend, service }: &Repository<B>,
    client: &Client,
    (class, has_token): (SearchClass, bool),
) -> Result<RdapResponse, RdapError> {
    let tlds = service.cache.tlds(&backend.view(Freshness::Local).await?)?;
    if !tlds.any(|policy| policy.rdap_search.allows(true)) {
        return Err(RdapError::NotImplemented);
    }
    if !tlds.any(|policy| policy.rdap_search.allows(has_token)) {
        return Err(RdapError::Unauthorized("Searches need the token of a requester account."));
    }
    let parameters = Parameters::parse(request.uri.query())?;
    let (query, target) = parse(class, &parameters)?;
    let (page_number, from) = match parameters.get("cursor") {
        Some(cursor) => open_cursor(service, &target, cursor)
            .ok_or(RequestError::Parameter("The cursor is not from this search."))?,
        None => (1, SearchPosition::default()),
    };
    client.rate_limit.take(EXTRA_QUERIES).map_err(|seconds| RdapError::TooMany { seconds })?;
    let turn = timeout(WAIT_MAX, TURN.acquire()).await.ok().and_then(Result::ok).ok_or(RdapError::Busy)?;
    let uri = request.uri.path_and_query().map_or("", |uri| uri.as_str()).to_owned();
    let (view, service) = (backend.view(Freshness::Local).await?, Arc::clone(service));
    // The thread keeps the turn, so a client that leaves can't start more work.
    let page = spawn_blocking(move || -> Result<RdapResponse, RdapError> {
        let started = Instant::now();
        let page = view::search(&view, &service.cache, (&query, &from), has_token)?;
        let next = page.next.as_ref().map(|next| seal_cursor(&service, &target, (page_number + 1, next)));
        let next = next.transpose()?.map(|cursor| format!("{}{target}&cursor={cursor}", service.base_url));
        let response = ResponseContext::new(&service, &uri, Some(&view)).search_page(
            class,
            &page.results,
            (page_number, next),
        );
        let pause = started.elapsed();
        tokio::spawn(async move {
            tokio::time::sleep(pause).await;
            drop(turn);
        });
        Ok(response)
    });
    page.await.map_err(|_| RdapError::Internal)?
}

/// Returns the search, and its relative URL in one spelling.
fn parse(class: SearchClass, parameters: &Parameters) -> Result<(SearchQuery, String), RdapError> {
    if parameters.get("sort").is_some() {
        return Err(RdapError::NotImplemented);
    }
    let (path, keys, usage): (_, &[&str], _) = match class {
        SearchClass::Domains => {
            ("domains", &["name", "nsLdhName", "nsIp"], "Give one of name, nsLdhName and nsIp.")
        }
        SearchClass::NameServers => ("nameservers", &["name", "ip"], "Give one of name and ip."),
        SearchClass::Entities => ("entities", &["fn", "handle"], "Give one of fn and handle."),
    };
    let given: Vec<_> = keys.iter().filter_map(|key| Some((*key, parameters.get(key)?))).collect();
    let [(key, value)] = given[..] else { return Err(RequestError::Parameter(usage).into()) };
    let address = || {
        let address = value.parse().map(NameServerFilter::Address);
        address.map_err(|_| RequestError::Parameter("That is not an IPv4 or IPv6 address."))
    };
    let query = match (class, key) {
        (SearchClass::Domains, "name") => SearchQuery::Domains(Pattern::parse_name(value)?),
        (_, "nsLdhName") => {
            SearchQuery::DomainsByNameServer(NameServerFilter::Name(Pattern::parse_name(value)?))
        }
        (_, "nsIp") => SearchQuery::DomainsByNameServer(address()?),
        (_, "name") => SearchQuery::NameServers(NameServerFilter::Name(Pattern::parse_name(value)?)),
        (_, "ip") => SearchQuery::NameServers(address()?),
        (_, "fn") => SearchQuery::EntitiesByName(Pattern::parse(value)?),
        _ => SearchQuery::EntitiesByHandle(Pattern::parse(value)?),
    };
    Ok((query, format!("{path}?{key}={}", percent_encode(value))))
}

impl From<PatternError> for RdapError {
    fn from(error: PatternError) -> RdapError {
        match error {
            PatternError::Invalid => {
                RequestError::Parameter("A pattern has 1 to 255 printable characters.").into()
            }
            PatternError::SeveralWildcards => RdapError::SeveralWildcards,
        }
    }
}

fn cursor_key(service: &RdapService) -> Option<LessSafeKey> {
    UnboundKey::new(&AES_256_GCM, digest(&SHA256, &service.cursor_secret).as_ref()).ok().map(LessSafeKey::new)
}

/// A position may name a domain of a TLD that the caller can't search, so a cursor is encrypted.
fn seal_cursor(
    service: &RdapService,
    target: &str,
    cursor: (u32, &SearchPosition),
) -> Result<String, RdapError> {
    let mut text = serde_json::to_vec(&cursor).map_err(|_| RdapError::Internal)?;
    text.resize(text.len().next_multiple_of(CURSOR_BLOCK), b' ');
    let (key, nonce) = (cursor_key(service).ok_or(RdapError::Internal)?, random::<NONCE_LEN>()?);
    key.seal_in_place_append_tag(Nonce::assume_unique_for_key(nonce), Aad::from(target), &mut text)
        .map_err(|_| RdapError::Internal)?;
    Ok(URL_SAFE_NO_PAD.encode([&nonce[..], &text[..]].concat()))
}

fn open_cursor(service: &RdapService, target: &str, cursor: &str) -> Option<(u32, SearchPosition)> {
    let mut bytes = URL_SAFE_NO_PAD.decode(cursor).ok()?;
    let (nonce, sealed) = bytes.split_first_chunk_mut::<NONCE_LEN>()?;
    let text = cursor_key(service)?
        .open_in_place(Nonce::assume_unique_for_key(*nonce), Aad::from(target), sealed)
        .ok()?;
    serde_json::from_slice(text).ok()
}
