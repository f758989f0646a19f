//! Where a TLD's deposits and reports go, and the credentials for it.
//!
//! A deposit doesn't include the TLDs inside its own. So these inherit the escrow destination, unless they have one.

use super::{invalid, midnight, queue_deposit_report};
use crate::{
    CommandField, DomainName, Feature, Refusal, Reply, RuleError, Timestamp,
    crypto::{
        seal::Sealed,
        sealed_values::{self, SealedKey},
    },
    engine::{
        rule::{Rule, RuleContext},
        tables::{DESTINATION, TLD},
    },
};
use serde::{Deserialize, Serialize};
use std::{fmt, net::IpAddr};
use storage::{Key, Read, Record, StorageError};
use words::words;

/// The most host keys of one server.
const HOST_KEYS_MAX: usize = 8;
/// The largest public key, in bytes.
const KEY_BYTES_MAX: usize = 64 << 10;

words! {
    /// The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    pub enum Channel {
        /// The escrow agent's SFTP server.
        Escrow = "escrow",
        /// The SFTP server from which ICANN fetches thin deposits.
        Brda = "brda",
        /// ICANN's reporting interface.
        IcannApi = "icann-api",
        /// The Trademark Clearinghouse's database.
        Tmdb = "tmdb",
    }
}

impl Key for Channel {
    fn encode(&self, out: &mut Vec<u8>) {
        (*self as u8).encode(out);
    }

    fn decode(bytes: &mut &[u8]) -> Result<Channel, StorageError> {
        let found = Channel::ALL.get(usize::from(u8::decode(bytes)?));
        found.copied().ok_or_else(|| StorageError::corrupt("an unknown channel"))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Destination {
    /// When it was first set. Nothing is due for earlier periods.
    pub since: Timestamp,
    pub endpoint: Endpoint,
    /// When it was last set again, with its credentials.
    #[serde(with = "storage::Since::<8>")]
    pub replaced: Option<Timestamp>,
}

impl Record for Destination {}

/// The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Endpoint {
    Sftp(Box<SftpEndpoint>),
    Api(ApiEndpoint),
}

/// An SFTP server, and how deposits are packed for it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SftpEndpoint {
    pub host: String,
    pub port: u16,
    pub user: String,
    pub directory: String,
    /// The server must have one of these, each as `TYPE BASE64`.
    pub host_keys: Vec<String>,
    /// The receiver's public OpenPGP key, ASCII-armored.
    pub recipient_key: String,
    pub recipient_fingerprint: String,
    pub signer_fingerprint: String,
    /// The size at which the encrypted file is split; `None`: it is not.
    pub part_bytes: Option<u64>,
    pub armors_signatures: bool,
    /// The day whose midnight a thin deposit has: 1 is Monday, 7 is Sunday.
    pub weekday: u8,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApiEndpoint {
    /// Without a slash at the end.
    pub url: String,
    pub user: String,
}

/// The text is stored in the journal: never reword it.
impl fmt::Display for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Endpoint::Sftp(sftp) => {
                let SftpEndpoint { host, port, user, directory, .. } = &**sftp;
                write!(f, "{user}@{host} port {port}, directory {directory}")
            }
            Endpoint::Api(ApiEndpoint { url, user }) => write!(f, "{url} as {user}"),
        }
    }
}

/// Whether a text has only letters, digits and `others`, and can't be taken for an option of a program.
pub(crate) fn is_plain(text: &str, others: &str) -> bool {
    (1..=255).contains(&text.len())
        && !text.starts_with('-')
        && text.chars().all(|c| c.is_ascii_alphanumeric() || others.contains(c))
}

impl SftpEndpoint {
    fn first_error(&self) -> Option<&'static str> {
        let is_host_key = |key: &String| {
            let is_base64 =
                |text: &str| text.bytes().all(|b| b.is_ascii_alphanumeric() || b"+/=".contains(&b));
            key.len() <= 4096
                && key.split_once(' ').is_some_and(|(kind, key)| is_plain(kind, "-@.") && is_base64(key))
        };
        let checks = [
            (
                is_plain(&self.host, "-.") || self.host.parse::<IpAddr>().is_ok(),
                "the host must be a name or an IP address, without a port",
            ),
            (self.port > 0, "the port must be between 1 and 65535"),
            (is_plain(&self.user, "-._@"), "the user may have letters, digits and - . _ @"),
            (
                is_plain(&self.directory, "-._/ "),
                "the directory may have letters, digits, spaces and - . _ /",
            ),
            (
                (1..=HOST_KEYS_MAX).contains(&self.host_keys.len()) && self.host_keys.iter().all(is_host_key),
                "the server needs 1 to 8 host keys, such as ssh-ed25519 AAAA…",
            ),
            (self.recipient_key.len() <= KEY_BYTES_MAX, "the recipient's key is larger than 64 KiB"),
            (self.part_bytes.is_none_or(|bytes| bytes >= 1024), "a part has at least 1 KiB"),
            ((1..=7).contains(&self.weekday), "the weekday must be between 1 and 7"),
        ];
        checks.into_iter().find(|(is_valid, _)| !is_valid).map(|(_, error)| error)
    }
}

impl ApiEndpoint {
    fn first_error(&self) -> Option<&'static str> {
        let rest = self.url.strip_prefix("https://").or_else(|| self.url.strip_prefix("http://127.0.0.1:"));
        if !rest.is_some_and(|rest| is_plain(rest, "-._:/[]")) {
            return Some("the URL must begin with https://, and have no user, query or fragment");
        }
        (!is_plain(&self.user, "-._@")).then_some("the user may have letters, digits and - . _ @")
    }
}

