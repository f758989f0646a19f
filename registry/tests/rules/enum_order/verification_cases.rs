//! The enums about the verification of registrants.

use crate::compatibility;
use registry::verification::{CaseReason, Claim, RegistrantKind, VerificationMethod};
use storage::codec::{encode, encode_record};

pinned! { claims Claim { Name = Claim::Name, Address = Claim::Address, Email = Claim::Email, Phone = Claim::Phone, } }

pinned! { registrant_kinds RegistrantKind {
    Unstated = RegistrantKind::Unstated,
    Natural = RegistrantKind::Natural,
    Legal = RegistrantKind::Legal,
    Sole = RegistrantKind::Sole,
} }

pinned! { methods VerificationMethod {
    Reach = VerificationMethod::Reach,
    Document = VerificationMethod::Document,
    Register = VerificationMethod::Register,
    Eid = VerificationMethod::Eid,
    Payment = VerificationMethod::Payment,
    Data = VerificationMethod::Data,
} }

pinned! { reasons CaseReason {
    Create = CaseReason::Create,
    Registrant = CaseReason::Registrant,
    Transfer = CaseReason::Transfer,
    Renew = CaseReason::Renew,
    Change = CaseReason::Change,
    Bounce = CaseReason::Bounce,
    False = CaseReason::False,
    Report = CaseReason::Report,
} }
