//! Stores commands and refused logins for the control panel, so that registrars and support can see what happened.

use crate::{request_kind::RequestKind, response::Response, session::Session};
use command_log::{CommandRecord, FRAME_MAX, login_client, mask_frame, mask_response};
use registry::{Backend, Freshness, Timestamp, registrar, types::dnssec::hex};

/// Stands in a record whose clID belongs to no registrar.
const NO_REGISTRAR: u64 = 0;

/// A command and its response.
pub(crate) struct Exchange<'e> {
    pub kind: RequestKind,
    pub object: String,
    /// Empty if the frame is too long to be stored.
    pub sent: &'e [u8],
    pub response: &'e Response,
    pub xml: &'e [u8],
    pub arrived: Timestamp,
}

impl<B: Backend> Session<B> {
    pub(crate) async fn log_exchange(&mut self, exchange: Exchange<'_>) {
        // Taken in any case, because it belongs to this command alone.
        let login_cause = self.login_cause.take();
        let Some(log) = &self.service.command_log else { return };

        if let Some(client) = &self.client {
            let is_login = exchange.kind == RequestKind::Login;
            let record = CommandRecord { registrar: client.id.0, ..self.to_record(exchange) };
            if is_login && record.is_refused() {
                log.append_refused_login(record);
            } else {
                log.append(record);
            }
            return;
        }

        // Of a stranger's frames only logins are kept: a few of each connection, and none of a known flood.
        if self.is_known_flood || self.logged_logins >= self.service.limits.login_failures_max {
            return;
        }
        let Some(handle) = login_client(&String::from_utf8_lossy(exchange.sent)).map(str::to_owned) else {
            return;
        };

        let registrar = self.registrar_number(&handle).await;
        let mut record = self.to_record(Exchange { kind: RequestKind::Login, object: handle, ..exchange });
        record.registrar = registrar.unwrap_or(NO_REGISTRAR);
        if let Some(cause) = login_cause {
            record.refusal = cause.to_owned();
        }
        log.append_refused_login(record);
        self.logged_logins += 1;
    }

    /// The registrar that a stranger claims to be. It reads only this node's state, so that a refused login costs the
    /// leader nothing.
    async fn registrar_number(&self, handle: &str) -> Option<u64> {
        let view = self.backend.view(Freshness::Local).await.ok()?;
        let (id, _) = registrar::by_handle(&view, handle).ok()??;
        Some(id.0)
    }

    fn to_record(&self, exchange: Exchange<'_>) -> CommandRecord {
        let Exchange { kind, object, sent, response, xml, arrived } = exchange;
        let now = (self.service.clock)();
        let mut record = CommandRecord {
            at: now.0,
            node: response.svtrid.node,
            svtrid: response.svtrid.to_string(),
            cltrid: response.cltrid.clone().unwrap_or_default(),
            verb: kind.as_str().to_owned(),
            object,
            code: response.code().number(),
            ms: u64::try_from(now.0 - arrived.0).unwrap_or(0),
            ..CommandRecord::default()
        };

        if kind == RequestKind::Login {
            let client = self.client_info();
            record.address = client.address.to_canonical().to_string();
            record.certificate = client.certificate.map(|fingerprint| hex(&fingerprint)).unwrap_or_default();
        }

        let Err(error) = &response.result else { return record };
        // Only the registry's own reasons are kept. A schema error may repeat personal data from the frame.
        if let Some(refusal) = error.refusal {
            record.refusal = refusal.to_owned();
            record.reason = error.reason.clone();
        }

        record.sent = mask_frame(&String::from_utf8_lossy(sent), kind.as_str());
        if xml.len() <= FRAME_MAX {
            let xml = String::from_utf8_lossy(xml);
            // The frame may begin with its length.
            let start = xml.find("<?xml").or_else(|| xml.find("<epp")).unwrap_or(0);
            let is_refused_by_rule = error.refusal.is_some();
            record.response = mask_response(&xml[start..], kind.as_str(), is_refused_by_rule);
        }
        record
    }
}
