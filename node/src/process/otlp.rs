//! Sends the spans of registrars' commands to an OpenTelemetry collector. Only builds with the feature `otlp` have
//! this, and only if `OTEL_EXPORTER_OTLP_ENDPOINT` names a collector.
//!
//! All ids follow from the svTRID. So what several nodes send about a command becomes one trace, although the nodes
//! never exchange trace context. A span has a name, times, command and result code: nothing that a client wrote.

use async_trait::async_trait;
use opentelemetry::{
    InstrumentationScope, KeyValue, SpanId, TraceFlags, TraceId,
    trace::{SpanContext, SpanKind, Status, TraceState},
};
use opentelemetry_http::{Bytes, HttpClient, HttpError, Request, Response, hyper::HyperClient};
use opentelemetry_otlp::{Protocol, SpanExporter, WithExportConfig, WithHttpConfig};
use opentelemetry_sdk::{
    Resource,
    trace::{BatchSpanProcessor, SpanData, SpanEvents, SpanLinks, SpanProcessor},
};
use parking_lot::Mutex;
use registry::engine::trace_spans::{ROOT, TARGET};
use ring::digest::{SHA256, digest};
use std::{
    env, fmt,
    sync::Arc,
    time::{Duration, SystemTime},
};
use tokio::runtime::Runtime;
use tracing::{
    Id, Subscriber,
    field::{Field, Visit},
    span::{Attributes, Record},
};
use tracing_subscriber::{Layer, filter::Directive, layer::Context, registry::LookupSpan};

const ENDPOINT: &str = "OTEL_EXPORTER_OTLP_ENDPOINT";
/// The fraction of all commands that is traced, from 0 to 1.
const PART: &str = "OTEL_TRACES_SAMPLER_ARG";
/// How long the collector may take to respond. It includes the look-up, in which each dead resolver takes 5 s.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(20);

static SENDER: Mutex<Option<Arc<BatchSpanProcessor>>> = Mutex::new(None);

/// Collects the spans and queues them. If the queue is full, they are dropped.
pub struct Traces {
    sender: Arc<BatchSpanProcessor>,
    scope: InstrumentationScope,
    /// Commands whose id begins with a smaller number are traced.
    below: u64,
}

/// Starts sending, if there is a collector.
pub fn start(node: Option<u64>) -> Option<Traces> {
    env::var_os(ENDPOINT)?;
    let sender =
        sender(node).inspect_err(|reason| eprintln!("namingo-node: no traces are sent: {reason}")).ok()?;
    *SENDER.lock() = Some(sender.clone());
    let part: f64 = env::var(PART).ok().and_then(|text| text.parse().ok()).unwrap_or(1.0);
    let below = (part.clamp(0.0, 1.0) * u64::MAX as f64) as u64;
    Some(Traces { sender, scope: InstrumentationScope::builder("namingo").build(), below })
}

/// Lets the spans pass the filter of the log, whatever it is.
pub fn always() -> Directive {
    format!("{TARGET}=info").parse().expect("a target and a level are a directive")
}

fn sender(node: Option<u64>) -> Result<Arc<BatchSpanProcessor>, Box<dyn std::error::Error>> {
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(1)
        .thread_name("traces")
        .enable_all()
        .build()?;
    let client =
        Client { runtime, http: Arc::new(HyperClient::with_default_connector(RESPONSE_TIMEOUT, None)) };
    let exporter = SpanExporter::builder()
        .with_http()
        .with_http_client(client)
        .with_protocol(Protocol::HttpJson)
        .build()?;
    let mut sender = BatchSpanProcessor::builder(exporter).build();
    let instance = node.map_or_else(|| "dev".to_owned(), |id| format!("node {id}"));
    let resource = Resource::builder()
        .with_service_name("namingo")
        .with_attribute(KeyValue::new("service.instance.id", instance))
        .build();
    sender.set_resource(&resource);
    Ok(Arc::new(sender))
}

/// Sends what is queued, because the process is about to end.
pub fn flush() {
    let sender = SENDER.try_lock().and_then(|mut sender| sender.take());
    if let Some(sender) = sender {
        drop(sender.shutdown_with_timeout(Duration::from_secs(1)));
    }
}

