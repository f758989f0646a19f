//! The enums about deposits and reports.

use registry::{
    Timestamp,
    duties::{ApiEndpoint, Channel, DeliveryKind, DeliveryState, DeliveryStep, Endpoint},
};

pinned! { channels Channel { Escrow, Brda, IcannApi, Tmdb } }

pinned! { endpoints Endpoint { Sftp = Endpoint::Sftp(Box::default()), Api = Endpoint::Api(ApiEndpoint::default()), } }

pinned! { kinds DeliveryKind { Deposit, Brda, DepositReport, TransactionsReport, ActivityReport } }

pinned! { states DeliveryState { Queued, Uploading, Staged, Delivered, Rejected } }

pinned! { steps DeliveryStep {
    Start = DeliveryStep::Start { revision: 0, watermark: Timestamp(0) },
    Stage = DeliveryStep::Stage { files: Vec::new(), report: String::new(), warnings: Vec::new() },
    Deliver = DeliveryStep::Deliver { code: None, message: String::new() },
    Reject = DeliveryStep::Reject { code: None, message: String::new() },
    Fail = DeliveryStep::Fail { error: String::new() },
} }