/// Adds or replaces a destination.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DestinationSet {
    pub tld: DomainName,
    pub channel: Channel,
    pub endpoint: Endpoint,
    pub credentials: Sealed,
}

impl Rule for DestinationSet {
    /// Names the server and the key, for the second user and for the journal.
    fn object(&self) -> String {
        let target = format!("{} of {}: {}", self.channel.as_str(), self.tld, self.endpoint);
        match &self.endpoint {
            Endpoint::Sftp(sftp) => format!("{target}, encrypted to {}", sftp.recipient_fingerprint),
            Endpoint::Api(_) => target,
        }
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [Some(self.credentials.epoch), None]
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        if crate::repository::is_sandbox(ctx)? {
            return Err(crate::sandbox::SandboxError::Duty.into());
        }
        if ctx.get(&TLD, &self.tld)?.is_none() {
            return Err(
                Refusal::NotFound { about: CommandField::Object, object: self.tld.to_string() }.into()
            );
        }

        let error = match (&self.endpoint, self.channel) {
            (Endpoint::Sftp(sftp), Channel::Escrow | Channel::Brda) => sftp.first_error(),
            (Endpoint::Api(api), Channel::IcannApi | Channel::Tmdb) => api.first_error(),
            _ => Some("deposits go to an SFTP server, and reports to a URL"),
        };
        if let Some(error) = error {
            return Err(invalid(error));
        }

        let key = (self.tld.clone(), self.channel);
        let old = ctx.get(&DESTINATION, &key)?;
        let new = Destination {
            since: destination(ctx, &self.tld, self.channel)?.map_or(ctx.at, |used| used.since),
            endpoint: self.endpoint.clone(),
            replaced: (old.is_some() && Feature::SecretReplacementTimes.is_on(ctx)?).then_some(ctx.at),
        };
        match old {
            Some(old) => ctx.replace(&DESTINATION, &key, &old, &new)?,
            None => ctx.insert(&DESTINATION, &key, &new)?,
        }
        sealed_values::set(ctx, &credentials_key(&self.tld, self.channel), Some(&self.credentials))?;

        queue_deposit_report(ctx, &self.tld, midnight(ctx.at))?;
        Ok(Reply::Ok)
    }
}

/// Removes a destination with its credentials. The records of past deliveries stay.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DestinationRemove {
    pub tld: DomainName,
    pub channel: Channel,
}

impl Rule for DestinationRemove {
    fn object(&self) -> String {
        format!("{} of {}", self.channel.as_str(), self.tld)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let key = (self.tld.clone(), self.channel);
        let old = ctx.get(&DESTINATION, &key)?.ok_or_else(|| missing(&self.tld, self.channel))?;
        ctx.remove(&DESTINATION, &key, &old)?;
        sealed_values::set(ctx, &credentials_key(&self.tld, self.channel), None)?;
        Ok(Reply::Ok)
    }
}

/// Where a destination's private keys or password are among the [`sealed_values`].
pub fn credentials_key(tld: &DomainName, channel: Channel) -> SealedKey {
    (format!("destination {}", channel.as_str()), tld.to_string())
}

/// The TLD whose destination and credentials `tld` uses: itself, or one around it. `None`: there is none.
pub fn destination_owner(
    db: &impl Read,
    tld: &DomainName,
    channel: Channel,
) -> Result<Option<DomainName>, StorageError> {
    let is_inherited = channel == Channel::Escrow && Feature::InnerTldsInheritEscrow.is_on(db)?;
    let mut candidate = Some(tld.clone());
    while let Some(name) = candidate {
        if db.has(&DESTINATION, &(name.clone(), channel))? {
            return Ok(Some(name));
        }
        candidate = if is_inherited { name.parent() } else { None };
    }
    Ok(None)
}

/// A TLD's own destination, or the one that it inherits.
pub fn destination(
    db: &impl Read,
    tld: &DomainName,
    channel: Channel,
) -> Result<Option<Destination>, StorageError> {
    let Some(owner) = destination_owner(db, tld, channel)? else { return Ok(None) };
    let Some(found) = db.get(&DESTINATION, &(owner.clone(), channel))? else { return Ok(None) };
    if owner == *tld {
        return Ok(Some(found));
    }
    // Nothing is due for the time before the inner TLD existed.
    Ok(db.get(&TLD, tld)?.map(|inner| Destination { since: found.since.max(inner.created), ..found }))
}

pub(super) fn load(db: &impl Read, tld: &DomainName, channel: Channel) -> Result<Destination, RuleError> {
    destination(db, tld, channel)?.ok_or_else(|| missing(tld, channel))
}

fn missing(tld: &DomainName, channel: Channel) -> RuleError {
    let name = channel.as_str();
    invalid(format!("{tld} has no destination {name}: see `namingo-admin duty set --help`"))
}

/// All destinations, inherited ones too, by TLD.
pub fn destinations(db: &impl Read) -> Result<Vec<(DomainName, Channel, Destination)>, StorageError> {
    let mut all = Vec::new();
    for tld in db.row_keys(&TLD, ..) {
        let tld = tld?;
        for channel in Channel::ALL {
            all.extend(destination(db, &tld, channel)?.map(|found| (tld.clone(), channel, found)));
        }
    }
    Ok(all)
}
