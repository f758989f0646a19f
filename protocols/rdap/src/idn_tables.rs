//! Publishes the IDN tables of a TLD: `/idn/TLD/` lists them, and `/idn/TLD/FILE` is the file as it was uploaded.

use std::fmt::Write;

use registry::{DomainName, idn, tld};
use storage::{StorageError, View};

use crate::response::RdapResponse;

/// `file` is empty for the list. `None` if there is no such table.
pub(crate) fn respond(
    db: &View,
    base_url: &str,
    name: &DomainName,
    file: &str,
) -> Result<Option<RdapResponse>, StorageError> {
    let Some(tld) = tld::by_name(db, name)? else { return Ok(None) };
    let tables = idn::published_tables(db, &tld)?;
    if let Some(table) = tables.iter().find(|table| *table.file == *file) {
        return Ok(idn::source(db, table)?.map(|source| RdapResponse::complete(table.media_type(), source)));
    }

    if tables.is_empty() || !file.is_empty() {
        return Ok(None);
    }

    let mut text = format!("IDN tables of .{name}\n\n");
    for table in &tables {
        let _ = writeln!(
            text,
            "{}, version {}: {base_url}idn/{name}/{}",
            table.tag(),
            table.version(),
            table.file
        );
    }
    let _ = writeln!(text, "\n{}", idn::policy_statement(&tld.policy));
    Ok(Some(RdapResponse::complete("text/plain; charset=utf-8", text)))
}
