//! Lets requests name domains, hosts and TLDs in any script.

use registry::view;
use serde::{Deserialize, Deserializer};

/// A field with one name, none, or several.
pub(crate) trait Names {
    fn convert(&mut self);
}

impl Names for String {
    /// What IDNA refuses stays as it is, so that the operation reports it.
    fn convert(&mut self) {
        if !self.is_ascii()
            && let Ok(ascii) = view::to_ascii(self)
        {
            *self = ascii.into_owned();
        }
    }
}

impl Names for Option<String> {
    fn convert(&mut self) {
        self.iter_mut().for_each(Names::convert);
    }
}

impl Names for Vec<String> {
    fn convert(&mut self) {
        self.iter_mut().for_each(Names::convert);
    }
}

/// For `#[serde(deserialize_with)]`: converts U-labels to A-labels.
pub(crate) fn a_labels<'de, T: Names + Deserialize<'de>, D: Deserializer<'de>>(
    from: D,
) -> Result<T, D::Error> {
    let mut names = T::deserialize(from)?;
    names.convert();
    Ok(names)
}

/// An e-mail address as the rules take it: with the A-labels of its domain.
pub(crate) fn email(address: Option<String>) -> Option<String> {
    address.map(|address| view::ascii_email(&address).into_owned())
}
