//! Every page with every role and two registrars: nobody sees or changes what is not theirs, and no page has a link or a
//! button that would be refused.

use crate::harness::{Harness, TestResponse, confirm, employers, user_with_role};
use panel::routes::{self, Method, Route, RouteAccess};
use registry::auth::Role;
use std::collections::BTreeSet;

/// The route's path with its parameters filled in, for an object of `registrar`.
fn path(route: &Route, registrar: &str) -> String {
    let parameters = [
        ("{zone}", "test".to_owned()),
        (
            "{handle}",
            if route.path.starts_with("/registrars") {
                registrar.into()
            } else {
                format!("{registrar}-owner")
            },
        ),
        (
            "{name}",
            match () {
                () if route.path.starts_with("/people") => format!("{registrar}-owner"),
                () if route.path.starts_with("/roles") => "support".into(),
                () if route.path.starts_with("/hosts") => format!("ns1.{registrar}-dns.example"),
                () => format!("{registrar}-name.test"),
            },
        ),
        ("{act}", if route.path.starts_with("/pending-creates") { "approve" } else { "renew" }.into()),
        ("{tld}", "test".into()),
        ("{month}", "2025-12".into()),
        ("{kind}", "deposit".into()),
        ("{period}", "2025-12-01".into()),
        ("{id}", "999999".into()),
        ("{file}", "1".into()),
        ("{event}", "evt_1_0_0".into()),
        ("{link}", "r1-1-00".into()),
        ("{*path}", "docs/SUMMARY.md".into()),
    ];
    parameters.iter().fold(route.path.to_owned(), |path, (parameter, value)| path.replace(parameter, value))
}

fn is_allowed(route: &Route, role: Role) -> bool {
    let has = |permission| role.permissions().contains(&permission);
    match route.access {
        RouteAccess::Anyone | RouteAccess::Public | RouteAccess::Token | RouteAccess::LoggedIn => true,
        RouteAccess::AnyStaff => role.is_staff(),
        RouteAccess::Requires(permission) => has(permission),
        RouteAccess::Either(one, other) => has(one) || has(other),
        RouteAccess::Staff(permission) => has(permission) && role.is_staff(),
        RouteAccess::Portal(permission) => has(permission) && !role.is_staff(),
    }
}

/// Whether a page is about an object of one registrar.
fn is_owned(route: &Route) -> bool {
    ["{name}", "{handle}", "{act}"].iter().any(|parameter| route.path.contains(parameter))
}

/// Every path that a page leads to, and every one to which it sends a form.
fn targets(page: &TestResponse) -> BTreeSet<(&'static str, String)> {
    let mut all = BTreeSet::new();
    for (method, mark) in [("GET", "href=\""), ("POST", "action=\"")] {
        for piece in page.text.split(mark).skip(1) {
            let target = piece.split('"').next().unwrap_or_default().replace("&#38;", "&");
            let uses_get = method == "POST"
                && piece.split('>').next().is_some_and(|tag| !tag.contains("method=\"post\""));
            // The harness lacks the guides. The tests of a real node follow the Help links.
            if target.starts_with('/') && !target.starts_with("/static/") && !target.starts_with("/help/") {
                all.insert((if uses_get { "GET" } else { method }, target));
            }
        }
    }
    all
}

