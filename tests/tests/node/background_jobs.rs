//! The supervision of background jobs: on a paused clock, and as an operator sees it in a cluster.

use job::{Job, JobRegistry, JobSpec, JobStatus};
use serde_json::Value;
use std::{
    future::{pending, ready},
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use tests::test_cluster::TestCluster;
use tokio::time::{Instant, sleep, timeout};

const SECOND: Duration = Duration::from_secs(1);
const SPEC: JobSpec = JobSpec {
    every: SECOND,
    deadline: Duration::from_secs(10),
    retry: Duration::from_secs(2),
    retry_max: Duration::from_secs(8),
    grace: Duration::from_secs(20),
};

fn only(job_registry: &JobRegistry) -> JobStatus {
    let [status] = job_registry.status().try_into().unwrap();
    status
}

async fn succeed(job: &mut Job) {
    assert_eq!(job.run(ready(Ok::<_, String>(7))).await, Some(7));
}

async fn fail(job: &mut Job, error: &str) {
    assert_eq!(job.run(ready(Err::<(), _>(error))).await, None);
}

async fn pause_s(job: &mut Job) -> u64 {
    let before = Instant::now();
    job.wait().await;
    before.elapsed().as_secs()
}

#[tokio::test(start_paused = true)]
#[ignore = "system test: run with tests/run --all"]
async fn failures_back_off_and_make_a_job_overdue_until_it_succeeds() {
    let job_registry = JobRegistry::default();
    let mut job = job_registry.register("upload", SPEC);
    let mut seen = Vec::new();
    for _ in 0..4 {
        fail(&mut job, "store \"a\"\nis down").await;
        seen.push((pause_s(&mut job).await, only(&job_registry).overdue));
    }
    assert_eq!(seen, [(2, false), (4, false), (8, false), (8, true)]);
    let mut metrics = prometheus_client::registry::Registry::default();
    metrics.register_collector(Box::new(job_registry.clone()));
    let text = net::metrics::exposition(&metrics).unwrap();
    for sample in [
        "namingo_job_overdue{name=\"upload\"} 1\n",
        "namingo_job_failures_total{name=\"upload\"} 4\n",
        "namingo_job_last_success_seconds{name=\"upload\"} 0\n",
        "namingo_job_error_info{name=\"upload\",error=\"store 'a' is down\"} 1\n",
    ] {
        assert!(text.contains(sample), "no {sample} in {text}");
    }

    succeed(&mut job).await;
    let status = only(&job_registry);
    assert_eq!((status.overdue, status.consecutive_failures, pause_s(&mut job).await), (false, 0, 1));
    assert!(status.last_success_ms.is_some());
    assert_eq!(status.last_error.unwrap().text, "store \"a\" is down");
    drop(job);
    assert_eq!(job_registry.status(), []);
}

#[tokio::test(start_paused = true)]
#[ignore = "system test: run with tests/run --all"]
async fn a_hang_and_a_panic_are_errors() {
    let job_registry = JobRegistry::default();
    let mut job = job_registry.register("upload", SPEC);
    assert_eq!(job.run(pending::<Result<(), String>>()).await, None);
    assert_eq!(only(&job_registry).last_error.unwrap().text, "timed out: no progress for 10s");
    assert!(job.wait().await.was_interrupted);

    assert_eq!(job.run::<(), String>(async { panic!("row {} is missing", 7) }).await, None);
    assert_eq!(only(&job_registry).last_error.unwrap().text, "panicked: row 7 is missing");
    assert!(job.wait().await.was_interrupted);

    fail(&mut job, &"é".repeat(1000)).await;
    assert_eq!(only(&job_registry).last_error.unwrap().text, "é".repeat(150));
    assert!(!job.wait().await.was_interrupted);
}

#[tokio::test(start_paused = true)]
#[ignore = "system test: run with tests/run --all"]
async fn progress_extends_the_deadline_but_excuses_only_a_first_try() {
    let job_registry = JobRegistry::default();
    let mut job = job_registry.register("upload", SPEC);
    let progress = job.progress();
    let long_run = || async {
        for _ in 0..10 {
            sleep(9 * SECOND).await;
            progress.report();
        }
        Ok::<_, String>(only(&job_registry).overdue)
    };
    assert_eq!(job.run(long_run()).await, Some(false));
    fail(&mut job, "halfway").await;
    assert_eq!(job.run(long_run()).await, Some(true));
}

#[tokio::test(start_paused = true)]
#[ignore = "system test: run with tests/run --all"]
async fn a_follower_neither_runs_a_leaders_job_nor_is_overdue() {
    let job_registry = JobRegistry::default();
    let leads = Arc::new(AtomicBool::new(true));
    let condition = leads.clone();
    let mut job = job_registry.register("upload", SPEC).only_while(move || condition.load(Ordering::Relaxed));
    fail(&mut job, "down").await;
    sleep(60 * SECOND).await;
    assert!(only(&job_registry).overdue);

    leads.store(false, Ordering::Relaxed);
    assert!(timeout(600 * SECOND, job.wait()).await.is_err());
    assert_eq!((only(&job_registry).active, only(&job_registry).overdue), (false, false));

    leads.store(true, Ordering::Relaxed);
    assert!(job.wait().await.was_interrupted);
    assert_eq!((only(&job_registry).active, only(&job_registry).overdue), (true, false));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_speedup_applies_only_to_the_jobs_that_it_names() {
    let job_registry = JobRegistry::new("backup=10,mail=60".parse().unwrap());
    assert_eq!(["backup-log", "mail", "zones"].map(|job| job_registry.speedup(job)), [10, 60, 1]);
    for wrong in ["mail", "mail=0", "mail=fast"] {
        assert!(wrong.parse::<job::Speedup>().is_err(), "{wrong}");
    }
}

/// The active jobs of all nodes, as `node` shows them.
pub fn jobs_at(registry: &TestCluster, node: u64) -> Vec<Value> {
    let output = registry.admin(node, &["jobs", "status", "--json"]);
    serde_json::from_str::<Value>(&output).unwrap()["jobs"].as_array().unwrap().clone()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn every_voter_shows_the_jobs_of_the_leader_and_only_the_leader_is_overdue() {
    let mut registry = TestCluster::start(3, 1);
    assert!(registry.stop());
    registry.speedup = "mail=1000";
    registry.restart(3, 1);
    // No node has a mail server.
    registry.set_policy("test", &crate::mail::delivery::POLICY);
    let leader = registry.leader();
    registry.wait_overdue(leader, "mail");
    for node in registry.nodes() {
        assert_eq!(registry.overdue_jobs(node), if node == leader { vec!["mail"] } else { vec![] });
        let jobs = jobs_at(&registry, node);
        let nodes_with = |name: &str| -> Vec<u64> {
            jobs.iter().filter(|job| job["name"] == name).map(|job| job["node"].as_u64().unwrap()).collect()
        };
        if node == 4 {
            // Other nodes answer no such request of an edge.
            assert_eq!((nodes_with("scheduler"), nodes_with("log-purge")), (vec![], vec![4]));
            continue;
        }
        assert_eq!((nodes_with("scheduler"), nodes_with("log-purge")), (vec![leader], vec![1, 2, 3, 4]));
        let scheduler = jobs.iter().find(|job| job["name"] == "scheduler").unwrap();
        assert!(scheduler["last_success"].is_string() && scheduler["overdue"] == false, "{scheduler}");
    }

    let manual = include_str!("../../../docs/how-to/monitor.md").split_once("## Background jobs").unwrap().1;
    for job in jobs_at(&registry, leader) {
        let name = job["name"].as_str().unwrap();
        assert!(manual.contains(&format!("`{name}`")), "docs/how-to/monitor.md doesn't list the job {name}");
    }

    registry.kill(4);
    let text = registry.admin(leader % 3 + 1, &["jobs", "status"]);
    let lines: Vec<&str> = text.lines().collect();
    assert_eq!(lines[0], "nothing is held");
    assert_eq!(
        lines[3].split_whitespace().take(3).collect::<Vec<_>>(),
        [&leader.to_string(), "mail", "overdue"]
    );
    assert!(lines[3].contains("has no [mail] section"), "{text}");
    assert!(text.contains("node 4 did not report its jobs"), "{text}");
}
