//! `namingo-admin domain pending`

use crate::output::{
    columns::{columns, or_dash},
    output_and_error::{CliError, CommandOutput},
};
use admin::Client;
use operations::{ListPendingCreates, PendingCreateView};
use registry::view::both_forms;

pub async fn list(client: &Client, request: &ListPendingCreates) -> Result<CommandOutput, CliError> {
    let pending = client.call(request).await?;
    if pending.is_empty() {
        return CommandOutput::new(&pending, "No domain waits for approval.");
    }
    let row = |it: &PendingCreateView| {
        let registrant = or_dash(it.registrant.as_ref());
        let price = or_dash(it.price.as_ref());
        let name = both_forms(&it.name).into_owned();
        [name, it.registrar.clone(), registrant, it.years.to_string(), price, it.deadline.to_string()]
    };
    let rows: Vec<_> = pending.iter().map(row).collect();
    CommandOutput::new(
        &pending,
        columns(["NAME", "REGISTRAR", "REGISTRANT", "YEARS", "PRICE", "DEADLINE"], &rows),
    )
}
