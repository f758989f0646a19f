//! Metrics of the mail queue.

use parking_lot::Mutex;
use prometheus_client::{
    collector::Collector,
    encoding::{DescriptorEncoder, EncodeMetric},
    metrics::{MetricType, gauge::ConstGauge},
    registry::Unit,
};
use registry::{Timestamp, mail::outbox};
use std::{fmt, sync::Arc};
use storage::{Read, Store};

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
        let mut backlog = self.backlog.lock();
        let Ok(is_up_to_date) = backlog.catch_up(&view) else { return Ok(()) };
        let Ok(queue) = backlog.queue(&view, now) else { return Ok(()) };
        let Ok(closed_since) = outbox::server_closed_since(&view) else { return Ok(()) };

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
                "namingo_mail_count_partial",
                "Whether some of them may be missing (1), because a scrape reads a limited part of the journal",
                None,
                (!is_up_to_date).into(),
            ),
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
                since(closed_since),
            ),
        ];

        for (name, help, unit, value) in gauges {
            let gauge = ConstGauge::new(value);
            gauge.encode(encoder.encode_descriptor(name, help, unit, MetricType::Gauge)?)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use prometheus_client::registry::Registry;
    use registry::{
        Actor, Command, Standalone, SvTridGenerator, engine::tables::JOURNAL, mail::outbox::MailQueueAction,
    };

    #[test]
    fn a_count_is_marked_as_partial_until_the_last_row_is_read() {
        let standalone = Standalone::memory(Arc::new(|| Timestamp(1_800_000_000_000)));
        let svtrids = SvTridGenerator::new(1, 7);
        let add_row = || {
            let command = Command::MailQueueAction(MailQueueAction::Retry);
            standalone.run(command, Actor::operator("test"), svtrids.next()).unwrap();
        };
        let start_metrics = || {
            let mut registry = Registry::default();
            registry.register_collector(Box::new(MailCollector::new(standalone.store().clone(), false)));
            registry
        };
        let scrape = |registry: &Registry| net::metrics::exposition(registry).unwrap();

        for _ in 0..outbox::ROWS_MAX {
            add_row();
        }
        assert_eq!(standalone.store().view().range(&JOURNAL, ..).count(), outbox::ROWS_MAX);
        assert!(scrape(&start_metrics()).contains("\nnamingo_mail_count_partial 0\n"));

        add_row();
        let registry = start_metrics();
        assert!(scrape(&registry).contains("\nnamingo_mail_count_partial 1\n"));
        assert!(scrape(&registry).contains("\nnamingo_mail_count_partial 0\n"));
    }
}
