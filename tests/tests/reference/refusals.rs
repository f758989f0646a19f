//! Every refusal with its result code and message.

use super::{Page, code, table};
use registry::Refusal;

#[test]
#[ignore = "system test: run with tests/run --all"]
fn refusals_reference_is_current() {
    let mut all = Refusal::TEMPLATES.to_vec();
    all.sort_unstable();
    let rows = all.into_iter().map(|(reason, expression, message)| {
        let codes: Vec<_> =
            expression.split(|c: char| !c.is_ascii_digit()).filter(|it| it.len() == 4).collect();
        let codes = if codes.is_empty() { "varies".into() } else { codes.join(" or ") };
        [code(reason), codes, message.replace("{about}", "").replace(":?}", "}").replace("{}", "{value}")]
    });
    Page::read("refusals.md").assert_current(&table(["reason", "EPP result", "message"], rows));
}
