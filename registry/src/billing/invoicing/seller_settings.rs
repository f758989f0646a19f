//! The seller: the registry's details on invoices, its tax rates, when it invoices, and the approval threshold of
//! manual entries.

use super::{parties_of_payment::keep_former_seller, vat_number_syntax};
use crate::{
    Feature,
    billing::{BankAccount, Currency, ledger::payment::invalid, payments::bank_account},
    engine::{
        event::Event,
        outcome::Reply,
        refusal::RuleError,
        rule::{Rule, RuleContext},
        tables::SELLER,
    },
    registrar::{PostalAddress, is_address, is_text},
    tld::Amounts,
    types::time::{Month, Timestamp},
};
use serde::{Deserialize, Serialize};
use storage::{Read, Record};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Seller {
    pub name: String,
    pub address: PostalAddress,
    /// With the country prefix.
    pub vat_id: Option<String>,
    /// Its number in the company register (EN 16931, BT-30).
    pub company_id: Option<String>,
    /// Tax rates in hundredths of a percent, each with the instant from which it applies. 0: it charges no VAT.
    pub rates: Vec<(Timestamp, u16)>,
    /// Manual entries above these sums need four-eyes approval. In a currency without a sum, all of them do.
    pub approval_threshold: Amounts,
    /// The day on which the months before are closed; 0: months are closed manually.
    pub invoice_day: u8,
    pub vat_at: VatAt,
    /// How many days a registrar has to pay what its balance did not cover.
    pub payment_days: u8,
    /// The currency of its tax returns. Invoices in other currencies also state their tax in this one (VAT directive,
    /// article 230). `None`: they don't.
    pub currency: Option<Currency>,
    /// Where registrars pay, at most one for each currency.
    #[serde(with = "storage::Since::<3>")]
    pub bank_accounts: Vec<BankAccount>,
}

impl Record for Seller {}

/// When a registrar owes tax. The order is replicated: append only.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum VatAt {
    /// With the monthly invoice.
    #[default]
    Invoice,
    /// With each payment, before anything is bought.
    Payment,
}

/// The last day that every month has.
const DAY_MAX: u8 = 28;

impl Seller {
    /// In hundredths of a percent. `None`: no rate has begun.
    pub fn rate(&self, at: Timestamp) -> Option<u16> {
        let begun = self.rates.iter().filter(|(from, _)| *from <= at);
        begun.max_by_key(|(from, _)| *from).map(|(_, rate)| *rate)
    }

    pub fn bank_account(&self, currency: Currency) -> Option<&BankAccount> {
        self.bank_accounts.iter().find(|account| account.currency == currency)
    }

    pub(super) fn highest_rate(&self, month: Month) -> Option<u16> {
        let new = self.rates.iter().filter(|(from, _)| Month::of(*from) == month);
        new.map(|(_, rate)| *rate).chain(self.rate(month.start())).max()
    }

    /// Checks the texts that invoices show. They can't be corrected there later.
    fn ensure_printable(&self) -> Result<(), RuleError> {
        let texts = [
            ("name", Some(&self.name)),
            ("vat_id", self.vat_id.as_ref()),
            ("company_id", self.company_id.as_ref()),
        ];
        if let Some((field, _)) = texts.iter().find(|(_, text)| text.is_some_and(|text| !is_text(text))) {
            return Err(invalid(field, "1 to 255 printable characters"));
        }
        if !is_address(&self.address) {
            return Err(invalid("address", "1 to 3 lines of street and a city, in printable characters"));
        }
        Ok(())
    }

    /// Invoices are XML, and never change.
    fn ensure_xml_safe(&self) -> Result<(), RuleError> {
        let address = &self.address;
        let lines =
            address.street.iter().chain([&address.city]).chain(&address.state).chain(&address.postal_code);
        let texts = [("name", &self.name)]
            .into_iter()
            .chain(self.vat_id.iter().map(|text| ("vat_id", text)))
            .chain(self.company_id.iter().map(|text| ("company_id", text)))
            .chain(lines.map(|text| ("address", text)));
        for (field, text) in texts {
            if let Some(c) = text.chars().find(|c| !crate::types::unsafe_chars::is_xml_char(*c)) {
                let reason =
                    format!("an invoice can't contain the character U+{:04X}; remove it", u32::from(c));
                return Err(invalid(field, &reason));
            }
        }
        Ok(())
    }

    /// Whether it has a VAT number that an invoice can show.
    pub(super) fn has_vat_id(&self) -> bool {
        self.vat_id
            .as_deref()
            .is_some_and(|number| vat_number_syntax::is_well_formed(number, &self.address.country))
    }
}

/// Sets the seller. Existing invoices don't change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SellerSet {
    pub seller: Seller,
}

impl Rule for SellerSet {
    fn object(&self) -> String {
        "seller".into()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;

        if self.seller.rates.iter().any(|(_, rate)| *rate > 10_000) {
            return Err(invalid("rates", "100 percent at most"));
        }
        if !crate::types::country_codes::is_country(&self.seller.address.country) {
            return Err(invalid("country", "a code of ISO 3166-1, such as NL"));
        }
        if self.seller.invoice_day > DAY_MAX {
            return Err(invalid("invoice_day", "a day that every month has: 1 to 28, or 0 for none"));
        }

        let old = ctx.get(&SELLER, &0)?;
        keep_former_seller(ctx, old.as_ref())?;
        match &old {
            Some(old) => ctx.replace(&SELLER, &0, old, &self.seller)?,
            None => ctx.insert(&SELLER, &0, &self.seller)?,
        }

        if Feature::SellerTextChecks.is_on(ctx)? {
            self.seller.ensure_printable()?;
        }
        if Feature::SellerHistory.is_on(ctx)? {
            // so an approval notices that somebody else has changed the seller
            ctx.events.extend(old.map(|old| Event::Seller(Box::new(old))));
        }
        if Feature::SellerPaymentChecks.is_on(ctx)? {
            self.seller.ensure_xml_safe()?;
            bank_account::validate_all(&self.seller.bank_accounts)?;
        }

        Ok(Reply::Ok)
    }
}
