//! Invoice details, the limits of accounts, allocation tokens and bank transactions. Ledger entries are effects.

use super::{
    ComparedKind, EmptyMeaning, FieldValue,
    collector::{Collector, Fields},
    field::Field,
};
use registry::{
    RegistrarId,
    billing::{
        AccountOwner, AllocationToken, BankCsvFormat, BankState, BankTransaction, BilledTo, Currency,
        Discount, LedgerAccount, Money, Seller, TokenTerms, VatAt,
    },
    engine::tables::{ACCOUNT, BANK_CSV_FORMAT, BANK_TRANSACTION, INVOICE, SELLER, SKIPPED_NUMBERS, TOKEN},
    registrar::{self, PostalAddress},
};
use std::num::NonZero;
use storage::{StorageError, Tx};

pub(super) fn compare(all: &mut Collector<'_>) -> Result<(), StorageError> {
    let db = all.after;
    for row in all.rows.of(&SELLER)? {
        all.record(ComparedKind::Seller, "", &row, seller)?;
    }

    // An invoice never changes, but a corrected one takes its place.
    for new in all.rows.of(&INVOICE)?.into_iter().filter_map(|row| row.after) {
        if new.is_correction()
            && let Some(original) = registry::billing::invoice(db, new.original())?
        {
            let before = recipient(&original.recipient(all.before)?);
            all.add(ComparedKind::Invoice, new.original(), Some(before), Some(recipient(&new.buyer)));
        }
    }
    for row in all.rows.of(&SKIPPED_NUMBERS)? {
        let (_, year, last) = row.key;
        let name = if year > 0 { year.to_string() } else { String::new() };
        all.setting(ComparedKind::Numbering, name, &row, |next| {
            Ok(vec![Field::text("next number", next.copied().unwrap_or(last + 1))])
        })?;
    }

    for mut row in all.rows.of(&ACCOUNT)? {
        let (_, owner, currency) = row.key;
        if AccountOwner::Registrar(RegistrarId(owner)).key(currency) != row.key {
            continue;
        }
        // A charge can make a row before staff open the account.
        row.before = row.before.filter(|it| it.is_opened || it.is_closed);
        row.after = row.after.filter(|it| it.is_opened || it.is_closed);
        let name = format!("{} {currency}", all.registrar(RegistrarId(owner))?);
        all.record(ComparedKind::Account, name, &row, |it| account(it, currency))?;
    }

    for row in all.rows.of(&TOKEN)? {
        // A token is never edited. Its uses only count down.
        let Some(token) = row.before.as_ref().xor(row.after.as_ref()) else { continue };
        let Some(tld) = all.tld(token.tld)? else { continue };
        all.record(ComparedKind::AllocationToken, format!("(.{tld})"), &row, |it| allocation_token(db, it))?;
    }

    for row in all.rows.of(&BANK_TRANSACTION)? {
        // The new ones of a statement have a summary.
        let Some(old) = &row.before else { continue };
        all.record(ComparedKind::BankTransaction, &old.booking.reference, &row, |it| transaction(db, it))?;
    }
    for row in all.rows.of(&BANK_CSV_FORMAT)? {
        all.record(ComparedKind::BankCsvFormat, "", &row, csv_format)?;
    }
    Ok(())
}

pub(super) fn seller(seller: &Seller) -> Fields {
    let Seller {
        name,
        address,
        vat_id,
        company_id,
        rates,
        approval_threshold,
        invoice_day,
        vat_at,
        payment_days,
        currency,
        bank_accounts,
    } = seller;

    let mut fields = vec![
        Field::text("name", name),
        Field::text("address", address_text(address)),
        Field::optional("VAT number", vat_id.as_ref()),
        Field::optional("company number", company_id.as_ref()),
        Field::new("VAT rates", Some(FieldValue::Rates(rates.clone()))).if_empty(EmptyMeaning::NoVat),
        Field::words("VAT due with", [if *vat_at == VatAt::Payment { "payment" } else { "invoice" }]),
        Field::optional("VAT currency", *currency),
        Field::optional("invoice day", NonZero::new(*invoice_day)).if_empty(EmptyMeaning::Manual),
        Field::text("payment days", payment_days),
    ];
    fields.extend(bank_accounts.iter().map(|it| Field::text("bank account", it).of(it.currency)));
    for &(currency, units) in &approval_threshold.0 {
        let threshold = Field::amount("approval threshold", Money { units, currency });
        fields.push(threshold.of(currency).if_empty(EmptyMeaning::AlwaysApproval));
    }
    Ok(fields)
}

