//! `namingo-admin registrar onboard`

use crate::{
    commands::auth::user::render_invitation,
    input::{argument_parsers, password::PasswordArgs},
    output::{
        generated_secrets::Submission,
        result::{CliError, CommandOutput},
    },
};
use admin::{CallError, Client};
use clap::Args;
use config::command_hint;
use operations::{auth::ShowInvitation, billing::ListAccounts, registrar::OnboardRegistrar};
use serde_json::{Value, json};

#[derive(Debug, Args)]
pub struct OnboardArgs {
    #[command(flatten)]
    request: OnboardRegistrar,
    /// The client certificate that it must use to log in: a PEM or DER file, or its SHA-256 fingerprint
    #[arg(long, value_name = "FILE|FINGERPRINT", value_parser = argument_parsers::certificate)]
    certificate: Option<String>,
    #[command(flatten)]
    password: PasswordArgs,
}

impl OnboardArgs {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let chosen = self.password.choose()?;
        let request = OnboardRegistrar {
            certificate: self.certificate,
            password: chosen.password.clone(),
            ..self.request
        };
        let mut result = client.call(&request).await;
        // The panel shows the same message, so the node's text has no flag.
        if let Err(CallError::Failed(failure)) = &mut result
            && failure.reason == "name"
            && request.name.is_none()
        {
            failure.message += "; give it with --name";
        }
        let mut submission = Submission::from_result(result)?;
        super::warn_if_loopback_only(client, &request.handle, &mut submission).await;
        let mut output =
            submission.render(&format!("registrar {} is onboarded", request.handle), chosen.secrets())?;
        if submission.is_unchanged() {
            return Ok(output);
        }

        // No later error may hide the password, which nobody else knows.
        let user = request.user_name();
        let invitation = match submission {
            Submission::Done(_) => client.call(&ShowInvitation { name: user.clone() }).await.ok(),
            Submission::AwaitingApproval { .. } => None,
        };
        let Some(invitation) = invitation else {
            output.text += &command_hint::complete(&format!(
                "To see the invitation later: namingo-admin user invitation {user}\n"
            ));
            return Ok(output);
        };
        let accounts = client.call(&ListAccounts { registrar: Some(request.handle) }).await.ok();

        let mut text = output.text;
        text.extend(
            accounts
                .iter()
                .flatten()
                .map(|account| format!("account with {} available\n", account.available)),
        );
        text += &render_invitation(&user, &invitation);

        let mut report: Value = serde_json::from_str(&output.json).unwrap_or_default();
        report["user"] = json!(user);
        report["invitation"] = json!(invitation);
        report["accounts"] = json!(accounts);
        CommandOutput::new(&report, text)
    }
}
