//! The size limits of requests and responses. Those that carry the lists of a policy are larger.

use operations::{
    ApiError, Operation,
    auth::ShowApproval,
    billing::ImportStatement,
    cases::{AddCaseDomains, AttachCaseFile, OpenDomainCase, PreviewCase},
    clearinghouse::LoadTmchList,
    dry_run::DRY_RUN_PREFIX,
    tld::{ApplyPolicy, DiffPolicy, ExportPolicy, PlanPolicy},
};

/// The maximum size of a request's body, in bytes.
pub const BODY_MAX: usize = 1 << 20;
/// The maximum size of a response, in bytes.
const RESPONSE_MAX: usize = 16 << 20;
/// The same for both, with lists. It has room for two lists of the largest size in JSON.
const WITH_LISTS_MAX: usize = 512 << 20;
/// Room for the largest bank statement in JSON, or for the URLs or a file of a case.
const WITH_FILE_MAX: usize = 16 << 20;

pub fn request_max(route: &str) -> usize {
    let operation = route.strip_prefix(DRY_RUN_PREFIX).unwrap_or(route);
    if [
        ImportStatement::NAME,
        OpenDomainCase::NAME,
        AddCaseDomains::NAME,
        PreviewCase::NAME,
        AttachCaseFile::NAME,
    ]
    .contains(&operation)
    {
        return WITH_FILE_MAX;
    }
    if [PlanPolicy::NAME, ApplyPolicy::NAME, LoadTmchList::NAME].contains(&operation) {
        WITH_LISTS_MAX
    } else {
        BODY_MAX
    }
}

pub fn response_max(operation: &str) -> usize {
    let with_lists =
        [PlanPolicy::NAME, ApplyPolicy::NAME, ExportPolicy::NAME, DiffPolicy::NAME, ShowApproval::NAME];
    if with_lists.contains(&operation) { WITH_LISTS_MAX } else { RESPONSE_MAX }
}

pub fn too_large(operation: &str) -> ApiError {
    let mib = request_max(operation) >> 20;
    let message = format!("the request {operation} is larger than the limit of {mib} MiB; nothing was done");
    ApiError::bad_request(ApiError::BODY_TOO_LARGE, message)
}
