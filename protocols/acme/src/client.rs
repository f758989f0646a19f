//! The account, and the order of a certificate.

use crate::{AcmeError, CertificateFile, Challenge, certificate_file::write_secret, http_client::HttpClient};
use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use instant_acme::{
    Account, AccountCredentials, AuthorizationStatus, ChallengeType, Error, ExternalAccountKey, Identifier,
    NewAccount, NewOrder, Order, OrderStatus, RetryPolicy,
};
use serde::{Deserialize, Serialize};
use std::{fs, io, path::PathBuf, time::Duration};
use tokio::sync::Mutex;

/// How long the server may take to validate, and to issue.
const POLLING: RetryPolicy = RetryPolicy::new().timeout(Duration::from_secs(120));

#[derive(Clone, Debug)]
pub struct Settings {
    /// The URL of the server's directory.
    pub directory: String,
    pub email: Option<String>,
    pub ca_file: Option<PathBuf>,
    /// The key ID of an external account, and the file with its MAC key in base64url (RFC 8555 section 7.3.4).
    pub external_account: Option<(String, PathBuf)>,
    /// Where this node keeps its account.
    pub account_file: PathBuf,
}

#[derive(Serialize, Deserialize)]
struct AccountFile {
    directory: String,
    credentials: AccountCredentials,
}

/// This node's client of the server.
pub struct Client {
    pub(crate) settings: Settings,
    pub(crate) http: HttpClient,
    external_account: Option<ExternalAccountKey>,
    /// One order at a time, so that two never create an account each.
    ordering: Mutex<()>,
}

impl Client {
    /// Reads the files that the settings name. It doesn't contact the server.
    pub fn new(settings: Settings) -> Result<Client, AcmeError> {
        let external_account = settings.external_account.as_ref().map(|(id, file)| {
            let text = fs::read_to_string(file).map_err(AcmeError::file(file))?;
            let key = URL_SAFE_NO_PAD.decode(text.trim().trim_end_matches('='));
            let key =
                key.map_err(|_| AcmeError::file(file)(io::Error::other("the key is not in base64url")))?;
            Ok::<_, AcmeError>(ExternalAccountKey::new(id.clone(), &key))
        });
        let external_account = external_account.transpose()?;
        let http = HttpClient::new(settings.ca_file.as_deref())?;
        Ok(Client { settings, http, external_account, ordering: Mutex::default() })
    }

    /// Gets a certificate for a new key, and stores both. `publish` must make a challenge's answer available at its name.
    pub async fn renew<F: Future<Output = ()>>(
        &self,
        file: &CertificateFile,
        publish: impl Fn(Challenge) -> F,
    ) -> Result<(), AcmeError> {
        if let Some(error) = file.postponement() {
            return Err(error);
        }
        let result = Box::pin(self.order(file, publish)).await;
        if let Err(AcmeError::RetryLater { until_s, reason }) = &result {
            file.postpone(*until_s, reason)?;
        }
        result
    }

    async fn order<F: Future<Output = ()>>(
        &self,
        file: &CertificateFile,
        publish: impl Fn(Challenge) -> F,
    ) -> Result<(), AcmeError> {
        let _turn = self.ordering.lock().await;
        let mut order = Box::pin(self.new_order(file)).await?;

        let mut authorizations = order.authorizations();
        while let Some(authorization) = authorizations.next().await {
            let mut authorization = authorization?;
            if authorization.status == AuthorizationStatus::Valid {
                continue;
            }

            let name = authorization.identifier().to_string();
            let Some(mut challenge) = authorization.challenge(ChallengeType::Http01) else {
                return Err(AcmeError::NoHttpChallenge(name));
            };
            let key_authorization = challenge.key_authorization().as_str().to_owned();
            publish(Challenge { name, key_authorization }).await;
            challenge.set_ready().await?;
        }

        match order.poll_ready(&POLLING).await.map_err(AcmeError::from) {
            Ok(OrderStatus::Ready) => {}
            Ok(_) => return Err(failed_validation(&mut order).await.unwrap_or(AcmeError::Refused)),
            Err(error @ AcmeError::RetryLater { .. }) => return Err(error),
            Err(error) => return Err(failed_validation(&mut order).await.unwrap_or(error)),
        }

        let key = order.finalize().await?;
        file.store(&key, &order.poll_certificate(&POLLING).await?)
    }

    /// Creates an account first if this node has none at this server, or if the server has forgotten it.
    async fn new_order(&self, file: &CertificateFile) -> Result<Order, AcmeError> {
        let identifiers: Vec<Identifier> = file.names.iter().cloned().map(Identifier::Dns).collect();
        let order = NewOrder::new(&identifiers);
        if let Some(credentials) = self.stored_account() {
            let account =
                Account::builder_with_http(Box::new(self.http.clone())).from_credentials(credentials).await?;

            // A server may not know the field, fail on it, or count an abandoned order as the replacement (RFC 9773
            // section 5). None of that may let the certificate expire.
            if let Some(id) = file.issued().and_then(|issued| issued.id) {
                let replacement = NewOrder::new(&identifiers).replaces(id);
                match account.new_order(&replacement).await.map_err(AcmeError::from) {
                    Err(AcmeError::Protocol(_) | AcmeError::Unavailable(_)) => {}
                    result => return result,
                }
            }

            match account.new_order(&order).await {
                Err(Error::Api(problem))
                    if problem.r#type.as_ref().is_some_and(|it| it.ends_with(":accountDoesNotExist")) => {}
                result => return Ok(result?),
            }
        }
        Ok(self.create_account().await?.new_order(&order).await?)
    }

    fn stored_account(&self) -> Option<AccountCredentials> {
        let stored: AccountFile =
            serde_json::from_slice(&fs::read(&self.settings.account_file).ok()?).ok()?;
        (stored.directory == self.settings.directory).then_some(stored.credentials)
    }

    async fn create_account(&self) -> Result<Account, AcmeError> {
        let Settings { directory, email, account_file, .. } = &self.settings;
        let mailto = email.as_ref().map(|email| format!("mailto:{email}"));
        let contact = Vec::from_iter(mailto.as_deref());
        let new =
            NewAccount { contact: &contact, terms_of_service_agreed: true, only_return_existing: false };
        let builder = Account::builder_with_http(Box::new(self.http.clone()));
        let (account, credentials) =
            builder.create(&new, directory.clone(), self.external_account.as_ref()).await?;
        let json = serde_json::to_vec(&AccountFile { directory: directory.clone(), credentials });
        write_secret(account_file, &json.map_err(Error::from)?)?;
        Ok(account)
    }
}

/// What the server says about the first challenge that failed.
async fn failed_validation(order: &mut Order) -> Option<AcmeError> {
    let mut authorizations = order.authorizations();
    while let Some(authorization) = authorizations.next().await {
        let mut authorization = authorization.ok()?;
        let state = authorization.refresh().await.ok()?;
        if let Some(problem) = state.challenges.iter().find_map(|challenge| challenge.error.as_ref()) {
            return Some(AcmeError::Validation {
                name: state.identifier().to_string(),
                reason: problem.to_string(),
            });
        }
    }
    None
}
