//! Finds a state that differs from the cluster's, and replaces it: from a peer, from the log, or as a new cluster.
//!
//! It may not start an election or change the members of a running cluster. A state is replaced before consensus starts.

pub(crate) mod digest_check;
pub(crate) mod digest_offset;
pub(crate) mod download;
pub(crate) mod rebuild;
pub(crate) mod recovery;
pub(crate) mod source;
