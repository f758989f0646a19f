//! Requests with the token of a requester account. `/domain/NAME?ground=WORD` is a disclosure request like any other:
//! it is committed before anything is shown, and the rules decide and notify the registrant.

use std::{collections::BTreeMap, sync::Arc};

use hyper::{Method, http::request::Parts};
use parking_lot::Mutex;
use registry::{
    Actor, Backend, Command, DomainName, Freshness, HOUR_MS, Outcome, Reply, SvTridGenerator, Timestamp,
    contact,
    contact::ContactData,
    crypto::seal::Keys,
    disclosure::{
        self, AccountRequest, CollectionCode, DisclosureCollect, DisclosureState, DisclosureSubmit,
        REASON_MAX, RequesterAccount,
    },
    tld::NameLocation,
    verification::{Claim, Claims},
    view::{self, PublicDomain},
};
use security_log::{EventKind, Interface, SecurityEvent};
use storage::View;

use crate::{
    RdapService,
    connection::Client,
    query_string::Parameters,
    repositories::Repository,
    request_path::RequestError,
    response::{RdapError, RdapResponse, ResponseContext},
};

/// How often a request is prepared, if the registrant's data changes meanwhile.
const ATTEMPTS: usize = 3;

/// How many disclosures a node grants to one account in an hour. It limits what a stolen token reveals.
const DISCLOSURES_MAX: u32 = 100;

/// For each account, the hour of its last disclosure, and how many it got in that hour.
#[derive(Default)]
pub(crate) struct DisclosureCounts(Mutex<BTreeMap<String, (i64, u32)>>);

impl DisclosureCounts {
    fn take(&self, account: &str, now: Timestamp) -> Result<(), RdapError> {
        let mut counts = self.0.lock();
        counts.retain(|_, (hour, _)| *hour == now.0 / HOUR_MS);
        let (_, count) = counts.entry(account.to_owned()).or_insert((now.0 / HOUR_MS, 0));
        if *count == DISCLOSURES_MAX {
            let seconds = (HOUR_MS - now.0 % HOUR_MS) / 1000 + 1;
            return Err(RdapError::TooMany { seconds: seconds.try_into().unwrap_or_default() });
        }
        *count += 1;
        Ok(())
    }
}

/// What a node needs to accept tokens. An edge doesn't have it.
#[derive(Clone)]
pub struct DisclosureKeys {
    pub keys: Arc<Keys>,
    pub svtrids: Arc<SvTridGenerator>,
}

/// An account and its name.
pub(crate) type Account = (String, RequesterAccount);

fn keys_of(service: &RdapService) -> Result<&DisclosureKeys, RdapError> {
    let reason = "This server has only public data and accepts no tokens. Ask the registry for the address of one that does.";
    service.disclosure.as_ref().ok_or_else(|| RdapError::Forbidden(reason.into()))
}

/// An event for the security log. It never names the domain, because a request can be secret.
fn security_event(client: &Client, account: Option<&str>, kind: EventKind) -> SecurityEvent {
    let mut sender = security_log::Client::anonymous(Interface::Rdap, Some(client.address));
    sender.user = account.map(|name| format!("requester {name}"));
    sender.credential = Some("requester_token".to_owned());
    sender.event(kind, "query")
}

/// Records a request for data that the account may not have.
pub(crate) fn record_denial(client: &Client, (name, _): &Account, error: &RdapError) {
    let reason = match error {
        RdapError::Forbidden(_) => "not_permitted",
        RdapError::TooMany { .. } => "throttled",
        _ => return,
    };
    security_event(client, Some(name.as_str()), EventKind::PermissionDenied).failed(reason).record();
}

/// Checks a token in the newest state, so that one that was replaced never works.
pub(crate) async fn authenticate<B: Backend>(
    repository: &Repository<'_, B>,
    client: &Client,
    token: &str,
) -> Result<Account, RdapError> {
    let record_failure =
        |reason: &str| security_event(client, None, EventKind::SignIn).failed(reason).record();
    if !client.is_tls {
        record_failure("no_tls");
        return Err(RdapError::Forbidden(
            "Tokens are accepted only over HTTPS. Have this one replaced.".into(),
        ));
    }
    keys_of(repository.service)?;
    let view = repository.backend.view(Freshness::Linearizable).await?;
    let reason = "The token is not valid. Send it as: Authorization: Bearer ACCOUNT.TOKEN";
    let Some((name, account)) = disclosure::authenticate(&view, token)? else {
        record_failure("invalid_token");
        return Err(RdapError::Unauthorized(reason));
    };

    security_event(client, Some(name.as_str()), EventKind::SignIn).record();
    Ok((name, account))
}

/// Whether a request names a legal ground for seeing data that is not public.
pub(crate) fn has_legal_ground(request: &Parts) -> bool {
    request.uri.query().is_some_and(|query| query.split('&').any(|pair| pair.starts_with("ground=")))
}

/// A command, and what is shown once it is granted.
struct Prepared {
    command: DisclosureSubmit,
    code: String,
    domain: PublicDomain,
    data: ContactData,
    fields: Claims,
}

