//! A registry with one credential of each kind.
//!
//! Ada works for alpha, and Sam for the registry. The administrator Ivy has invited Neo to alpha. The contact `reg-1` must
//! verify its address, and `adm-1` is changing a verified one.

use super::node::{EPP_CERTIFICATE, EppClient, Node};
use crate::fixture::*;
use registry::{
    Actor, Command, ContactId, DisclosureId, HOUR_MS,
    auth::{
        self, Role, SessionBegin, TotpSecret, UserAdd, UserUpdate,
        api_token::{self, ApiTokenCreate},
        credential_table::AccessKind,
        sign_in::{
            self, CredentialEdit, CredentialsUpdate, LinkAction, LinkChannel, Passkey, PasswordResetRequest,
            RECOVERY_CODES, RecoveryCode, UserEmailSet, UserInvite, UserLink, UserLinkKind, UserLinkUse,
        },
    },
    billing::{TokenCreate, TokenHash, TokenTerms},
    cluster::node::{CertifyStep, NodeCertify, NodeRole},
    contact::{Contact, ContactData},
    crypto::{
        document::{Document, Person},
        keys::KeyFingerprint,
        password_hash,
        seal::Sealed,
    },
    disclosure::{self, AccountRequest, CollectionCode, DisclosureApplication, RequesterOpen},
    domain::{AuthInfoIssue, DomainCreate},
    key_rotation::{KeyActivate, KeyPropose},
    mail::{MailNotice, MailNoticeKind, MailRecipient, registrant_link::RegistrantLink},
    registrar::{AcceptedCertificate, RegistrarPassword},
    registry_lock::{self, LockAction, NewLockChange, RegistryLockAct},
    repository::{RepositorySettings, SettingsSet},
    tld::{
        LegalBasis, NotifyWhen, PendingState, Policy, RequesterKind, ReservationType, VerificationLevel,
        VerifyBy,
    },
    verification::{self, Claim, Claims, LinkPurpose, LinkResponse, RegistrantResponse, SignedLink},
    webhook::WebhookCreate,
    zone::{self, ProviderSet},
};
use std::sync::LazyLock;
use storage::Read;

pub const PASSWORD: &str = "a-long-pass-phrase";
pub const TOTP_SECRET: [u8; 20] = [9; 20];
pub const SESSION_SECRET: [u8; 32] = [1; 32];
pub const API_SECRET: [u8; 32] = [2; 32];
pub const USER_CERTIFICATE: [u8; 32] = [3; 32];
pub const NODE_CERTIFICATE: [u8; 32] = [4; 32];
pub const NETWORK: &str = "192.0.2.0/24";
pub const NEW_ADDRESS: &str = "new@example.com";
/// The IDs of two sealed documents.
pub const LOCK_CONTACT: u64 = 1;
pub const WEBHOOK_SECRET: u64 = 2;

// Hashing takes most of a scenario's time.
static EPP_PASSWORD: LazyLock<Sealed> = LazyLock::new(|| hash_for_alpha("alpha-secret"));
static USER_PASSWORD: LazyLock<Sealed> = LazyLock::new(|| hash_for_ada(PASSWORD));

pub struct Scenario {
    pub fixture: Fixture,
    pub node: Node,
    /// A refusal closes a session, so there is one for each attempt.
    pub epp_sessions: Vec<EppClient>,
    /// The path of each link.
    pub links: Vec<(AccessKind, String)>,
}

impl Scenario {
    pub async fn new() -> Scenario {
        let fixture = Fixture::new().with_contacts();
        activate_key(&fixture, 1);
        add_registrar_access(&fixture);
        add_users(&fixture);
        add_domains(&fixture);
        add_services(&fixture);
        let request = request_disclosure(&fixture);
        let links = [user_links(&fixture), contact_links(&fixture, request)].concat();

        fixture.advance(SECOND);
        fixture.heartbeat();
        let node = Node::start(&fixture.backend);
        let epp_sessions = vec![node.epp_login().await.unwrap(), node.epp_login().await.unwrap()];
        Scenario { fixture, node, epp_sessions, links }
    }

    pub fn operate(&self, commands: Vec<Command>) {
        for command in commands {
            self.fixture.done(&operator().with_reason("an incident"), command);
        }
    }
}

pub fn hash_for_alpha(password: &str) -> Sealed {
    password_hash::seal(&keys(), "main", "alpha", [1; 16], [2; 12], password).unwrap()
}

