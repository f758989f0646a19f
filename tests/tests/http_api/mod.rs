//! Tests the registrar API.

mod any_request;
mod changed_requests;
mod cluster;
mod document;
pub mod in_process;
mod limits;
mod outages;
mod scenarios;
mod transcript;
