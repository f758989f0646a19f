//! `namingo-admin invalid-values`

use crate::{
    output::{
        list::ListOptions,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use operations::integrity::{InvalidValueView, ListInvalidValues};

pub async fn run(target: &TargetNode, options: &ListOptions) -> Result<CommandOutput, CliError> {
    let mut reply = target.client()?.call(&ListInvalidValues {}).await?;
    let row = |value: &InvalidValueView| {
        let registrar = value.registrar.clone().unwrap_or_default();
        [value.kind.clone(), value.name.clone(), registrar, value.problem.clone()]
    };
    // A table says so in its last line.
    let is_partial = (reply.values.len() as u64) < reply.total && !options.is_table();

    let list = options.cut(&mut reply.values)?;
    let below = match reply.total {
        0 => String::new(),
        total => format!(
            "\n{} of {total} shown. EPP and deposits carry a valid form of each until it is corrected.\n",
            reply.values.len()
        ),
    };
    list.rows(["KIND", "NAME", "REGISTRAR", "PROBLEM"], &reply.values, row)
        .if_empty("no stored value is beyond the limits of EPP and escrow")
        .partial(is_partial, &format!("There are more: {} in all.", reply.total))
        .between("", &below)
        .output(&reply)
}
