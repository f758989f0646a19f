//! The enums about transfers.

use crate::compatibility;
use registry::{
    domain::{TransferOp, TransferStatus},
    poll::message::TransferEndCause,
};
use storage::codec::{encode, encode_record};

pinned! { causes TransferEndCause {
    Registrar = TransferEndCause::Registrar,
    Deadline = TransferEndCause::Deadline,
    NoWait = TransferEndCause::NoWait,
    Operator = TransferEndCause::Operator,
    Lock = TransferEndCause::Lock,
    Delete = TransferEndCause::Delete,
    Expiry = TransferEndCause::Expiry,
    Unverified = TransferEndCause::Unverified,
    Variant = TransferEndCause::Variant,
} }

pinned! { transfer_statuses TransferStatus {
    Pending = TransferStatus::Pending,
    ClientApproved = TransferStatus::ClientApproved,
    ClientRejected = TransferStatus::ClientRejected,
    ClientCancelled = TransferStatus::ClientCancelled,
    ServerApproved = TransferStatus::ServerApproved,
    ServerCancelled = TransferStatus::ServerCancelled,
} }

pinned! { transfer_ops TransferOp {
    Request = TransferOp::Request,
    Approve = TransferOp::Approve,
    Reject = TransferOp::Reject,
    Cancel = TransferOp::Cancel,
} }
