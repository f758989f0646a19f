//! The request that led to a review. If the review is outdated, the same handler builds a new one from it.
//!
//! The old command can't serve for that, because it may carry stored values that the user never touched.

use super::bulk_preview::BULK_BYTES_MAX;
use crate::{
    components::{Alert, Field, Page, Severity},
    forms::{field_errors, file_upload},
    page_error::PageError,
    page_response::PageResponse,
    request_context::{Params, RequestContext},
    routes::{self, Method, Route},
};
use serde::{Deserialize, Serialize};
use storage::View;

/// A confirmation has a size limit, and also carries its commands.
const FORM_BYTES_MAX: usize = BULK_BYTES_MAX / 16;

/// A request as it was sent, before its handler dropped the untouched fields.
#[derive(Clone, Serialize, Deserialize)]
pub struct OriginalRequest {
    method: Method,
    route: String,
    url: String,
    path: Params,
    query: Params,
    form: Params,
}

impl OriginalRequest {
    /// `None`: the form is too large to keep, or has a file or a list of authInfo codes.
    pub fn new(ctx: &RequestContext, route: &Route) -> Option<OriginalRequest> {
        let form = &ctx.form;
        let has_file =
            form.0.iter().any(|(name, value)| !value.is_empty() && file_upload::is_file(form, name));
        let bytes: usize = form.0.iter().map(|(name, value)| name.len() + value.len() + 2).sum();
        if bytes > FORM_BYTES_MAX || has_file || form.has(Field::SECRET_LIST) {
            return None;
        }
        Some(OriginalRequest {
            method: route.method,
            route: route.path.into(),
            url: ctx.url.clone(),
            path: ctx.path.clone(),
            query: ctx.query.clone(),
            form: form.clone(),
        })
    }

    /// What the request gives on `view`: a new review, a conflict, or its form with an error. `None`: it no longer
    /// leads to a page.
    ///
    /// # Errors
    /// Those of the route, such as a permission that the user has lost.
    pub async fn repeat(&self, ctx: &RequestContext, view: View) -> Result<Option<Page>, PageError> {
        let route = routes::all().iter().find(|it| it.method == self.method && it.path == self.route);
        let Some(route) = route else { return Ok(None) };
        let OriginalRequest { url, path, query, form, .. } = self.clone();
        let original_request = Some(Box::new(self.clone()));
        let ctx = RequestContext { view, url, path, query, form, original_request, ..ctx.clone() };
        route.access.check(&ctx)?;

        let mut page = match (route.handler)(ctx.clone()).await {
            Ok(PageResponse::Page(page) | PageResponse::InvalidForm(page))
            | Err(PageError::InvalidForm(page)) => *page,
            Ok(_) | Err(PageError::NotFound) => return Ok(None),
            Err(error) => return Err(error),
        };
        field_errors::place(&ctx, &mut page);
        Ok(Some(page.alert(Alert::new(Severity::Warn, ctx.t("plan-stale")))))
    }
}
