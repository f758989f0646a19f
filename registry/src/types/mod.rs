//! Value types that all objects share: names, times, statuses, identifiers, DS records, authInfo and transfers.

pub mod address_line;
pub mod authinfo;
pub mod country_codes;
pub mod dnssec;
pub mod domain_name;
pub mod email_address;
pub mod epp_status;
pub mod idn;
pub mod object_ids;
pub mod pasted_record;
pub mod pattern;
pub mod phone_number;
pub mod roid;
pub mod svtrid;
pub mod time;
pub mod transfer;
pub mod unsafe_chars;
pub mod url;
pub mod value_limits;
pub mod zone_syntax;
