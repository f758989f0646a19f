//! The requests of an observer to other nodes, and their responses.
//!
//! A request can be repeated, and can arrive when its sender has long given up. So a fault needs a ticket of the node
//! that is to get it. A ticket works once, and only for a moment.

use super::{
    DrillRunner,
    error::{DrillError, HostError},
    host::{Fault, HistoryPosition, NodeCondition},
    patience::RESPONSE_TIMEOUT,
};
use crate::health::recent_warnings::{WARNING_CHARS_MAX, printable};
use operations::values::DateTime;
use raft::RaftRole;
use registry::cluster::drill_results::DrillRecord;
use serde::{Deserialize, Serialize};
use std::time::Duration;
use storage::codec;

/// The first byte of a request about drills. 0xD0 was that of 0.9.0, whose requests must not be mistaken for these.
pub const DRILL_REQUEST: u8 = 0xDA;
/// How long a node may take to read its whole state file.
pub const SCRUB_TIMEOUT: Duration = Duration::from_secs(1800);
/// The observer checks the cluster after it has got the ticket. So no fault relies on an older check than this.
const TICKET_LIFETIME_MS: u64 = 3_000;

/// A moment in the life of a process. The order is the wire format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ticket {
    /// Changes with each start.
    pub boot: u64,
    pub uptime_ms: u64,
}

#[derive(Default)]
pub struct SpentTickets {
    /// That of the last fault.
    used: Option<Ticket>,
    /// The tickets up to this uptime cause no fault any more.
    void_until_ms: Option<u64>,
}

/// The order is the wire format: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DrillRequest {
    Status,
    /// Asks for the status, unless the node would not take this fault.
    Prepare(Fault),
    Begin {
        fault: Fault,
        ticket: Ticket,
    },
    /// Ends the faults that last, and keeps those from beginning that are still on their way.
    End,
    Scrub,
    /// Asks for the last drill that the node has observed.
    Report,
}

/// The order is the wire format.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct NodeStatus {
    pub ticket: Ticket,
    pub condition: NodeCondition,
    pub position: HistoryPosition,
}

/// The order is the wire format: append only.
#[derive(Debug, Serialize, Deserialize)]
pub enum DrillResponse {
    Status(NodeStatus),
    Done,
    /// The ticket has caused no fault, and never will.
    Expired,
    /// The ticket is that of an earlier process.
    Restarted,
    Refused(String),
    Report(Option<Box<DrillRecord>>),
}

impl DrillRunner {
    /// Sends a request once, to a member that may be this node.
    pub(super) async fn send(&self, node: u64, request: DrillRequest) -> Result<DrillResponse, DrillError> {
        let response = if node == self.host.id() {
            self.respond(node, request).await
        } else {
            let bytes = [vec![DRILL_REQUEST], codec::encode_record(&request)].concat();
            let limit = if request == DrillRequest::Scrub { SCRUB_TIMEOUT } else { RESPONSE_TIMEOUT };
            let response = self.host.request(node, bytes, limit).await;
            let response = response.map_err(|cause| DrillError::Silent { node, cause })?;
            codec::decode_record::<DrillResponse>(&response).map_err(|_| malformed_response(node))?
        };

        match response {
            // An edge runs anywhere, so its texts are not trusted.
            DrillResponse::Refused(text) => {
                Err(DrillError::refused(node, printable(&text, WARNING_CHARS_MAX)))
            }
            response => Ok(response),
        }
    }

    /// Sends [`DrillRequest::Status`] or [`DrillRequest::Prepare`].
    pub(super) async fn ask(&self, node: u64, request: DrillRequest) -> Result<NodeStatus, DrillError> {
        match self.send(node, request).await? {
            DrillResponse::Status(status) => Ok(status),
            _ => Err(malformed_response(node)),
        }
    }

    /// Handles a member's request, which begins with [`DRILL_REQUEST`].
    ///
    /// # Errors
    /// It is malformed, or comes from an edge.
    pub async fn handle_request(
        &self,
        from: u64,
        role: RaftRole,
        request: &[u8],
    ) -> Result<Vec<u8>, HostError> {
        if role == RaftRole::Edge {
            return Err(HostError::FromEdge);
        }
        let request: DrillRequest =
            codec::decode_record(&request[1..]).map_err(|_| HostError::MalformedRequest)?;
        let response = self.respond(from, request).await;
        Ok(codec::encode_record(&response))
    }

    async fn respond(&self, from: u64, request: DrillRequest) -> DrillResponse {
        self.execute(from, request).await.unwrap_or_else(|error| DrillResponse::Refused(error.to_string()))
    }

    async fn execute(&self, from: u64, request: DrillRequest) -> Result<DrillResponse, HostError> {
        let is_harmless = matches!(request, DrillRequest::Status | DrillRequest::End | DrillRequest::Report);
        if !is_harmless && !self.is_allowed() {
            return Err(HostError::Forbidden);
        }

        Ok(match request {
            DrillRequest::Status => self.own_status(),
            DrillRequest::Prepare(fault) => {
                self.host.ensure_fit_for(fault)?;
                self.own_status()
            }
            DrillRequest::Begin { fault, ticket } => self.begin_own_fault(from, fault, ticket),
            DrillRequest::End => {
                self.tickets.lock().void_until_ms = Some(self.ticket().uptime_ms);
                self.host.end_faults();
                tracing::info!(from, "a drill's fault ends here");
                DrillResponse::Done
            }
            DrillRequest::Scrub => {
                self.host.scrub().await?;
                DrillResponse::Done
            }
            DrillRequest::Report => DrillResponse::Report(self.own_record().map(Box::new)),
        })
    }

    fn ticket(&self) -> Ticket {
        Ticket { boot: self.boot, uptime_ms: self.started.elapsed().as_millis() as u64 }
    }

    fn own_status(&self) -> DrillResponse {
        let condition = self.host.condition();
        DrillResponse::Status(NodeStatus { ticket: self.ticket(), condition, position: self.host.position() })
    }

    fn own_record(&self) -> Option<DrillRecord> {
        let own = self.own.lock();
        let report = own.as_ref()?;
        let DateTime(began) = report.began?;
        Some(DrillRecord { began, drill: report.to_record() })
    }

    fn begin_own_fault(&self, from: u64, fault: Fault, ticket: Ticket) -> DrillResponse {
        let mut spent = self.tickets.lock();
        let now = self.ticket();
        if ticket.boot != now.boot {
            return DrillResponse::Restarted;
        }
        if spent.used == Some(ticket) {
            return DrillResponse::Done;
        }
        let is_old = now.uptime_ms.saturating_sub(ticket.uptime_ms) > TICKET_LIFETIME_MS;
        if is_old || Some(ticket.uptime_ms) <= spent.void_until_ms {
            return DrillResponse::Expired;
        }

        *spent = SpentTickets { used: Some(ticket), void_until_ms: Some(now.uptime_ms) };
        tracing::warn!(from, ?fault, "a drill begins here");
        self.host.cause(fault);
        DrillResponse::Done
    }
}

fn malformed_response(node: u64) -> DrillError {
    DrillError::refused(node, "its response is malformed")
}
