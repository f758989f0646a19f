//! Attaches files to a case, downloads them and erases them.

use super::{author, open_document};
use crate::{
    ApiError, Context, Mutation, Query, Workflow, context::scan, operation::Prepared, values::DateTime,
};
use base64::{Engine, engine::general_purpose::STANDARD};
use clap::Args;
use registry::{
    Command,
    auth::Permission,
    cases::{
        self, DomainCase,
        attachments::{
            self, Attachment, AttachmentAppend, AttachmentBegin, AttachmentErase, AttachmentPart, PART_BYTES,
        },
    },
    types::unsafe_chars::is_unprintable,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::View;

/// The longest name of a file, in characters.
const NAME_MAX: usize = 255;

/// A file with its content.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CaseFile {
    /// Its name, without a folder.
    pub name: String,
    /// Its content in base64.
    pub content: String,
}

/// Prints no personal data.
impl std::fmt::Debug for CaseFile {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("CaseFile")
    }
}

impl CaseFile {
    pub fn new(name: String, bytes: &[u8]) -> CaseFile {
        CaseFile { name, content: STANDARD.encode(bytes) }
    }

    /// # Errors
    /// The content is not base64.
    pub fn bytes(&self) -> Result<Vec<u8>, ApiError> {
        STANDARD
            .decode(&self.content)
            .map_err(|_| ApiError::bad_request("file", "the content of a file must be base64"))
    }
}

/// Attaches a file of at most 10 MiB to an open case. It is stored encrypted, and only staff see it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AttachCaseFile {
    /// The number of the case.
    pub number: u64,
    /// The file.
    pub file: CaseFile,
}

/// The file is stored completely.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CaseFileAttached {
    pub svtrid: String,
    pub id: String,
}

impl Workflow for AttachCaseFile {
    async fn execute(self, context: &Context) -> Result<CaseFileAttached, ApiError> {
        let name = self.file.name.trim();
        let is_unsafe = |c: char| is_unprintable(c) || c == '/' || c == '\\';
        if !(1..=NAME_MAX).contains(&name.chars().count()) || name.contains(is_unsafe) {
            let message =
                format!("a file's name has 1 to {NAME_MAX} printable characters and no slash; rename it");
            return Err(ApiError::bad_request("file", message));
        }

        let number = self.number;
        let bytes = self.file.bytes()?;
        let name = context.services().seal_document(&name)?;
        let id = name.id;
        let begin = AttachmentBegin { number, name, bytes: bytes.len() as u64 };
        let svtrid = context.write(Command::AttachmentBegin(Box::new(begin))).await?.svtrid;

        for (index, chunk) in (0..).zip(bytes.chunks(PART_BYTES)) {
            let part = context.services().seal_document(&AttachmentPart(chunk.to_vec()))?;
            context
                .write(Command::AttachmentAppend(Box::new(AttachmentAppend { number, id, index, part })))
                .await?;
        }
        Ok(CaseFileAttached { svtrid: svtrid.to_string(), id: format!("{id:016x}") })
    }
}

/// Returns a file of a case.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct DownloadCaseFile {
    /// The number of the case
    pub number: u64,
    /// The ID of the file, as the case lists it
    pub id: String,
}

impl Query for DownloadCaseFile {
    async fn run(self, context: &Context) -> Result<CaseFile, ApiError> {
        let id = parse_id(&self.id)?;
        let number = self.number;
        let context = context.clone();
        let view = context.view().await?;
        scan(view, move |view| {
            let case = cases::by_number(view, number)?.ok_or_else(|| cases::not_found(number))?;
            let missing = || attachments::not_found(id);
            let found =
                case.attachments.iter().find(|it| it.id == id && it.is_complete()).ok_or_else(missing)?;

            let mut bytes = Vec::new();
            for part in &found.parts {
                bytes.extend(
                    open_document::<AttachmentPart>(&context, view, Some(*part))?.ok_or_else(missing)?.0,
                );
            }
            context.note_view(format!("file {id:016x} of case {number}"));
            Ok(CaseFile::new(open_document(&context, view, Some(id))?.ok_or_else(missing)?, &bytes))
        })
        .await
    }
}

/// Erases a file of a case, which may be closed. This can't be undone, and needs four-eyes approval.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct EraseCaseFile {
    /// The number of the case
    pub number: u64,
    /// The ID of the file, as the case lists it
    pub id: String,
    /// The reason, kept in the journal
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for EraseCaseFile {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let erase = AttachmentErase { number: self.number, id: parse_id(&self.id)? };
        Ok(Prepared::with_reason(Command::AttachmentErase(erase), self.reason))
    }
}

fn parse_id(text: &str) -> Result<u64, ApiError> {
    u64::from_str_radix(text, 16)
        .map_err(|_| ApiError::bad_request("id", "the ID of a file has 16 hexadecimal digits"))
}

/// A file of a case.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AttachmentView {
    pub id: String,
    pub name: String,
    pub bytes: u64,
    /// False while it is uploaded, and if that was interrupted.
    pub is_complete: bool,
    pub at: DateTime,
    pub by: Option<String>,
}

/// The files that the user may see.
pub(super) fn attachment_views(
    context: &Context,
    view: &View,
    case: &DomainCase,
) -> Result<Vec<AttachmentView>, ApiError> {
    let may_see = context.actor().registrar().is_none()
        && context.ensure_permission(view, Permission::DomainHold).is_ok();
    let describe = |it: &Attachment| -> Result<AttachmentView, ApiError> {
        Ok(AttachmentView {
            id: format!("{:016x}", it.id),
            name: open_document(context, view, Some(it.id))?.unwrap_or_default(),
            bytes: it.bytes,
            is_complete: it.is_complete(),
            at: DateTime(it.at),
            by: author(view, context.actor().tenant(), &it.by)?,
        })
    };
    case.attachments.iter().filter(|_| may_see).map(describe).collect()
}
