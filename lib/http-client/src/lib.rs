//! The client for outgoing HTTP. It follows no redirect, and ignores proxies in the environment. Nothing has a default:
//! each caller states its deadline, its size limit, and the addresses that it may reach.

mod client;
mod error;
mod proxy;
mod response;
pub mod trust;

pub use client::{Addresses, Client, ClientOptions, Request};
pub use error::{HttpError, describe_cause};
pub use proxy::Proxy;
pub use reqwest::{Method, StatusCode, Url, header};
pub use response::Response;
