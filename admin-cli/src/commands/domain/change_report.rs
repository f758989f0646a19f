//! What the `domain` commands print after a change.

use super::with_lifecycle;
use crate::output::{
    columns::KeyValues,
    result::{CliError, CommandOutput},
};
use operations::DomainChanged;

/// Reports what was done, and the domain's present state.
pub fn render_change(name: &str, what: &str, changed: &DomainChanged) -> Result<CommandOutput, CliError> {
    let head = format!("{} is {what} (svTRID {})", registry::view::both_forms(name), changed.svtrid);
    let Some(domain) = &changed.domain else {
        let dns = changed.purged.as_ref().map(|state| format!(" It is {}.", state.describe_dns()));
        return CommandOutput::new(changed, format!("{head}\nThe name is free.{}", dns.unwrap_or_default()));
    };
    CommandOutput::new(changed, format!("{head}\n{}", with_lifecycle(KeyValues::default(), domain).text()))
}
