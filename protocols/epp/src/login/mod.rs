//! `login` (RFC 5730 section 2.9.1.1): parses the command and checks who may log in.
//!
//! A registrar must come from an address that the operator allows. It authenticates with its password and, if
//! required, with its certificate. If a credential is wrong, the log says which, but the client does not learn it.
//! Sources with too many failures are refused without a check (`throttle`). A password that this node has accepted
//! before is not hashed again (`password_cache`).
//!
//! This folder also protects the node from floods of logins. It may not know the commands that follow one.

pub(crate) mod failure_counts;
pub mod hashing_pool;
mod password_cache;
pub mod throttle;

use std::{fmt, sync::Arc};

use registry::{
    Actor, Backend, Refusal, RegistrarId, SvTrid, WriteClient,
    auth::RequestCredential,
    crypto::{password_hash, seal::Sealed},
    registrar::{self, EppLogin, Registrar, RegistrarPassword},
    repository,
};
use storage::View;
use tokio::time::Instant;
use tracing::info;

use crate::{
    dispatch::unknown_extension,
    error::{EppError, from_outcome, from_rule_error, from_seal_error},
    ext::{
        Extensions,
        login_sec::{self, LoginSec, SecurityEvent},
    },
    greeting::ServiceMenu,
    response::{ResponseBody, error_value::CommandSubject, result_code::ResultCode},
    secret_string::SecretText,
    session::{LoggedInClient, Session},
    xml::{
        Element, ErrorValue, Ns, SyntaxError,
        simple_types::{check_length, collapse, language, token},
    },
};
use hashing_pool::{PasswordOwner, PasswordPoolError};
use throttle::ThrottleDecision;
use words::words;

#[derive(Debug)]
pub struct LoginCommand {
    pub client: String,
    pub password: SecretText,
    pub new_password: Option<SecretText>,
    /// Two numbers with a dot. The schema allows only `1.0`, but other versions get code 2100 instead of a syntax
    /// error.
    pub version: String,
    pub language: String,
    /// Namespaces of the objects that the client wants to manage.
    pub objects: Vec<String>,
    /// Namespaces of the extensions that the client wants to use.
    pub extensions: Vec<String>,
    /// The data of the extension `loginSec-1.0`, if present.
    pub security: Option<LoginSec>,
}

/// Parses `loginType`.
pub fn parse(
    element: &Element<'_>,
    extensions: &mut Extensions<'_, '_>,
) -> Result<LoginCommand, SyntaxError> {
    let security = extensions.opt(Ns::LoginSec, "loginSec", login_sec::parse)?;
    element.seq(|s| {
        let client = s.one("clID", token(3, 16))?;
        let password = s.one("pw", secret)?;
        let new_password = s.opt("newPW", secret)?;
        let (version, language) = s.one("options", options)?;
        let (objects, extensions) = s.one("svcs", services)?;
        Ok(LoginCommand { client, password, new_password, version, language, objects, extensions, security })
    })
}

/// Parses `pwType`.
fn secret(element: &Element<'_>) -> Result<SecretText, SyntaxError> {
    element.leaf(|_, text| check_length(element, collapse(text).into_owned(), 6, 16)).map(SecretText::new)
}

fn options(element: &Element<'_>) -> Result<(String, String), SyntaxError> {
    element.seq(|s| Ok((s.one("version", version)?, s.one("lang", |e| e.leaf(|_, text| language(e, text)))?)))
}

// DEVIATION: the schema enumerates 1.0, so that any other version would be 2001; RFC 5730 has 2100 for it.
fn version(element: &Element<'_>) -> Result<String, SyntaxError> {
    element.leaf(|_, text| {
        let version = collapse(text);
        let right = version.split_once('.').is_some_and(|(major, minor)| {
            !major.is_empty()
                && major.bytes().all(|byte| matches!(byte, b'1'..=b'9'))
                && !minor.is_empty()
                && minor.bytes().all(|byte| byte.is_ascii_digit())
        });
        if right {
            Ok(version.into_owned())
        } else {
            Err(SyntaxError::schema(element, "a version is written as 1.0"))
        }
    })
}

fn services(element: &Element<'_>) -> Result<(Vec<String>, Vec<String>), SyntaxError> {
    element.seq(|s| {
        let objects = s.many("objURI", 1..=usize::MAX, uri)?;
        let extensions = s.opt("svcExtension", |e| e.seq(|s| s.many("extURI", 1..=usize::MAX, uri)))?;
        Ok((objects, extensions.unwrap_or_default()))
    })
}

