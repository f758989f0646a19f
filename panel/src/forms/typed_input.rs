//! Keeps what a user typed, for a review's Back button, during a detour to another form, and across a new sign-in.
//!
//! The browser carries the input in a sealed field, so no node stores it. To restore it, the page with the form is opened
//! as by GET and filled in. Nothing is ever submitted again without the user.

use super::{edit, file_upload, sealed_field};
use crate::{
    components::{Alert, Field, FieldKind, Form, Page, Severity},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    request_context::{Params, RequestContext},
    review::{bulk_preview, confirmation},
    routes::{self, Method, Route, RouteAccess},
};
use axum::{extract::Query, http::Uri};
use percent_encoding::percent_decode_str;
use registry::{DAY_MS, Timestamp};
use serde::{Deserialize, Serialize};

/// The hidden field with the sealed input.
pub const FIELD: &str = "typed";
/// The query parameter with the sealed input of a form that the user has left for another one.
pub const DETOUR: &str = "detour";
const SEAL_KIND: &str = "panel input";
/// The owner of input that came without a session.
const NOBODY: &str = "";
/// The most input that is kept, in bytes. A form has a size limit, and a review also carries its command.
const BACK_BYTES_MAX: usize = 48 << 10;
const SIGN_IN_BYTES_MAX: usize = 180 << 10;
/// A URL must fit into the head of a request.
const DETOUR_BYTES_MAX: usize = 16 << 10;
/// The routes that get a review's ticket instead of typed input.
pub const TICKET_ROUTES: [&str; 4] = ["/apply", "/apply-all", "/prove", "/back"];

#[derive(Serialize, Deserialize)]
struct Submission {
    url: String,
    fields: Vec<(String, String)>,
    /// The page to open if the form is not found.
    fallback: String,
    at: Timestamp,
}

fn path_of(url: &str) -> &str {
    url.split(['?', '#']).next().unwrap_or_default()
}

/// The request's fields, without files and lists of secrets.
fn kept_fields(ctx: &RequestContext) -> Vec<(String, String)> {
    let is_kept = |name: &str| name != Field::SECRET_LIST && !file_upload::is_file(&ctx.form, name);
    ctx.form.0.iter().filter(|(name, _)| is_kept(name)).cloned().collect()
}

fn seal(ctx: &RequestContext, owner: &str, fallback: &str, bytes_max: usize) -> Option<String> {
    let fields = kept_fields(ctx);
    let bytes: usize = fields.iter().map(|(name, value)| name.len() + value.len() + 2).sum();
    if fields.is_empty() || bytes > bytes_max {
        return None;
    }
    let submission =
        Submission { url: ctx.url.clone(), fields, fallback: fallback.into(), at: ctx.state_time() };
    sealed_field::seal(ctx, SEAL_KIND, owner, &submission).ok()
}

fn open(ctx: &RequestContext, owner: &str, sealed: &str) -> Option<Submission> {
    let submission: Submission = sealed_field::open(ctx, SEAL_KIND, owner, sealed)?;
    (ctx.state_time() < submission.at.plus_ms(DAY_MS)).then_some(submission)
}

/// Passes the sealed input of this request on to the next form.
pub fn carried(ctx: &RequestContext) -> Field {
    Field::hidden(FIELD, ctx.form.get(FIELD))
}

/// Makes the Back button of a review return to the form as it was typed.
pub fn keep_for_back(ctx: &RequestContext, page: &mut Page) {
    let Some(current) = &ctx.current_user else { return };
    for form in page.forms_mut().into_iter().filter(|form| form.is_confirmation) {
        let Some(back) = &mut form.back else { continue };
        let sealed = match TICKET_ROUTES.contains(&path_of(&ctx.url)) {
            true => ctx.form.non_empty(FIELD),
            false if form.action == "/apply-all" => {
                seal(ctx, &current.user.name, &back.href, bulk_preview::BULK_BYTES_MAX / 8)
            }
            false => seal(ctx, &current.user.name, &back.href, BACK_BYTES_MAX),
        };
        if let Some(sealed) = sealed {
            form.fields.push(Field::hidden(FIELD, sealed));
            back.href = "/back".into();
            form.back_submits = true;
        }
    }
}

