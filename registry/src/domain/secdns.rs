//! A domain's DNSSEC data in the form that its TLD accepts (RFC 5910 section 4): DS records, or keys from which the
//! registry computes the DS records. In either case, `ds` is what the zone publishes.

use super::{
    Domain,
    contact_list_changes::{absent, present, remove},
};
use crate::{
    engine::{
        feature_level,
        refusal::{CommandField, Refusal, RuleError},
        rule::RuleContext,
    },
    poll::message::PollMessage,
    tld::{self, DS_MAX, DnssecInterface},
    types::{
        dnssec::{DnsKey, Ds, DsError},
        domain_name::DomainName,
    },
};
use serde::{Deserialize, Serialize};
use storage::Read;

/// DNSSEC data as requested: records or keys, never both.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SecDns {
    pub ds: Vec<Ds>,
    pub keys: Vec<DnsKey>,
    /// A DS record was sent together with its key.
    pub has_key_in_ds: bool,
    pub max_sig_life: bool,
}

impl SecDns {
    fn ensure_interface(&self, form: DnssecInterface) -> Result<(), Refusal> {
        match form {
            DnssecInterface::Ds if self.has_key_in_ds || !self.keys.is_empty() => {
                Err(Refusal::KeyDataUnsupported)
            }
            DnssecInterface::Key if !self.ds.is_empty() => Err(Refusal::DsDataUnsupported),
            _ if self.max_sig_life => Err(Refusal::MaxSigLifeUnsupported),
            _ => Ok(()),
        }
    }
}

impl Domain {
    /// Replaces the DS records as the domain's CDS records ask, and tells the sponsor.
    pub(crate) fn replace_ds(
        &self,
        ctx: &mut RuleContext<'_>,
        name: &DomainName,
        ds: &[Ds],
        keys: &[DnsKey],
    ) -> Result<(), RuleError> {
        let tld = tld::for_domain(ctx, name)?;
        let mut new = Domain { ds: ds.to_vec(), keys: keys.to_vec(), ..self.clone() };
        new.touch(ctx);
        super::write(ctx, name, Some(self), Some(&mut new))?;
        let domain = new.state(ctx, name, &tld, ctx.at)?;
        ctx.notify(new.sponsor, PollMessage::DsChanged { domain, ds: new.ds });
        Ok(())
    }

    /// Removes `rem`, then adds `add`. `owner`: the domain's name, which is part of every digest.
    pub(crate) fn change_dnssec(
        &mut self,
        db: &impl Read,
        owner: &DomainName,
        form: DnssecInterface,
        rem: &SecDns,
        add: &SecDns,
    ) -> Result<(), RuleError> {
        rem.ensure_interface(form)?;
        add.ensure_interface(form)?;

        let level = feature_level::current(db)?;
        match form {
            DnssecInterface::Ds => {
                // keys from before the TLD switched to DS records
                self.keys.clear();
                rem.ds
                    .iter()
                    .try_for_each(|ds| remove(&mut self.ds, ds, || absent(CommandField::Ds, &tag(ds))))?;
                Ok(add_to(&mut self.ds, &add.ds, CommandField::Ds, |ds| (ds.key_tag, ds.validate_at(level)))?)
            }
            DnssecInterface::Key => {
                let known = |key: &DnsKey| key.tag().to_string();
                rem.keys.iter().try_for_each(|key| {
                    remove(&mut self.keys, key, || absent(CommandField::Key, &known(key)))
                })?;
                add_to(&mut self.keys, &add.keys, CommandField::Key, |key| {
                    (key.tag(), key.validate_at(level))
                })?;
                self.ds = self.keys.iter().map(|key| key.ds(owner)).collect();
                Ok(())
            }
        }
    }
}

fn tag(ds: &Ds) -> String {
    ds.key_tag.to_string()
}

/// `inspect` returns an item's key tag, and the result of its validation.
fn add_to<T: Clone + PartialEq>(
    list: &mut Vec<T>,
    requested: &[T],
    about: CommandField,
    inspect: impl Fn(&T) -> (u16, Result<(), DsError>),
) -> Result<(), RuleError> {
    let before = list.len();
    if let Some(item) = requested.get(usize::from(DS_MAX).saturating_sub(before)) {
        return Err(Refusal::TooManyDs { key_tag: inspect(item).0, max: DS_MAX }.into());
    }
    for item in requested {
        let (key_tag, checked) = inspect(item);
        checked.map_err(|error| Refusal::DsInvalid { key_tag, fault: error })?;
        match list.iter().position(|known| known == item) {
            Some(index) if index < before => return Err(present(about, &key_tag.to_string())),
            Some(_) => return Err(Refusal::DsRepeated { key_tag }.into()),
            None => list.push(item.clone()),
        }
    }
    Ok(())
}
