//! Uses each kind of credential. What a node checks goes through its servers. What only a rule checks, or what works
//! only once, is a dry run at the leader.

use super::{node::HttpResponse, setup::*};
use crate::{fixture::*, http_api::in_process::frame};
use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use operations::{ApiError, Context, Principal, api_error::ApiErrorKind, operation::Prepared};
use registry::{
    Actor, Command, Outcome, Timestamp,
    auth::{
        self, RequestCredential, SessionBegin, TotpSecret, User, api_token,
        credential_table::AccessKind,
        sign_in::{self, RecoveryCode, SecondFactor, SessionAuthenticate},
    },
    billing::{PurchaseTerms, TokenHash},
    cluster::node,
    engine::apply::dry_run,
    registry_lock::{self, LockAction},
    verification::{self, LinkResponse},
    webhook, zone,
};
use serde_json::json;
use std::{sync::Arc, time::UNIX_EPOCH};
use storage::View;

/// The error says how the credential was refused.
type Attempt = Result<(), String>;

impl Scenario {
    pub async fn attempt(&mut self, kind: AccessKind) -> Attempt {
        let view = self.fixture.view();
        let now = self.fixture.now();
        let new_name = format!("new-{}.example", self.node.next_serial());
        match kind {
            AccessKind::EppLogin => self.node.epp_login().await.map(drop),
            AccessKind::EppSession => {
                let create = frame("domain", "create", &new_name, "<authInfo><pw/></authInfo>");
                self.epp_sessions.pop().unwrap().send(&create).await
            }
            AccessKind::ApiToken => {
                let token = api_token::secret_text(&API_SECRET);
                let body = json!({ "name": new_name }).to_string();
                expect_status(&self.node.api_post(&token, "/domains", body).await, 201)
            }
            AccessKind::RequesterToken => self.request_disclosure().await,

            AccessKind::UserPassword => self.sign_in().await,
            AccessKind::TotpSecret => self.enter_code(),
            AccessKind::RecoveryCode => {
                self.prove(SecondFactor::RecoveryCode(RecoveryCode::hash("ada", "code")))
            }
            AccessKind::Passkey => {
                self.prove(SecondFactor::Passkey { id: vec![1; 16], challenge: now, state: vec![2] })
            }
            AccessKind::PanelSession => {
                let response = self.in_session("/me/daily-mail", Some("turn=off")).await;
                expect_status(&response, 303)?;
                ensure(response.location.starts_with("/me"), &response.location)
            }
            AccessKind::UserCertificate => {
                self.call_admin_api(RequestCredential::UserCertificate { fingerprint: USER_CERTIFICATE })
                    .await
            }
            AccessKind::UnixUser => self.call_admin_api(RequestCredential::UnixUser("sam".into())).await,

            AccessKind::MailedInvitation
            | AccessKind::InviterCopy
            | AccessKind::PasswordResetLink
            | AccessKind::UserAddressLink => {
                let text = self.open(kind).await?;
                let opened = sign_in::open_link(&view, &keys(), text, now).unwrap().expect("its page opened");
                self.dry_run(&Actor::System, &use_link(&opened.user.name, &opened.link, opened.channel))
            }
            AccessKind::VerificationLink | AccessKind::NewAddressLink => {
                self.answer(kind, LinkResponse::Confirm).await
            }
            AccessKind::StopLink => self.answer(kind, LinkResponse::Stop).await,
            AccessKind::LockLink => self.confirm_lock().await,
            AccessKind::RegistrantPageLink
            | AccessKind::DisclosureLogLink
            | AccessKind::ObjectionLink
            | AccessKind::RequesterLink => self.open(kind).await.map(drop),

            AccessKind::AuthInfo => self.dry_run(&BETA, &request_transfer("own-code.test")),
            AccessKind::RegistrantAuthInfo => self.dry_run(&BETA, &request_transfer("issued-code.test")),
            AccessKind::AllocationToken => {
                let terms = PurchaseTerms { token: Some(TokenHash::new("open")), ..PurchaseTerms::default() };
                self.dry_run(&BETA, &create(domain("bank.example")).with_terms(terms))
            }

            // Their servers need sockets, and have their own tests. These are the rows that they read.
            AccessKind::WebhookSecret => {
                let webhooks = webhook::all(&view).unwrap();
                ensure(
                    webhooks.iter().any(|it| it.signing_secrets(now).contains(&WEBHOOK_SECRET)),
                    "it signs nothing",
                )
            }
            AccessKind::TsigKey => ensure(!zone::providers(&view).unwrap().is_empty(), "no provider"),
            AccessKind::NodeCertificate => {
                ensure(!node::is_removed(&view, 3).unwrap(), "removed")?;
                ensure(
                    node::find(&view, 3).unwrap().unwrap().certificate == Some(NODE_CERTIFICATE),
                    "replaced",
                )
            }
        }
    }

    /// A request from Ada's browser.
    pub async fn in_session(&self, path: &str, body: Option<&str>) -> HttpResponse {
        self.node.panel(path, Some(session_cookie()), body).await
    }

