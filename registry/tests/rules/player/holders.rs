//! Plays the stories about verified holders in `tests/scenarios/verification` through the rules. Every fact in a step is
//! compared. Messages, mails, alerts and refunds are always compared, even if a step doesn't list them.

use super::{
    desk::{self, Accounts, claims},
    names::{self, Play, actor},
};
use crate::{
    kit::*,
    story::{self, Step, Story, sorted},
};
use registry::{
    Actor, Stop, Timestamp, Verb,
    contact::{self, Contact, ContactCreate, ContactData, ContactUpdate, NewData, Phone},
    mail::LetterKind,
    outbox::{self, Reader},
    registrar::RegistrarUpdate,
    repository::{self, Repository, Rules, RulesSet},
    tld,
    verification::{
        Answer, Case, CaseDecide, Claim, Claims, Decision, HolderJudge, HolderKind, Link, MailBounced,
        Method, Proof, Purpose, Verifier, address_link, of_holder, open,
    },
};
use std::collections::BTreeMap;
use storage::verify_digest;
use toml::Table;

const FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/scenarios/verification/scenarios.toml");
const THROWAWAY: &str = "throwaway.example";
/// What a story can say about the data of a contact.
const FACTS: [&str; 5] = ["phone_elsewhere", "no_phone", "mail_throwaway", "role_mailbox", "implausible"];

/// A story and what a runner has to remember besides the registry's state.
pub struct Holders<'s> {
    pub play: Play<'s>,
    accounts: Accounts,
    /// The e-mail addresses that were ever sent, by handle.
    pub emails: BTreeMap<String, Vec<String>>,
    /// The links in mails, by handle, oldest first; and how many mails were read for them.
    links: BTreeMap<String, Vec<(Purpose, String)>>,
    read: usize,
}

/// The scenarios of verification and disclosure.
pub fn stories() -> Vec<Story> {
    story::of_file(FILE)
}

/// Applies what holds for all zones, and returns the accounts of requesters.
fn configure(kit: &Kit, keys: &Table) -> Accounts {
    let mut rules = Rules { mail_domains: vec![THROWAWAY.into()], ..Rules::default() };
    let (mut accounts, mut trusted) = (Accounts::new(), Vec::<String>::new());
    for (key, value) in keys.clone() {
        match key.as_str() {
            "email_change_hours" => rules.email_change_hours = value.try_into().unwrap(),
            "mails_a_day" => rules.mails_a_day = value.try_into().unwrap(),
            "quiet_days" => rules.quiet_days = value.try_into().unwrap(),
            "open_requests" => rules.open_requests = value.try_into().unwrap(),
            "attests" => trusted = value.try_into().unwrap(),
            "accounts" => accounts = value.try_into().unwrap(),
            other => panic!("the registry has no key {other}"),
        }
    }
    kit.done(&operator(), Verb::RulesSet(Box::new(RulesSet { rules })));
    for handle in trusted {
        let update = RegistrarUpdate { handle, attests: Some(true), ..Default::default() };
        kit.done(&operator(), update_registrar(update));
    }
    desk::open(kit, &accounts);
    accounts
}

/// Proofs that fit: one for each claim that the step attests.
pub fn proofs(step: &Step, at: Timestamp) -> Vec<Proof> {
    let proof = |claim| {
        let (method, means) = match claim {
            Claim::Name => (Method::Document, "passport"),
            Claim::Address => (Method::Reach, "letter"),
            Claim::Email => (Method::Reach, "link"),
            Claim::Phone => (Method::Reach, "code"),
        };
        Proof { claims: Claims::only(claim), method, means: means.into(), at, reference: None }
    };
    claims(step.list("attest")).iter().map(proof).collect()
}

/// Gives a claim a value that no contact had before.
fn change(data: &mut ContactData, claim: Claim, n: usize) {
    match claim {
        Claim::Name => data.postal[0].name = format!("Person {}", "abcdefghij".get(..=n).unwrap()),
        Claim::Address => data.postal[0].street = vec![format!("{n} Other Street")],
        Claim::Email => data.email = format!("new-{n}-{}", data.email),
        Claim::Phone => data.voice = Some(Phone { number: format!("+31.20765432{n}"), extension: None }),
    }
}

