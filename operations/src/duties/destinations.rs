//! Sets and removes destinations. Their keys are tried here, so that a wrong one shows now and not at midnight.

use super::{key_expiry::KeyExpiry, ssh_keys};
use crate::{
    ApiError, Context, Mutation,
    auth::password_hasher::no_keys,
    operation::Prepared,
    tld::show::find_tld,
    values::{DateTime, Open, Secret},
};
use clap::{Args, ValueEnum};
use openpgp::{OpenPgpError, PublicKey, SecretKey};
use registry::{
    Command, DomainName, HttpUrl, Refusal,
    crypto::{seal::RepositoryKeys, sealed_values},
    duties::{
        self, ApiEndpoint, Channel, Destination, DestinationRemove, DestinationSet, Endpoint, SftpEndpoint,
    },
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::io;
use storage::View;
use zeroize::Zeroizing;

/// The largest private key or password, in bytes.
const SECRET_BYTES_MAX: usize = 64 << 10;

/// Where deposits or reports go.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema, ValueEnum)]
#[serde(rename_all = "kebab-case")]
pub enum DestinationKind {
    /// The escrow agent's SFTP server
    Escrow,
    /// The SFTP server from which ICANN fetches the weekly thin deposit
    Brda,
    /// ICANN's reporting interface
    IcannApi,
    /// The Trademark Clearinghouse's database
    Tmdb,
}

impl From<DestinationKind> for Channel {
    fn from(kind: DestinationKind) -> Channel {
        match kind {
            DestinationKind::Escrow => Channel::Escrow,
            DestinationKind::Brda => Channel::Brda,
            DestinationKind::IcannApi => Channel::IcannApi,
            DestinationKind::Tmdb => Channel::Tmdb,
        }
    }
}

/// A day of the week.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema, ValueEnum)]
#[serde(rename_all = "lowercase")]
pub enum DepositWeekday {
    Monday = 1,
    Tuesday,
    Wednesday,
    Thursday,
    Friday,
    Saturday,
    Sunday,
}

/// The format of detached signatures.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema, ValueEnum)]
#[serde(rename_all = "lowercase")]
pub enum SignatureFormat {
    Armored,
    Binary,
}

/// What is sealed in a destination.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct DestinationCredentials {
    pub ssh_key: Secret,
    /// ASCII-armored, without a passphrase.
    pub signing_key: Secret,
    pub password: Secret,
}

impl DestinationCredentials {
    /// They are empty if the destination is not set.
    ///
    /// # Errors
    /// This node can't decrypt them.
    pub fn load(
        view: &View,
        keys: RepositoryKeys<'_>,
        tld: &DomainName,
        channel: Channel,
    ) -> Result<DestinationCredentials, ApiError> {
        let owner = duties::destination_owner(view, tld, channel)?;
        let key = duties::credentials_key(owner.as_ref().unwrap_or(tld), channel);
        let Some(sealed) = sealed_values::get(view, &key)? else {
            return Ok(DestinationCredentials::default());
        };
        let json = Zeroizing::new(sealed_values::open(keys, &key, &sealed).map_err(|_| no_keys())?);
        serde_json::from_slice(&json).map_err(|_| no_keys())
    }
}

/// A destination while it is being changed.
struct Draft {
    view: View,
    tld: DomainName,
    channel: Channel,
    endpoint: Option<Endpoint>,
    credentials: DestinationCredentials,
    /// Whether the request has a secret. It may be the stored one, which nobody may find out by trying.
    has_secret: bool,
}

impl Draft {
    async fn load(context: &Context, tld: &str, channel: Channel) -> Result<Draft, ApiError> {
        let view = context.view().await?;
        let services = context.services();
        let (tld, _) = find_tld(&view, tld)?;
        let endpoint = duties::destination(&view, &tld, channel)?.map(|old| old.endpoint);
        let credentials = DestinationCredentials::load(
            &view,
            services.keys.for_repository(&services.repository),
            &tld,
            channel,
        )?;
        Ok(Draft { view, tld, channel, endpoint, credentials, has_secret: false })
    }

