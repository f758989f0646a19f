//! Makes the commands in messages ready to paste.
//!
//! A message has the whole command, with its values passed through [`quote`]. Its author often can't know how the
//! reader reaches the cluster: the message may come from a rule on another machine. So each program declares its
//! [`ConnectionOptions`] at startup, and [`complete`] inserts them where the message is printed.
//!
//! It can't tell a command from a user's text that looks like one. Where there may be such text, use
//! [`complete_command`] or [`ConnectionOptions::note`].

use std::{
    ffi::OsStr,
    path::PathBuf,
    sync::{LazyLock, OnceLock},
};

const PROGRAM: &str = "namingo-admin ";
/// Commands that find the cluster through its configuration file.
const WITH_CONFIG: [&str; 3] =
    ["cluster edge-config ", "cluster replace-node ", "cluster renew-certificate "];
/// A command that another user runs, with their own certificate.
const RUN_BY_APPROVER: &str = "approval approve ";

static IN_USE: OnceLock<ConnectionOptions> = OnceLock::new();

/// The options with which `namingo-admin` reaches a node.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ConnectionOptions {
    pub config: Option<PathBuf>,
    pub data_dir: Option<PathBuf>,
    pub socket_dir: Option<PathBuf>,
    pub node: Option<u64>,
    pub endpoint: Option<String>,
    pub admin_cert_dir: Option<PathBuf>,
}

/// Quotes a value as one word of a POSIX shell.
pub fn quote(word: impl AsRef<OsStr>) -> String {
    // A shell can't pass a NUL.
    let word = word.as_ref().to_string_lossy().replace('\0', "");
    shlex::try_quote(&word).map(|quoted| quoted.into_owned()).unwrap_or_default()
}

/// The options of this process.
pub fn in_use() -> &'static ConnectionOptions {
    static NONE: LazyLock<ConnectionOptions> = LazyLock::new(ConnectionOptions::default);
    IN_USE.get().unwrap_or(&NONE)
}

/// [`ConnectionOptions::complete`] with the options of this process.
pub fn complete(text: &str) -> String {
    in_use().complete(text)
}

/// [`ConnectionOptions::complete_command`] with the options of this process.
pub fn complete_command(command: &str) -> String {
    in_use().complete_command(command)
}

/// Whether [`complete`] may change the text.
pub fn has_command(text: &str) -> bool {
    text.contains(PROGRAM)
}

impl ConnectionOptions {
    /// Makes these the options of this process. Only the first call counts.
    pub fn install(self) {
        drop(IN_USE.set(self));
    }

    /// Inserts the options into each command of `namingo-admin` in the text that has none yet.
    pub fn complete(&self, text: &str) -> String {
        let mut parts = text.split(PROGRAM);
        let mut out = parts.next().unwrap_or_default().to_owned();
        for rest in parts {
            out += PROGRAM;
            out += &self.command(rest);
        }
        out
    }

    /// Inserts the options into one command. Its arguments stay as they are.
    pub fn complete_command(&self, command: &str) -> String {
        match command.strip_prefix(PROGRAM) {
            Some(rest) => format!("{PROGRAM}{}", self.command(rest)),
            None => command.to_owned(),
        }
    }

    /// What to add to a text that must stay as it is: the options that its first incomplete command lacks.
    pub fn note(&self, text: &str) -> Option<String> {
        let rest = text.split(PROGRAM).skip(1).find(|rest| self.command(rest) != *rest)?;
        let options = match &self.config {
            Some(config) if WITH_CONFIG.iter().any(|name| rest.starts_with(name)) => {
                format!("--config {}", quote(config))
            }
            _ => self.flags(rest).trim_end().to_owned(),
        };
        Some(format!(" (add the options {options})"))
    }

    /// `rest` is the text after the program's name.
    fn command(&self, rest: &str) -> String {
        if !rest.starts_with(|c: char| c.is_ascii_lowercase()) {
            return rest.to_owned();
        }

        let with_config = WITH_CONFIG.iter().find_map(|name| Some((name, rest.strip_prefix(name)?)));
        if let Some(((name, arguments), config)) = with_config.zip(self.config.as_ref()) {
            let end = arguments.find(|c: char| !c.is_ascii_digit()).unwrap_or(arguments.len());
            let (node, more) = arguments.split_at(end);
            let flag = if more.starts_with(" --config") {
                String::new()
            } else {
                format!(" --config {}", quote(config))
            };
            return format!("{name}{node}{flag}{more}");
        }

        self.flags(rest) + rest
    }

    /// The options that come before a command, each with a space after it.
    fn flags(&self, rest: &str) -> String {
        let flags = [
            ("--data-dir", self.data_dir.as_ref().map(quote)),
            ("--socket-dir", self.socket_dir.as_ref().map(quote)),
            ("--node", self.node.map(|id| id.to_string())),
            ("--endpoint", self.endpoint.as_ref().map(quote)),
            (
                "--admin-cert-dir",
                self.admin_cert_dir.as_ref().filter(|_| !rest.starts_with(RUN_BY_APPROVER)).map(quote),
            ),
        ];
        let flags = flags.into_iter().filter_map(|(flag, value)| Some(format!("{flag} {} ", value?)));
        flags.collect()
    }
}
