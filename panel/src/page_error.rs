//! Errors of page handlers. Each has an error page that says what to do.

use crate::{
    components::{Alert, Button, Page, Severity},
    forms::repeats,
    refusal_messages,
    request_context::RequestContext,
};
use operations::{ApiError, api_error::ApiErrorKind};
use registry::{Refusal, RuleError, Unavailable, crypto::seal::SealError};
use storage::StorageError;

#[derive(Debug)]
pub enum PageError {
    /// Nobody is logged in.
    Unauthenticated,
    /// The page doesn't exist, or belongs to another registrar.
    NotFound,
    /// A mailed link is forged or has expired. The page doesn't say which.
    InvalidLink,
    /// The same for an invitation, a password reset or the confirmation of a user's address.
    InvalidUserLink,
    /// The user's role doesn't allow it.
    Forbidden,
    /// The request came from another site.
    CrossSite,
    /// The request's body is no form.
    MalformedForm,
    /// The form has more than so many bytes.
    FormTooLarge(usize),
    /// The same form has changed something before.
    AlreadySent,
    /// It can't be checked whether the same form has changed something before, so nothing was done.
    MaybeSent,
    /// A form with a key may have changed something. Only the same request can be sent again, because a new form has a new key.
    OutcomeUnknown,
    /// An operation may have changed something. Its commands lack the form's key, so sending it again could repeat them.
    OperationTimedOut,
    /// The change was made, but perhaps with the secret of another node that got the same form.
    SecretUnconfirmed,
    /// Too many requests at a time.
    Busy,
    /// The source has reached a rate limit, which ends in so many seconds.
    RateLimited(u64),
    /// The request has an invalid value, which this sentence names.
    Invalid(String),
    /// A form to show again, with its error.
    InvalidForm(Box<Page>),
    /// The user must first give a second factor, on this page.
    StepUpRequired(Box<Page>),
    /// The page of an outage, which says how to send the same request again.
    Temporary {
        status: u16,
        page: Box<Page>,
    },
    Refused(Refusal),
    Unavailable(Unavailable),
    Internal(String),
}

impl PageError {
    pub fn internal(error: impl std::fmt::Display) -> PageError {
        PageError::Internal(error.to_string())
    }

    /// This node is too far behind to confirm a session.
    pub fn out_of_date(ctx: &RequestContext, is_post: bool) -> PageError {
        let advice = ctx.t(if is_post { "problem-behind-form" } else { "problem-behind-page" });
        let page = Page::new("", ctx.t("problem-unavailable"))
            .block(Alert::new(Severity::Error, ctx.t("problem-behind-text")))
            .block(Alert::new(Severity::Info, advice));
        PageError::Temporary { status: 503, page: Box::new(page) }
    }
}

impl From<Refusal> for PageError {
    fn from(refusal: Refusal) -> PageError {
        match refusal {
            Refusal::NotFound { .. } | Refusal::NotServed { .. } | Refusal::UserUnknown { .. } => {
                PageError::NotFound
            }
            other => PageError::Refused(other),
        }
    }
}

impl From<RuleError> for PageError {
    fn from(error: RuleError) -> PageError {
        match error {
            RuleError::Refused(refusal) => refusal.into(),
            RuleError::Superseded | RuleError::Overdue(_) => PageError::Busy,
            RuleError::Storage(source) => source.into(),
        }
    }
}

impl From<StorageError> for PageError {
    fn from(source: StorageError) -> PageError {
        PageError::Internal(source.to_string())
    }
}

impl From<SealError> for PageError {
    fn from(source: SealError) -> PageError {
        PageError::Internal(source.to_string())
    }
}

impl From<Unavailable> for PageError {
    fn from(error: Unavailable) -> PageError {
        PageError::Unavailable(error)
    }
}

impl From<ApiError> for PageError {
    fn from(error: ApiError) -> PageError {
        match (error.refusal, error.kind) {
            (Some(refusal), _) => (*refusal).into(),
            (None, ApiErrorKind::BadRequest | ApiErrorKind::Refused) => {
                PageError::Invalid(refusal_messages::to_sentence(&error.message))
            }
            (None, ApiErrorKind::Forbidden) => PageError::Forbidden,
            (None, ApiErrorKind::Unavailable) => PageError::Busy,
            (None, ApiErrorKind::Unknown) => PageError::OperationTimedOut,
            (None, ApiErrorKind::Internal | ApiErrorKind::Waiting) => PageError::Internal(error.message),
        }
    }
}

