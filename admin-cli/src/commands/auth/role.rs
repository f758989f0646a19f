//! `namingo-admin role …`

use crate::{
    output::{
        list::{ListArgs, ListOptions},
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use clap::Subcommand;
use operations::auth::{ListRoles, ResetRole, RoleView, SetRole};

const HEADING: [&str; 3] = ["ROLE", "FOR", "PERMISSIONS"];

#[derive(Debug, Subcommand)]
pub enum RoleCommand {
    /// List the roles with their permissions. The administrator has all that exist.
    #[command(after_long_help = "Example:\n  namingo-admin role list")]
    List(ListArgs<ListRoles>),
    /// Show a role.
    #[command(after_long_help = "Example:\n  namingo-admin role show support")]
    Show {
        /// The role's name
        name: String,
    },
    /// Add a role, or replace its permissions. This needs four-eyes approval.
    #[command(after_long_help = "Example:\n  \
        namingo-admin role set monitoring --permission cluster.read,rules.read --reason \"for the status page\"")]
    Set(SetRole),
    /// Give a built-in role its default permissions back. This needs four-eyes approval.
    #[command(
        after_long_help = "Example:\n  namingo-admin role reset support --reason \"the project has ended\""
    )]
    Reset(ResetRole),
}

impl RoleCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            RoleCommand::List(args) => {
                let all = client.call(&args.request).await?;
                args.options.show(all, HEADING, row)
            }
            RoleCommand::Show { name } => {
                ListOptions::only(name).show(client.call(&ListRoles {}).await?, HEADING, row)
            }
            RoleCommand::Set(request) => CommandOutput::receipt(
                &client.call(&request).await?,
                &format!("the role {} is set", request.name),
            ),
            RoleCommand::Reset(request) => {
                let what = format!("the role {} has its default permissions", request.name);
                CommandOutput::receipt(&client.call(&request).await?, &what)
            }
        }
    }
}

fn row(role: &RoleView) -> [String; 3] {
    let users = if role.for_registrars { "registrars" } else { "staff" };
    [role.name.clone(), users.to_owned(), role.permissions.join(",")]
}
