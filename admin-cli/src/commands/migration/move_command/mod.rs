//! `namingo-admin move …`: takes over TLDs from another registry, in steps that the registry records.

mod compare_zone;
mod knot_keys;
mod servers;
mod start;
mod steps;
mod zone_file;

use crate::{
    output::result::{CliError, CommandOutput},
    target_node::TargetNode,
};
use clap::{Args, Subcommand, builder::PossibleValuesParser};
use operations::migration::{ImportStepResult, RecordImportStep};
use registry::import::ImportStep;
use std::path::PathBuf;
use steps::Move;

#[derive(Debug, Subcommand)]
pub enum MoveCommand {
    /// Name the old registry's files, create the TLDs, and keep them closed until `move open`.
    ///
    /// Repeat it after you correct a policy. With other data or options, the steps begin again.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin move start names.csv --delegations example.zone --policy example.toml --reason takeover\n  \
        namingo-admin move start deposit.xml --policy example.toml --zone-file example=example.zone --reason takeover")]
    Start(Box<start::StartArgs>),
    /// Show which steps have passed, and name the next one.
    #[command(after_long_help = "Example:\n  namingo-admin move status")]
    Status(Selection),
    /// Do the remaining steps up to the keys, and stop at the first that fails.
    #[command(after_long_help = "Example:\n  namingo-admin move run --old-keys keys")]
    Run(KeyStepArgs),
    /// Step 1: show what the import would refuse, assume or change.
    #[command(after_long_help = "Example:\n  namingo-admin move dry-run --list refused.txt")]
    DryRun(StepArgs),
    /// Step 2: import the files, with their registrars. After an interruption, it continues.
    #[command(after_long_help = "Example:\n  namingo-admin move import")]
    Import(StepArgs),
    /// Step 3: compare every object with the files. After that, the zones are published.
    #[command(after_long_help = "Example:\n  namingo-admin move compare")]
    Compare(StepArgs),
    /// Step 4: compare the zones with the old zone files, record by record.
    #[command(after_long_help = "Example:\n  namingo-admin move compare-zone --list differences.txt")]
    CompareZone(StepArgs),
    /// Step 5: raise the serials above those of the old zones.
    #[command(after_long_help = "Example:\n  namingo-admin move serial")]
    Serial(StepArgs),
    /// Step 6: give the old DNSSEC keys to Knot. Run it on the signer's machine, before Knot has the zones.
    #[command(after_long_help = "Example:\n  namingo-admin move keys --old-keys keys")]
    Keys(KeyStepArgs),
    /// Step 7: check that all name servers have the zones, with serials and keys that can replace the old ones.
    #[command(after_long_help = "Example:\n  namingo-admin move check-servers")]
    CheckServers(StepArgs),
    /// Step 8: check the name servers once more, and open the TLDs for registrations.
    #[command(after_long_help = "Example:\n  namingo-admin move open")]
    Open(StepArgs),
    /// Skip a step that doesn't apply. After a skipped dry run, the import leaves out what is refused.
    #[command(
        after_long_help = "Example:\n  namingo-admin move skip keys --reason \"the old keys are in an HSM\""
    )]
    Skip {
        /// The step
        #[arg(value_parser = PossibleValuesParser::new(ImportStep::ALL.map(ImportStep::as_str)))]
        step: String,
        /// The reason, shown by `move status` and kept in the journal
        #[arg(long, value_name = "TEXT")]
        reason: String,
        #[command(flatten)]
        selection: Selection,
    },
}

#[derive(Debug, Args)]
pub struct Selection {
    /// The number of the move in `import list` [default: the one that is open, or else the last]
    #[arg(long, value_name = "NUMBER")]
    import: Option<u64>,
}

#[derive(Debug, Args)]
pub struct StepArgs {
    #[command(flatten)]
    selection: Selection,
    /// Write every refused object, or every mismatch of a comparison, to this file
    #[arg(long, value_name = "FILE")]
    list: Option<PathBuf>,
    /// Write everything that is ignored, assumed or changed to this file
    #[arg(long, value_name = "FILE")]
    notes: Option<PathBuf>,
    /// How long to wait for zones and name servers
    #[arg(long, value_name = "SECONDS", default_value_t = 120)]
    wait_s: u32,
}

#[derive(Debug, Args)]
pub struct KeyStepArgs {
    #[command(flatten)]
    step: StepArgs,
    #[command(flatten)]
    keys: knot_keys::KeyArgs,
}

impl MoveCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = &target.client()?;
        let (step, args, keys) = match self {
            MoveCommand::Start(start) => return start.run(client).await,
            MoveCommand::Status(selection) => return steps::status(client, selection.import).await,
            MoveCommand::Skip { step, reason, selection } => {
                let import =
                    steps::select(client, selection.import).await?.ok_or_else(steps::no_move)?.import;
                client
                    .call(&RecordImportStep { import, step, result: ImportStepResult::Skipped(reason) })
                    .await?;
                return steps::status(client, Some(import)).await;
            }
            MoveCommand::Open(args) => return Move::load(client, args, None).await?.open().await,
            MoveCommand::Run(args) => (None, args.step, Some(args.keys)),
            MoveCommand::DryRun(args) => (Some(ImportStep::DryRun), args, None),
            MoveCommand::Import(args) => (Some(ImportStep::Import), args, None),
            MoveCommand::Compare(args) => (Some(ImportStep::Compare), args, None),
            MoveCommand::CompareZone(args) => (Some(ImportStep::CompareZone), args, None),
            MoveCommand::Serial(args) => (Some(ImportStep::Serial), args, None),
            MoveCommand::Keys(args) => (Some(ImportStep::Keys), args.step, Some(args.keys)),
            MoveCommand::CheckServers(args) => (Some(ImportStep::CheckServers), args, None),
        };
        Move::load(client, args, keys).await?.run(step).await
    }
}
