//! Everything that people can do with a domain. Each act is one command. Pages show a button only while the command would
//! be accepted.

use super::{path, show, unicode};
use crate::{
    ask::Ask,
    part::{Act, Field, Form, Kind, Page},
    plan::{self, Proposal},
    problem::Problem,
    reply::{Answer, Reply},
};
use registry::{
    DomainName, Verb,
    authinfo::{AuthProof, NewAuthInfo, Strength},
    contact::{self, ContactRole},
    dnssec::{self, Ds},
    domain::{
        Domain, DomainDelete, DomainRenew, DomainRestore, DomainTransfer, DomainUpdate, NameServers, Part,
        Period, RestoreOp, SecDns, SecDnsUpdate, TransferOp, Unit,
    },
    host,
    seal::Context,
};
use std::net::IpAddr;

/// The length of a new transfer code, and its characters, which are easy to tell apart. It passes the strictest policy
/// even if it happens to have a pattern, or only one case.
const CODE: usize = 28;
const LETTERS: &[u8] = b"abcdefghjkmnpqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ23456789";
/// The longest report of a restore, in octets.
const REPORT_MAX: usize = 16 * 1024;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Doing {
    Restore,
    Approve,
    Reject,
    Cancel,
    Renew,
    Update,
    Code,
    Hold,
    Release,
    Lock,
    Unlock,
    Delete,
}

/// Each act with its word in paths and texts, and its icon. The first possible one gets the filled button.
pub(super) const ALL: [(Doing, &str, &str); 12] = [
    (Doing::Restore, "restore", "undo"),
    (Doing::Approve, "approve", "checks"),
    (Doing::Reject, "reject", "flag"),
    (Doing::Cancel, "cancel", "undo"),
    (Doing::Renew, "renew", "clock"),
    (Doing::Update, "update", "gear"),
    (Doing::Code, "code", "key"),
    (Doing::Hold, "hold", "flag"),
    (Doing::Release, "release", "flag"),
    (Doing::Lock, "lock", "lock"),
    (Doing::Unlock, "unlock", "lock"),
    (Doing::Delete, "delete", "flag"),
];

impl Doing {
    pub(super) fn stops(self) -> bool {
        matches!(self, Doing::Delete | Doing::Hold | Doing::Reject)
    }
}

/// The buttons of a domain's page.
pub(super) fn buttons(ask: &Ask, name: &DomainName, domain: &Domain) -> Vec<Act> {
    let mut buttons = Vec::new();
    for (doing, word, icon) in ALL {
        let Ok(verb) = trial(ask, doing, name, domain) else { continue };
        if !plan::is_possible(ask, &verb) {
            continue;
        }
        let act =
            Act::new(format!("{}/{word}", path(name.as_str())), ask.say(&format!("act-{word}"))).icon(icon);
        buttons.push(match buttons.is_empty() {
            true => act.first(),
            false if doing == Doing::Delete => act.stops(),
            false => act,
        });
    }
    buttons
}

/// The simplest command of this kind, to find out whether it is possible.
fn trial(ask: &Ask, doing: Doing, name: &DomainName, domain: &Domain) -> Result<Verb, Problem> {
    let has = |part: &Part| {
        let status = part.statuses.first().and_then(|word| registry::status::Status::parse(word));
        status.is_some_and(|status| domain.statuses.has(status))
    };
    match doing {
        // what is set already is not offered again
        Doing::Hold if has(&hold(ask)) => Err(Problem::Missing),
        Doing::Lock if has(&lock(ask)) => Err(Problem::Missing),
        Doing::Update | Doing::Code => {
            let unset = NewAuthInfo { strength: Strength::Empty, stored: None };
            Ok(Verb::DomainUpdate(Box::new(DomainUpdate {
                name: name.to_string(),
                authinfo: Some(unset),
                ..DomainUpdate::default()
            })))
        }
        _ => command(ask, doing, name, domain),
    }
}

fn statuses(ask: &Ask, of_clients: &[&str], of_the_registry: &[&str]) -> Part {
    let words = if ask.is_staff() { of_the_registry } else { of_clients };
    Part { statuses: words.iter().map(|word| (*word).to_owned()).collect(), ..Part::default() }
}

fn hold(ask: &Ask) -> Part {
    statuses(ask, &["clientHold"], &["serverHold"])
}

fn lock(ask: &Ask) -> Part {
    const CLIENT: [&str; 3] =
        ["clientDeleteProhibited", "clientTransferProhibited", "clientUpdateProhibited"];
    const SERVER: [&str; 3] =
        ["serverDeleteProhibited", "serverTransferProhibited", "serverUpdateProhibited"];
    statuses(ask, &CLIENT, &SERVER)
}