/// Parses `anyURI`, which accepts any text (XML Schema part 2, section 3.2.17). The login then compares it with the
/// greeting.
fn uri(element: &Element<'_>) -> Result<String, SyntaxError> {
    element.leaf(|_, text| Ok(collapse(text).into_owned()))
}

/// Why a login is refused.
#[derive(Clone, Debug)]
enum LoginFailure {
    /// Too many failures from this source, so the password was not checked.
    Throttled,
    /// A credential was wrong. Only the logs say which.
    BadCredentials(Credential),
    /// The client learns this reason too.
    Refused(Refusal),
}

words! {
    /// Its word goes into the command log, if it was wrong.
    enum Credential {
        Client = "login_unknown_client",
        Password = "login_wrong_password",
        Certificate = "login_wrong_certificate",
    }
}

impl fmt::Display for LoginFailure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            LoginFailure::Throttled => f.write_str("too many failures from its source"),
            LoginFailure::BadCredentials(Credential::Client) => f.write_str("unknown clID"),
            LoginFailure::BadCredentials(Credential::Password) => f.write_str("wrong password"),
            LoginFailure::BadCredentials(Credential::Certificate) => f.write_str("wrong client certificate"),
            LoginFailure::Refused(refusal) => f.write_str(refusal.reason()),
        }
    }
}

/// A login whose password is to be checked.
struct Attempt<'a> {
    login: &'a LoginCommand,
    password: &'a SecretText,
    owner: &'a PasswordOwner,
    svtrid: SvTrid,
}

impl<B: Backend> Session<B> {
    /// Logs a registrar in, and changes its password if requested. `extension` is an unknown extension of the command,
    /// if there is one.
    pub(crate) async fn login(
        &mut self,
        login: &LoginCommand,
        extension: Option<&str>,
        svtrid: SvTrid,
    ) -> Result<ResponseBody, EppError> {
        // First, so that a refused source can't make this node ask the leader.
        self.check_throttle(login, svtrid)?;
        let (password, new_password) = login.passwords()?;

        let view = self.view().await?;
        let menu = ServiceMenu::read(&view).map_err(|error| from_rule_error(error.into()))?;
        let repository = repository::load(&view).map_err(from_rule_error)?.name;
        let found =
            registrar::by_handle(&view, &login.client).map_err(|error| from_rule_error(error.into()))?;
        self.check_address(&view, login, found.as_ref(), svtrid)?;

        // The view is released so that it isn't held while the password check waits for its turn.
        drop(view);

        let owner = PasswordOwner { repository, handle: registrar::fold_handle(&login.client) };
        let attempt = Attempt { login, password: &password, owner: &owner, svtrid };
        let (id, registrar) = self.authenticate(&attempt, found).await?;

        // Only after the password was checked. Otherwise anybody could make this node ask the leader and write to the
        // log.
        extension.map_or(Ok(()), |uri| Err(unknown_extension(uri)))?;
        let announced = check_options(login, &menu)?;

        let Some(guard) =
            self.service.sessions.register(id, self.session_info(&registrar), registrar.sessions_max)
        else {
            let most = registrar.sessions_max;
            info!(%svtrid, client = registrar.handle, peer = %self.peer.address, most, "login refused: sessions");
            return Err(EppError::refused(&Refusal::TooManySessions { max: most }));
        };

        // This follows the session limit, so that a login refused for it leaves the password unchanged.
        if let Some(new) = &new_password {
            validate_new_password(login, new, &password, &registrar.handle)?;
            self.change_password(new, id, &registrar, &owner, svtrid).await?;
        }

        let events = self.events(id, &registrar, new_password.as_ref().unwrap_or(&password));
        let agent = login.security.as_ref().and_then(|security| security.user_agent.as_deref());
        info!(%svtrid, client = registrar.handle, peer = %self.peer.address, agent, "logged in");

        let PasswordOwner { repository, .. } = owner;
        self.guard = Some(guard);
        let response = ResponseBody {
            extensions: login_sec::data(events).into_iter().collect(),
            ..ResponseBody::default()
        };
        let response = response.retain_announced(&announced);
        let offered = [menu.objects, menu.extensions].concat();
        let login = self.login_of(&registrar);
        self.client = Some(Arc::new(LoggedInClient {
            id,
            login,
            handle: registrar.handle,
            repository,
            offered,
            announced,
        }));
        Ok(ResponseBody { queue: self.queue_state(id).await, ..response })
    }

