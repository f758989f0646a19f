//! Takes random steps with a few names. A refused command is a step too.

use super::{
    markers::{Markers, PresentValue},
    records,
};
use crate::{
    fixture::*,
    http_api::in_process::{Server, add_token},
};
use registry::{
    Actor, Command, ObjectKind, Outcome, RegistrarId, Timestamp,
    auth::{self, Role, UserAdd, api_token},
    contact::{ContactCreate, ContactData, ContactDelete, ContactRole, ContactTransfer},
    domain::{DomainCreate, DomainDelete, DomainTransfer, TransferOp},
    host::{HostDelete, HostUpdate},
    types::authinfo::AuthProof,
};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use test_support::Rng;

pub const REGISTRARS: [&str; 2] = ["alpha", "beta"];
/// Only `test` has contacts.
pub const DOMAINS: [&str; 3] = ["one.example", "two.example", "three.test"];
/// Subordinate hosts, which change their sponsor with their domain.
pub const HOSTS: [&str; 3] = ["ns1.one.example", "ns2.one.example", "ns1.two.example"];
pub const CONTACTS: [&str; 3] = ["con-1", "con-2", "con-3"];

/// Who acts for a registrar.
pub struct Party {
    id: RegistrarId,
    /// The name of a user with the role that may read most.
    pub owner: String,
    /// The name of an API token.
    pub token: String,
    actors: Vec<Actor>,
}

impl Party {
    pub fn as_owner(&self) -> Actor {
        Actor::User { registrar: self.id, name: self.owner.as_str().into() }
    }
}

pub struct Scenario {
    pub fixture: Fixture,
    pub server: Server,
    pub markers: Markers,
    /// By clID.
    pub parties: BTreeMap<&'static str, Party>,
    /// The IDs of the registrars' applications.
    pub applications: Vec<String>,
    /// When each step was taken.
    pub instants: Vec<Timestamp>,
    /// The rare cases that have happened, such as `host reused`.
    pub events: BTreeSet<String>,
    /// The last sponsor of each name, also of a deleted one.
    last_sponsors: BTreeMap<&'static str, &'static str>,
    staff: Actor,
    rng: Rng,
}

impl Scenario {
    pub fn new(seed: u64) -> Scenario {
        let fixture = Fixture::with_still_clock();
        let server = Server::start(&fixture);
        let mut markers = Markers::default();
        let parties = REGISTRARS.map(|handle| (handle, add_party(&fixture, &server, &mut markers, handle)));
        let parties = BTreeMap::from(parties);
        let applications = records::add_all(&fixture, &mut markers, &parties);
        let staff = Actor::operator(&markers.new_word("staff", "name")).with_reason("a ticket");
        Scenario {
            fixture,
            server,
            markers,
            parties,
            applications,
            instants: Vec::new(),
            events: BTreeSet::new(),
            last_sponsors: BTreeMap::new(),
            staff,
            rng: Rng::new(seed),
        }
    }

    pub fn step(&mut self) {
        // Some steps share their instant, so that a time alone can't tell the sponsors apart.
        if self.rng.permille(800) {
            self.fixture.advance(60 * SECOND);
        }

        let kind = *self.rng.choose(&[ObjectKind::Domain, ObjectKind::Host, ObjectKind::Contact]);
        let object = *self.rng.choose(&match kind {
            ObjectKind::Domain => DOMAINS,
            ObjectKind::Host => HOSTS,
            _ => CONTACTS,
        });
        match (self.sponsor(kind, object), self.rng.below(20)) {
            (None, _) => self.create(kind, object),
            (Some(sponsor), 0..8) => self.change(kind, object, sponsor),
            (Some(sponsor), 8..14) if kind == ObjectKind::Host => self.rename(object, sponsor),
            (Some(sponsor), 8..14) => self.transfer(kind, object, sponsor),
            (Some(sponsor), 14..19) => self.delete(kind, object, sponsor),
            // Deleted domains become free, and unanswered transfers are completed.
            _ => {
                self.fixture.advance(45 * DAY);
                self.fixture.tick(500);
            }
        }

        self.instants.push(self.fixture.now());
        self.update_model();
    }