/// The command that a form asks for.
pub(super) fn command(ask: &Ask, doing: Doing, name: &DomainName, domain: &Domain) -> Result<Verb, Problem> {
    let of = |add: Part, rem: Part| {
        Verb::DomainUpdate(Box::new(DomainUpdate {
            name: name.to_string(),
            add,
            rem,
            ..DomainUpdate::default()
        }))
    };
    let transfer = |op| {
        let proof = AuthProof::Missing;
        Verb::DomainTransfer(DomainTransfer { name: name.to_string(), op, period: None, proof })
    };
    Ok(match doing {
        Doing::Renew => {
            let from = ask.form.filled("from").unwrap_or_else(|| domain.expiry.date());
            let number = ask.form.get("years").parse().unwrap_or(1);
            let period = Some(Period { number, unit: Unit::Year });
            Verb::DomainRenew(DomainRenew { name: name.to_string(), from, period })
        }
        Doing::Delete => Verb::DomainDelete(DomainDelete { name: name.to_string(), cltrid: None }),
        Doing::Restore => {
            let report = Some(report(ask, name)?);
            let op = RestoreOp::Report;
            Verb::DomainRestore(DomainRestore { name: name.to_string(), op, report, change: None })
        }
        Doing::Approve => transfer(TransferOp::Approve),
        Doing::Reject => transfer(TransferOp::Reject),
        Doing::Cancel => transfer(TransferOp::Cancel),
        Doing::Hold => of(hold(ask), Part::default()),
        Doing::Release => of(Part::default(), hold(ask)),
        Doing::Lock => of(lock(ask), Part::default()),
        Doing::Unlock => of(Part::default(), lock(ask)),
        Doing::Code => {
            let level = registry::level::of(&ask.view)?;
            let made = NewAuthInfo::new(&ask.site.keys, level, ask.site.draw(), ask.form.get("code"));
            let authinfo = Some(made.map_err(|why| Problem::Fault(why.to_string()))?);
            Verb::DomainUpdate(Box::new(DomainUpdate {
                name: name.to_string(),
                authinfo,
                ..DomainUpdate::default()
            }))
        }
        Doing::Update => Verb::DomainUpdate(Box::new(update(ask, name, domain)?)),
    })
}

/// Encrypts the report, because it may contain personal data.
fn report(ask: &Ask, name: &DomainName) -> Result<registry::seal::Sealed, Problem> {
    let repository = ask.site.repository(&ask.view)?;
    let context = Context { repository: &repository, kind: "restore_report", handle: name.as_str() };
    let text: String = ask.form.get("report").chars().take(REPORT_MAX / 4).collect();
    ask.site
        .keys
        .seal(&context, ask.site.draw(), text.as_bytes())
        .map_err(|why| Problem::Fault(why.to_string()))
}

/// The parts of a domain that the form can change.
struct Shape {
    servers: Vec<String>,
    owner: String,
    contacts: Vec<(ContactRole, String)>,
    ds: Vec<String>,
}

const ROLES: [(ContactRole, &str); 3] =
    [(ContactRole::Admin, "admin"), (ContactRole::Tech, "tech"), (ContactRole::Billing, "billing")];

fn ds_text(ds: &Ds) -> String {
    format!("{} {} {} {}", ds.key_tag, ds.algorithm, ds.digest_type, dnssec::hex(&ds.digest))
}

fn ds_of(text: &str) -> Option<Ds> {
    let mut parts = text.split_whitespace();
    let (tag, algorithm, kind) = (parts.next()?, parts.next()?, parts.next()?);
    let digits: String = parts.collect();
    let octet = |at: usize| u8::from_str_radix(digits.get(at..at + 2)?, 16).ok();
    let digest: Option<Vec<u8>> = (0..digits.len()).step_by(2).map(octet).collect();
    Some(Ds {
        key_tag: tag.parse().ok()?,
        algorithm: algorithm.parse().ok()?,
        digest_type: kind.parse().ok()?,
        digest: digest.filter(|digest| !digest.is_empty())?.into(),
    })
}

fn shape(ask: &Ask, domain: &Domain) -> Result<Shape, Problem> {
    let hosts = domain.hosts.iter().map(|id| Ok(host::linked(&ask.view, *id)?.name.to_string()));
    let own = domain.attributes.iter().map(|host| {
        let addresses = host.addresses.iter().map(|address| format!(" {address}"));
        Ok(addresses.fold(host.name.to_string(), |text, address| text + &address))
    });
    let handle = |id: u64| Ok::<_, Problem>(contact::handle_of(&ask.view, id)?);
    let contacts = domain.contacts.iter().map(|(role, id)| Ok((*role, handle(*id)?)));
    Ok(Shape {
        servers: hosts.chain(own).collect::<Result<_, Problem>>()?,
        owner: domain.registrant.map(handle).transpose()?.unwrap_or_default(),
        contacts: contacts.collect::<Result<_, Problem>>()?,
        ds: domain.ds.iter().map(ds_text).collect(),
    })
}

