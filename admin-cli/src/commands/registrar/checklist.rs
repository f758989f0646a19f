//! `namingo-admin registrar checklist`

use crate::output::{
    columns::{columns, or_dash},
    result::{CliError, CommandOutput},
};
use admin::Client;
use operations::sandbox::{ChecklistItemView, ChecklistView, ShowChecklists};

pub async fn show(client: &Client, request: &ShowChecklists) -> Result<CommandOutput, CliError> {
    let lists = client.call(request).await?;
    let text = match request.handle {
        Some(_) => {
            let rows: Vec<_> = lists.iter().flat_map(|list| &list.items).map(item_row).collect();
            columns(["ITEM", "PASSED", "SVTRID"], &rows)
        }
        None => columns(["REGISTRAR", "PASSED", "STATUS"], &Vec::from_iter(lists.iter().map(registrar_row))),
    };
    CommandOutput::new(&lists, text)
}

fn item_row(item: &ChecklistItemView) -> [String; 3] {
    [item.name.clone(), or_dash(item.passed.as_ref()), or_dash(item.svtrid.as_ref())]
}

fn registrar_row(list: &ChecklistView) -> [String; 3] {
    let status = if list.complete { "complete" } else { "open" };
    [list.registrar.clone(), format!("{} of {}", list.passed, list.items.len()), status.into()]
}