pub(super) fn recipient(recipient: &BilledTo) -> Vec<Field> {
    let BilledTo { handle: _, name, address, vat_id } = recipient;
    vec![
        Field::text("name", name),
        Field::text("address", address_text(address)),
        Field::optional("VAT number", vat_id.as_ref()),
    ]
}

/// `1 Quay, 6711, Ede, NL`
pub(super) fn address_text(address: &PostalAddress) -> String {
    let PostalAddress { street, city, state, postal_code, country } = address;
    let parts = street.iter().chain(postal_code).chain([city]).chain(state).chain([country]);
    Vec::from_iter(parts.map(String::as_str)).join(", ")
}

fn account(account: &LedgerAccount, currency: Currency) -> Fields {
    let money = |units| Money { units, currency };
    Ok(vec![
        Field::words("state", [if account.is_closed { "closed" } else { "open" }]),
        Field::amount("credit limit", money(account.limit)),
        Field::amount("low balance warning", account.warn.map(money)).if_empty(EmptyMeaning::Off),
    ])
}

fn allocation_token(db: &Tx, token: &AllocationToken) -> Fields {
    let registrars: Vec<_> =
        token.registrars.iter().map(|id| registrar::handle_of(db, *id)).collect::<Result<_, _>>()?;
    Ok(token_terms(&token.terms, &registrars, token.uses_left))
}

pub(super) fn token_terms(terms: &TokenTerms, registrars: &[String], uses: u32) -> Vec<Field> {
    let TokenTerms { labels, classes, from, until, is_for_transfer, discount } = terms;
    let mut fields = vec![
        Field::words("valid for", [if *is_for_transfer { "transfer" } else { "create" }]),
        Field::list("names", labels).if_empty(EmptyMeaning::All),
        Field::list("price classes", classes),
        Field::list("registrars", registrars).if_empty(EmptyMeaning::All),
        Field::text("uses", uses),
        Field::time("valid from", *from),
        Field::time("expires", *until).if_empty(EmptyMeaning::Never),
    ];
    match discount {
        None => {}
        Some(Discount::Percent(percent)) => fields.push(Field::text("discount", format!("{percent} %"))),
        Some(Discount::Price(prices)) => {
            for &(currency, units) in prices.iter() {
                fields.push(Field::amount("first year", Money { units, currency }).of(currency));
            }
        }
    }
    fields
}

fn transaction(db: &Tx, transaction: &BankTransaction) -> Fields {
    let (state, payer) = match &transaction.state {
        BankState::Posted(payer) => ("posted", Some(payer)),
        BankState::Ignored => ("ignored", None),
        BankState::Unbalanced(..) => ("unbalanced", None),
        BankState::Unassigned | BankState::PossibleDuplicate(_) | BankState::Reversed => ("unassigned", None),
    };
    Ok(vec![
        Field::words("state", [state]),
        Field::optional("registrar", payer.map(|it| registrar::handle_of(db, it.registrar)).transpose()?),
        Field::list("invoices", payer.iter().flat_map(|it| &it.invoices)),
    ])
}

fn csv_format(format: &BankCsvFormat) -> Fields {
    let BankCsvFormat { columns, values, date_order, encoding } = format;
    let mut fields = vec![
        Field::optional("date order", date_order.as_ref()),
        Field::optional("encoding", encoding.as_ref()),
    ];
    fields.extend(columns.iter().map(|(at, role)| Field::text("column", role).of(u32::from(*at) + 1)));
    fields.extend(values.iter().map(|(word, meaning)| Field::text("meaning of", meaning).of(word)));
    Ok(fields)
}
