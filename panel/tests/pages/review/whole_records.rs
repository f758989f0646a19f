//! Operations that read a record and send it whole take no other change back, also not after waiting for approval.

use crate::harness::Harness;
use operations::{
    Context, Mutation, Query, Workflow,
    auth::approval_request,
    billing::{SetSeller, ShowSeller},
    duties::SetIcannAccount,
    operation::Prepared,
    tld::{UpdateBranding, UpdateSettings},
    values::Secret,
};
use registry::{Actor, Command, Outcome, Refusal, Reply, auth::approval::ApprovalGrant};

/// It keeps reading the state of this moment.
fn context(harness: &Harness) -> Context {
    let user = harness.user("administrator");
    Context::for_session(harness.services.clone(), &user, harness.now(), harness.view())
}

async fn prepare(harness: &Harness, request: impl Mutation) -> Prepared {
    request.prepare(&context(harness)).await.unwrap()
}

fn account(user: &str) -> SetIcannAccount {
    SetIcannAccount {
        tld: "test".into(),
        url: Some("https://127.0.0.1:9/".into()),
        user: Some(user.into()),
        password: Some(Secret::new("password".to_owned())),
    }
}

async fn assert_overtaken<M: Mutation>(harness: &Harness, slow: M, fast: M) {
    let slow = prepare(harness, slow).await;
    harness.operate(prepare(harness, fast).await.command);
    assert_eq!(context(harness).submit(slow).await.unwrap_err().reason, "superseded");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_slower_of_two_edits_fails() {
    let harness = Harness::new();
    let quiet = UpdateSettings { quiet_days: Some(9), ..UpdateSettings::default() };
    let mails = UpdateSettings { mails_a_day: Some(9), ..UpdateSettings::default() };
    assert_overtaken(&harness, quiet, mails).await;
    assert_overtaken(&harness, account("one"), account("other")).await;

    let read = ShowSeller {}.run(&context(&harness)).await.unwrap().unwrap();
    let city = SetSeller { city: "Utrecht".into(), ..read.clone() }.based_on(&read);
    assert_overtaken(&harness, city.clone(), SetSeller { payment_days: 30, ..read }).await;
    assert_eq!(city.prepare(&context(&harness)).await.unwrap_err().reason, "superseded");

    let earlier = context(&harness);
    let name = UpdateBranding { name: Some("Registry".into()), ..UpdateBranding::default() };
    let color = UpdateBranding { color: Some("#1d4fa8".into()), ..UpdateBranding::default() };
    name.execute(&earlier).await.unwrap();
    assert_eq!(color.execute(&earlier).await.unwrap_err().reason, "superseded");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_new_password_outdates_a_request_that_has_the_old_one() {
    let harness = Harness::new();
    harness.operate(prepare(&harness, account("first")).await.command);
    let request = async |change: SetIcannAccount| {
        let command = approval_request(prepare(&harness, change).await.command);
        match harness.run(&harness.user("administrator").actor(""), command) {
            Outcome::Done(Reply::ApprovalRequested { number, .. }) => {
                Command::ApprovalGrant(ApprovalGrant::new(number))
            }
            other => panic!("{other:?}"),
        }
    };
    let new_user = request(SetIcannAccount { password: None, ..account("second") }).await;
    let password = Some(Secret::new("another".to_owned()));
    let new_password = request(SetIcannAccount { password, ..account("first") }).await;

    harness.run_ok(&Actor::System, new_password);
    let outcome = harness.run(&Actor::System, new_user);
    assert!(matches!(outcome, Outcome::Refused(Refusal::ApprovalInvalid { .. })), "{outcome:?}");
}
