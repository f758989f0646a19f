//! The networks and client certificates from which a registrar may connect. They are checked at login and as long as a
//! session lasts.
//!
//! The password is in `crate::crypto::password_hash`. `epp` ends the sessions.

use super::{ANYWHERE, Registrar, anywhere, create::invalid};
use crate::{
    Feature,
    engine::refusal::{Refusal, RuleError},
    types::time::Timestamp,
};
use ipnet::IpNet;
use serde::{Deserialize, Serialize};
use std::net::IpAddr;
use storage::{Read, StorageError};

/// How many client certificates are accepted at a time: the one in use, and its replacement.
pub const CERTIFICATES_MAX: usize = 2;
/// How many networks a registrar can have.
pub const NETWORKS_MAX: usize = 100;
/// Length in bits of the prefix of an IPv4 address that is written as an IPv6 address.
const MAPPED: u8 = 96;

/// A client certificate that a registrar may log in with, together with its password.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AcceptedCertificate {
    /// SHA-256 of the certificate (DER).
    pub fingerprint: [u8; 32],
    /// The certificate is not accepted from this time on; `None`: only its fingerprint is known.
    pub until: Option<Timestamp>,
}

/// Changes to the certificates and networks of a registrar.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccessChange {
    pub add_certificate: Option<AcceptedCertificate>,
    pub withdraw_certificate: Option<[u8; 32]>,
    /// Removes all certificates: none is required.
    pub no_certificate: bool,
    pub allow_from: Vec<IpNet>,
    pub disallow_from: Vec<IpNet>,
    /// Replaces all networks with those that admit every address.
    pub allow_from_anywhere: bool,
}

/// The client of a session.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClientInfo {
    pub address: IpAddr,
    /// The fingerprint of its client certificate.
    pub certificate: Option<[u8; 32]>,
}

/// What an EPP session came from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EppLogin {
    pub client: ClientInfo,
    /// [`Registrar::session_resets`] in the row whose password the login has matched.
    pub session_resets: Option<u32>,
}

impl Registrar {
    /// Ends its EPP sessions for good, also on a node that learns of it only after its access is back.
    pub(super) fn end_epp_sessions(&mut self, db: &impl Read) -> Result<(), StorageError> {
        if Feature::WritesCarryCredentials.is_on(db)? {
            self.session_resets = Some(self.session_resets.unwrap_or(0).wrapping_add(1));
        }
        Ok(())
    }

    /// Why an open EPP session may not continue. `None` if it may.
    pub fn session_refusal(
        &self,
        db: &impl Read,
        login: &EppLogin,
        at: Timestamp,
    ) -> Result<Option<Refusal>, StorageError> {
        if self.suspended.is_some() {
            return Ok(Some(Refusal::Suspended));
        }
        if login.session_resets != self.session_resets {
            return Ok(Some(Refusal::AccessEnded));
        }
        let of_address = self.epp_address_refusal(db, login.client.address)?;
        Ok(of_address.or_else(|| self.validate_certificate(login.client.certificate, at).err()))
    }

    /// Why it may not use EPP from an address. `None` if it may.
    pub fn epp_address_refusal(
        &self,
        db: &impl Read,
        address: IpAddr,
    ) -> Result<Option<Refusal>, StorageError> {
        let address = address.to_canonical();
        if !address.is_loopback() && self.is_loopback_only(db)? {
            return Ok(Some(Refusal::AccessNotSetUp { address: address.to_string() }));
        }
        Ok(self.validate_address(address).err())
    }

    /// Checks an address against its networks, which apply to EPP and to API tokens.
    ///
    /// # Errors
    /// [`Refusal::AddressNotAllowed`].
    pub fn validate_address(&self, address: IpAddr) -> Result<(), Refusal> {
        let address = address.to_canonical();
        if self.allow_from.is_empty() || self.allow_from.iter().any(|network| network.contains(&address)) {
            return Ok(());
        }
        Err(Refusal::AddressNotAllowed { address: address.to_string() })
    }

