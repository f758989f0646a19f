//! Tests the registrar API.

mod cluster;
mod in_process;
mod limits;
mod outages;
mod scenarios;
mod transcript;
