//! `namingo-admin billing seller`: the registry's details on invoices.

use crate::output::{
    columns::{KeyValues, or_dash},
    result::{CliError, CommandOutput},
};
use admin::Client;
use clap::Args;
use operations::{
    billing::{BankAccountView, SetSeller, ShowSeller},
    values::DateTime,
};

#[derive(Debug, Default, PartialEq, Eq, Args)]
pub struct SellerArgs {
    /// The registry's name
    #[arg(long)]
    name: Option<String>,
    /// A line of its address
    #[arg(long)]
    street: Vec<String>,
    /// Postal code; "" removes it
    #[arg(long)]
    postal_code: Option<String>,
    /// City
    #[arg(long)]
    city: Option<String>,
    /// Country, as NL
    #[arg(long)]
    country: Option<String>,
    /// Its VAT number, with the country prefix; "" removes it
    #[arg(long)]
    vat_id: Option<String>,
    /// Its number in the company register; "" removes it
    #[arg(long, value_name = "NUMBER")]
    company_id: Option<String>,
    /// A start date and a tax rate in percent, as 2027-01-01=21. Other rates stay; 2027-01-01=
    /// removes one
    #[arg(long, value_name = "DAY=PERCENT")]
    rate: Vec<String>,
    /// What one user may post in a day without approval, as "50.00 EUR"; once for each currency
    #[arg(long = "approval-threshold", value_name = "AMOUNT")]
    alone: Vec<String>,
    /// The day on which the previous month is closed automatically, 1 to 28; 0 for never [at first: 2]
    #[arg(long, value_name = "DAY")]
    invoice_day: Option<u8>,
    /// Tax is due when money comes in: each payment gets an invoice of its own. Payments in a currency other than
    /// --currency are taxed with the monthly invoice
    #[arg(long, value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    vat_at_payment: Option<bool>,
    /// How many days a registrar has to pay what its balance did not cover [at first: 14]
    #[arg(long, value_name = "DAYS")]
    payment_days: Option<u8>,
    /// The currency of its tax returns: invoices in other currencies state their tax in this one, too; "" removes it
    #[arg(long, value_name = "CURRENCY")]
    currency: Option<String>,
    /// The IBAN or account number for payments in a currency, as EUR=NL91ABNA0417164300. Other currencies stay; EUR=
    /// removes one. This also replaces the BIC, so give --bic again
    #[arg(long, value_name = "CURRENCY=NUMBER")]
    bank_account: Option<String>,
    /// The BIC of that account's bank
    #[arg(long, requires = "bank_account")]
    bic: Option<String>,
    /// The name of that account's bank, with a routing number or branch where payers need one
    #[arg(long, value_name = "NAME", requires = "bank_account")]
    bank: Option<String>,
}

impl SellerArgs {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let is_query = self == SellerArgs::default();
        let old = client.call(&ShowSeller {}).await?.unwrap_or_default();
        let seller = self.apply_to(old.clone())?;
        if seller.street.is_empty()
            || [&seller.name, &seller.city, &seller.country].iter().any(|text| text.is_empty())
        {
            let reason =
                "the seller needs a name and an address: give --name, --street, --city and --country";
            return Err(CliError::Usage(reason.into()));
        }
        if is_query {
            return CommandOutput::new(&seller, render(&seller));
        }

        let receipt = client.call(&seller.clone().based_on(&old)).await?;
        let text = format!("{}changed (svTRID {})", render(&seller), receipt.svtrid);
        Ok(CommandOutput::new(&receipt, text)?.or_unchanged(receipt.unchanged))
    }

    fn apply_to(self, old: SetSeller) -> Result<SetSeller, CliError> {
        let edited = |new: Option<String>, old| new.or(old).filter(|text| !text.is_empty());

        let mut bank_accounts = old.bank_accounts;
        if let Some(text) = &self.bank_account {
            let form = || CliError::Usage("a bank account is written as EUR=NL91ABNA0417164300".into());
            let (currency, number) = text.split_once('=').ok_or_else(form)?;

            let accounts = bank_accounts.get_or_insert_default();
            accounts.retain(|old| !old.currency.eq_ignore_ascii_case(currency));
            let new = BankAccountView {
                currency: currency.into(),
                number: number.into(),
                bic: self.bic,
                bank: self.bank,
            };
            accounts.extend((!number.is_empty()).then_some(new));
        }

        Ok(SetSeller {
            name: self.name.unwrap_or(old.name),
            street: if self.street.is_empty() { old.street } else { self.street },
            postal_code: edited(self.postal_code, old.postal_code),
            city: self.city.unwrap_or(old.city),
            country: self.country.unwrap_or(old.country),
            vat_id: edited(self.vat_id, old.vat_id),
            company_id: edited(self.company_id, old.company_id),
            rates: with_rates(old.rates, &self.rate)?,
            alone: with_amounts(old.alone, self.alone),
            invoice_day: self.invoice_day.unwrap_or(old.invoice_day),
            vat_at_payment: self.vat_at_payment.unwrap_or(old.vat_at_payment),
            payment_days: self.payment_days.unwrap_or(old.payment_days),
            currency: edited(self.currency, old.currency),
            bank_accounts,
            based_on: None,
        })
    }
}

/// Each new rate replaces that of its day.
fn with_rates(
    mut rates: Vec<(DateTime, String)>,
    new: &[String],
) -> Result<Vec<(DateTime, String)>, CliError> {
    let form = || CliError::Usage("a rate is written as 2027-01-01=21".into());
    for text in new {
        let (day, percent) = text.split_once('=').ok_or_else(form)?;
        let day = day.parse::<DateTime>().map_err(|_| form())?;
        rates.retain(|(from, _)| *from != day);
        if !percent.is_empty() {
            rates.push((day, percent.to_owned()));
        }
    }
    rates.sort_by_key(|(from, _)| *from);
    Ok(rates)
}

/// Each new amount replaces that of its currency.
fn with_amounts(mut amounts: Vec<String>, new: Vec<String>) -> Vec<String> {
    for amount in new {
        amounts.retain(|old| old.rsplit(' ').next() != amount.rsplit(' ').next());
        amounts.push(amount);
    }
    amounts
}

fn render(seller: &SetSeller) -> String {
    let address = seller.street.iter().chain(&seller.postal_code).chain([&seller.city, &seller.country]);
    let rates = seller.rates.iter().map(|(from, percent)| format!("{percent} % from {}", from.0.date()));
    let no_rate = seller.rates.is_empty().then_some("none, so invoices within the country wait");
    let banks = seller.bank_accounts.iter().flatten().map(|account| {
        let parts = [&account.currency, &account.number].into_iter().chain(&account.bic).chain(&account.bank);
        parts.map(String::as_str).collect::<Vec<_>>().join(" ")
    });
    KeyValues::default()
        .with("name", &seller.name)
        .with_each("address", address)
        .with("VAT number", &or_dash(seller.vat_id.as_ref()))
        .with("company number", &or_dash(seller.company_id.as_ref()))
        .with_each("tax rate", rates)
        .with_optional("tax rate", no_rate)
        .with("tax is due", if seller.vat_at_payment { "with the payment" } else { "with the invoice" })
        .with("tax currency", &or_dash(seller.currency.as_ref()))
        .with("invoice day", &seller.invoice_day)
        .with("days to pay", &seller.payment_days)
        .with_each("bank account", banks)
        .with_each("approval above", &seller.alone)
        .text()
}
