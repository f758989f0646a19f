//! The old refusals, as the journal has them.

use registry::{
    CommandField,
    contact::{ContactDataError, ContactRole},
    tld::ReservationType,
    types::{dnssec::DsError, domain_name::NameError},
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
    NotSponsor { about: CommandField, object: String },
    AuthenticationFailed,
    AuthInfoWrong,
    NameSyntax { about: CommandField, name: String, fault: NameError },
    NotServed { name: String },
    NotRegistrable { name: String },
    ReservedHyphens { name: String },
    FakeALabel { name: String },
    IdnUnsupported { name: String },
    Reserved { name: String },
    Blocked { name: String },
    Exists { object: String },
    NotFound { about: CommandField, object: String },
    PeriodUnit { months: u16 },
    PeriodOutOfRange { years: u16 } + { min: 1, max: 10 },
    RegistrantRequired,
    RegistrantForbidden { handle: String },
    ContactRequired { role: ContactRole },
    ContactsForbidden { handle: String },
    ContactRepeated { role: ContactRole, handle: String },
    TooManyContacts { handle: String, max: u16 },
    HostAttributesUnsupported,
    HostRepeated { host: String } + { about: CommandField::NameServer },
    TooManyHosts { host: String, max: u16 } + { about: CommandField::NameServer },
    GlueMissing { host: String } + { about: CommandField::NameServer },
    KeyDataUnsupported,
    MaxSigLifeUnsupported,
    DsInvalid { key_tag: u16, fault: DsError },
    DsRepeated { key_tag: u16 },
    TooManyDs { key_tag: u16, max: u16 },
    SuperordinateMissing { domain: String },
    HostNotAllowed { host: String },
    AddressesForbidden { host: String, address: String },
    AddressNotGlobal { address: String },
    AddressRepeated { address: String },
    TooManyAddresses { address: String, max: u16 },
    ContactsUnsupported,
    HandleSyntax { handle: String },
    ContactInvalid { fault: ContactDataError },
    MessageNotFound { id: String },
    RegistrarInvalid { field: String, reason: String },
    TldInvalid { field: String, reason: String },
    TldOverlaps { tld: String },
    LabelSyntax { label: String },
    NotListed { name: String, kind: ReservationType },
    RepositoryExists,
    SponsorRequired,
    RepositoryInvalid { field: String, reason: String },
    TooManySubordinates { domain: String, max: u16 },
    Suspended,
    NotSuspended { registrar: String },
    KeyEpochInvalid { epoch: u32, reason: String },
    NodeInvalid { id: u64, reason: String },
    AlreadyListed { name: String, kind: ReservationType },
    TooManySessions { max: u32 },
}
