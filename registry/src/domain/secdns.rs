//! A domain's DNSSEC data in the form that its zone accepts (RFC 5910 section 4): DS records, or keys from which the
//! registry computes the DS records. In either case, `ds` is what the zone publishes.

use super::{
    Domain,
    parts::{absent, present, remove},
};
use crate::{
    dnssec::{DnsKey, Ds, DsFault},
    name::DomainName,
    refusal::{About, Refusal, Stop},
    tld::{DS_MAX, DnssecForm},
};
use serde::{Deserialize, Serialize};

/// DNSSEC data as requested: records or keys, never both.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SecDns {
    pub ds: Vec<Ds>,
    pub keys: Vec<DnsKey>,
    /// A DS record was sent together with its key.
    pub key_beside: bool,
    pub max_sig_life: bool,
}

impl SecDns {
    fn check_form(&self, form: DnssecForm) -> Result<(), Refusal> {
        match form {
            DnssecForm::Ds if self.key_beside || !self.keys.is_empty() => Err(Refusal::KeyDataUnsupported),
            DnssecForm::Key if !self.ds.is_empty() => Err(Refusal::DsDataUnsupported),
            _ if self.max_sig_life => Err(Refusal::MaxSigLifeUnsupported),
            _ => Ok(()),
        }
    }
}

impl Domain {
    /// Removes `rem`, then adds `add`. `own`: the domain's name, which is part of every digest.
    pub(crate) fn change_dnssec(
        &mut self,
        own: &DomainName,
        form: DnssecForm,
        rem: &SecDns,
        add: &SecDns,
    ) -> Result<(), Stop> {
        rem.check_form(form)?;
        add.check_form(form)?;
        match form {
            DnssecForm::Ds => {
                // keys from before the zone switched to DS records
                self.keys.clear();
                rem.ds.iter().try_for_each(|ds| remove(&mut self.ds, ds, || absent(About::Ds, &tag(ds))))?;
                Ok(add_to(&mut self.ds, &add.ds, About::Ds, |ds| (ds.key_tag, ds.check()))?)
            }
            DnssecForm::Key => {
                let known = |key: &DnsKey| key.tag().to_string();
                rem.keys
                    .iter()
                    .try_for_each(|key| remove(&mut self.keys, key, || absent(About::Key, &known(key))))?;
                add_to(&mut self.keys, &add.keys, About::Key, |key| (key.tag(), key.check()))?;
                self.ds = self.keys.iter().map(|key| key.ds(own)).collect();
                Ok(())
            }
        }
    }
}

fn tag(ds: &Ds) -> String {
    ds.key_tag.to_string()
}

/// `look` returns an item's key tag, and what is wrong with it.
fn add_to<T: Clone + PartialEq>(
    list: &mut Vec<T>,
    requested: &[T],
    about: About,
    look: impl Fn(&T) -> (u16, Result<(), DsFault>),
) -> Result<(), Stop> {
    let before = list.len();
    if let Some(item) = requested.get(usize::from(DS_MAX).saturating_sub(before)) {
        return Err(Refusal::TooManyDs { key_tag: look(item).0, most: DS_MAX }.into());
    }
    for item in requested {
        let (key_tag, checked) = look(item);
        checked.map_err(|fault| Refusal::DsInvalid { key_tag, fault })?;
        match list.iter().position(|known| known == item) {
            Some(place) if place < before => return Err(present(about, &key_tag.to_string())),
            Some(_) => return Err(Refusal::DsRepeated { key_tag }.into()),
            None => list.push(item.clone()),
        }
    }
    Ok(())
}