    fn login_of(&self, registrar: &Registrar) -> EppLogin {
        EppLogin { client: self.client_info(), session_resets: registrar.session_resets }
    }

    fn session_info(&self, registrar: &Registrar) -> crate::SessionInfo {
        crate::SessionInfo { login: self.login_of(registrar), since: self.backend.now() }
    }

    /// Returns security events for the registrar. Resets the count of failed logins, even if the client does not see
    /// it.
    fn events(&self, id: RegistrarId, registrar: &Registrar, password: &SecretText) -> Vec<SecurityEvent> {
        let until = registrar.certificate_expiry(self.client_info().certificate);
        let weak = password_hash::validate(password.reveal(), &registrar.handle).err();
        let failed = Some(self.service.failed_logins.take(id)).filter(|count| *count > 0);
        let events = [
            until.and_then(|until| SecurityEvent::certificate(until, self.backend.now())),
            weak.map(|weak| SecurityEvent::weak_password(&weak.to_string())),
            self.peer.tls_info.is_tls12.then(SecurityEvent::old_tls),
            failed.map(SecurityEvent::failed_logins),
        ];
        events.into_iter().flatten().collect()
    }

    async fn authenticate(
        &mut self,
        attempt: &Attempt<'_>,
        found: Option<(RegistrarId, Registrar)>,
    ) -> Result<(RegistrarId, Registrar), EppError> {
        let source = self.peer.address.ip();
        let is_right = match &found {
            // Otherwise a quick refusal would tell a client without the certificate that the password is right.
            Some((id, registrar)) if self.check_certificate(registrar).is_ok() => {
                self.check_password_with_cache(attempt, *id, &registrar.password).await?
            }
            // An unknown client goes through the check too, and is refused like a wrong password.
            _ => {
                let stored = found.as_ref().map(|(_, registrar)| &registrar.password);
                self.hash_password(attempt, stored, Instant::now()).await?
            }
        };

        let id = found.as_ref().map(|(id, _)| *id);
        let cause = match found {
            None => LoginFailure::BadCredentials(Credential::Client),
            Some(_) if !is_right => LoginFailure::BadCredentials(Credential::Password),
            Some(found) => match self.check_certificate(&found.1) {
                Err(cause) => cause,
                Ok(()) => {
                    self.service.login_throttle.record_success(source, &attempt.owner.handle);
                    return Ok(found);
                }
            },
        };

        if matches!(cause, LoginFailure::BadCredentials(_)) {
            id.into_iter().for_each(|id| self.service.failed_logins.increment(id));
            self.service.login_throttle.record_failure(source, &attempt.owner.handle);
        }
        Err(self.login_refused(attempt.login, &cause, attempt.svtrid))
    }

    /// Whether the password is right. A right one is hashed once for all logins that have it, and a wrong one for each.
    async fn check_password_with_cache(
        &mut self,
        attempt: &Attempt<'_>,
        id: RegistrarId,
        stored: &Sealed,
    ) -> Result<bool, EppError> {
        let source = self.peer.address.ip();
        let cache = Arc::clone(&self.service.passwords.cache);
        let candidate = cache.candidate(id, stored, attempt.password);

        // The login that hashes fills the cache before it lets go of the shared check. So with the check taken first, no
        // login can miss both.
        let shared = cache.shared_check(candidate);
        if !cache.accepts(candidate, source) {
            let arrival = Instant::now();
            let mut has_hashed = false;
            // If the first login gets no place in the queue, or its session ends, the next one takes over.
            let checked = shared.get_or_try_init(|| {
                has_hashed = true;
                self.hash_password(attempt, Some(stored), arrival)
            });
            let is_right = *checked.await?;

            if !is_right {
                return if has_hashed {
                    Ok(false)
                } else {
                    self.hash_password(attempt, Some(stored), Instant::now()).await
                };
            }
        }

        cache.insert(candidate, source);
        Ok(true)
    }

