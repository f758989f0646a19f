//! `namingo-admin privacy …`

use crate::{
    long_request::call_with_progress,
    output::{
        columns::KeyValues,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::CallError;
use clap::Subcommand;
use operations::{
    operation::Receipt,
    privacy::{
        EraseDataSubject, HoldingView, PersonalField, ShowDataSubject, ShowRegistrantHistory,
        StreamDataSubject, StreamErasure, SubjectRecord,
    },
    tld::{ShowSettings, UpdateSettings},
};
use serde_json::json;

#[derive(Debug, Subcommand)]
pub enum PrivacyCommand {
    /// Answer a data subject's request: show everything about a person, and erase what may be erased.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin privacy request ada@example.com --reason \"ticket 916\"\n  \
        namingo-admin privacy request ada@example.com --reason \"ticket 916\" --erase")]
    Request {
        #[command(flatten)]
        subject: ShowDataSubject,
        /// Erase the unused contacts and the former versions. This can't be undone
        #[arg(long)]
        erase: bool,
    },
    /// Show who held a domain on a day, with their data of that time.
    #[command(after_long_help = "Example:\n  \
        namingo-admin privacy registrant example.test --on 2026-03-01 --reason \"court order 33/27\"")]
    Registrant(ShowRegistrantHistory),
    /// Show or change how long unused objects and former versions of contacts are kept.
    #[command(after_long_help = "Example:\n  \
        namingo-admin privacy retention --unused-contact-days 365 --former-contact-days 730")]
    Retention {
        /// After how many days an unused contact is deleted; 0: never
        #[arg(long, value_name = "DAYS")]
        unused_contact_days: Option<u16>,
        /// After how many days an unused host is deleted; 0: never
        #[arg(long, value_name = "DAYS")]
        unused_host_days: Option<u16>,
        /// How many days a contact's former data is kept. Older versions are erased at once; 0: all of them
        #[arg(long, value_name = "DAYS")]
        former_contact_days: Option<u16>,
    },
}

impl PrivacyCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;

        match self {
            PrivacyCommand::Request { subject, erase } if client.is_dry_run() => {
                let mut report = client.preview(&subject).await?;
                if erase {
                    match client.preview(&EraseDataSubject { subject }).await {
                        Err(CallError::Failed(error)) if error.reason == "nothing_to_erase" => {}
                        erasure => report.add(erasure?),
                    }
                }
                crate::dry_run::render(&report)
            }
            PrivacyCommand::Request { subject, erase } => {
                // The records are read first, because they can't be shown once they are erased.
                let streamed = StreamDataSubject { subject: subject.clone() };
                let records: Vec<SubjectRecord> = call_with_progress(&client, &streamed).await?;
                let erasable = records.iter().filter(|record| record.retention_reason.is_none()).count();
                let receipt = match erase && erasable > 0 {
                    true => {
                        let streamed = StreamErasure { subject };
                        Some(call_with_progress::<Receipt>(&client, &streamed).await?)
                    }
                    false => None,
                };

                let mut parts: Vec<_> =
                    records.iter().map(|record| render_record(record, receipt.is_some())).collect();
                let total = records.len();
                parts.push(match &receipt {
                    Some(receipt) => {
                        format!("records: {total}; erased: {erasable} (svTRID {})", receipt.svtrid)
                    }
                    None if erasable > 0 => format!("records: {total}; --erase would erase {erasable}"),
                    None => format!("records: {total}; nothing can be erased"),
                });
                CommandOutput::new(&json!({ "records": records, "erasure": receipt }), parts.join("\n"))
            }
            PrivacyCommand::Retention { unused_contact_days, unused_host_days, former_contact_days } => {
                let request = UpdateSettings {
                    unused_contact_days,
                    unused_host_days,
                    former_contact_days,
                    ..UpdateSettings::default()
                };
                let settings = match request == UpdateSettings::default() {
                    true => client.call(&ShowSettings {}).await?,
                    false => client.call(&request).await?,
                };

                let days = |days: u16| if days == 0 { "off".to_owned() } else { format!("{days} days") };
                let text = KeyValues::default()
                    .with("unused contacts", &days(settings.unused_contact_days))
                    .with("unused hosts", &days(settings.unused_host_days))
                    .with("former versions of contacts", &days(settings.former_contact_days));
                Ok(CommandOutput::new(&settings, text.text())?.or_unchanged(settings.unchanged))
            }
            PrivacyCommand::Registrant(request) => {
                let all = client.call(&request).await?;
                let text = match all.is_empty() {
                    true => format!("{} was not registered here on {}", request.name, request.on.0.date()),
                    false => all.iter().map(render_holding).collect::<Vec<_>>().join("\n"),
                };
                CommandOutput::new(&all, text)
            }
        }
    }
}

fn with_fields(head: KeyValues, fields: &[PersonalField]) -> String {
    let text =
        fields.iter().fold(head, |all, field| all.with(&field.name.replace('_', " "), &field.value)).text();
    format!("{}\n", text.trim_end())
}

fn render_record(record: &SubjectRecord, is_erased: bool) -> String {
    let erasure = match record.retention_reason.as_deref() {
        None if is_erased => "done",
        None => "possible",
        Some("domain") => "no: a domain uses it",
        Some("locked") => "no: the registry has locked the contact or one of its domains",
        Some("pending") => "no: a transfer or a new e-mail address is pending",
        Some("verification") => "no: a verification case is open",
        Some("disclosure") => "no: a disclosure request is in progress",
        Some("attachment") => "by hand: read the file, then use `case erase-file`",
        Some("delivery") => "no: it waits for its mail",
        Some("user") => "no: remove the user, or their address",
        Some("journal") => "no: the journal is permanent, but has only the contact's handle",
        Some(_) => "no: the registry must be able to account for it",
    };
    let head = KeyValues::default()
        .with(&record.kind.replace('_', " "), &record.id)
        .with("erasure", erasure)
        .with_optional("kept until", record.retained_until.filter(|_| erasure != "done"));
    with_fields(head, &record.fields)
}

fn render_holding(holding: &HoldingView) -> String {
    let is_gone = holding.registrant.is_some() && holding.data.is_empty();
    let head = KeyValues::default()
        .with("from", &holding.from)
        .with("until", &holding.until)
        .with("registrar", &holding.registrar)
        .with("registrant", holding.registrant.as_deref().unwrap_or("none"))
        .with_optional("data", is_gone.then_some("not kept, or erased"));
    with_fields(head, &holding.data)
}