/// The exporter runs on a thread of its own, and the client needs a runtime.
struct Client {
    runtime: Runtime,
    http: Arc<HyperClient>,
}

impl fmt::Debug for Client {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Client")
    }
}

#[async_trait]
impl HttpClient for Client {
    async fn send_bytes(&self, request: Request<Bytes>) -> Result<Response<Bytes>, HttpError> {
        let http = self.http.clone();
        self.runtime.spawn(async move { http.send_bytes(request).await }).await?
    }
}

/// A span that has not ended.
#[derive(Default)]
struct Open {
    begun: Option<SystemTime>,
    name: String,
    svtrid: String,
    command: Option<String>,
    code: Option<i64>,
}

impl Visit for Open {
    fn record_debug(&mut self, field: &Field, value: &dyn fmt::Debug) {
        if field.name() == "svtrid" {
            self.svtrid = format!("{value:?}");
        }
    }

    fn record_str(&mut self, field: &Field, value: &str) {
        match field.name() {
            "name" => value.clone_into(&mut self.name),
            "verb" => self.command = Some(value.to_owned()),
            _ => {}
        }
    }

    fn record_u64(&mut self, _code: &Field, value: u64) {
        self.code = i64::try_from(value).ok();
    }
}

/// The ids of a command's trace and of its root span.
fn ids(svtrid: &str) -> (TraceId, SpanId) {
    let hash = digest(&SHA256, svtrid.as_bytes());
    let bytes = |from: usize| {
        let mut bytes = [0; 8];
        bytes.copy_from_slice(&hash.as_ref()[from..from + 8]);
        bytes
    };
    let trace = u128::from(u64::from_be_bytes(bytes(0))) << 64 | u128::from(u64::from_be_bytes(bytes(8)));
    (TraceId::from(trace), SpanId::from_bytes(bytes(16)))
}

impl Traces {
    fn is_traced(&self, svtrid: &str) -> bool {
        let (trace, _) = ids(svtrid);
        let mut first = [0; 8];
        first.copy_from_slice(&trace.to_bytes()[..8]);
        u64::from_be_bytes(first) <= self.below
    }

    fn send(&self, step: Open, own: u64) {
        let (trace, whole) = ids(&step.svtrid);
        let is_root = step.name == ROOT;
        let (own, parent) = if is_root { (whole, SpanId::INVALID) } else { (SpanId::from(own), whole) };
        let mut attributes = vec![KeyValue::new("svtrid", step.svtrid)];
        attributes.extend(step.command.map(|command| KeyValue::new("verb", command)));
        attributes.extend(step.code.map(|code| KeyValue::new("code", code)));
        let now = SystemTime::now();
        self.sender.on_end(SpanData {
            span_context: SpanContext::new(trace, own, TraceFlags::SAMPLED, false, TraceState::default()),
            parent_span_id: parent,
            parent_span_is_remote: false,
            span_kind: if is_root { SpanKind::Server } else { SpanKind::Internal },
            name: step.name.into(),
            start_time: step.begun.unwrap_or(now),
            end_time: now,
            attributes,
            dropped_attributes_count: 0,
            events: SpanEvents::default(),
            links: SpanLinks::default(),
            status: Status::Unset,
            instrumentation_scope: self.scope.clone(),
        });
    }
}

impl<S: Subscriber + for<'a> LookupSpan<'a>> Layer<S> for Traces {
    fn on_new_span(&self, attributes: &Attributes<'_>, id: &Id, context: Context<'_, S>) {
        if attributes.metadata().target() != TARGET {
            return;
        }
        let mut step = Open { begun: Some(SystemTime::now()), ..Open::default() };
        attributes.record(&mut step);
        if let Some(span) = context.span(id).filter(|_| self.is_traced(&step.svtrid)) {
            span.extensions_mut().insert(step);
        }
    }

    fn on_record(&self, id: &Id, values: &Record<'_>, context: Context<'_, S>) {
        if let Some(span) = context.span(id)
            && let Some(step) = span.extensions_mut().get_mut::<Open>()
        {
            values.record(step);
        }
    }

    fn on_close(&self, id: Id, context: Context<'_, S>) {
        let step = context.span(&id).and_then(|span| span.extensions_mut().remove::<Open>());
        if let Some(step) = step {
            self.send(step, random::u64());
        }
    }
}
