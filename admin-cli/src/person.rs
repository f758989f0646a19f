//! `namingo-admin person …`

use crate::{
    answer::{Answer, Stop},
    columns::{Sheet, columns, or_dash},
    nodes,
    password::Source,
    registrar,
    target::{Target, cluster_file},
};
use admin::{
    CallError,
    wire::{
        Failure, Instant, Kind, PersonAdd, PersonList, PersonPassword, PersonRemove, PersonShow,
        PersonUpdate, PersonView, Secret, Written,
    },
};
use clap::{Args, Subcommand};
use cluster::Issue;
use cluster::hint;
use registry::{
    Timestamp,
    person::{CODE_SECRET, CodeSecret, Role},
};
use ring::rand::{SecureRandom, SystemRandom};
use serde::Serialize;
use std::{
    path::{Path, PathBuf},
    time::SystemTime,
};

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Add a person who works for the registry or for a registrar.
    ///
    /// The name appears in the journal and can never be reused. A password and a secret for one-time codes are generated
    /// for the control panel, and shown once.
    #[command(after_long_help = add_help())]
    Add(Box<Add>),
    /// The people of the registry, or of a registrar.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin person list\n  \
        namingo-admin person list --registrar alpha")]
    List {
        /// The clID of the registrar whose people are listed
        #[arg(long, value_name = "CLID")]
        registrar: Option<String>,
    },
    /// One person: role, permissions, certificates, sessions.
    #[command(after_long_help = "Example:\n  namingo-admin person show ada")]
    Show {
        /// The person
        name: String,
    },
    /// Change a person's role, end date or language.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin person change max --role abuse\n  \
        namingo-admin person change max --until 2027-12-31")]
    Change(Change),
    /// Revoke all of a person's access, immediately and permanently.
    ///
    /// Their certificates are refused and their sessions end, on all nodes.
    #[command(after_long_help = "Example:\n  namingo-admin person remove max")]
    Remove {
        /// The person
        name: String,
    },
    /// Reset a person's password, and optionally their one-time codes. Their sessions end.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin person password ada\n  \
        namingo-admin person password ada --new-codes")]
    Password {
        /// The person
        name: String,
        /// Make a new secret for one-time codes, too
        #[arg(long)]
        new_codes: bool,
        #[command(flatten)]
        source: Source,
    },
    /// Print the current one-time code, for people without a phone (works without a node).
    #[command(after_long_help = "Example:\n  namingo-admin person code GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ")]
    Code {
        /// The secret from `person add`; other users of this machine can see it in the list of processes
        #[arg(value_parser = code_secret)]
        secret: std::sync::Arc<CodeSecret>,
    },
    /// Manage the certificates that let a person use this program from other machines.
    #[command(subcommand)]
    Certificate(Certificate),
    /// Manage the Unix users that let a person use this program on a node's machine.
    #[command(subcommand)]
    UnixUser(UnixUser),
}

#[derive(Debug, Args)]
pub struct Add {
    /// Lower-case letters, digits and inner hyphens
    name: String,
    /// The role, which sets the person's permissions
    #[arg(long)]
    role: String,
    /// The clID of the registrar that the person works for [default: the registry]
    #[arg(long, value_name = "CLID")]
    registrar: Option<String>,
    /// When the person's access ends: a date or an instant
    #[arg(long, value_name = "TIME")]
    until: Option<Instant>,
    /// The language of the control panel
    #[arg(long, value_name = "CODE")]
    language: Option<String>,
    /// Generate no password or codes: the person will only use certificates or Unix users
    #[arg(long, conflicts_with_all = ["password_stdin", "password_prompt", "password"])]
    no_panel: bool,
    #[command(flatten)]
    source: Source,
}

#[derive(Debug, Args)]
#[group(id = "change", required = true, multiple = true, args = ["role", "until", "no_end", "language"])]
pub struct Change {
    /// The person
    name: String,
    /// Another role
    #[arg(long)]
    role: Option<String>,
    /// When the person's access ends: a date or an instant
    #[arg(long, value_name = "TIME", conflicts_with = "no_end")]
    until: Option<Instant>,
    /// Remove the end date
    #[arg(long)]
    no_end: bool,
    /// The language of the control panel
    #[arg(long, value_name = "CODE")]
    language: Option<String>,
}

#[derive(Debug, Subcommand)]
pub enum Certificate {
    /// Make a certificate and its key, and have the cluster accept it.
    ///
    /// Run this on the machine with the certificate authority (data_dir/ca). Give the person the new directory admin-NAME,
    /// for --admin-cert-dir. A person can have two certificates at a time.
    #[command(after_long_help = "Example:\n  \
        namingo-admin person certificate issue ada --config cluster.toml")]
    Issue {
        /// The person
        name: String,
        /// The cluster's file [env: NAMINGO_CONFIG] [default: cluster.toml, or else /etc/namingo/cluster.toml]
        #[arg(long, value_name = "FILE", default_value_os_t = cluster_file(), hide_default_value = true)]
        config: PathBuf,
    },
    /// Refuse a certificate at once, on all nodes and on open connections.
    #[command(after_long_help = "Example:\n  namingo-admin person certificate withdraw ada 5f0c…")]
    Withdraw {
        /// The person
        name: String,
        /// The certificate, as `person show` lists it
        fingerprint: String,
    },
}

