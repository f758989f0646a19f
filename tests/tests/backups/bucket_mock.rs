//! A bucket in memory that can be slow, silent or empty, or fail for one file. It records the requests.

use crate::runbooks::cluster_harness::Deployment;
use parking_lot::{Mutex, MutexGuard};
use percent_encoding::percent_decode_str;
use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::Write as _,
    fs,
    hash::{BuildHasher, BuildHasherDefault, DefaultHasher},
    io::{self, BufRead, BufReader, Read, Write},
    net::{SocketAddr, TcpStream},
    sync::Arc,
    thread,
    time::Duration,
};
use test_support::files_below;
use tests::{http_mock, wait_until};

pub const LOCATION: &str = "s3://store/main";
/// How many keys a page of a listing has, as at Amazon.
const PAGE_KEYS: usize = 1000;

type Objects = BTreeMap<String, Vec<u8>>;

#[derive(Default)]
pub struct BucketState {
    pub objects: Objects,
    pub delay: Duration,
    pub is_silent: bool,
    /// The key for which each download gets the status 500.
    pub failing: Option<String>,
    /// While this is set, no backup can finish.
    pub holds_manifests: bool,
    /// So many further requests see `unmounted` instead of `objects`.
    pub unmounted_requests: usize,
    unmounted: Objects,
    /// Each as `METHOD KEY`. A listing has the method `LIST`, and its prefix.
    pub requests: Vec<String>,
}

pub struct BucketMock {
    at: SocketAddr,
    state: Arc<Mutex<BucketState>>,
}

struct Request {
    method: String,
    key: String,
    query: BTreeMap<String, String>,
    is_conditional: bool,
    body: Vec<u8>,
}

impl BucketMock {
    /// Moves the backups of a stopped cluster into a new bucket. Shell commands get its settings with `. ./bucket.env`.
    pub fn take_over(deployment: &Deployment) -> BucketMock {
        let dir = deployment.path("data/backup");
        let mut state = BucketState::default();
        for file in files_below(&dir) {
            let key = format!("main/{}", file.strip_prefix(&dir).unwrap().display());
            state.objects.insert(key, fs::read(file).unwrap());
        }

        let (listener, at) = http_mock::bind();
        let state = Arc::new(Mutex::new(state));
        let shared = state.clone();
        http_mock::accept(listener, move |stream| serve(stream, &shared));
        let bucket = BucketMock { at, state };

        let config = deployment.path("cluster.toml");
        let text = fs::read_to_string(&config).unwrap();
        fs::write(config, text.replace("\"data/backup\"", &format!("{LOCATION:?}"))).unwrap();
        let exports = bucket.environment().into_iter().map(|(name, value)| format!("export {name}={value}"));
        fs::write(deployment.path("bucket.env"), Vec::from_iter(exports).join("\n")).unwrap();
        bucket
    }

    pub fn state(&self) -> MutexGuard<'_, BucketState> {
        self.state.lock()
    }

    pub fn environment(&self) -> Vec<(&'static str, String)> {
        vec![
            ("AWS_ACCESS_KEY_ID", "test".to_owned()),
            ("AWS_SECRET_ACCESS_KEY", "test".to_owned()),
            ("AWS_EC2_METADATA_DISABLED", "true".to_owned()),
            ("AWS_ENDPOINT_URL", format!("http://{}", self.at)),
            ("AWS_ALLOW_HTTP", "true".to_owned()),
        ]
    }

    /// The keys of the manifests, oldest first.
    pub fn manifests(&self) -> Vec<String> {
        self.state().objects.keys().filter(|key| is_manifest(key)).cloned().collect()
    }
}

pub fn is_manifest(key: &str) -> bool {
    key.contains("/history/state/") && key.ends_with("/backup.json")
}

fn serve(mut stream: &TcpStream, shared: &Mutex<BucketState>) -> io::Result<()> {
    stream.set_nodelay(true)?;
    let mut reader = BufReader::new(stream);
    loop {
        let request = Request::read(&mut reader)?;
        let mut state = shared.lock();
        if state.is_silent {
            continue;
        }
        let (status, body) = state.respond(&request);
        let delay = state.delay;
        drop(state);

        if request.method == "PUT" && is_manifest(&request.key) {
            wait_until!(!shared.lock().holds_manifests, "the test still holds the manifests");
        }
        thread::sleep(delay);
        let mut response = format!(
            "HTTP/1.1 {status} Status\r\nETag: {}\r\nLast-Modified: Mon, 04 Jan 2027 12:00:00 GMT\r\n\
             Content-Length: {}\r\n\r\n",
            tag(&body),
            body.len()
        )
        .into_bytes();
        if request.method != "HEAD" {
            response.extend(body);
        }
        stream.write_all(&response)?;
    }
}

