//! Searches (RFC 9082 section 3.2) with paging (RFC 8977).
//!
//! [`registry::view::search`] limits the cost of a page. Here, one page is computed at a time, on a thread of its own,
//! and a pause of the same length follows. So all searches together get half a core, and look-ups don't wait for them.
//!
//! Each page comes from one partition. Those that are not current come last, and their page is an error until they are.
//! So a client gets all results that there are at the moment, and never takes them for complete.

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use hyper::http::request::Parts;
use net::{PartitionSet, Partitions, Route};
use registry::{
    Backend, Freshness,
    types::idn,
    view::{
        self, NameServerFilter, Pattern, PatternError, SearchPage, SearchPosition, SearchQuery, SearchResult,
    },
};
use ring::{
    aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey},
    digest::{SHA256, digest},
};
use serde::{Deserialize, Serialize};
use storage::View;
use tokio::{sync::Semaphore, task::spawn_blocking, time::timeout};

use crate::{
    RdapService,
    connection::Client,
    query_string::{Parameters, percent_encode},
    repositories::{Repositories, Repository},
    request_path::{RequestError, SearchClass},
    response::{RdapError, RdapResponse, ResponseContext},
};

/// A page counts as this many further queries in the rate limit.
const EXTRA_QUERIES: u32 = 9;
/// How long a search waits for its turn.
const WAIT_MAX: Duration = Duration::from_secs(5);
/// How long the results are counted. After that, the page has no total.
const COUNT_TIMEOUT: Duration = Duration::from_secs(2);
/// The turn of this process.
static TURN: Semaphore = Semaphore::const_new(1);
/// Cursors are padded to a multiple of this many bytes, so that their length doesn't show that of a name.
const CURSOR_BLOCK: usize = 160;

/// Where a search goes on: the page's number, its first object, and the partitions. Without those, all are left.
#[derive(Serialize, Deserialize)]
struct Cursor(
    u32,
    SearchPosition,
    #[serde(default, skip_serializing_if = "Option::is_none")] Option<Progress>,
);

#[derive(Clone, Copy, Serialize, Deserialize)]
struct Progress {
    /// The partition that the position is in. `None`: any that is left begins.
    within: Option<usize>,
    /// The [`PartitionSet`] of those that have not begun.
    left: u16,
}

struct Searchable {
    /// The partitions that allow this caller to search, and those of which that is not known.
    allowed: PartitionSet,
    /// Those that allow searches with a token.
    offered: PartitionSet,
}

impl Searchable {
    /// The allowed partitions of `scope`, or the refusal if all of them refuse.
    fn within(&self, scope: PartitionSet) -> Result<PartitionSet, RdapError> {
        match PartitionSet(self.allowed.0 & scope.0) {
            allowed if !allowed.is_empty() || scope.is_empty() => Ok(allowed),
            _ if PartitionSet(self.offered.0 & scope.0).is_empty() => Err(RdapError::NotImplemented),
            _ => Err(RdapError::Unauthorized("Searches need the token of a requester account.")),
        }
    }
}

async fn searchable<B: Backend>(
    repositories: &Repositories<B>,
    has_token: bool,
) -> Result<Searchable, RdapError> {
    let all = repositories.partitions.all();
    let current = repositories.partitions.current();
    let mut allowed = all;
    let mut offered = PartitionSet::default();
    for index in 0..repositories.services.len() {
        let Some(Repository { backend, service }) = repositories.get(index) else { continue };
        let tlds = service.cache.tlds(&backend.view(Freshness::Local).await?)?;
        if tlds.any(|policy| policy.rdap_search.allows(true)) {
            offered = offered.with(index);
        }
        if current.contains(index) && !tlds.any(|policy| policy.rdap_search.allows(has_token)) {
            allowed = allowed.without(index);
        }
    }
    let searchable = Searchable { allowed, offered };
    searchable.within(all)?;
    Ok(searchable)
}

