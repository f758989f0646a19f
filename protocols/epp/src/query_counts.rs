//! The columns of the monthly activity report, by the kinds of commands.

use registry::reports::Counter;

use crate::request_kind::RequestKind;

/// Whether a command reads or writes. Its kind does not tell a transfer query from a transfer request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Access {
    Read,
    Write,
}

/// The column of a read, or of a write that was refused before it became a command of the registry. Checks count
/// themselves, because they can name several TLDs.
pub(crate) fn counter_of(kind: RequestKind, access: Access) -> Option<Counter> {
    Some(match kind {
        RequestKind::DomainInfo => Counter::DomainInfo,
        RequestKind::DomainCreate => Counter::DomainCreate,
        RequestKind::DomainUpdate => Counter::DomainUpdate,
        RequestKind::DomainRestore => Counter::RestoreReport,
        RequestKind::DomainTransfer if access == Access::Read => Counter::DomainTransferQuery,
        RequestKind::DomainTransfer => Counter::DomainTransferRequest,
        RequestKind::HostInfo => Counter::HostInfo,
        RequestKind::ContactInfo => Counter::ContactInfo,
        RequestKind::ContactCreate => Counter::ContactCreate,
        RequestKind::ContactUpdate => Counter::ContactUpdate,
        RequestKind::ContactTransfer if access == Access::Read => Counter::ContactTransferQuery,
        RequestKind::ContactTransfer => Counter::ContactTransferRequest,
        _ => return None,
    })
}

pub(crate) fn check_counter(kind: RequestKind) -> Counter {
    match kind {
        RequestKind::DomainCheck => Counter::DomainCheck,
        RequestKind::HostCheck => Counter::HostCheck,
        _ => Counter::ContactCheck,
    }
}
