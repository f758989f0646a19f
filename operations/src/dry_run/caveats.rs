//! What a command leaves undone, although its author may expect it. The panel translates each caveat.

use crate::{ApiError, tld::inner};
use registry::{Command, DomainName};
use std::{
    collections::BTreeSet,
    fmt::{self, Display, Formatter},
};
use storage::View;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Caveat {
    InnerTldsLeftOut { tlds: BTreeSet<DomainName>, is_pause: bool },
}

pub(super) fn find(view: &View, command: &Command) -> Result<Vec<Caveat>, ApiError> {
    Ok(Vec::from_iter(inner::left_out(view, command)?))
}

impl Display for Caveat {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Caveat::InnerTldsLeftOut { tlds, is_pause } => {
                let names = Vec::from_iter(tlds.iter().map(DomainName::as_str)).join(", ");
                let option = if *is_pause { ", or add --with-inner-tlds" } else { "" };
                write!(
                    f,
                    "This doesn't apply to these inner TLDs: {names}. Repeat it for each that needs it{option}."
                )
            }
        }
    }
}
