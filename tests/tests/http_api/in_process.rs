//! The API and EPP on the registry of a rule test, without sockets. Delays take no time.

use crate::fixture::{Fixture, operator};
use axum::{body::Body, http::Request};
use fake_node::FakeNode;
use operations::shared_services::Services;
use parking_lot::Mutex;
use registrar_api::{Connection, PREFIX, RegistrarApi};
use registry::{
    Backend, Command, Standalone,
    auth::api_token::{self, ApiTokenCreate},
    registrar::RegistrarPassword,
    repository::{RepositorySettings, SettingsSet},
};
use serde_json::Value;
use std::{
    collections::BTreeMap,
    sync::{Arc, LazyLock},
};
use tests::{
    api_client::ApiResponse,
    epp_transcript::registry_fixture::{Client, REGISTRARS, ScenarioRegistry},
};
use tokio::runtime::{Builder, Runtime};

static PASSWORDS: LazyLock<[Command; 3]> = LazyLock::new(|| {
    REGISTRARS.map(|handle| {
        let Command::RegistrarCreate(create) = ScenarioRegistry::registrar(handle, None, 1) else {
            unreachable!()
        };
        Command::RegistrarPassword(Box::new(RegistrarPassword {
            handle: handle.into(),
            password: create.password,
            ends_sessions: false,
        }))
    })
});

pub struct Server {
    pub backend: Standalone,
    connection: Arc<Connection>,
    epp: ScenarioRegistry,
    sessions: Mutex<BTreeMap<String, Client>>,
    pub runtime: Runtime,
}

fn secret(token: &str) -> String {
    api_token::secret_text(&api_token::hash(token))
}

pub fn add_token(fixture: &Fixture, registrar: &str, name: &str, scopes: Vec<String>) {
    let create = ApiTokenCreate {
        registrar: registrar.into(),
        name: name.into(),
        scopes,
        expires: Some(fixture.now().plus_years(99)),
        hash: api_token::hash(&secret(name)),
        ..Default::default()
    };
    fixture.done(&operator(), Command::ApiTokenCreate(Box::new(create)));
}

impl Server {
    /// Each registrar gets a token whose name is its clID.
    pub fn start(fixture: &Fixture) -> Server {
        Server::with_backend(fixture, fixture.backend.clone())
    }

    /// Like [`Server::start`], but the API reaches the registry through `api_backend`.
    pub fn with_backend(fixture: &Fixture, api_backend: impl Backend) -> Server {
        let settings = RepositorySettings { registrar_api: true, ..RepositorySettings::default() };
        fixture.done(&operator(), Command::SettingsSet(Box::new(SettingsSet { settings })));
        for (handle, password) in REGISTRARS.into_iter().zip(PASSWORDS.iter()) {
            fixture.done(&operator(), password.clone());
            add_token(fixture, handle, handle, Vec::new());
        }

        let backend = fixture.backend.clone();
        let epp = ScenarioRegistry::serving(backend.clone());
        let shared = epp.service();
        let services = Services::new(
            api_backend,
            Arc::new(FakeNode::default()),
            shared.keys.clone(),
            "main".into(),
            shared.svtrids.clone(),
        );
        let connection = RegistrarApi::new(Arc::new(services), shared).connect([192, 0, 2, 7].into());
        let runtime = Builder::new_current_thread().enable_time().start_paused(true).build().unwrap();
        Server { backend, connection, epp, sessions: Mutex::default(), runtime }
    }

    /// It has one thread for each registrar.
    pub fn scheduler(&self) -> net::FairScheduler<Option<u64>> {
        self.epp.service().scheduler.clone()
    }

    pub async fn request(&self, token: &str, line: &str, headers: &[String], body: &str) -> ApiResponse {
        let (method, path) = line.split_once(' ').unwrap();
        let bearer = format!("Bearer {}", secret(token));
        let mut all =
            BTreeMap::from([("Authorization", bearer.as_str()), ("Content-Type", "application/json")]);
        all.extend(headers.iter().map(|header| header.split_once(": ").unwrap()));
        let request = Request::builder().method(method).uri(format!("{PREFIX}{path}"));
        let request =
            all.into_iter().fold(request, |request, (name, value)| request.header(name, value.as_bytes()));

        let request = request.body(Body::from(body.to_owned())).unwrap();
        let (head, body) = Box::pin(self.connection.clone().handle(request)).await.into_parts();
        let body = axum::body::to_bytes(body, usize::MAX).await.unwrap();
        let headers =
            head.headers.iter().map(|(name, value)| (name.to_string(), value.to_str().unwrap().to_owned()));
        ApiResponse::new(head.status.as_u16(), headers.collect(), &String::from_utf8_lossy(&body))
    }

    pub fn send(&self, token: &str, line: &str, body: &Value) -> ApiResponse {
        let body = if body.is_null() { String::new() } else { body.to_string() };
        self.runtime.block_on(self.request(token, line, &[], &body))
    }

    /// Sends the content of an EPP `command`.
    pub fn epp(&self, registrar: &str, content: &str) -> String {
        let mut sessions = self.sessions.lock();
        let session = sessions
            .entry(registrar.into())
            .or_insert_with(|| self.runtime.block_on(self.epp.login(registrar)));
        let frame =
            format!("<epp xmlns=\"urn:ietf:params:xml:ns:epp-1.0\"><command>{content}</command></epp>");
        self.runtime.block_on(session.send(frame.as_bytes()))
    }
}

/// A command about an object. `verb` is such as `info` or `transfer:query`.
pub fn frame(kind: &str, verb: &str, name: &str, content: &str) -> String {
    let (verb, op) =
        verb.split_once(':').map_or((verb, String::new()), |(verb, op)| (verb, format!(" op=\"{op}\"")));
    let key = if kind == "contact" { "id" } else { "name" };
    format!(
        "<{verb}{op}><{verb} xmlns=\"urn:ietf:params:xml:ns:{kind}-1.0\"><{key}>{name}</{key}>{content}</{verb}></{verb}>"
    )
}
