//! The enums about webhooks.

use registry::webhook::AttemptResult;

pinned! { attempt_results AttemptResult {
    Status = AttemptResult::Status(200),
    Timeout,
    ConnectionFailed,
    NoAllowedAddress,
} }
