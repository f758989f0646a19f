//! Compares the permissions in the catalog with those that the registry's rules require for the same commands.

use crate::support::{KEYS, Node, two_nodes};
use fake_node::secret_of;
use operations::{
    Context, Operation,
    auth::AddUser,
    billing::CreateToken,
    dispatch::OperationVisitor,
    operation::OperationKind,
    shared_services::{BoxFuture, DynBackend, Services},
    tld::{CreateTld, PlanPolicy, PolicyPlanned},
};
use parking_lot::Mutex;
use registry::{
    Actor, Command, Freshness, Outcome, Standalone, SvTrid, SvTridGenerator, Timestamp, Unavailable,
    auth::{self, Permission, RequestCredential},
    crypto::seal::{Keys, NONCE_BYTES},
    disclosure::{
        self, CollectionCode, DisclosureApplication, DisclosureConfirm, DisclosureSubmit, DocumentKind,
        Requester,
    },
    key_rotation::{KeyActivate, KeyPropose},
    tld::{Policy, TldCreate},
    verification::Claim,
};
use serde_json::{Value, json};
use std::{collections::BTreeSet, future::ready, sync::Arc};
use storage::View;

/// Operations that act on the node and submit no command.
const WITHOUT_COMMAND: [&str; 10] = [
    "cluster/drain",
    "cluster/undrain",
    "money/check-stream",
    "data/check",
    "clock/accept",
    "cluster/transfer-leader",
    "backup/create",
    "drill/start",
    "mail/test",
    "zone/export",
];

/// Operations whose command needs a long history: a sent mail, a month with charges, a proposal of a colleague, members
/// that all answer, an upgrade, a published delegation, a confirmed registry lock, an alarm, a defect, a restore, an import, or a bank statement. `duty/set-sftp` needs OpenPGP
/// keys, and has the command of `duty/set-icann-api`.
const NOT_REACHED: [&str; 17] = [
    "jobs/resume",
    "jobs/discard",
    "import/end",
    "alarm/close",
    "zone/release",
    "data/repair",
    "delegation/check",
    "registry-lock/override",
    "report/send",
    "duty/set-sftp",
    "mail/returned",
    "money/close",
    "money/import",
    "disclosure/approve",
    "cluster/upgrade",
    "cluster/hold-upgrade",
    "cluster/keep-default",
];

/// Commands that only record that a query was made. Their rule does not decide who may send the query.
const QUERIES: [&str; 4] = ["report/rows", "outcome", "disclosure/show", "zone/config"];

