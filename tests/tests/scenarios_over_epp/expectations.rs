//! Compares a scenario's expectations with what registrars and the public see.

use crate::scenarios_over_epp::{frames, runner::Runner, scenario_parser::Step};
use registry::Timestamp;
use tests::{epp_session::TestEppResponse, test_cluster::das};

/// Expectations about billing and the zone file, which registrars can't see.
const UNSEEN: [&str; 3] = ["charges", "refunds", "zone"];

/// Returns an attribute of all elements with this name, sorted.
pub fn attributes(xml: &str, element: &str, attribute: &str) -> Vec<String> {
    let tag = format!("<{element} ");
    let begin = format!("{attribute}=\"");
    let tags = xml.split(&tag).skip(1).filter_map(|rest| rest.split('>').next());
    let values = tags.filter_map(|tag| tag.split(&begin).nth(1)?.split('"').next().map(str::to_owned));
    let mut values: Vec<_> = values.collect();
    values.sort();
    values
}

/// Returns the kind of data in a message, as the scenarios call it.
pub fn kind(message: &TestEppResponse) -> String {
    let is = |element: &str| message.xml.contains(&format!("<domain:{element}"));
    match () {
        () if is("trnData") => format!("trnData:{}", message.text("domain:trStatus").unwrap_or_default()),
        () if is("panData") => {
            format!("panData:{}", attributes(&message.xml, "domain:name", "paResult").concat())
        }
        () if is("renData") => "renData".into(),
        () if is("infData") || message.xml.contains("<host:infData") => "infData".into(),
        () => format!("nothing but {:?}", message.text("msg")),
    }
}

#[allow(clippy::needless_pass_by_value, reason = "both values are made for the comparison")]
fn equal<T: PartialEq + std::fmt::Debug>(what: &str, is: T, expected: T) -> Result<(), String> {
    if is == expected { Ok(()) } else { Err(format!("{what}: {is:?}, expected {expected:?}")) }
}

/// Removes the messages that the step expects and returns the rest. The operation of changePoll, after the colon, is
/// not compared.
pub fn unexpected(mut messages: Vec<String>, step: &Step) -> Result<Vec<String>, String> {
    for stated in step.list("polls").unwrap_or_default() {
        let expected = match stated.split_once("infData:") {
            Some((registrar, _)) => format!("{registrar}infData"),
            None => stated,
        };
        let location = messages.iter().position(|message| *message == expected);
        let location =
            location.ok_or_else(|| format!("{expected} is not among the messages {messages:?}"))?;
        messages.remove(location);
    }
    Ok(messages)
}

pub fn compare(runner: &mut Runner, n: usize, step: &Step) -> Result<(), String> {
    for fact in UNSEEN.iter().filter(|fact| step.has(fact)) {
        runner.miss(fact);
    }
    if let Some(host) = step.text("host") {
        let host = runner.local_name(n, host);
        return compare_host(runner, &host, step);
    }
    let name = runner.local_name(n, step.text("see").or(step.text("name")).unwrap_or_default());
    if let Some(status) = step.text("das") {
        let is = das(runner.registry.at(1, 7044), std::slice::from_ref(&name)).map_err(|e| e.to_string())?;
        equal("DAS", is, vec![status.to_owned()])?;
    }
    if !["expiry", "sponsor", "epp", "rgp"].iter().any(|fact| step.has(fact)) {
        return Ok(());
    }
    let domain = runner.info(&name).ok_or_else(|| format!("{name} is not there"))?;
    if let Some(expiry) = step.text("expiry") {
        let is = domain.text("exDate").and_then(Timestamp::parse);
        equal("expiry", is, Timestamp::parse(expiry))?;
    }
    if let Some(sponsor) = step.text("sponsor") {
        equal("sponsor", domain.text("clID"), Some(sponsor))?;
    }
    for (fact, element) in [("epp", "domain:status"), ("rgp", "rgp:rgpStatus")] {
        if let Some(words) = step.sorted(fact) {
            equal(fact, attributes(&domain.xml, element, "s"), words)?;
        }
    }
    Ok(())
}

fn compare_host(runner: &mut Runner, name: &str, step: &Step) -> Result<(), String> {
    let host = runner.send("gamma", &frames::host_info(name));
    equal("the host exists", host.code == 1000, step.is("exists"))?;
    if let Some(sponsor) = step.text("sponsor") {
        equal("the host's sponsor", host.text("clID"), Some(sponsor))?;
    }
    if step.has("linked") {
        let statuses = attributes(&host.xml, "host:status", "s");
        equal("the host is linked", statuses.contains(&"linked".to_owned()), step.is("linked"))?;
    }
    Ok(())
}
