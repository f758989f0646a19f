//! Where a registrar's EPP password alone is enough: on loopback, or anywhere if somebody has chosen that.
//!
//! The choice is stored as the two networks that have all addresses. API tokens and the panel are not concerned.

use super::{Registrar, all, write};
use crate::{Feature, engine::rule::RuleContext, repository};
use ipnet::IpNet;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use storage::{Read, StorageError};

/// All addresses of IPv4 and IPv6, in the order of a stored list.
pub const ANYWHERE: [IpNet; 2] = [
    IpNet::new_assert(IpAddr::V4(Ipv4Addr::UNSPECIFIED), 0),
    IpNet::new_assert(IpAddr::V6(Ipv6Addr::UNSPECIFIED), 0),
];

/// The list of networks that admits every address at the cluster's feature level.
pub fn anywhere(db: &impl Read) -> Result<Vec<IpNet>, StorageError> {
    Ok(if Feature::PasswordOnlyOnLoopback.is_on(db)? { ANYWHERE.to_vec() } else { Vec::new() })
}

impl Registrar {
    fn has_no_access_rules(&self) -> bool {
        self.certificates.is_empty() && self.allow_from.is_empty()
    }

    /// Whether it can log in to EPP only from loopback, because it has neither a certificate nor a network.
    pub fn is_loopback_only(&self, db: &impl Read) -> Result<bool, StorageError> {
        Ok(self.has_no_access_rules() && Feature::PasswordOnlyOnLoopback.is_on(db)?)
    }

    /// Whether whoever has its EPP password can log in from the whole of IPv4 or IPv6.
    pub fn is_open_to_password(&self, db: &impl Read) -> Result<bool, StorageError> {
        if self.has_no_access_rules() {
            return Ok(!self.is_loopback_only(db)?);
        }
        Ok(self.certificates.is_empty() && self.allow_from.iter().any(|network| ANYWHERE.contains(network)))
    }

    /// Lets a new registrar of a sandbox log in from anywhere, because there is nothing to steal.
    pub(crate) fn open_in_sandbox(&mut self, db: &impl Read) -> Result<(), StorageError> {
        if self.is_loopback_only(db)? && repository::is_sandbox(db)? {
            self.allow_from = ANYWHERE.to_vec();
        }
        Ok(())
    }
}

/// Stores [`ANYWHERE`] for each registrar that the raise of the feature level would otherwise lock out.
pub(crate) fn keep_earlier_access(ctx: &mut RuleContext<'_>) -> Result<(), StorageError> {
    for (id, old) in all(ctx)? {
        if old.has_no_access_rules() {
            let mut new = Registrar { allow_from: ANYWHERE.to_vec(), ..old.clone() };
            write(ctx, id, Some(&old), &mut new)?;
        }
    }
    Ok(())
}