    fn prepare(self, context: &Context, endpoint: Endpoint) -> Result<Prepared, ApiError> {
        let Draft { view, tld, channel, credentials, has_secret, .. } = self;
        let json = Zeroizing::new(serde_json::to_vec(&credentials).unwrap_or_default());
        if json.len() > SECRET_BYTES_MAX {
            return Err(ApiError::bad_request("too_large", "the private keys are larger than 64 KiB"));
        }
        let services = context.services();
        let key = duties::credentials_key(&tld, channel);
        let credentials = match sealed_values::get(&view, &key)? {
            // Sealing them again would make a repeat look like a change.
            Some(stored) if !has_secret => stored,
            _ => {
                let keys = services.keys.for_repository(&services.repository);
                sealed_values::seal(keys, &key, random::bytes(), &json).map_err(|_| no_keys())?
            }
        };
        let set = DestinationSet { tld, channel, endpoint, credentials };
        Prepared::based_on(&view, Command::DestinationSet(Box::new(set)))
    }
}

fn ensure_given(values: &[(&str, bool)]) -> Result<(), ApiError> {
    let missing: Vec<&str> = values.iter().filter(|(_, is_empty)| *is_empty).map(|(name, _)| *name).collect();
    if missing.is_empty() {
        return Ok(());
    }
    Err(ApiError::bad_request("incomplete", format!("a new destination also needs {}", missing.join(", "))))
}

/// Sets the SFTP server for a TLD's escrow deposits or thin deposits. What is absent stays as it is.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetSftpDestination {
    /// The TLD.
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub tld: String,
    /// Only for the weekly thin deposit (BRDA).
    #[serde(default)]
    pub brda: bool,
    /// The server's name or IP address.
    pub host: Option<String>,
    /// At first 22.
    pub port: Option<u16>,
    /// The login name.
    pub user: Option<String>,
    /// The directory on the server; at first the one after the login.
    pub directory: Option<String>,
    /// The server's public host keys, one on each line.
    pub host_keys: Option<String>,
    /// The private SSH key for the login, without a passphrase.
    pub ssh_key: Option<Secret>,
    /// The receiver's public OpenPGP key, ASCII-armored.
    pub recipient_key: Option<String>,
    /// The registry's secret OpenPGP key, ASCII-armored, without a passphrase.
    pub signing_key: Option<Secret>,
    /// The size at which a deposit is split, in KiB; 0, as at first: it is not.
    pub part_kib: Option<u32>,
    /// At first `armored`.
    pub signature: Option<SignatureFormat>,
    /// The day whose 00:00 UTC a thin deposit has; at first Sunday.
    pub weekday: Option<DepositWeekday>,
}

impl Mutation for SetSftpDestination {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let mut draft =
            Draft::load(context, &self.tld, if self.brda { Channel::Brda } else { Channel::Escrow }).await?;
        let old = match draft.endpoint.take() {
            Some(Endpoint::Sftp(old)) => *old,
            _ => SftpEndpoint {
                port: 22,
                directory: ".".into(),
                armors_signatures: true,
                weekday: 7,
                ..SftpEndpoint::default()
            },
        };

        if self.weekday.is_some() && !self.brda {
            return Err(ApiError::bad_request(
                "weekday",
                "escrow deposits are daily: only a thin deposit has a weekday",
            ));
        }

        draft.has_secret = self.ssh_key.is_some() || self.signing_key.is_some();
        let credentials = &mut draft.credentials;
        if let Some(key) = &self.ssh_key {
            credentials.ssh_key = ssh_keys::parse_identity(key)?;
        }
        if let Some(key) = self.signing_key {
            credentials.signing_key = key;
        }