pub fn hash_for_ada(password: &str) -> Sealed {
    auth::seal_password(&keys(), "main", "ada", [1; 16], [2; 12], password).unwrap()
}

pub fn actor(fixture: &Fixture, user: &str) -> Actor {
    auth::user_by_name(&fixture.view(), user).unwrap().unwrap().actor("a test")
}

pub fn stored_contact(fixture: &Fixture, handle: &str) -> (ContactId, Contact) {
    registry::contact::by_handle(&fixture.view(), handle).unwrap().unwrap()
}

pub fn edit_user(name: &str, edit: impl FnOnce(&mut UserUpdate)) -> Command {
    let mut update = UserUpdate { name: name.into(), ..UserUpdate::default() };
    edit(&mut update);
    Command::UserUpdate(Box::new(update))
}

pub fn activate_key(fixture: &Fixture, epoch: u32) {
    let fingerprint = KeyFingerprint(u64::from(epoch).to_be_bytes());
    fixture.operate(Command::KeyPropose(KeyPropose { epoch, fingerprint }));
    fixture.operate(Command::KeyActivate(KeyActivate { epoch, fingerprint }));
}

pub fn lock_action(action: LockAction) -> Command {
    Command::RegistryLockAct(Box::new(RegistryLockAct { name: "locked.test".into(), action }))
}

/// An answer from the present address of `adm-1`.
pub fn answer_of_contact(fixture: &Fixture, answer: LinkResponse) -> Command {
    let address = stored_contact(fixture, "adm-1").1.hashes.get(Claim::Email);
    Command::RegistrantResponse(RegistrantResponse { handle: "adm-1".into(), address, answer })
}

pub fn change_address(fixture: &Fixture, handle: &str) {
    let data = ContactData { email: NEW_ADDRESS.into(), ..contact_data() };
    fixture.done(&ALPHA, update_contact(fixture, handle, &data));
}

/// What the page behind a user's link submits.
pub fn use_link(user: &str, link: &UserLink, channel: LinkChannel) -> Command {
    let action = match link.kind {
        UserLinkKind::Invitation => LinkAction::AcceptInvitation {
            password: USER_PASSWORD.clone(),
            totp_secret: auth::seal_totp_secret(
                &keys(),
                "main",
                user,
                [3; 12],
                &TotpSecret::new(TOTP_SECRET),
            )
            .unwrap(),
            recovery_codes: vec![RecoveryCode::hash(user, "code"); RECOVERY_CODES],
            was_mailed: channel == LinkChannel::Mail,
        },
        UserLinkKind::PasswordReset => LinkAction::ResetPassword(USER_PASSWORD.clone()),
        UserLinkKind::EmailConfirmation => LinkAction::ConfirmEmail,
    };
    Command::UserLinkUse(Box::new(UserLinkUse { name: user.into(), serial: link.serial, action }))
}

fn add_registrar_access(fixture: &Fixture) {
    let settings =
        RepositorySettings { registrar_api: true, mails_a_day: 20, ..RepositorySettings::default() };
    fixture.operate(Command::SettingsSet(Box::new(SettingsSet { settings })));

    let set =
        RegistrarPassword { handle: "alpha".into(), password: EPP_PASSWORD.clone(), ends_sessions: false };
    fixture.operate(Command::RegistrarPassword(Box::new(set)));
    fixture.operate(edit_registrar("alpha", |it| {
        it.access.add_certificate = Some(AcceptedCertificate { fingerprint: EPP_CERTIFICATE, until: None });
        it.access.allow_from = vec![NETWORK.parse().unwrap(), "203.0.113.0/24".parse().unwrap()];
    }));
}

