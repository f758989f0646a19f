//! `namingo-admin verification …`: what holders have to prove, and what staff decide.

use crate::{
    acts::Reason,
    answer::{Answer, Stop},
    columns::{Sheet, columns},
    target::Target,
};
use admin::wire::{
    CaseList, CaseView, HolderView, Instant, RulesSet, RulesShow, RulesView, VerificationDistrust,
    VerificationExtend, VerificationHold, VerificationJudge, VerificationList, VerificationOpen,
    VerificationShow, VerificationWithdraw, Written,
};
use clap::{Args, Subcommand};

#[derive(Debug, Subcommand)]
pub enum Command {
    /// List the open cases: first those that need a decision by staff, then the rest by date.
    #[command(after_long_help = "Example:\n  namingo-admin verification list --zone example")]
    List {
        /// Only cases of this zone
        #[arg(long, value_name = "ZONE")]
        zone: Option<String>,
    },
    /// Show a holder's verification status, without personal data.
    #[command(after_long_help = "Example:\n  namingo-admin verification show sh8013")]
    Show {
        /// The contact's handle
        holder: String,
    },
    /// Record whether a holder's name, address, email and phone are correct.
    ///
    /// Names of a holder with a false claim leave the zone soon.
    #[command(after_long_help = "Example:\n  \
        namingo-admin verification judge sh8013 --true name address --reason \"saw the passport, ticket 916\"")]
    Judge(Judge),
    /// Open a case for one name, after somebody reported its holder.
    #[command(after_long_help = "Example:\n  \
        namingo-admin verification open shop.example --level high --reason \"report 33/27\"")]
    Open {
        /// The domain
        name: String,
        /// The verification level from the zone's policy, which sets what the holder must prove
        #[arg(long, value_name = "LEVEL")]
        level: String,
        #[command(flatten)]
        why: Reason,
    },
    /// Give a holder more time.
    #[command(after_long_help = "Example:\n  \
        namingo-admin verification extend sh8013 --days 10 --reason \"ill until May\"")]
    Extend {
        #[command(flatten)]
        whose: Whose,
        /// How many days more
        #[arg(long, value_name = "N")]
        days: u16,
    },
    /// Take a holder's names out of the zone now.
    #[command(after_long_help = "Example:\n  \
        namingo-admin verification hold sh8013 --reason \"the brake stopped it; the list is right\"")]
    Hold(Whose),
    /// Close a holder's case without proof. The names return to the zone.
    #[command(after_long_help = "Example:\n  \
        namingo-admin verification withdraw sh8013 --reason \"asked by mistake\"")]
    Withdraw(Whose),
    /// Stop trusting a registrar's verifications from a given date. Its holders are asked for proof in daily batches.
    #[command(after_long_help = "Example:\n  \
        namingo-admin verification distrust alpha --since 2027-03-01 --reason \"the samples were forged\"")]
    Distrust {
        /// The registrar, by clID
        registrar: String,
        /// The first day whose proofs no longer count
        #[arg(long, value_name = "DAY")]
        since: Instant,
        #[command(flatten)]
        why: Reason,
    },
    /// Show or change the verification rules that apply to all zones.
    #[command(after_long_help = "Example:\n  namingo-admin verification rules --mails-a-day 2")]
    Rules(Rules),
}

/// A holder's case, and why something is done with it.
#[derive(Debug, Args)]
pub struct Whose {
    /// The contact's handle
    holder: String,
    /// Only in this zone [default: all zones]
    #[arg(long, value_name = "ZONE")]
    zone: Option<String>,
    #[command(flatten)]
    why: Reason,
}

#[derive(Debug, Args)]
#[group(id = "verdict", required = true, multiple = true, args = ["good", "wrong", "back"])]
pub struct Judge {
    /// The contact's handle
    holder: String,
    /// Claims that are true
    #[arg(long = "true", value_name = "CLAIM", num_args = 1..)]
    good: Vec<String>,
    /// Claims that are false
    #[arg(long = "false", value_name = "CLAIM", num_args = 1..)]
    wrong: Vec<String>,
    /// Claims with too little evidence; the holder is asked again
    #[arg(long, value_name = "CLAIM", num_args = 1..)]
    back: Vec<String>,
    #[command(flatten)]
    why: Reason,
}

#[derive(Debug, Args)]
pub struct Rules {
    /// How many hours a new e-mail address waits for its confirmation; 0: it counts at once
    #[arg(long, value_name = "HOURS")]
    email_change_hours: Option<u16>,
    /// How many mails one address gets in a day
    #[arg(long, value_name = "N")]
    mails_a_day: Option<u8>,
    /// How many days a disclosure is hidden from the holder, if an authority asks for secrecy
    #[arg(long, value_name = "DAYS")]
    quiet_days: Option<u16>,
    /// How many requests for disclosure one person can have under way
    #[arg(long, value_name = "N")]
    open_requests: Option<u16>,
    /// Domains of throwaway mailboxes; they replace the present list
    #[arg(long, value_name = "DOMAIN", num_args = 1..)]
    mail_domains: Option<Vec<String>>,
}