/// The input of a request whose session has ended. `None`: it has none, or too much.
pub fn keep_for_sign_in(ctx: &RequestContext) -> Option<String> {
    seal(ctx, NOBODY, nearest_page(&ctx.url), SIGN_IN_BYTES_MAX)
}

/// Leaves `form` for the page `to`, which has a query. That page passes [`DETOUR`] on to the URL that leads back.
pub fn begin_detour(ctx: &RequestContext, form: Page, to: &str) -> PageResult {
    Ok(match seal(ctx, &ctx.current_user()?.user.name, &ctx.url, DETOUR_BYTES_MAX) {
        Some(sealed) => PageResponse::Redirect(format!("{to}&{DETOUR}={sealed}")),
        None => PageResponse::form_error(form, ctx.t("form-detour-too-large")),
    })
}

/// The form that the user left, filled in. What the query has replaces what was typed. `None`: there was no detour.
pub async fn end_detour(ctx: &RequestContext) -> Option<Page> {
    let sealed = ctx.query.non_empty(DETOUR)?;
    let mut submission = open(ctx, &ctx.current_user.as_ref()?.user.name, &sealed)?;
    submission.fields.retain(|(name, _)| !ctx.query.has(name));

    // Without the parameter, the page that is opened here doesn't come here again.
    let mut ctx = ctx.clone();
    ctx.query.0.retain(|(name, _)| name != DETOUR);
    restore(&ctx, &submission).await.map(|(_, page)| page)
}

pub async fn back(ctx: RequestContext) -> PageResult {
    let Some(submission) = open(&ctx, &ctx.current_user()?.user.name, ctx.form.get(FIELD)) else {
        return Ok(PageResponse::Redirect("/".into()));
    };
    Ok(match restore(&ctx, &submission).await {
        Some((ctx, page)) => {
            PageResponse::OtherPage { ctx: Box::new(ctx), page: Box::new(page), cookie: None }
        }
        None => PageResponse::Redirect(submission.fallback),
    })
}

/// The review or the form that a sign-in interrupted. `ctx` has the new session. `None`: there is none for this user.
pub async fn resume(ctx: &RequestContext) -> Option<(RequestContext, Page)> {
    let submission = open(ctx, NOBODY, ctx.form.get(FIELD))?;
    let notice = Alert::new(Severity::Info, ctx.t("sign-in-resumed"));
    if !TICKET_ROUTES.contains(&path_of(&submission.url)) {
        return restore(ctx, &submission).await.map(|(ctx, page)| (ctx, page.alert(notice)));
    }

    let ctx = RequestContext { url: submission.url, form: Params(submission.fields), ..ctx.clone() };
    let ticket = ctx.form.get(if ctx.form.has("batch") { "batch" } else { "ticket" });
    let page = match confirmation::reopen(&ctx, ticket).await {
        Ok(page) => page.alert(notice),
        Err(PageError::NotFound) => bulk_preview::confirm_page(&ctx, ticket, notice).ok()?,
        Err(_) => return None,
    };
    Some((ctx, page))
}

/// The form of an object's page that sent this request, filled in. `fallback` is that page.
pub async fn object_form(ctx: &RequestContext, fallback: &str) -> Option<Page> {
    // The form's name moves to the query, so that no page that is opened here can come here again.
    let query = Params(vec![("form".into(), ctx.form.non_empty("form")?)]);
    let fields = ctx.form.0.iter().filter(|(name, _)| name != "form").cloned().collect();
    let submission =
        Submission { url: ctx.url.clone(), fields, fallback: fallback.into(), at: ctx.state_time() };
    restore(&RequestContext { query, ..ctx.clone() }, &submission).await.map(|(_, page)| page)
}

/// The page with the form that sent this request to `route`, filled in.
pub async fn sent_form(ctx: &RequestContext, route: &Route) -> Option<Page> {
    if !ctx.is_public {
        let fallback = nearest_page(&ctx.url).into();
        let submission =
            Submission { url: ctx.url.clone(), fields: kept_fields(ctx), fallback, at: ctx.state_time() };
        return restore(ctx, &submission).await.map(|(_, page)| page);
    }

    // A public form is sent to its own page, and its fields take their values from the request.
    let page_route = routes::all().iter().find(|it| it.method == Method::Get && it.path == route.path)?;
    let Ok(PageResponse::Page(page)) = (page_route.handler)(ctx.clone()).await else { return None };
    Some(*page)
}