impl<'s> Holders<'s> {
    /// Prepares a story in a registry that has its registrars.
    pub fn begin(kit: Kit, story: &'s Story) -> Holders<'s> {
        let play = names::begin(kit, story);
        let accounts = configure(&play.kit, &story.registry);
        Holders { play, accounts, emails: BTreeMap::new(), links: BTreeMap::new(), read: 0 }
    }

    fn repository(&self) -> Repository {
        repository::load(&self.play.kit.view()).unwrap()
    }

    fn contact(&self, handle: &str) -> (u64, Contact) {
        contact::settled(&self.play.kit.view(), handle)
            .unwrap()
            .unwrap_or_else(|| panic!("no contact {handle}"))
    }

    fn data(&self, handle: &str) -> ContactData {
        contact::open(&keys(), "main", handle, &self.contact(handle).1.sealed).unwrap()
    }

    /// Plays a step whose time has come. `carry_out` runs its command, and returns the code.
    pub fn step(&mut self, step: &Step, carry_out: impl FnOnce(&mut Self) -> u16) {
        let place = format!("{}: {step}", self.play.id);
        assert_eq!(self.play.kit.now(), step.at, "the clock, {place}");
        let tick = |kit: &Kit| while kit.tick(500).1 {};
        if !step.is("down") {
            tick(&self.play.kit);
        }
        if step.text("do").is_some() {
            assert_eq!(Some(carry_out(self)), step.number("code"), "code, {place}");
        }
        // what falls due in this very instant belongs to it
        tick(&self.play.kit);
        self.play.kit.copy_contacts();
        self.play.compare_events(step, &place);
        self.read_mails();
        if step.text("see").or_else(|| step.text("name")).is_some_and(|name| name.contains('.')) {
            self.play.compare_domain(step, &place);
        }
        let named = step.text("name").filter(|name| !name.contains('.'));
        if let Some(holder) = step.text("holder").or(named) {
            self.compare_holder(step, holder, &place);
        }
        desk::compare(&self.play.kit, step, &place);
        assert!(step.unread().is_empty(), "unknown or not compared: {:?}, {place}", step.unread());
        verify_digest(&self.play.kit.view()).unwrap();
    }

    pub fn carry_out(&mut self, step: &Step) -> u16 {
        if let Some(code) = desk::carry_out(&self.play.kit, &self.accounts, step) {
            return code;
        }
        let (by, name) = (step.text("by").unwrap(), step.text("name").unwrap_or_default().to_owned());
        let whole = || CaseDecide { handle: name.clone(), zone: None, decision: Decision::Withdraw };
        let verb = match step.text("do").unwrap() {
            "contact-create" => self.create(step, &name),
            "contact-update" => self.update(step, &name),
            "confirm" => return self.follow(step, &name, Purpose::Address, Some(Answer::Confirm)),
            "deny" => return self.follow(step, &name, Purpose::Address, Some(Answer::Deny)),
            "stop" => return self.follow(step, &name, Purpose::Stop, Some(Answer::Stop)),
            "visit" => return self.follow(step, &name, Purpose::Address, None),
            "result" => Verb::HolderJudge(HolderJudge {
                handle: name,
                good: claims(step.list("ok")),
                wrong: claims(step.list("wrong")),
                unclear: claims(step.list("unclear")),
                back: if step.is("back") { Claims::ALL } else { Claims::NONE },
                with: None,
                by: if by == "service" { Verifier::Service } else { Verifier::Registry },
                of: None,
            }),
            "bounce" => {
                let address = self.contact(&name).1.values.get(Claim::Email);
                Verb::MailBounced(MailBounced { handle: name, address })
            }
            "extend" => {
                let days = step.number("days").unwrap();
                Verb::CaseDecide(CaseDecide { decision: Decision::Extend { days }, ..whole() })
            }
            "hold-now" => Verb::CaseDecide(CaseDecide { decision: Decision::Hold, ..whole() }),
            "withdraw" => Verb::CaseDecide(whole()),
            "policy" => self.policy(step.table("set").unwrap()),
            _ => return self.play.carry_out(step),
        };
        let by = if ["service", "registry"].contains(&by) { Actor::System } else { actor(by) };
        self.play.run(&by.because("as the story says"), verb)
    }

    fn policy(&self, keys: &Table) -> Verb {
        let zone = self.play.zone.as_str();
        let mut policy = tld::by_name(&self.play.kit.view(), &self.play.zone).unwrap().unwrap().policy;
        keys.iter().for_each(|(key, value)| assert!(policy.set(key, value.clone()), "{key} = {value}"));
        set_policy(&self.play.kit, zone, policy)
    }

    /// Makes up the data of a new contact.
    pub fn new_data(&mut self, step: &Step, handle: &str) -> ContactData {
        let facts = step.list("facts").unwrap_or_default();
        assert!(facts.iter().all(|fact| FACTS.contains(&fact.as_str())), "an unknown fact in {facts:?}");
        let has = |fact: &str| facts.iter().any(|known| known == fact);
        let mut data = match step.text("like") {
            Some(other) => self.data(other),
            None => {
                let local = if has("role_mailbox") { "info" } else { step.text("email").unwrap_or(handle) };
                let domain = if has("mail_throwaway") { THROWAWAY } else { "mail.example" };
                ContactData { email: format!("{local}@{domain}"), ..person() }
            }
        };
        data.kind = match step.text("kind") {
            Some(kind) => kind.parse().unwrap(),
            None => HolderKind::Natural,
        };
        if data.kind == HolderKind::Legal && step.text("like").is_none() {
            data.postal[0].org = Some("Example Ltd.".into());
        }
        if let Some(country) = step.text("cc") {
            data.postal[0].country = country.into();
        }
        if has("phone_elsewhere") {
            data.voice = Some(Phone { number: "+49.301234567".into(), extension: None });
        }
        if has("no_phone") {
            data.voice = None;
        }
        if has("implausible") {
            data.postal[0].name = "xxx".into();
        }
        self.emails.insert(handle.into(), vec![data.email.clone()]);
        data
    }

    fn create(&mut self, step: &Step, handle: &str) -> Verb {
        let data = self.new_data(step, handle);
        let prepared = contact::Prepared::new(&keys(), &self.repository(), handle, [3; 12], &data).unwrap();
        let proofs = proofs(step, self.play.kit.now());
        let create = ContactCreate { proofs, ..ContactCreate::new(handle.into(), prepared, unset()) };
        Verb::ContactCreate(Box::new(create))
    }

    /// Makes up the data after an update. Also returns the claims that the update sends.
    pub fn changed_data(&mut self, step: &Step, handle: &str) -> (ContactData, Claims) {
        let (changed, same) = (claims(step.list("change")), claims(step.list("same")));
        let mut new = self.data(handle);
        let n = self.emails.get(handle).map_or(0, Vec::len);
        changed.iter().for_each(|claim| change(&mut new, claim, n));
        if step.is("again") {
            new.email = self.emails[handle].last().unwrap().clone();
        } else if changed.has(Claim::Email) {
            self.emails.get_mut(handle).unwrap().push(new.email.clone());
        }
        (new, changed.and(same))
    }

    fn update(&mut self, step: &Step, handle: &str) -> Verb {
        let (_, known_contact) = self.contact(handle);
        let old = self.data(handle);
        let (new, sent) = self.changed_data(step, handle);
        let data = (!sent.is_empty()).then(|| {
            let draw = || [5; 12];
            let email = sent.has(Claim::Email);
            NewData::new(&keys(), &self.repository(), &known_contact, (&old, new), email, draw).unwrap()
        });
        let proofs = proofs(step, self.play.kit.now());
        let handle = handle.into();
        Verb::ContactUpdate(Box::new(ContactUpdate { handle, data, proofs, ..ContactUpdate::default() }))
    }

    /// Opens a link and presses a button.
    fn follow(&self, step: &Step, holder: &str, purpose: Purpose, answer: Option<Answer>) -> u16 {
        let links = self.links.get(holder).into_iter().flatten();
        let mut links = links.filter(|(own, _)| *own == purpose).map(|(_, link)| link.clone());
        let link = match step.text("link") {
            Some("old") => links.next(),
            Some("forged") => links.next_back().map(|link| match link.strip_suffix('0') {
                Some(rest) => format!("{rest}1"),
                None => format!("{}0", &link[..link.len() - 1]),
            }),
            Some(other) => panic!("there is no link {other}"),
            None => links.next_back(),
        };
        match open(&self.play.kit.view(), &keys(), &link.unwrap()) {
            Ok(opened) => answer.map_or(1000, |answer| self.play.run(&Actor::System, opened.verb(answer))),
            Err(Stop::Refused(no)) => no.code(),
            Err(stop) => panic!("{stop:?}"),
        }
    }

    /// Makes the links of new mails, as the job that sends them does.
    fn read_mails(&mut self) {
        let view = self.play.kit.view();
        for mail in &self.play.mails[self.read..] {
            let Some((Reader::Holder(data), letters)) = outbox::open(&view, &keys(), mail).unwrap().unwrap()
            else {
                continue;
            };
            for letter in letters {
                let link = if letter.kind == LetterKind::OldAddress {
                    (
                        Purpose::Stop,
                        Link::make(&keys(), Purpose::Stop, letter.contact, &data.email).unwrap().to_string(),
                    )
                } else {
                    (Purpose::Address, address_link(&view, &keys(), &[letter], &data.email).unwrap().unwrap())
                };
                self.links.entry(contact::handle_of(&view, letter.contact).unwrap()).or_default().push(link);
            }
        }
        self.read = self.play.mails.len();
    }

    fn compare_holder(&self, step: &Step, handle: &str, place: &str) {
        let view = self.play.kit.view();
        // a refused create leaves none
        let Some((id, found)) = contact::settled(&view, handle).unwrap() else { return };
        let cases = of_holder(&view, id).unwrap();
        let case = cases.into_iter().find(|(zone, _)| *zone == self.play.zone).map(|(_, case)| case);
        if let Some(expected) = step.text("case") {
            let stands = |case: &Case| match (case.review, case.is_out()) {
                (Some(_), _) => "review",
                (None, true) => "held",
                (None, false) => "open",
            };
            assert_eq!(case.as_ref().map_or("none", stands), expected, "case, {place}");
        }
        let words = |claims: Claims| sorted(claims.iter().map(|claim| claim.to_string()).collect());
        if let Some(expected) = step.sorted("wanted") {
            assert_eq!(case.as_ref().map(|case| words(case.wanted)), Some(expected), "wanted, {place}");
        }
        if let Some(expected) = step.text("hold") {
            assert_eq!(case.as_ref().map(|case| case.hold), Timestamp::parse(expected), "hold, {place}");
        }
        if let Some(expected) = step.text("delete") {
            assert_eq!(
                case.as_ref().and_then(|case| case.delete),
                Timestamp::parse(expected),
                "delete, {place}"
            );
        }
        if let Some(expected) = step.sorted("verified") {
            assert_eq!(words(found.holder.verified()), expected, "verified, {place}");
        }
        if let Some(expected) = step.number("address") {
            let email = self.data(handle).email;
            let place_of = self.emails[handle].iter().position(|known| *known == email).unwrap() + 1;
            assert_eq!(place_of, usize::from(expected), "address, {place}");
        }
        if let Some(expected) = step.sorted("public") {
            let policy = tld::by_name(&view, &self.play.zone).unwrap().unwrap().policy;
            let shown = found.public.in_zone(&policy.publish);
            let postal = shown.preferred().unwrap();
            let shown = [
                (Claim::Name, postal.name.is_some() || postal.org.is_some()),
                (Claim::Address, postal.city.is_some()),
                (Claim::Email, shown.email.is_some()),
                (Claim::Phone, shown.voice.is_some()),
            ];
            let shown = shown.into_iter().filter(|(_, is_shown)| *is_shown).map(|(claim, _)| claim).collect();
            assert_eq!(words(shown), expected, "public, {place}");
        }
    }
}