        let mut new = SftpEndpoint {
            host: self.host.unwrap_or(old.host),
            port: self.port.unwrap_or(old.port),
            user: self.user.unwrap_or(old.user),
            directory: self.directory.unwrap_or(old.directory),
            host_keys: self.host_keys.as_deref().map_or(Ok(old.host_keys), ssh_keys::parse_host_keys)?,
            recipient_key: self.recipient_key.unwrap_or(old.recipient_key),
            part_bytes: self.part_kib.map_or(old.part_bytes, |kib| (kib > 0).then_some(u64::from(kib) << 10)),
            armors_signatures: self
                .signature
                .map_or(old.armors_signatures, |it| it == SignatureFormat::Armored),
            weekday: self.weekday.map_or(old.weekday, |day| day as u8),
            ..SftpEndpoint::default()
        };

        // Checked after the merge, because an update may leave out whatever is stored already.
        ensure_given(&[
            ("the host", new.host.is_empty()),
            ("the user", new.user.is_empty()),
            ("the host key", new.host_keys.is_empty()),
            ("the SSH key", credentials.ssh_key.expose().is_empty()),
            ("the recipient's key", new.recipient_key.is_empty()),
            ("the signing key", credentials.signing_key.expose().is_empty()),
        ])?;

        let invalid = |field: &'static str| {
            move |error: OpenPgpError| ApiError::bad_request(field, format!("{field}: {error}"))
        };

        // The keys are tried now, so that an unusable one is refused before a deposit depends on it.
        new.recipient_fingerprint = try_recipient(&new.recipient_key).map_err(invalid("recipient_key"))?;
        new.signer_fingerprint = try_signer(&credentials.signing_key).map_err(invalid("signing_key"))?;

        draft.prepare(context, Endpoint::Sftp(Box::new(new)))
    }
}

/// The fingerprint of a key that can encrypt.
fn try_recipient(armored: &str) -> Result<String, OpenPgpError> {
    let key = PublicKey::parse(armored.as_bytes())?;
    key.encrypt("", &mut io::empty(), &mut io::sink())?;
    Ok(key.fingerprint())
}

/// The fingerprint of a key that can sign.
fn try_signer(armored: &Secret) -> Result<String, OpenPgpError> {
    let key = SecretKey::parse(armored.expose().as_bytes(), "")?;
    key.sign(&mut io::empty(), false)?;
    Ok(key.public().fingerprint())
}

/// Sets a TLD's account at ICANN's reporting interface. What is absent stays as it is.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetIcannAccount {
    /// The TLD.
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub tld: String,
    /// The interface's base URL.
    pub url: Option<String>,
    /// The login name; at first `TLD_ry`.
    pub user: Option<String>,
    /// The account's password.
    pub password: Option<Secret>,
}

impl Mutation for SetIcannAccount {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        self.prepare_for(context, Channel::IcannApi).await
    }
}

impl SetIcannAccount {
    async fn prepare_for(self, context: &Context, channel: Channel) -> Result<Prepared, ApiError> {
        let mut draft = Draft::load(context, &self.tld, channel).await?;
        let old = match draft.endpoint.take() {
            Some(Endpoint::Api(old)) => old,
            _ if channel == Channel::Tmdb => ApiEndpoint::default(),
            _ => ApiEndpoint { url: String::new(), user: format!("{}_ry", draft.tld) },
        };
        // The rule looks only at the scheme and the characters, as in the feature level that released it.
        if self
            .url
            .as_ref()
            .is_some_and(|url| *url != old.url && !url.is_empty() && HttpUrl::parse(url).is_none())
        {
            let reason = "the URL must begin with https://, and have a valid host and port".to_owned();
            return Err(Refusal::DeliveryInvalid { reason }.into());
        }
        let url = self.url.map_or(old.url, |url| url.trim_end_matches('/').to_owned());
        let user = self.user.unwrap_or(old.user);
        if let Some(password) = self.password {
            draft.credentials.password = password;
            draft.has_secret = true;
        }
        ensure_given(&[
            ("the URL", url.is_empty()),
            ("the user", user.is_empty()),
            ("the password", draft.credentials.password.expose().is_empty()),
        ])?;
        draft.prepare(context, Endpoint::Api(ApiEndpoint { url, user }))
    }
}

