//! The enums about data that registrars send.

use registry::{
    contact::{ContactDataError, ContactRole, DiscloseItem, PostalInfoType},
    tld::TransferContacts,
    types::{
        dnssec::DsError,
        domain_name::NameError,
        value_limits::{ValueField, ValueLimit},
    },
};

pinned! { contact_roles ContactRole { Admin, Billing, Tech } }

pinned! { contact_faults ContactDataError {
    PostalMissing, PostalRepeated, NotAscii, NameEmpty, CityEmpty, Country, VoiceSyntax, FaxSyntax,
    EmailSyntax, DiscloseEmpty, IdentitySyntax,
} }

pinned! { ds_faults DsError {
    Algorithm = DsError::Algorithm { number: 0 },
    DigestType = DsError::DigestType { number: 0 },
    DigestLength = DsError::DigestLength { digest: [].into(), expected: 0 },
    Flags = DsError::Flags { number: 0 },
    Protocol = DsError::Protocol { number: 0 },
    KeyLength = DsError::KeyLength { algorithm: 0 },
} }

pinned! { name_faults NameError {
    Empty, TooLong, LabelEmpty, LabelTooLong, LabelCharacter, LabelHyphen, AllNumericTld, NotAscii,
} }

pinned! { postal_kinds PostalInfoType { Int, Loc } }

pinned! { disclosed_items DiscloseItem {
    Name = DiscloseItem::Name(PostalInfoType::Int),
    Org = DiscloseItem::Org(PostalInfoType::Int),
    Address = DiscloseItem::Address(PostalInfoType::Int),
    Voice,
    Fax,
    Email,
} }

pinned! { transfer_contacts TransferContacts { Keep, Copy } }

pinned! { value_fields ValueField {
    Name, Organization, Street, City, State, PostalCode, Phone, PhoneExtension, Fax, FaxExtension, AbusePhone,
    IdentityNumber, Url, RdapUrl, IanaId, Roid,
} }

pinned! { value_limits ValueLimit {
    Length = ValueLimit::Length { max: 0 },
    Lines,
    Character,
    Url,
    Zero,
    Suffix,
} }