    /// Whether the password is the one behind `stored`. The wait for a place in the queue counts from `arrival`.
    async fn hash_password(
        &mut self,
        attempt: &Attempt<'_>,
        stored: Option<&Sealed>,
        arrival: Instant,
    ) -> Result<bool, EppError> {
        let permit = self.service.passwords.acquire_since(self.peer.address.ip(), arrival).await?;
        // Other logins from this source may have failed while this one waited.
        self.check_throttle(attempt.login, attempt.svtrid)?;

        let checked = self.service.passwords.check(
            permit,
            self.service.keys.clone(),
            attempt.owner.clone(),
            stored.cloned(),
            attempt.password.clone(),
        );
        let is_right = checked.await?;
        self.service.metrics.record_login_hash();
        Ok(is_right)
    }

    /// Checks the address before the password, so that a client at a wrong address learns nothing about the password.
    /// Whether a clID exists is not secret.
    fn check_address(
        &mut self,
        view: &View,
        login: &LoginCommand,
        found: Option<&(RegistrarId, Registrar)>,
        svtrid: SvTrid,
    ) -> Result<(), EppError> {
        let Some((id, registrar)) = found else { return Ok(()) };
        let source = self.peer.address.ip();
        let refusal =
            registrar.epp_address_refusal(view, source).map_err(|error| from_rule_error(error.into()))?;
        let Some(refusal) = refusal else { return Ok(()) };

        self.service.failed_logins.increment(*id);
        self.service.login_throttle.record_failure(source, &registrar::fold_handle(&registrar.handle));
        Err(self.login_refused(login, &LoginFailure::Refused(refusal), svtrid))
    }

    /// Checks the client certificate. A client with the right password learns if its own certificate has expired. For
    /// any other certificate it learns only that something is wrong.
    fn check_certificate(&self, registrar: &Registrar) -> Result<(), LoginFailure> {
        let client_info = self.client_info();
        let is_known = registrar.certificate_expiry(client_info.certificate).is_some();
        match registrar.validate_certificate(client_info.certificate, self.backend.now()) {
            Err(refusal) if is_known => Err(LoginFailure::Refused(refusal)),
            Err(_) => Err(LoginFailure::BadCredentials(Credential::Certificate)),
            Ok(()) if registrar.suspended.is_some() => Err(LoginFailure::Refused(Refusal::Suspended)),
            Ok(()) => Ok(()),
        }
    }

    /// Refuses a login from a source with too many failures.
    fn check_throttle(&mut self, login: &LoginCommand, svtrid: SvTrid) -> Result<(), EppError> {
        match self.service.login_throttle.check(self.peer.address.ip()) {
            ThrottleDecision::Allow => Ok(()),
            ThrottleDecision::Refuse { log: true } => {
                Err(self.login_refused(login, &LoginFailure::Throttled, svtrid))
            }
            ThrottleDecision::Refuse { log: false } => {
                self.is_known_flood = true;
                Err(self.login_error(&LoginFailure::Throttled))
            }
        }
    }

    /// Refuses a login and logs the reason.
    fn login_refused(&mut self, login: &LoginCommand, cause: &LoginFailure, svtrid: SvTrid) -> EppError {
        // A clID that is not known to exist may be a password.
        let is_known =
            !matches!(cause, LoginFailure::Throttled | LoginFailure::BadCredentials(Credential::Client));
        let client = if is_known { login.client.as_str() } else { "-" };
        info!(%svtrid, client, peer = %self.peer.address, why = %cause, "login refused");
        self.login_error(cause)
    }

    fn login_error(&mut self, cause: &LoginFailure) -> EppError {
        self.login_failures += 1;
        self.login_cause = match cause {
            LoginFailure::Throttled => Some("login_throttled"),
            LoginFailure::BadCredentials(credential) => Some(credential.as_str()),
            LoginFailure::Refused(_) => None,
        };
        let code = if self.login_failures >= self.service.limits.login_failures_max {
            ResultCode::AuthenticationEnding
        } else {
            ResultCode::Authentication
        };
        let reason = match cause {
            LoginFailure::Refused(refusal) => return EppError { code, ..EppError::refused(refusal) },
            LoginFailure::Throttled => "too many logins from your address failed; try again in a minute",
            LoginFailure::BadCredentials(_) => "unknown clID, wrong password or wrong client certificate",
        };
        EppError { code, reason: reason.to_owned(), ..EppError::refused(&Refusal::AuthenticationFailed) }
    }