/// Requests that lead to each kind of command of an operation, and change something. [`complete`] adds the other required fields.
fn requests(route: &str, fixture: &Fixture) -> Vec<Value> {
    let digest = "00".repeat(32);
    let cluster = "00112233445566778899aabbccddeeff";
    let portfolio = json!({"registrar": "alpha"});
    match route {
        "clock/advance" => vec![json!({"by": "1d"})],
        "cluster/allocate-node" => vec![json!({"role": "edge", "cluster_id": cluster})],
        "cluster/certify-node" => vec![json!({"id": 3, "cluster_id": cluster, "certificate": digest})],
        "cluster/remove-node" => vec![json!({"id": 3})],
        "tld/create" => vec![json!({"model": "minimum"})],
        "tld/open" => vec![json!({"name": "thick"})],
        "tld/close" => vec![json!({"name": "example"})],
        "tld/apply" => vec![json!({"file": POLICY, "plan": fixture.plan})],
        "tld/mark" => vec![json!({"name": "example", "kind": "blocked", "labels": ["nic"]})],
        "tld/unmark" => vec![json!({"name": "example", "kind": "blocked", "labels": ["bad"]})],
        "rules/set" => vec![json!({"mails_a_day": 19})],
        "settings/set" => vec![json!({"whois_rate": 19})],
        "approval/set-settings" => vec![json!({"payments": true})],
        "keys/set-recovery-key" => vec![json!({"public_key": "09".repeat(32)})],
        "keys/retire" => vec![json!({"now": true})],
        "registrar/create" | "registrar/set-password" => vec![json!({"password": "alpha-secret"})],
        "registrar/onboard" => vec![json!({"handle": "delta", "name": "Delta", "password": "alpha-secret"})],
        "query-rule/add" => vec![json!({"network": "192.0.2.0/24", "block": true})],
        "query-rule/remove" => vec![json!({"network": "192.0.2.0/24"})],
        "doctor/accept" => vec![json!({"id": "backup"})],
        "registrar/update" => vec![json!({"allow_from_anywhere": true}), json!({"name": "Alpha"})],
        "registrar/move-all" => vec![json!({"from": "alpha", "to": "beta"})],
        "registrar/delete-webhook" => vec![json!({"id": "wh_1"})],
        "registrar/set-api-access" => vec![json!({"refused": true})],
        "maintenance/update" => vec![json!({"id": fixture.maintenance, "description": "Upgrade"})],
        "zone/decide" => vec![json!({"decision": "freeze"})],
        "domain/update" => ["serverHold", "serverDeleteProhibited"]
            .map(|status| json!({"name": "shop.example", "add": [status], "reason": "test"}))
            .into(),
        "bulk/start" => vec![json!({"work": {"restore": {"portfolio": portfolio}}, "reason": "test"})],
        "host/update" | "contact/update" | "verification/judge" => vec![json!({"reason": "test"})],
        "contact/show" => vec![json!({"handle": "ada-1"})],
        "contact/show-as-of" => {
            vec![json!({"handle": "ada-1", "as_of": fixture.node.backend.now().to_string()})]
        }
        "money/account" | "money/close-account" => vec![json!({"currency": "EUR"})],
        "money/pay" | "money/book" => vec![json!({"amount": "1.00 EUR"})],
        "token/remove" => vec![json!({"id": fixture.token})],
        "disclosure/enter" => vec![json!({
            "name": "shop.invalid", "arrived": "2020-01-01", "kind": "authority", "ground": "crime", "fields": ["name"],
            "person": "Police", "why": "fraud",
        })],
        "disclosure/propose" => vec![json!({"number": fixture.disclosure})],
        "role/reset" => vec![json!({"name": "support"})],
        "person/add" => vec![json!({"role": "auditor"})],
        "person/invite" => vec![json!({"name": "nina", "role": "auditor"})],
        "privacy/request" => vec![json!({"contacts": ["ada-1"], "reason": "test"})],
        "privacy/erase" | "privacy/erase-stream" | "privacy/request-stream" => {
            vec![json!({"subject": {"contacts": ["ada-1"], "reason": "test"}})]
        }
        "privacy/registrant" => {
            vec![json!({"name": "shop.example", "on": "2020-01-01T00:00:00Z", "reason": "test"})]
        }
        "report/dns" => vec![json!({"tld": "example", "month": "2020-01", "remove": true})],
        "report/disputes" | "report/exemption" => {
            vec![json!({"tld": "example", "month": "2020-01", "registrar": "alpha"})]
        }
        "case/open" => vec![json!({"category": "phishing", "names": ["shop.example"]})],
        "case/measure" | "case/lift" => {
            vec![json!({"number": fixture.case, "measure": "hold", "text": "test"})]
        }
        "case/close" => vec![json!({"outcome": "resolved", "text": "test"})],
        "case/close-many" => vec![json!({"outcome": "resolved"})],
        "case/attach" => vec![json!({"file": {"name": "a.txt", "content": "YQ=="}})],
        "case/erase-file" => vec![json!({"id": "1", "reason": "test"})],
        "money/raise-number" => vec![json!({"number": "2026-000500"})],
        "money/remind" | "money/correct" => vec![json!({"number": "2027-000001"})],
        "money/reverse" => vec![json!({"registrar": "alpha", "payment": "B1"})],
        "duty/resend" => vec![json!({"kind": "deposit", "tld": "example", "reason": "test"})],
        "duty/remove" => vec![json!({"kind": "icann-api", "tld": "thick", "reason": "test"})],
        "duty/set-tmdb" => {
            vec![json!({"tld": "example", "url": "https://tmdb.example", "user": "a", "password": "b"})]
        }
        "tmch/trust" => vec![json!({"crl_url": ""})],
        "tmch/load" => vec![json!({"list": "smdrl", "content": EMPTY_SMDRL})],
        "tmch/lordn/send" | "tmch/lordn/correct" => vec![json!({"phase": "claims", "tld": "example"})],
        "duty/set-icann-api" => {
            vec![json!({"tld": "example", "url": "https://api.example", "password": "secret"})]
        }
        "import/step" => vec![json!({"step": "compare", "result": "passed"})],
        "import/begin" => vec![json!({"source": digest})],
        "disclosure/account/open" => vec![json!({"kind": "csirt", "email": "desk@example.net"})],
        _ => vec![json!({})],
    }
}

/// In Base64.
const EMPTY_SMDRL: &str = "MSwyMDIwLTAxLTAxVDAwOjAwOjAwWgpzbWQtaWQsaW5zZXJ0aW9uLWRhdGV0aW1lCg==";
const POLICY: &str = "zone = \"other\"";

type Parser = fn(&Value) -> Result<(), String>;

