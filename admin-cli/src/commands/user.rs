//! `namingo-admin person …`

use crate::{
    commands::{cluster::membership, registrar},
    input::{arguments, password::PasswordArgs},
    output::{
        columns::{KeyValues, columns, or_dash},
        result::{CliError, CommandOutput},
    },
    target_node::{TargetNode, cluster_file},
};
use admin::CallError;
use clap::{Args, Subcommand};
use cluster::{PendingUserCertificate, command_hint};
use operations::{
    AddUser, ApiError, ApiErrorKind, DateTime, ListUsers, Receipt, RemoveUser, Secret, SetUserCredentials,
    ShowUser, UpdateUser, UserView,
};
use registry::{
    Timestamp,
    auth::{Role, TOTP_SECRET_LEN, TotpSecret},
};
use ring::rand::{SecureRandom, SystemRandom};
use serde::Serialize;
use std::{
    path::{Path, PathBuf},
    sync::Arc,
    time::SystemTime,
};

#[derive(Debug, Subcommand)]
pub enum UserCommand {
    /// Add a user who works for the registry or for a registrar.
    ///
    /// The name appears in the journal and can never be reused. A password and a TOTP secret (for one-time codes) are
    /// generated for the control panel, and shown once.
    #[command(after_long_help = add_help())]
    Add(Box<AddArgs>),
    /// List the users of the registry, or of a registrar.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin user list\n  \
        namingo-admin user list --registrar alpha")]
    List {
        /// The clID of the registrar whose users are listed
        #[arg(long, value_name = "CLID")]
        registrar: Option<String>,
    },
    /// Show a user: role, permissions, certificates, sessions.
    #[command(after_long_help = "Example:\n  namingo-admin user show ada")]
    Show {
        /// The user
        name: String,
    },
    /// Change a user's role, end date or language.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin user update max --role abuse\n  \
        namingo-admin user update max --until 2027-12-31")]
    #[command(alias = "change")]
    Update(UpdateArgs),
    /// Revoke all of a user's access, immediately and permanently.
    ///
    /// Their certificates are refused and their sessions end, on all nodes.
    #[command(after_long_help = "Example:\n  namingo-admin user remove max")]
    Remove {
        /// The user
        name: String,
    },
    /// Reset a user's password, and optionally their TOTP secret. Their sessions end.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin user password ada\n  \
        namingo-admin user password ada --reset-totp")]
    Password {
        /// The user
        name: String,
        /// Generate a new TOTP secret, too
        #[arg(long, alias = "new-codes")]
        reset_totp: bool,
        #[command(flatten)]
        source: PasswordArgs,
    },
    /// Print the current TOTP code, for users without a phone (works without a node).
    #[command(after_long_help = "Example:\n  namingo-admin user totp GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ")]
    #[command(alias = "code")]
    Totp {
        /// The secret from `user add`; other users of this machine can see it in the list of processes
        #[arg(value_parser = arguments::totp_secret)]
        secret: Arc<TotpSecret>,
    },
    /// Manage the certificates that let a user use this program from other machines.
    #[command(subcommand)]
    Certificate(CertificateCommand),
    /// Manage the Unix users that let a user use this program on a node's machine.
    #[command(subcommand)]
    UnixUser(UnixUserCommand),
}

#[derive(Debug, Args)]
pub struct AddArgs {
    /// Lower-case letters, digits and inner hyphens
    name: String,
    /// The role, which sets the user's permissions
    #[arg(long)]
    role: String,
    /// The clID of the registrar that the user works for [default: the registry]
    #[arg(long, value_name = "CLID")]
    registrar: Option<String>,
    /// When the user's access ends: a date or an instant
    #[arg(long, value_name = "TIME")]
    until: Option<DateTime>,
    /// The language of the control panel
    #[arg(long, value_name = "CODE")]
    language: Option<String>,
    /// Generate no password or TOTP secret: the user will only use certificates or Unix users
    #[arg(long, conflicts_with_all = ["password_stdin", "password_prompt", "password"])]
    no_panel: bool,
    #[command(flatten)]
    source: PasswordArgs,
}

