//! What waits to be sent by mail, and what to do about mail that came back.

use super::{Context, Handle, NodeControl, scan};
use crate::wire::{
    ApiError, ApiErrorKind, BounceReported, DateTime, MailQueueView, Receipt, RefusedMail, ReportBounce,
    RetryMail, SendTestMail, ShowMailQueue, TestMailSent,
};
use registry::{
    Backend, Command,
    mail::{outbox, outbox::MailQueueAction},
};
use std::future::Future;

/// What the node provides for mail.
pub trait MailControl {
    /// The mail server, if the node has one.
    fn mail_server(&self) -> Option<String>;

    /// Sends a test mail. Returns why it could not.
    fn test_mail(&self, to: String) -> impl Future<Output = Result<(), String>> + Send;
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ShowMailQueue {
    async fn handle(self, context: &Context<B, C>) -> Result<MailQueueView, ApiError> {
        let now = context.services().backend.now();
        let queue = scan(context.view().await?, move |view| Ok(outbox::queue(view, now)?)).await?;
        let refused = |((row, step, event), mail): (outbox::MailKey, outbox::DeferredMail)| RefusedMail {
            mail: format!("{row}.{step}.{event}"),
            since: DateTime(mail.since),
            tries: mail.tries,
            next: DateTime(mail.next),
            error: mail.error.into(),
        };
        let (closed_since, error) =
            queue.server_error.map(|(since, error)| (DateTime(since), error.into())).unzip();
        Ok(MailQueueView {
            server: context.services().control.mail_server(),
            new: queue.new,
            oldest: queue.oldest.map(DateTime),
            closed_since,
            error,
            service_silent_since: queue.note_silence.map(DateTime),
            refused: queue.waiting.into_iter().map(refused).collect(),
            sent: queue.today.sent,
            given_up: queue.today.given_up,
            no_mailbox: queue.today.no_mailbox,
        })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for RetryMail {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let (svtrid, _) = context.write(Command::MailQueueAction(MailQueueAction::Retry)).await?;
        Ok(Receipt { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for SendTestMail {
    async fn handle(self, context: &Context<B, C>) -> Result<TestMailSent, ApiError> {
        let control = &context.services().control;
        let none = "this node has no section [mail] in its cluster.toml";
        let server =
            control.mail_server().ok_or_else(|| ApiError::new(ApiErrorKind::Refused, "no_mail", none))?;
        control
            .test_mail(self.to)
            .await
            .map_err(|reason| ApiError::new(ApiErrorKind::Refused, "mail_refused", reason))?;
        Ok(TestMailSent { server })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ReportBounce {
    async fn handle(self, context: &Context<B, C>) -> Result<BounceReported, ApiError> {
        let ignored = |reason: String| Ok(BounceReported { contact: None, ignored: Some(reason) });
        if !outbox::is_no_mailbox(&self.status) {
            return ignored(format!("{} does not mean that there is no such mailbox", self.status));
        }
        let view = context.view().await?;
        let Some(item) = outbox::by_message_id(&view, &self.message_id)? else {
            return ignored("this registry sent no such mail".into());
        };
        let Some(command) = outbox::bounced(&view, &context.services().keys, &item)? else {
            return ignored(
                "the mail went to no present address of a holder, or below a name that is out of the zone"
                    .into(),
            );
        };
        drop(view);
        let contact = command.object();
        context.write(command).await?;
        Ok(BounceReported { contact: Some(contact), ignored: None })
    }
}
