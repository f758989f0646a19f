//! Collects each user's tasks for the daily mail.

use super::{Due, Item};
use crate::{
    PanelContext,
    i18n::Texts,
    page_error::PageError,
    request_context::{CurrentUser, Params, RequestContext},
};
use registry::{
    Actor, Command, DAY_MS, Freshness, HOUR_MS, Unavailable,
    auth::{
        self, PanelSession, User,
        sign_in::{self, InboxMailSend},
    },
    registrar, view,
};
use security_log::{Client, Interface};
use std::sync::Arc;
use storage::{StorageError, View};

/// No mail is sent before this hour, in UTC.
const FIRST_HOUR: i64 = 6;

#[derive(Debug, thiserror::Error)]
pub enum DailyMailError {
    #[error(transparent)]
    Storage(#[from] StorageError),
    #[error(transparent)]
    Unavailable(#[from] Unavailable),
    #[error("the tasks of {user} could not be mailed: {}", .error.cause())]
    User { user: String, error: Box<PageError> },
}

/// Queues a mail for each user who has tasks, and has had none today.
///
/// # Errors
/// The state can't be read or written. An error about one user doesn't stop the mails of the others.
pub async fn send_daily_mails(panel: &Arc<PanelContext>) -> Result<(), DailyMailError> {
    let users = recipients(&panel.services.backend.view(Freshness::Local).await?)?;
    let mut result = Ok(());
    for user in users {
        let name = user.name.clone();
        if let Err(error) = send(panel, user).await {
            result = Err(DailyMailError::User { user: name, error: Box::new(error) });
        }
    }
    result
}

fn recipients(view: &View) -> Result<Vec<User>, StorageError> {
    let now = view::state_time(view);
    let mut users = Vec::new();
    if now.0.rem_euclid(DAY_MS) < FIRST_HOUR * HOUR_MS {
        return Ok(users);
    }
    for tenant in [None].into_iter().chain(registrar::all(view)?.into_iter().map(|(id, _)| Some(id))) {
        for user in auth::users_of_tenant(view, tenant)? {
            if user.is_active(now) && sign_in::load(view, &user.name)?.awaits_inbox_mail(now) {
                users.push(user);
            }
        }
    }
    Ok(users)
}

async fn send(panel: &Arc<PanelContext>, user: User) -> Result<(), PageError> {
    let name = user.name.clone();
    let view = panel.services.backend.view(Freshness::Local).await?;
    let permissions = auth::permissions(&view, user.role)?;
    let ctx = RequestContext {
        panel: panel.clone(),
        texts: Texts::from_accept_language(&user.language),
        view,
        current_user: Some(CurrentUser {
            user,
            permissions,
            session: PanelSession::default(),
            token: [0; 32],
        }),
        url: String::new(),
        route_path: "",
        path: Params::default(),
        query: Params::default(),
        form: Params::default(),
        form_key: None,
        original_request: None,
        peer: [127, 0, 0, 1].into(),
        host: String::new(),
        is_public: false,
        bearer: None,
        authenticator_cookie: String::new(),
        log: operations::audit::RequestLog::new(Client::anonymous(Interface::Panel, None), "daily mail"),
    };

    let lines: Vec<String> =
        ctx.blocking(super::collect).await?.iter().map(|item| line(ctx.texts, item)).collect();
    if !lines.is_empty() {
        // It is refused if another leader was faster, or the user has just turned the mail off.
        ctx.submit(Command::InboxMailSend(Box::new(InboxMailSend { name, lines })), Actor::System)
            .await?
            .ok();
    }
    Ok(())
}

fn line(texts: Texts, item: &Item) -> String {
    let Due::At(at) = item.due else { return item.title.clone() };
    texts.t_args(
        "inbox-mail-line",
        &[("task", item.title.as_str().into()), ("time", texts.date_time(at).into())],
    )
}
