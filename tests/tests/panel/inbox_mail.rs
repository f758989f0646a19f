//! The mails to approvers, to the author of a rejected request, and the daily mail, as Exim receives them.

use crate::{
    mail::{delivery::link, faults::START},
    panel::http_client::Client,
};
use panel::server::percent_encode;
use tests::{
    admin_cli::admin_args,
    mail_server::{MailServer, header},
    test_cluster::TestCluster,
};

fn request_credit(client: &mut Client, amount: u32) {
    let form = format!("amount={amount}&currency=EUR&reason=rebate");
    let review = client.send("/registrars/alpha/credit", Some(&form)).unwrap();
    let ticket = review.forms().into_iter().flat_map(|form| form.fields).find(|field| field.name == "ticket");
    let ticket = ticket.and_then(|field| field.value).unwrap_or_else(|| panic!("{}", review.text));
    client.send("/apply", Some(&format!("ticket={}", percent_encode(&ticket)))).unwrap();
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_approver_is_mailed_at_once_and_daily_until_they_turn_it_off() {
    let mut registry = TestCluster::start_with_fixed_clock(1, START);
    registry.speedup = "inbox-mail=10000";
    let Some(server) = MailServer::serve(&mut registry) else { return };
    let run = |line: &str| admin_args(&registry, &line.split(' ').collect::<Vec<_>>());
    let mails = |user: &str, subject: &str| -> Vec<String> {
        let all = server.mails().into_iter().map(|mail| mail.replace("=\n", ""));
        all.filter(|mail| header(mail, "To").contains(user) && header(mail, "Subject").contains(subject))
            .collect()
    };
    let wait_for = |user: &str, subject: &str, count: usize| {
        registry.wait_until(subject, || mails(user, subject).len() >= count);
        mails(user, subject).remove(0)
    };

    run("billing account alpha EUR --limit 500.00");
    let mut client = Client::new(&registry);
    for (user, role) in [("finance-a", "finance"), ("finance-b", "finance"), ("abuse-a", "abuse")] {
        run(&format!("user add {user} --role {role}"));
        client.log_in(user);
        let page = client.send("/me/email", Some(&format!("email={user}@registry.example"))).unwrap();
        assert_eq!(page.status, 303, "{}", page.text);
        client.send(&format!("/{}", link(&wait_for(user, "Confirm", 1))), Some("")).unwrap();
    }

    client.log_in("staff");
    request_credit(&mut client, 150);
    request_credit(&mut client, 160);
    for user in ["finance-a", "finance-b"] {
        assert_eq!(link(&wait_for(user, "approval", 1)), "approvals/1");
        let daily = wait_for(user, "open tasks", 1);
        assert!(daily.contains("- Approve") && daily.contains("150.00"), "{daily}");
    }

    client.log_in("finance-a");
    request_credit(&mut client, 170);
    // The mail to an approver is dropped once the request is decided.
    wait_for("finance-b", "approval", 2);
    run("approval reject 3 --reason duplicate");
    let rejected = wait_for("finance-a", "Your request was rejected", 1);
    assert_eq!(link(&rejected), "approvals/3");
    assert!(rejected.contains("finance-a.") && !rejected.contains("duplicate"), "{rejected}");

    assert_eq!(client.send("/me/daily-mail", Some("turn=off")).unwrap().status, 303);
    run("clock advance 1d");
    // Users get their mails in the order of their names.
    wait_for("finance-b", "open tasks", 2);
    let counts = |user| [mails(user, "approval").len(), mails(user, "open tasks").len()];
    assert_eq!(["abuse-a", "finance-a", "finance-b"].map(counts), [[0, 0], [1, 1], [2, 2]]);
}
