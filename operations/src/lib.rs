//! What staff can do with the registry. The HTTP API, `namingo-admin` and the control panel all use these declarations.
//!
//! An operation is a request struct, its reply, and one line in [`catalog`] with its route and permission. It implements
//! [`Query`], [`Mutation`], [`Workflow`] or [`Stream`], and runs in a [`Context`]. Transports parse, authenticate and
//! render; the rules are in `registry`. The node provides everything else through [`NodeControl`].
//!
//! Each subject is a module with its requests and replies, such as [`tld`] or [`billing`]. They share [`operation`] and
//! [`values`]. A transport needs [`dispatch`], and a node [`node_control`] and [`shared_services`].

pub mod api_error;
pub mod audit;
pub mod auth;
pub mod billing;
pub mod bulk;
pub mod cases;
pub mod catalog;
pub mod clearinghouse;
pub mod cluster;
pub mod comparison;
pub mod contact;
mod context;
pub mod disclosure;
pub mod dispatch;
pub mod doctor;
pub mod domain;
pub mod dry_run;
pub mod duties;
mod edge;
pub mod host;
pub mod integrity;
pub mod launch;
pub mod mail;
pub mod migration;
pub mod node_control;
pub mod notices;
pub mod openapi;
pub mod operation;
pub mod privacy;
pub mod progress_stream;
pub mod registrar;
pub mod registry_lock;
pub mod reports;
pub mod sandbox;
pub mod shared_services;
pub mod tld;
pub mod values;
pub mod verification;
pub mod webhook;
pub mod zone;

pub use crate::{
    api_error::ApiError,
    context::{Context, Principal},
    node_control::NodeControl,
    operation::{Mutation, Operation, Query, Stream, Workflow},
};
