//! `namingo-admin verification …`: registrant verification cases, and their review by staff.

use crate::{
    commands::domain::actions::ReasonArg,
    output::{
        columns::{KeyValues, columns},
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use clap::{Args, Subcommand};
use operations::{
    CaseList, CaseView, DateTime, ExtendCase, HoldCase, ListCases, OpenCase, Receipt, RegistrantView,
    ReviewClaims, RevokeRegistrarAttestations, SettingsView, ShowSettings, ShowVerification, UpdateSettings,
    WithdrawCase,
};

#[derive(Debug, Subcommand)]
pub enum VerificationCommand {
    /// List the open cases: first those that need a decision by staff, then the rest by date.
    #[command(after_long_help = "Example:\n  namingo-admin verification list --tld example")]
    List {
        /// Only cases of this TLD
        #[arg(long = "tld", alias = "zone", value_name = "TLD")]
        zone: Option<String>,
    },
    /// Show a registrant's verification status, without personal data.
    #[command(after_long_help = "Example:\n  namingo-admin verification show sh8013")]
    Show {
        /// The contact's handle
        holder: String,
    },
    /// Record whether a registrant's name, address, email and phone are correct.
    ///
    /// The domains of a registrant with a failed claim leave the zone soon.
    #[command(after_long_help = "Example:\n  \
        namingo-admin verification review sh8013 --verified name address --reason \"saw the passport, ticket 916\"")]
    #[command(alias = "judge")]
    Review(ReviewArgs),
    /// Open a case for one domain, after somebody reported its registrant.
    #[command(after_long_help = "Example:\n  \
        namingo-admin verification open shop.example --level high --reason \"report 33/27\"")]
    Open {
        /// The domain
        name: String,
        /// The verification level from the TLD's policy, which sets what the registrant must prove
        #[arg(long, value_name = "LEVEL")]
        level: String,
        #[command(flatten)]
        why: ReasonArg,
    },
    /// Give a registrant more time.
    #[command(after_long_help = "Example:\n  \
        namingo-admin verification extend sh8013 --days 10 --reason \"ill until May\"")]
    Extend {
        #[command(flatten)]
        whose: CaseArgs,
        /// How many days more
        #[arg(long, value_name = "N")]
        days: u16,
    },
    /// Take a registrant's domains out of the zone now.
    #[command(after_long_help = "Example:\n  \
        namingo-admin verification hold sh8013 --reason \"the suspension limit stopped it; the list is right\"")]
    Hold(CaseArgs),
    /// Close a registrant's case without evidence. The domains return to the zone.
    #[command(after_long_help = "Example:\n  \
        namingo-admin verification withdraw sh8013 --reason \"asked by mistake\"")]
    Withdraw(CaseArgs),
    /// Revoke a registrar's attestations from a given date. Its registrants are asked for evidence in daily batches.
    #[command(after_long_help = "Example:\n  \
        namingo-admin verification revoke-attestations alpha --since 2027-03-01 --reason \"the samples were forged\"")]
    #[command(alias = "distrust")]
    RevokeAttestations {
        /// The registrar, by clID
        registrar: String,
        /// The first day whose attestations no longer count
        #[arg(long, value_name = "DAY")]
        since: DateTime,
        #[command(flatten)]
        why: ReasonArg,
    },
    /// Show or change the verification settings that apply to all TLDs.
    #[command(after_long_help = "Example:\n  namingo-admin verification settings --mails-a-day 2")]
    #[command(alias = "rules")]
    Settings(SettingsArgs),
}

/// A registrant's case, and the reason for the action.
#[derive(Debug, Args)]
pub struct CaseArgs {
    /// The contact's handle
    holder: String,
    /// Only in this TLD [default: all TLDs]
    #[arg(long = "tld", alias = "zone", value_name = "TLD")]
    zone: Option<String>,
    #[command(flatten)]
    why: ReasonArg,
}

#[derive(Debug, Args)]
#[group(id = "verdict", required = true, multiple = true, args = ["good", "wrong", "back"])]
pub struct ReviewArgs {
    /// The contact's handle
    holder: String,
    /// Claims that are verified
    #[arg(long = "verified", alias = "true", value_name = "CLAIM", num_args = 1..)]
    good: Vec<String>,
    /// Claims that failed verification
    #[arg(long = "failed", alias = "false", value_name = "CLAIM", num_args = 1..)]
    wrong: Vec<String>,
    /// Claims with too little evidence; the registrant is asked again
    #[arg(long = "insufficient", alias = "back", value_name = "CLAIM", num_args = 1..)]
    back: Vec<String>,
    #[command(flatten)]
    why: ReasonArg,
}

