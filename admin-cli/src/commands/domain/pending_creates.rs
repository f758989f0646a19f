//! `namingo-admin domain pending`

use crate::output::{
    columns::or_dash,
    list::ListArgs,
    result::{CliError, CommandOutput},
};
use admin::Client;
use operations::domain::{ListPendingCreates, PENDING_CREATES_LISTED_MAX, PendingCreateView};

pub async fn list(client: &Client, args: &ListArgs<ListPendingCreates>) -> Result<CommandOutput, CliError> {
    let mut pending = client.call(&args.request).await?;
    let row = |it: &PendingCreateView| {
        let registrant = or_dash(it.registrant.as_ref());
        let price = or_dash(it.price.as_ref());
        let name = args.options.name(&it.name);
        let deadline = it.deadline.to_string();
        [name, it.registrar.clone(), registrant, it.years.to_string(), price, deadline, it.roid.clone()]
    };
    let list = args.options.cut_capped(&mut pending, PENDING_CREATES_LISTED_MAX)?;
    list.rows(["NAME", "REGISTRAR", "REGISTRANT", "YEARS", "PRICE", "DEADLINE", "ROID"], &pending, row)
        .if_empty("No domain waits for approval.")
        .output(&pending)
}
