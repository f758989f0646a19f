//! What the lists of hosts and contacts share: the size of a page, and whose objects it has.

use crate::{ApiError, Context};
use registry::{RegistrarId, registrar};
use storage::View;

/// How many hosts or contacts a page has by default.
pub const OBJECTS_LISTED_DEFAULT: usize = 100;
const PAGE_MAX: usize = 1000;

pub(crate) fn page_size(most: Option<usize>) -> usize {
    most.unwrap_or(OBJECTS_LISTED_DEFAULT).clamp(1, PAGE_MAX)
}

/// Whose objects are listed. A registrar's user gets only that registrar's.
pub(crate) fn sponsor(
    context: &Context,
    view: &View,
    named: Option<&str>,
) -> Result<Option<RegistrarId>, ApiError> {
    match (context.actor().registrar(), named) {
        (None, Some(_)) => Ok(Some(registrar::acting_for(view, context.actor(), named)?)),
        (own, _) => Ok(own),
    }
}