#[derive(Debug, Args)]
pub struct SettingsArgs {
    /// How many hours a new e-mail address waits for its confirmation; 0: it counts at once
    #[arg(long, value_name = "HOURS")]
    email_change_hours: Option<u16>,
    /// How many mails one address gets in a day
    #[arg(long, value_name = "N")]
    mails_a_day: Option<u8>,
    /// How many days a disclosure is hidden from the registrant, if an authority asks for secrecy
    #[arg(long = "secrecy-days", alias = "quiet-days", value_name = "DAYS")]
    quiet_days: Option<u16>,
    /// How many open disclosure requests one requester can have
    #[arg(long, value_name = "N")]
    open_requests: Option<u16>,
    /// Domains of throwaway mailboxes; they replace the present list
    #[arg(long, value_name = "DOMAIN", num_args = 1..)]
    mail_domains: Option<Vec<String>>,
}

impl VerificationCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            VerificationCommand::List { zone } => {
                let list = client.call(&ListCases { zone }).await?;
                CommandOutput::new(&list, render_cases(&list))
            }
            VerificationCommand::Show { holder: registrant } => {
                let reply = client.call(&ShowVerification { holder: registrant }).await?;
                CommandOutput::new(&reply, render_registrant(&reply))
            }
            VerificationCommand::Review(ReviewArgs {
                holder: registrant,
                good,
                wrong,
                back,
                why: reason,
            }) => {
                let review = ReviewClaims { holder: registrant, good, wrong, back, reason: reason.text };
                render_change(&review.holder, "judged", &client.call(&review).await?)
            }
            VerificationCommand::Open { name, level, why: reason } => {
                let open = OpenCase { name, level, reason: reason.text };
                render_change(&open.name, "under verification", &client.call(&open).await?)
            }
            VerificationCommand::Extend {
                whose: CaseArgs { holder: registrant, zone, why: reason },
                days,
            } => {
                let extend = ExtendCase { holder: registrant, zone, days, reason: reason.text };
                render_change(&extend.holder, "given more time", &client.call(&extend).await?)
            }
            VerificationCommand::Hold(CaseArgs { holder: registrant, zone, why: reason }) => {
                let hold = HoldCase { holder: registrant, zone, reason: reason.text };
                render_change(&hold.holder, "out of the zone with its names", &client.call(&hold).await?)
            }
            VerificationCommand::Withdraw(CaseArgs { holder: registrant, zone, why: reason }) => {
                let withdraw = WithdrawCase { holder: registrant, zone, reason: reason.text };
                render_change(&withdraw.holder, "left alone", &client.call(&withdraw).await?)
            }
            VerificationCommand::RevokeAttestations { registrar, since, why: reason } => {
                let distrust = RevokeRegistrarAttestations { registrar, since, reason: reason.text };
                render_change(&distrust.registrar, "no longer believed", &client.call(&distrust).await?)
            }
            VerificationCommand::Settings(options) => {
                let SettingsArgs { email_change_hours, mails_a_day, quiet_days, open_requests, mail_domains } =
                    options;
                let set = UpdateSettings {
                    email_change_hours,
                    mails_a_day,
                    quiet_days,
                    open_requests,
                    mail_domains,
                };
                let rules = match set == UpdateSettings::default() {
                    true => client.call(&ShowSettings {}).await?,
                    false => client.call(&set).await?,
                };
                CommandOutput::new(&rules, render_settings(&rules))
            }
        }
    }
}

fn render_change(what: &str, is: &str, receipt: &Receipt) -> Result<CommandOutput, CliError> {
    CommandOutput::new(receipt, format!("{what} is {is} (svTRID {})", receipt.svtrid))
}

fn render_status(case: &CaseView) -> String {
    match case.stands.as_str() {
        "review" => "waits for review".into(),
        "brake" => "stopped by the suspension limit".into(),
        "held" => case.delete.map_or_else(String::new, |at| format!("out of the zone, deleted {at}")),
        _ => format!("leaves the zone {}", case.hold),
    }
}

fn render_cases(list: &CaseList) -> String {
    if list.cases.is_empty() {
        return "there are no open verification cases".into();
    }
    let row = |case: &CaseView| {
        let names = case.names.to_string();
        [case.holder.clone(), case.zone.clone(), names, case.wanted.join(", "), render_status(case)]
    };
    let rows: Vec<_> = list.cases.iter().map(row).collect();
    columns(["REGISTRANT", "TLD", "DOMAINS", "REQUIRED", "STATUS"], &rows)
}

fn render_registrant(registrant: &RegistrantView) -> String {
    let claim = |claim: &operations::ClaimView| match &claim.proof {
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
