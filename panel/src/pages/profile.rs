//! The forms for a registrar's data, prices and EPP password.

use super::registrars::path;
use crate::{
    ask::Ask,
    part::{Act, Field, Form, Kind, Note, Page, Part, Sheet, Tone},
    plan::{self, Proposal},
    problem::Problem,
    reply::{Answer, Reply},
};
use registry::{
    Verb, password,
    person::Permission,
    registrar::{self, BillingSet, Edit, PostalAddress, Registrar, RegistrarPassword, RegistrarUpdate},
};

fn find(ask: &Ask) -> Result<Registrar, Problem> {
    let found = registrar::by_handle(&ask.view, ask.path.get("handle"))?;
    Ok(found.ok_or(Problem::Missing)?.1)
}

fn typed(ask: &Ask, name: &'static str, id: &str, usual: Option<&str>) -> Field {
    let value = if ask.form.has(name) { ask.form.get(name) } else { usual.unwrap_or_default() };
    Field::new(name, ask.say(id), value)
}

fn reason(ask: &Ask, form: &'static str) -> Field {
    Field::new("reason", ask.say("reason"), ask.form.get("reason")).within(form).required()
}

fn page(ask: &Ask, registrar: &Registrar) -> Page {
    let (profile, to) = (&registrar.profile, path(&registrar.handle));
    let text = |name, id: &str, value: &Option<String>| typed(ask, name, id, value.as_deref());
    let iana = profile.iana_id.map(|id| id.to_string());
    let address = profile.address.as_ref();
    let street = address.map(|address| address.street.join("\n"));
    let part = |of: fn(&PostalAddress) -> Option<String>| address.and_then(of);
    let data = vec![
        typed(ask, "name", "full-name", Some(&profile.name)).required(),
        text("iana", "iana-id", &iana),
        text("url", "website", &profile.url),
        text("rdap_url", "rdap-url", &profile.rdap_url),
        text("email", "email", &profile.email).kind(Kind::Input("email")),
        text("phone", "phone", &profile.phone).hint(ask.say("phone-hint")),
        text("abuse_email", "abuse-email", &profile.abuse_email).kind(Kind::Input("email")),
        text("abuse_phone", "abuse-phone", &profile.abuse_phone).hint(ask.say("phone-hint")),
        text("street", "street", &street).kind(Kind::Area(2)),
        text("city", "city", &part(|a| Some(a.city.clone()))),
        text("postal_code", "postal-code", &part(|a| a.postal_code.clone())),
        text("state", "state-or-province", &part(|a| a.state.clone())),
        text("country", "country", &part(|a| Some(a.country.clone()))).hint(ask.say("country-hint")),
        typed(ask, "sessions", "epp-sessions", Some(&registrar.sessions_max.to_string())),
        reason(ask, "data"),
    ];
    let form = |word: &str, fields| {
        let (action, button) = (format!("{to}/{word}"), ask.say("see-the-plan"));
        Part::Form(Form { action, fields, button, is_first: word == "update", ..Form::default() })
    };
    let billing = vec![
        text("vat_id", "vat-number", &registrar.billing.vat_id),
        text("group", "price-group-name", &registrar.billing.group).hint(ask.say("price-group-hint")),
        reason(ask, "billing"),
    ];
    let mut page =
        Page::new("registrars", ask.tell("registrar-edit-title", &[("name", profile.name.as_str().into())]))
            .below("/registrars", ask.say("menu-registrars"))
            .below(to.clone(), profile.name.clone())
            .block(Sheet::new("data", ask.say("profile")).part(form("update", data)))
            .block(Sheet::new("billing", ask.say("group-money")).part(form("billing", billing)));
    if ask.may(Permission::RegistrarAccess) {
        let fields = vec![password_field(ask), reason(ask, "password")];
        page = page.block(Sheet::new("password", ask.say("epp-password")).part(form("password", fields)));
    }
    page
}

pub fn password_field(ask: &Ask) -> Field {
    Field::new("password", ask.say("epp-password"), ask.form.raw("password"))
        .hint(ask.say("epp-password-hint"))
        .required()
}

pub async fn edit(ask: Ask) -> Answer {
    Ok(page(&ask, &find(&ask)?).into())
}

