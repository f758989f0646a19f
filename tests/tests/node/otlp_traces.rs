//! Traces of commands over OTLP, from a node that was built with the feature `otlp`. That takes minutes, so the test only
//! runs with `NAMINGO_OTLP=1`.

use parking_lot::Mutex;
use serde_json::Value;
use std::{
    collections::{BTreeMap, BTreeSet},
    env,
    io::{self, BufReader, Write},
    net::{SocketAddr, TcpStream},
    path::Path,
    process::{Command, Stdio},
    sync::Arc,
};
use tests::{
    epp_session::Session,
    http_mock::{Request, accept, bind},
    process::Process,
    test_cluster::{PortRange, is_ready},
    wait_until,
};

/// A collector that keeps what it gets.
struct Collector {
    at: SocketAddr,
    received: Arc<Mutex<Vec<Value>>>,
}

impl Collector {
    fn open() -> Collector {
        let (listener, at) = bind();
        let received = Arc::new(Mutex::new(Vec::new()));
        let kept = received.clone();
        accept(listener, move |stream| take(stream, &kept));
        Collector { at, received }
    }

    /// The spans of a command, each with the node that sent it.
    fn spans(&self, svtrid: &str) -> Vec<(String, Value)> {
        let received = self.received.lock();
        let mut found = Vec::new();
        for resource in received.iter().flat_map(|body| body["resourceSpans"].as_array().unwrap()) {
            let node = attribute(&resource["resource"], "service.instance.id").unwrap();
            for scope in resource["scopeSpans"].as_array().unwrap() {
                let spans = scope["spans"].as_array().unwrap().iter();
                let own = spans.filter(|span| attribute(span, "svtrid").as_deref() == Some(svtrid));
                found.extend(own.map(|span| (node.clone(), span.clone())));
            }
        }
        found
    }
}

fn attribute(of: &Value, name: &str) -> Option<String> {
    let all = of["attributes"].as_array()?;
    let value = &all.iter().find(|attribute| attribute["key"] == name)?["value"];
    value["stringValue"].as_str().map(str::to_owned).or_else(|| Some(value["intValue"].to_string()))
}

/// Takes requests of one connection until it ends.
fn take(mut stream: &TcpStream, kept: &Mutex<Vec<Value>>) -> io::Result<()> {
    let mut reader = BufReader::new(stream);
    loop {
        let request = Request::read(&mut reader)?;
        kept.lock().push(serde_json::from_str(&request.body).unwrap());
        let answer = "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: 2\r\n\r\n{}";
        stream.write_all(answer.as_bytes())?;
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn collector_gets_spans_from_all_nodes_without_personal_data() {
    if env::var_os("NAMINGO_OTLP").is_none() {
        println!("SKIPPED: traces over OTLP: a node with them is only built with NAMINGO_OTLP=1");
        return;
    }
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap();
    let target = root.join("target/otlp");
    let build = ["build", "--package", "namingo-node", "--features", "otlp", "--target-dir"];
    let cargo = env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
    let built = Command::new(cargo).args(build).arg(&target).current_dir(root).status().unwrap();
    assert!(built.success());

    let collector = Collector::open();
    let ports = PortRange::take();
    let dir = tempfile::tempdir().unwrap();
    let mut dev = Command::new(target.join("debug/namingo-node"));
    dev.args(["dev", "--minimal", "--nodes", "3", "--port-offset", &ports.offset.to_string(), "--data-dir"])
        .arg(dir.path().join("dev"))
        .env("OTEL_EXPORTER_OTLP_ENDPOINT", format!("http://{}", collector.at))
        .env("OTEL_BSP_SCHEDULE_DELAY", "100");
    let mut running = Process::spawn(dev.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()));
    for port in [7090, 7190, 7290] {
        wait_until!(is_ready(ports.at(port)), "the node with port {port} is not ready");
    }
    let mut session = Session::open(ports.at(7700));
    session.login("alpha", "alpha-secret");
    let created = session.create("traced-name.example").unwrap();
    let svtrid = created.text("svTRID").unwrap();

    let wanted = ["command", "check", "submit", "lead", "log", "apply"];
    let mut nodes: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    let mut has_all_steps = || {
        for (node, step) in collector.spans(svtrid) {
            nodes.entry(step["name"].as_str().unwrap().to_owned()).or_default().insert(node);
        }
        wanted.iter().all(|step| nodes.contains_key(*step))
            && nodes["apply"].len() == 3
            && nodes["log"].len() == 3
    };
    wait_until!(has_all_steps(), "no trace has all steps");
    let steps = collector.spans(svtrid);
    let (_, whole) = steps.iter().find(|(_, step)| step["name"] == "command").unwrap();
    assert_eq!(attribute(whole, "verb").as_deref(), Some("domain:create"));
    assert!(attribute(whole, "code").unwrap().contains("1000"), "{whole}");
    for (_, step) in &steps {
        assert_eq!(step["traceId"], whole["traceId"]);
        assert!(step["name"] == "command" || step["parentSpanId"] == whole["spanId"], "{step}");
    }
    let all = format!("{:?}", collector.received.lock());
    for secret in ["alpha", "traced-name", "127.0.0.1"] {
        assert!(!all.contains(secret), "{secret} in {all}");
    }
    // If `dev` were killed, its nodes would hold their ports after the range is released.
    running.stop();
}
