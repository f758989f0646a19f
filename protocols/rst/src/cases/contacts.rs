//! epp-07 to epp-10: creates, updates and deletes contacts, and checks that other registrars have no access.

use crate::{
    cases::consistency::statuses,
    csv_test_data::{Cells, TestDataTable},
    harness::{Expected, Harness, TestRegistrar, expect_values},
    input_parameters::CONTACT_ELEMENTS,
    report::{Failure, TestResult},
};
use epp_client::{
    EppResponse,
    command_xml::{elements, object},
};

/// Columns that belong in `<postalInfo>`: the name of column and element, and the name in ICANN's errors.
const POSTAL: [(&str, &str); 6] =
    [("name", "NAME"), ("org", "ORG"), ("city", "CITY"), ("sp", "SP"), ("pc", "PC"), ("cc", "CC")];
/// The other columns.
const DIRECT: [(&str, &str); 4] = [("id", "ID"), ("voice", "VOICE"), ("fax", "FAX"), ("email", "EMAIL")];

/// Writes what a row changes in a contact.
type ChangeFn = fn(&Harness<'_>, &Cells) -> String;

impl Harness<'_> {
    fn accepts_element(&self, element: &str) -> bool {
        self.inputs.contact_elements.contains(element)
    }

    /// Returns why a row is skipped: it tests an element that this registry does not accept.
    fn skip_unsupported(&self) -> impl Fn(&Cells) -> Option<String> + use<> {
        let elements = [("ORG", "org"), ("STREET", "street"), ("VOICE", "voice"), ("FAX", "fax")];
        let untaken: Vec<_> =
            elements.into_iter().filter(|(_, element)| !self.accepts_element(element)).collect();
        move |cells| {
            let about = untaken.iter().find(|(end, _)| cells.get("errorCode").ends_with(end));
            about.map(|(_, element)| format!("this registry does not take <{element}>"))
        }
    }

    /// Writes the `<contact:postalInfo>` of a row.
    fn postal(&self, cells: &Cells) -> String {
        let taken = |element: &str, columns: &[&str]| {
            let values = columns.iter().map(|column| cells.get(column));
            if self.accepts_element(element) { elements(element, values) } else { String::new() }
        };
        format!(
            "<postalInfo type=\"{}\">{}{}<addr>{}{}{}{}{}</addr></postalInfo>",
            self.postal_type(cells),
            elements("name", [cells.get("name")]),
            taken("org", &["org"]),
            taken("street", &["street1", "street2", "street3"]),
            elements("city", [cells.get("city")]),
            taken("sp", &["sp"]),
            taken("pc", &["pc"]),
            elements("cc", [cells.get("cc")]),
        )
    }

    /// Returns the type of a row, or one that the registry accepts if the random type is not.
    fn postal_type<'c>(&'c self, cells: &'c Cells) -> &'c str {
        let drawn = cells.get("postalInfoType");
        let types = &self.inputs.postal_types;
        let is_taken = types.is_empty() || types.iter().any(|known| known == drawn);
        if is_taken || !["int", "loc"].contains(&drawn) { drawn } else { &types[0] }
    }

    /// Writes `<contact:voice>`, `<contact:fax>` and `<contact:email>` of a row.
    fn lines(&self, cells: &Cells) -> String {
        let phone = |element: &str| {
            let extension = format!(" x=\"{}\"", cells.get(&format!("{element}Ext")));
            let extension =
                if self.accepts_element(&format!("{element}:ext")) { extension } else { String::new() };
            let number = cells.get(element);
            if self.accepts_element(element) {
                format!("<{element}{extension}>{number}</{element}>")
            } else {
                String::new()
            }
        };
        [phone("voice"), phone("fax"), elements("email", [cells.get("email")])].concat()
    }

    /// Checks that a response has every value of a row.
    fn expect_contact(&self, response: &EppResponse, cells: &Cells, command: &str) -> TestResult {
        let error =
            |element: &str| format!("EPP_CONTACT_{command}_INFO_RESPONSE_MISSING_OR_INCORRECT_{element}");
        let data = response.root.first("infData").unwrap_or(&response.root);
        let is_sent = |element: &str| {
            let optional = CONTACT_ELEMENTS.contains(&element);
            !cells.get(element).is_empty() && (!optional || self.accepts_element(element))
        };

        for (element, word) in DIRECT.into_iter().filter(|(element, _)| is_sent(element)) {
            expect_values(&error(word), element, &data.texts(element), &[cells.get(element)])?;
        }

        if !cells.get("postalInfoType").is_empty() {
            // The contact may also have postal data of the other type.
            let kind = self.postal_type(cells);
            let all = data.all("postalInfo");
            let Some(postal) = all.iter().find(|postal| postal.attribute("type") == Some(kind)) else {
                return expect_values(
                    &error("POSTALINFO_TYPE"),
                    "type",
                    &data.attributes("postalInfo", "type"),
                    &[kind],
                );
            };
            for (element, word) in POSTAL.into_iter().filter(|(element, _)| is_sent(element)) {
                expect_values(&error(word), element, &postal.texts(element), &[cells.get(element)])?;
            }
            if self.accepts_element("street") {
                let mut lines = postal.texts("street");
                lines.retain(|line| !line.is_empty());
                expect_values(&error("STREET"), "street", &lines, &[cells.get("street1")])?;
            }
        }

        for (phone, word) in [("voice", "VOICE_EXT"), ("fax", "FAX_EXT")] {
            let sent = cells.get(&format!("{phone}Ext"));
            if !sent.is_empty() && self.accepts_element(&format!("{phone}:ext")) {
                expect_values(&error(word), phone, &data.attributes(phone, "x"), &[sent])?;
            }
        }

        Ok(())
    }

    /// Returns a registrar that can use contacts. If there is none, the case is skipped.
    fn contact_case(&mut self) -> Option<TestRegistrar> {
        let client = self.thick();
        if client.is_none() {
            self.skip("all", "this registry has no contacts");
        }
        client
    }
}

