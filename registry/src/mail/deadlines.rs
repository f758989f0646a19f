//! A deadline that one of our mails announces starts when the mail server takes that mail, or refuses its address for
//! good. Until then, its object notes that the mail is unsent.
//!
//! Verification can cost a domain, so it waits for any time, and writes again. A request only lapses, and can be made
//! again. So it waits only some days.

use crate::{DAY_MS, Feature, Timestamp, repository};
use storage::{Read, StorageError};

/// How long a request waits for its mail.
const REQUEST_WAIT_MS: i64 = 5 * DAY_MS;

/// Whether new deadlines wait for their mail. A sandbox writes to no registrant.
pub(crate) fn await_mail(db: &impl Read) -> Result<bool, StorageError> {
    Ok(Feature::DeadlinesAwaitMail.is_on(db)?
        && !repository::is_test_registry(db)?
        && !repository::is_sandbox(db)?)
}

/// When a request with this deadline lapses.
pub(crate) fn lapse_time(deadline: Timestamp, is_mail_unsent: bool) -> Timestamp {
    if is_mail_unsent { deadline.plus_ms(REQUEST_WAIT_MS) } else { deadline }
}
