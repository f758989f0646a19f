//! A form that has changed something does nothing when it is sent again.
//!
//! Each form that is shown has a random id. The node remembers the forms that have begun a command or an action, and leads
//! a repeat to where the first one led. A node that doesn't know the form finds its command in the journal, by its
//! [`FormKey`]. If the journal has grown too much for that, the user gets the form back, and decides. A review needs none
//! of this, because its ticket has an svTRID.

use super::{form_key::FormKey, typed_input};
use crate::{
    components::{Alert, Field, Severity},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    request_context::{Params, RequestContext},
    routes::{Route, RouteAccess},
};
use axum::http::Uri;
use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use net::ThrottleTable;
use registry::{Unavailable, view};
use ring::digest;
use std::sync::Arc;
use tokio::sync::{Mutex, OwnedMutexGuard};

pub(super) const ID_FIELD: &str = "once";
/// The query parameter of a page that stands in for a form's result. The script also has it.
const ALREADY_SENT: &str = "already-sent";
/// The pages that stand in for a result with a secret.
const SECRET_PAGES: [&str; 7] = [
    "/api-tokens",
    "/webhooks",
    "/developers/webhooks/{id}",
    "/me/recovery-codes",
    "/user/{link}",
    "/disclosure/new",
    "/registrant/{link}",
];
/// How many forms are remembered. One more replaces the oldest.
const REMEMBERED_MAX: usize = 10_000;
/// Anybody can send a form with a long URL, so a repeat leads to the first page instead of a longer destination.
const DESTINATION_BYTES_MAX: usize = 1024;

tokio::task_local! {
    /// The log index of the state that the page shows.
    static SHOWN_INDEX: u64;
}

/// What the repeat of a form does.
#[derive(Default, PartialEq, Eq)]
enum Repeat {
    #[default]
    Run,
    /// The form has changed something, and led here.
    Redirect(String),
    /// Nothing can tell what the form has done, so the user decides.
    Ask,
}

/// The forms that are being handled or have changed something, by their fingerprints. Each is locked while it is handled.
#[derive(Default)]
pub struct SentForms(parking_lot::Mutex<ThrottleTable<Vec<u8>, Arc<Mutex<Repeat>>, REMEMBERED_MAX>>);

/// The kind of request that a page answers.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum RequestKind {
    Get,
    /// A form that can be sent again.
    Form,
    /// A form that has changed something.
    Change,
}

/// Renders a page, and gives [`id_field`] the log index.
pub fn with_log_index(ctx: &RequestContext, render: impl FnOnce() -> String) -> String {
    SHOWN_INDEX.sync_scope(view::log_index(&ctx.view), render)
}

/// The hidden field that the templates give each form with the method POST: `RANDOM.INDEX`.
pub fn id_field() -> Field {
    let index = SHOWN_INDEX.try_with(u64::to_string).unwrap_or_default();
    Field::hidden(ID_FIELD, format!("{}.{index}", URL_SAFE_NO_PAD.encode(random::bytes::<16>())))
}

/// Whether the request opens a page instead of a form's result.
pub fn is_stand_in(ctx: &RequestContext) -> bool {
    // A form on such a page can inherit its query.
    ctx.query.has(ALREADY_SENT) && ctx.form.0.is_empty()
}

/// Tells the user why they see this page instead of a form's result.
pub fn notice(ctx: &RequestContext, kind: RequestKind) -> Option<Alert> {
    let is_repeat = kind == RequestKind::Get && ctx.query.has(ALREADY_SENT);
    let id = if SECRET_PAGES.contains(&ctx.route_path) {
        "form-already-sent-secret"
    } else {
        "form-already-sent-text"
    };
    is_repeat.then(|| Alert::new(Severity::Info, ctx.t(id)))
}

/// A form with an id, as it was sent.
pub struct SentForm {
    fingerprint: Vec<u8>,
    shown_index: u64,
    url: String,
}

impl SentForm {
    /// Takes the id out of the fields, so that no later form carries it on. `None`: the form needs no protection, or has
    /// no id.
    pub fn take(form: &mut Params, uri: &Uri) -> Option<SentForm> {
        if !form.has(ID_FIELD) {
            return None;
        }
        let url = uri.path_and_query()?.to_string();
        let index = form.get(ID_FIELD).split_once('.').and_then(|(_, index)| index.parse().ok());
        let shown_index = index.unwrap_or(u64::MAX);

        // After Back, a form can have the same id and other input. That is no repeat.
        let mut hash = digest::Context::new(&digest::SHA256);
        for text in form.0.iter().flat_map(|(name, value)| [name, value]).chain([&url]) {
            hash.update(&text.len().to_be_bytes());
            hash.update(text.as_bytes());
        }
        form.0.retain(|(name, _)| name != ID_FIELD);

        if typed_input::TICKET_ROUTES.contains(&uri.path()) {
            return None;
        }
        Some(SentForm { fingerprint: hash.finish().as_ref().to_vec(), shown_index, url })
    }

