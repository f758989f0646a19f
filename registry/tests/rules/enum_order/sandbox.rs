//! The enums of the sandbox.

use super::euro;
use registry::sandbox::SandboxError;

pinned! { sandbox_errors SandboxError {
    NotRegistrar,
    Days,
    AuthInfoUnset,
    SampleKind,
    Currency = SandboxError::Currency(euro().currency),
    Duty,
    Counterparty,
    Trigger,
} }
