//! The registry's own details for invoices, and its approval thresholds.

use super::parse_amount::{parse_amount, parse_currency};
use crate::{
    ApiError, Context, Mutation, Query, api_error::superseded, operation::Prepared, values::DateTime,
};
use registry::{
    Command,
    billing::{self, Currency, Decimal, Money, VatAt},
    engine::tables::SELLER,
    registrar::PostalAddress,
    tld::Amounts,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use storage::{Read, View};

/// Shows the seller's details for invoices. The reply is null until they are set.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowSeller {}

impl Query for ShowSeller {
    async fn run(self, context: &Context) -> Result<Option<SetSeller>, ApiError> {
        SetSeller::load(&context.view().await?)
    }
}

impl SetSeller {
    /// The same request, which fails unless the stored details still equal `read`.
    #[must_use]
    pub fn based_on(self, read: &SetSeller) -> SetSeller {
        SetSeller { based_on: serde_json::json!(read).as_object().cloned(), ..self }
    }

    fn load(view: &View) -> Result<Option<SetSeller>, ApiError> {
        let rate = |(from, rate): (_, u16)| (DateTime(from), format!("{}.{:02}", rate / 100, rate % 100));
        let alone = |(currency, units)| Money { units, currency }.to_string();
        Ok(view.get(&SELLER, &0)?.map(|seller| SetSeller {
            name: seller.name,
            street: seller.address.street,
            postal_code: seller.address.postal_code,
            city: seller.address.city,
            country: seller.address.country,
            vat_id: seller.vat_id,
            company_id: seller.company_id,
            rates: seller.rates.into_iter().map(rate).collect(),
            alone: seller.approval_threshold.0.into_iter().map(alone).collect(),
            invoice_day: seller.invoice_day,
            vat_at_payment: seller.vat_at == VatAt::Payment,
            payment_days: seller.payment_days,
            currency: seller.currency.map(|currency| currency.to_string()),
            bank_accounts: (!seller.bank_accounts.is_empty())
                .then(|| seller.bank_accounts.into_iter().map(BankAccountView::from).collect()),
            based_on: None,
        }))
    }
}

/// Sets all of the seller's details for invoices.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetSeller {
    /// The seller's legal name.
    pub name: String,
    /// One to three lines.
    pub street: Vec<String>,
    /// The postal code.
    pub postal_code: Option<String>,
    /// The city
    pub city: String,
    /// The country's two-letter code (ISO 3166-1).
    pub country: String,
    /// The seller's VAT number, with the country prefix.
    #[serde(default)]
    pub vat_id: Option<String>,
    /// Its number in the company register.
    #[serde(default)]
    pub company_id: Option<String>,
    /// Tax rates in percent, such as `21.00`, each with the instant from which it applies.
    pub rates: Vec<(DateTime, String)>,
    /// The approval thresholds: the largest amounts that a user may post in a day without four-eyes approval, such as `50.00
    /// EUR`.
    #[serde(default)]
    pub alone: Vec<String>,
    /// The day on which months are closed automatically, 1 to 28. 0 means never.
    #[serde(default = "default_invoice_day")]
    pub invoice_day: u8,
    /// Whether tax is due when money comes in, not with the monthly invoice.
    #[serde(default)]
    pub vat_at_payment: bool,
    /// How many days a registrar has to pay what its balance did not cover.
    #[serde(default = "default_payment_days")]
    pub payment_days: u8,
    /// The currency in which the seller declares its tax. Invoices in other currencies also state the tax in this one.
    #[serde(default)]
    pub currency: Option<String>,
    /// Where registrars pay, at most one for each currency. If this is left out, the accounts stay as they are.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bank_accounts: Option<Vec<BankAccountView>>,
    /// The details as you read them before your edit. If they have changed since, the request fails with `superseded`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub based_on: Option<Map<String, Value>>,
}

/// A bank account of the seller.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct BankAccountView {
    /// The currency of the invoices that name it, such as `EUR`.
    pub currency: String,
    /// An IBAN, or a national account number. Spaces and the label `IBAN` don't count.
    pub number: String,
    /// The bank's BIC (SWIFT code).
    #[serde(default)]
    pub bic: Option<String>,
    /// The bank's name, with a routing number or branch where payers need one.
    #[serde(default)]
    pub bank: Option<String>,
}

