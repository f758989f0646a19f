//! What a request did: for its response, the command log, the monthly counts and the node's log.

use crate::{
    problem::Problem,
    request,
    route::{Answer, JSON, Route},
    server::{Connection, PREFIX},
    values::Cost,
};
use axum::http::HeaderMap;
use command_log::CommandRecord;
use registry::{
    Freshness, RegistrarId, SvTrid, Timestamp,
    auth::api_token::{self, ApiCaller},
    reports::Counter,
};
use std::time::Instant;
use tracing::{debug, info};

/// How much of an unknown path is logged, in characters.
const REQUEST_LINE_MAX: usize = 200;

pub(crate) struct Activity {
    pub svtrid: SvTrid,
    /// `None` until the sender is known.
    pub route: Option<&'static Route>,
    /// That of a success.
    pub media_type: &'static str,
    registrar: RegistrarId,
    clid: String,
    pub cltrid: String,
    pub object: String,
    /// Its column in the monthly activity report.
    pub counter: Option<Counter>,
    pub is_dry_run: bool,
    pub is_replay: bool,
    /// Set once its write has succeeded.
    pub cost: Option<Cost>,
    /// The HTTP status of a success.
    pub status: u16,
    /// If it has a wrong authInfo: how many of them its registrar has sent for the object.
    pub wrong_guesses: u32,
}

impl Activity {
    pub fn new(svtrid: SvTrid) -> Activity {
        Activity {
            svtrid,
            route: None,
            media_type: JSON,
            registrar: RegistrarId::NONE,
            clid: String::new(),
            cltrid: String::new(),
            object: String::new(),
            counter: None,
            is_dry_run: false,
            is_replay: false,
            cost: None,
            status: 200,
            wrong_guesses: 0,
        }
    }

    pub fn take(&mut self) -> Activity {
        let empty = Activity::new(self.svtrid);
        std::mem::replace(self, empty)
    }

    pub fn begin(&mut self, route: &'static Route, caller: &ApiCaller) {
        self.route = Some(route);
        self.media_type = route.media_type;
        self.registrar = caller.registrar;
        self.clid.clone_from(&caller.handle);
    }

    pub fn epp_code(&self, answer: &Answer<Vec<u8>>) -> u16 {
        match answer {
            Ok(_) if self.status == 202 => 1001,
            Ok(_) => 1000,
            Err(problem) => problem.epp_code,
        }
    }

    /// Requests of strangers are left out, so that they can't fill the logs.
    pub async fn record(
        &self,
        connection: &Connection,
        answer: &Answer<Vec<u8>>,
        started: Instant,
        arrived: Timestamp,
    ) {
        let Some(route) = self.route else { return };
        let backend = &connection.api.services.backend;
        if let Some(counter) = self.counter.filter(|_| !self.is_dry_run)
            && let Ok(view) = backend.view(Freshness::Local).await
        {
            backend.count(&view, counter, self.registrar, &[self.object.as_str()]);
        }

        let code = self.epp_code(answer);
        backend.count_answer(self.registrar, code);
        let ms = u64::try_from(started.elapsed().as_millis()).unwrap_or(u64::MAX);
        let verb = if self.is_dry_run { "dry_run" } else { route.verb };
        let refusal = answer.as_ref().err().map(|problem| problem.code.as_str());
        let Activity { svtrid, clid, .. } = self;
        let peer = connection.address;
        if route.is_write || self.wrong_guesses > 0 {
            info!(%svtrid, client = clid.as_str(), %peer, verb, code, refusal, ms, "answered");
        } else {
            debug!(%svtrid, client = clid.as_str(), %peer, verb, code, refusal, ms, "answered");
        }

        let Some(log) = &connection.api.epp.command_log else { return };
        let now = backend.now();
        let mut record = CommandRecord {
            at: now.0,
            node: svtrid.node,
            svtrid: svtrid.to_string(),
            cltrid: self.cltrid.clone(),
            registrar: self.registrar.0,
            verb: verb.to_owned(),
            object: self.object.clone(),
            code,
            ms: u64::try_from(now.0 - arrived.0).unwrap_or(0),
            ..CommandRecord::default()
        };
        if let Err(problem) = answer {
            add_refusal(&mut record, format!("{} {PREFIX}{}", route.method, route.path), problem);
        }
        log.append(record);
    }

    /// Logs a request with a known token that was refused before its handler, such as one from a forbidden address.
    pub async fn record_not_admitted(
        &self,
        connection: &Connection,
        route: Option<&Route>,
        request_line: &str,
        headers: &HeaderMap,
        problem: &Problem,
    ) {
        let backend = &connection.api.services.backend;
        let Some(log) = connection.api.epp.command_log.as_ref().filter(|_| problem.status < 500) else {
            return;
        };
        let Ok(secret) = request::bearer(headers) else { return };
        let Ok(view) = backend.view(Freshness::Local).await else { return };
        let Ok(Some(token)) = api_token::by_secret(&view, secret) else { return };

        let now = backend.now();
        let mut record = CommandRecord {
            at: now.0,
            node: self.svtrid.node,
            svtrid: self.svtrid.to_string(),
            cltrid: request::idempotency_key(headers).ok().flatten().unwrap_or_default().to_owned(),
            registrar: token.registrar.0,
            verb: route.map_or("unknown", |route| route.verb).to_owned(),
            code: problem.epp_code,
            address: connection.address.to_canonical().to_string(),
            ..CommandRecord::default()
        };
        add_refusal(&mut record, request_line.chars().take(REQUEST_LINE_MAX).collect(), problem);
        // The response doesn't say whether the token was ever valid. Its registrar may know.
        if problem.status == 401 && token.expires <= now {
            record.reason = format!("the API token {} expired at {}", token.name, token.expires);
        }
        // Whoever has an old token may be a stranger, and must not push the registrar's commands out of the log.
        log.append_refused_login(record);
    }
}

/// The body may have secrets and personal data, so only the method and the path are stored.
fn add_refusal(record: &mut CommandRecord, request_line: String, problem: &Problem) {
    record.sent = request_line;
    record.response = format!("{} {}", problem.status, problem.code);
    record.refusal.clone_from(&problem.code);
    record.reason = match problem.is_refusal {
        true => problem.detail.clone(),
        false => format!("the API responded with {}", record.response),
    };
}
