//! Every kind of credential, with what ends it.

use super::{Page, table};
use registry::auth::credential_table::{AccessKind, Revocation};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn credentials_reference_is_current() {
    let list = |all: &[Revocation]| Vec::from_iter(all.iter().map(|it| it.as_str())).join(", ");

    // Credentials that end and pause alike share a row.
    let mut rows: Vec<[String; 3]> = Vec::new();
    for kind in AccessKind::ALL {
        let ended_by = list(kind.ended_by());
        let paused_by = list(kind.paused_by());
        match rows.iter_mut().find(|row| row[1] == ended_by && row[2] == paused_by) {
            Some([names, ..]) => *names += &format!("; {}", kind.as_str()),
            None => rows.push([kind.as_str().to_owned(), ended_by, paused_by]),
        }
    }

    Page::read("credentials.md").assert_current(&table(["credential", "ended by", "paused by"], rows));
}
