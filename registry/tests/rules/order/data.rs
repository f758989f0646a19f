//! The enums about data that registrars send.

use crate::kept;
use registry::{
    contact::{ContactFault, ContactRole, Item, PostalKind},
    dnssec::DsFault,
    name::NameFault,
    tld::TransferContacts,
};
use storage::codec::{encode, encode_record};

pinned! { contact_roles ContactRole {
    Admin = ContactRole::Admin,
    Billing = ContactRole::Billing,
    Tech = ContactRole::Tech,
} }

pinned! { contact_faults ContactFault {
    PostalMissing = ContactFault::PostalMissing,
    PostalRepeated = ContactFault::PostalRepeated,
    NotAscii = ContactFault::NotAscii,
    NameEmpty = ContactFault::NameEmpty,
    CityEmpty = ContactFault::CityEmpty,
    Country = ContactFault::Country,
    VoiceSyntax = ContactFault::VoiceSyntax,
    FaxSyntax = ContactFault::FaxSyntax,
    EmailSyntax = ContactFault::EmailSyntax,
    DiscloseEmpty = ContactFault::DiscloseEmpty,
} }

pinned! { ds_faults DsFault {
    Algorithm = DsFault::Algorithm { number: 0 },
    DigestType = DsFault::DigestType { number: 0 },
    DigestLength = DsFault::DigestLength { digest: [].into(), expected: 0 },
    Flags = DsFault::Flags { number: 0 },
    Protocol = DsFault::Protocol { number: 0 },
    KeyLength = DsFault::KeyLength { algorithm: 0 },
} }

pinned! { name_faults NameFault {
    Empty = NameFault::Empty,
    TooLong = NameFault::TooLong,
    LabelEmpty = NameFault::LabelEmpty,
    LabelTooLong = NameFault::LabelTooLong,
    LabelCharacter = NameFault::LabelCharacter,
    LabelHyphen = NameFault::LabelHyphen,
    AllNumericTld = NameFault::AllNumericTld,
    NotAscii = NameFault::NotAscii,
} }

pinned! { postal_kinds PostalKind { Int = PostalKind::Int, Loc = PostalKind::Loc, } }

pinned! { disclosed_items Item {
    Name = Item::Name(PostalKind::Int),
    Org = Item::Org(PostalKind::Int),
    Address = Item::Address(PostalKind::Int),
    Voice = Item::Voice,
    Fax = Item::Fax,
    Email = Item::Email,
} }

pinned! { transfer_contacts TransferContacts {
    Keep = TransferContacts::Keep,
    Copy = TransferContacts::Copy,
} }
