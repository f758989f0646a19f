//! `namingo-admin verification …`: registrant verification cases, and their review by staff.

use crate::{
    output::{
        columns::KeyValues,
        list::ListArgs,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use clap::Subcommand;
use operations::{
    tld::{SettingsView, ShowSettings, UpdateSettings},
    verification::{
        CaseView, ExtendCase, HoldCase, ListCases, OpenCase, RegistrantView, ReviewClaims,
        RevokeRegistrarAttestations, ShowVerification, VERIFICATION_CASES_LISTED_MAX, VerificationCaseStatus,
        WithdrawCase,
    },
};

#[derive(Debug, Subcommand)]
pub enum VerificationCommand {
    /// List the open cases: first those that need a decision by staff, then the rest by date.
    #[command(after_long_help = "Example:\n  namingo-admin verification list --tld example")]
    List(ListArgs<ListCases>),
    /// Show a registrant's verification status, without personal data.
    #[command(after_long_help = "Example:\n  namingo-admin verification show sh8013")]
    Show(ShowVerification),
    /// Record whether a registrant's name, address, email and phone are correct.
    ///
    /// The domains of a registrant with a failed claim leave the zone soon.
    #[command(after_long_help = "Example:\n  \
        namingo-admin verification review sh8013 --verified name address --reason \"saw the passport, ticket 916\"")]
    Review(ReviewClaims),
    /// Open a case for one domain, after somebody reported its registrant.
    #[command(after_long_help = "Example:\n  \
        namingo-admin verification open shop.example --level high --reason \"report 33/27\"")]
    Open(OpenCase),
    /// Give a registrant more time.
    #[command(after_long_help = "Example:\n  \
        namingo-admin verification extend sh8013 --days 10 --reason \"ill until May\"")]
    Extend(ExtendCase),
    /// Take a registrant's domains out of the zone now.
    #[command(after_long_help = "Example:\n  \
        namingo-admin verification hold sh8013 --reason \"the suspension limit stopped it; the list is right\"")]
    Hold(HoldCase),
    /// Close a registrant's case without evidence. The domains return to the zone.
    #[command(after_long_help = "Example:\n  \
        namingo-admin verification withdraw sh8013 --reason \"asked by mistake\"")]
    Withdraw(WithdrawCase),
    /// Revoke a registrar's attestations from a given date. Its registrants are asked for evidence in daily batches.
    #[command(after_long_help = "Example:\n  \
        namingo-admin verification revoke-attestations alpha --since 2027-03-01 --reason \"the samples were forged\"")]
    RevokeAttestations(RevokeRegistrarAttestations),
    /// Show or change the verification settings that apply to all TLDs.
    #[command(after_long_help = "Example:\n  namingo-admin verification settings --mails-a-day 2")]
    Settings(UpdateSettings),
}

impl VerificationCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            VerificationCommand::List(args) => {
                let mut reply = client.call(&args.request).await?;
                let list = args.options.cut_capped(&mut reply.cases, VERIFICATION_CASES_LISTED_MAX)?;
                list.rows(["REGISTRANT", "TLD", "DOMAINS", "REQUIRED", "STATUS"], &reply.cases, row)
                    .if_empty("there are no open verification cases")
                    .output(&reply)
            }
            VerificationCommand::Show(request) => {
                let reply = client.call(&request).await?;
                CommandOutput::new(&reply, render_registrant(&reply))
            }
            VerificationCommand::Review(request) => CommandOutput::receipt(
                &client.call(&request).await?,
                &format!("{} is reviewed", request.holder),
            ),
            VerificationCommand::Open(request) => CommandOutput::receipt(
                &client.call(&request).await?,
                &format!("{} is under verification", request.name),
            ),
            VerificationCommand::Extend(request) => CommandOutput::receipt(
                &client.call(&request).await?,
                &format!("{} is given more time", request.holder),
            ),
            VerificationCommand::Hold(request) => CommandOutput::receipt(
                &client.call(&request).await?,
                &format!("the domains of {} are suspended", request.holder),
            ),
            VerificationCommand::Withdraw(request) => CommandOutput::receipt(
                &client.call(&request).await?,
                &format!("the case of {} is closed", request.holder),
            ),
            VerificationCommand::RevokeAttestations(request) => CommandOutput::receipt(
                &client.call(&request).await?,
                &format!("the attestations of {} are revoked", request.registrar),
            ),
            VerificationCommand::Settings(request) => {
                let settings = match request == UpdateSettings::default() {
                    true => client.call(&ShowSettings {}).await?,
                    false => client.call(&request).await?,
                };
                Ok(CommandOutput::new(&settings, render_settings(&settings))?
                    .or_unchanged(settings.unchanged))
            }
        }
    }
}

fn render_status(case: &CaseView) -> String {
    match case.stands.known() {
        Some(VerificationCaseStatus::Review) => "waits for review".into(),
        Some(VerificationCaseStatus::Brake) => "stopped by the suspension limit".into(),
        Some(VerificationCaseStatus::Held) => {
            case.delete.map_or_else(String::new, |at| format!("suspended, deleted {at}"))
        }
        _ => format!("leaves the zone {}", case.hold),
    }
}

fn row(case: &CaseView) -> [String; 5] {
    let names = case.names.to_string();
    [case.holder.clone(), case.zone.clone(), names, case.wanted.join(", "), render_status(case)]
}

fn render_registrant(registrant: &RegistrantView) -> String {
    let claim = |claim: &operations::verification::ClaimView| match &claim.proof {
        Some(proof) => format!("{}: {} since {proof}", claim.claim, claim.stands),
        None => format!("{}: {}", claim.claim, claim.stands),
    };
    let case = |case: &CaseView| format!("{}: {}, domains: {}", case.zone, render_status(case), case.names);
    KeyValues::default()
        .with("registrant", &registrant.holder)
        .with("registrar", &registrant.registrar)
        .with("kind", &registrant.kind)
        .with_each("claims", registrant.claims.iter().map(claim))
        .with_each("cases", registrant.cases.iter().map(case))
        .with_optional("last lapse", registrant.lapsed)
        .text()
}

fn render_settings(rules: &SettingsView) -> String {
    KeyValues::default()
        .with("new e-mail address waits", &format!("{} hours", rules.email_change_hours))
        .with("mails a day", &rules.mails_a_day)
        .with("secrecy period", &format!("{} days", rules.quiet_days))
        .with("open requests", &rules.open_requests)
        .with_each("throwaway mailboxes", &rules.mail_domains)
        .text()
}
