//! Parses the query of `/servingz`. A fuzz target includes this file, so it uses nothing else of the crate.

use std::time::Duration;

#[derive(Clone, Copy, Debug, Default)]
pub struct ServingQuery {
    pub max_age: Option<Duration>,
    pub allows_degraded: bool,
}

impl ServingQuery {
    /// `None` for an unknown parameter: a misspelt limit must not pass for none.
    pub fn parse(text: &str) -> Option<ServingQuery> {
        let mut query = ServingQuery::default();
        for parameter in text.split('&').filter(|parameter| !parameter.is_empty()) {
            match parameter.split_once('=')? {
                ("max_age", seconds) => query.max_age = Some(Duration::from_secs(seconds.parse().ok()?)),
                ("degraded", "allow") => query.allows_degraded = true,
                _ => return None,
            }
        }
        Some(query)
    }
}