/// The partitions that can have results. The domains of `shop*.example` are below `example`.
fn in_scope<B>(repositories: &Repositories<B>, query: &SearchQuery, parameters: &Parameters) -> PartitionSet {
    let pattern = parameters.get("name").filter(|_| matches!(query, SearchQuery::Domains(_)));
    let suffix =
        pattern.and_then(|pattern| idn::parse_name(pattern.rsplit('*').next()?.split_once('.')?.1).ok());
    suffix.map_or_else(
        || repositories.partitions.all(),
        |suffix| repositories.partitions.below(suffix.as_str()),
    )
}

pub(crate) async fn respond<B: Backend>(
    request: &Parts,
    repositories: &Repositories<B>,
    client: &Client,
    class: SearchClass,
    has_token: bool,
) -> Result<RdapResponse, RdapError> {
    let searchable = searchable(repositories, has_token).await?;
    let parameters = Parameters::parse(request.uri.query())?;
    let (query, target) = parse(class, &parameters)?;
    let main = Arc::clone(repositories.main_service());
    let Cursor(page_number, from, progress) = match parameters.get("cursor") {
        Some(cursor) => open_cursor(&main, &target, cursor)
            .ok_or(RequestError::Parameter("The cursor is not from this search."))?,
        None => Cursor(1, SearchPosition::default(), None),
    };
    let left = searchable.within(in_scope(repositories, &query, &parameters))?.0;
    let counted = wants_count(&parameters)?.then_some(PartitionSet(left));

    // The rate limit comes first, so that a limited client never queues for the shared turn.
    client.rate_limit.take(EXTRA_QUERIES).map_err(|seconds| RdapError::TooMany { seconds })?;
    let turn = timeout(WAIT_MAX, TURN.acquire()).await.ok().and_then(Result::ok).ok_or(RdapError::Busy)?;

    let partitions = repositories.partitions.clone();
    let Progress { within, left } = progress.unwrap_or(Progress { within: None, left });
    let current = partitions.current();
    let index = PartitionSet(left & current.0).iter().next();
    let index = within.or(index).filter(|index| current.contains(*index)).ok_or(RdapError::Unavailable)?;
    let left = PartitionSet(left).without(index).0;

    let uri = request.uri.path_and_query().map_or("", |uri| uri.as_str()).to_owned();
    let source = Source::open(repositories, index).await?;
    // A total needs every partition.
    let counted = counted.filter(|counted| counted.0 & !current.0 == 0);
    let mut sources = Vec::new();
    for index in counted.unwrap_or_default().iter() {
        sources.push(Source::open(repositories, index).await?);
    }

    // The thread keeps the turn, so a client that leaves can't start more work.
    let page = spawn_blocking(move || -> Result<RdapResponse, RdapError> {
        let started = Instant::now();
        let search = Search { partitions: &partitions, query: &query, has_token };
        let page = search.page(&source, &from)?;
        let total = if counted.is_some() { search.count(&sources)? } else { None };
        let Source { view, service, .. } = source;

        let progress = Progress { within: page.next.as_ref().map(|_| index), left };

        // A page covers one partition, so the search goes on at the start of the next.
        let next = page.next.or_else(|| (left != 0).then(SearchPosition::default));
        let next =
            next.map(|next| Cursor(page_number + 1, next, (!partitions.is_single()).then_some(progress)));
        let next = next.map(|cursor| seal_cursor(&main, &target, &cursor));
        let next = next.transpose()?.map(|cursor| format!("{}{target}&cursor={cursor}", service.base_url));

        let response = ResponseContext::for_repository(&service, &uri, &view).search_page(
            class,
            &page.results,
            page_number,
            next,
            total,
        );

        // Holding the turn for as long again limits searches to half of the time.
        let pause = started.elapsed();
        tokio::spawn(async move {
            tokio::time::sleep(pause).await;
            drop(turn);
        });
        Ok(response)
    });
    page.await.map_err(|_| RdapError::Internal)?
}

