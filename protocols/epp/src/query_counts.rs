//! The columns of the monthly activity report, by the names of commands.

use registry::reports::Counter;

/// Whether a command reads or writes. The name does not tell a transfer query from a transfer request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Access {
    Read,
    Write,
}

/// The column of a read, or of a write that was refused before it became a command of the registry. Checks count
/// themselves, because they can name several TLDs.
pub(crate) fn counter_of(name: &str, access: Access) -> Option<Counter> {
    Some(match name {
        "domain:info" => Counter::DomainInfo,
        "domain:create" => Counter::DomainCreate,
        "domain:update" => Counter::DomainUpdate,
        "domain:restore" => Counter::RestoreReport,
        "domain:transfer" if access == Access::Read => Counter::DomainTransferQuery,
        "domain:transfer" => Counter::DomainTransferRequest,
        "host:info" => Counter::HostInfo,
        "contact:info" => Counter::ContactInfo,
        "contact:create" => Counter::ContactCreate,
        "contact:update" => Counter::ContactUpdate,
        "contact:transfer" if access == Access::Read => Counter::ContactTransferQuery,
        "contact:transfer" => Counter::ContactTransferRequest,
        _ => return None,
    })
}

pub(crate) fn check_counter(name: &str) -> Counter {
    match name {
        "domain:check" => Counter::DomainCheck,
        "host:check" => Counter::HostCheck,
        _ => Counter::ContactCheck,
    }
}