fn tag(content: &[u8]) -> String {
    format!("\"{:x}\"", BuildHasherDefault::<DefaultHasher>::default().hash_one(content))
}

impl Request {
    /// That of `http_mock` takes only text.
    fn read(reader: &mut BufReader<&TcpStream>) -> io::Result<Request> {
        let mut head = String::new();
        while !head.ends_with("\r\n\r\n") {
            if reader.read_line(&mut head)? == 0 {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
        }
        let length = head.lines().find_map(|line| line.strip_prefix("content-length: "));
        let mut body = vec![0; length.map_or(0, |length| length.parse().unwrap())];
        reader.read_exact(&mut body)?;

        let words = Vec::from_iter(head.split(' ').take(2));
        let (path, query) = words[1].split_once('?').unwrap_or((words[1], ""));
        let key = path.trim_start_matches("/store").trim_start_matches('/');
        Ok(Request {
            method: words[0].to_owned(),
            key: percent_decode_str(key).decode_utf8_lossy().into_owned(),
            query: form_urlencoded::parse(query.as_bytes()).into_owned().collect(),
            is_conditional: head.contains("if-none-match"),
            body,
        })
    }

    fn parameter(&self, name: &str) -> &str {
        self.query.get(name).map_or("", String::as_str)
    }
}

impl BucketState {
    fn respond(&mut self, request: &Request) -> (u16, Vec<u8>) {
        let Request { method, key, .. } = request;
        let method = if request.query.contains_key("list-type") { "LIST" } else { method.as_str() };
        self.requests.push(format!("{method} {key}{}", request.parameter("prefix")));
        let objects = if self.unmounted_requests > 0 { &mut self.unmounted } else { &mut self.objects };
        self.unmounted_requests = self.unmounted_requests.saturating_sub(1);

        match method {
            "LIST" => (200, list(objects, request).into_bytes()),
            "GET" | "HEAD" if self.failing.as_ref() == Some(key) => (500, Vec::new()),
            "GET" | "HEAD" => objects.get(key).map_or((404, Vec::new()), |content| (200, content.clone())),
            "PUT" if request.is_conditional && objects.contains_key(key) => (412, Vec::new()),
            "PUT" => {
                objects.insert(key.clone(), request.body.clone());
                (200, Vec::new())
            }
            "POST" => (200, delete(objects, &String::from_utf8_lossy(&request.body)).into_bytes()),
            _ => (501, Vec::new()),
        }
    }
}

fn list(objects: &Objects, request: &Request) -> String {
    let prefix = request.parameter("prefix");
    let after = request.parameter("start-after").max(request.parameter("continuation-token"));
    let mut folders = BTreeSet::new();
    let mut files = Vec::new();
    for key in objects.keys().filter(|key| key.starts_with(prefix) && key.as_str() > after) {
        match key[prefix.len()..].split_once('/').filter(|_| request.query.contains_key("delimiter")) {
            Some((folder, _)) => drop(folders.insert(folder)),
            None => files.push(key),
        }
    }

    let mut text = "<ListBucketResult>".to_owned();
    for key in files.iter().take(PAGE_KEYS) {
        let content = &objects[*key];
        let _ = write!(
            text,
            "<Contents><Key>{key}</Key><Size>{}</Size><ETag>{}</ETag>\
             <LastModified>2027-01-04T12:00:00.000Z</LastModified></Contents>",
            content.len(),
            tag(content)
        );
    }
    for folder in folders {
        let _ = write!(text, "<CommonPrefixes><Prefix>{prefix}{folder}/</Prefix></CommonPrefixes>");
    }
    if files.len() > PAGE_KEYS {
        let _ = write!(text, "<NextContinuationToken>{}</NextContinuationToken>", files[PAGE_KEYS - 1]);
    }
    text + "</ListBucketResult>"
}

fn delete(objects: &mut Objects, body: &str) -> String {
    let mut text = "<DeleteResult>".to_owned();
    for (key, _) in body.split("<Key>").skip(1).filter_map(|rest| rest.split_once("</Key>")) {
        objects.remove(key);
        let _ = write!(text, "<Deleted><Key>{key}</Key></Deleted>");
    }
    text + "</DeleteResult>"
}
