//! The enums in a TLD's policy.

use registry::{
    contact::IdentityKind,
    tld::{CdsPolicy, ParentDs, PatternStatus, SearchAccess, VariantPolicy},
};

pinned! { variant_policies VariantPolicy { Blocked, Registrant } }

pinned! { pattern_statuses PatternStatus { Reserved, Blocked } }

pinned! { identity_kinds IdentityKind { Personal, Business } }

pinned! { search_access SearchAccess { Nobody, Everybody, Token } }

pinned! { cds_policies CdsPolicy { Off, Update, Bootstrap } }

pinned! { parent_ds ParentDs { Manual, Cds } }