#[derive(Debug, Args)]
#[group(id = "change", required = true, multiple = true, args = ["role", "until", "no_end", "language"])]
pub struct UpdateArgs {
    /// The user
    name: String,
    /// Another role
    #[arg(long)]
    role: Option<String>,
    /// When the user's access ends: a date or an instant
    #[arg(long, value_name = "TIME", conflicts_with = "no_end")]
    until: Option<DateTime>,
    /// Remove the end date
    #[arg(long)]
    no_end: bool,
    /// The language of the control panel
    #[arg(long, value_name = "CODE")]
    language: Option<String>,
}

#[derive(Debug, Subcommand)]
pub enum CertificateCommand {
    /// Make a certificate and its key, and have the cluster accept it.
    ///
    /// Run this on the machine with the certificate authority (data_dir/ca). Give the user the new directory admin-NAME,
    /// for --admin-cert-dir. A user can have two certificates at a time.
    #[command(after_long_help = "Example:\n  \
        namingo-admin user certificate issue ada --config cluster.toml")]
    Issue {
        /// The user
        name: String,
        /// The cluster's file [env: NAMINGO_CONFIG] [default: cluster.toml, or else /etc/namingo/cluster.toml]
        #[arg(long, value_name = "FILE", default_value_os_t = cluster_file(), hide_default_value = true)]
        config: PathBuf,
    },
    /// Revoke a certificate at once, on all nodes and on open connections.
    #[command(after_long_help = "Example:\n  namingo-admin user certificate revoke ada 5f0c…")]
    #[command(alias = "withdraw")]
    Revoke {
        /// The user
        name: String,
        /// The certificate, as `user show` lists it
        fingerprint: String,
    },
}

#[derive(Debug, Subcommand)]
pub enum UnixUserCommand {
    /// Let a Unix user on the nodes' machines act as this user.
    ///
    /// With the package, that is all. Otherwise start the node with --socket-dir, and give this program the same option.
    #[command(after_long_help = "Example:\n  namingo-admin user unix-user add ada ada")]
    Add {
        /// The user
        name: String,
        /// The name of the Unix user on the machines
        user: String,
    },
    /// Stop a Unix user from acting as this user.
    #[command(after_long_help = "Example:\n  namingo-admin user unix-user remove ada ada")]
    Remove {
        /// The user
        name: String,
        /// The name of the Unix user on the machines
        user: String,
    },
}

fn add_help() -> String {
    let roles = |is_staff: bool| {
        let roles = Role::ALL.into_iter().filter(|role| role.is_staff() == is_staff);
        roles.map(Role::as_str).collect::<Vec<_>>().join(", ")
    };
    format!(
        "Roles of the registry's staff: {}.\nRoles of registrars' users: {}.\n\nExamples:\n  \
         namingo-admin user add ada --role administrator\n  \
         namingo-admin user add max --role support --until 2027-06-30\n  \
         namingo-admin user add olga --role owner --registrar alpha",
        roles(true),
        roles(false)
    )
}

/// Secrets that were generated here, and that nobody else knows yet.
#[derive(Clone, Copy, Default, Serialize)]
struct GeneratedSecrets<'a> {
    #[serde(flatten)]
    written: Option<&'a Receipt>,
    #[serde(skip_serializing_if = "Option::is_none")]
    password: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    code_secret: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    directory: Option<&'a Path>,
    /// Set if the command waits for four-eyes approval.
    #[serde(skip_serializing_if = "Option::is_none")]
    waits: Option<&'a ApiError>,
}

/// Done, or waiting for four-eyes approval. Generated secrets are shown in both cases.
enum Submission {
    Done(Receipt),
    AwaitingApproval(ApiError),
}

