//! The client for outgoing HTTP. It follows no redirect and uses no proxy. Nothing has a default: each caller states
//! its deadline, its size limit, and the addresses that it may reach.

mod client;
mod error;
mod response;
pub mod trust;

pub use client::{Addresses, Client, ClientOptions, Request};
pub use error::HttpError;
pub use reqwest::{Method, StatusCode, Url, header};
pub use response::Response;
