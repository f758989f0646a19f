//! Every command that writes either answers `unchanged` when it is repeated, or is listed here with a reason.

use super::dry_runs::{prepared_node, run, sample_lines, writing_leaves};
use crate::command_line;
use serde_json::Value;
use storage::Read;

/// Each stands for its subcommands, too.
const EXCEPTIONS: [(&str, &[&str]); 3] = [
    (
        "it does, decides or records something",
        &[
            "alarm close",
            "application",
            "approval approve",
            "approval reject",
            "billing accept",
            "billing adjust",
            "billing assign",
            "billing close",
            "billing correct",
            "billing import",
            "billing pay",
            "billing remind",
            "billing reverse",
            "case attach",
            "case note",
            "case open",
            "data repair",
            "disclosure",
            "domain approve",
            "domain reject",
            "domain renew",
            "domain restore",
            "domain transfer",
            "duty resend",
            "import finish",
            "mail retry",
            "notice send",
            "privacy request",
            "registrar move-all",
            "registry-lock override",
            "report exemption",
            "restore-hold raise-number",
            "tmch load",
            "tmch lordn",
            "undo",
            "user email",
            "verification extend",
            "verification open",
            "verification review",
            "verification revoke-attestations",
            "verification withdraw",
            "zone approve",
            "zone delegation scan",
            "zone discard",
        ],
    ),
    (
        "it has a secret or personal data, which is never compared",
        &[
            "contact create",
            "registrar api-token create",
            "registrar set-password",
            "registry-lock request",
            "registry-lock set-contacts",
            "token add",
            "user password",
        ],
    ),
    (
        "it removes something, and an absent name may be a typo",
        &[
            "case erase-file",
            "contact delete",
            "doctor reopen",
            "domain delete",
            "host delete",
            "maintenance cancel",
            "query-rule remove",
            "registrar api-token revoke",
            "registrar delete",
            "registrar delete-webhook",
            "registry-lock cancel",
            "registry-lock end",
            "tld delete",
            "token remove",
            "user certificate revoke",
            "user unix-user remove",
            "zone provider remove",
        ],
    ),
];

/// Options that give other commands one of those reasons.
const EXCEPTED_OPTIONS: [&str; 5] =
    ["--key-name", "--remove-address", "--remove-ns", "--rename", "--replace-credentials"];

fn is_below(name: &str, listed: &str) -> bool {
    format!("{name} ").starts_with(&format!("{listed} "))
}

fn is_excepted(name: &str, line: &str) -> bool {
    let resets_sign_in = name == "user invite" && !line.contains("--role");
    resets_sign_in
        || EXCEPTIONS.iter().flat_map(|(_, all)| all.iter()).any(|listed| is_below(name, listed))
        || EXCEPTED_OPTIONS.iter().any(|option| line.contains(option))
}

#[tokio::test]
async fn a_repeated_command_writes_nothing_and_says_so() {
    let mut program = command_line();
    let node = prepared_node(&mut program).await;
    let leaves = writing_leaves();
    for listed in EXCEPTIONS.iter().flat_map(|(_, all)| all.iter()) {
        assert!(leaves.keys().any(|name| is_below(name, listed)), "there is no command {listed}");
    }

    let index = || node.backend.store().view().header().index;
    let mut failures = Vec::new();
    let mut repeats = 0;
    for (name, line) in sample_lines(&leaves) {
        let before = index();
        let Ok(first) = run(&mut program, &node, &line, false).await else { continue };
        let written = index();
        if first.status != 0 || written == before || is_excepted(name, &line) {
            continue;
        }
        if says_unchanged(&first.json) {
            failures.push(format!("{line}: it has written, but answers {}", first.json));
        }

        // A later time must not look like a change.
        node.advance_ms(1000);
        repeats += 1;
        match run(&mut program, &node, &line, false).await {
            Ok(_) if index() > written => failures.push(format!("{line}: the repeat has written")),
            Ok(second) if second.status == 0 && says_unchanged(&second.json) => {}
            Ok(second) => failures.push(format!("{line}: the repeat answers {}", second.json)),
            Err(error) => failures.push(format!("{line}: the repeat fails: {error}")),
        }
    }

    assert!(failures.is_empty(), "see \"Recognize a repeat\" in add-a-feature.md:\n{}", failures.join("\n"));
    assert!(repeats >= 50, "only {repeats} command lines were repeated");
}

fn says_unchanged(json: &str) -> bool {
    serde_json::from_str::<Value>(json).is_ok_and(|reply| reply["unchanged"] == true)
}
