//! Sends every match of a search as CSV.

use super::{gap_text, handle_of};
use crate::{
    csv_export::{self, CsvRow},
    page_response::PageResult,
    request_context::RequestContext,
};
use command_log::{CommandRecord, CommandSearch, Gap, ROWS_MAX};
use registry::Timestamp;
use std::collections::BTreeMap;
use tokio::runtime::Handle;

/// `time` is that of the answer, as in earlier releases.
const HEADER: &[&str] = &[
    "time",
    "svTRID",
    "clTRID",
    "command",
    "object",
    "code",
    "reason",
    "registrar",
    "address",
    "arrived",
    "node",
];

pub fn stream(ctx: RequestContext, mut search: CommandSearch) -> PageResult {
    search.rows = ROWS_MAX;
    csv_export::stream_unaudited(ctx, "epp", HEADER, move |ctx, rows| {
        let mut gaps = BTreeMap::new();
        loop {
            let page = Handle::current().block_on(ctx.panel.services.control.command_log(search.clone()));
            if !page.records.iter().all(|record| rows.add(command_row(ctx, record))) {
                return Ok(());
            }
            for gap in page.gaps {
                gaps.entry((gap.node, gap.cause)).or_insert(gap);
            }

            let Some(next) = page.next else { break };
            search.before = Some(next);
        }

        for gap in gaps.values() {
            let _ = rows.add(gap_row(ctx, gap));
        }
        Ok(())
    })
}

fn command_row(ctx: &RequestContext, record: &CommandRecord) -> CsvRow {
    let cells = [
        Timestamp(record.at).to_string(),
        record.svtrid.clone(),
        record.cltrid.clone(),
        record.verb.clone(),
        record.object.clone(),
        record.code.to_string(),
        record.reason.clone(),
        handle_of(ctx, record),
        record.address.clone(),
        Timestamp(record.arrived()).to_string(),
        record.node.to_string(),
    ];
    cells.map(Into::into).to_vec()
}

/// The file is passed on without the page, so it must itself say what it lacks.
fn gap_row(ctx: &RequestContext, gap: &Gap) -> CsvRow {
    let cell = |column: &&str| match *column {
        "command" => "incomplete".to_owned(),
        "reason" => gap_text(ctx, gap),
        "node" => gap.node.to_string(),
        _ => String::new(),
    };
    HEADER.iter().map(cell).map(Into::into).collect()
}
