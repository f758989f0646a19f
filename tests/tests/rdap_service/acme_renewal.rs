//! A mock authority issues six-day certificates, asks for an early renewal, and answers 429 and 502.

use crate::alerts::prometheus_harness::Prometheus;
use data_encoding::BASE64URL_NOPAD;
use parking_lot::Mutex;
use rcgen::{CertificateParams, CertificateSigningRequestParams, Issuer, KeyIdMethod, KeyPair};
use registry::Timestamp;
use rustls::{ServerConnection, StreamOwned};
use serde_json::{Value, json};
use std::{
    fs,
    io::{self, BufReader, Read, Write},
    net::TcpListener,
    sync::Arc,
    thread,
    time::{Duration, SystemTime, UNIX_EPOCH},
};
use tests::{http_mock::Request, test_cluster::TestCluster};

/// The first certificate has the key identifier and the serial of the example in RFC 9773 section 4.1.
const KEY_ID: &[u8] = b"\x69\x88\x5b\x6b\x87\x46\x40\x41\xe1\xb3\x7b\x84\x7b\xa0\xae\x2c\xde\x01\xc8\xd4";
const FIRST_SERIAL: u64 = 0x8765_4321;
const FIRST_ID: &str = "aYhba4dGQEHhs3uEe6CuLN4ByNQ.AIdlQyE";
const DAY_S: i64 = 86_400;

#[derive(Default)]
struct Authority {
    url: String,
    /// When all certificates begin.
    start_s: i64,
    /// For the first certificate. Later ones have no renewal information.
    window: [i64; 2],
    is_limited: bool,
    /// The start of the path whose next request fails at a proxy.
    outage: Option<&'static str>,
    /// The field `replaces` of each order.
    orders: Vec<Value>,
    issued: u64,
    certificate: Option<String>,
}

impl Authority {
    /// It borrows the cluster's test certificate for its own HTTPS.
    fn start(registry: &TestCluster) -> Arc<Mutex<Authority>> {
        let dir = registry.data_dir.join("node-1");
        let identity = net::tls::ServerIdentity::load(&dir.join("epp.crt"), &dir.join("epp.key")).unwrap();
        let tls = identity.web_config().unwrap();
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let authority = Arc::new(Mutex::new(Authority {
            url: format!("https://{}", listener.local_addr().unwrap()),
            start_s: SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs().try_into().unwrap(),
            ..Authority::default()
        }));

        let shared = authority.clone();
        thread::spawn(move || {
            for tcp in listener.incoming().flatten() {
                drop(serve(StreamOwned::new(ServerConnection::new(tls.clone()).unwrap(), tcp), &shared));
            }
        });
        authority
    }

    /// The status with further headers, and the body.
    fn answer(&mut self, path: &str, payload: &Value) -> (&'static str, String) {
        if self.outage.take_if(|start| path.starts_with(*start)).is_some() {
            return ("502 Bad Gateway", "<h1>Bad Gateway</h1>".to_owned());
        }

        let url = self.url.clone();
        let problem = |kind: &str| {
            json!({ "type": format!("urn:ietf:params:acme:error:{kind}"), "detail": kind }).to_string()
        };
        let body = match path {
            "/directory" => json!({
                "newNonce": format!("{url}/nonce"), "newAccount": format!("{url}/account"),
                "newOrder": format!("{url}/new-order"), "renewalInfo": format!("{url}/info"),
            }),
            "/nonce" => return ("200 OK", String::new()),
            "/account" => json!({ "status": "valid" }),
            "/new-order" => {
                self.orders.push(payload["replaces"].clone());
                if self.is_limited {
                    return ("429 Too Many Requests\r\nRetry-After: 122400", problem("rateLimited"));
                } else if payload["replaces"].is_string() {
                    // This is no rate limit, so the header must not hold up the next order.
                    return ("409 Conflict\r\nRetry-After: 86400", problem("alreadyReplaced"));
                }
                self.certificate = None;
                self.order()
            }
            "/order" => self.order(),
            "/authorization" => {
                json!({ "status": "valid", "identifier": { "type": "dns", "value": "epp.nic.test" }, "challenges": [] })
            }
            "/finalize" => {
                self.issue(&decode(&payload["csr"]));
                self.order()
            }
            "/certificate" => return ("200 OK", self.certificate.clone().unwrap()),
            _ if path == format!("/info/{FIRST_ID}") => {
                let [start, end] =
                    self.window.map(|offset| Timestamp((self.start_s + offset) * 1000).to_string());
                let info = json!({ "suggestedWindow": { "start": start, "end": end }, "explanationURL": format!("{url}/incident") });
                return ("200 OK\r\nRetry-After: Sun, 06 Nov 1994 08:49:37 GMT", info.to_string());
            }
            _ => return ("404 Not Found", problem("malformed")),
        };
        ("200 OK", body.to_string())
    }