    /// # Errors
    /// [`Refusal::CertificateNotAccepted`].
    pub fn validate_certificate(&self, presented: Option<[u8; 32]>, at: Timestamp) -> Result<(), Refusal> {
        let accepts_client = |c: &AcceptedCertificate| {
            Some(c.fingerprint) == presented && c.until.is_none_or(|until| at < until)
        };
        if self.certificates.is_empty() || self.certificates.iter().any(accepts_client) {
            return Ok(());
        }
        Err(Refusal::CertificateNotAccepted)
    }

    /// When the client's certificate expires, if it is one that the registrar must use.
    pub fn certificate_expiry(&self, presented: Option<[u8; 32]>) -> Option<Timestamp> {
        self.certificates.iter().find(|c| Some(c.fingerprint) == presented)?.until
    }
}

/// The stored form of a network: IPv4 addresses written as IPv6 become IPv4, and bits after the prefix are cleared.
pub fn canonical_network(network: &IpNet) -> IpNet {
    let IpNet::V6(v6) = network else { return network.trunc() };
    let mapped = v6.prefix_len().checked_sub(MAPPED).zip(v6.network().to_ipv4_mapped());
    match mapped {
        Some((prefix, v4)) => IpNet::new(v4.into(), prefix).map_or(*network, |network| network.trunc()),
        None => network.trunc(),
    }
}

/// Checks the networks of a new registrar.
///
/// # Errors
/// One is not a valid choice, or there are too many.
pub(super) fn networks(requested: &[IpNet]) -> Result<Vec<IpNet>, Refusal> {
    let mut all = Vec::new();
    allow(&mut all, requested)?;
    Ok(all)
}

fn allow(all: &mut Vec<IpNet>, requested: &[IpNet]) -> Result<(), Refusal> {
    for network in requested.iter().map(canonical_network) {
        if !all.contains(&network) {
            all.push(network);
        }
    }
    if all.len() > NETWORKS_MAX {
        return Err(invalid("allow_from", &format!("{NETWORKS_MAX} networks at most")));
    }
    all.sort_unstable();
    Ok(())
}

/// Adds a certificate to those of a registrar.
///
/// # Errors
/// It has already expired, or there are too many.
pub(super) fn accept(
    all: &mut Vec<AcceptedCertificate>,
    new: AcceptedCertificate,
    at: Timestamp,
) -> Result<(), Refusal> {
    if let Some(ended) = new.until.filter(|until| *until <= at) {
        return Err(invalid("certificate", &format!("it ended on {ended}")));
    }
    all.retain(|old| old.fingerprint != new.fingerprint);
    all.push(new);
    if all.len() > CERTIFICATES_MAX {
        let reason = format!("{CERTIFICATES_MAX} are accepted at a time; withdraw one");
        return Err(invalid("certificate", &reason));
    }
    Ok(())
}

impl AccessChange {
    /// Whether it can let in a client that is refused now.
    pub(crate) fn admits_clients(&self) -> bool {
        self.add_certificate.is_some()
            || self.no_certificate
            || !self.allow_from.is_empty()
            || self.allow_from_anywhere
    }

    /// Changes `new`. A change that would remove all restrictions by accident is refused: to remove the last
    /// certificate or network, the command must state that none is required any more.
    ///
    /// # Errors
    /// An item does not exist, there are too many, or it is the last one.
    pub(super) fn apply(&self, db: &impl Read, new: &mut Registrar, at: Timestamp) -> Result<(), RuleError> {
        let had_certificate = !new.certificates.is_empty();
        self.change_certificates(&mut new.certificates, at)?;

        // The choice of anywhere gives way to any network. It also ends with the last certificate, which may have been
        // the reason for it.
        let loses_certificates = had_certificate && new.certificates.is_empty();
        let is_revoked = ANYWHERE.iter().all(|network| self.disallow_from.contains(network));
        let is_replaced = self.disallow_from.is_empty() && !self.allow_from.is_empty();
        let ends_anywhere = new.allow_from == ANYWHERE
            && (loses_certificates || is_revoked || is_replaced)
            && Feature::PasswordOnlyOnLoopback.is_on(db)?;
        if ends_anywhere {
            new.allow_from = networks(&self.allow_from)?;
        } else {
            self.change_networks(&mut new.allow_from)?;
        }

        if self.allow_from_anywhere && new.allow_from.is_empty() {
            new.allow_from = anywhere(db)?;
        }
        Ok(())
    }