    /// Runs the route's handler, unless this form has changed something before. A second click waits for the first.
    pub async fn handle(mut self, ctx: &RequestContext, route: &Route) -> PageResult {
        // Another user who sends the same form repeats nothing. But a sign-in has a user only from its second click on.
        if let Some(current) = &ctx.current_user
            && route.access != RouteAccess::Anyone
        {
            let with_user = [self.fingerprint.as_slice(), current.user.name.as_bytes()].concat();
            self.fingerprint = digest::digest(&digest::SHA256, &with_user).as_ref().to_vec();
        }

        let forms = &ctx.panel.memory.sent_forms.0;
        let repeat = forms.lock().record(self.fingerprint.clone(), Arc::default()).clone();
        let repeat = repeat.lock_owned().await;
        match &*repeat {
            Repeat::Run => {}
            Repeat::Redirect(to) => return Ok(PageResponse::Redirect(to.clone())),
            Repeat::Ask => return Box::pin(ask_to_send_again(ctx, route)).await,
        }

        let page = if ctx.is_public { self.url.as_str() } else { typed_input::result_page(&self.url) };
        let separator = if page.contains('?') { '&' } else { '?' };
        let to = format!("{page}{separator}{ALREADY_SENT}=yes");
        let key = Arc::new(FormKey::new(&self.fingerprint, self.shown_index));
        let form_key = Some(key.clone());
        let mut attempt = Attempt { ctx, fingerprint: self.fingerprint, key, repeat, is_answered: false };

        let answer = match (route.handler)(RequestContext { form_key, ..ctx.clone() }).await {
            Err(PageError::AlreadySent) => Ok(PageResponse::Redirect(to.clone())),
            Err(PageError::MaybeSent) => Box::pin(ask_to_send_again(ctx, route)).await,
            Err(PageError::Unavailable(Unavailable::Unknown { .. })) if attempt.key.is_used() => {
                Err(PageError::OutcomeUnknown)
            }
            // An earlier attempt can make the form invalid, by replacing its password or using up its link.
            answer if !attempt.key.is_used() && may_be_repeat(ctx, &answer) => {
                let is_repeat = Box::pin(attempt.key.has_taken_effect(ctx)).await;
                if is_repeat { Ok(PageResponse::Redirect(to.clone())) } else { answer }
            }
            answer => answer,
        };
        attempt.finish(&answer, &to);
        answer
    }
}

/// Whether a failure is worth a search for an earlier attempt. A search can be long, so a visitor gets one only for an
/// invalid link, which is throttled.
fn may_be_repeat(ctx: &RequestContext, answer: &PageResult) -> bool {
    match answer {
        Err(PageError::InvalidLink | PageError::InvalidUserLink) => true,
        Err(_) | Ok(PageResponse::InvalidForm(_)) => ctx.current_user.is_some(),
        Ok(_) => false,
    }
}

/// Shows the form as it was typed. Like each form that is shown, it has a new id.
async fn ask_to_send_again(ctx: &RequestContext, route: &Route) -> PageResult {
    let page = typed_input::sent_form(ctx, route).await.ok_or(PageError::MaybeSent)?;
    let warning = Alert::new(Severity::Warn, ctx.t("form-maybe-sent-text"));
    Ok(PageResponse::InvalidForm(Box::new(page.alert(warning))))
}

/// Whether a form that has begun a command must not be sent again. One that was refused may be, and so may a download.
/// After a failure, only the journal can tell.
pub fn is_final(answer: &PageResult) -> bool {
    matches!(
        answer,
        Ok(PageResponse::Page(_)
            | PageResponse::PageWithCookie { .. }
            | PageResponse::Redirect(_)
            | PageResponse::RedirectWithCookie { .. })
            | Err(PageError::SecretUnconfirmed)
    )
}

/// A form that is being handled. A second click cancels the request, and so drops this, but a command may be on its way.
struct Attempt<'c> {
    ctx: &'c RequestContext,
    fingerprint: Vec<u8>,
    key: Arc<FormKey>,
    repeat: OwnedMutexGuard<Repeat>,
    is_answered: bool,
}

impl Attempt<'_> {
    /// A repeat leads to `stand_in`, unless the answer is a redirect.
    fn finish(&mut self, answer: &PageResult, stand_in: &str) {
        self.is_answered = true;
        if !self.ctx.log.has_acted() || !is_final(answer) {
            return;
        }

        let to = if let Ok(PageResponse::Redirect(to)) = answer { to.as_str() } else { stand_in };
        let to =
            if to.len() > DESTINATION_BYTES_MAX { format!("/?{ALREADY_SENT}=yes") } else { to.to_owned() };
        *self.repeat = Repeat::Redirect(to);
    }
}

impl Drop for Attempt<'_> {
    fn drop(&mut self) {
        if !self.is_answered && self.ctx.log.has_acted() && !self.key.allows_retry() {
            *self.repeat = Repeat::Ask;
        }

        // The table and this attempt have a reference each. A further one is that of a repeat that waits.
        let mut forms = self.ctx.panel.memory.sent_forms.0.lock();
        if *self.repeat == Repeat::Run && Arc::strong_count(OwnedMutexGuard::mutex(&self.repeat)) <= 2 {
            forms.remove(&self.fingerprint);
        }
    }
}