    /// The form for the second step of Ada's sign-in.
    pub async fn begin_sign_in(&self) -> String {
        let page = self.node.panel("/login", None, Some(&format!("name=ada&password={PASSWORD}"))).await;
        let (_, rest) = page.text.split_once("name=\"first\" value=\"").expect(&page.text);
        let wall_clock = Timestamp(UNIX_EPOCH.elapsed().unwrap().as_millis().try_into().unwrap());
        format!(
            "first={}&code={}",
            rest.split('"').next().unwrap(),
            TotpSecret::new(TOTP_SECRET).code(wall_clock)
        )
    }

    async fn sign_in(&self) -> Attempt {
        let response = self.node.panel("/login", None, Some(&self.begin_sign_in().await)).await;
        // The second attempt repeats the code, which is noticed only after everything else was accepted.
        if response.text.contains("already been used") { Ok(()) } else { expect_status(&response, 303) }
    }

    fn enter_code(&self) -> Attempt {
        let now = self.fixture.now();
        let ada = auth::user_by_name(&self.fixture.view(), "ada").unwrap().unwrap();
        let code = TotpSecret::new(TOTP_SECRET).code(now);
        auth::verify_totp(keys().for_repository("main"), &ada, &code, now).unwrap().ok_or("wrong code")?;
        let begin = SessionBegin { user: "ada".into(), token: [7; 32], code: u64::MAX };
        self.dry_run(&ada.actor(""), &Command::SessionBegin(begin))
    }

    fn prove(&self, factor: SecondFactor) -> Attempt {
        let begin = SessionAuthenticate { user: "ada".into(), token: [7; 32], replaces: None, factor };
        self.dry_run(&actor(&self.fixture, "ada"), &Command::SessionAuthenticate(Box::new(begin)))
    }

    async fn call_admin_api(&self, credential: RequestCredential) -> Attempt {
        let caller = Arc::new(Caller(credential));
        let context =
            Context::for_caller(self.node.services.clone(), caller).await.map_err(|it| it.to_string())?;
        let sam = auth::user_by_name(&self.fixture.view(), "sam").unwrap().unwrap();
        let language = if sam.language == "de" { "fr" } else { "de" };
        let change = edit_user("sam", |it| it.language = Some(language.into()));
        context.submit(Prepared::new(change)).await.map(drop).map_err(|it| it.to_string())
    }

    async fn request_disclosure(&self) -> Attempt {
        // Data that is sealed with a retired key would be refused, whatever the token.
        self.node.use_current_key();
        let body = json!({ "name": "locked.test", "ground": "crime", "fields": ["name"], "why": "fraud" });
        let token = ("authorization", "Bearer police.secret".to_owned());
        let response = self.node.panel("/disclosure", Some(token), Some(&body.to_string())).await;
        expect_status(&response, 201)
    }

    /// Opens the page behind a link. Returns the last segment of its path.
    async fn open(&self, kind: AccessKind) -> Result<&str, String> {
        let (_, path) = self.links.iter().find(|(other, _)| *other == kind).unwrap();
        expect_status(&self.node.panel(path, None, None).await, 200)?;
        Ok(path.rsplit('/').next().unwrap())
    }

    async fn answer(&self, kind: AccessKind, answer: LinkResponse) -> Attempt {
        let text = self.open(kind).await?;
        let opened = verification::open_link(&self.fixture.view(), &keys(), text).expect("its page opened");
        self.dry_run(&Actor::System, &opened.command(answer))
    }

    async fn confirm_lock(&self) -> Attempt {
        self.open(AccessKind::LockLink).await?;
        let lock = registry_lock::by_name(&self.fixture.view(), &name("locked.test")).unwrap().unwrap();
        let answer = LockAction::Respond {
            request: lock.request.unwrap().number,
            contact: LOCK_CONTACT,
            confirms: true,
        };
        self.dry_run(&Actor::System, &lock_action(answer))
    }

    fn dry_run(&self, by: &Actor, command: &Command) -> Attempt {
        match dry_run(&self.fixture.view(), by, command, self.fixture.now()).unwrap().0 {
            Outcome::Done(_) => Ok(()),
            other => Err(format!("{other:?}")),
        }
    }
}

pub fn session_cookie() -> (&'static str, String) {
    ("cookie", format!("{}={}", panel::server::COOKIE, URL_SAFE_NO_PAD.encode(SESSION_SECRET)))
}

/// Sam's connection to the admin API.
pub struct Caller(pub RequestCredential);

impl Principal for Caller {
    fn authenticate(&self, view: &View, at: Timestamp) -> Result<Option<User>, ApiError> {
        let user = match &self.0 {
            RequestCredential::UnixUser(unix_user) => auth::user_by_unix_user(view, unix_user, at)?,
            _ => auth::user_by_certificate(view, &USER_CERTIFICATE, at)?,
        };
        user.map(Some).ok_or_else(|| ApiError::new(ApiErrorKind::Forbidden, "forbidden", "no such user"))
    }

    fn credential(&self) -> Option<RequestCredential> {
        Some(self.0.clone())
    }

    fn may_be_user(&self) -> bool {
        true
    }
}

fn ensure(is_accepted: bool, reason: &str) -> Attempt {
    if is_accepted { Ok(()) } else { Err(reason.to_owned()) }
}

fn expect_status(response: &HttpResponse, status: u16) -> Attempt {
    ensure(response.status == status, &format!("status {}: {:.200}", response.status, response.text))
}
