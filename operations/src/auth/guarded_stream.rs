//! Breaks a stream off when its caller loses access. An export can last much longer than a suspension takes.

use crate::{Context, operation::Chunks};
use std::io;
use tokio::sync::mpsc;

/// Passes each chunk on only if the caller may still run the operation.
pub(crate) fn while_authorized(context: &Context, mut chunks: Chunks) -> Chunks {
    // The owner of a node can't lose access.
    if context.actor().user_name().is_none() {
        return chunks;
    }

    let context = context.clone();
    let (sender, guarded) = mpsc::channel(1);
    // When this task ends, it drops `chunks`, which stops the work.
    tokio::spawn(async move {
        while let Ok(permit) = sender.reserve().await {
            let Some(chunk) = chunks.recv().await else { return };
            if let Err(error) = context.ensure_still_authorized().await {
                permit.send(Err(io::Error::other(error.to_string())));
                return;
            }
            permit.send(chunk);
        }
    });
    guarded
}