fn add_users(fixture: &Fixture) {
    let user = |name: &str, role: Role| UserAdd {
        name: name.into(),
        role,
        registrar: (!role.is_staff()).then(|| "alpha".into()),
        until: None,
        certificate: None,
        language: "en".into(),
        password: None,
        totp_secret: None,
        is_program: false,
    };
    let email =
        |name: &str| sign_in::seal_email(keys().for_repository("main"), name, [4; 12], NEW_ADDRESS).ok();

    fixture.operate(Command::UserAdd(Box::new(user("ivy", Role::Administrator))));
    for name in ["ada", "neo"] {
        let invite = UserInvite {
            name: name.into(),
            add: Some(user(name, Role::Owner)),
            email: email(name),
            mailbox: None,
        };
        fixture.done(&actor(fixture, "ivy"), Command::UserInvite(Box::new(invite)));
    }
    fixture.operate(Command::UserAdd(Box::new(user("sam", Role::Support))));
    fixture.operate(edit_user("sam", |it| {
        it.add_certificate = Some(AcceptedCertificate { fingerprint: USER_CERTIFICATE, until: None });
        it.add_unix_user = Some("sam".into());
    }));

    let ada = actor(fixture, "ada");
    let invitation = sign_in::load(&fixture.view(), "ada").unwrap().links.remove(0);
    fixture.done(&Actor::System, use_link("ada", &invitation, LinkChannel::Mail));
    let token = auth::token(&SESSION_SECRET);
    fixture.done(&ada, Command::SessionBegin(SessionBegin { user: "ada".into(), token, code: 1 }));

    let passkey = Passkey {
        id: vec![1; 16],
        label: "laptop".into(),
        relying_party: "panel.test".into(),
        public_key: vec![1],
        state: vec![1],
        created: fixture.now(),
        last_challenge: None,
    };
    let update =
        CredentialsUpdate { user: "ada".into(), session: token, edit: CredentialEdit::AddPasskey(passkey) };
    fixture.done(&ada, Command::CredentialsUpdate(Box::new(update)));

    let set = UserEmailSet { name: "ada".into(), email: email("ada"), mailbox: None };
    fixture.done(&ada, Command::UserEmailSet(Box::new(set)));
    fixture.done(&Actor::System, Command::PasswordResetRequest(PasswordResetRequest { name: "ada".into() }));
}

fn add_domains(fixture: &Fixture) {
    let level = VerificationLevel {
        level: "low".into(),
        from: 0,
        want: [Claim::Email].into(),
        names: PendingState::In,
    };
    let basis = LegalBasis {
        who: RequesterKind::Authority,
        ground: "crime".into(),
        fields: [Claim::Name].into(),
        people: 1,
        tell: NotifyWhen::Before,
    };
    let policy = Policy {
        verify: vec![level],
        verify_by: VerifyBy::Registry,
        disclosure: vec![basis],
        registrant_page: true,
        registrant_authinfo: true,
        ..fixture.stored_tld("test").policy
    };
    fixture.operate(set_policy(fixture, "test", policy));
    for domain in ["own-code.test", "issued-code.test", "locked.test"] {
        fixture.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..thick(domain) }));
    }

    let (registrant, stored) = stored_contact(fixture, "reg-1");
    let serial = stored.verification.serials.address;
    let issue = AuthInfoIssue { name: name("issued-code.test"), registrant, serial, authinfo: strong() };
    fixture.done(&Actor::System, Command::AuthInfoIssue(Box::new(issue)));

    let person = Person { email: "lock@example.com".into(), ..Person::default() };
    let document = Document::seal(keys().for_repository("main"), LOCK_CONTACT, [5; 12], &person).unwrap();
    fixture
        .done(&actor(fixture, "ada"), lock_action(LockAction::Request(NewLockChange::Lock(vec![document]))));

    fixture.done(&Actor::System, answer_of_contact(fixture, LinkResponse::Confirm));
    change_address(fixture, "adm-1");
}

/// Ada makes the API token and the webhook, so the table also says what outlives their maker.
fn add_services(fixture: &Fixture) {
    let ada = actor(fixture, "ada");
    let hash = api_token::hash(&api_token::secret_text(&API_SECRET));
    let session = Some(auth::token(&SESSION_SECRET));
    let token = ApiTokenCreate {
        registrar: "alpha".into(),
        name: "shop".into(),
        hash,
        session,
        ..Default::default()
    };
    fixture.done(&ada, Command::ApiTokenCreate(Box::new(token)));

    let secret = Document::seal(keys().for_repository("main"), WEBHOOK_SECRET, [6; 12], &[1_u8; 32]).unwrap();
    let webhook = WebhookCreate {
        url: "https://hooks.example/in".into(),
        event_types: Vec::new(),
        secret,
        sealed_url: None,
    };
    fixture.done(&ada, Command::WebhookCreate(Box::new(webhook)));

    fixture.operate(reserve_label("bank", ReservationType::Token));
    fixture.operate(Command::TokenCreate(Box::new(TokenCreate {
        hash: TokenHash::new("open"),
        tld: "example".into(),
        terms: TokenTerms {
            labels: vec!["bank".into()],
            classes: Vec::new(),
            from: None,
            until: None,
            is_for_transfer: false,
            discount: None,
        },
        registrars: Vec::new(),
        uses: 1,
    })));

    let secret = zone::seal_secret(&keys(), "main", "quay", [8; 12], &[9; zone::TSIG_SECRET_LEN]).ok();
    fixture.operate(Command::ProviderSet(ProviderSet {
        name: "quay".into(),
        secret,
        ..ProviderSet::default()
    }));
    fixture.operate(Command::NodeCertify(NodeCertify {
        id: 3,
        role: NodeRole::Voter,
        certificate: NODE_CERTIFICATE,
        step: CertifyStep::Replace,
    }));
}

