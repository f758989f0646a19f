//! Asks at a terminal for what the flags leave open.

use super::{InitArgs, name};
use crate::{
    input,
    output::{self, result::CliError},
};
use config::Host;
use std::io::{self, IsTerminal};

/// A command line with everything that is required gets no question, so that it can be pasted.
pub(super) fn ask_if_incomplete(args: &mut InitArgs) -> Result<(), CliError> {
    let knows_backups = args.backup.is_some() || args.no_backup;
    let is_complete =
        args.tld.is_some() && args.service_domain.is_some() && !args.voter.is_empty() && knows_backups;
    if is_complete || !io::stdin().is_terminal() {
        return Ok(());
    }

    if args.tld.is_none() {
        args.tld = Some(ask("TLD", name)?);
    }
    args.gtld = args.gtld || ask("Is it a gTLD, with a contract with ICANN? [y/N]", yes_or_no)?;
    if args.service_domain.is_none() {
        args.service_domain = Some(ask("Domain of the services, such as nic.example", name)?);
    }
    while ![1, 3, 5].contains(&args.voter.len()) {
        args.voter = ask("Host names or addresses of 1, 3 or 5 voters", hosts)?;
    }
    if args.edge.is_empty() && !args.start {
        args.edge = ask("Host names or addresses of edges [none]", hosts)?;
    }

    if !knows_backups {
        args.backup = ask("Place for backups, such as s3://bucket/main, or \"none\"", backup_place)?;
        args.no_backup = args.backup.is_none();
    }
    ask_optional("Mail server", &mut args.mail)?;
    if args.mail.is_some() {
        ask_optional("Login at the mail server", &mut args.mail_user)?;
    }
    if args.certificate.is_none() && args.acme.is_none() {
        ask_optional("Directory URL of an ACME server", &mut args.acme)?;
        if args.acme.is_some() && !ask("Do you accept its terms of service? [y/N]", yes_or_no)? {
            args.acme = None;
        }
    }
    Ok(())
}

fn ask<T>(question: &str, parse: impl Fn(&str) -> Result<T, CliError>) -> Result<T, CliError> {
    loop {
        output::prompt(&format!("{question}: "));
        let line =
            input::read_line()?.ok_or_else(|| CliError::Usage("no answer; nothing was written".into()))?;
        match parse(line.trim()) {
            Ok(value) => return Ok(value),
            Err(error) => output::note(&error.to_string()),
        }
    }
}

fn ask_optional(question: &str, value: &mut Option<String>) -> Result<(), CliError> {
    if value.is_none() {
        *value = ask(&format!("{question} [none]"), |text| Ok((!text.is_empty()).then(|| text.to_owned())))?;
    }
    Ok(())
}

fn backup_place(text: &str) -> Result<Option<String>, CliError> {
    match text {
        "" => Err(CliError::Usage("name a place. Without backups, a lost disk loses the registry".into())),
        "none" => Ok(None),
        place => Ok(Some(place.to_owned())),
    }
}

fn yes_or_no(text: &str) -> Result<bool, CliError> {
    match text.to_lowercase().as_str() {
        "y" | "yes" => Ok(true),
        "" | "n" | "no" => Ok(false),
        _ => Err(CliError::Usage("answer yes or no".into())),
    }
}

fn hosts(text: &str) -> Result<Vec<Host>, CliError> {
    let words = text.split([',', ' ']).filter(|word| !word.is_empty());
    words.map(|word| word.parse::<Host>().map_err(|error| CliError::Usage(error.to_string()))).collect()
}
