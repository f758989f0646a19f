//! The frame of every page: the bar, the menu, and how old the data is.
//!
//! This folder has what surrounds a page's content. It may not change the registry's state.

pub(crate) mod branding;
mod form_guides;
pub(crate) mod navigation;
pub(crate) mod object_page;
pub(crate) mod public_frame;

use crate::{
    components::{Alert, Icon, Page, Shape},
    forms::{repeats::RequestKind, typed_input},
    i18n::Texts,
    pages::auth::roles,
    request_context::RequestContext,
};
use askama::Template;
use branding::Brand;
use navigation::Navigation;
use public_frame::PublicFrame;
use registry::{auth::User, registrar};

/// State time advances at least every second, so an older state is stale.
const STALE_AFTER_MS: i64 = 3000;

#[derive(Template)]
#[template(path = "layout.html")]
struct Layout<'a> {
    texts: Texts,
    brand: Brand,
    page: &'a Page,
    /// A page has one of these two frames.
    user: Option<UserFrame>,
    public: Option<PublicFrame>,
    /// If the page answers a form: what the browser's history gets in place of that request. Empty means its own URL.
    history_url: Option<&'a str>,
    /// Whether that form has changed something.
    is_result: bool,
}

struct UserFrame {
    name: String,
    initial: String,
    /// The user's registrar, or the role at the registry.
    affiliation: String,
    search_text: String,
    search_placeholder: String,
    is_stale: bool,
    freshness: String,
    navigation: Navigation,
    /// Confirms the change that led here.
    confirmation: Option<Alert>,
    maintenance: Vec<Alert>,
}

fn user_frame(ctx: &RequestContext, page: &Page, user: &User) -> UserFrame {
    let behind = ctx.panel.services.backend.now().0 - ctx.state_time().0;
    let is_stale = behind >= STALE_AFTER_MS;
    let args = [("span", ctx.texts.duration(behind).into()), ("node", ctx.panel.node.into())];
    UserFrame {
        name: user.name.clone(),
        initial: user.name.to_uppercase().chars().take(1).collect(),
        affiliation: match user.registrar.and_then(|id| registrar::by_id(&ctx.view, id).ok().flatten()) {
            Some(registrar) => registrar.profile.name,
            None => roles::label(ctx, user.role).unwrap_or_default(),
        },
        search_text: if page.menu_key == "search" { ctx.query.get("q").into() } else { String::new() },
        search_placeholder: ctx.t(if ctx.is_staff() {
            "search-placeholder"
        } else {
            "search-placeholder-own"
        }),
        is_stale,
        freshness: ctx.t_args(if is_stale { "fresh-behind" } else { "fresh-now" }, &args),
        navigation: Navigation::new(ctx, page),
        confirmation: crate::review::done_notice::from_query(ctx),
        maintenance: crate::pages::notices::banners(ctx),
    }
}

/// The whole document.
pub fn render(ctx: &RequestContext, page: &Page, kind: RequestKind) -> String {
    let user = ctx.current_user.as_ref().map(|current| user_frame(ctx, page, &current.user));
    let public = user.is_none().then(|| PublicFrame::new(ctx));
    let history_url = match kind {
        RequestKind::Get => None,
        _ if ctx.is_public => Some(""),
        RequestKind::Form => Some(typed_input::nearest_page(&ctx.url)),
        RequestKind::Change => Some(typed_input::result_page(&ctx.url)),
    };
    let is_result = kind == RequestKind::Change;
    let brand = Brand::load(&ctx.view, ctx.texts);
    let layout = Layout { texts: ctx.texts, brand, page, user, public, history_url, is_result };
    layout.render().unwrap_or_else(|error| {
        tracing::error!(%error, "failed to render a page");
        String::new()
    })
}
