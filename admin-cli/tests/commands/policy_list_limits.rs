//! Tests the limits of a policy's lists, and that long output is cut.

use crate::{
    run_cli::{run_ok, run_on},
    support::Node,
};
use admin::CallError;
use operations::tld::{ApplyPolicy, ListProgress, ReserveLabels, ShowListProgress};
use registry::{Actor, Command, SvTrid, engine::tables::JOURNAL};
use serde_json::{Value, json};
use std::{fs, time::Duration};
use storage::Read;

const POLICY: &str = "zone = \"shop\"\nreserved = \"long.csv\"\n";
const PLAN: &[&str] = &["tld", "plan", "long.toml"];

fn write(node: &Node, list: &str) {
    fs::write(node.data_dir().join("long.toml"), POLICY).unwrap();
    fs::write(node.data_dir().join("long.csv"), list).unwrap();
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn wrong_rows_print_the_first_few_and_a_count() {
    let node = Node::start().await;
    write(&node, &String::from_iter((0..20_000).map(|n| format!("name-{n},nonsense\n"))));
    let output = run_on(&node, PLAN).await;
    assert_eq!((output.status, output.out.lines().count()), (1, 22), "{}", output.out);
    assert!(output.out.starts_with("long.csv:1: "), "{}", output.out);
    assert!(
        output.out.ends_with("long.csv: and 19980 more errors\n20000 errors; nothing was changed.\n"),
        "{}",
        output.out
    );
    let json: Value = serde_json::from_str(&run_on(&node, &[PLAN, &["--json"]].concat()).await.out).unwrap();
    assert_eq!(
        (json["mistakes"].as_array().unwrap().len(), &json["mistakes"][999]["more"]),
        (1000, &json!(19_000))
    );
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_refusal_names_the_exceeded_limit() {
    let node = Node::start().await;
    write(&node, &"a\n".repeat(2_000_002));
    let expected = "long.csv:1: the list has 2000002 lines; the limit is 2000000 and a header\n1 error; nothing was changed.\n";
    assert_eq!(run_on(&node, PLAN).await.out, expected);

    let huge = json!({"name": "shop", "kind": "blocked", "labels": ["a"], "note": "x".repeat(4 << 20)});
    let reply = node.client.call(&serde_json::from_value::<ReserveLabels>(huge).unwrap()).await;
    let Err(CallError::Failed(failure)) = reply else { panic!("{reply:?}") };
    assert!(failure.message.contains("larger than the limit of 1 MiB"), "{failure}");
}

/// More than 1 MiB in few rows is stored in batches, too.
#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_interrupted_apply_continues() {
    let node = Node::start().await;
    let list = String::from_iter((0..4400).map(|n| format!("name-{n},blocked,{}\n", "x".repeat(250))));
    write(&node, &list);
    let number = run_ok(&node, PLAN).await.trim_end().rsplit(' ').next().unwrap().to_owned();
    let lists = [("long.csv".to_owned(), list)].into();
    let apply = ApplyPolicy { file: POLICY.into(), lists, plan: number.clone(), reason: String::new() };
    let stages = || {
        let view = node.backend.store().view();
        view.range(&JOURNAL, ..).filter(|row| &*row.as_ref().unwrap().1.command == "list_stage").count()
    };
    // A node without consensus stores all batches in one go. So the first three are taken over from another node.
    let other = Node::start().await;
    other.client.call(&apply).await.unwrap();
    let view = other.backend.store().view();
    let (change, mut upload) =
        registry::tld::list_change(&view, "shop").unwrap().map(|(n, c)| (n, c.upload)).unwrap();
    upload.basis = node.backend.store().applied();
    let marks: Vec<_> =
        registry::tld::staged_entries(&view, change, String::new()).take(999).map(Result::unwrap).collect();
    for (part, offset) in marks.chunks(333).zip((0..).step_by(333)) {
        let stage = registry::tld::ListStage { upload: upload.clone(), offset, labels: part.to_vec() };
        node.backend
            .run(Command::ListStage(Box::new(stage)), Actor::System, SvTrid { node: 7, boot: 7, seq: offset })
            .unwrap();
    }
    let progress = node.client.call(&ShowListProgress { name: "shop".into() }).await.unwrap();
    assert_eq!(progress, ListProgress { labels: 4400, done: 999, is_applied: false });
    assert_eq!(run_on(&node, &["tld", "show", "shop"]).await.status, 1);

    let solo = node.backend.clone();
    let leader = tokio::spawn(async move {
        for seq in 0.. {
            solo.run(Command::Tick { limit: 500 }, Actor::System, SvTrid { node: 9, boot: 9, seq }).unwrap();
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    });
    let applied = run_on(&node, &["tld", "apply", "long.toml", "--plan", &number]).await;
    leader.abort();
    assert!(applied.out.starts_with(".shop: the TLD is created"), "{}{}", applied.out, applied.err);
    assert_eq!(stages(), 3 + 7, "3,401 names were left, in parts of 128 KiB");
    assert_eq!(
        node.client.call(&ShowListProgress { name: "shop".into() }).await.unwrap(),
        ListProgress::default()
    );
    assert!(run_ok(&node, PLAN).await.contains("there is nothing to apply"));
}