impl From<billing::BankAccount> for BankAccountView {
    fn from(billing::BankAccount { currency, number, bic, bank }: billing::BankAccount) -> BankAccountView {
        BankAccountView { currency: currency.to_string(), number, bic, bank }
    }
}

impl BankAccountView {
    /// `stored` are the seller's accounts so far. Their numbers stay valid, so that other details can still be changed.
    fn parse(self, stored: &[billing::BankAccount]) -> Result<billing::BankAccount, ApiError> {
        let account = billing::BankAccount {
            currency: parse_currency(&self.currency.replace(char::is_whitespace, ""))?,
            number: billing::BankAccount::normalize_number(&self.number),
            bic: self.bic.as_deref().map(billing::BankAccount::normalize_bic),
            bank: self.bank,
        };
        if stored.iter().any(|old| old.number == account.number) {
            return Ok(account);
        }

        // One in 97 IBANs with other text behind them has the right check digits.
        if let Some(length) = finance::iban_length(&account.number)
            && account.is_iban()
            && account.number.len() != length
        {
            let message =
                format!("{:?} is no IBAN: those of its country have {length} characters", self.number);
            return Err(ApiError::bad_request("bank_account", message));
        }
        if account.is_garbled_iban() {
            let message = format!(
                "{:?} looks like an IBAN, but doesn't begin with a country code and two check digits; enter only the \
                 IBAN or the account number",
                self.number
            );
            return Err(ApiError::bad_request("bank_account", message));
        }
        Ok(account)
    }
}

impl Default for SetSeller {
    fn default() -> SetSeller {
        SetSeller {
            name: String::new(),
            street: Vec::new(),
            postal_code: None,
            city: String::new(),
            country: String::new(),
            vat_id: None,
            company_id: None,
            rates: Vec::new(),
            alone: Vec::new(),
            invoice_day: default_invoice_day(),
            vat_at_payment: false,
            payment_days: default_payment_days(),
            currency: None,
            bank_accounts: None,
            based_on: None,
        }
    }
}

impl Mutation for SetSeller {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let view = context.view().await?;
        if let Some(read) = self.based_on {
            let read: SetSeller = serde_json::from_value(Value::Object(read)).map_err(|error| {
                ApiError::bad_request(
                    "based_on",
                    format!("based_on must have the details as you read them: {error}"),
                )
            })?;
            if read != SetSeller::load(&view)?.unwrap_or_default() {
                return Err(superseded());
            }
        }

        let stored = view.get(&SELLER, &0)?.map(|old| old.bank_accounts).unwrap_or_default();
        let bank_accounts = match self.bank_accounts {
            Some(accounts) => accounts.into_iter().map(|it| it.parse(&stored)).collect::<Result<_, _>>()?,
            None => stored,
        };

        let rate = |(from, percent): (DateTime, String)| {
            // A rate has two decimals, so it is parsed like an amount in euros.
            let hundredths = Decimal::parse(&percent).and_then(|n| n.units_of(Currency::parse("EUR")?));
            let rate = hundredths.and_then(|n| u16::try_from(n).ok());
            let form = || {
                ApiError::bad_request("rates", format!("{percent:?} is not a rate; write it as 21 or 8.1"))
            };
            Ok::<_, ApiError>((from.0, rate.ok_or_else(form)?))
        };
        let alone =
            self.alone.iter().map(|text| parse_amount(text).map(|money| (money.currency, money.units)));

        let seller = billing::Seller {
            name: self.name,
            address: PostalAddress {
                street: self.street,
                city: self.city,
                state: None,
                postal_code: self.postal_code,
                country: self.country.to_ascii_uppercase(),
            },
            vat_id: self.vat_id,
            company_id: self.company_id,
            rates: self.rates.into_iter().map(rate).collect::<Result<_, _>>()?,
            approval_threshold: Amounts(alone.collect::<Result<_, _>>()?),
            invoice_day: self.invoice_day,
            vat_at: if self.vat_at_payment { VatAt::Payment } else { VatAt::Invoice },
            payment_days: self.payment_days,
            currency: self.currency.as_deref().map(parse_currency).transpose()?,
            bank_accounts,
        };
        Prepared::based_on(&view, Command::SellerSet(Box::new(billing::SellerSet { seller })))
    }
}

fn default_invoice_day() -> u8 {
    2
}

fn default_payment_days() -> u8 {
    14
}