    fn order(&self) -> Value {
        let url = &self.url;
        json!({
            "status": if self.certificate.is_some() { "valid" } else { "ready" },
            "authorizations": [format!("{url}/authorization")],
            "finalize": format!("{url}/finalize"),
            "certificate": self.certificate.as_ref().map(|_| format!("{url}/certificate")),
        })
    }

    fn issue(&mut self, csr: &[u8]) {
        let mut own = CertificateParams::default();
        own.key_identifier_method = KeyIdMethod::PreSpecified(KEY_ID.to_vec());
        let issuer = Issuer::new(own, KeyPair::generate().unwrap());

        let mut request = CertificateSigningRequestParams::from_der(&csr.into()).unwrap();
        let start = UNIX_EPOCH + Duration::from_secs(self.start_s.unsigned_abs());
        request.params.not_before = start.into();
        request.params.not_after = (start + Duration::from_hours(6 * 24)).into();
        request.params.serial_number = Some((FIRST_SERIAL + self.issued).into());
        request.params.use_authority_key_identifier_extension = true;
        self.certificate = Some(request.signed_by(&issuer).unwrap().pem());
        self.issued += 1;
    }
}

fn decode(field: &Value) -> Vec<u8> {
    BASE64URL_NOPAD.decode(field.as_str().unwrap_or_default().as_bytes()).unwrap()
}

fn serve(stream: impl Read + Write, authority: &Mutex<Authority>) -> io::Result<()> {
    let mut reader = BufReader::new(stream);
    let request = Request::read(&mut reader)?;
    let signed: Value = serde_json::from_str(&request.body).unwrap_or_default();
    let payload: Value = serde_json::from_slice(&decode(&signed["payload"])).unwrap_or_default();

    let mut authority = authority.lock();
    let (status, body) = authority.answer(&request.path, &payload);
    let headers = format!("Replay-Nonce: bm9uY2U\r\nLocation: {}/order\r\nConnection: close", authority.url);
    let response = format!("HTTP/1.1 {status}\r\n{headers}\r\nContent-Length: {}\r\n\r\n{body}", body.len());
    reader.get_mut().write_all(response.as_bytes())?;
    reader.get_mut().flush()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn renewal_follows_the_servers_window_and_its_retry_after() {
    let mut registry = TestCluster::start(1, 0);
    assert!(registry.stop());
    let shared = Authority::start(&registry);
    let authority = || shared.lock();
    let url = authority().url.clone();
    let start_s = authority().start_s;
    registry.configure(
        "[node.1]",
        &format!(
            "[acme]\ndirectory = '{url}/directory'\nagree_to_terms = true\nca_file = 'node-1/ca.crt'\n\
         [node.1]\nepp_acme = 'epp.nic.test'\nacme_http = '{}'",
            registry.at(1, 7014)
        ),
    );
    let wait_due = |registry: &TestCluster, after_s: i64| {
        let due = || registry.count(1, "namingo_certificate_renewal_due_seconds{certificate=\"epp\"}") as i64;
        registry.wait_until(&format!("the renewal is due after {after_s} s"), || due() == start_s + after_s);
    };
    let wait_postponed = |registry: &TestCluster| {
        registry.wait_until("the job waits", || {
            registry.try_admin(1, &["jobs", "status", "--json"]).1.contains("asks to wait until")
        });
    };

    authority().window = [4 * DAY_S, 4 * DAY_S + 1];
    authority().outage = Some("/new-order");
    registry.speedup = "acme=40";
    registry.start_node(1);
    let Some(prometheus) = Prometheus::watch(&registry) else { return };
    wait_due(&registry, 4 * DAY_S);
    registry.wait_logged("/incident");
    registry.wait_logged("the ACME server is unavailable: 502 Bad Gateway");
    authority().outage = Some("/info/");
    authority().window = [7 * DAY_S, 8 * DAY_S];
    wait_due(&registry, 6 * DAY_S * 9 / 10);

    // The authority is about to revoke the certificate, but takes no order for 34 hours.
    authority().is_limited = true;
    authority().window = [-2, -1];
    wait_postponed(&registry);
    prometheus.wait_firing("CertificateEnds");
    authority().is_limited = false;
    registry.kill(1);
    registry.start_node(1);
    wait_postponed(&registry);
    assert_eq!(authority().orders, [Value::Null, json!(FIRST_ID)]);

    fs::remove_file(registry.data_dir.join("node-1/acme_certificates/epp.retry-after")).unwrap();
    wait_due(&registry, 3 * DAY_S);
    assert_eq!(authority().orders[2..], [json!(FIRST_ID), Value::Null]);
    registry.wait_until("Prometheus has seen the new certificate", || {
        !prometheus
            .query(&format!("namingo_certificate_renewal_due_seconds == {}", start_s + 3 * DAY_S))
            .is_empty()
    });
    prometheus.wait_resolved("CertificateEnds");
}