pub fn create(harness: &mut Harness<'_>) -> TestResult {
    let Some(client) = harness.contact_case() else { return Ok(()) };
    let test_table = TestDataTable::parse(include_str!("../../data/epp-07-data.csv"));
    let skip = harness.skip_unsupported();
    harness.rows(&test_table, &[], skip, |harness, cells| {
        let authinfo = harness.authinfo();
        let content = [
            elements("id", [cells.get("id")]),
            harness.postal(cells),
            harness.lines(cells),
            format!("<authInfo>{}</authInfo>", elements("pw", [&*authinfo])),
        ];
        if harness.run_row_command(client, cells, &object("create", "contact", &content.concat()))?.is_some()
        {
            let info = harness.info(client, "contact", cells.get("id"))?;
            harness.expect_contact(&info, cells, "CREATE")?;
        }
        Ok(())
    });
    Ok(())
}

pub fn access(harness: &mut Harness<'_>) -> TestResult {
    let Some(client) = harness.contact_case() else { return Ok(()) };
    let id = elements("id", [&*harness.contact(client)?]);
    harness.row("info by the other registrar", |harness| {
        harness.refused(
            client.other(),
            "EPP_CONTACT_INFO_RESPONSE_NOT_REJECTED",
            &object("info", "contact", &id),
        )
    });
    harness.row("update by the other registrar", |harness| {
        let update = object("update", "contact", &format!("{id}<chg><email>other@one.example</email></chg>"));
        harness.refused(client.other(), "EPP_CONTACT_UPDATE_RESPONSE_NOT_REJECTED", &update)
    });
    Ok(())
}

pub fn update(harness: &mut Harness<'_>) -> TestResult {
    let Some(client) = harness.contact_case() else { return Ok(()) };
    let contact = harness.contact(client)?;
    let id = elements("id", [&*contact]);
    let sheets: [(&str, ChangeFn); 2] = [
        (include_str!("../../data/epp-09-postalinfo-data.csv"), |harness, cells| harness.postal(cells)),
        (include_str!("../../data/epp-09-other-data.csv"), |harness, cells| harness.lines(cells)),
    ];
    for (text, part) in sheets {
        let skip = harness.skip_unsupported();
        harness.rows(&TestDataTable::parse(text), &[], skip, |harness, cells| {
            let update = format!("{id}<chg>{}</chg>", part(harness, cells));
            if harness.run_row_command(client, cells, &object("update", "contact", &update))?.is_some() {
                let info = harness.info(client, "contact", &contact)?;
                harness.expect_contact(&info, cells, "UPDATE")?;
            }
            Ok(())
        });
    }
    let test_table = TestDataTable::parse(include_str!("../../data/epp-09-status-data.csv"));
    let error = "EPP_CONTACT_UPDATE_INFO_RESPONSE_MISSING_OR_INCORRECT_STATUS";
    statuses(harness, &test_table, client, "contact", &contact, error);
    Ok(())
}

pub fn delete(harness: &mut Harness<'_>) -> TestResult {
    let Some(client) = harness.contact_case() else { return Ok(()) };
    let id = elements("id", [&*harness.contact(client)?]);
    harness.row("delete, then info", |harness| {
        let error = "EPP_CONTACT_DELETE_RESPONSE_NOT_1000_OR_1001";
        let deleted = harness.accepted(client, error, &object("delete", "contact", &id))?;
        expect_deleted(
            harness,
            client,
            deleted.code,
            "EPP_CONTACT_DELETE_OBJECT_STILL_EXISTS",
            &object("info", "contact", &id),
        )
    });
    Ok(())
}

/// Checks that a deleted object is not found any more. With result 1001 the deletion is only pending, so there is
/// nothing to check.
pub fn expect_deleted(
    harness: &mut Harness<'_>,
    client: TestRegistrar,
    deleted: u16,
    error: &str,
    info: &str,
) -> Result<(), Failure> {
    if deleted == 1001 {
        return Ok(());
    }
    harness.expect(client, Expected::Codes(&[2303]), error, info).map(drop)
}
