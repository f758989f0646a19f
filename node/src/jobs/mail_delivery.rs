//! Reads the mail settings of `cluster.toml`, and runs the job that sends mail.

use crate::{
    confirmed_time::ConfirmedTimeBackend,
    consensus::may_act_externally,
    dev_mode::VERIFYING_TLD,
    fatal_error::FatalError,
    jobs::{JobError, Jobs},
};
use config::{ClusterFile, MailTls};
use job::JobSpec;
use mail::{MailDispatcher, MailSettings, SmtpServer, SmtpTls, VerificationProvider, smtp::read_password};
use registry::tld;
use std::{fmt, time::Duration};

/// How often to check whether a TLD verifies registrants although there is no mail server.
const WITHOUT_SERVER: JobSpec = JobSpec { every: Duration::from_secs(1), ..JobSpec::DEFAULT };

/// The settings of `cluster.toml`. `None`: this node sends no mail.
///
/// # Errors
/// An address is malformed, or the password can't be read.
pub fn settings(file: &ClusterFile, node: u64) -> Result<Option<MailSettings>, FatalError> {
    // An edge never leads, so it must not need the secrets.
    let Some(config) = file.mail.as_ref().filter(|_| file.nodes[&node].role.holds_keys()) else {
        return Ok(None);
    };
    let config_error = |reason: &dyn fmt::Display| {
        FatalError::with_context(format!("{}: mail", file.path.display()), reason)
    };

    let login = config.login.as_ref().map(|(user, secret)| (user.clone(), file.resolve(secret)));
    if let Some((_, secret)) = &login {
        // The password is read here only so that an unusable file is reported at startup.
        read_password(secret).map_err(|error| config_error(&error))?;
    }

    let server = SmtpServer {
        host: config.server.clone(),
        port: config.port,
        tls: match config.tls {
            MailTls::Tls => SmtpTls::Implicit,
            MailTls::StartTls => SmtpTls::StartTls,
            MailTls::None => SmtpTls::None,
        },
        login,
        helo_name: String::new(),
        speedup: 1,
    };
    let returns = config.returns.as_deref();
    let mut settings =
        MailSettings::new(server, &config.from, returns, config.staff.clone(), config.pages.clone())
            .map_err(|error| config_error(&error))?;

    if let Some(config) = &file.service {
        let callback = format!("{}service/answer", settings.pages);
        let service = VerificationProvider {
            url: config.url.clone(),
            secret: file.resolve(&config.secret_file),
            callback_url: callback,
        };
        read_password(&service.secret).map_err(|reason| {
            FatalError::with_context(format!("{}: service", file.path.display()), reason)
        })?;
        settings.provider = Some(service);
    }

    Ok(Some(settings))
}

impl Jobs {
    /// Runs until the task is dropped. Works only on the leader.
    pub async fn send_mail(self, settings: Option<MailSettings>, is_dev: bool) {
        let Some(settings) = settings else { return self.report_missing_server(is_dev).await };
        let backend = ConfirmedTimeBackend(self.cluster.clone());
        let keys = self.key_ring.keys().clone();
        let svtrids = self.svtrids.clone();
        Box::pin(
            MailDispatcher { backend, keys, svtrids, settings }
                .run(self.job_registry, move || may_act_externally(&self.cluster)),
        )
        .await;
    }

    /// Without a mail server, the job fails as long as a TLD verifies its registrants.
    async fn report_missing_server(self, is_dev: bool) {
        let mut job = self.outgoing_job("mail", WITHOUT_SERVER);
        loop {
            job.wait().await;
            let check = async {
                let tlds = tld::all(&self.cluster.store().view())?;
                let is_exempt = |name: &str| is_dev && name == VERIFYING_TLD;
                match tlds
                    .iter()
                    .find(|(name, tld)| !tld.policy.verify.is_empty() && !is_exempt(name.as_str()))
                {
                    Some((name, _)) => Err(JobError::NoMailServer(name.to_string())),
                    None => Ok(()),
                }
            };
            job.run(check).await;
        }
    }
}
