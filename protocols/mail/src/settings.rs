//! How this registry sends mail.

use crate::{
    ComposeError, MailError, MailHeaders, MailSender, Mailbox, SmtpServer, VerificationProvider, compose,
    template::{MailContent, MailLanguage, TemplateSection},
};
use registry::Timestamp;
use std::time::{SystemTime, UNIX_EPOCH};

/// Everything that the mail job needs to know. All voters have the same.
#[derive(Clone, Debug)]
pub struct MailSettings {
    pub server: SmtpServer,
    pub sender: MailSender,
    /// The address of the registry's staff.
    pub staff: Option<String>,
    /// The base URL of the public pages, with a slash at its end.
    pub pages: String,
    /// The external provider that verifies registrants.
    pub provider: Option<VerificationProvider>,
}

impl MailSettings {
    /// `from` is an address with or without a name. Undeliverable mail returns to `returns`, or else to `from`.
    pub fn new(
        mut server: SmtpServer,
        from: &str,
        returns: Option<&str>,
        staff: Option<String>,
        pages: String,
    ) -> Result<MailSettings, ComposeError> {
        let from: Mailbox = from.parse()?;
        let returns = returns.map(str::parse::<Mailbox>).transpose()?.unwrap_or_else(|| from.clone());
        let returns = returns.address.to_string();
        let staff = staff.map(|staff| staff.parse::<Mailbox>()).transpose()?.map(|it| it.address.to_string());
        if server.helo_name.is_empty() {
            server.helo_name = from.address.domain().to_owned();
        }
        Ok(MailSettings { server, sender: MailSender { from, returns }, staff, pages, provider: None })
    }

    /// Sends a test mail.
    pub async fn send_test_mail(&self, to: &str) -> Result<(), MailError> {
        let content = MailContent {
            language: MailLanguage::from_tag("en"),
            sections: vec![TemplateSection { template: "test", args: Vec::new() }],
            link: None,
            registrar: None,
        };
        let (subject, text) = content.render();
        let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        let message_id = format!("test.{}@{}", now.as_nanos(), self.domain());
        let at = Timestamp(i64::try_from(now.as_millis()).unwrap_or_default());
        let to = [to.to_owned()];
        let headers = MailHeaders { to: &to, subject: &subject, message_id: &message_id, language: "en", at };
        let mail = compose(&self.sender, headers, &text)?;
        let mut connection = self.server.open().await?;
        let sent = connection.send(&mail).await;
        connection.close().await;
        Ok(sent?)
    }

    /// The domain of our `Message-ID`s.
    pub fn domain(&self) -> &str {
        self.sender.from.address.domain()
    }
}
