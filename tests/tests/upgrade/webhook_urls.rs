//! The leader seals the webhook URLs that 0.4.0 stored in clear.

use registry::{
    engine::tables::{self, WEBHOOK},
    webhook::{self, Webhook},
};
use serde_json::{Value, json};
use std::{
    io::{self, BufRead, BufReader, Read, Write},
    net::{TcpListener, TcpStream},
    sync::{Arc, mpsc},
    thread,
};
use storage::{DirDisk, Read as _, Store, StoreOptions};
use tests::{admin_cli::admin, api_client::ApiClient, test_cluster::TestCluster};

/// Answers a request, and returns its first line.
fn receive(stream: &TcpStream) -> io::Result<String> {
    let mut reader = BufReader::new(stream);
    let head = reader.by_ref().lines().take_while(|line| !line.as_ref().is_ok_and(String::is_empty));
    let head: Vec<String> = head.collect::<io::Result<_>>()?;
    let length =
        head.iter().find_map(|line| line.to_lowercase().strip_prefix("content-length: ")?.parse().ok());

    io::copy(&mut reader.by_ref().take(length.unwrap_or(0)), &mut io::sink())?;
    reader.into_inner().write_all(b"HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n")?;
    Ok(head.into_iter().next().unwrap_or_default())
}

/// Gives the only endpoint of a stopped node the row that 0.4.0 wrote.
fn store_in_clear(registry: &TestCluster, url: &str) {
    let disk = Arc::new(DirDisk::open(registry.data_dir.join("node-1/main")).unwrap());
    let store = Store::open(disk, tables::ALL, StoreOptions::default()).unwrap();
    let old = Webhook::clone(&webhook::all(&store.view()).unwrap()[0]);
    let new = Webhook { url: url.into(), sealed_url: None, ..old.clone() };

    let mut batch = store.begin();
    batch.replace(&WEBHOOK, &(old.registrar, old.id), &old, &new).unwrap();
    let header = batch.header().clone();
    batch.commit(header.index, header.meta);
    raft::flush_store(&store).unwrap();
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_stored_webhook_url_is_sealed_and_still_called_whole() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}/hook?key=Marker", listener.local_addr().unwrap());
    let (sender, requests) = mpsc::channel();
    thread::spawn(move || {
        for line in listener.incoming().filter_map(|stream| receive(&stream.ok()?).ok()) {
            drop(sender.send(line));
        }
    });

    let mut registry = TestCluster::start(1, 0);
    let api = ApiClient::new(&registry, 1, "alpha");
    let created = api.send("POST /webhooks", &json!({ "url": url, "event_types": ["domain.created"] }));
    assert_eq!(created.status, 201, "{created:?}");
    let id = created.body["id"].as_str().unwrap();

    assert!(registry.stop());
    store_in_clear(&registry, &url);
    registry.restart(1, 0);
    registry.wait_until("the URL is sealed", || {
        admin(&registry, "journal --command webhook_seal_url").contains(id)
    });
    assert_eq!(api.send(&format!("GET /webhooks/{id}"), &Value::Null).body["url"], url);

    assert_eq!(registry.session(1, "alpha").create("announced.example").unwrap().code, 1000);
    assert_eq!(requests.recv_timeout(tests::wait::TIMEOUT).unwrap(), "POST /hook?key=Marker HTTP/1.1");
}