/// `None`: there is nothing to disclose, so the public answer applies.
pub(crate) async fn respond<B: Backend>(
    request: &Parts,
    &Repository { backend, service }: &Repository<'_, B>,
    client: &Client,
    account: &Account,
    name: &DomainName,
) -> Result<Option<RdapResponse>, RdapError> {
    let parameters = Parameters::parse(request.uri.query())?;
    let (account_name, account) = account;
    let svtrids = &keys_of(service)?.svtrids;

    for _ in 0..ATTEMPTS {
        // A stale view could disclose data under a policy or of a registrant that has since changed.
        let prepared = prepare(
            &backend.view(Freshness::Linearizable).await?,
            service,
            account_name,
            account,
            name,
            &parameters,
        )?;
        // HEAD shows nothing, so it discloses nothing.
        let Some(Prepared { command, code, mut domain, data, fields }) =
            prepared.filter(|_| request.method == Method::GET)
        else {
            return Ok(None);
        };

        service.disclosure_counts.take(account_name, backend.now())?;
        let hash = command.code;
        let command = Command::DisclosureSubmit(Box::new(command));
        let number = match registry::execute(backend, command, Actor::System, svtrids.next()).await? {
            Outcome::Done(Reply::Disclosure { number, state: DisclosureState::Granted, .. }) => number,
            Outcome::Done(Reply::Disclosure { number, state, .. }) => {
                let reason = format!(
                    "The policy or the domain has just changed. Request {number} is {}.",
                    state.as_str()
                );
                return Err(RdapError::Forbidden(reason));
            }
            Outcome::Refused(refusal) => {
                return Err(RdapError::Forbidden(format!("The request was refused: {refusal}.")));
            }
            _ => continue,
        };

        // The collection is submitted before the response is built, so that nothing is shown if that fails.
        let collect = Command::DisclosureCollect(DisclosureCollect { number, code: hash });
        backend.submit(collect, Actor::System, svtrids.next()).await?;
        let event = security_event(client, Some(account_name.as_str()), EventKind::DataAccess);
        event.about([format!("request {number}")]).record();

        if let Some(registrant) = &mut domain.registrant {
            std::sync::Arc::make_mut(registrant).disclose(data, fields);
        }
        let remark =
            format!("Request {number} discloses: {fields}. The code for the link in your e-mail is {code}.");
        let view = backend.view(Freshness::Local).await?;
        let context = ResponseContext::for_repository(service, request.uri.path(), &view);
        return Ok(Some(context.disclosed_domain(&view, &domain, &remark)));
    }

    Err(RdapError::Unavailable)
}

fn prepare(
    db: &View,
    service: &RdapService,
    account_name: &str,
    account: &RequesterAccount,
    name: &DomainName,
    parameters: &Parameters,
) -> Result<Option<Prepared>, RdapError> {
    let Some(domain) = view::domain(db, &service.cache, name)? else { return Ok(None) };
    let NameLocation::Registrable { tld, .. } = service.cache.tlds(db)?.locate(name) else { return Ok(None) };

    let ground = parameters.get("ground").unwrap_or_default();

    // A ground that needs a decision by staff can't be answered within one query.
    let Some(terms) = tld.policy.legal_basis(account.kind, ground).filter(|terms| terms.people == 0) else {
        return Err(RdapError::Forbidden(
            "This TLD discloses nothing at once to your account on that ground. Send a disclosure request, which staff decide.".into(),
        ));
    };
    let fields = requested_fields(parameters)?.unwrap_or_else(|| terms.claims());
    if fields.intersection(terms.claims()).is_empty() {
        return Err(RdapError::Forbidden(format!(
            "That ground allows only these fields: {}.",
            terms.claims()
        )));
    }

    let reason = parameters.get("why").filter(|why| !why.trim().is_empty()).unwrap_or("RDAP query");
    let wants_secrecy = match parameters.get("quiet") {
        None | Some("false") => false,
        Some("true") => true,
        Some(_) => return Err(RequestError::Parameter("quiet is true or false.").into()),
    };
    if reason.chars().count() > REASON_MAX {
        return Err(RequestError::Parameter("why has at most 4,000 characters.").into());
    }

    let Some(automatic) = disclosure::automatic_disclosure(db, name, account.kind, ground, fields)? else {
        return Ok(None);
    };

    let repository = service.cache.repository(db)?;
    let code = CollectionCode::format(random::bytes());
    let keys = keys_of(service)?.keys.for_repository(&repository.name);
    let request = AccountRequest {
        account: (account_name, account),
        name: name.as_str(),
        legal_basis: ground,
        fields,
        reason,
        is_urgent: false,
        wants_secrecy,
    };
    let (command, _) = request.seal(
        keys,
        CollectionCode::hash(&code),
        Some(&automatic),
        [random::bytes(), random::bytes()],
    )?;

    let ((_, registrant), fields) = automatic;
    let data = contact::open(keys.ring, keys.repository, &registrant.handle, &registrant.sealed)?;
    Ok(Some(Prepared { command, code, domain, data, fields }))
}

fn requested_fields(parameters: &Parameters) -> Result<Option<Claims>, RequestError> {
    let claim = |word: &str| {
        let found = Claim::parse(word);
        found.ok_or(RequestError::Parameter(
            "fields lists some of name, address, email and phone, with commas.",
        ))
    };
    parameters.get("fields").map(|words| words.split(',').map(claim).collect()).transpose()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_account_has_a_limit_per_hour() {
        let counts = DisclosureCounts::default();
        let now = Timestamp(HOUR_MS);
        assert_eq!((0..200).filter(|_| counts.take("police", now).is_ok()).count(), 100);
        assert!(counts.take("court", now).is_ok() && counts.take("police", now.plus_ms(HOUR_MS)).is_ok());
    }
}
