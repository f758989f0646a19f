//! `namingo-admin zone delegation …`

use crate::{
    input::argument_parsers,
    output::{
        list::{ListArgs, ListOptions, page_by_key},
        result::{CliError, CommandOutput},
    },
};
use admin::Client;
use clap::Subcommand;
use operations::zone::{
    CheckDelegation, DelegationFindingsPage, FINDINGS_LISTED_MAX, FaultyDelegation, ListDelegationFindings,
    SetCdsOptOut, StartDelegationScan,
};
use registry::types::idn::both_forms;
use std::fmt::Write as _;

#[derive(Debug, Subcommand)]
pub enum DelegationCommand {
    /// Check a domain's name servers and DNSSEC now. Exits with 1 if something is wrong.
    ///
    /// If its TLD automates DS records, its CDS records are applied.
    #[command(after_long_help = "Example:\n  namingo-admin zone delegation check shop.example")]
    Check(CheckDelegation),
    /// List the domains whose last check found something.
    #[command(after_long_help = "Example:\n  namingo-admin zone delegation list --registrar alpha")]
    List(ListArgs<ListDelegationFindings>),
    /// Show what the last check of a domain found.
    #[command(after_long_help = "Example:\n  namingo-admin zone delegation show shop.example")]
    Show {
        /// The domain
        #[arg(value_parser = argument_parsers::name)]
        name: String,
    },
    /// Start a scan of all domains now. `zone delegation list` shows its progress.
    #[command(after_long_help = "Example:\n  namingo-admin zone delegation scan")]
    Scan(StartDelegationScan),
    /// Opt a registrar out of DS automation, or in again.
    #[command(after_long_help = "Example:\n  namingo-admin zone delegation cds-opt-out alpha true")]
    CdsOptOut(SetCdsOptOut),
}

impl DelegationCommand {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        match self {
            DelegationCommand::Check(request) => {
                let checked = client.call(&request).await?;
                let mut lines: Vec<&str> =
                    checked.findings.iter().map(|finding| finding.message.as_str()).collect();
                if lines.is_empty() {
                    lines.push("no problems found");
                }
                lines.extend(
                    checked.ds_changed.then_some("the DS records were changed as its CDS records ask"),
                );
                let lines: Vec<_> =
                    lines.iter().map(|line| format!("{}: {line}\n", both_forms(&checked.name))).collect();
                Ok(CommandOutput::new(&checked, lines.concat())?.with_success(checked.findings.is_empty()))
            }
            DelegationCommand::List(args) => list(client, args).await,
            DelegationCommand::Show { name } => {
                let request = ListDelegationFindings { registrar: None, after: None };
                list(client, ListArgs { request, options: ListOptions::only(name) }).await
            }
            DelegationCommand::Scan(request) => CommandOutput::receipt(
                &client.call(&request).await?,
                "the scan has started; `zone delegation list` shows its progress",
            ),
            DelegationCommand::CdsOptOut(request) => {
                let effect = if request.opt_out { "no longer change" } else { "can change" };
                let what = format!("CDS records {effect} the DS records of {}'s domains", request.registrar);
                CommandOutput::receipt(&client.call(&request).await?, &what)
            }
        }
    }
}

async fn list(client: &Client, args: ListArgs<ListDelegationFindings>) -> Result<CommandOutput, CliError> {
    let ListArgs { request, options } = args;
    let mut scan = None;
    let mut cds_opt_out = None;
    let (domains, list) = options
        .fetch(FINDINGS_LISTED_MAX, async |after, wanted| {
            let page =
                client.call(&ListDelegationFindings { registrar: request.registrar.clone(), after }).await?;
            scan = page.scan;
            cds_opt_out = page.cds_opt_out;
            let (domains, next) = page_by_key(page.domains, wanted, usize::MAX, |it| it.name.clone());
            Ok((domains, next.or(page.next)))
        })
        .await?;
    let page = DelegationFindingsPage { domains, next: list.next.clone(), scan, cds_opt_out };

    let mut text = String::new();
    if let Some(scan) = &page.scan {
        let state = scan.finished.map_or_else(|| "is running".to_owned(), |at| format!("ended at {at}"));
        let _ = writeln!(
            text,
            "\nThe scan of {} {state}. Domains checked: {}, with findings: {}.",
            scan.started, scan.checked, scan.faulty
        );
    }
    if page.cds_opt_out == Some(true) {
        text.push_str("\nThe registrar has opted out of DS automation.\n");
    }

    let rows = |it: &FaultyDelegation| {
        let row = |message| [options.name(&it.name), it.registrar.clone(), it.since.to_string(), message];
        it.findings.iter().map(|finding| row(finding.message.clone())).collect::<Vec<_>>()
    };
    list.row_groups(["DOMAIN", "REGISTRAR", "SINCE", "FINDING"], &page.domains, rows)
        .between("", &text)
        .output(&page)
}