    fn sponsor(&self, kind: ObjectKind, object: &str) -> Option<&'static str> {
        let view = self.fixture.view();
        let id = match kind {
            ObjectKind::Domain => registry::domain::by_name(&view, &name(object)).unwrap()?.sponsor,
            ObjectKind::Host => {
                registry::host::info::find_effective(&view, &name(object)).unwrap()?.1.sponsor
            }
            _ => registry::contact::by_handle(&view, object).unwrap()?.1.sponsor,
        };
        REGISTRARS.into_iter().find(|handle| self.parties[handle].id == id)
    }

    /// Notes what each sponsor can see now, and forgets the objects that are gone.
    fn update_model(&mut self) {
        for (object, value) in std::mem::take(&mut self.markers.present) {
            let Some(sponsor) = self.sponsor(value.kind, object) else { continue };
            if self.last_sponsors.insert(object, sponsor).is_some_and(|last| last != sponsor) {
                self.events.insert(format!("{} transferred", noun(value.kind)));
            }
            self.markers.sponsored.entry(sponsor).or_default().insert(value.text.clone());
            self.markers.present.insert(object, value);
        }

        // A contact can stay with the former sponsor of its domain.
        let view = self.fixture.view();
        for object in DOMAINS {
            let Some(sponsor) = self.sponsor(ObjectKind::Domain, object) else { continue };
            let registrant = self.fixture.stored_domain(object).registrant;
            for handle in CONTACTS {
                let found = registry::contact::by_handle(&view, handle).unwrap();
                if found.is_some_and(|(id, _)| Some(id) == registrant) {
                    let text = self.markers.present[handle].text.clone();
                    self.markers.sponsored.entry(sponsor).or_default().insert(text);
                }
            }
        }
    }

    /// Whether the command succeeded.
    fn run(&self, by: &Actor, command: Command) -> bool {
        let step = format!("{} {} {} by {by:?}", self.fixture.now(), command.name(), command.object());
        let outcome = self.fixture.run(by, command);
        let is_done = matches!(outcome, Outcome::Done(_));
        if is_done {
            println!("{step}");
        } else {
            println!("{step}: {outcome:?}");
        }
        is_done
    }

    /// Runs a command over EPP, with the token or as a user.
    fn run_as(&mut self, registrar: &str, command: Command) -> bool {
        let by = self.rng.choose(&self.parties[registrar].actors).clone();
        self.run(&by, command)
    }

    fn create(&mut self, kind: ObjectKind, object: &'static str) {
        let sponsor = match kind {
            ObjectKind::Host => self.sponsor(ObjectKind::Domain, superordinate(object)),
            _ => self.rng.pick(&REGISTRARS),
        };
        let Some(sponsor) = sponsor else { return };

        let text = self.new_value(kind, object, sponsor);
        let command = match kind {
            ObjectKind::Domain => {
                let mut new =
                    DomainCreate { name_servers: name_servers(&[&host_name(&text)]), ..domain(object) };
                if object.ends_with(".test") {
                    let is_own = |handle: &&str| self.sponsor(ObjectKind::Contact, handle) == Some(sponsor);
                    let Some(handle) = CONTACTS.into_iter().find(is_own) else { return };
                    new.registrant = Some(handle.into());
                    new.contacts =
                        vec![(ContactRole::Admin, handle.into()), (ContactRole::Tech, handle.into())];
                }
                create(new)
            }
            ObjectKind::Host => create_host(object, &[&text]),
            _ => create_contact(ContactCreate::new(object.into(), prepared(object, &person(&text)), unset())),
        };

        if self.run_as(sponsor, command) {
            self.markers.present.insert(object, PresentValue { kind, text });
            if self.last_sponsors.insert(object, sponsor).is_some_and(|last| last != sponsor) {
                self.events.insert(format!("{} reused", noun(kind)));
            }
        }
    }

    /// A name server for a domain, an address for a host, or a name for a contact.
    fn new_value(&mut self, kind: ObjectKind, object: &str, sponsor: &'static str) -> String {
        let meaning = format!("value for {object}");
        if kind == ObjectKind::Host {
            return self.markers.new_address(sponsor, &meaning).to_string();
        }

        let word = self.markers.new_word(sponsor, &meaning);
        if kind == ObjectKind::Domain {
            assert!(self.run_as(sponsor, create_host(&host_name(&word), &[])));
        }
        word
    }

    fn change(&mut self, kind: ObjectKind, object: &'static str, sponsor: &'static str) {
        let old = self.markers.present[object].text.clone();
        let text = self.new_value(kind, object, sponsor);
        let command = match kind {
            ObjectKind::Domain => edit_domain(object, |update| {
                update.rem.hosts = name_servers(&[&host_name(&old)]);
                update.add.hosts = name_servers(&[&host_name(&text)]);
            }),
            ObjectKind::Host => {
                let mut update = HostUpdate { name: object.into(), ..HostUpdate::default() };
                update.rem.addresses.push(old.parse().unwrap());
                update.add.addresses.push(text.parse().unwrap());
                Command::HostUpdate(Box::new(update))
            }
            _ => update_contact(&self.fixture, object, &person(&text)),
        };

        // A change by staff gives the sponsor a poll message with the object's values.
        let is_done = if self.rng.permille(300) {
            self.run(&self.staff, command)
        } else {
            self.run_as(sponsor, command)
        };
        if is_done {
            self.markers.present.insert(object, PresentValue { kind, text });
        }
    }

    fn rename(&mut self, object: &'static str, sponsor: &'static str) {
        let to = *self.rng.choose(&HOSTS);
        if self.run_as(sponsor, rename_host(object, to)) {
            let value = self.markers.present.remove(object).unwrap();
            self.markers.present.insert(to, value);
            self.last_sponsors.insert(to, sponsor);
        }
    }

    fn transfer(&mut self, kind: ObjectKind, object: &str, losing: &'static str) {
        let gaining = REGISTRARS.into_iter().find(|handle| *handle != losing).unwrap();
        if kind == ObjectKind::Domain && self.rng.permille(200) {
            self.run(&self.staff, move_domain(object, gaining));
            return;
        }

        let set_authinfo = match kind {
            ObjectKind::Domain => edit_domain(object, |update| update.authinfo = Some(strong())),
            _ => edit_contact(object, |update| update.authinfo = Some(strong())),
        };
        self.run_as(losing, set_authinfo);
        self.run_as(gaining, transfer_command(kind, object, TransferOp::Request));
        match self.rng.below(8) {
            0 => self.run_as(losing, transfer_command(kind, object, TransferOp::Reject)),
            1 => self.run_as(gaining, transfer_command(kind, object, TransferOp::Cancel)),
            2 => return,
            _ => self.run_as(losing, transfer_command(kind, object, TransferOp::Approve)),
        };
    }

    fn delete(&mut self, kind: ObjectKind, object: &str, sponsor: &'static str) {
        let delete_host = |host: &str| Command::HostDelete(HostDelete { name: host.into() });
        let command = match kind {
            ObjectKind::Domain => {
                for host in HOSTS.into_iter().filter(|host| superordinate(host) == object) {
                    self.run_as(sponsor, delete_host(host));
                }
                Command::DomainDelete(DomainDelete { name: object.into(), cltrid: None })
            }
            ObjectKind::Host => delete_host(object),
            _ => Command::ContactDelete(ContactDelete { handle: object.into() }),
        };
        self.run_as(sponsor, command);
    }
}

