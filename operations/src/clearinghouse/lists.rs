//! Verifies lists against the trust anchors, and loads them. Staff's files and the leader's downloads take the same way.

use super::{TmchListView, decode};
use crate::{ApiError, Context, Workflow, context::scan};
use clap::ValueEnum;
use openpgp::PublicKey;
use registry::{
    Command,
    clearinghouse::{TmchList, load_commands, trust},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt::Display;
use storage::View;
use tmch::{crl, lists};

/// A list as it was published.
#[derive(Debug)]
pub struct TmchListFile {
    pub list: TmchList,
    pub content: Vec<u8>,
    /// A CRL contains its own.
    pub signature: Option<Vec<u8>>,
}

impl TmchListFile {
    /// The commands that load the list. This reads the whole stored list, so call it on a blocking thread.
    ///
    /// # Errors
    /// The file is malformed, or lacks a trusted signature. A CSV list needs none while no list key is set.
    pub fn verified_commands(&self, view: &View) -> Result<Vec<Command>, ApiError> {
        let refuse = |error: &dyn Display| {
            ApiError::bad_request("list_invalid", format!("the {} was not loaded: {error}", self.list))
        };
        if self.content.len() > lists::LIST_BYTES_MAX {
            return Err(refuse(&"it is larger than 64 MiB"));
        }

        let trusted = trust(view)?;
        if self.list == TmchList::Crl {
            let missing = || refuse(&"no CA is trusted; run `namingo-admin tmch trust --ca FILE`");
            let content = crl::parse_crl(&self.content, &trusted.authority.ok_or_else(missing)?);
            return Ok(load_commands(view, &content.map_err(|error| refuse(&error))?)?);
        }

        match (&trusted.list_key, &self.signature) {
            (Some(key), Some(signature)) => PublicKey::parse(key.armored.as_bytes())
                .and_then(|key| key.verify(signature, &mut self.content.as_slice()))
                .map_err(|error| refuse(&error))?,
            (Some(_), None) => return Err(refuse(&"a list key is set, so the list needs its signature")),
            (None, Some(_)) => {
                return Err(refuse(&"no key is trusted; run `namingo-admin tmch trust --list-key FILE`"));
            }
            (None, None) => {}
        }
        let content = lists::parse_list(self.list, &self.content).map_err(|error| refuse(&error))?;
        Ok(load_commands(view, &content)?)
    }
}

/// A list of the Trademark Clearinghouse.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema, ValueEnum)]
#[serde(rename_all = "lowercase")]
pub enum TmchListKind {
    /// The labels that match a trademark
    Dnl,
    /// The revoked signed marks
    Smdrl,
    /// The revoked certificates of trademark validators
    Crl,
}

/// Replaces a list of the Trademark Clearinghouse with a file. An older list is refused.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LoadTmchList {
    /// Which list.
    pub list: TmchListKind,
    /// The file, in Base64.
    pub content: String,
    /// Its detached signature, in Base64. Once a list key is set, the CSV lists need it.
    pub signature: Option<String>,
}

impl Workflow for LoadTmchList {
    async fn execute(self, context: &Context) -> Result<TmchListView, ApiError> {
        let list = TmchList::ALL[self.list as usize];
        let verify = move |view: &View| {
            let signature = self.signature.as_deref().map(|it| decode("signature", it)).transpose()?;
            TmchListFile { list, content: decode("content", &self.content)?, signature }
                .verified_commands(view)
        };
        for command in scan(context.view().await?, verify).await? {
            context.write(command).await?;
        }
        Ok(TmchListView::load(&context.latest_view().await?, list)?)
    }
}
