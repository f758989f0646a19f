//! The enums about transfers.

use registry::{
    domain::{TransferOp, TransferStatus},
    poll::message::TransferEndCause,
};

pinned! { causes TransferEndCause {
    Registrar, Deadline, NoWait, Operator, Lock, Delete, Expiry, Unverified, Variant, Redemption,
} }

pinned! { transfer_statuses TransferStatus {
    Pending, ClientApproved, ClientRejected, ClientCancelled, ServerApproved, ServerCancelled,
} }

pinned! { transfer_ops TransferOp { Request, Approve, Reject, Cancel } }
