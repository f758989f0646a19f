//! What waits for staff: an approval, a draft of a policy, and requests for registrants' data.

use super::{Seeder, fake_names, sealed_document, setup};
use crate::jobs::JobError;
use registry::{
    Actor, Command, CommandField, Reply, RuleError, Staff,
    auth::{
        Role, UserAdd,
        api_token::ApiTokenCreate,
        approval::ApprovalRequest,
        sign_in::{self, UserInvite},
    },
    billing::ManualEntry,
    disclosure::{
        self, CollectionCode, DisclosureApplication, DisclosureConfirm, DisclosureSubmit, DocumentKind,
        Requester,
    },
    duties::{self, ApiEndpoint, Channel, DestinationSet, Endpoint},
    notices::{MaintenancePlan, MaintenanceSet, NoticeSend},
    repository::{self, RepositorySettings, RetentionSettings, SettingsSet},
    tld::{DraftKey, DraftSave},
    verification::Claim,
    webhook::{SigningSecret, WebhookCreate},
};

/// The requester's name and address, the reason, and the number of a risky domain of the history.
const REQUESTS: [(&str, &str, &str, usize); 2] = [
    ("Sam Counsel", "sam@law-firm.example", "The site copies our client's login page and trademark.", 5),
    ("Noor Brand", "noor@brand-watch.example", "The domain sends mail in the name of our company.", 9),
];

pub async fn fill(seeder: &Seeder<'_>) -> Result<(), JobError> {
    let colleague =
        |reason: &str| Actor::Operator { who: Staff::User("colleague".into()), reason: reason.into() };

    let credit =
        ManualEntry { registrar: "tulip".into(), money: setup::euros(15_000), corrects: None, invoice: None };
    let request = ApprovalRequest::new(Command::ManualEntry(credit));
    seeder
        .execute(Command::ApprovalRequest(request), colleague("Our share of their spring campaign"))
        .await?;

    let draft = DraftSave {
        based_on: None,
        tld: "demo".into(),
        title: "More time to restore a deleted domain".into(),
        keys: vec![DraftKey { key: "redemption_days".into(), was: "30".into(), value: "40".into() }],
    };
    seeder.execute(Command::DraftSave(Box::new(draft)), colleague("")).await?;

    let owner = UserAdd {
        name: "tulip-owner".into(),
        role: Role::Owner,
        registrar: Some("tulip".into()),
        until: None,
        certificate: None,
        language: sign_in::BROWSER_LANGUAGE.into(),
        password: None,
        totp_secret: None,
        is_program: false,
    };
    let invite = UserInvite { name: owner.name.clone(), add: Some(owner), email: None, mailbox: None };
    seeder.execute(Command::UserInvite(Box::new(invite)), Actor::System).await?;

    let retention =
        RetentionSettings { unused_contact_days: 365, unused_host_days: 365, former_contact_days: 730 };
    let settings = RepositorySettings { retention, ..repository::load(&seeder.view())?.settings };
    seeder.execute(Command::SettingsSet(Box::new(SettingsSet { settings })), Actor::System).await?;

    // Nobody knows a secret with this hash.
    let token = ApiTokenCreate {
        registrar: "northwind".into(),
        name: "Storefront".into(),
        suffix: "7f3a".into(),
        hash: random::bytes(),
        ..Default::default()
    };
    seeder.execute(Command::ApiTokenCreate(Box::new(token)), Actor::System).await?;

    report_delegations(seeder).await?;
    announce(seeder).await?;
    // These two get the URL of the demonstration's own RDAP, which takes no uploads, so nothing leaves this machine.
    if let Some(own) = seeder.jobs.rdap_url.as_ref().filter(|url| url.starts_with("http://127.0.0.1:")) {
        add_icann_account(seeder, own).await?;
        add_webhook(seeder, own).await?;
    }
    add_requester_account(seeder).await?;

    for (name, email, reason, domain) in REQUESTS {
        let name = name.into();
        let email = email.into();
        let reason = reason.into();
        let application = DisclosureApplication { name, email, reason, language: "en".into() };
        request_disclosure(seeder, format!("{}.town", fake_names::risky_label(domain)), &application).await?;
    }
    Ok(())
}

/// It takes only a rare event, because its deliveries fail.
async fn add_webhook(seeder: &Seeder<'_>, own: &str) -> Result<(), JobError> {
    let Some((registrar, _)) = registry::registrar::by_handle(&seeder.view(), "northwind")? else {
        return Ok(());
    };
    let secret: SigningSecret = random::bytes();
    let create = WebhookCreate {
        url: format!("{own}stand-in-for-northwind"),
        event_types: vec!["domain.dnssec_failed".into()],
        secret: sealed_document::seal(seeder, &secret)?,
        sealed_url: None,
    };
    seeder.execute(Command::WebhookCreate(Box::new(create)), Actor::Registrar(registrar)).await.map(drop)
}

