//! Each field for a reason says who will read it.

use std::{fs, path::Path};

#[test]
#[ignore = "slow: run with tests/run --all"]
fn every_field_for_a_reason_has_a_hint() {
    let mut fields = Vec::new();
    for path in test_support::files_below(&Path::new(env!("CARGO_MANIFEST_DIR")).join("src")) {
        let source = fs::read_to_string(&path).unwrap();
        let forms = source.split("\nform! {").skip(1).map(|rest| rest.split("\n}").next().unwrap());
        let declarations = forms.flat_map(|form| form.split("\n        reason: ").skip(1));
        fields.extend(declarations.map(|rest| (path.clone(), rest.split(",\n").next().unwrap().to_owned())));
        let single = source.split("field::<Reason>(").skip(1);
        fields.extend(single.map(|rest| (path.clone(), rest.split(';').next().unwrap().to_owned())));
    }
    assert!(fields.len() > 40, "{fields:#?}");
    fields.retain(|(_, declaration)| !declaration.contains("hint("));
    assert!(fields.is_empty(), "{fields:#?}");
}
