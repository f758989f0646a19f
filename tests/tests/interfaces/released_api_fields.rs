//! `api.txt`: every field of the API's requests and replies with its type or its allowed values, as in
//! `tld/show reply .model "minimum"`. A line with `accepts` has the shortest request, so no field can become required.

use super::{
    Lines, check,
    example_value_generator::{STRINGS, TIME, examples},
    is_in, list_json_fields,
};
use operations::{ApiError, Operation, dispatch::OperationVisitor};
use serde::{Serialize, de::DeserializeOwned};
use serde_json::{Value, json};
use std::collections::BTreeMap;

pub const FILE: &str = "api.txt";

type Parser = fn(&str) -> Result<(), String>;

#[derive(Default)]
pub struct Api {
    lines: Lines,
    /// The parser of each operation's request.
    pub operations: BTreeMap<&'static str, Parser>,
}

impl Api {
    pub fn describe() -> Api {
        let mut api = Api::default();
        operations::catalog::each_operation(&mut api);
        api.add::<ApiError>("failure reply");
        api
    }

    /// Adds the fields of a type. Returns an example.
    fn add<T: Serialize + DeserializeOwned>(&mut self, name: &str) -> Value {
        let all = match flattened(name) {
            Some(example) => serde_json::from_value(example).map(|one| vec![one]).map_err(|e| e.to_string()),
            None => examples::<T>().map_err(|e| e.to_string()),
        };
        let all: Vec<T> = all.unwrap_or_else(|e| panic!("{name}: no example can be built: {e}"));
        let mut all: Vec<Value> = all.iter().map(|one| serde_json::to_value(one).unwrap()).collect();
        let text = |_: &str, string: &str| match string {
            TIME => "time".to_owned(),
            _ if STRINGS.contains(&string) => "string".to_owned(),
            word => format!("{word:?}"),
        };
        all.iter().for_each(|one| list_json_fields::list(&format!("{name} ."), one, &text, &mut self.lines));
        all.swap_remove(0)
    }
}

impl OperationVisitor for Api {
    fn operation<O: Operation>(&mut self) {
        let parser: Parser = |text| serde_json::from_str::<O>(text).map(drop).map_err(|e| e.to_string());
        self.operations.insert(O::NAME, parser);
        self.add::<O::Reply>(&format!("{} reply", O::NAME));
        let mut shortest = self.add::<O>(&format!("{} request", O::NAME));
        for key in shortest.clone().as_object().unwrap().keys() {
            let mut shorter = shortest.clone();
            shorter.as_object_mut().unwrap().remove(key);
            if parser(&shorter.to_string()).is_ok() {
                shortest = shorter;
            }
        }
        self.lines.insert(format!("{} accepts {shortest}", O::NAME));
    }
}

/// Examples of the replies with `#[serde(flatten)]`, which can't be built. They pass through the type, which drops
/// what it doesn't have.
fn flattened(name: &str) -> Option<Value> {
    let text = STRINGS[0];
    match name {
        "journal reply" => Some(json!({"next": text, "rows": [{
            "index": 1, "step": 1, "at": TIME, "due": TIME, "issued": TIME, "svtrid": text, "by": text,
            "reason": text, "approver": text, "verb": text, "object": text, "outcome": text, "message": text,
            "changes": [{"field": text, "old": text}],
        }]})),
        "approval/show reply" => Some(json!({
            "number": 1, "verb": text, "object": text, "by": text, "reason": text, "requested": TIME,
            "until": TIME, "state": text, "decided_by": text, "decided": TIME,
            "objects": [{"object": text, "changes": [{"field": text, "before": text, "after": text}]}],
            "policy": [examples::<operations::tld::PolicyChange>().unwrap()[0]],
            "thoughts": [text], "effects": [text], "obstacle": text,
        })),
        _ => None,
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn requests_and_replies_keep_their_fields() {
    let api = Api::describe();
    check(FILE, |line| match line.split_once(" accepts ") {
        Some((name, request)) => api.operations.get(name).ok_or("gone")?(request),
        None => is_in(&api.lines, line),
    });
}

pub fn record() -> Lines {
    Api::describe().lines
}