/// Gives each missing field the first value that has its type.
fn complete(mut request: Value, parse: Parser) -> Value {
    let missing = |request: &Value| match parse(request) {
        Ok(()) => Ok(None),
        Err(error) => match error.strip_prefix("missing field `") {
            Some(rest) => Ok(rest.split('`').next().map(str::to_owned)),
            None => Err(error),
        },
    };
    while let Some(field) = missing(&request).unwrap_or_else(|error| panic!("{request}: {error}")) {
        assert!(request.get(&field).is_none(), "`requests` must give the nested {field} in {request}");
        let values =
            [json!("shop.example"), json!(1), json!(false), json!([]), json!({}), json!("2030-01-01")];
        let fits = values.into_iter().any(|value| {
            request[&field] = value;
            missing(&request).is_ok()
        });
        assert!(fits, "`requests` must give a value for {field} in {request}");
    }
    request
}

/// The operations that may submit commands.
#[derive(Default)]
struct Actions(Vec<(&'static str, &'static [Permission], Parser)>);

impl OperationVisitor for Actions {
    fn operation<O: Operation>(&mut self) {
        if O::KIND != OperationKind::Query {
            let parse: Parser =
                |request| serde_json::from_value::<O>(request.clone()).map(drop).map_err(|e| e.to_string());
            self.0.push((O::NAME, O::PERMISSIONS, parse));
        }
    }
}

/// Keeps the command that is submitted, and executes nothing.
struct Recorder {
    registry: Standalone,
    submitted: Arc<Mutex<Option<Command>>>,
}

impl DynBackend for Recorder {
    fn now(&self) -> Timestamp {
        self.registry.now()
    }

    fn view(&self, _: Freshness) -> BoxFuture<'_, Result<View, Unavailable>> {
        Box::pin(ready(Ok(self.registry.store().view())))
    }

    fn submit_with(
        &self,
        command: Command,
        _: Actor,
        _: SvTrid,
        _: Option<RequestCredential>,
    ) -> BoxFuture<'_, Result<Outcome, Unavailable>> {
        *self.submitted.lock() = Some(command);
        Box::pin(ready(Err(Unavailable::Busy)))
    }

    fn execute_with(
        &self,
        command: Command,
        by: Actor,
        svtrid: SvTrid,
        _: Option<RequestCredential>,
    ) -> BoxFuture<'_, Result<Outcome, Unavailable>> {
        self.submit(command, by, svtrid)
    }
}

/// A registry with every object that an operation reads before it builds its command.
struct Fixture {
    node: Node,
    /// The number of the plan for [`POLICY`].
    plan: String,
    token: Option<u64>,
    maintenance: u64,
    case: u64,
    disclosure: Value,
}

/// Posts the payment B1, which gets the first invoice.
async fn pay_in_advance(node: &Node) {
    let seller = operations::billing::SetSeller {
        name: "Registry".into(),
        street: vec!["Quay".into()],
        city: "Delft".into(),
        country: "NL".into(),
        vat_id: Some("NL001234567B01".into()),
        rates: vec![(operations::values::DateTime(Timestamp(0)), "21".into())],
        vat_at_payment: true,
        ..Default::default()
    };
    node.request::<operations::billing::SetSeller>(json!(seller)).await;
    let address = json!({"street": ["Quay"], "city": "Delft", "country": "NL"});
    node.request::<operations::registrar::UpdateRegistrar>(json!({"handle": "alpha", "address": address}))
        .await;
    node.request::<operations::billing::SetAccount>(json!({"registrar": "alpha", "currency": "EUR"})).await;
    let payment = json!({"registrar": "alpha", "amount": "121.00 EUR", "reference": "B1"});
    node.request::<operations::billing::PostPayment>(payment).await;
}

