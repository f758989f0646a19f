//! Tests the content of responses: golden documents (`tests/golden`, indented, rewritten with `UPDATE_GOLDEN=1`) and
//! rules for every response.

use std::path::Path;

use crate::support::{BASE, seed, server, server_with};
use serde_json::Value;

/// A query for every kind of object and for every kind of error.
const QUERIES: &[(&str, &str, u16)] = &[
    ("domain-with-contacts", "/domain/example.test", 200),
    ("domain-two-technical", "/domain/team.test", 200),
    ("domain-minimum-data", "/domain/plain.example", 200),
    ("domain-internationalized", "/domain/bier.m%C3%BCnchen", 200),
    ("nameserver", "/nameserver/ns1.example.test", 200),
    ("nameserver-outside", "/nameserver/ns1.provider.net", 200),
    ("registrar", "/entity/9995", 200),
    ("registrar-of-an-accredited-one", "/entity/1234", 200),
    ("registrar-without-iana-id", "/entity/BETA", 200),
    ("help", "/help", 200),
    ("not-found", "/domain/free.test", 404),
    ("not-offered", "/ip/192.0.2.1", 501),
    ("malformed", "/domain/under_score.test", 400),
];

#[tokio::test]
async fn responses_match_the_golden_files() {
    let server = server().await;
    for (file, path, status) in QUERIES {
        let response = server.get(path).await;
        assert_eq!(response.status, *status, "{path}");
        golden(file, &indent(&response.body));
    }
}

#[tokio::test]
async fn a_404_says_if_the_name_is_reserved_or_blocked() {
    let server = server().await;
    for word in ["reserved", "blocked"] {
        let response = server.get(&format!("/domain/{word}.example")).await;
        assert_eq!(response.status, 404);
        assert_eq!(response.json()["description"][0], format!("This name is {word} by the registry."));
    }
}

/// Name servers that are not host objects have no `self` link, and DNSSEC keys appear beside their DS records.
#[tokio::test]
async fn domain_follows_the_data_model_of_its_tld() {
    let server = server_with(seed::other_forms()).await;
    golden("domain-other-forms", &indent(&server.get("/domain/example.shop").await.body));
    assert_eq!(server.get("/nameserver/ns1.example.shop").await.status, 404);
}

/// Checks the statuses and events of a name in each stage of its life.
#[tokio::test]
async fn each_lifecycle_stage_has_its_statuses() {
    let server = server_with(seed::lifecycle_domains::repository()).await;
    let mut stages = Vec::new();
    for name in seed::lifecycle_domains::NAMES {
        let response = server.get(&format!("/domain/{name}")).await;
        if response.status == 404 {
            stages.push(format!("\"{name}\":404"));
            continue;
        }
        let answer = response.json();
        let statuses = &answer["status"];
        let events = answer["events"].as_array().unwrap();
        assert_consistent(statuses);
        let dated = |event: &Value| format!("{}:{}", event["eventAction"], event["eventDate"]);
        let events: Vec<String> = events.iter().map(dated).collect();
        stages.push(format!("\"{name}\":{{\"status\":{statuses},\"events\":{{{}}}}}", events.join(",")));
    }
    golden("life", &indent(&format!("{{{}}}", stages.join(","))));
}

/// Checks the statuses as ICANN's conformance tool does (-46900, -47001, -47002), and that there are no duplicates.
fn assert_consistent(statuses: &Value) {
    let words: Vec<&str> = statuses.as_array().unwrap().iter().map(|word| word.as_str().unwrap()).collect();
    let has = |word: &str| words.contains(&word);
    let stops = |word: &&str| {
        ["prohibited", "hold", "inactive"].iter().any(|end| word.ends_with(end))
            || word.starts_with("pending")
    };
    assert!(!has("active") || !words.iter().any(stops), "{words:?}");
    assert!(has("pending delete") || !(has("redemption period") || has("pending restore")), "{words:?}");
    assert!((1..words.len()).all(|at| !words[..at].contains(&words[at])), "{words:?}");
}

fn golden(name: &str, text: &str) {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/golden").join(name).with_extension("json");
    test_support::assert_golden(&file, text);
}