/// Sets a TLD's account at the Trademark Clearinghouse's database. What is absent stays as it is.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetTmdbAccount {
    /// The TLD.
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub tld: String,
    /// The database's base URL.
    pub url: Option<String>,
    /// The login name.
    pub user: Option<String>,
    /// The account's password.
    pub password: Option<Secret>,
}

impl Mutation for SetTmdbAccount {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let SetTmdbAccount { tld, url, user, password } = self;
        SetIcannAccount { tld, url, user, password }.prepare_for(context, Channel::Tmdb).await
    }
}

/// Removes a destination and its credentials. Nothing is sent there any more.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RemoveDestination {
    /// Which destination
    #[arg(value_enum)]
    pub kind: DestinationKind,
    /// The TLD
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub tld: String,
    /// The reason, kept in the journal
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for RemoveDestination {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let view = context.view().await?;
        let (tld, _) = find_tld(&view, &self.tld)?;
        let channel = self.kind.into();
        if let Some(owner) = duties::destination_owner(&view, &tld, channel)?
            && owner != tld
        {
            let message = format!("{tld} has no destination of its own, and uses that of {owner}");
            return Err(ApiError::bad_request("tld", message));
        }
        let remove = DestinationRemove { tld, channel };
        Ok(Prepared::with_reason(Command::DestinationRemove(remove), self.reason))
    }
}

/// A destination, without its credentials.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DestinationView {
    pub tld: String,
    /// `escrow`, `brda`, `icann-api` or `tmdb`.
    pub kind: Open<Channel>,
    /// Absent if the TLD has `icann = true`, and this destination is not set.
    pub address: Option<String>,
    pub since: Option<DateTime>,
    /// The fingerprints of the pinned host keys.
    pub host_keys: Vec<String>,
    pub recipient_fingerprint: Option<String>,
    pub signer_fingerprint: Option<String>,
    /// When the recipient's key expires, if it does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recipient_key_expires: Option<DateTime>,
    /// When the signing key expires, if it does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub signing_key_expires: Option<DateTime>,
    pub part_kib: Option<u64>,
    pub signature: Option<SignatureFormat>,
    pub weekday: Option<DepositWeekday>,
}

impl DestinationView {
    pub(super) fn new(
        tld: &DomainName,
        channel: Channel,
        destination: Option<Destination>,
        expiry: KeyExpiry,
    ) -> DestinationView {
        let view = DestinationView {
            tld: tld.to_string(),
            kind: channel.into(),
            address: destination.as_ref().map(|it| it.endpoint.to_string()),
            since: destination.as_ref().map(|it| DateTime(it.since)),
            ..DestinationView::default()
        };
        let Some(Endpoint::Sftp(sftp)) = destination.map(|it| it.endpoint) else { return view };
        let weekday = DepositWeekday::value_variants().iter().find(|day| **day as u8 == sftp.weekday);
        DestinationView {
            host_keys: sftp.host_keys.iter().map(|key| ssh_keys::fingerprint(key)).collect(),
            recipient_fingerprint: Some(sftp.recipient_fingerprint),
            signer_fingerprint: Some(sftp.signer_fingerprint),
            recipient_key_expires: expiry.recipient.map(DateTime),
            signing_key_expires: expiry.signer.map(DateTime),
            part_kib: sftp.part_bytes.map(|bytes| bytes >> 10),
            signature: Some(if sftp.armors_signatures {
                SignatureFormat::Armored
            } else {
                SignatureFormat::Binary
            }),
            weekday: weekday.copied().filter(|_| channel == Channel::Brda),
            ..view
        }
    }
}