impl Submission {
    fn from_result(answer: Result<Receipt, CliError>) -> Result<Submission, CliError> {
        match answer {
            Ok(receipt) => Ok(Submission::Done(receipt)),
            Err(CliError::Call(CallError::Failed(failure))) if failure.kind == ApiErrorKind::Waiting => {
                Ok(Submission::AwaitingApproval(failure))
            }
            Err(error) => Err(error),
        }
    }

    fn render(&self, what: &str, secrets: GeneratedSecrets<'_>) -> Result<CommandOutput, CliError> {
        let (receipt, waits) = match self {
            Submission::Done(receipt) => (Some(receipt), None),
            Submission::AwaitingApproval(failure) => (None, Some(failure)),
        };
        let mut text = match (receipt, waits) {
            (Some(receipt), _) => format!("{what} (svTRID {})\n", receipt.svtrid),
            (None, waits) => {
                waits.map_or_else(String::new, |failure| command_hint::complete(&format!("{failure}\n")))
            }
        };
        if let Some(password) = secrets.password {
            text.push_str(&format!("password, shown only now: {password}\n"));
        }
        if let Some(secret) = secrets.code_secret {
            text.push_str(&format!("secret of one-time codes, shown only now: {secret}\n"));
            text.push_str(&format!(
                "Put it into an app for such codes, or ask for one: namingo-admin user totp {secret}\n"
            ));
        }
        if let Some(directory) = secrets.directory {
            text.push_str(&format!(
                "{} holds the certificate and its key: give it to the person, and keep no copy\n",
                directory.display()
            ));
        }
        let answer = CommandOutput::new(&GeneratedSecrets { written: receipt, waits, ..secrets }, text)?;
        Ok(if waits.is_some() { answer.awaiting_approval() } else { answer })
    }
}

impl UserCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        match self {
            UserCommand::Add(add) => add.run(target).await,
            UserCommand::List { registrar } => {
                let all = target.client()?.call(&ListUsers { registrar }).await?;
                let rows: Vec<_> = all.iter().map(row).collect();
                CommandOutput::new(
                    &all,
                    columns(["USER", "ROLE", "PANEL", "CERTIFICATES", "UNTIL", "SINCE"], &rows),
                )
            }
            UserCommand::Show { name } => {
                let reply = target.client()?.call(&ShowUser { name }).await?;
                CommandOutput::new(&reply, render(&reply))
            }
            UserCommand::Update(UpdateArgs { name, role, until, no_end, language }) => {
                let change = UpdateUser { name, role, until, no_end, language, ..UpdateUser::default() };
                update(target, &change, "is changed").await
            }
            UserCommand::Remove { name } => {
                let receipt = target.client()?.call(&RemoveUser { name: name.clone() }).await?;
                CommandOutput::new(
                    &receipt,
                    format!("{name} may do nothing any more (svTRID {})", receipt.svtrid),
                )
            }
            UserCommand::Password { name, reset_totp, source } => {
                let chosen = source.choose()?;
                let codes = reset_totp.then(generate_totp_secret).transpose()?;
                let change = SetUserCredentials {
                    name,
                    password: Some(chosen.password.clone()),
                    code_secret: codes.as_ref().map(|secret| Secret::new(secret.to_base32())),
                };
                let submitted =
                    Submission::from_result(target.client()?.call(&change).await.map_err(CliError::Call))?;
                let secret = codes.map(|secret| secret.to_base32());
                let password = chosen.generated.then(|| chosen.password.expose());
                let secrets = GeneratedSecrets {
                    password,
                    code_secret: secret.as_deref(),
                    ..GeneratedSecrets::default()
                };
                submitted.render(&format!("{} has a new password", change.name), secrets)
            }
            UserCommand::Totp { secret } => {
                let since = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
                let code = secret.code(Timestamp(i64::try_from(since.as_millis()).unwrap_or(i64::MAX)));
                CommandOutput::new(&code, code.as_str())
            }
            UserCommand::Certificate(command) => command.run(target).await,
            UserCommand::UnixUser(UnixUserCommand::Add { name, user }) => {
                let change = UpdateUser { name, add_unix_user: Some(user), ..UpdateUser::default() };
                update(target, &change, "is this Unix user, too").await
            }
            UserCommand::UnixUser(UnixUserCommand::Remove { name, user }) => {
                let change = UpdateUser { name, remove_unix_user: Some(user), ..UpdateUser::default() };
                update(target, &change, "is this Unix user no longer").await
            }
        }
    }
}

