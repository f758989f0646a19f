//! `namingo-admin epp …`: a small EPP client for any server.

mod launch_args;
mod print_response;
pub mod server_options;
mod subcommands_to_frames;

use crate::{
    input,
    output::{
        self,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use clap::{Args, Parser};
use epp_client::{Session, command_xml};
use server_options::{EppServerArgs, identity};
use std::{
    io::{self, IsTerminal},
    path::PathBuf,
};
use subcommands_to_frames::EppSubcommand;

/// Speak EPP with a server, as a registrar does.
///
/// One command may follow on the command line. Without one, commands are read from standard input, one on each line,
/// and all are sent in one session: `help` lists them. The registrars of `namingo-node dev` need no password here.
#[derive(Debug, Args)]
#[command(
    args_conflicts_with_subcommands = false,
    after_long_help = "Examples:\n  \
        namingo-admin epp --as alpha check example.test free.example\n  \
        namingo-admin epp --as alpha\n  \
        namingo-admin epp --host epp.example --as alpha --password-file alpha.password --xml info example.test"
)]
pub struct EppArgs {
    #[command(flatten)]
    service: EppServerArgs,
    /// The registrar that logs in: its clID
    #[arg(long = "as", value_name = "CLID")]
    registrar: String,
    /// A file whose first line is the password [default: ask at the terminal]
    #[arg(long, value_name = "FILE")]
    password_file: Option<PathBuf>,
    /// The registrar's certificate, PEM or DER
    #[arg(long, value_name = "FILE", requires = "key")]
    certificate: Option<PathBuf>,
    /// The certificate's key, PEM or DER
    #[arg(long, value_name = "FILE", requires = "certificate")]
    key: Option<PathBuf>,
    /// Show the frames that are sent and received
    #[arg(long)]
    xml: bool,
    #[command(subcommand)]
    command: Option<EppSubcommand>,
}

/// A command of the session; `quit` ends it.
#[derive(Debug, Parser)]
#[command(name = "", no_binary_name = true, disable_help_flag = true, disable_version_flag = true)]
struct InputLine {
    #[command(subcommand)]
    command: EppSubcommand,
}

impl EppArgs {
    pub fn run(self, target: &TargetNode, json: bool) -> Result<CommandOutput, CliError> {
        let endpoint = self.service.resolve(target)?;
        let client_identity = identity(self.certificate.as_ref(), self.key.as_ref());
        let tls = endpoint.tls(client_identity.as_ref())?;
        let login = endpoint.login(&self.registrar, self.password_file.as_deref())?;
        let mut session = Session::open_any(&endpoint.servers(&tls)?).map_err(|e| connection_error(&e))?;
        let response = session.login(&login).map_err(|e| connection_error(&e))?;
        if !response.is_success() {
            return Err(CliError::Failed(format!(
                "login of {}: {} {}",
                login.registrar, response.code, response.message
            )));
        }
        let result = match &self.command {
            Some(command) => self.execute(&mut session, command)?,
            None => self.run_interactive(&mut session, json)?,
        };
        // the replies have arrived, so a failed logout doesn't matter
        let _ = session.command("<logout/>");
        Ok(result)
    }

    fn execute(&self, session: &mut Session, command: &EppSubcommand) -> Result<CommandOutput, CliError> {
        let mut text = String::new();
        let mut replies = Vec::new();
        let mut complete = true;
        for frame in command.frames(session)? {
            let document = session.exchange(&frame).map_err(|e| connection_error(&e))?;
            if self.xml {
                text +=
                    &format!("{}\n\n{}\n\n", command_xml::indented(&frame), command_xml::indented(&document));
            }
            let reply = print_response::EppReply::parse(&document)?;
            complete &= reply.code < 2000;
            if !self.xml {
                text += &reply.to_string();
            }
            replies.push(reply);
        }
        let result =
            if self.xml { CommandOutput::data(&replies, text) } else { CommandOutput::new(&replies, text) };
        Ok(result?.with_success(complete))
    }

    /// Reads commands until the input ends.
    fn run_interactive(&self, session: &mut Session, json: bool) -> Result<CommandOutput, CliError> {
        let is_interactive = io::stdin().is_terminal();
        let mut complete = true;

        loop {
            if is_interactive {
                output::prompt(&format!("{}> ", self.registrar));
            }
            let Some(line) = input::read_line()? else { break };

            let words: Vec<&str> = line.split_whitespace().collect();
            if words.is_empty() || words[0].starts_with('#') {
                continue;
            }
            if ["quit", "exit", "logout"].contains(&words[0]) {
                break;
            }

            let result = match InputLine::try_parse_from(&words) {
                Ok(line) => self.execute(session, &line.command)?,
                Err(error) => {
                    output::note(&error.render().to_string());
                    complete &= is_interactive || error.exit_code() == 0;
                    continue;
                }
            };

            complete &= result.status == 0 || is_interactive;
            result.print(json).map_err(|e| CliError::Failed(e.to_string()))?;
        }

        Ok(CommandOutput::empty().with_success(complete))
    }
}

fn connection_error(error: &io::Error) -> CliError {
    CliError::Failed(format!("the EPP server: {error}"))
}
