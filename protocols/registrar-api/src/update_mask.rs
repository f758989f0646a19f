//! The parameter `update_mask` of a `PATCH`: the members to change, as in `phone,contacts.tech`.
//!
//! Some generated clients send `null` for every member that was not set, and others can't send `null` at all. With a mask,
//! a member that it doesn't name is ignored, and one that it names is removed if the body lacks it.

use crate::{openapi, problem::Problem, route::Route};
use serde_json::{Value, json};
use std::collections::BTreeSet;

pub(crate) const UPDATE_MASK: &str = "update_mask";
/// How much of an unknown name an error quotes.
const QUOTED_MAX: usize = 100;

/// The merge patch that a body and its mask stand for.
pub(crate) fn apply(route: &Route, mask: &BTreeSet<String>, body: &Value) -> Result<Value, Problem> {
    // A misspelled member would otherwise count as missing, and its value would be removed.
    let schema = openapi::request_schema(route);
    if let Some(name) = unknown_member(schema, body) {
        return Err(Problem::new(2001, "invalid_request", format!("{name}: unknown member")).at(&name));
    }

    let mut patch = json!({});
    for path in mask {
        // The second part can have dots of its own: `glue.ns1.shop.example`.
        let (member, inner) = path.split_once('.').unwrap_or((path.as_str(), ""));
        if path == member {
            patch[member] = body[member].clone();
        } else if !body[member].is_object() && !body[member].is_null() {
            return Err(Problem::invalid(UPDATE_MASK, format!("{member} is not an object in the body")));
        } else if !mask.contains(member) {
            patch[member][inner] = body[member][inner].clone();
        }
    }

    if let Some(name) = unknown_member(schema, &patch) {
        let detail = format!("{UPDATE_MASK} names {name:?}, which is not a member of this patch");
        return Err(Problem::invalid(UPDATE_MASK, detail));
    }
    patch.sort_all_objects();
    Ok(patch)
}

/// The path of the first member that a schema doesn't have.
fn unknown_member(schema: &'static Value, value: &Value) -> Option<String> {
    let known = openapi::members(schema)?;
    value.as_object()?.iter().find_map(|(name, inner)| match known.get(name) {
        Some(member) => Some(format!("{name}.{}", unknown_member(member, inner)?)),
        None => Some(name.chars().take(QUOTED_MAX).collect()),
    })
}