#[derive(Debug, Subcommand)]
pub enum UnixUser {
    /// Let a Unix user on the nodes' machines act as this person.
    ///
    /// With the package, that is all. Otherwise start the node with --socket-dir, and give this program the same option.
    #[command(after_long_help = "Example:\n  namingo-admin person unix-user add ada ada")]
    Add {
        /// The person
        name: String,
        /// The user's name on the machines
        user: String,
    },
    /// Stop a Unix user from acting as this person.
    #[command(after_long_help = "Example:\n  namingo-admin person unix-user remove ada ada")]
    Remove {
        /// The person
        name: String,
        /// The user's name on the machines
        user: String,
    },
}

fn add_help() -> String {
    let roles = |is_staff: bool| {
        let roles = Role::ALL.into_iter().filter(|role| role.is_staff() == is_staff);
        roles.map(Role::word).collect::<Vec<_>>().join(", ")
    };
    format!(
        "Roles of the registry's people: {}.\nRoles of registrars' people: {}.\n\nExamples:\n  \
         namingo-admin person add ada --role administrator\n  \
         namingo-admin person add max --role support --until 2027-06-30\n  \
         namingo-admin person add olga --role owner --registrar alpha",
        roles(true),
        roles(false)
    )
}

fn code_secret(text: &str) -> Result<std::sync::Arc<CodeSecret>, String> {
    let form = "this is no secret of one-time codes: 26 or more of the letters A to Z and digits 2 to 7";
    CodeSecret::parse(text).map(std::sync::Arc::new).ok_or_else(|| form.to_owned())
}

/// Secrets that were generated here, and that nobody else knows yet.
#[derive(Clone, Copy, Default, Serialize)]
struct Made<'a> {
    #[serde(flatten)]
    written: Option<&'a Written>,
    #[serde(skip_serializing_if = "Option::is_none")]
    password: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    code_secret: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    directory: Option<&'a Path>,
    /// Set if a second person must approve the command first.
    #[serde(skip_serializing_if = "Option::is_none")]
    waits: Option<&'a Failure>,
}

/// Done, or waiting for a second person. Generated secrets are shown in both cases.
enum Came {
    Written(Written),
    Waits(Failure),
}

impl Came {
    fn of(answer: Result<Written, Stop>) -> Result<Came, Stop> {
        match answer {
            Ok(written) => Ok(Came::Written(written)),
            Err(Stop::Call(CallError::Failed(failure))) if failure.kind == Kind::Waiting => {
                Ok(Came::Waits(failure))
            }
            Err(stop) => Err(stop),
        }
    }

    fn answer(&self, what: &str, made: Made<'_>) -> Result<Answer, Stop> {
        let (written, waits) = match self {
            Came::Written(written) => (Some(written), None),
            Came::Waits(failure) => (None, Some(failure)),
        };
        let mut text = match (written, waits) {
            (Some(written), _) => format!("{what} (svTRID {})\n", written.svtrid),
            (None, waits) => {
                waits.map_or_else(String::new, |failure| hint::complete(&format!("{failure}\n")))
            }
        };
        if let Some(password) = made.password {
            text.push_str(&format!("password, shown only now: {password}\n"));
        }
        if let Some(secret) = made.code_secret {
            text.push_str(&format!("secret of one-time codes, shown only now: {secret}\n"));
            text.push_str(&format!(
                "Put it into an app for such codes, or ask for one: namingo-admin person code {secret}\n"
            ));
        }
        if let Some(directory) = made.directory {
            text.push_str(&format!(
                "{} holds the certificate and its key: give it to the person, and keep no copy\n",
                directory.display()
            ));
        }
        let answer = Answer::new(&Made { written, waits, ..made }, text)?;
        Ok(if waits.is_some() { answer.waiting() } else { answer })
    }
}

