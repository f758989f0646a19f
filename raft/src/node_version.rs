//! What a node runs, and which feature levels it can read.

use registry::engine::feature_level;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeRelease {
    /// For users.
    pub version: String,
    /// The newest feature level that it can read.
    pub reads: u8,
}

impl Default for NodeRelease {
    /// This release.
    fn default() -> NodeRelease {
        NodeRelease { version: env!("CARGO_PKG_VERSION").to_owned(), reads: feature_level::readable() }
    }
}

impl NodeRelease {
    /// Why a node of this release can't take part at a feature level. `None` if it can.
    pub(crate) fn unsupported_reason(&self, level: u8) -> Option<String> {
        let NodeRelease { version, reads } = self;
        (level > *reads).then(|| {
            format!(
                "the cluster uses feature level {level}, but version {version} reads only up to level {reads}: run the \
                 version of the other nodes"
            )
        })
    }
}
