//! The files of a case, such as a court order or a screenshot. Only staff see them.
//!
//! The name and each part of the content are sealed documents. One command carries one part, so that no upload holds up
//! the log. An upload that was interrupted stays listed as incomplete until it is erased.

use super::{CaseStep, DomainCase, load, write};
use crate::{
    Actor, Timestamp,
    crypto::document::{self, Document},
    engine::{
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
    },
};
use serde::{Deserialize, Serialize};
use storage::{StorageError, codec};

/// The largest attachment, in bytes.
pub const ATTACHMENT_BYTES_MAX: usize = 10 << 20;
/// The size of each part but the last, in bytes.
pub const PART_BYTES: usize = 256 << 10;
/// More than sealing and encoding add to a part.
const OVERHEAD_BYTES: usize = 128;
/// How many attachments a case can have, and how large they can be together. One task erases them all.
const PER_CASE_MAX: usize = 50;
const CASE_BYTES_MAX: u64 = 50 << 20;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attachment {
    /// The document with its name, a `String`.
    pub id: u64,
    pub bytes: u64,
    /// The documents with an [`AttachmentPart`], in order.
    pub parts: Vec<u64>,
    pub at: Timestamp,
    pub by: Actor,
}

/// A piece of the content.
#[derive(Serialize, Deserialize)]
pub struct AttachmentPart(#[serde(with = "serde_bytes")] pub Vec<u8>);

impl Attachment {
    pub fn is_complete(&self) -> bool {
        (self.parts.len() * PART_BYTES) as u64 >= self.bytes
    }

    pub(super) fn erase(&self, ctx: &mut RuleContext<'_>) -> Result<(), StorageError> {
        self.parts.iter().chain([&self.id]).try_for_each(|id| document::erase(ctx, *id))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AttachmentBegin {
    pub number: u64,
    /// Its id becomes that of the attachment.
    pub name: Document,
    pub bytes: u64,
}

impl Rule for AttachmentBegin {
    fn object(&self) -> String {
        format!("case {}", self.number)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        change(ctx, self.number, |ctx, case| {
            case.ensure_open(self.number)?;
            case.ensure_room_in_history()?;
            if !(1..=ATTACHMENT_BYTES_MAX as u64).contains(&self.bytes) {
                return Err(Refusal::AttachmentSize.into());
            }

            let id = store(ctx, &self.name)?;
            case.attachments.push(Attachment {
                id,
                bytes: self.bytes,
                parts: Vec::new(),
                at: ctx.at,
                by: ctx.by.clone(),
            });
            Ok(case.ensure_attachments_fit()?)
        })
    }
}

/// The next part of an attachment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AttachmentAppend {
    pub number: u64,
    pub id: u64,
    /// Counted from 0.
    pub index: u64,
    pub part: Document,
}

impl Rule for AttachmentAppend {
    fn object(&self) -> String {
        format!("case {}", self.number)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        change(ctx, self.number, |ctx, case| {
            case.ensure_open(self.number)?;
            let found = case.attachments.iter_mut().find(|it| it.id == self.id);
            let attachment = found.ok_or_else(|| not_found(self.id))?;
            if attachment.is_complete() || attachment.parts.len() as u64 != self.index {
                return Err(RuleError::Superseded);
            }

            attachment.parts.push(store(ctx, &self.part)?);
            if attachment.is_complete() {
                case.log(ctx, CaseStep::Attached, None, Vec::new());
            }
            Ok(())
        })
    }
}

/// Erases an attachment before its retention ends. The case may be closed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AttachmentErase {
    pub number: u64,
    pub id: u64,
}

impl Rule for AttachmentErase {
    fn object(&self) -> String {
        format!("case {}", self.number)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        change(ctx, self.number, |ctx, case| {
            ctx.by.ensure_reason()?;
            let place =
                case.attachments.iter().position(|it| it.id == self.id).ok_or_else(|| not_found(self.id))?;
            case.attachments.remove(place).erase(ctx)?;
            case.log(ctx, CaseStep::AttachmentErased, None, Vec::new());
            Ok(())
        })
    }
}

impl DomainCase {
    pub(super) fn ensure_attachments_fit(&self) -> Result<(), Refusal> {
        let bytes: u64 = self.attachments.iter().map(|it| it.bytes).sum();
        if self.attachments.len() > PER_CASE_MAX || bytes > CASE_BYTES_MAX {
            return Err(Refusal::TooManyAttachments);
        }
        Ok(())
    }
}

pub fn not_found(id: u64) -> Refusal {
    Refusal::NotFound { about: CommandField::Object, object: format!("attachment {id:016x}") }
}

fn store(ctx: &mut RuleContext<'_>, document: &Document) -> Result<u64, RuleError> {
    if codec::encode(document).len() > PART_BYTES + OVERHEAD_BYTES {
        return Err(Refusal::AttachmentSize.into());
    }
    document.store(ctx)
}

fn change(
    ctx: &mut RuleContext<'_>,
    number: u64,
    edit: impl FnOnce(&mut RuleContext<'_>, &mut DomainCase) -> Result<(), RuleError>,
) -> Result<Reply, RuleError> {
    ctx.by.ensure_operator()?;
    let old = load(ctx, number)?;
    let mut new = old.clone();
    edit(ctx, &mut new)?;
    write(ctx, number, Some(&old), &new)?;
    Ok(Reply::Ok)
}