impl Command {
    pub async fn run(self, target: &Target) -> Result<Answer, Stop> {
        match self {
            Command::Add(add) => add.run(target).await,
            Command::List { registrar } => {
                let all = target.client()?.call(&PersonList { registrar }).await?;
                let rows: Vec<_> = all.iter().map(row).collect();
                Answer::new(
                    &all,
                    columns(["PERSON", "ROLE", "PANEL", "CERTIFICATES", "UNTIL", "SINCE"], &rows),
                )
            }
            Command::Show { name } => {
                let reply = target.client()?.call(&PersonShow { name }).await?;
                Answer::new(&reply, text(&reply))
            }
            Command::Change(Change { name, role, until, no_end, language }) => {
                let change = PersonUpdate { name, role, until, no_end, language, ..PersonUpdate::default() };
                update(target, &change, "is changed").await
            }
            Command::Remove { name } => {
                let written = target.client()?.call(&PersonRemove { name: name.clone() }).await?;
                Answer::new(&written, format!("{name} may do nothing any more (svTRID {})", written.svtrid))
            }
            Command::Password { name, new_codes, source } => {
                let chosen = source.choose()?;
                let codes = new_codes.then(draw).transpose()?;
                let change = PersonPassword {
                    name,
                    password: Some(chosen.password.clone()),
                    code_secret: codes.as_ref().map(|secret| Secret::new(secret.text())),
                };
                let came = Came::of(target.client()?.call(&change).await.map_err(Stop::Call))?;
                let secret = codes.map(|secret| secret.text());
                let password = chosen.generated.then(|| chosen.password.expose());
                let made = Made { password, code_secret: secret.as_deref(), ..Made::default() };
                came.answer(&format!("{} has a new password", change.name), made)
            }
            Command::Code { secret } => {
                let since = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
                let code = secret.code(Timestamp(i64::try_from(since.as_millis()).unwrap_or(i64::MAX)));
                Answer::new(&code, code.as_str())
            }
            Command::Certificate(command) => command.run(target).await,
            Command::UnixUser(UnixUser::Add { name, user }) => {
                let change = PersonUpdate { name, add_unix_user: Some(user), ..PersonUpdate::default() };
                update(target, &change, "is this Unix user, too").await
            }
            Command::UnixUser(UnixUser::Remove { name, user }) => {
                let change = PersonUpdate { name, remove_unix_user: Some(user), ..PersonUpdate::default() };
                update(target, &change, "is this Unix user no longer").await
            }
        }
    }
}

async fn update(target: &Target, change: &PersonUpdate, what: &str) -> Result<Answer, Stop> {
    let written = target.client()?.call(change).await?;
    Answer::new(&written, format!("{} {what} (svTRID {})", change.name, written.svtrid))
}

fn draw() -> Result<CodeSecret, Stop> {
    let mut octets = [0; CODE_SECRET];
    let drawn = SystemRandom::new().fill(&mut octets);
    drawn.map_err(|_| Stop::Failed("the system's random source failed".into()))?;
    Ok(CodeSecret::new(octets))
}

impl Add {
    async fn run(self, target: &Target) -> Result<Answer, Stop> {
        let access = if self.no_panel { None } else { Some((self.source.choose()?, draw()?.text())) };
        let add = PersonAdd {
            name: self.name,
            role: self.role,
            registrar: self.registrar,
            until: self.until,
            language: self.language,
            password: access.as_ref().map(|(chosen, _)| chosen.password.clone()),
            code_secret: access.as_ref().map(|(_, secret)| Secret::new(secret.clone())),
        };
        let came = Came::of(target.client()?.call(&add).await.map_err(Stop::Call))?;
        let generated = access.as_ref().filter(|(chosen, _)| chosen.generated);
        let made = Made {
            password: generated.map(|(chosen, _)| chosen.password.expose()),
            code_secret: access.as_ref().map(|(_, secret)| secret.as_str()),
            ..Made::default()
        };
        came.answer(&format!("{} is added", add.name), made)
    }
}

impl Certificate {
    async fn run(self, target: &Target) -> Result<Answer, Stop> {
        match self {
            Certificate::Issue { name, config } => {
                let issue = Issue::prepare(&config, &name).map_err(nodes::failed)?;
                let add_certificate = Some(issue.certificate().to_owned());
                let change = PersonUpdate { name, add_certificate, ..PersonUpdate::default() };
                let here = (issue.data_dir(), issue.nodes());
                let came = Came::of(nodes::ask(target, here, &change).await)?;
                let directory = issue.complete().map_err(nodes::failed)?;
                let made = Made { directory: Some(&directory), ..Made::default() };
                came.answer(&format!("{} has a new certificate", change.name), made)
            }
            Certificate::Withdraw { name, fingerprint } => {
                let withdraw_certificate = Some(fingerprint);
                let change = PersonUpdate { name, withdraw_certificate, ..PersonUpdate::default() };
                update(target, &change, "can't use this certificate any more").await
            }
        }
    }
}

fn row(person: &PersonView) -> [String; 6] {
    [
        person.name.clone(),
        person.role.clone(),
        if person.uses_panel { "yes" } else { "no" }.to_owned(),
        person.certificates.len().to_string(),
        or_dash(person.until),
        person.created.to_string(),
    ]
}

fn text(person: &PersonView) -> String {
    Sheet::default()
        .with("person", &person.name)
        .with("works for", person.registrar.as_deref().unwrap_or("the registry"))
        .with("role", &person.role)
        .with("may", &person.permissions.join(", "))
        .with("since", &person.created)
        .with_optional("until", person.until)
        .with_optional("removed", person.removed)
        .with("panel", if person.uses_panel { "has a password and one-time codes" } else { "no access" })
        .with("sessions", &person.sessions)
        .with_each("certificate", person.certificates.iter().map(registrar::ends))
        .with_each("Unix user", &person.unix_users)
        .with("language", &person.language)
        .text()
}