impl Command {
    pub async fn run(self, target: &Target) -> Result<Answer, Stop> {
        let client = target.client()?;
        match self {
            Command::List { zone } => {
                let list = client.call(&VerificationList { zone }).await?;
                Answer::new(&list, table(&list))
            }
            Command::Show { holder } => {
                let reply = client.call(&VerificationShow { holder }).await?;
                Answer::new(&reply, sheet(&reply))
            }
            Command::Judge(Judge { holder, good, wrong, back, why }) => {
                let judge = VerificationJudge { holder, good, wrong, back, reason: why.text };
                done(&judge.holder, "judged", &client.call(&judge).await?)
            }
            Command::Open { name, level, why } => {
                let open = VerificationOpen { name, level, reason: why.text };
                done(&open.name, "under verification", &client.call(&open).await?)
            }
            Command::Extend { whose: Whose { holder, zone, why }, days } => {
                let extend = VerificationExtend { holder, zone, days, reason: why.text };
                done(&extend.holder, "given more time", &client.call(&extend).await?)
            }
            Command::Hold(Whose { holder, zone, why }) => {
                let hold = VerificationHold { holder, zone, reason: why.text };
                done(&hold.holder, "out of the zone with its names", &client.call(&hold).await?)
            }
            Command::Withdraw(Whose { holder, zone, why }) => {
                let withdraw = VerificationWithdraw { holder, zone, reason: why.text };
                done(&withdraw.holder, "left alone", &client.call(&withdraw).await?)
            }
            Command::Distrust { registrar, since, why } => {
                let distrust = VerificationDistrust { registrar, since, reason: why.text };
                done(&distrust.registrar, "no longer believed", &client.call(&distrust).await?)
            }
            Command::Rules(options) => {
                let Rules { email_change_hours, mails_a_day, quiet_days, open_requests, mail_domains } =
                    options;
                let set =
                    RulesSet { email_change_hours, mails_a_day, quiet_days, open_requests, mail_domains };
                let rules = match set == RulesSet::default() {
                    true => client.call(&RulesShow {}).await?,
                    false => client.call(&set).await?,
                };
                Answer::new(&rules, rules_text(&rules))
            }
        }
    }
}

fn done(what: &str, is: &str, written: &Written) -> Result<Answer, Stop> {
    Answer::new(written, format!("{what} is {is} (svTRID {})", written.svtrid))
}

fn stands(case: &CaseView) -> String {
    match case.stands.as_str() {
        "review" => "somebody looks".into(),
        "brake" => "stopped by the brake".into(),
        "held" => case.delete.map_or_else(String::new, |at| format!("out of the zone, deleted {at}")),
        _ => format!("leaves the zone {}", case.hold),
    }
}

fn table(list: &CaseList) -> String {
    if list.cases.is_empty() {
        return "nothing is wanted from any holder".into();
    }
    let row = |case: &CaseView| {
        let names = case.names.to_string();
        [case.holder.clone(), case.zone.clone(), names, case.wanted.join(", "), stands(case)]
    };
    let rows: Vec<_> = list.cases.iter().map(row).collect();
    columns(["HOLDER", "ZONE", "NAMES", "WANTED", "STANDS"], &rows)
}

fn sheet(holder: &HolderView) -> String {
    let claim = |claim: &admin::wire::ClaimView| match &claim.proof {
        Some(proof) => format!("{}: {} since {proof}", claim.claim, claim.stands),
        None => format!("{}: {}", claim.claim, claim.stands),
    };
    let case = |case: &CaseView| format!("{}: {}, names: {}", case.zone, stands(case), case.names);
    Sheet::default()
        .with("holder", &holder.holder)
        .with("registrar", &holder.registrar)
        .with("kind", &holder.kind)
        .with_each("claims", holder.claims.iter().map(claim))
        .with_each("cases", holder.cases.iter().map(case))
        .with_optional("last lapse", holder.lapsed)
        .text()
}

fn rules_text(rules: &RulesView) -> String {
    Sheet::default()
        .with("new e-mail address waits", &format!("{} hours", rules.email_change_hours))
        .with("mails a day", &rules.mails_a_day)
        .with("silence", &format!("{} days", rules.quiet_days))
        .with("open requests", &rules.open_requests)
        .with_each("throwaway mailboxes", &rules.mail_domains)
        .text()
}