/// Indents JSON and keeps the order of members, which is part of the format. Arrays of plain values stay on one line.
fn indent(json: &str) -> String {
    let mut out = String::new();
    let mut depth = 0;
    let mut quoted = false;
    let mut rest = json.chars().peekable();
    let new_line = |depth: usize| format!("\n{}", "  ".repeat(depth));
    while let Some(c) = rest.next() {
        match c {
            '\\' if quoted => out.extend([c, rest.next().unwrap()]),
            '"' => {
                quoted = !quoted;
                out.push(c);
            }
            '{' | '[' if !quoted => {
                out.push(c);
                depth += 1;
                if rest.peek().is_some_and(|next| !matches!(next, '}' | ']')) {
                    out += &new_line(depth);
                }
            }
            '}' | ']' if !quoted => {
                depth -= 1;
                if !matches!(out.chars().last(), Some('{' | '[')) {
                    out += &new_line(depth);
                }
                out.push(c);
            }
            ',' if !quoted => out += &format!(",{}", new_line(depth)),
            ':' if !quoted => out += ": ",
            c => out.push(c),
        }
    }
    out + "\n"
}

#[tokio::test]
async fn every_answer_conforms_in_form() {
    let server = server().await;
    for (_, path, status) in QUERIES {
        let response = server.get(path).await;
        assert_eq!(response.header("content-type"), Some("application/rdap+json"));
        assert_eq!(response.header("access-control-allow-origin"), Some("*"));
        let answer = response.json();
        let conformance = answer["rdapConformance"].as_array().unwrap();
        let redacted = answer.get("redacted").is_some() || *path == "/help";
        // The sample repository has one TLD under contract with ICANN, and two others.
        let icann = !["/domain/plain.example", "/domain/bier.m%C3%BCnchen"].contains(path);
        assert_eq!(conformance.len(), 1 + 2 * usize::from(icann) + usize::from(redacted), "{path}");
        assert_eq!(response.body.contains("icann"), icann, "{path}");
        assert_eq!(conformance.contains(&"redacted".into()), redacted, "{path}");
        if *status != 200 {
            assert_eq!(answer["errorCode"], *status, "{path}");
            assert!(answer["title"].is_string() && answer["description"][0].is_string(), "{path}");
        }
        let uri = format!("{BASE}{}", &path[1..]);
        assert_eq!(answer["notices"][0]["links"][0]["rel"], "terms-of-service");
        let mut links = Vec::new();
        visit(&answer, &mut |member, value| {
            assert!(!value.is_null(), "{path}: {member}");
            if member == "links" {
                links.extend(value.as_array().unwrap().clone());
            }
        });
        for link in links {
            // These links start elsewhere: at the registrar's base URL, or at an object inside the response.
            let inner = link["rel"] == "about" || link["rel"] == "self" && link["value"] == link["href"];
            assert!(inner || link["value"] == uri, "{path}: {link}");
            for member in ["rel", "href", "type"] {
                assert!(link[member].as_str().is_some_and(|text| !text.is_empty()), "{path}: {link}");
            }
        }
    }
}

fn visit(value: &Value, seen: &mut impl FnMut(&str, &Value)) {
    match value {
        Value::Object(members) => members.iter().for_each(|(name, value)| {
            seen(name, value);
            visit(value, seen);
        }),
        Value::Array(items) => items.iter().for_each(|item| visit(item, seen)),
        _ => {}
    }
}

#[tokio::test]
async fn same_query_gets_the_same_bytes() {
    let server = server().await;
    let expected = server.get("/domain/example.test").await.body;
    assert_eq!(server.get("/domain/example.test").await.body, expected);
    // The query string is ignored, but links repeat the path exactly as requested.
    assert_eq!(server.get("/domain/example.test?a=b").await.body, expected);
    let other = server.get("/domain/EX%41MPLE.test.").await.body;
    assert_eq!(other.replace("EX%41MPLE.test.", "example.test"), expected);
}

#[tokio::test]
async fn missing_objects_are_404() {
    let server = server().await;
    for path in [
        "/domain/free.test",
        "/domain/reserved.example",
        "/domain/example.com",
        "/domain/test",
        "/domain/ns1.example.test",
        "/nameserver/ns9.example.test",
        "/nameserver/ns1.icann",
        "/nameserver/example.test",
        "/entity/jane",
        "/entity/C6-NAMINGO",
        "/entity/09995",
        "/entity/Alpha%20Names%20Ltd.",
        "/",
        "/domain",
        "/Domain/example.test",
    ] {
        assert_eq!(server.get(path).await.status, 404, "{path}");
    }
    for path in
        ["/domains?name=example.test", "/nameservers?ip=192.0.2.1", "/entities?fn=A*", "/autnum/64496"]
    {
        assert_eq!(server.get(path).await.status, 501, "{path}");
    }
    assert_eq!(server.get("/entity/alpha").await.json()["handle"], "9995");
}

