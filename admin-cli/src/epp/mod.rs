//! `namingo-admin epp …`: a small EPP client for any server.
//!
//! `service` finds the server and the login, `verb` builds frames from command-line words, `show` prints replies.

pub mod service;
mod show;
mod verb;

use crate::{
    answer::{Answer, Stop},
    input, output,
    target::Target,
};
use clap::{Args, Parser};
use epp_client::{Session, frame};
use service::{Service, identity};
use std::{
    io::{self, IsTerminal},
    path::PathBuf,
};
use verb::Verb;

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
pub struct Epp {
    #[command(flatten)]
    service: Service,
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
    verb: Option<Verb>,
}

/// A command of the session; `quit` ends it.
#[derive(Debug, Parser)]
#[command(name = "", no_binary_name = true, disable_help_flag = true, disable_version_flag = true)]
struct Line {
    #[command(subcommand)]
    verb: Verb,
}

impl Epp {
    pub fn run(self, target: &Target, json: bool) -> Result<Answer, Stop> {
        let place = self.service.place(target)?;
        let own = identity(self.certificate.as_ref(), self.key.as_ref());
        let tls = place.tls(own.as_ref())?;
        let login = place.login(&self.registrar, self.password_file.as_deref())?;
        let mut session = Session::open_any(&place.servers(&tls)?).map_err(|e| lost(&e))?;
        let answer = session.login(&login).map_err(|e| lost(&e))?;
        if !answer.is_success() {
            return Err(Stop::Failed(format!(
                "login of {}: {} {}",
                login.registrar, answer.code, answer.message
            )));
        }
        let answer = match &self.verb {
            Some(verb) => self.carry_out(&mut session, verb)?,
            None => self.converse(&mut session, json)?,
        };
        // the replies have arrived, so a failed logout doesn't matter
        let _ = session.command("<logout/>");
        Ok(answer)
    }

    fn carry_out(&self, session: &mut Session, verb: &Verb) -> Result<Answer, Stop> {
        let (mut text, mut replies, mut complete) = (String::new(), Vec::new(), true);
        for frame in verb.frames(session)? {
            let answer = session.exchange(&frame).map_err(|e| lost(&e))?;
            if self.xml {
                text += &format!("{}\n\n{}\n\n", frame::indented(&frame), frame::indented(&answer));
            }
            let reply = show::Reply::read(&answer).map_err(Stop::Failed)?;
            complete &= reply.code < 2000;
            if !self.xml {
                text += &reply.to_string();
            }
            replies.push(reply);
        }
        let answer = if self.xml { Answer::data(&replies, text) } else { Answer::new(&replies, text) };
        Ok(answer?.complete(complete))
    }

    /// Reads commands until the input ends.
    fn converse(&self, session: &mut Session, json: bool) -> Result<Answer, Stop> {
        let is_person = io::stdin().is_terminal();
        let mut complete = true;
        loop {
            if is_person {
                output::prompt(&format!("{}> ", self.registrar));
            }
            let Some(line) = input::line()? else { break };
            let words: Vec<&str> = line.split_whitespace().collect();
            if words.is_empty() || words[0].starts_with('#') {
                continue;
            }
            if ["quit", "exit", "logout"].contains(&words[0]) {
                break;
            }
            let answer = match Line::try_parse_from(&words) {
                Ok(line) => self.carry_out(session, &line.verb)?,
                Err(wrong) => {
                    output::note(&wrong.render().to_string());
                    complete &= is_person || wrong.exit_code() == 0;
                    continue;
                }
            };
            complete &= answer.status == 0 || is_person;
            answer.print(json).map_err(|e| Stop::Failed(e.to_string()))?;
        }
        Ok(Answer::empty().complete(complete))
    }
}

fn lost(error: &io::Error) -> Stop {
    Stop::Failed(format!("the EPP server: {error}"))
}
