//! Mail to holders: the settings of this node, and figures about what waits.

use crate::{consensus::speaks, failure::Failure, jobs::Jobs};
use cluster::{ClusterFile, MailTls};
use job::Spec;
use mail::{Queue, Server, Service, Settings, Tls, post::password};
use prometheus_client::{
    collector::Collector,
    encoding::{DescriptorEncoder, EncodeMetric},
    metrics::{MetricType, gauge::ConstGauge},
    registry::Unit,
};
use registry::{Timestamp, outbox, tld};
use std::{
    fmt,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};
use storage::{Read, Store};

/// How often to check whether a zone verifies holders although there is no mail.
const WITHOUT_SERVER: Spec = Spec { every: Duration::from_secs(1), ..Spec::DEFAULT };

/// The settings of `cluster.toml`. `None`: this node sends no mail.
///
/// # Errors
/// An address is malformed, or the password can't be read.
pub fn settings(file: &ClusterFile) -> Result<Option<Settings>, Failure> {
    let Some(plan) = &file.mail else { return Ok(None) };
    let wrong = |why: String| Failure::at(format!("{}: mail", file.path.display()), why);
    let login = plan.login.as_ref().map(|(user, secret)| (user.clone(), file.resolve(secret)));
    if let Some((_, secret)) = &login {
        password(secret).map_err(wrong)?;
    }
    let server = Server {
        host: plan.server.clone(),
        port: plan.port,
        tls: match plan.tls {
            MailTls::Tls => Tls::Implicit,
            MailTls::StartTls => Tls::StartTls,
            MailTls::None => Tls::None,
        },
        login,
        own_name: String::new(),
        speedup: 1,
    };
    let from = (plan.from.as_str(), plan.returns.as_deref());
    let mut settings = Settings::new(server, from, plan.staff.clone(), plan.pages.clone()).map_err(wrong)?;
    if let Some(plan) = &file.service {
        let answer = format!("{}service/answer", settings.pages);
        let service = Service { url: plan.url.clone(), secret: file.resolve(&plan.secret_file), answer };
        password(&service.secret)
            .map_err(|why| Failure::at(format!("{}: service", file.path.display()), why))?;
        settings.service = Some(service);
    }
    Ok(Some(settings))
}

impl Jobs {
    /// Runs until the task is dropped. Works only on the leader.
    pub async fn send_mail(self, settings: Option<Settings>) {
        let Some(settings) = settings else { return self.miss_mail().await };
        let (backend, keys, svtrids) = (self.cluster.clone(), self.ring.keys().clone(), self.trids.clone());
        Box::pin(Queue { backend, keys, svtrids, settings }.run(self.frame, move || speaks(&self.cluster)))
            .await;
    }

    /// Without a mail server, the job fails as long as a zone verifies its holders.
    async fn miss_mail(self) {
        let mut job = self.outgoing_job("mail", WITHOUT_SERVER);
        loop {
            job.wait().await;
            let check = async {
                let zones = tld::all(&self.cluster.store().view()).map_err(|fault| fault.to_string())?;
                match zones.iter().find(|(_, zone)| !zone.policy.verify.is_empty()) {
                    Some((name, _)) => Err(format!(
                        "the TLD {name} verifies registrants, but cluster.toml has no [mail] section: they get no mail, \
                         and their domains will leave the zone; see docs/OPERATIONS.md"
                    )),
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
    backlog: Mutex<outbox::Backlog>,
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
        let Ok(queue) = backlog.follow(&view).and_then(|_| backlog.queue(&view, now)) else { return Ok(()) };
        let since = |at: Option<Timestamp>| at.map_or(0, |at| (now.0 - at.0).max(0) / 1000);
        let number = |count: usize| i64::try_from(count).unwrap_or(i64::MAX);
        let seconds = Some(&Unit::Seconds);
        let figures = [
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
                since(queue.trouble.map(|(at, _)| at)),
            ),
        ];
        for (name, help, unit, value) in figures {
            let gauge = ConstGauge::new(value);
            gauge.encode(encoder.encode_descriptor(name, help, unit, MetricType::Gauge)?)?;
        }
        Ok(())
    }
}
