//! `namingo-admin user …`

use crate::{
    commands::{audit::history::ObjectArgs, cluster::membership, registrar},
    input::{
        argument_parsers,
        password::{NewPassword, PasswordArgs},
    },
    output::{
        columns::{KeyValues, columns, or_dash},
        generated_secrets::{GeneratedSecrets, Submission},
        list::ListArgs,
        result::{CliError, CommandOutput, UNCHANGED},
    },
    target_node::{CONFIG_HELP, TargetNode},
};
use admin::CallError;
use clap::{Args, Subcommand};
use config::{PendingUserCertificate, command_hint};
use operations::{
    audit::HistoryObjectKind,
    auth::{
        AddUser, InviteUser, KnownCredentialView, ListKnownCredentials, ListUsers, RemoveUser, ResumeUser,
        SetUserCredentials, SetUserEmail, ShowInvitation, ShowUser, SuspendUser, UpdateUser, UserView,
    },
    values::Secret,
};
use registry::{
    Refusal, Timestamp,
    auth::{Role, TotpSecret},
};
use std::{path::PathBuf, sync::Arc, time::SystemTime};

const CREDENTIAL_COLUMNS: [&str; 3] = ["KIND", "OWNER", "COMMAND"];

#[derive(Debug, Subcommand)]
pub enum UserCommand {
    /// Add a user who works for the registry or for a registrar.
    ///
    /// The name appears in the journal and can never be reused. A password and a TOTP secret (for one-time codes) are
    /// generated for the control panel, and shown once.
    #[command(after_long_help = add_help())]
    Add(Box<AddUserArgs>),
    /// Invite a user by a link, so that nobody else sees their password.
    ///
    /// The link works once, for 7 days. It is printed, and mailed if the cluster has a mail server.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin user invite olga --role owner --registrar alpha --email olga@alpha.example\n  \
        namingo-admin user invite olga")]
    Invite(InviteUser),
    /// Show the link of an invitation that you made, for example after its approval.
    #[command(after_long_help = "Example:\n  namingo-admin user invitation olga")]
    Invitation(ShowInvitation),
    /// Change or remove the e-mail address for a user's password resets.
    #[command(after_long_help = "Example:\n  namingo-admin user email ada ada@registry.example")]
    Email(SetUserEmail),
    /// List the users of the registry, or of a registrar.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin user list\n  \
        namingo-admin user list --registrar alpha")]
    List(ListArgs<ListUsers>),
    /// Show a user: role, permissions, certificates, sessions.
    #[command(after_long_help = "Example:\n  namingo-admin user show ada")]
    Show(ShowUser),
    /// Show who changed a user's permissions and credentials, when and why.
    #[command(after_long_help = "Example:\n  namingo-admin user history ada")]
    History(ObjectArgs),
    /// Change a user's role, end date or language, or mark the account as a program's.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin user update max --role abuse\n  \
        namingo-admin user update max --until 2027-12-31")]
    Update(UpdateUser),
    /// Shut a user out at once, without approval.
    ///
    /// Their sessions end, and their credentials and API tokens are refused until `user resume`. They still count as a
    /// colleague, so your critical changes go on waiting for approval.
    #[command(after_long_help = "Example:\n  namingo-admin user suspend max --reason \"laptop stolen\"")]
    Suspend(SuspendUser),
    /// Lift a user's suspension.
    ///
    /// Root, and whoever suspended the user, can do this alone. Others need approval.
    #[command(after_long_help = "Example:\n  namingo-admin user resume max")]
    Resume(ResumeUser),
    /// Revoke all of a user's access, immediately and permanently.
    ///
    /// Their certificates are refused and their sessions end, on all nodes. If they made API tokens, you must choose
    /// whether those are revoked. Other credentials that they made go on working, and are listed with the commands that
    /// end them.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin user remove max\n  \
        namingo-admin user remove max --revoke-tokens")]
    Remove(RemoveUser),
    /// List the credentials of others that a user made or could see, and that still work.
    ///
    /// Each comes with the command that ends it. Transfer codes are not included: `journal --user NAME --kind authinfo
    /// --kind create` finds those.
    #[command(after_long_help = "Example:\n  namingo-admin user credentials max")]
    Credentials(ListArgs<ListKnownCredentials>),
    /// Reset a user's password, and optionally their TOTP secret. Their sessions end.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin user password ada\n  \
        namingo-admin user password ada --reset-totp")]
    Password {
        /// The user
        name: String,
        /// Generate a new TOTP secret, too
        #[arg(long)]
        reset_totp: bool,
        #[command(flatten)]
        source: PasswordArgs,
    },
    /// Print the current TOTP code, for users without a phone (works without a node).
    #[command(after_long_help = "Example:\n  namingo-admin user totp GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ")]
    Totp {
        /// The secret from `user add`; other users of this machine can see it in the list of processes
        #[arg(value_parser = argument_parsers::totp_secret)]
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
pub struct AddUserArgs {
    #[command(flatten)]
    request: AddUser,
    /// Generate no password or TOTP secret: the user will only use certificates or Unix users. --program implies this
    #[arg(long, conflicts_with_all = ["password_stdin", "password_prompt", "password"])]
    no_panel: bool,
    #[command(flatten)]
    source: PasswordArgs,
}

#[derive(Debug, Subcommand)]
pub enum CertificateCommand {
    /// Make a certificate and its key, and have the cluster accept it.
    ///
    /// Run this on the machine with the certificate authority (data_dir/ca). Give the user the new directory
    /// admin-NAME, for --admin-cert-dir. A user can have two certificates at a time.
    #[command(after_long_help = "Example:\n  \
        namingo-admin user certificate issue ada --config cluster.toml")]
    Issue {
        /// The user
        name: String,
        #[arg(long, value_name = "FILE", help = CONFIG_HELP)]
        config: Option<PathBuf>,
    },
    /// Revoke a certificate at once, on all nodes and on open connections.
    #[command(after_long_help = "Example:\n  namingo-admin user certificate revoke ada 5f0c…")]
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
    /// With the package, that is all. Otherwise start the node with --socket-dir, and give this program the same
    /// option.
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
         namingo-admin user add olga --role owner --registrar alpha\n  \
         namingo-admin user add bounces --role bounces --program",
        roles(true),
        roles(false)
    )
}

impl UserCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        match self {
            UserCommand::Add(add) => add.run(target).await,
            UserCommand::Invite(request) => invite(target, request).await,
            UserCommand::Invitation(request) => show_invitation(target, &request).await,
            UserCommand::Email(request) => {
                let what = match request.email {
                    Some(_) => "must confirm the address with the mailed link",
                    None => "has no e-mail address any more",
                };
                CommandOutput::receipt(
                    &target.client()?.call(&request).await?,
                    &format!("{} {what}", request.name),
                )
            }
            UserCommand::List(args) => {
                let all = target.client()?.call(&args.request).await?;
                args.options.show(
                    all,
                    ["USER", "ROLE", "PANEL", "CERTIFICATES", "UNTIL", "SINCE", "SUSPENDED", "LAST SIGN-IN"],
                    row,
                )
            }
            UserCommand::History(args) => args.run(&target.client()?, HistoryObjectKind::Person).await,
            UserCommand::Show(request) => {
                let reply = target.client()?.call(&request).await?;
                CommandOutput::new(&reply, render(&reply))
            }
            UserCommand::Update(request) => update(target, &request, "is changed").await,
            UserCommand::Suspend(request) => {
                let receipt = target.client()?.call(&request).await?;
                CommandOutput::receipt(&receipt, &format!("{} is suspended", request.name))
            }
            UserCommand::Resume(request) => {
                let receipt = target.client()?.call(&request).await?;
                CommandOutput::receipt(&receipt, &format!("{} is no longer suspended", request.name))
            }
            UserCommand::Remove(request) => remove(target, &request).await,
            UserCommand::Credentials(args) => credentials(target, &args).await,
            UserCommand::Password { name, reset_totp, source } => {
                let chosen = source.choose()?;
                let totp = reset_totp.then(generate_totp_secret);
                let request =
                    SetUserCredentials { name, password: Some(chosen.password.clone()), code_secret: totp };
                let secrets = GeneratedSecrets {
                    totp_secret: request.code_secret.as_ref().map(Secret::expose),
                    ..chosen.secrets()
                };
                let what = format!("{} has a new password", request.name);
                Submission::from_result(target.client()?.call(&request).await)?.render(&what, secrets)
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

async fn remove(target: &TargetNode, request: &RemoveUser) -> Result<CommandOutput, CliError> {
    let removed = target.client()?.call(request).await?;
    let mut text = if removed.unchanged {
        UNCHANGED.to_owned()
    } else {
        format!("{} no longer has access (svTRID {})", request.name, removed.svtrid)
    };
    if !removed.api_tokens.is_empty() {
        text += &command_hint::complete(&format!(
            "\nThe API tokens that this user created still work. `registrar api-token revoke` ends one. To revoke \
             all of them, run: namingo-admin user remove {} --revoke-tokens\n",
            request.name
        ));
        text += &crate::commands::registrar::api_token::render(&removed.api_tokens);
    }
    if !removed.revoked_tokens.is_empty() {
        text += "\nThese API tokens are revoked:\n";
        text += &crate::commands::registrar::api_token::render(&removed.revoked_tokens);
    }
    if !removed.credentials.is_empty() {
        text += "\nThis user made or could see these credentials, which still work:\n";
        text += &columns(CREDENTIAL_COLUMNS, &Vec::from_iter(removed.credentials.iter().map(credential_row)));
    }
    CommandOutput::new(&removed, text)
}

async fn credentials(
    target: &TargetNode,
    args: &ListArgs<ListKnownCredentials>,
) -> Result<CommandOutput, CliError> {
    let all = target.client()?.call(&args.request).await?;
    let is_empty = all.is_empty();
    let mut output = args.options.show(all, CREDENTIAL_COLUMNS, credential_row)?;

    // A bare heading would suggest that the user has no access left.
    if is_empty && args.options.is_table() {
        output.text += "No working credentials were found that this user made or saw for others.\n\
                        For the user's own credentials, see `user show`. For their requests, see `approval list`.\n";
    }
    Ok(output)
}

fn credential_row(credential: &KnownCredentialView) -> [String; 3] {
    [
        credential.kind.to_string(),
        credential.owner.clone(),
        command_hint::complete_command(&credential.command),
    ]
}

async fn update(target: &TargetNode, request: &UpdateUser, what: &str) -> Result<CommandOutput, CliError> {
    CommandOutput::receipt(&target.client()?.call(request).await?, &format!("{} {what}", request.name))
}

async fn show_invitation(target: &TargetNode, request: &ShowInvitation) -> Result<CommandOutput, CliError> {
    let reply = target.client()?.call(request).await?;
    CommandOutput::new(&reply, render_invitation(&request.name, &reply))
}

pub fn render_invitation(user: &str, reply: &operations::auth::InvitationView) -> String {
    let panel = reply.panel.as_deref().unwrap_or("https://PANEL");
    KeyValues::default()
        .with("invited", user)
        .with_optional("link", reply.path.as_ref().map(|path| format!("{panel}{}", path.expose())))
        .with("until", &reply.until)
        .with("mailed", if reply.is_mailed { "yes" } else { "no; pass the link on" })
        .text()
}

fn generate_totp_secret() -> Secret {
    Secret::new(TotpSecret::new(random::bytes()).to_base32())
}

impl AddUserArgs {
    async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let uses_panel = !self.no_panel && !self.request.program;
        let chosen = uses_panel.then(|| self.source.choose()).transpose()?;
        let request = AddUser {
            password: chosen.as_ref().map(|chosen| chosen.password.clone()),
            code_secret: uses_panel.then(generate_totp_secret),
            ..self.request
        };
        let secrets = GeneratedSecrets {
            totp_secret: request.code_secret.as_ref().map(Secret::expose),
            ..chosen.as_ref().map(NewPassword::secrets).unwrap_or_default()
        };
        Submission::from_result(target.client()?.call(&request).await)?
            .render(&format!("{} is added", request.name), secrets)
    }
}

impl CertificateCommand {
    async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        match self {
            CertificateCommand::Issue { name, config } => {
                let issue = PendingUserCertificate::prepare(&target.cluster_file(config.as_deref()), &name)
                    .map_err(membership::failed)?;
                let add_certificate = Some(issue.certificate().to_owned());
                let change = UpdateUser { name, add_certificate, ..UpdateUser::default() };
                let submitted = Submission::from_result(
                    membership::call_any_node(target, &issue.data_dir(), issue.nodes(), &change).await,
                )?;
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

fn row(user: &UserView) -> [String; 8] {
    let panel = match (user.uses_panel, user.refuses_codes) {
        (false, _) => "no",
        (true, false) => "yes",
        (true, true) => "codes-refused",
    };
    [
        user.name.clone(),
        user.role.clone(),
        panel.to_owned(),
        user.certificates.len().to_string(),
        or_dash(user.until),
        user.created.to_string(),
        or_dash(user.suspended),
        or_dash(user.last_sign_in),
    ]
}

pub async fn whoami(target: &TargetNode) -> Result<CommandOutput, CliError> {
    let caller = target.client()?.call(&operations::auth::ShowCaller {}).await?;
    let owner = || format!("{}: no user, with every permission", caller.actor);
    CommandOutput::new(&caller, caller.user.as_ref().map_or_else(owner, render))
}

fn render(user: &UserView) -> String {
    KeyValues::default()
        .with("user", &user.name)
        .with("works for", user.registrar.as_deref().unwrap_or("the registry"))
        .with("role", &user.role)
        .with_optional("program", user.program.then_some("yes: it never approves"))
        .with("permissions", &user.permissions.join(", "))
        .with("since", &user.created)
        .with_optional("until", user.until)
        .with_optional("removed", user.removed)
        .with_optional("suspended", user.suspended)
        .with_each("suspended by", &user.suspended_by)
        .with("panel", if user.uses_panel { "has a password and a TOTP secret" } else { "no access" })
        .with_optional(
            "codes",
            user.refuses_codes.then_some("refused until the password changes: too many were wrong"),
        )
        .with_optional("invited until", user.invited_until)
        .with_optional("e-mail", user.email.as_ref())
        .with_optional("unconfirmed e-mail", user.unconfirmed_email.as_ref())
        .with("recovery codes", &user.recovery_codes)
        .with_each("passkey", &user.passkeys)
        .with_optional("last sign-in", user.last_sign_in)
        .with("sessions", &user.sessions)
        .with_each("certificate", user.certificates.iter().map(registrar::render_certificate))
        .with_each("Unix user", &user.unix_users)
        .with("language", &user.language)
        .text()
}

async fn invite(target: &TargetNode, request: InviteUser) -> Result<CommandOutput, CliError> {
    let unknown = Refusal::UserUnknown { name: request.name.clone() };
    let mut result = target.client()?.call(&request).await;
    if let Err(CallError::Failed(error)) = &mut result
        && request.role.is_none()
        && error.reason == unknown.reason()
    {
        error.message += ". To invite a new user, add --role ROLE";
    }
    let receipt = result?;
    if receipt.unchanged {
        return CommandOutput::new(&receipt, UNCHANGED);
    }
    show_invitation(target, &ShowInvitation { name: request.name }).await
}
