//! The Trademark Clearinghouse: trust anchors, lists, and LORDN files.

mod lists;
mod lordn;
mod status;
mod trust;

pub use lists::*;
pub use lordn::*;
pub use status::*;
pub use trust::*;

use crate::ApiError;
use data_encoding::BASE64;
use std::fmt::Display;

fn invalid(field: &str, error: &dyn Display) -> ApiError {
    ApiError::bad_request(field, format!("{field}: {error}"))
}

fn decode(field: &str, base64: &str) -> Result<Vec<u8>, ApiError> {
    BASE64.decode(base64.as_bytes()).map_err(|_| invalid(field, &"this is not Base64"))
}