/// Reads name servers, one on each line. Without host objects, the addresses follow the name.
pub(super) fn servers(lines: &[String], are_objects: bool) -> NameServers {
    if are_objects {
        let names = lines.iter().flat_map(|line| line.split_whitespace());
        return NameServers::Objects(names.map(|name| name.trim_end_matches('.').to_owned()).collect());
    }
    let server = |line: &String| {
        let mut words = line.split_whitespace();
        let name = words.next().unwrap_or_default().trim_end_matches('.').to_owned();
        (name, words.filter_map(|address| address.parse().ok()).collect())
    };
    NameServers::Attributes(lines.iter().map(server).collect())
}

/// Says which DS record or address of a name server in the form can't be read, if any.
pub(super) fn typo(ask: &Ask, are_objects: bool) -> Option<String> {
    if let Some(line) = ask.form.lines("ds").into_iter().find(|line| ds_of(line).is_none()) {
        return Some(ask.tell("ds-unreadable", &[("text", line.into())]));
    }
    let lines = if are_objects { Vec::new() } else { ask.form.lines("servers") };
    let mut addresses = lines.iter().flat_map(|line| line.split_whitespace().skip(1));
    let unreadable = addresses.find(|word| word.parse::<IpAddr>().is_err())?;
    Some(ask.tell("glue-unreadable", &[("text", unreadable.into())]))
}

/// The differences between the domain and the form.
fn update(ask: &Ask, name: &DomainName, domain: &Domain) -> Result<DomainUpdate, Problem> {
    let old = shape(ask, domain)?;
    let are_objects = domain.attributes.is_empty() && takes_objects(ask, name)?;
    let without = |all: &[String], others: &[String]| -> Vec<String> {
        let is_new = |line: &&String| !others.iter().any(|other| other.eq_ignore_ascii_case(line));
        all.iter().filter(is_new).cloned().collect()
    };
    let mut update = DomainUpdate { name: name.to_string(), ..DomainUpdate::default() };
    let new = ask.form.lines("servers");
    update.add.hosts = servers(&without(&new, &old.servers), are_objects);
    update.rem.hosts = servers(&without(&old.servers, &new), are_objects);
    for (role, word) in ROLES {
        let had: Vec<String> =
            old.contacts.iter().filter(|(is, _)| *is == role).map(|(_, h)| h.clone()).collect();
        let has = ask.form.words(word);
        update.add.contacts.extend(without(&has, &had).into_iter().map(|handle| (role, handle)));
        update.rem.contacts.extend(without(&had, &has).into_iter().map(|handle| (role, handle)));
    }
    let owner = ask.form.get("owner").to_owned();
    update.registrant = (!owner.eq_ignore_ascii_case(&old.owner)).then_some(owner);
    let ds = ask.form.lines("ds");
    let part = |lines: Vec<String>| SecDns {
        ds: lines.iter().filter_map(|line| ds_of(line)).collect(),
        ..SecDns::default()
    };
    let (add, rem) = (part(without(&ds, &old.ds)), part(without(&old.ds, &ds)));
    if !(add.ds.is_empty() && rem.ds.is_empty()) {
        update.secdns = Some(SecDnsUpdate { add, rem, ..SecDnsUpdate::default() });
    }
    Ok(update)
}

pub(super) fn takes_objects(ask: &Ask, name: &DomainName) -> Result<bool, Problem> {
    let registry::tld::Place::Registrable { tld, .. } = registry::tld::place(&ask.view, name)? else {
        return Err(Problem::Missing);
    };
    Ok(tld.policy.hosts == registry::tld::HostModel::Objects)
}

