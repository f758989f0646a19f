//! TLDs, their policies and their lists.

mod cctld_rules;
mod inner_tlds;
mod lists;
mod long_reserved_lists;
mod new_tld;
mod policy_drafts;
mod prices;
