//! Restores in a row, as a registrar sees them: by EPP, by the list of events, and by a webhook.

use super::{Shell, change, start_archiving};
use serde_json::{Value, json};
use std::{
    collections::BTreeMap,
    io::{self, BufReader, Write},
    net::{TcpListener, TcpStream},
    sync::mpsc,
    thread,
};
use tests::{
    admin_cli::admin,
    api_client::ApiClient,
    http_mock::Request,
    process::Process,
    test_cluster::{THIS_RELEASE, TestCluster, run_command},
};

/// A registrar that remembers every identifier that it has seen.
struct Witness {
    api: ApiClient,
    /// The bodies that its webhook has got.
    deliveries: mpsc::Receiver<Value>,
    /// What each ROID and event ID stands for.
    meanings: BTreeMap<String, String>,
    /// Every cursor that it has got.
    cursors: Vec<String>,
}

fn receive(mut stream: &TcpStream) -> io::Result<Value> {
    let request = Request::read(&mut BufReader::new(stream))?;
    stream.write_all(b"HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n")?;
    Ok(serde_json::from_str(&request.body)?)
}

impl Witness {
    fn new(registry: &TestCluster) -> Witness {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("http://{}/", listener.local_addr().unwrap());
        let (sender, deliveries) = mpsc::channel();
        thread::spawn(move || {
            // A node that is killed leaves a request incomplete.
            for body in listener.incoming().filter_map(|stream| receive(&stream.ok()?).ok()) {
                drop(sender.send(body));
            }
        });

        let api = ApiClient::new(registry, 1, "alpha");
        assert_eq!(api.send("POST /webhooks", &json!({ "url": url })).status, 201);
        Witness { api, deliveries, meanings: BTreeMap::new(), cursors: vec!["evt_0_0_0".into()] }
    }

    fn note(&mut self, identifier: &str, meaning: &str) {
        let known = self.meanings.entry(identifier.to_owned()).or_insert_with(|| meaning.to_owned());
        assert_eq!(known.as_str(), meaning, "{identifier} has two meanings");
    }

    /// Returns the name of the event's object.
    fn note_event(&mut self, event: &Value) -> String {
        let name = event["data"]["name"].as_str().unwrap();
        self.note(event["id"].as_str().unwrap(), &format!("{} {name}", event["type"]));
        name.to_owned()
    }

    /// Registers three domains. Every earlier cursor must lead to them, and the webhook must get them.
    fn register(&mut self, registry: &TestCluster, prefix: &str) {
        let names = [1, 2, 3].map(|number| format!("{prefix}-{number}.example"));
        let mut session = registry.session(1, "alpha");
        for name in &names {
            session.register(name);
            self.note(session.info(name).unwrap().text("roid").unwrap(), name);
        }

        let mut newest = String::new();
        for cursor in self.cursors.clone() {
            let page = self.api.send(&format!("GET /events?after={cursor}"), &Value::Null).body;
            let listed: Vec<String> =
                page["items"].as_array().unwrap().iter().map(|it| self.note_event(it)).collect();
            assert!(listed.ends_with(&names), "after {cursor}: {listed:?}");
            page["cursor"].as_str().unwrap().clone_into(&mut newest);
        }
        self.cursors.push(newest);

        let mut missing = Vec::from(names);
        registry.wait_until("the webhook has got the events", || {
            while let Ok(event) = self.deliveries.try_recv() {
                let name = self.note_event(&event);
                missing.retain(|wanted| *wanted != name);
            }
            missing.is_empty()
        });
    }
}

/// Restores into a new directory, and starts the node at the old addresses. It archives no log during the test.
pub(super) fn restore(registry: &TestCluster, shell: &Shell, dir: &str, options: &str) -> (Value, Process) {
    let restored = shell.json(&format!(
        "mkdir {dir}; sed 's/^log_every_s.*/log_every_s = 3600/' cluster.toml > {dir}/cluster.toml; \
         namingo-admin backup restore --from backup --keys exported.keys --config {dir}/cluster.toml {options}"
    ));
    let config = registry.data_dir.join(dir).join("cluster.toml");
    let node =
        Process::spawn(&mut run_command(THIS_RELEASE, &config, restored["first_node"].as_u64().unwrap()));
    registry.wait_node(1);
    (restored, node)
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn no_identifier_has_two_meanings_after_restores_in_a_row() {
    let mut registry = TestCluster::start(1, 0);
    let location = registry.data_dir.join("backup");
    let shell = start_archiving(&mut registry, 1, location.to_str().unwrap());

    let mut witness = Witness::new(&registry);
    let created = admin(&registry, "registrar api-token create alpha --name leaked");
    let token = created.split_whitespace().find(|word| word.starts_with("nmg_")).unwrap().to_owned();
    let leaked = ApiClient { token, ..witness.api.clone() };
    witness.register(&registry, "kept");
    let (instant, _) = change(&registry, 1, "last-kept");
    admin(&registry, "registrar api-token revoke alpha --name leaked");
    witness.register(&registry, "lost");
    let (end, _) = change(&registry, 1, "last-lost");
    change(&registry, 1, "later");
    shell.wait_archived(&registry, &end);
    assert!(registry.stop());
    let original = shell.run("ls backup");

    let (restored, node) = restore(&registry, &shell, "first", &format!("--at {instant}"));
    let lost = &restored["lost"]["changes"][0];
    assert!(lost["object"] == "API token leaked of alpha" && lost["repeated"] == true, "{restored}");
    assert_eq!(leaked.send("GET /domains", &Value::Null).status, 401);
    let events = shell.run("cat first/lost-events/alpha.jsonl");
    assert!(events.contains("lost-3.example") && !events.contains("kept"), "{events}");
    for line in events.lines() {
        witness.note_event(&serde_json::from_str(line).unwrap());
    }

    let hold = "namingo-admin --data-dir first restore-hold";
    let next_invoice = || shell.json(&format!("{hold} status"))["next_invoice"].as_str().unwrap().to_owned();
    let raised = next_invoice().replace("-000001", "-000040");
    shell.run(&format!("{hold} raise-number {raised}"));
    assert_eq!(next_invoice(), raised);
    let refusal = shell.try_run(&format!("{hold} raise-number {raised}")).unwrap_err();
    assert!(refusal.contains("name a higher one"), "{refusal}");
    shell.run(&format!("{hold} resume; namingo-admin --data-dir first backup create"));

    // The node is killed, and no backup has these names.
    witness.register(&registry, "unarchived");
    drop(node);
    let (_, node) = restore(&registry, &shell, "second", "");
    shell.run("namingo-admin --data-dir second restore-hold resume");
    witness.register(&registry, "second");
    drop(node);

    // The first backup once more, from a location that knows nothing of the other two clusters.
    shell.run(&format!("mv backup all; mkdir backup; mv all/{} backup", original.trim()));
    let (_, _node) = restore(&registry, &shell, "third", &format!("--at {instant} --no-repeat"));
    assert_eq!(leaked.send("GET /domains", &Value::Null).status, 200);
    shell.run("namingo-admin --data-dir third restore-hold resume");
    witness.register(&registry, "third");
}
