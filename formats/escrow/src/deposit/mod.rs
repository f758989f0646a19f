//! Escrow deposits: RFC 8909 defines the container, RFC 9022 the objects in two models. In the XML model, everything is
//! in one file. In the CSV model, the XML file describes CSV files beside it.

mod csv_definition;
mod csv_join_child_rows;
mod csv_row;
mod csv_writer;
mod header;
mod parse_csv_objects;
mod parse_xml_objects;
mod read;
mod verify;
mod xml_element;
mod xml_reader;
mod xml_writer;

use crate::source_report::ObjectDiagnostics;
pub(crate) use csv_writer::CsvDepositWriter;
pub use header::{DepositHeader, DepositName, IdnTableRecord};
pub(crate) use read::Deposit;
pub use verify::{
    DepositDataModel, DepositExpectations, DepositFinding, DepositInput, DepositVerdict, verify_deposit,
};
pub(crate) use xml_writer::XmlDepositWriter;

/// The namespaces of the RFCs begin like this.
const URN: &str = "urn:ietf:params:xml:ns:";

const KEY_BESIDE_DS: &str = "the public key beside a DS record";
const UNREADABLE_DNSSEC: &str = "a DS record or key that can't be read";

/// The fields of `contactDisclose` and the elements that they stand for.
const DISCLOSED: [(&str, &str); 9] = [
    ("csvContact:fDiscloseNameLoc", "name_loc"),
    ("csvContact:fDiscloseNameInt", "name_int"),
    ("csvContact:fDiscloseOrgLoc", "org_loc"),
    ("csvContact:fDiscloseOrgInt", "org_int"),
    ("csvContact:fDiscloseAddrLoc", "addr_loc"),
    ("csvContact:fDiscloseAddrInt", "addr_int"),
    ("csvContact:fDiscloseVoice", "voice"),
    ("csvContact:fDiscloseFax", "fax"),
    ("csvContact:fDiscloseEmail", "email"),
];

/// Reports an IP version that is not that of its address. The address decides.
fn check_ip_version(version: &str, address: &str, at: ObjectDiagnostics<'_>) {
    if !version.trim().eq_ignore_ascii_case(xml_writer::ip_version(address)) {
        at.ignored("an IP version that contradicts its address");
    }
}