/// Notes the path of a link with each of its parameters. Returns whether any of these is new.
fn has_new_parameter(seen: &mut BTreeSet<String>, link: &str) -> bool {
    let (path, query) = link.split_once('?').unwrap_or((link, ""));
    let known = seen.len();
    seen.extend(query.split('&').map(|parameter| format!("{path}?{parameter}")));
    seen.len() > known
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn every_page_checks_permission_and_tenant() {
    let harness = Harness::new();
    for role in Role::ALL {
        for employer in employers(role) {
            let user_name = user_with_role(role, employer);
            let for_users =
                |route: &&Route| route.method == Method::Get && route.access != RouteAccess::Public;
            for route in routes::all().iter().filter(for_users) {
                let owners: &[&str] = if is_owned(route) { &["alpha", "beta"] } else { &["alpha"] };
                for &owner in owners {
                    let path = path(route, owner);
                    let page = harness.get(&user_name, &path).await;
                    let is_foreign = is_owned(route) && employer.is_some_and(|own| own != owner);
                    let expected: &[u16] = match () {
                        () if !is_allowed(route, role) => &[403],
                        () if is_foreign => &[404],
                        () if route.path.contains("{period}") => &[404],
                        () if route.path.contains("{id}") || route.path.contains("{link}") => &[404],
                        // there may be nothing to do with the object, or nothing that this role does
                        () if route.path.contains("{act}") || route.path.ends_with("/update") => &[200, 403],
                        () => &[200, 303],
                    };
                    assert!(
                        expected.contains(&page.status),
                        "{user_name} {path}: {} {}",
                        page.status,
                        page.text
                    );
                    let Some(own) = employer else { continue };
                    let other = if own == "alpha" { "beta" } else { "alpha" };
                    let body = page.text.replace(&path, "");
                    assert!(
                        !body.contains(&format!("of {other}")) && !body.contains(&format!("{other}-")),
                        "{user_name} {path}: {body}"
                    );
                }
            }
        }
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn no_page_links_to_a_forbidden_action() {
    let harness = Harness::new();
    for role in Role::ALL {
        let employer = employers(role)[0];
        let user_name = user_with_role(role, employer);
        let mut visited = BTreeSet::new();
        let mut parameters = BTreeSet::new();
        let mut posted = BTreeSet::new();
        let mut open = vec!["/".to_owned()];
        while let Some(path) = open.pop() {
            if !visited.insert(path.clone()) || visited.len() > 400 {
                continue;
            }
            // Only the full size tries each combination of a list's filters and orders.
            if !has_new_parameter(&mut parameters, &path) && !test_support::is_full_size() {
                continue;
            }
            let page = harness.get(&user_name, &path).await;
            assert!([200, 303].contains(&page.status), "{user_name} is led to {path}: {}", page.status);
            for (method, target) in targets(&page) {
                if method == "GET" {
                    open.push(target);
                } else if !["/logout", "/me/sessions", "/cluster/leader"].contains(&target.as_str())
                    && posted.insert(target.clone())
                {
                    let answer = harness.post(&user_name, &target, &[]).await;
                    assert!(
                        ![403, 404, 405].contains(&answer.status)
                            || target == "/apply"
                            || target == "/prove"
                            || answer.status == 404,
                        "{user_name} {path} has a form for {target}: {}",
                        answer.status
                    );
                }
            }
        }
        assert!(visited.len() > 3, "{user_name} saw {visited:?}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn registrar_cannot_change_objects_of_another() {
    let harness = Harness::new();
    let before = harness.index();
    for role in [Role::Owner, Role::Engineer, Role::Accountant, Role::Reader] {
        let user_name = user_with_role(role, Some("alpha"));
        for route in routes::all().iter().filter(|route| route.method == Method::Post && is_owned(route)) {
            let path = path(route, "beta");
            let page = harness.post(&user_name, &path, &[("reason", "a"), ("years", "1")]).await;
            assert!([403, 404].contains(&page.status), "{user_name} {path}: {}", page.status);
        }
    }
    assert_eq!(harness.index(), before);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn anonymous_visitor_is_redirected_to_login() {
    let harness = Harness::new();
    let is_closed = |route: &&Route| {
        !matches!(route.access, RouteAccess::Anyone | RouteAccess::Public | RouteAccess::Token)
    };
    for route in routes::all().iter().filter(is_closed) {
        let path = path(route, "alpha");
        let page = match route.method {
            Method::Get => harness.get("", &path).await,
            Method::Post => harness.post("", &path, &[]).await,
        };
        assert!(page.status == 303 && page.location.starts_with("/login?to="), "{path}: {}", page.status);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_errors_of_the_router_have_security_headers_too() {
    let harness = Harness::new();
    for (method, path) in [("PUT", "/domains"), ("GET", "/static/%FF/panel.css"), ("POST", "/service/answer")]
    {
        let page = harness.request("", method, path, String::new(), &[]).await;
        assert!(page.status >= 400, "{path}");
        for name in ["content-security-policy", "strict-transport-security", "x-content-type-options"] {
            assert!(page.headers.contains_key(name), "{path} lacks {name}");
        }
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn every_response_has_security_headers() {
    let harness = Harness::new();
    for path in ["/", "/login", "/nowhere", "/domains", "/domains?as=csv", "/static/x/panel.css"] {
        let page = harness.get("administrator", path).await;
        let policy = page.headers.get("content-security-policy").map(String::as_str).unwrap_or_default();
        let sources = ["script-src 'self';", "style-src 'self';"];
        assert!(sources.iter().all(|source| policy.contains(source)), "{path}: {policy}");
        assert_eq!(page.headers["x-content-type-options"], "nosniff", "{path}");
        for forbidden in ["<style", " style=", "onclick", "javascript:"] {
            assert!(!page.text.contains(forbidden), "{path} has {forbidden}");
        }
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_role_changes_what_its_users_see() {
    let harness = Harness::new();
    assert_eq!(harness.get("read-only", "/journal").await.status, 403);
    let fields = [("domain.read", "yes"), ("audit.read", "yes"), ("reason", "they asked")];
    let preview = harness.post("administrator", "/roles/read-only", &fields).await;
    assert!(preview.text.contains("audit.read"), "the plan shows the permissions: {}", preview.text);
    // there is no second administrator who could approve it
    assert_eq!(confirm(&harness, "administrator", &preview).await.status, 303);
    assert_eq!(harness.get("read-only", "/journal").await.status, 200);
    assert_eq!(harness.get("read-only", "/cluster").await.status, 403);
    assert_eq!(harness.get("alpha-owner", "/roles").await.status, 403);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_account_for_bounces_sees_no_approvals() {
    let harness = Harness::new();
    let role = registry::auth::role_by_name(&harness.view(), "bounces").unwrap().unwrap();
    harness.operate(crate::harness::add_user("mailer", role, None));
    harness.log_in("mailer", 1);

    for (path, status) in [("/", 200), ("/approvals", 403), ("/approvals/1", 403)] {
        assert_eq!(harness.get("mailer", path).await.status, status, "{path}");
    }
}
