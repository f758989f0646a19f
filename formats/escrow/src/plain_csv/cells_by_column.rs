//! The cells of a row, by the names of their columns.

use crate::{
    AddressRecord, PhoneRecord, RecordError, RecordMeta, RecordTime, SourceDefaults, TransferRecord,
    normalize_keywords, source_report::ObjectDiagnostics,
};
use spreadsheet::{DateOrder, TableRow};

pub(super) struct Cells<'r> {
    pub row: &'r TableRow,
    /// The columns that the file has.
    pub columns: &'r [&'static str],
    /// The column that names the row's object.
    pub key: &'static str,
    pub defaults: &'r SourceDefaults,
    pub at: ObjectDiagnostics<'r>,
    /// How the table writes its dates. The first call reads all of it.
    pub date_order: &'r dyn Fn() -> Option<DateOrder>,
}

impl Cells<'_> {
    pub fn has(&self, column: &str) -> bool {
        self.columns.contains(&column)
    }

    /// `None`: the cell is empty, or there is no such column. Databases write `\N` or `NULL` for nothing.
    pub fn get(&self, column: &str) -> Option<String> {
        self.row.value(column).map(str::to_owned)
    }

    /// A text that can't be empty, so that `NULL` can only be the text itself.
    pub fn text(&self, column: &str) -> Option<String> {
        self.get(column).or_else(|| {
            (self.row.get(column) == "NULL").then(|| {
                self.at.assumed(format!("NULL in the column {column} is text, since it can't be empty"));
                "NULL".to_owned()
            })
        })
    }

    pub fn required(&self, column: &str) -> Result<String, RecordError> {
        self.get(column).ok_or_else(|| RecordError::EmptyColumn(column.into()))
    }

    pub fn time(&self, column: &str) -> Result<Option<RecordTime>, RecordError> {
        let Some(text) = self.row.value(column) else { return Ok(None) };
        let time = RecordTime::from_table(text, self.date_order, self.at);
        time.map(Some).map_err(|error| error.context(column))
    }

    pub fn number(&self, column: &str) -> Result<Option<u32>, RecordError> {
        let Some(text) = self.get(column) else { return Ok(None) };
        let number = spreadsheet::parse_amount(&text, 0).ok().and_then(|number| number.try_into().ok());
        number.map(Some).ok_or_else(|| RecordError::Number { label: format!("{column}:"), text })
    }

    pub fn words(&self, column: &str) -> Vec<String> {
        normalize_keywords::items(self.row.value(column).unwrap_or_default()).map(str::to_owned).collect()
    }

    /// Items that contain spaces.
    pub fn items(&self, column: &str) -> Vec<String> {
        let text = self.get(column).unwrap_or_default();
        let items = text.split(['|', ';', ',', '\n']).map(str::trim).filter(|item| !item.is_empty());
        items.map(str::to_owned).collect()
    }

    pub fn phone(&self, column: &str, extension: &str) -> Result<Option<PhoneRecord>, RecordError> {
        match (self.get(column), self.get(extension)) {
            (None, Some(_)) => {
                Err(RecordError::DependsOnEmptyColumn { given: extension.into(), empty: column.into() })
            }
            (number, extension) => Ok(number.map(|number| PhoneRecord { number, extension })),
        }
    }

    /// `prefix` is `int_`, `loc_` or nothing.
    pub fn address(&self, prefix: &str) -> Option<AddressRecord> {
        let get = |column: &str| self.get(&[prefix, column].concat());
        let street: Vec<String> = ["street1", "street2", "street3"].into_iter().filter_map(get).collect();
        let state = get("state");
        let postal_code = get("postal_code");
        let country = get("country");
        if street.is_empty()
            && [&get("city"), &state, &postal_code, &country].iter().all(|part| part.is_none())
        {
            return None;
        }
        let city = self.text(&[prefix, "city"].concat()).unwrap_or_default();
        Some(AddressRecord { street, city, state, postal_code, country: country.unwrap_or_default() })
    }

    fn registrar(&self) -> Result<String, RecordError> {
        let registrar = self.defaults.registrar_or(self.row.value("registrar"), self.at);
        registrar.ok_or_else(|| RecordError::EmptyColumn("registrar".into()))
    }

    pub fn meta(&self) -> Result<RecordMeta, RecordError> {
        let mut meta = RecordMeta {
            roid: self.get("roid"),
            registrar: self.registrar()?,
            creator: self.get("creator"),
            created: self.time("created")?,
            updater: self.get("updater"),
            updated: self.time("updated")?,
            transferred: self.time("transferred")?,
            transfer: self.transfer()?,
            ..RecordMeta::default()
        };
        let statuses = |column| normalize_keywords::statuses(self.row.value(column).unwrap_or_default());
        for word in statuses("statuses") {
            meta.add_status(&word, "");
        }
        meta.computed.extend(statuses("computed_statuses"));
        meta.computed.dedup();
        Ok(meta)
    }

    fn transfer(&self) -> Result<Option<TransferRecord>, RecordError> {
        let Some(status) = self.get("transfer_status") else {
            let is_given =
                |column: &&&str| column.starts_with("transfer_") && self.row.value(column).is_some();
            return match self.columns.iter().find(is_given) {
                Some(column) => Err(RecordError::DependsOnEmptyColumn {
                    given: (*column).into(),
                    empty: "transfer_status".into(),
                }),
                None => Ok(None),
            };
        };
        let needs = |column: &str| self.time(column)?.ok_or_else(|| RecordError::EmptyColumn(column.into()));
        Ok(Some(TransferRecord {
            status: normalize_keywords::transfer_status(&status),
            gaining: self.required("transfer_to")?,
            requested: needs("transfer_requested")?,
            acting: self.required("transfer_answer_by")?,
            action: needs("transfer_answer_at")?,
            expiry: self.time("transfer_expiry")?,
        }))
    }
}
