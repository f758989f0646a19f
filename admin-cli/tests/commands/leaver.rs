//! Plays the runbook "When somebody leaves" as it is printed.

use crate::{
    run_cli::{RunOutput, run},
    support::{Certificates, Node},
};
use operations::auth::KnownCredentialView;
use registry::auth::{Role, User, user_by_name};
use std::fs;

const RUNBOOK: &str = include_str!("../../../docs/how-to/somebody-leaves.md");
const ROOT: &str = "root";
const READER: &str = config::OPERATOR;
const DONE: i32 = 0;
const WAITS: i32 = 4;

/// What Bob does while he is the only administrator.
const BOBS_WORK: [&str; 10] = [
    "user add carl --role auditor",
    "user unix-user add carl carl",
    "user invite dora --role administrator --email bob@home.example",
    "registrar set-password alpha",
    "registrar update alpha --allow-from 198.51.100.0/24",
    "registrar api-token create alpha --name=\"-bob's; shop\"",
    "token add example --label bank",
    "disclosure account token police --reason lost",
    "zone provider add quay",
    "duty set icann-api example --url http://127.0.0.1:9 --password-file icann.password",
];

struct Staff {
    node: Node,
    certificates: Certificates,
    url: String,
}

impl Staff {
    async fn start() -> Staff {
        let node = Node::start().await;
        let certificates = Certificates::new();
        let url = format!("https://{}", certificates.serve(&node).await);
        Staff { node, certificates, url }
    }

    fn add_administrator(&self, name: &str) {
        let own = if name == READER { self.certificates.admin() } else { self.certificates.issue(name) };
        self.node.add_user(name, Role::Administrator, &own);
    }

    async fn try_run(&self, user: &str, line: &str) -> RunOutput {
        let mut own = self.certificates.admin_dir();
        if user != READER {
            own.set_file_name(format!("admin-{user}"));
        }
        let mut words = match user {
            ROOT => vec!["--data-dir", "."],
            _ => vec!["--endpoint", self.url.as_str(), "--admin-cert-dir", own.to_str().unwrap()],
        };
        let rest = shlex::split(line.trim_start_matches("namingo-admin ")).unwrap();
        words.extend(rest.iter().map(String::as_str));
        self.node.advance_ms(1000);
        run(self.node.data_dir(), "", &words).await
    }

    async fn run(&self, user: &str, line: &str, expected: i32) -> String {
        let RunOutput { status, out, err } = self.try_run(user, line).await;
        assert_eq!(status, expected, "{user}: {line}: {out}{err}");
        out + &err
    }

    async fn is_shut_out(&self, user: &str) -> bool {
        let output = self.try_run(user, "user list").await;
        output.status != DONE && output.err.contains("is not accepted")
    }

    /// Runs the commands below a heading, which must end with these statuses. Returns all that they printed.
    async fn play(&self, heading: &str, statuses: &[i32]) -> String {
        let section = RUNBOOK.split("\n## ").find(|section| section.starts_with(heading)).unwrap();
        let commands = Vec::from_iter(section.lines().filter(|line| line.starts_with("    ")).map(str::trim));
        assert_eq!(commands.len(), statuses.len(), "{commands:?}");

        let mut printed = String::new();
        for (command, status) in commands.into_iter().zip(statuses) {
            let (user, line) = command.strip_prefix("sudo ").map_or((READER, command), |line| (ROOT, line));
            let mut line = line.to_owned();
            if line.contains("FINGERPRINT") {
                let fingerprint = self.eve().certificates[0].fingerprint.map(|byte| format!("{byte:02x}"));
                line = line.replace("FINGERPRINT", &fingerprint.concat());
            }
            printed += &self.run(user, &line, *status).await;
        }
        printed
    }

    fn eve(&self) -> User {
        user_by_name(&self.node.backend.store().view(), "eve").unwrap().unwrap()
    }

    async fn known_to_bob(&self) -> Vec<KnownCredentialView> {
        serde_json::from_str(&self.run(READER, "user credentials bob --json", DONE).await).unwrap()
    }
}

async fn after_bobs_work() -> Staff {
    let staff = Staff::start().await;
    staff.node.create_registrars(&["alpha"]).await;
    fs::write(staff.node.data_dir().join("icann.password"), "secret").unwrap();
    for line in [
        "tld create example --open --minimum-data",
        &format!("registrar update alpha --allow-from 192.0.2.0/24 --certificate {}", "0a".repeat(32)),
        "disclosure account open police --kind authority --organisation Police --person Desk --email a@police.example --reason law",
    ] {
        staff.run(ROOT, line, DONE).await;
    }

    staff.add_administrator("bob");
    for line in BOBS_WORK {
        staff.run("bob", line, DONE).await;
    }
    staff.run("bob", &format!("registrar update alpha --add-certificate {}", "0b".repeat(32)), DONE).await;
    staff.add_administrator(READER);
    staff
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_runbook_ends_all_that_a_leaver_knows() {
    let staff = after_bobs_work().await;
    staff.play("Suspend the user", &[DONE]).await;
    assert!(staff.is_shut_out("bob").await);

    let known = staff.known_to_bob().await;
    let kinds = Vec::from_iter(known.iter().map(|it| it.kind.as_str())).join(" ");
    assert_eq!(
        kinds,
        "user-secrets unix-user user-email invitation allocation-token requester-token tsig-key destination epp-password \
         epp-certificate network api-token"
    );
    staff.run(READER, &format!("{} --dry-run", known.last().unwrap().command), DONE).await;

    let printed = staff.play("Remove the user", &[WAITS, DONE]).await;
    assert_eq!(printed.matches("user credentials bob").count(), 2, "{printed}");

    // The printed commands also have the reader's connection options.
    let printed = staff.play("End what still works", &[DONE, DONE]).await;
    let sample = RUNBOOK.split("```").nth(1).unwrap();
    for row in sample.lines().skip(1) {
        let shows_row = |line: &str| row.split_whitespace().all(|word| line.contains(word));
        assert!(printed.lines().any(shows_row), "{row} in {printed}");
    }

    for credential in staff.known_to_bob().await {
        staff.run(READER, &credential.command.replace("ADDRESS", "dora@registry.example"), DONE).await;
    }
    assert_eq!(staff.known_to_bob().await, []);
    let printed = staff.run(READER, "user credentials bob", DONE).await;
    assert!(printed.contains("No working credentials") && printed.contains("approval list"), "{printed}");

    // A removal that doesn't wait prints the list itself. The reader has seen the new secrets.
    let printed = staff.run(ROOT, "user remove operator", DONE).await;
    assert!(printed.contains("user password carl --reset-totp"), "{printed}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn root_lets_in_whom_a_stolen_account_has_suspended() {
    let staff = Staff::start().await;
    staff.add_administrator(READER);
    staff.add_administrator("eve");
    staff.run("eve", "user email eve thief@home.example", DONE).await;
    staff.run("eve", "user suspend operator", DONE).await;
    staff.run("eve", "user add puppet --role administrator --no-panel", WAITS).await;
    assert!(staff.is_shut_out(READER).await);

    staff.play("If a stolen account has suspended you", &[DONE; 3]).await;
    assert!(staff.is_shut_out("eve").await);
    staff.run(READER, "user list", DONE).await;

    staff.play("Give a stolen account back", &[DONE; 7]).await;
    assert!(staff.is_shut_out("eve").await, "the thief's certificate");
    assert_eq!(staff.eve().suspended, None);
    staff.run(ROOT, "approval approve 1", 1).await;
}
