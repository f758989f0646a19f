//! The keys of a TLD's policy, with their forms and defaults.

use super::{Page, code, table};
use registry::tld::{KEYS, Policy};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn policy_reference_is_current() {
    let page = Page::read("policy.md");
    let rows = KEYS.iter().zip(Policy::for_new_tld().pairs()).map(|(key, (_, default))| {
        let form = key.form.trim_start_matches("be ").trim_start_matches("have ");
        [code(key.name), form.to_owned(), code(default), page.explanation(key.name).to_owned()]
    });
    page.assert_current(&table(["key", "type", "default", "meaning"], rows));
}