#[tokio::test]
async fn nothing_undisclosed_is_shown() {
    let server = server().await;
    for (_, path, _) in QUERIES {
        let body = server.get(path).await.body;
        for secret in ["Jane", "John", "a note that", "jane"] {
            assert!(!body.contains(secret), "{secret} in {path}");
        }
    }
}

#[tokio::test]
async fn redactions_point_where_they_say() {
    let server = server().await;
    for path in ["/domain/example.test", "/domain/team.test"] {
        let answer = server.get(path).await.json();
        let redactions = answer["redacted"].as_array().unwrap();
        assert!(redactions.len() > 10, "{path}");
        for redaction in redactions {
            match redaction["method"].as_str().unwrap() {
                "removal" => {
                    let found = select(&answer, redaction["prePath"].as_str().unwrap());
                    assert!(found.is_empty(), "{path}: {redaction} finds {found:?}");
                }
                _ => {
                    let found = select(&answer, redaction["postPath"].as_str().unwrap());
                    assert!(!found.is_empty() && found.iter().all(|v| **v == ""), "{path}: {redaction}");
                }
            }
        }
    }
}

#[tokio::test]
async fn the_paths_used_find_what_is_disclosed() {
    let server = server().await;
    let answer = server.get("/domain/example.test").await.json();
    let technical = "$.entities[?(@.roles[0]=='technical')]";
    for (path, found) in [
        (format!("{technical}.vcardArray[1][?(@[0]=='fn')][3]"), "Help Desk"),
        (format!("{technical}.vcardArray[1][?(@[0]=='adr')][3][3]"), "Amsterdam"),
        (format!("{technical}.handle"), "C8-NAMINGO"),
        ("$.entities[0].handle".into(), "9995"),
    ] {
        assert_eq!(select(&answer, &path), [found], "{path}");
    }
    let voice = format!("{technical}.vcardArray[1][?(@[1].type=='voice')]");
    assert_eq!(select(&answer, &voice).len(), 1);
}

/// Evaluates the part of JSONPath (RFC 9535) that redactions use: members, indexes, `[:n]` and `[?(@…=='text')]`.
fn select<'a>(document: &'a Value, path: &str) -> Vec<&'a Value> {
    let mut found = vec![document];
    let mut rest = path.strip_prefix('$').unwrap();
    while !rest.is_empty() {
        let (step, after) = next_step(rest);
        found = found.into_iter().flat_map(|value| apply(value, step)).collect();
        rest = after;
    }
    found
}

/// Splits off the first step: `.name`, or `[…]` up to its matching bracket.
fn next_step(path: &str) -> (&str, &str) {
    let mut depth = 0;
    let end = path.char_indices().skip(1).find(|(_, c)| match c {
        '[' if path.starts_with('[') => {
            depth += 1;
            false
        }
        ']' if depth > 0 => {
            depth -= 1;
            false
        }
        ']' => true,
        c => path.starts_with('.') && matches!(c, '.' | '['),
    });
    let end = end.map_or(path.len(), |(at, c)| if c == ']' { at + 1 } else { at });
    path.split_at(end)
}

fn apply<'a>(value: &'a Value, step: &str) -> Vec<&'a Value> {
    if let Some(name) = step.strip_prefix('.') {
        return value.get(name).into_iter().collect();
    }
    let inside = step.strip_prefix('[').and_then(|s| s.strip_suffix(']')).unwrap();
    let items = value.as_array().map(Vec::as_slice).unwrap_or_default();
    if let Some(filter) = inside.strip_prefix("?(@").and_then(|f| f.strip_suffix("')")) {
        let (path, wanted) = filter.split_once("=='").unwrap();
        let path = format!("${path}");
        return items.iter().filter(|item| select(item, &path).iter().any(|v| **v == wanted)).collect();
    }
    if let Some(end) = inside.strip_prefix(':') {
        return items.iter().take(end.parse().unwrap()).collect();
    }
    items.get(inside.parse::<usize>().unwrap()).into_iter().collect()
}
