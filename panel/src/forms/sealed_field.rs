//! Hidden form fields whose value is sealed (authenticated encryption). Every node can open them.

use crate::{page_error::PageError, request_context::RequestContext};
use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use registry::crypto::{
    keys,
    seal::{SealContext, Sealed},
};
use serde::{Serialize, de::DeserializeOwned};
use storage::codec;

/// Seals a value. `kind` is its purpose, and only the user `owner` can send it back.
///
/// # Errors
/// This node has no keys.
pub fn seal<T: Serialize>(
    ctx: &RequestContext,
    kind: &str,
    owner: &str,
    value: &T,
) -> Result<String, PageError> {
    let repository = ctx.panel.repository(&ctx.view)?;
    let context = SealContext { repository: &repository, kind, handle: owner };
    let sealed = ctx.panel.services.keys.seal(&context, random::bytes(), &codec::encode_record(value));
    let sealed = sealed.map_err(PageError::internal)?;
    Ok(URL_SAFE_NO_PAD.encode(codec::encode_record(&sealed)))
}

/// Opens a value from [`seal`]. `None`: it was altered, belongs to another user, or has a retired key.
pub fn open<T: DeserializeOwned>(ctx: &RequestContext, kind: &str, owner: &str, text: &str) -> Option<T> {
    let repository = ctx.panel.repository(&ctx.view).ok()?;
    let sealed: Sealed = codec::decode_record(&URL_SAFE_NO_PAD.decode(text).ok()?).ok()?;
    if !keys::is_in_force(&ctx.view, sealed.epoch).ok()? {
        return None;
    }
    let context = SealContext { repository: &repository, kind, handle: owner };
    codec::decode_record(&ctx.panel.services.keys.open(&context, &sealed).ok()?).ok()
}
