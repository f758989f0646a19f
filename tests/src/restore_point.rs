//! An instant to which a test restores a backup, with the digest that the restored state must have.

use crate::calendar;
use serde_json::Value;
use test_support::Deadline;

/// Returns the present instant, and what `digest` gives then.
pub fn restore_point(digest: impl Fn() -> Value) -> (String, Value) {
    let deadline = Deadline::start();
    loop {
        deadline.check("two digests in a row are equal");
        let before = digest();
        let now = calendar::now();
        assert!(before.is_string());
        // Background work may change the state too.
        if digest() == before {
            return (now.to_string(), before);
        }
    }
}
