//! Builds the commands of registrars, with the extension `verify-0.1`.

use super::{AUTHINFO, VERIFY, server::Server};
use crate::scenarios_over_epp::{
    frames,
    scenario_parser::Step,
    scenario_runner::verification::{VerificationRunner, proofs},
};
use epp_client::command_xml::{elements, object};
use registry::{
    contact::{ContactData, PostalInfo},
    verification::{Claim, Claims, Evidence, RegistrantKind},
};

pub fn build(server: &mut Server, registrants: &mut VerificationRunner<'_>, step: &Step) -> String {
    let name = step.text("name").unwrap();
    match step.text("do").unwrap() {
        "contact-create" => contact_create(name, &registrants.new_data(step, name), step),
        "contact-update" => {
            let (data, sent) = registrants.changed_data(step, name);
            let change = wrapped("chg", "", &values(&data, sent));
            object("update", "contact", &(elements("id", [name]) + &change)) + &extension(None, step)
        }
        "create" => {
            let hosts = frames::EXTERNAL_HOSTS.map(str::to_owned);
            frames::create(name, step, &hosts, step.text("registrant"), AUTHINFO)
        }
        "renew" => {
            let domain = server.info(&frames::info(name));
            frames::renew(name, &domain.text("exDate").unwrap()[..10], step)
        }
        "update" => frames::update(name, step, Default::default(), step.text("registrant"), None),
        "delete" => frames::delete(name),
        "restore" => frames::restore(name, step),
        "transfer" => frames::transfer(name, step, (step.text("op") == Some("request")).then_some(AUTHINFO)),
        other => panic!("a registrar has no verb {other}"),
    }
}

fn contact_create(handle: &str, data: &ContactData, step: &Step) -> String {
    let inner = elements("id", [handle]) + &values(data, Claims::ALL) + "<authInfo><pw/></authInfo>";
    let kind = (data.kind != RegistrantKind::Unstated).then_some(data.kind);
    object("create", "contact", &inner) + &extension(kind, step)
}

/// An element, unless it would be empty.
fn wrapped(name: &str, attributes: &str, inner: &str) -> String {
    if inner.is_empty() { String::new() } else { format!("<{name}{attributes}>{inner}</{name}>") }
}

/// The elements with the values of these claims.
fn values(data: &ContactData, sent: Claims) -> String {
    let postal = &data.postal[0];
    let value = |claim| match claim {
        _ if !sent.has(claim) => String::new(),
        Claim::Name => elements("name", [&*postal.name]) + &elements("org", postal.org.as_deref()),
        Claim::Address => address(postal),
        Claim::Phone => elements("voice", data.voice.as_ref().map(|phone| &*phone.number)),
        Claim::Email => elements("email", [&*data.email]),
    };
    let postal = wrapped("postalInfo", " type=\"int\"", &(value(Claim::Name) + &value(Claim::Address)));
    postal + &value(Claim::Phone) + &value(Claim::Email)
}

fn address(postal: &PostalInfo) -> String {
    let street = elements("street", postal.street.iter().map(String::as_str));
    format!("<addr>{street}<city>{}</city><cc>{}</cc></addr>", postal.city, postal.country)
}

/// `verify:holder`, if there is a kind or a proof to send.
fn extension(kind: Option<RegistrantKind>, step: &Step) -> String {
    let proofs: String = proofs(step, step.at).iter().map(proof).collect();
    if kind.is_none() && proofs.is_empty() {
        return String::new();
    }
    let kind = kind.map(|kind| format!(" kind=\"{}\"", kind.as_str())).unwrap_or_default();
    format!("<extension><verify:holder xmlns:verify=\"{VERIFY}\"{kind}>{proofs}</verify:holder></extension>")
}

fn proof(proof: &Evidence) -> String {
    let claims = proof.claims.iter().map(Claim::as_str).collect::<Vec<_>>().join(" ");
    let method = proof.method.as_str();
    let means = &proof.means;
    let at = proof.at;
    format!(
        "<verify:proof claims=\"{claims}\" method=\"{method}\" with=\"{means}\" at=\"{at}\" ref=\"KYC-1\"/>"
    )
}
