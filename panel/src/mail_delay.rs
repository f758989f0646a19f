//! Whether mail leaves the registry now. A page that promises a mail adds [`alert`].

use crate::{
    components::{Alert, Severity},
    page_error::PageError,
    request_context::RequestContext,
};
use registry::mail::outbox;

/// Says that mail waits, because there is no mail server or because it accepts none. `None`: mail is being sent.
///
/// Anybody may read it, so it doesn't have the server's error.
pub fn alert(ctx: &RequestContext) -> Result<Option<Alert>, PageError> {
    let id = if ctx.panel.services.control.mail_server().is_none() {
        "mail-waits-for-setup"
    } else if outbox::load_cursor(&ctx.view)?.server_error.is_some() {
        "mail-waits-for-server"
    } else {
        return Ok(None);
    };
    Ok(Some(Alert::new(Severity::Info, ctx.t(id))))
}
