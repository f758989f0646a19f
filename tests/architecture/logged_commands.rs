//! A user's command reaches the registry only through a function that writes its line to the security log.

use super::{assert_none, source_scanner::rust};

/// What only a file that writes the lines of its commands has.
const LOGGERS: [&str; 2] = [".begin_command(", ".logged("];
/// It only renews sessions.
const EXCEPTION: &str = "panel/src/server.rs";

#[test]
fn no_command_of_a_user_bypasses_the_security_log() {
    let mut senders = 0;
    let mut found = Vec::new();
    for source in rust().iter().filter(|it| it.in_crate("panel/src") || it.in_crate("operations/src")) {
        let code: String = source.code().split_whitespace().collect();
        let is_sent_for_user = |statement: &str| {
            let is_sent = statement.contains(".backend.submit") || statement.contains(".backend.execute");
            is_sent && !statement.contains("Actor::System")
        };
        if code.split(';').any(is_sent_for_user) {
            senders += 1;
            if source.path != EXCEPTION && !LOGGERS.iter().any(|call| code.contains(call)) {
                found.push(source.path.clone());
            }
        }
    }
    assert!(senders >= 3, "the search finds only {senders} files");
    assert_none(&found, "use RequestContext::send or Context::submit");
}
