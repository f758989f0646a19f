//! Every kind of credential, with what ends it.

use super::{Page, table};
use registry::auth::credential_table::{AccessKind, Revocation};

#[test]
fn credentials_reference_is_current() {
    let list = |all: &[Revocation]| Vec::from_iter(all.iter().map(|it| it.as_str())).join(", ");
    let rows =
        AccessKind::ALL.map(|kind| [kind.as_str().to_owned(), list(kind.ended_by()), list(kind.paused_by())]);
    Page::read("credentials.md").assert_current(&table(["credential", "ended by", "paused by"], rows));
}
