//! Feeds on loopback servers: a long one, a broken one and a silent one.

use super::admin;
use std::{
    fs,
    io::{self, BufRead, BufReader, BufWriter, Write},
    net::{TcpListener, TcpStream},
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    thread,
};
use tests::test_cluster::TestCluster;

/// The length of one line of the long feed.
const LONG_LINE: usize = 48 << 20;

/// Answers every request with `respond`. Returns the feed's section of `cluster.toml`.
fn serve(
    name: &str,
    respond: impl Fn(&mut BufWriter<TcpStream>) -> io::Result<()> + Send + 'static,
) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    thread::spawn(move || {
        for stream in listener.incoming().map_while(Result::ok) {
            BufReader::new(&stream)
                .lines()
                .map_while(Result::ok)
                .take_while(|line| !line.is_empty())
                .for_each(drop);
            let _ = respond(&mut BufWriter::new(stream));
        }
    });
    format!("[feed.{name}]\nurl = \"http://{address}/\"\ncategory = \"phishing\"\nevery_minutes = 1\n")
}

/// The most memory that a process has had, in bytes.
fn peak_memory(pid: i32) -> usize {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).unwrap();
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:")).unwrap();
    line.trim().trim_end_matches(" kB").parse::<usize>().unwrap() << 10
}

/// Starts a registry again with these feeds.
fn with_feeds(sections: &[String], speedup: &'static str) -> TestCluster {
    let mut registry = TestCluster::start_with_fixed_clock(1, "2027-03-01T12:00:00Z");
    assert!(registry.stop());
    registry.configure("[repository]", &format!("{}[repository]", sections.concat()));
    registry.speedup = speedup;
    registry.start_node(1);
    registry
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_long_feed_opens_one_case_in_bounded_memory() {
    let lines: usize = test_support::by_size(5_000, 200_000);
    let requests = Arc::new(AtomicUsize::new(0));
    let counter = requests.clone();
    // the first answer is short, so that the memory before the long one is known
    let feed = serve("long", move |out| {
        let is_long = counter.load(Ordering::Relaxed) == 1;
        out.write_all(b"HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n# a list\n")?;
        for n in 0..if is_long { lines } else { 1 } {
            writeln!(out, "https://www.name-{n}.{}/account/login?id={n}", ["test", "invalid"][n % 2])?;
        }
        if is_long {
            out.write_all(b"# ")?;
            (0..LONG_LINE >> 20).try_for_each(|_| out.write_all(&vec![b'x'; 1 << 20]))?;
            out.write_all(b"\n")?;
        }
        if counter.load(Ordering::Relaxed) > 0 {
            out.write_all(b"https://www.example.test/login\nEXAMPLE.test\n")?;
        }
        counter.fetch_add(usize::from(counter.load(Ordering::Relaxed) > 0), Ordering::Relaxed);
        Ok(())
    });
    let registry = with_feeds(&[feed], "feed-long=5");
    registry.wait_logged("an abuse feed was read");
    let before = peak_memory(registry.pid(1));
    let readings = registry.log().matches("an abuse feed was read").count();
    requests.store(1, Ordering::Relaxed);
    registry.wait_until("another reading", || {
        registry.log().matches("an abuse feed was read").count() >= readings + 2
    });
    assert!(registry.log().contains(&(lines + 2).to_string()), "{}", registry.log());
    // Linux records the peak lazily and inexactly, so it can fall a little.
    let growth = peak_memory(registry.pid(1)).saturating_sub(before);
    println!("{lines} lines: the peak memory grew by {growth} bytes");
    assert!(growth < LONG_LINE / 2, "{growth}");

    let all: Vec<serde_json::Value> =
        serde_json::from_str(&admin(&registry, "--json case list --queue all")).unwrap();
    assert_eq!(all.len(), 1);
    assert!(admin(&registry, "case show 1").contains("hxxps://www[.]example[.]test/login"));
    assert!(!registry.session(1, "alpha").info("example.test").unwrap().xml.contains("serverHold"));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn broken_and_silent_feeds_only_raise_their_alerts() {
    let feeds = [
        serve("cut", |out| out.write_all(b"HTTP/1.1 200 OK\r\nContent-Length: 999\r\n\r\nexample.test\n")),
        serve("page", |out| out.write_all(b"HTTP/1.1 200 OK\r\n\r\n<html>\nhttps://example.test/\n")),
        serve("silent", |out| io::copy(out.get_mut(), &mut io::sink()).map(drop)),
    ];
    let registry = with_feeds(&feeds, "feed-cut=200,feed-page=200,feed-silent=200");
    for job in ["feed-cut", "feed-page", "feed-silent"] {
        registry.wait_overdue(1, job);
    }
    assert_eq!(registry.overdue_jobs(1).len(), 3);
    assert_eq!(admin(&registry, "--json case list --queue all").trim(), "[]");
    registry.session(1, "alpha").register("still-works.example");
}
