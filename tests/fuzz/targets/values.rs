//! Reads a text as each kind of value that users type. What a parser returns must read the same again.
#![no_main]
#![allow(clippy::disallowed_methods, reason = "libFuzzer's macro writes a file")]

#[allow(dead_code, reason = "the target needs only the parser")]
#[path = "../../../node/src/health/serving_query.rs"]
mod serving_query;

use registry::{
    AddressLine, EmailAddress, PhoneNumber, TimeSpan, Timestamp,
    billing::{BankAccount, Currency},
    mail::registrant_link::RegistrantLink,
    sandbox::Trigger,
    types::{idn, pasted_record, url},
};
use std::path::Path;

libfuzzer_sys::fuzz_target!(|input: &[u8]| {
    drop(config::ClientCertificate::find(input));
    drop(tls_provider::with_version(input));

    let Ok(text) = str::from_utf8(input) else { return };
    if let Ok(Trigger::Balance(money)) = Trigger::parse(text) {
        assert_eq!(Trigger::parse(&format!("balance={money}")), Ok(Trigger::Balance(money)));
    }
    let _ = serving_query::ServingQuery::parse(text);
    if let Some((limit, others)) = text.split_once('\n') {
        let read = |path: &Path| Some(if path.starts_with("/sys") { limit } else { others }.to_owned());
        let _ = config::memory_mib_from_files(&read);
    }
    drop(text.parse::<operations::tld::PolicyExample>());
    if let Ok(span) = text.parse::<TimeSpan>() {
        let now = Timestamp(1_800_000_000_000);
        assert!(now.before(span).is_none_or(|at| at <= now));
    }
    read_as_log_search(text);
    read_as_billing_value(text);
    let name = idn::pasted_name(text);
    assert_eq!(idn::pasted_name(&name), name);
    let config = config::WebhooksConfig::default();
    if let Ok(target) = operations::webhook::WebhookTarget::parse(text, &config) {
        assert_eq!(
            operations::webhook::WebhookTarget::parse(target.url.as_str(), &config).unwrap().url,
            target.url
        );
    }
    if let Some(key) = registry::webhook::event::parse_id(text) {
        assert_eq!(registry::webhook::event::id_text(key), text);
    }
    if let Some(valid) = url::valid_form(text) {
        assert_eq!(url::valid_form(&valid), Some(valid));
    }
    if let Some(address) = EmailAddress::parse(text) {
        assert!(EmailAddress::parse_ascii(&address.to_string()) == Some(address));
    }
    if let Ok(line) = AddressLine::parse(text) {
        assert_eq!(line.as_str(), text);
    }
    if let Some(link) = RegistrantLink::parse(text) {
        assert_eq!(RegistrantLink::parse(&link.to_string()), Some(link));
    }
    if let Some(ds) = pasted_record::ds(text) {
        assert_eq!(pasted_record::ds(&ds.data.to_string()).unwrap().data, ds.data);
    }
    if let Some(key) = pasted_record::key(text) {
        assert_eq!(pasted_record::key(&key.data.to_string()).unwrap().data, key.data);
    }
    if let Some(number) = operations::values::phone_number::normalize(text, "NL") {
        assert!(PhoneNumber::parse(&number).is_ok());
    }
});

fn read_as_log_search(text: &str) {
    if let Ok(cursor) = text.parse::<command_log::Position>() {
        assert_eq!(cursor.to_string().parse::<command_log::Position>(), Ok(cursor));
    }
    let _ = operations::values::parse_time(text);

    let mut words = Vec::from_iter(text.split_whitespace());
    let count = words.len();
    let period = operations::audit::take_period(&mut words, Timestamp(1_800_000_000_000));
    assert_eq!(period.is_some(), words.len() < count);
    assert!(period.is_none_or(|period| period.start < period.end));
}

fn read_as_billing_value(text: &str) {
    if let Some(period) = operations::values::TaxPeriod::parse(text) {
        assert_eq!(operations::values::TaxPeriod::parse(&period.to_string()), Some(period));
    }
    let _ = operations::values::parse_day(text, None);

    let number = BankAccount::normalize_number(text);
    assert_eq!(BankAccount::normalize_number(&number), number);
    let bic = Some(BankAccount::normalize_bic(text));
    let _ = BankAccount { currency: Currency::default(), number, bic, bank: None }.is_garbled_iban();
}