/// The state of one partition.
struct Source {
    index: usize,
    view: View,
    service: Arc<RdapService>,
}

impl Source {
    async fn open<B: Backend>(repositories: &Repositories<B>, index: usize) -> Result<Source, RdapError> {
        let Repository { backend, service } = repositories.get(index).ok_or(RdapError::Unavailable)?;
        Ok(Source { index, view: backend.view(Freshness::Local).await?, service: Arc::clone(service) })
    }
}

struct Search<'a, B> {
    partitions: &'a Partitions<B>,
    query: &'a SearchQuery,
    has_token: bool,
}

impl<B: Backend> Search<'_, B> {
    fn page(&self, source: &Source, from: &SearchPosition) -> Result<SearchPage, RdapError> {
        let mut page = view::search(&source.view, &source.service.cache, self.query, from, self.has_token)?;
        let routes = self.partitions.routes();
        page.results.retain(|result| match result {
            SearchResult::Domain(domain) => {
                let route = routes.of(domain.name.as_str().as_bytes());
                route == Route::Partition(source.index) || routes.is_tld(domain.name.as_str())
            }
            _ => true,
        });
        Ok(page)
    }

    /// The number of results on all pages. `None`: counting takes too long.
    fn count(&self, sources: &[Source]) -> Result<Option<usize>, RdapError> {
        let started = Instant::now();
        let mut total = 0;
        for source in sources {
            let mut next = Some(SearchPosition::default());
            while let Some(from) = next {
                if started.elapsed() > COUNT_TIMEOUT {
                    return Ok(None);
                }
                let page = self.page(source, &from)?;
                total += page.results.len();
                next = page.next;
            }
        }
        Ok(Some(total))
    }
}

/// RFC 8977 section 2.2.
fn wants_count(parameters: &Parameters) -> Result<bool, RequestError> {
    match parameters.get("count").map(str::to_ascii_lowercase).as_deref() {
        Some("true" | "yes" | "1") => Ok(true),
        Some("false" | "no" | "0") | None => Ok(false),
        Some(_) => Err(RequestError::Parameter("The parameter count is true or false.")),
    }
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
fn seal_cursor(service: &RdapService, target: &str, cursor: &Cursor) -> Result<String, RdapError> {
    let mut text = serde_json::to_vec(cursor).map_err(|_| RdapError::Internal)?;
    text.resize(text.len().next_multiple_of(CURSOR_BLOCK), b' ');
    let key = cursor_key(service).ok_or(RdapError::Internal)?;
    let nonce = random::bytes::<NONCE_LEN>();
    key.seal_in_place_append_tag(Nonce::assume_unique_for_key(nonce), Aad::from(target), &mut text)
        .map_err(|_| RdapError::Internal)?;
    Ok(URL_SAFE_NO_PAD.encode([&nonce[..], &text[..]].concat()))
}

fn open_cursor(service: &RdapService, target: &str, cursor: &str) -> Option<Cursor> {
    let mut bytes = URL_SAFE_NO_PAD.decode(cursor).ok()?;
    let (nonce, sealed) = bytes.split_first_chunk_mut::<NONCE_LEN>()?;
    let text = cursor_key(service)?
        .open_in_place(Nonce::assume_unique_for_key(*nonce), Aad::from(target), sealed)
        .ok()?;
    serde_json::from_slice(text).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_search_is_refused_if_all_partitions_in_scope_refuse() {
        let searchable = Searchable { allowed: PartitionSet(0b001), offered: PartitionSet(0b101) };
        let within = |scope| searchable.within(PartitionSet(scope));
        assert!(matches!(within(0b011), Ok(PartitionSet(0b001))));
        assert!(matches!(within(0b010), Err(RdapError::NotImplemented)));
        assert!(matches!(within(0b110), Err(RdapError::Unauthorized(_))));
        assert!(matches!(within(0), Ok(PartitionSet(0))));
    }
}
