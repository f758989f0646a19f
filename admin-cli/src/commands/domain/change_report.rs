//! What the `domain` commands print after a change.

use super::with_lifecycle;
use crate::output::{
    columns::KeyValues,
    result::{CliError, CommandOutput},
};
use operations::domain::DomainChanged;

/// Reports what was done, and the domain's present state.
pub fn render_change(name: &str, what: &str, changed: &DomainChanged) -> Result<CommandOutput, CliError> {
    let head = format!("{} is {what} (svTRID {})", registry::types::idn::both_forms(name), changed.svtrid);
    let state = match &changed.domain {
        Some(domain) => with_lifecycle(KeyValues::default(), domain).text(),
        None => {
            let dns = changed.purged.as_ref().map(|state| format!(" It is {}.", state.describe_dns()));
            format!("The name is free.{}", dns.unwrap_or_default())
        }
    };
    let output = CommandOutput::new(changed, format!("{head}\n{state}"))?.or_unchanged(changed.unchanged);
    Ok(output.with_lines(&changed.charges).with_warnings(&changed.warnings))
}
