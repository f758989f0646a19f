//! Reads which price class each name gets, for the form of reserved names.

use super::price_rows;
use crate::{components::Line, forms::pasted_names, request_context::RequestContext};
use decoding::Encoding;
use operations::tld::label_list_columns::{self, normalize_label};
use registry::{
    billing::STANDARD,
    tld::Policy,
    types::idn::{pasted_name, unicode_name},
};
use spreadsheet::{TableNotice, TableReader, TableSource, UPLOADED_WORKBOOK_BYTES_MAX, same_word};
use std::collections::BTreeMap;

/// The titles that leave no doubt. A list of reserved names can have a column "category" too.
const CLASS_TITLES: [&str; 4] = ["class", "price class", "premium class", "tier"];

pub struct PremiumName {
    pub name: String,
    pub class: String,
}

#[derive(Default)]
pub struct PremiumList {
    pub names: Vec<PremiumName>,
    pub notices: Vec<TableNotice>,
}

impl PremiumList {
    /// Adds the rows of a table whose header has a column for the class. Returns whether it is such a table.
    pub fn add_table(
        &mut self,
        ctx: &RequestContext,
        bytes: &[u8],
        encoding: Option<Encoding>,
    ) -> Result<bool, Line> {
        let layout =
            label_list_columns::premium().encoding(encoding).workbook_limit(UPLOADED_WORKBOOK_BYTES_MAX);
        // The reader of plain lists reports what is wrong with any other file.
        let Ok(mut reader) = TableReader::new(TableSource::bytes(bytes), &layout) else { return Ok(false) };
        let is_class_title = |title: &String| CLASS_TITLES.iter().any(|known| same_word(known, title));
        if !reader.header().iter().any(is_class_title) {
            return Ok(false);
        }

        for row in reader.by_ref() {
            let row = row.map_err(|error| pasted_names::message(ctx, &error.into()))?;
            self.names.push(PremiumName { name: row.get("label").into(), class: row.get("class").into() });
        }
        self.notices.extend(reader.notices());
        Ok(true)
    }

    /// The class of each label, spelled as in the policy. `None`: `standard`.
    pub fn classes(
        &self,
        ctx: &RequestContext,
        tld: &str,
        policy: &Policy,
    ) -> Result<BTreeMap<String, Option<Box<str>>>, Line> {
        let mut found = BTreeMap::new();
        for PremiumName { name, class } in &self.names {
            let label = normalize_label(&pasted_name(name), tld);
            let error = |id: &str| {
                let args = [
                    ("name", unicode_name(&format!("{label}.{tld}")).into_owned().into()),
                    ("class", class.clone().into()),
                    ("all", Vec::from_iter(price_rows::classes(policy)).join(", ").into()),
                ];
                Line::from(ctx.t_args(id, &args))
            };
            if class.is_empty() {
                return Err(error("premium-class-missing"));
            }

            let known =
                price_rows::find_class(policy, class).ok_or_else(|| error("premium-class-unknown"))?;
            let premium: Option<Box<str>> = if known == STANDARD { None } else { Some(known.into()) };
            if found.get(&label).is_some_and(|earlier| *earlier != premium) {
                return Err(error("premium-two-classes"));
            }
            found.insert(label, premium);
        }
        Ok(found)
    }
}
