//! An instant to which a test restores a backup, with the digest that the restored state must have.

use registry::Timestamp;
use serde_json::Value;
use std::time::UNIX_EPOCH;
use test_support::Deadline;

/// Returns the present instant, and what `digest` gives then.
pub fn restore_point(digest: impl Fn() -> Value) -> (String, Value) {
    let deadline = Deadline::start();
    loop {
        deadline.check("two digests in a row are equal");
        let before = digest();
        let now = UNIX_EPOCH.elapsed().expect("the clock is after 1970").as_millis();
        assert!(before.is_string());
        // Background work may change the state too.
        if digest() == before {
            return (Timestamp(i64::try_from(now).expect("the time fits")).to_string(), before);
        }
    }
}
