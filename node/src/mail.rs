//! Mail to registrants: the settings of this node, and metrics of the queue.

use crate::{
    consensus::may_act_externally,
    dev_mode::VERIFYING_TLD,
    error::FatalError,
    jobs::{JobError, Jobs},
};
use cluster::{ClusterFile, MailTls};
use job::JobSpec;
use mail::{MailDispatcher, MailSettings, SmtpServer, SmtpTls, VerificationProvider, smtp::read_password};
use prometheus_client::{
    collector::Collector,
    encoding::{DescriptorEncoder, EncodeMetric},
    metrics::{MetricType, gauge::ConstGauge},
    registry::Unit,
};
use registry::{Timestamp, mail::outbox, tld};
use std::{
    fmt,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};
use storage::{Read, Store};

/// How often to check whether a TLD verifies registrants although there is no mail server.
const WITHOUT_SERVER: JobSpec = JobSpec { every: Duration::from_secs(1), ..JobSpec::DEFAULT };

/// The settings of `cluster.toml`. `None`: this node sends no mail.
///
/// # Errors
/// An address is malformed, or the password can't be read.
pub fn settings(file: &ClusterFile) -> Result<Option<MailSettings>, FatalError> {
    let Some(config) = &file.mail else { return Ok(None) };
    let config_error = |reason: &dyn fmt::Display| {
        FatalError::with_context(format!("{}: mail", file.path.display()), reason)
    };
    let login = config.login.as_ref().map(|(user, secret)| (user.clone(), file.resolve(secret)));
    if let Some((_, secret)) = &login {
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
    let from = (config.from.as_str(), config.returns.as_deref());
    let mut settings = MailSettings::new(server, from, config.staff.clone(), config.pages.clone())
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
        let (backend, keys, svtrids) =
            (self.cluster.clone(), self.key_ring.keys().clone(), self.svtrids.clone());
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

/// Reads the state of the mails whenever somebody asks for the metrics.
pub struct MailCollector {
    store: Arc<Store>,
    has_server: bool,
    backlog: Mutex<outbox::MailBacklog>,
}

impl MailCollector {
    pub fn new(store: Arc<Store>, has_server: bool) -> MailCollector {
        MailCollector { store, has_server, backlog: Mutex::default() }
    }
}

impl fmt::Debug for MailCollector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("MailCollector")
    }
}

impl Collector for MailCollector {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> Result<(), fmt::Error> {
        let view = self.store.view();
        let now = Timestamp(view.header().state_time);
        let mut backlog = self.backlog.lock().unwrap_or_else(PoisonError::into_inner);
        let Ok(queue) = backlog.catch_up(&view).and_then(|_| backlog.queue(&view, now)) else {
            return Ok(());
        };
        let since = |at: Option<Timestamp>| at.map_or(0, |at| (now.0 - at.0).max(0) / 1000);
        let number = |count: usize| i64::try_from(count).unwrap_or(i64::MAX);
        let seconds = Some(&Unit::Seconds);
        let gauges = [
            (
                "namingo_mail_enabled",
                "Whether this node has a mail server (1) or not (0)",
                None,
                self.has_server.into(),
            ),
            (
                "namingo_mail_waiting",
                "Mails that nobody has tried to send yet; 1000 means that many or more",
                None,
                number(queue.new),
            ),
            ("namingo_mail_oldest", "Age of the oldest of them", seconds, since(queue.oldest)),
            (
                "namingo_mail_refused",
                "Mails that the server refused and that are tried again; 1000 means that many or more",
                None,
                number(queue.waiting.len()),
            ),
            (
                "namingo_mail_server_closed",
                "For how long the mail server has taken nothing",
                seconds,
                since(queue.server_error.map(|(at, _)| at)),
            ),
        ];
        for (name, help, unit, value) in gauges {
            let gauge = ConstGauge::new(value);
            gauge.encode(encoder.encode_descriptor(name, help, unit, MetricType::Gauge)?)?;
        }
        Ok(())
    }
}
