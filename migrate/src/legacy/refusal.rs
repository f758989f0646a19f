//! The old refusals, as the journal has them.

use registry::{
    About,
    contact::{ContactFault, ContactRole},
    dnssec::DsFault,
    name::NameFault,
    tld::MarkKind,
};
use serde::{Deserialize, Serialize};

/// A refusal with its fields. After `+` come those that it has gained, with the values that the old rules implied.
macro_rules! refusals {
    ($($name:ident $({ $($field:ident: $type:ty),* } $(+ { $($new:ident: $value:expr),* })?)?,)*) => {
        #[derive(Serialize, Deserialize)]
        pub enum Refusal { $($name $({ $($field: $type),* })?,)* }

        impl From<Refusal> for registry::Refusal {
            fn from(old: Refusal) -> registry::Refusal {
                match old {
                    $(Refusal::$name $({ $($field),* })? =>
                        registry::Refusal::$name $({ $($field,)* $($($new: $value),*)? })?,)*
                }
            }
        }
    };
}

refusals! {
    NotOperator,
    NotSponsor { about: About, object: String },
    AuthenticationFailed,
    AuthInfoWrong,
    NameSyntax { about: About, name: String, fault: NameFault },
    NotServed { name: String },
    NotRegistrable { name: String },
    ReservedHyphens { name: String },
    FakeALabel { name: String },
    IdnUnsupported { name: String },
    Reserved { name: String },
    Blocked { name: String },
    Exists { object: String },
    NotFound { about: About, object: String },
    PeriodUnit { months: u16 },
    PeriodOutOfRange { years: u16 } + { least: 1, most: 10 },
    RegistrantRequired,
    RegistrantForbidden { handle: String },
    ContactRequired { role: ContactRole },
    ContactsForbidden { handle: String },
    ContactRepeated { role: ContactRole, handle: String },
    TooManyContacts { handle: String, most: u16 },
    HostAttributesUnsupported,
    HostRepeated { host: String } + { about: About::NameServer },
    TooManyHosts { host: String, most: u16 } + { about: About::NameServer },
    GlueMissing { host: String } + { about: About::NameServer },
    KeyDataUnsupported,
    MaxSigLifeUnsupported,
    DsInvalid { key_tag: u16, fault: DsFault },
    DsRepeated { key_tag: u16 },
    TooManyDs { key_tag: u16, most: u16 },
    SuperordinateMissing { domain: String },
    HostNotAllowed { host: String },
    AddressesForbidden { host: String, address: String },
    AddressNotGlobal { address: String },
    AddressRepeated { address: String },
    TooManyAddresses { address: String, most: u16 },
    ContactsUnsupported,
    HandleSyntax { handle: String },
    ContactInvalid { fault: ContactFault },
    MessageNotFound { id: String },
    RegistrarInvalid { field: String, why: String },
    TldInvalid { field: String, why: String },
    NamesBelowTld { tld: String },
    LabelSyntax { label: String },
    NotMarked { name: String, kind: MarkKind },
    RepositoryFounded,
    SponsorRequired,
    RepositoryInvalid { field: String, why: String },
    TooManySubordinates { domain: String, most: u16 },
    Suspended,
    NotSuspended { registrar: String },
    KeyEpochInvalid { epoch: u32, why: String },
    NodeInvalid { id: u64, why: String },
    Marked { name: String, kind: MarkKind },
    TooManySessions { most: u32 },
}
