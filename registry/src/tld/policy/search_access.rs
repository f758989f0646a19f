//! Who may search a TLD over RDAP: the policy key `rdap_search`.

use super::{PolicyValue, ValueKind, quoted};
use serde::{Deserialize, Serialize};
use words::words;

words! {
    /// Searches can list a whole TLD. The order is replicated: append only.
    #[derive(Default, Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    pub enum SearchAccess {
        #[default]
        Nobody = "nobody",
        Everybody = "everybody",
        /// Holders of a requester account's token.
        Token = "token",
    }
}

impl SearchAccess {
    pub fn allows(self, has_token: bool) -> bool {
        self == SearchAccess::Everybody || (self == SearchAccess::Token && has_token)
    }
}

impl PolicyValue for SearchAccess {
    const FORM: &'static str = "be \"nobody\", \"everybody\" or \"token\"";
    const KIND: ValueKind = ValueKind::OneOf(&["nobody", "everybody", "token"]);

    fn text(&self) -> String {
        quoted(self.as_str())
    }
}
