//! The cells of a row, by the names of their columns.

use crate::{Address, Past, Phone, Time, Transfer};
use csv::StringRecord;
use std::str::FromStr;

pub(super) struct Cells<'r> {
    header: &'r [String],
    record: &'r StringRecord,
}

impl<'r> Cells<'r> {
    pub fn new(header: &'r [String], record: &'r StringRecord) -> Cells<'r> {
        Cells { header, record }
    }

    /// `None`: the cell is empty, or there is no such column. Databases write `\N` or `NULL` for nothing.
    pub fn get(&self, column: &str) -> Option<String> {
        let place = self.header.iter().position(|name| name == column)?;
        let value = self.record.get(place)?.trim();
        (!matches!(value, "" | "\\N" | "NULL")).then(|| value.to_owned())
    }

    pub fn needed(&self, column: &str) -> Result<String, String> {
        self.get(column).ok_or_else(|| format!("the column {column} is empty"))
    }

    pub fn time(&self, column: &str) -> Result<Option<Time>, String> {
        let Some(text) = self.get(column) else { return Ok(None) };
        let bad = || format!("{column}: {text:?} is not an instant such as 2026-01-31 12:00:00 (UTC)");
        Time::parse(&text).map(Some).ok_or_else(bad)
    }

    pub fn number<T: FromStr>(&self, column: &str) -> Result<Option<T>, String> {
        let Some(text) = self.get(column) else { return Ok(None) };
        text.parse().map(Some).map_err(|_| format!("{column}: {text:?} is not a number in the allowed range"))
    }

    /// Words with spaces or commas between them.
    pub fn words(&self, column: &str) -> Vec<String> {
        let text = self.get(column).unwrap_or_default();
        text.split([' ', ',']).filter(|word| !word.is_empty()).map(str::to_owned).collect()
    }

    /// Items with bars between them.
    pub fn items<T>(
        &self,
        column: &str,
        form: &str,
        read: impl Fn(&str) -> Option<T>,
    ) -> Result<Vec<T>, String> {
        let text = self.get(column).unwrap_or_default();
        let items = text.split('|').map(str::trim).filter(|item| !item.is_empty());
        let item = |item| read(item).ok_or_else(|| format!("{column}: {item:?} is not of the form {form}"));
        items.map(item).collect()
    }

    pub fn phone(&self, number: &str, extension: &str) -> Option<Phone> {
        Some(Phone { number: self.get(number)?, extension: self.get(extension) })
    }

    /// `prefix` is `int_`, `loc_` or nothing.
    pub fn address(&self, prefix: &str) -> Option<Address> {
        let get = |column: &str| self.get(&format!("{prefix}{column}"));
        let street: Vec<String> = ["street1", "street2", "street3"].into_iter().filter_map(get).collect();
        let (city, country) = (get("city"), get("country"));
        if city.is_none() && country.is_none() && street.is_empty() {
            return None;
        }
        Some(Address {
            street,
            city: city.unwrap_or_default(),
            state: get("state"),
            postal_code: get("postal_code"),
            country: country.unwrap_or_default(),
        })
    }

    pub fn past(&self) -> Result<Past, String> {
        let mut past = Past {
            roid: self.get("roid"),
            registrar: self.needed("registrar")?,
            creator: self.get("creator"),
            created: self.time("created")?,
            updater: self.get("updater"),
            updated: self.time("updated")?,
            transferred: self.time("transferred")?,
            transfer: self.transfer()?,
            ..Past::default()
        };
        for word in self.words("statuses") {
            past.add_status(&word, "");
        }
        past.computed.extend(self.words("computed_statuses"));
        past.computed.dedup();
        Ok(past)
    }

    fn transfer(&self) -> Result<Option<Transfer>, String> {
        let Some(status) = self.get("transfer_status") else { return Ok(None) };
        let needs = |column: &str| self.time(column)?.ok_or_else(|| format!("the column {column} is empty"));
        Ok(Some(Transfer {
            status,
            gaining: self.needed("transfer_to")?,
            requested: needs("transfer_requested")?,
            acting: self.needed("transfer_answer_by")?,
            action: needs("transfer_answer_at")?,
            expiry: self.time("transfer_expiry")?,
        }))
    }
}
