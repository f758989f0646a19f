//! `namingo-admin application …`

use crate::{
    input::{
        EncodingArg,
        table_file::{self, FileErrors},
    },
    output::{
        self, Progress,
        columns::{columns, or_dash},
        list::{ListArgs, ListOptions, parse_cursor},
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::Client;
use clap::{Args, Subcommand};
use operations::launch::{
    AllocateApplication, AllocateAuction, ApplicationView, AuctionWinner, CheckAuction, ListApplications,
    RejectApplication,
};
use registry::types::idn::both_forms;
use spreadsheet::CsvCell;
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub enum ApplicationCommand {
    /// List applications, oldest first.
    #[command(
        after_long_help = "Example:\n  namingo-admin application list --status pendingAllocation --csv"
    )]
    List {
        #[command(flatten)]
        args: ListArgs<ListApplications>,
        /// Print CSV with the columns for an auction provider
        #[arg(long, conflicts_with_all = ["format", "columns", "limit"])]
        csv: bool,
    },
    /// Show an application.
    #[command(after_long_help = "Example:\n  namingo-admin application show 42")]
    Show {
        /// Its number
        id: String,
    },
    /// Give a name to one application, and reject the others for it.
    #[command(
        after_long_help = "Example:\n  namingo-admin application allocate shop.example 42 --price \"1500.00 EUR\""
    )]
    Allocate(AllocateApplication),
    /// Reject one application.
    #[command(
        after_long_help = "Example:\n  namingo-admin application reject shop.example 42 --reason \"not eligible\""
    )]
    Reject(RejectApplication),
    /// Allocate the winners of an auction from a file. If any row is wrong, nothing is allocated.
    ///
    /// If the prices need a second user, one approval covers the whole file.
    #[command(after_long_help = "Example:\n  namingo-admin application upload results.csv --dry-run")]
    Upload(UploadArgs),
}

#[derive(Debug, Args)]
pub struct UploadArgs {
    /// A CSV or Excel file with the columns domain and application, and optionally price and currency
    file: PathBuf,
    #[command(flatten)]
    encoding: EncodingArg,
    /// Only check the file, and show what would be allocated
    #[arg(long)]
    dry_run: bool,
    /// The reason, kept in the journal and sent to all applicants' registrars
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    reason: String,
}

impl ApplicationCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            ApplicationCommand::List { args, csv } => list(&client, args, csv).await,
            ApplicationCommand::Show { id } => {
                let args = ListArgs { request: ListApplications::default(), options: ListOptions::only(id) };
                list(&client, args, false).await
            }
            ApplicationCommand::Allocate(request) => {
                let what =
                    format!("{} is allocated to application {}", both_forms(&request.name), request.id);
                CommandOutput::receipt(&client.call(&request).await?, &what)
            }
            ApplicationCommand::Reject(request) => {
                let what =
                    format!("Application {} for {} is rejected", request.id, both_forms(&request.name));
                CommandOutput::receipt(&client.call(&request).await?, &what)
            }
            ApplicationCommand::Upload(upload) => upload.run(&client).await,
        }
    }
}

async fn list(
    client: &Client,
    args: ListArgs<ListApplications>,
    as_csv: bool,
) -> Result<CommandOutput, CliError> {
    let ListArgs { mut request, options } = args;
    let (all, list) = options
        .fetch(usize::MAX, async |from, _| {
            request.from = from.as_deref().map_or(Ok(0), parse_cursor)?;
            let page = client.call(&request).await?;
            Ok((page.applications, page.next.map(|next| next.to_string())))
        })
        .await?;

    if as_csv {
        let header = ApplicationView::COLUMNS.map(String::from);
        let rows = [header].into_iter().chain(all.iter().cloned().map(ApplicationView::into_cells));
        let text: String =
            rows.map(|row| spreadsheet::line(row.iter().map(|cell| CsvCell::number_or_text(cell)))).collect();
        return CommandOutput::data(&all, text);
    }

    let row = |it: &ApplicationView| {
        let price = or_dash(it.reserved.as_ref().or(it.charged.as_ref()));
        [
            it.id.to_string(),
            options.name(&it.name),
            it.registrar.clone(),
            it.phase.clone(),
            it.status.to_string(),
            price,
        ]
    };
    let obstacles: String = all
        .iter()
        .filter_map(|it| Some(format!("\nApplication {}: {}", it.id, it.obstacle.as_ref()?)))
        .collect();
    list.rows(["ID", "NAME", "REGISTRAR", "PHASE", "STATUS", "PRICE"], &all, row)
        .if_empty("No applications found.")
        .between("", &obstacles)
        .output(&all)
}

impl UploadArgs {
    async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        const UNCHANGED: &str = "Nothing was allocated.";
        let layout = AuctionWinner::layout().encoding(self.encoding.named);
        let winners =
            table_file::read(&self.file, &layout, UNCHANGED, |row| AuctionWinner::parse(row).map(Some))?;
        let check = CheckAuction { winners };
        check
            .ensure_within_limit()
            .map_err(|error| CliError::Usage(table_file::located(&self.file, None, &error.message)))?;
        let checked = client.call(&check).await?;

        let mut errors = FileErrors::new(&self.file);
        for error in &checked.errors {
            errors.add(Some(error.line as u64), &error.message);
        }
        if let Some(report) = errors.report(UNCHANGED) {
            return Err(CliError::Usage(report));
        }

        let total = checked.allocations.len();
        let earlier = checked.already_allocated;
        if self.dry_run {
            let row = |it: &AllocateApplication| {
                let price = it.price.clone().unwrap_or_else(|| "as reserved".into());
                [it.id.to_string(), both_forms(&it.name).into_owned(), price]
            };
            let table =
                columns(["ID", "NAME", "PRICE"], &Vec::from_iter(checked.allocations.iter().map(row)));
            return CommandOutput::new(
                &checked,
                format!("{table}To allocate: {total}. Already allocated: {earlier}. Nothing was changed."),
            );
        }

        if checked.needs_approval {
            let all = AllocateAuction { allocations: checked.allocations.clone(), reason: self.reason };
            client.call(&all).await?;
            return CommandOutput::new(
                &checked,
                format!("Being allocated: {total}. Already allocated: {earlier}."),
            );
        }

        let mut progress = Progress::default();
        let mut warnings = Vec::new();
        for (done, allocation) in checked.allocations.iter().enumerate() {
            let request = AllocateApplication { reason: self.reason.clone(), ..allocation.clone() };
            match client.call(&request).await {
                Ok(receipt) => {
                    warnings.extend(receipt.warnings.iter().map(|it| format!("{}: {it}", request.name)));
                }
                Err(error) => {
                    drop(progress);
                    output::note(&format!(
                        "Stopped at {} after {done} of {total}. Upload the file again to continue.",
                        request.name
                    ));
                    return Err(error.into());
                }
            }
            progress.show(&format!("Allocated {} of {total}", done + 1));
        }
        let text = format!("Allocated: {total}. Already allocated: {earlier}.");
        Ok(CommandOutput::new(&checked, text)?.with_warnings(&warnings))
    }
}