/// Gives a registrar a token, a webhook endpoint and two users, all with marked names.
fn add_party(fixture: &Fixture, server: &Server, markers: &mut Markers, handle: &'static str) -> Party {
    let (id, _) = registry::registrar::by_handle(&fixture.view(), handle).unwrap().unwrap();
    // The clients of the API and of EPP are in this network.
    let network = "192.0.2.0/24".parse().unwrap();
    fixture.operate(edit_registrar(handle, |update| update.access.allow_from.push(network)));

    let token = markers.new_word(handle, "token");
    add_token(fixture, handle, &token, Vec::new());
    let tokens = api_token::of_registrar(&fixture.view(), id).unwrap();
    let token_id = tokens.iter().find(|it| it.name == token).unwrap().id;
    let mut actors =
        vec![Actor::Registrar(id), Actor::Token { registrar: id, id: token_id, name: token.as_str().into() }];

    let url = format!("https://{}.hooks.example/", markers.new_word(handle, "webhook"));
    let response = server.send(&token, "POST /webhooks", &json!({ "url": url }));
    assert_eq!(response.status, 201, "{response:?}");

    let [owner, _] = [Role::Owner, Role::Engineer].map(|role| {
        let user = markers.new_word(handle, "user");
        fixture.operate(Command::UserAdd(Box::new(UserAdd {
            name: user.clone(),
            role,
            registrar: Some(handle.into()),
            until: None,
            certificate: None,
            language: auth::sign_in::BROWSER_LANGUAGE.into(),
            password: None,
            totp_secret: None,
            is_program: false,
        })));
        actors.push(Actor::User { registrar: id, name: user.as_str().into() });
        user
    });
    Party { id, owner, token, actors }
}

fn transfer_command(kind: ObjectKind, object: &str, op: TransferOp) -> Command {
    let proof = AuthProof::Matches(strong().stored.unwrap());
    match kind {
        ObjectKind::Domain => {
            Command::DomainTransfer(DomainTransfer { name: object.into(), op, period: None, proof })
        }
        _ => Command::ContactTransfer(ContactTransfer { handle: object.into(), op, proof }),
    }
}

fn noun(kind: ObjectKind) -> String {
    format!("{kind:?}").to_lowercase()
}

fn superordinate(host: &str) -> &str {
    host.split_once('.').unwrap().1
}

/// The external host that has a marked word in its name.
fn host_name(word: &str) -> String {
    format!("{word}.example.net")
}

fn person(word: &str) -> ContactData {
    let mut data = ContactData { email: format!("{word}@example.com"), ..contact_data() };
    data.postal[0].name = format!("Ada {word}");
    data
}