fn fields(ask: &Ask, doing: Doing, domain: &Domain) -> Result<Vec<Field>, Problem> {
    let typed =
        |name: &str, usual: String| if ask.form.has(name) { ask.form.get(name).to_owned() } else { usual };
    let mut fields = match doing {
        Doing::Renew => {
            let years =
                (1..=10).map(|n: i64| (n.to_string(), ask.tell("years", &[("n", n.into())]))).collect();
            let until = ask.tell("renew-hint", &[("date", ask.texts.day(domain.expiry).into())]);
            vec![
                Field::new("years", ask.say("renew-for"), typed("years", "1".into()))
                    .kind(Kind::Choice(years))
                    .hint(until),
                Field::hidden("from", typed("from", domain.expiry.date())),
            ]
        }
        Doing::Restore => {
            let report = Field::new("report", ask.say("restore-report"), typed("report", String::new()));
            vec![report.kind(Kind::Area(4)).hint(ask.say("restore-report-hint")).required()]
        }
        Doing::Code => {
            let octets: [u8; 32] = ask.site.draw();
            let letter = |octet: &u8| char::from(LETTERS[usize::from(*octet) % LETTERS.len()]);
            let code: String = octets[..CODE].iter().map(letter).collect();
            vec![
                Field::new("code", ask.say("transfer-code"), typed("code", code))
                    .hint(ask.say("new-code-hint")),
            ]
        }
        Doing::Update => {
            let old = shape(ask, domain)?;
            let servers =
                Field::new("servers", ask.say("name-servers"), typed("servers", old.servers.join("\n")));
            let mut fields = vec![servers.kind(Kind::Area(3)).hint(ask.say("name-servers-hint"))];
            if !old.owner.is_empty() || !old.contacts.is_empty() {
                fields.push(Field::new("owner", ask.say("owner"), typed("owner", old.owner.clone())));
                for (role, word) in ROLES {
                    let handles: Vec<String> = old
                        .contacts
                        .iter()
                        .filter(|(is, _)| *is == role)
                        .map(|(_, handle)| handle.clone())
                        .collect();
                    fields.push(Field::new(
                        word,
                        ask.say(&format!("contact-{word}")),
                        typed(word, handles.join(" ")),
                    ));
                }
            }
            let ds = Field::new("ds", ask.say("ds-records"), typed("ds", old.ds.join("\n")));
            fields.push(ds.kind(Kind::Area(2)).hint(ask.say("ds-records-hint")));
            fields
        }
        _ => Vec::new(),
    };
    if ask.is_staff() {
        let reason = Field::new("reason", ask.say("reason"), ask.form.get("reason"));
        fields.push(reason.hint(ask.say("reason-hint")).required());
    }
    Ok(fields)
}

fn doing(ask: &Ask) -> Result<(Doing, &'static str), Problem> {
    let found = ALL.into_iter().find(|(_, word, _)| *word == ask.path.get("act"));
    found.map(|(doing, word, _)| (doing, word)).ok_or(Problem::Missing)
}

fn page(
    ask: &Ask,
    (doing, word): (Doing, &str),
    name: &DomainName,
    domain: &Domain,
) -> Result<Page, Problem> {
    let title = ask.tell(&format!("act-{word}-title"), &[("name", unicode(name).into())]);
    let to = path(name.as_str());
    let form = Form {
        action: format!("{to}/{word}"),
        fields: fields(ask, doing, domain)?,
        button: ask.say("see-the-plan"),
        hint: ask.say("nothing-changes-yet"),
        back: Some(Act::new(to.clone(), ask.say("back"))),
        ..Form::default()
    };
    Ok(Page::new("domains", title.clone())
        .below("/domains", ask.say("menu-domains"))
        .below(to, unicode(name))
        .lede(ask.say(&format!("act-{word}-text")))
        .block(plan::form_sheet(form)))
}

pub async fn form(ask: Ask) -> Answer {
    let (found, doing) = (show::find(&ask)?, doing(&ask)?);
    if !plan::is_possible(&ask, &trial(&ask, doing.0, &found.name, &found.domain)?) {
        return Err(Problem::Forbidden);
    }
    Ok(page(&ask, doing, &found.name, &found.domain)?.into())
}

pub async fn act(ask: Ask) -> Answer {
    let (show::Found { name, domain, .. }, (doing, word)) = (show::find(&ask)?, doing(&ask)?);
    let to = path(name.as_str());
    let proposal = Proposal {
        verb: command(&ask, doing, &name, &domain)?,
        reason: ask.form.get("reason").into(),
        title: ask.tell(&format!("act-{word}-title"), &[("name", unicode(&name).into())]),
        button: ask.say(&format!("act-{word}-button")),
        stops: doing.stops(),
        back: format!("{to}/{word}"),
        done: to,
    };
    let again = page(&ask, (doing, word), &name, &domain)?;
    if let Some(why) = typo(&ask, domain.attributes.is_empty() && takes_objects(&ask, &name)?) {
        return Ok(Reply::mistake(again, why));
    }
    plan::or_form(&ask, proposal, |refusal| {
        let mut page = again;
        page.blocks.insert(0, plan::refused(&ask, refusal).into());
        page
    })
    .await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ds_records_read_back_what_they_show() {
        let text = "12345 13 2 0a0b0c";
        let ds = ds_of("12345 13 2 0A0B 0C").unwrap();
        assert_eq!(ds_text(&ds).to_lowercase(), text);
        for bad in ["", "1 2 3", "1 2 3 0", "1 2 3 zz", "x 2 3 00", "1 2 3 é"] {
            assert!(ds_of(bad).is_none(), "{bad}");
        }
    }
}