/// The account makes the monthly reports due.
async fn add_icann_account(seeder: &Seeder<'_>, own: &str) -> Result<(), JobError> {
    let tld = CommandField::Object.parse_name("town").map_err(RuleError::from)?;
    let channel = Channel::IcannApi;
    let json = br#"{"ssh_key":"","signing_key":"","password":"demo"}"#;
    let keys = seeder.keys().for_repository(&seeder.repository.name);
    let credentials = registry::crypto::sealed_values::seal(
        keys,
        &duties::credentials_key(&tld, channel),
        random::bytes(),
        json,
    )?;
    let endpoint =
        Endpoint::Api(ApiEndpoint { url: format!("{own}stand-in-for-icann"), user: "town_ry".into() });
    let set = DestinationSet { tld, channel, endpoint, credentials };
    seeder.execute(Command::DestinationSet(Box::new(set)), Actor::System).await.map(drop)
}

/// Nobody knows its token.
async fn add_requester_account(seeder: &Seeder<'_>) -> Result<(), JobError> {
    let keys = seeder.keys().for_repository(&seeder.repository.name);
    let owner = DisclosureApplication {
        name: "Duty officer".into(),
        email: "duty@police.example".into(),
        reason: "-".into(),
        language: "en".into(),
    };
    let open = disclosure::RequesterOpen {
        name: "police".into(),
        kind: registry::tld::RequesterKind::Authority,
        organisation: "Example Police".into(),
        token: random::bytes(),
        owner: disclosure::seal_account(keys, "police", random::bytes(), &owner)?,
    };
    seeder.execute(Command::RequesterOpen(Box::new(open)), Actor::System).await.map(drop)
}

async fn request_disclosure(
    seeder: &Seeder<'_>,
    name: String,
    application: &DisclosureApplication,
) -> Result<(), JobError> {
    let keys = seeder.keys().for_repository(&seeder.repository.name);
    let code = CollectionCode::hash(&CollectionCode::format(random::bytes()));
    let submit = DisclosureSubmit {
        requester: Requester::Individual(disclosure::address_hash(keys, &application.email)?),
        name,
        legal_basis: "rights".into(),
        fields: [Claim::Name, Claim::Address].into_iter().collect(),
        is_urgent: false,
        wants_secrecy: false,
        code,
        application: disclosure::seal(keys, &code, DocumentKind::Application, random::bytes(), application)?,
        copy: None,
    };
    let reply = seeder.execute(Command::DisclosureSubmit(Box::new(submit)), Actor::System).await?;
    if let Reply::Disclosure { number, .. } = reply {
        seeder.execute(Command::DisclosureConfirm(DisclosureConfirm { number }), Actor::System).await?;
    }
    Ok(())
}

/// Findings of the kind that a scan makes. `dev` has no resolver, and its name servers don't exist.
async fn report_delegations(seeder: &Seeder<'_>) -> Result<(), JobError> {
    use registry::zone::{self, CheckedDomain, DelegationReport, FindingKind};
    let mut domains = Vec::new();
    for (label, kind) in
        (0..20).map(fake_names::label).zip([FindingKind::Lame, FindingKind::NoResponse].into_iter().cycle())
    {
        let Ok(name) = registry::DomainName::parse(&format!("{label}.demo")) else { continue };
        let Some(target) = zone::scan_target(&seeder.view(), &name)? else { continue };
        let findings = target.servers.last().map(|(server, _)| kind.about(server)).into_iter().collect();
        domains.push(CheckedDomain { name, row: target.row, findings });
    }
    let report = DelegationReport { domains, progress: None };
    seeder.execute(Command::DelegationReport(Box::new(report)), Actor::System).await.map(drop)
}

async fn announce(seeder: &Seeder<'_>) -> Result<(), JobError> {
    let staff = Actor::Operator { who: Staff::User("staff".into()), reason: "".into() };
    let now = registry::view::state_time(&seeder.view());
    let start = now.plus_ms(-(now.0 % registry::HOUR_MS)).plus_days(14);
    let plan = MaintenancePlan {
        description: Some("We are moving to a new network. Reconnect when your session ends.".into()),
        ..MaintenancePlan::new(start, start.plus_ms(registry::HOUR_MS))
    };
    seeder
        .execute(Command::MaintenanceSet(Box::new(MaintenanceSet { id: None, plan })), staff.clone())
        .await?;

    let text = "The drop list of .town is now public. The look-up page links to it.".into();
    seeder.execute(Command::NoticeSend(NoticeSend { text, registrars: Vec::new() }), staff).await?;
    Ok(())
}
