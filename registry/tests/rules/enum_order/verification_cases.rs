//! The enums about the verification of registrants.

use registry::verification::{CaseReason, Claim, RegistrantKind, VerificationMethod};

pinned! { claims Claim { Name, Address, Email, Phone } }

pinned! { registrant_kinds RegistrantKind { Unstated, Natural, Legal, Sole } }

pinned! { methods VerificationMethod { Reach, Document, Register, Eid, Payment, Data } }

pinned! { reasons CaseReason { Create, Registrant, Transfer, Renew, Change, Bounce, False, Report } }
