//! The registrars' HTTP API, below `/api/v1`. `docs/reference/registrar-api.md` describes it.
//!
//! Each file in `resources` declares its routes with their handlers. The server and the OpenAPI document both come from
//! these declarations. A request passes through `server`, `request`, its handler, and `write` if it changes something.
//!
//! Not here: any rule (`registry`), and the listener, which is the control panel's.

mod activity;
mod auth_info;
mod call;
mod client_schemas;
mod entity_tag;
mod merge_patch;
mod openapi;
mod paging;
mod problem;
mod reference_page;
mod request;
mod resources;
mod route;
mod security_events;
mod server;
mod update_mask;
mod values;
mod write;

pub use openapi::openapi_json;
pub use server::{Connection, PREFIX, RegistrarApi};