async fn fixture() -> Fixture {
    let node = Node::start().await;
    node.request::<CreateTld>(
        json!({"name": "example", "open": true, "model": "minimum", "roid_suffix": "X"}),
    )
    .await;
    node.create_registrars(&["alpha", "beta"]).await;
    node.register("shop.example").await;
    node.request::<operations::tld::ReserveLabels>(
        json!({"name": "example", "kind": "blocked", "labels": ["bad"]}),
    )
    .await;
    node.request::<CreateTld>(json!({"name": "thick", "model": "maximum", "roid_suffix": "Y"})).await;
    let account = json!({"tld": "thick", "url": "https://reports.invalid", "password": "secret"});
    node.request::<operations::duties::SetIcannAccount>(account).await;
    node.create_contact("ada-1");
    pay_in_advance(&node).await;
    let role =
        json!({"name": "support", "permissions": [Permission::UserRead.to_string()], "reason": "test"});
    node.request::<operations::auth::SetRole>(role).await;
    let report = json!({"category": "phishing", "names": ["shop.example"]});
    let case = node.request::<operations::cases::OpenDomainCase>(report).await.number;
    node.request::<AddUser>(json!({"name": "ada", "role": "administrator"})).await;
    let code = CollectionCode::hash(&CollectionCode::format([1; 12]));
    let application = DisclosureApplication {
        name: "Eve".into(),
        email: "eve@example.net".into(),
        reason: "a case".into(),
        language: "en".into(),
    };
    let sealed = disclosure::seal(
        KEYS.for_repository("main"),
        &code,
        DocumentKind::Application,
        [3; NONCE_BYTES],
        &application,
    );
    let request = DisclosureSubmit {
        requester: Requester::Individual([1; 32]),
        name: "shop.example".into(),
        legal_basis: "crime".into(),
        fields: [Claim::Name].into_iter().collect(),
        is_urgent: false,
        wants_secrecy: false,
        code,
        application: sealed.unwrap(),
        copy: None,
    };
    let commands = [
        Command::KeyPropose(KeyPropose { epoch: 1, fingerprint: secret_of(1) }),
        Command::KeyActivate(KeyActivate { epoch: 1, fingerprint: secret_of(1) }),
    ];
    let run = |seq, command| match node
        .backend
        .run(command, Actor::System, SvTrid { node: 9, boot: 9, seq })
        .unwrap()
    {
        Outcome::Done(reply) => reply,
        other => panic!("{other:?}"),
    };
    (1..).zip(commands).for_each(|(seq, command)| drop(run(seq, command)));
    let registry::Reply::Disclosure { number, .. } = run(3, Command::DisclosureSubmit(Box::new(request)))
    else {
        panic!("the reply of another command")
    };
    run(4, Command::DisclosureConfirm(DisclosureConfirm { number }));
    let policy = Policy { delegation_checks: true, ..Policy::default() };
    run(
        50,
        Command::TldCreate(Box::new(TldCreate { name: "scanned".into(), roid_suffix: "Z".into(), policy })),
    );
    let token =
        node.request::<CreateToken>(json!({"zone": "example", "labels": ["nic"], "uses": 1})).await.id;
    let PolicyPlanned::Plan(plan) = node.request::<PlanPolicy>(json!({"file": POLICY})).await else {
        panic!("the policy has errors")
    };
    let window = json!({"start": "2090-01-01", "end": "2090-01-02", "systems": ["EPP"]});
    let maintenance = node.request::<operations::notices::ScheduleMaintenance>(window).await.id;
    Fixture { node, maintenance, case, plan: plan.number, token, disclosure: json!(number) }
}

#[tokio::test]
async fn the_catalog_asks_for_the_permissions_that_the_rules_require() {
    let fixture = fixture().await;
    let registry = &fixture.node.backend;
    let submitted = Arc::new(Mutex::new(None));
    let keys = Arc::new(Keys::new(&[(1, [7; 64])].into()));
    let svtrids = Arc::new(SvTridGenerator::new(2, 2));
    let mut services = Services::new(registry.clone(), Arc::new(two_nodes()), keys, "main".into(), svtrids);
    services.backend = Box::new(Recorder { registry: registry.clone(), submitted: submitted.clone() });
    let view = registry.store().view();
    let ada = auth::user_by_name(&view, "ada").unwrap().unwrap();
    let context = Context::for_session(Arc::new(services), &ada, Timestamp(0), view);
    let mut actions = Actions::default();
    operations::catalog::each_operation(&mut actions);
    let skipped = [&WITHOUT_COMMAND[..], &NOT_REACHED, &QUERIES].concat();
    let mut differences = Vec::new();
    for (route, declared, parse) in actions.0.into_iter().filter(|(route, ..)| !skipped.contains(route)) {
        let mut required = BTreeSet::new();
        for request in requests(route, &fixture) {
            let body = complete(request, parse).to_string();
            let mut result = operations::dispatch::dispatch(context.clone(), route, body.as_bytes()).await;
            if let Ok(operations::dispatch::OperationOutput::Stream(chunks)) = &mut result {
                while chunks.recv().await.is_some() {}
            }
            match submitted.lock().take() {
                Some(command) => required.extend(auth::required_permission(&command, context.actor())),
                None => differences.push(format!("{route} {body} submits no command: {result:?}")),
            }
        }
        // where the catalog asks for nothing, the rule alone decides
        if !declared.is_empty() && required != BTreeSet::from_iter(declared.iter().copied()) {
            differences
                .push(format!("{route}: the catalog asks for {declared:?}, the rules for {required:?}"));
        }
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}
