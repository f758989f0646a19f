//! `namingo-admin registrar suspend`, `freeze` and `unfreeze`

use crate::{
    input::password,
    output::{
        columns::columns,
        generated_secrets::{GeneratedSecrets, Submission},
        result::{CliError, CommandOutput},
    },
};
use admin::Client;
use clap::{ArgGroup, Args};
use config::command_hint;
use operations::{
    registrar::{ExpiringDomain, FreezeRegistrar, ShowRegistrar, SuspendRegistrar, UnfreezeRegistrar},
    values::Secret,
};

#[derive(Debug, Args)]
#[command(group(ArgGroup::new("credentials").required(true)))]
pub struct UnfreezeArgs {
    #[command(flatten)]
    request: UnfreezeRegistrar,
    /// Generate a new EPP password, and end all API tokens, webhooks, authInfo and users' credentials
    #[arg(long, group = "credentials")]
    replace_credentials: bool,
    /// Leave all credentials as they are
    #[arg(long, group = "credentials")]
    keep_credentials: bool,
}

pub async fn run(client: &Client, request: &FreezeRegistrar) -> Result<CommandOutput, CliError> {
    let reply = client.call(request).await?;
    let done = format!("registrar {} is frozen (svTRID {})\n", request.handle, reply.svtrid);
    let mut output = CommandOutput::new(&reply, done)?.or_unchanged(reply.unchanged);
    output.text += &render_at_risk(&reply.expired, &reply.expiring);
    Ok(output)
}

pub async fn suspend(client: &Client, request: &SuspendRegistrar) -> Result<CommandOutput, CliError> {
    let receipt = client.call(request).await?;
    let mut output = CommandOutput::receipt(&receipt, &format!("registrar {} is suspended", request.handle))?;

    // It is suspended, even if this query fails.
    match client.call(&ShowRegistrar { handle: request.handle.clone() }).await {
        Ok(shown) => output.text.extend(shown.suspended.map(|it| render_at_risk(&it.expired, &it.expiring))),
        Err(error) => {
            output = output.with_warnings(&[format!("Its domains at risk can't be listed: {error}")]);
        }
    }
    Ok(output)
}

/// Empty if no domain is at risk.
pub fn render_at_risk(expired: &[ExpiringDomain], expiring: &[ExpiringDomain]) -> String {
    render_expired(expired) + &render_expiring(expiring)
}

fn render_expired(all: &[ExpiringDomain]) -> String {
    if all.is_empty() {
        return String::new();
    }
    let row = |domain: &ExpiringDomain| {
        let command = if domain.deleted { "domain restore" } else { "domain renew" };
        [domain.name.clone(), domain.expiry.to_string(), command.to_owned()]
    };
    let table = columns(["DOMAIN", "EXPIRED", "NEEDS"], &Vec::from_iter(all.iter().map(row)));
    format!("\nThese domains have expired (at most 1,000 are listed):\n{table}")
}

fn render_expiring(all: &[ExpiringDomain]) -> String {
    if all.is_empty() {
        return String::new();
    }
    let rows: Vec<_> = all.iter().map(|domain| [domain.name.clone(), domain.expiry.to_string()]).collect();
    let table = columns(["DOMAIN", "EXPIRES"], &rows);
    format!(
        "\nThese domains expire within 30 days, and only staff can renew them now (at most 1,000 are listed):\n{table}"
    )
}

impl UnfreezeArgs {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let password = (self.replace_credentials && !self.keep_credentials).then(password::generate);
        let request = UnfreezeRegistrar { password, ..self.request };
        let secrets = GeneratedSecrets {
            password: request.password.as_ref().map(Secret::expose),
            ..GeneratedSecrets::default()
        };
        let what = format!("registrar {} can act again", request.handle);
        let mut output = Submission::from_result(client.call(&request).await)?.render(&what, secrets)?;
        if request.password.is_some() {
            output.text += &command_hint::complete(
                "Its users need new invitations. Begin with the owner: namingo-admin user invite NAME --email ADDRESS\n",
            );
        }
        Ok(output)
    }
}