fn request_disclosure(fixture: &Fixture) -> DisclosureId {
    let ring = keys();
    let keys = ring.for_repository("main");
    let owner =
        DisclosureApplication { name: "Rita".into(), email: contact_data().email, ..Default::default() };
    let open = RequesterOpen {
        name: "police".into(),
        kind: RequesterKind::Authority,
        organisation: "Police".into(),
        token: auth::token(b"secret"),
        owner: disclosure::seal_account(keys, "police", [7; 12], &owner).unwrap(),
    };
    fixture.done(&operator().with_reason("called back"), Command::RequesterOpen(Box::new(open)));

    let account = disclosure::find_account(&fixture.view(), "police").unwrap().unwrap();
    let request = AccountRequest {
        account: ("police", &account),
        name: "locked.test",
        legal_basis: "crime",
        fields: Claims::only(Claim::Name),
        reason: "fraud",
        is_urgent: false,
        wants_secrecy: false,
    };
    let (submit, _) = request.seal(keys, CollectionCode::hash("code"), None, [[8; 12], [9; 12]]).unwrap();
    fixture.done(&Actor::System, Command::DisclosureSubmit(Box::new(submit)));
    DisclosureId(fixture.view().header().index)
}

fn user_links(fixture: &Fixture) -> Vec<(AccessKind, String)> {
    let mut links = Vec::new();
    for user in ["ada", "neo"] {
        for link in sign_in::load(&fixture.view(), user).unwrap().links {
            let path = |channel| format!("/{}", link.path(&keys(), user, channel).unwrap());
            links.push((AccessKind::of_user_link(link.kind), path(LinkChannel::Mail)));
            if link.kind == UserLinkKind::Invitation {
                links.push((AccessKind::InviterCopy, path(LinkChannel::Inviter)));
            }
        }
    }
    links
}

fn contact_links(fixture: &Fixture, request: DisclosureId) -> Vec<(AccessKind, String)> {
    let view = fixture.view();
    let address = contact_data().email;
    let signed = |page: &str, purpose, number, value: &str| {
        let link = SignedLink::sign(&keys(), purpose, number, value).unwrap();
        (AccessKind::of_link(purpose), format!("/{page}/{link}"))
    };

    let (registrant, stored) = stored_contact(fixture, "reg-1");
    let until = fixture.now().plus_ms(HOUR_MS);
    let page = RegistrantLink::sign(&keys(), registrant, stored.verification.serials.address, until).unwrap();

    let (changing, stored) = stored_contact(fixture, "adm-1");
    let to = MailRecipient::PendingAddress { serial: stored.pending_email.expect("a pending change").serial };
    let kind = MailNoticeKind::NewAddress;
    let notice =
        MailNotice { to, contact: changing, kind, name: None, names: 0, registrar: None, until: None };
    let new_address = verification::address_link(&view, &keys(), &[&notice], NEW_ADDRESS).unwrap().unwrap();

    let locked = name("locked.test");
    let lock = registry_lock::by_name(&view, &locked).unwrap().unwrap();
    let lock_value = registry_lock::link_value(&locked, lock.request.unwrap().number);
    vec![
        (AccessKind::RegistrantPageLink, format!("/registrant/{page}")),
        (AccessKind::NewAddressLink, format!("/verify/{new_address}")),
        signed("verify", LinkPurpose::Address, registrant.0, &address),
        signed("verify", LinkPurpose::Stop, changing.0, &address),
        signed("holder", LinkPurpose::Log, registrant.0, &address),
        signed("holder", LinkPurpose::Objection, request.0, &address),
        signed("disclosure/r", LinkPurpose::Request, request.0, &address),
        signed("lock/locked.test", LinkPurpose::Lock, LOCK_CONTACT, &lock_value),
    ]
}
