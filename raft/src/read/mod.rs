//! Linearizable reads: the leader confirms its read index, and a reader waits until its node has applied that far.
//!
//! It may not know what is read, or how entries reach a node.

mod index;
pub(crate) mod queue;
