//! `namingo-admin approval …`

use crate::{
    commands::tld::policy,
    output::{
        columns::KeyValues,
        list::ListArgs,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::Client;
use clap::Subcommand;
use operations::{
    auth::{
        APPROVALS_LISTED_MAX, ApprovalDetails, ApprovalView, GrantApproval, ListApprovals, RejectApproval,
        SetApprovalSettings, ShowApproval, ShowApprovalSettings,
    },
    comparison::ObjectChange,
};

#[derive(Debug, Subcommand)]
pub enum ApprovalCommand {
    /// List the commands that wait for four-eyes approval.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin approval list\n  \
        namingo-admin approval list --all")]
    List(ListArgs<ListApprovals>),
    /// Show what a pending command would change now, or what a decided one was to do.
    #[command(after_long_help = "Example:\n  namingo-admin approval show 3")]
    Show(ShowApproval),
    /// Approve another user's command, and execute it in that user's name.
    ///
    /// If the objects have changed since, nothing happens. The author must then submit the command again.
    #[command(after_long_help = "Example:\n  namingo-admin approval approve 3")]
    Approve(GrantApproval),
    /// Reject a pending command, and tell its author why. The author can withdraw it in the same way.
    #[command(after_long_help = "Example:\n  namingo-admin approval reject 3 --reason \"wrong price\"")]
    Reject(RejectApproval),
    /// Show or change which optional parts of four-eyes approval are on.
    ///
    /// Turning one off needs approval.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin approval settings\n  \
        namingo-admin approval settings --registrar-access true")]
    Settings(SetApprovalSettings),
}

impl ApprovalCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            ApprovalCommand::List(ListArgs { request, options }) => {
                let mut all = client.call(&request).await?;
                let max = if request.all { APPROVALS_LISTED_MAX } else { usize::MAX };
                let list = options.cut_capped(&mut all, max)?;
                list.rows(["NUMBER", "COMMAND", "BY", "UNTIL", "STATE"], &all, row).output(&all)
            }
            ApprovalCommand::Show(request) => {
                let reply = client.call(&request).await?;
                CommandOutput::new(&reply, render(&reply))
            }
            ApprovalCommand::Approve(request) => CommandOutput::receipt(
                &client.call(&request).await?,
                &format!("approval {}: done", request.number),
            ),
            ApprovalCommand::Reject(request) => CommandOutput::receipt(
                &client.call(&request).await?,
                &format!("approval {}: rejected", request.number),
            ),
            ApprovalCommand::Settings(request) => settings(&client, &request).await,
        }
    }
}

async fn settings(client: &Client, request: &SetApprovalSettings) -> Result<CommandOutput, CliError> {
    let unchanged = *request != SetApprovalSettings::default() && client.call(request).await?.unchanged;
    let now = client.call(&ShowApprovalSettings {}).await?;
    let fields =
        KeyValues::default().with("registrar access", &now.registrar_access).with("payments", &now.payments);
    let mut report = serde_json::json!(now);
    if unchanged {
        report["unchanged"] = true.into();
    }
    Ok(CommandOutput::new(&report, fields.text())?.or_unchanged(unchanged))
}

fn row(pending: &ApprovalView) -> [String; 5] {
    [
        pending.number.to_string(),
        format!("{} {}", pending.verb, pending.object),
        author(pending),
        pending.until.to_string(),
        pending.state.to_string(),
    ]
}

fn author(pending: &ApprovalView) -> String {
    if pending.reason.is_empty() { pending.by.clone() } else { format!("{}: {}", pending.by, pending.reason) }
}

fn render(pending: &ApprovalDetails) -> String {
    let approval = &pending.approval;
    let lines = |object: &ObjectChange| {
        let line = |change: &operations::audit::FieldChangeView| format!("{}: {change}", object.object);
        let is_below = |field: &str| pending.policy.iter().any(|change| change.key == field);
        object.changes.iter().filter(|change| !is_below(&change.field)).map(line).collect::<Vec<_>>()
    };

    let fields = KeyValues::default()
        .with("approval", &approval.number)
        .with("command", &format!("{} {}", approval.verb, approval.object))
        .with("by", &author(approval))
        .with("asked", &approval.requested)
        .with("until", &approval.until)
        .with("state", &approval.state)
        .with_optional("decided by", approval.decided_by.as_ref())
        .with_optional("decided", approval.decided)
        .with_optional("because", approval.decision_reason.as_ref())
        .with_each("would change", pending.objects.iter().flat_map(lines))
        .with_each("would", operations::comparison::effects_beyond(&pending.effects, &pending.objects))
        .with_each("summary", pending.summary.iter())
        .with_optional("but", pending.obstacle.as_ref())
        .text();

    let mut below = String::new();
    if !pending.policy.is_empty() {
        below += &policy::render_pending_changes(&pending.policy);
    }
    below += &policy::render_warnings(&pending.thoughts);
    if below.is_empty() { fields } else { format!("{fields}\n{below}") }
}