    async fn change_password(
        &self,
        new: &SecretText,
        id: RegistrarId,
        registrar: &Registrar,
        owner: &PasswordOwner,
        svtrid: SvTrid,
    ) -> Result<(), EppError> {
        let salt = random::bytes();
        let nonce = random::bytes();
        let permit = self.service.passwords.acquire(self.peer.address.ip()).await?;
        let sealed = self.service.passwords.seal(
            permit,
            self.service.keys.clone(),
            owner.clone(),
            salt,
            nonce,
            new.clone(),
        );
        let password = sealed.await?;

        let handle = registrar.handle.as_str();
        let change = RegistrarPassword { handle: handle.to_owned(), password, ends_sessions: false };
        let command = registry::Command::RegistrarPassword(Box::new(change));
        // Otherwise a login that is under way could replace the password with which staff have just shut it out.
        let credential = Some(RequestCredential::EppSession(self.login_of(registrar)));
        let client = WriteClient { credential, hang_up: None };
        let outcome =
            registry::execute_for(&self.backend, command, Actor::Registrar(id), svtrid, client).await;
        let subject = CommandSubject::new(Ns::Epp, handle);
        let result = from_outcome(outcome, &subject).map(drop);
        self.record_new_password(handle, result.as_ref().err(), svtrid);
        result
    }
}

impl LoginCommand {
    /// Returns the password and the new one, from the command or the extension.
    fn passwords(&self) -> Result<(SecretText, Option<SecretText>), EppError> {
        let security = self.security.as_ref();
        let extended = security.and_then(|security| security.password.as_ref());
        let new = security.and_then(|security| security.new_password.as_ref());
        let password = login_sec::select_password("pw", &self.password, extended)?;
        let new = match (&self.new_password, new) {
            (None, Some(new)) => Some(new.clone()),
            (plain, new) => {
                plain.as_ref().map(|plain| login_sec::select_password("newPW", plain, new)).transpose()?
            }
        };
        Ok((password, new))
    }

    fn wants_events(&self) -> bool {
        self.extensions.iter().any(|uri| uri == Ns::LoginSec.uri())
    }
}

/// # Errors
/// The new password is the old one, or is too weak.
fn validate_new_password(
    login: &LoginCommand,
    new: &SecretText,
    old: &SecretText,
    handle: &str,
) -> Result<(), EppError> {
    let result = if new == old {
        Err(password_hash::WeakPassword::Unchanged)
    } else {
        password_hash::validate(new.reveal(), handle)
    };
    result.map_err(|weak| {
        let reason = format!("the new password was rejected: {weak}");
        let mut refused = EppError::new(ResultCode::ParameterPolicy, reason).with_value(ErrorValue::new(
            Ns::Epp,
            "newPW",
            "",
        ));
        if login.wants_events() {
            refused.extensions.extend(login_sec::data(vec![SecurityEvent::new_password(&weak.to_string())]));
        }
        refused
    })
}

/// Checks version and language. Returns the announced namespaces that this server offers. Many clients announce a fixed
/// list, so others are left out, and only the commands that use them are refused.
fn check_options(login: &LoginCommand, menu: &ServiceMenu) -> Result<Vec<Ns>, EppError> {
    let refuse = |code, local: &str, text: &str, reason: &'static str| {
        let value = ErrorValue::new(Ns::Epp, local, text);
        Err(EppError::new(code, reason).with_value(value))
    };
    if login.version != "1.0" {
        return refuse(ResultCode::UnimplementedVersion, "version", &login.version, "the version is 1.0");
    }
    if !login.language.eq_ignore_ascii_case("en") {
        return refuse(ResultCode::UnimplementedOption, "lang", &login.language, "the language is en");
    }
    let objects = login.objects.iter().map(|uri| Ns::from_uri(uri)).filter(|ns| menu.objects.contains(ns));
    let extensions = login.extensions.iter().map(|uri| Ns::from_uri(uri));
    Ok(objects.chain(extensions.filter(|ns| menu.extensions.contains(ns) || *ns == Ns::Verify)).collect())
}

impl From<PasswordPoolError> for EppError {
    fn from(reason: PasswordPoolError) -> EppError {
        match reason {
            PasswordPoolError::Busy => {
                EppError::new(ResultCode::Failed, "too many logins at a time; try again")
            }
            PasswordPoolError::Sealed(error) => from_seal_error(&error),
        }
    }
}
