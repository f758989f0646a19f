//! How a registrar's systems connect: certificates, of which two are valid at a time, networks, and the password.

use super::{profile, registrars};
use crate::{
    ask::Ask,
    part::{Act, Block, Field, Form, Kind, Page, Part, Sheet},
    plan::{self, Proposal},
    problem::Problem,
    reply::{Answer, Reply},
};
use admin::{CertificateError, ClientCertificate};
use ipnet::IpNet;
use registry::{
    Verb,
    person::Permission,
    registrar::{self, AccessChange, Certificate, Registrar, RegistrarUpdate},
};
use std::net::IpAddr;

fn own(ask: &Ask) -> Result<Registrar, Problem> {
    let id = ask.registrar().ok_or(Problem::Forbidden)?;
    registrar::by_id(&ask.view, id)?.ok_or(Problem::Missing)
}

pub async fn show(ask: Ask) -> Answer {
    Ok(page(&ask, &own(&ask)?).into())
}

fn page(ask: &Ask, registrar: &Registrar) -> Page {
    let page = Page::new("access", ask.say("menu-access"));
    let known = registrars::access(ask, registrar);
    if !ask.may(Permission::RegistrarAccess) {
        return page.block(known);
    }
    let form = |fields, button: &str| {
        Part::Form(Form { action: "/access".into(), fields, button: ask.say(button), ..Form::default() })
    };
    let pem = Field::new("certificate", ask.say("certificate-pem"), ask.form.get("certificate"));
    let add =
        form(vec![pem.kind(Kind::Area(5)).hint(ask.say("certificate-hint")).required()], "certificate-add");
    let networks = registrar.allow_from.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n");
    let networks = if ask.form.has("networks") { ask.form.get("networks").to_owned() } else { networks };
    let networks = Field::new("networks", ask.say("allowed-from"), networks).kind(Kind::Area(4));
    let allow = form(vec![networks.hint(ask.say("allowed-from-hint"))], "networks-save");
    let mut right: Vec<Block> = vec![
        Sheet::new("add", ask.say("certificate-next")).part(add).into(),
        Sheet::new("from", ask.say("allowed-from")).part(allow).into(),
    ];
    if registrar.certificates.len() > 1 {
        let choice = registrar.certificates.iter().map(|c| {
            let hex = registry::dnssec::hex(&c.fingerprint);
            (hex.clone(), format!("{}…", hex.get(..16).unwrap_or_default()))
        });
        let which = Field::new("withdraw", ask.say("certificate"), "").kind(Kind::Choice(choice.collect()));
        right.push(
            Sheet::new("withdraw", ask.say("certificate-old"))
                .part(form(vec![which], "certificate-withdraw"))
                .into(),
        );
    }
    let password = Form {
        action: "/access/password".into(),
        fields: vec![profile::password_field(ask)],
        button: ask.say("see-the-plan"),
        hint: ask.say("epp-password-change-hint"),
        ..Form::default()
    };
    let password = Sheet::new("password", ask.say("epp-password")).part(Part::Form(password));
    right.push(password.into());
    page.block(Block::Columns("even", vec![known.into()], right))
}

pub async fn password(ask: Ask) -> Answer {
    let registrar = own(&ask)?;
    let page = page(&ask, &registrar);
    match profile::new_password(&ask, &registrar.handle).await? {
        Ok(verb) => propose(&ask, verb, page).await,
        Err(why) => Ok(Reply::mistake(page, why)),
    }
}

/// Reads a certificate in PEM, which may come with its chain. The error is the id of a text.
fn read(text: &str) -> Result<Certificate, &'static str> {
    match ClientCertificate::find(text.as_bytes()) {
        Ok(found) => Ok(admin::pinned_certificate(&found)),
        Err(CertificateError::Missing) => Err("certificate-unreadable"),
        Err(CertificateError::Ambiguous) => Err("certificate-ambiguous"),
    }
}

/// The change that the form asks for, or the id of the text that says what is wrong.
fn asked(ask: &Ask, registrar: &Registrar) -> Result<AccessChange, &'static str> {
    let mut change = AccessChange::default();
    if ask.form.has("certificate") {
        change.add_certificate = Some(read(ask.form.get("certificate"))?);
    } else if ask.form.has("withdraw") {
        let wanted = ask.form.get("withdraw");
        let found = registrar.certificates.iter().find(|c| registry::dnssec::hex(&c.fingerprint) == wanted);
        change.withdraw_certificate = Some(found.ok_or("certificate-unreadable")?.fingerprint);
    } else {
        let read = |text: String| {
            text.parse::<IpNet>().or_else(|_| text.parse::<IpAddr>().map(IpNet::from).map_err(|_| ()))
        };
        let all = ask.form.words("networks").into_iter().map(read).collect::<Result<Vec<IpNet>, _>>();
        let all = all.map_err(|_| "network-unreadable")?;
        change.allow_from_anywhere = all.is_empty() && !registrar.allow_from.is_empty();
        if !change.allow_from_anywhere {
            let gone = registrar.allow_from.iter().filter(|network| !all.contains(network));
            change.disallow_from = gone.copied().collect();
            change.allow_from =
                all.iter().filter(|network| !registrar.allow_from.contains(network)).copied().collect();
        }
    }
    Ok(change)
}

pub async fn change(ask: Ask) -> Answer {
    let registrar = own(&ask)?;
    let page = page(&ask, &registrar);
    let access = match asked(&ask, &registrar) {
        Ok(access) => access,
        Err(id) => {
            return Ok(Reply::mistake(page, ask.say(id)));
        }
    };
    let update = RegistrarUpdate { handle: registrar.handle.clone(), access, ..RegistrarUpdate::default() };
    propose(&ask, Verb::RegistrarUpdate(Box::new(update)), page).await
}

async fn propose(ask: &Ask, verb: Verb, mut page: Page) -> Answer {
    let proposal = Proposal {
        verb,
        reason: String::new(),
        title: ask.say("access-title"),
        button: ask.say("save"),
        stops: false,
        back: "/access".into(),
        done: "/access".into(),
    };
    plan::or_form(ask, proposal, |refusal| {
        page.blocks.insert(0, plan::refused(ask, refusal).into());
        page.act(Act::new("/access", ask.say("back")))
    })
    .await
}
