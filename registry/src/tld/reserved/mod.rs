//! Reserved, blocked and premium names.

pub(crate) mod effective_entry;
pub(crate) mod list_versions;
pub(crate) mod missing_reservation;
pub(crate) mod reserve_label;
pub(crate) mod reserve_many_labels;
pub(crate) mod staged_list_upload;