    fn change_certificates(&self, all: &mut Vec<AcceptedCertificate>, at: Timestamp) -> Result<(), Refusal> {
        if self.no_certificate {
            all.clear();
        }
        if let Some(removed) = self.withdraw_certificate {
            let index = all.iter().position(|old| old.fingerprint == removed);
            all.remove(
                index.ok_or_else(|| invalid("certificate", "it is not among those that are accepted"))?,
            );
            if all.is_empty() && self.add_certificate.is_none() {
                let reason = "it is the only one, and without any the password alone would let in: add the new one in the \
                           same command, suspend the registrar, or say that no certificate is demanded";
                return Err(invalid("certificate", reason));
            }
        }
        self.add_certificate.map_or(Ok(()), |new| accept(all, new, at))
    }

    fn change_networks(&self, all: &mut Vec<IpNet>) -> Result<(), Refusal> {
        if self.allow_from_anywhere {
            all.clear();
        }
        for removed in self.disallow_from.iter().map(canonical_network) {
            let index = all.iter().position(|old| *old == removed);
            all.remove(index.ok_or_else(|| invalid("allow_from", &format!("{removed} is not in the list")))?);
        }
        if all.is_empty() && !self.disallow_from.is_empty() && self.allow_from.is_empty() {
            let reason = "the list would be empty, and the registrar could come from anywhere: add a network in the same \
                       command, or say that it may come from anywhere";
            return Err(invalid("allow_from", reason));
        }
        allow(all, &self.allow_from)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::crypto::seal::{Keys, SealContext};

    fn nets(texts: &[&str]) -> Vec<IpNet> {
        texts.iter().map(|text| text.parse().unwrap()).collect()
    }

    fn access(allow_from: &[&str], certificates: Vec<AcceptedCertificate>) -> Registrar {
        let keys = Keys::new(&[(1, [9; 64])].into());
        let context = SealContext { repository: "main", kind: "password", handle: "alpha" };
        Registrar {
            handle: "alpha".into(),
            created: Timestamp(0),
            updated: None,
            profile: Default::default(),
            password: keys.seal(&context, Default::default(), b"").unwrap(),
            certificates,
            allow_from: networks(&nets(allow_from)).unwrap(),
            suspended: None,
            sessions_max: 1,
            maximum_data: false,
            attests: false,
            status_tolerance: false,
            freeze_index: None,
            write_budget: None,
            session_resets: None,
            credentials_replaced: None,
            billing: Default::default(),
            row: (0, 0),
        }
    }

    #[test]
    fn ipv4_mapped_addresses_match_ipv4_networks() {
        let access = access(&["192.0.2.7/24", "::ffff:198.51.100.0/120", "2001:db8::1/64"], Vec::new());
        assert_eq!(access.allow_from, nets(&["192.0.2.0/24", "198.51.100.0/24", "2001:db8::/64"]));
        let is_allowed = |address: &str| access.validate_address(address.parse().unwrap()).is_ok();
        for address in ["192.0.2.255", "::ffff:192.0.2.1", "198.51.100.1", "2001:db8::ffff"] {
            assert!(is_allowed(address), "{address}");
        }
        for address in ["192.0.3.0", "::ffff:192.0.3.0", "::192.0.2.1", "2001:db8:0:1::1"] {
            assert!(!is_allowed(address), "{address}");
        }
    }

    #[test]
    fn certificate_is_accepted_until_it_expires() {
        let certificate = |byte, until| AcceptedCertificate { fingerprint: [byte; 32], until };
        let access = access(&[], vec![certificate(1, Some(Timestamp(10))), certificate(2, None)]);
        let is_accepted = |byte: u8, at| access.validate_certificate(Some([byte; 32]), Timestamp(at)).is_ok();
        assert!(is_accepted(1, 9) && !is_accepted(1, 10) && is_accepted(2, 10) && !is_accepted(3, 9));
        assert!(access.validate_certificate(None, Timestamp(0)).is_err());
    }
}