impl PageError {
    /// A sentence for the node's log.
    pub(crate) fn cause(&self) -> String {
        match self {
            PageError::Invalid(message) | PageError::Internal(message) => message.clone(),
            PageError::Refused(refusal) => refusal.to_string(),
            PageError::Unavailable(error) => error.to_string(),
            other => format!("a page ended with the HTTP status {}", other.status()),
        }
    }

    pub fn status(&self) -> u16 {
        match self {
            PageError::Temporary { status, .. } => *status,
            PageError::StepUpRequired(_) => 200,
            PageError::MalformedForm => 400,
            PageError::Unauthenticated => 401,
            PageError::Forbidden | PageError::CrossSite => 403,
            PageError::NotFound | PageError::InvalidLink | PageError::InvalidUserLink => 404,
            PageError::AlreadySent | PageError::MaybeSent => 409,
            PageError::FormTooLarge(_) => 413,
            PageError::Invalid(_) | PageError::InvalidForm(_) | PageError::Refused(_) => 422,
            PageError::Busy | PageError::RateLimited(_) => 429,
            PageError::Internal(_) => 500,
            PageError::Unavailable(_)
            | PageError::OutcomeUnknown
            | PageError::OperationTimedOut
            | PageError::SecretUnconfirmed => 503,
        }
    }

    pub fn page(&self, ctx: &RequestContext) -> Page {
        let id = match self {
            PageError::InvalidForm(page)
            | PageError::StepUpRequired(page)
            | PageError::Temporary { page, .. } => {
                return Page::clone(page);
            }
            PageError::AlreadySent => "form-already-sent",
            PageError::MaybeSent => "form-maybe-sent",
            PageError::OutcomeUnknown | PageError::OperationTimedOut => "form-outcome-unknown",
            PageError::SecretUnconfirmed => "form-secret-unconfirmed",
            PageError::Unauthenticated => "problem-log-in",
            PageError::NotFound => "problem-missing",
            PageError::InvalidLink => "problem-dead",
            PageError::InvalidUserLink => "accounts-invalid-link",
            PageError::Forbidden => "problem-forbidden",
            PageError::CrossSite => "problem-foreign",
            PageError::MalformedForm => "problem-malformed",
            PageError::FormTooLarge(_) => "problem-too-large",
            PageError::Busy => "problem-busy",
            PageError::RateLimited(_) => "problem-too-many",
            PageError::Invalid(_) | PageError::Refused(_) => "problem-refused",
            PageError::Unavailable(_) => "problem-unavailable",
            PageError::Internal(error) => {
                // the query may be a search for personal data
                let page = ctx.url.split('?').next().unwrap_or_default();
                tracing::error!(%error, page, "internal error on a panel page");
                "problem-fault"
            }
        };

        let text = match self {
            PageError::NotFound if ctx.is_staff() => ctx.t("problem-missing-staff"),
            PageError::OperationTimedOut => ctx.t("form-outcome-unknown-check"),
            PageError::Invalid(message) => message.clone(),
            PageError::Refused(refusal) => refusal_messages::message_with_advice(ctx, refusal),
            PageError::Unavailable(error) => refusal_messages::unavailable_message(ctx.texts, error),
            PageError::FormTooLarge(bytes) => {
                let size = if *bytes < (1 << 20) {
                    format!("{} KiB", bytes >> 10)
                } else {
                    format!("{} MiB", bytes >> 20)
                };
                ctx.t_args("problem-too-large-text", &[("size", size.into())])
            }
            PageError::RateLimited(wait_s) => {
                ctx.t_args("problem-too-many-text", &[("n", wait_s.div_ceil(60).into())])
            }
            _ => ctx.t(&format!("{id}-text")),
        };

        let is_link = matches!(self, PageError::InvalidLink | PageError::InvalidUserLink);
        let page = if is_link && repeats::is_stand_in(ctx) {
            // The user's own form has used the link up. `repeats::notice` adds that it was saved.
            Page::new("", ctx.t("form-already-sent"))
        } else {
            Page::new("", ctx.t(id)).block(Alert::new(Severity::Error, text))
        };
        if matches!(self, PageError::InvalidUserLink) {
            return page.block(crate::components::Block::Footer(
                crate::components::Inline::link("/login", ctx.t("accounts-back-to-sign-in")).into(),
            ));
        }
        if ctx.is_public || matches!(self, PageError::OperationTimedOut) {
            page
        } else {
            page.button(Button::new("/", ctx.t("to-overview")))
        }
    }
}