/// The page with the submitted form, filled in.
async fn restore(ctx: &RequestContext, submission: &Submission) -> Option<(RequestContext, Page)> {
    for url in [nearest_page(&submission.url), submission.fallback.as_str()] {
        let Some((route, path)) = page_route(url) else { continue };
        let Query(mut query) =
            Query::<Vec<(String, String)>>::try_from_uri(&url.parse::<Uri>().ok()?).ok()?;
        query.extend(ctx.query.0.iter().cloned());
        let form = Params(submission.fields.clone());
        let ctx = RequestContext {
            url: url.into(),
            path,
            query: Params(query),
            form,
            original_request: None,
            ..ctx.clone()
        };
        if route.access.check(&ctx).is_err() {
            continue;
        }

        let Ok(PageResponse::Page(mut page)) = (route.handler)(ctx.clone()).await else { continue };
        if let Some(form) = submitted_form(&mut page, &submission.url, &ctx.form) {
            fill(form, &ctx.form);
            return Some((ctx, *page));
        }
    }
    None
}

fn fill(form: &mut Form, sent: &Params) {
    for field in &mut form.fields {
        let is_restored = match field.kind {
            FieldKind::Input("password" | "file") => false,
            // Browsers don't send boxes that are not checked.
            FieldKind::Checkbox | FieldKind::Choices(_) => true,
            // An edit still counts from the values that the user first saw.
            _ => sent.has(field.name) && (field.is_editable() || field.name == edit::SHOWN),
        };
        if is_restored {
            field.value = edit::sent(sent, field);
        }
    }
}

/// The form of a page that sent these fields to `url`. Of several with that target, it is the one that differs least.
pub fn submitted_form<'p>(page: &'p mut Page, url: &str, sent: &Params) -> Option<&'p mut Form> {
    let differs = |field: &&Field| match field.kind {
        FieldKind::Hidden => sent.get(field.name) != field.value,
        FieldKind::Input(_) | FieldKind::TextArea(_) | FieldKind::Select(_) => !sent.has(field.name),
        _ => false,
    };
    let candidates =
        page.forms_mut().into_iter().filter(|form| !form.uses_get && path_of(&form.action) == path_of(url));
    candidates.min_by_key(|form| form.fields.iter().filter(differs).count())
}

/// `url` if a browser can open it, or else the nearest page above it.
pub fn nearest_page(mut url: &str) -> &str {
    while page_route(url).is_none() {
        let Some((parent, _)) = path_of(url).rsplit_once('/') else { return "/" };
        url = parent;
    }
    url
}

/// The page that shows what a form at `url` has done. An empty form for a new object would invite a second one.
pub fn result_page(url: &str) -> &str {
    let page = nearest_page(url);
    if let Some(named) = page_route(page).and_then(|(route, _)| route.result_page) {
        return named;
    }
    path_of(page).strip_suffix("/new").map_or(page, nearest_page)
}

/// The route that answers a signed-in user's GET request, with the parameters in its path.
fn page_route(url: &str) -> Option<(&'static Route, Params)> {
    let given: Vec<&str> = path_of(url).split('/').collect();
    let parameters = |route: &Route| {
        let own: Vec<&str> = route.path.split('/').collect();
        let mut all = Vec::new();
        for (own, given) in own.iter().zip(&given) {
            match own.strip_prefix('{').and_then(|rest| rest.strip_suffix('}')) {
                Some(name) => {
                    all.push((name.to_owned(), percent_decode_str(given).decode_utf8_lossy().into_owned()));
                }
                None if own == given => {}
                None => return None,
            }
        }
        // A parameter such as `{*path}` takes all remaining segments.
        let takes_rest = route.path.contains("{*") && own.len() < given.len();
        (own.len() == given.len() || takes_rest).then_some(Params(all))
    };

    // As in the router, a fixed segment wins over a parameter, whatever the method.
    let matching = routes::all().iter().filter_map(|route| Some((route, parameters(route)?)));
    let best = matching.min_by_key(|(route, path)| (path.0.len(), route.method != Method::Get));
    best.filter(|(route, _)| route.method == Method::Get && route.access != RouteAccess::Public)
}
