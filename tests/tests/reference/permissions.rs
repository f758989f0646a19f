//! The permissions, and the built-in roles that have them.

use super::{Page, code, table};
use registry::auth::{Permission, Role};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn permissions_reference_is_current() {
    let page = Page::read("permissions.md");
    let rows = Permission::ALL.iter().map(|permission| {
        let roles = |is_staff: bool| {
            let has = |role: &Role| role.is_staff() == is_staff && role.permissions().contains(permission);
            Role::ALL.into_iter().filter(has).map(Role::as_str).collect::<Vec<_>>().join(", ")
        };
        [code(permission), roles(true), roles(false), page.explanation(permission.as_str()).to_owned()]
    });
    page.assert_current(&table(["permission", "roles of staff", "roles at registrars", "allows"], rows));
}