async fn propose(ask: &Ask, verb: Verb, registrar: &Registrar, mut page: Page) -> Answer {
    let to = path(&registrar.handle);
    let proposal = Proposal {
        verb,
        reason: ask.form.get("reason").into(),
        title: ask.tell("registrar-edit-title", &[("name", registrar.profile.name.as_str().into())]),
        button: ask.say("save"),
        stops: false,
        back: format!("{to}/update"),
        done: to,
    };
    plan::or_form(ask, proposal, |refusal| {
        page.blocks.insert(0, plan::refused(ask, refusal).into());
        page
    })
    .await
}

/// The change of a field: `None` if the form has the old value.
fn edit_of(ask: &Ask, name: &str, old: &Option<String>) -> Edit<String> {
    let new = ask.form.filled(name);
    (new != *old).then_some(new)
}

pub async fn update(ask: Ask) -> Answer {
    let registrar = find(&ask)?;
    let (form, old) = (&ask.form, &registrar.profile);
    let (iana, sessions) = match (ask.number("iana", "iana-id"), ask.number("sessions", "epp-sessions")) {
        (Ok(iana), Ok(sessions)) => (iana, sessions),
        (Err(why), _) | (_, Err(why)) => return Ok(Reply::mistake(page(&ask, &registrar), why)),
    };
    let address = form.filled("city").map(|city| PostalAddress {
        street: form.lines("street"),
        city,
        state: form.filled("state"),
        postal_code: form.filled("postal_code"),
        country: form.get("country").to_ascii_uppercase(),
    });
    let update = RegistrarUpdate {
        handle: registrar.handle.clone(),
        name: form.filled("name").filter(|name| *name != old.name),
        iana_id: (iana != old.iana_id).then_some(iana),
        url: edit_of(&ask, "url", &old.url),
        rdap_url: edit_of(&ask, "rdap_url", &old.rdap_url),
        email: edit_of(&ask, "email", &old.email),
        phone: edit_of(&ask, "phone", &old.phone),
        abuse_email: edit_of(&ask, "abuse_email", &old.abuse_email),
        abuse_phone: edit_of(&ask, "abuse_phone", &old.abuse_phone),
        address: (address != old.address).then_some(address),
        sessions_max: sessions.filter(|most| *most != registrar.sessions_max),
        ..RegistrarUpdate::default()
    };
    let page = page(&ask, &registrar);
    propose(&ask, Verb::RegistrarUpdate(Box::new(update)), &registrar, page).await
}

pub async fn billing(ask: Ask) -> Answer {
    let registrar = find(&ask)?;
    let set = BillingSet {
        handle: registrar.handle.clone(),
        vat_id: edit_of(&ask, "vat_id", &registrar.billing.vat_id),
        group: edit_of(&ask, "group", &registrar.billing.group),
    };
    let page = page(&ask, &registrar);
    propose(&ask, Verb::BillingSet(set), &registrar, page).await
}

/// The command that sets the password in the form, or what is wrong with the password.
///
/// # Errors
/// This node has no keys.
pub async fn new_password(ask: &Ask, handle: &str) -> Result<Result<Verb, String>, Problem> {
    let secret = ask.form.raw("password").to_owned();
    if let Err(why) = password::judge(&secret, handle) {
        return Ok(Err(why.to_owned()));
    }
    let (site, repository, folded) =
        (ask.site.clone(), ask.site.repository(&ask.view)?, registrar::fold(handle));
    let seal = move || password::seal(&site.keys, &repository, &folded, (site.draw(), site.draw()), &secret);
    let sealed = tokio::task::spawn_blocking(seal).await.map_err(|why| Problem::Fault(why.to_string()))?;
    let password = sealed.map_err(|why| Problem::Fault(why.to_string()))?;
    Ok(Ok(Verb::RegistrarPassword(Box::new(RegistrarPassword { handle: handle.to_owned(), password }))))
}

pub async fn change_password(ask: Ask) -> Answer {
    let registrar = find(&ask)?;
    let mut page = page(&ask, &registrar);
    match new_password(&ask, &registrar.handle).await? {
        Ok(verb) => propose(&ask, verb, &registrar, page).await,
        Err(why) => {
            page.blocks.insert(0, Note::new(Tone::Bad, why).into());
            Ok(Reply::Mend(Box::new(page.act(Act::new(path(&registrar.handle), ask.say("back"))))))
        }
    }
}