async fn update(target: &TargetNode, change: &UpdateUser, what: &str) -> Result<CommandOutput, CliError> {
    let receipt = target.client()?.call(change).await?;
    CommandOutput::new(&receipt, format!("{} {what} (svTRID {})", change.name, receipt.svtrid))
}

fn generate_totp_secret() -> Result<TotpSecret, CliError> {
    let mut bytes = [0; TOTP_SECRET_LEN];
    let filled = SystemRandom::new().fill(&mut bytes);
    filled.map_err(|_| CliError::Failed("the system's random source failed".into()))?;
    Ok(TotpSecret::new(bytes))
}

impl AddArgs {
    async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let access = if self.no_panel {
            None
        } else {
            Some((self.source.choose()?, generate_totp_secret()?.to_base32()))
        };
        let add = AddUser {
            name: self.name,
            role: self.role,
            registrar: self.registrar,
            until: self.until,
            language: self.language,
            password: access.as_ref().map(|(chosen, _)| chosen.password.clone()),
            code_secret: access.as_ref().map(|(_, secret)| Secret::new(secret.clone())),
        };
        let submitted = Submission::from_result(target.client()?.call(&add).await.map_err(CliError::Call))?;
        let generated = access.as_ref().filter(|(chosen, _)| chosen.generated);
        let secrets = GeneratedSecrets {
            password: generated.map(|(chosen, _)| chosen.password.expose()),
            code_secret: access.as_ref().map(|(_, secret)| secret.as_str()),
            ..GeneratedSecrets::default()
        };
        submitted.render(&format!("{} is added", add.name), secrets)
    }
}

impl CertificateCommand {
    async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        match self {
            CertificateCommand::Issue { name, config } => {
                let issue = PendingUserCertificate::prepare(&config, &name).map_err(membership::failed)?;
                let add_certificate = Some(issue.certificate().to_owned());
                let change = UpdateUser { name, add_certificate, ..UpdateUser::default() };
                let here = (issue.data_dir(), issue.nodes());
                let submitted =
                    Submission::from_result(membership::call_any_node(target, here, &change).await)?;
                let directory = issue.complete().map_err(membership::failed)?;
                let secrets = GeneratedSecrets { directory: Some(&directory), ..GeneratedSecrets::default() };
                submitted.render(&format!("{} has a new certificate", change.name), secrets)
            }
            CertificateCommand::Revoke { name, fingerprint } => {
                let withdraw_certificate = Some(fingerprint);
                let change = UpdateUser { name, withdraw_certificate, ..UpdateUser::default() };
                update(target, &change, "can't use this certificate any more").await
            }
        }
    }
}

fn row(user: &UserView) -> [String; 6] {
    [
        user.name.clone(),
        user.role.clone(),
        if user.uses_panel { "yes" } else { "no" }.to_owned(),
        user.certificates.len().to_string(),
        or_dash(user.until),
        user.created.to_string(),
    ]
}

fn render(user: &UserView) -> String {
    KeyValues::default()
        .with("user", &user.name)
        .with("works for", user.registrar.as_deref().unwrap_or("the registry"))
        .with("role", &user.role)
        .with("permissions", &user.permissions.join(", "))
        .with("since", &user.created)
        .with_optional("until", user.until)
        .with_optional("removed", user.removed)
        .with("panel", if user.uses_panel { "has a password and a TOTP secret" } else { "no access" })
        .with("sessions", &user.sessions)
        .with_each("certificate", user.certificates.iter().map(registrar::render_certificate))
        .with_each("Unix user", &user.unix_users)
        .with("language", &user.language)
        .text()
}
