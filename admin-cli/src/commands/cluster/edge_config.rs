//! `namingo-admin cluster edge-config`

use crate::{
    output::result::{CliError, CommandOutput},
    target_node::{CONFIG_HELP, TargetNode},
};
use clap::Args;
use config::{ClusterFile, ConfigError};
use serde::Serialize;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub struct EdgeConfigArgs {
    /// The edge
    #[arg(value_name = "N")]
    id: u64,
    #[arg(long, value_name = "FILE", help = CONFIG_HELP)]
    config: Option<PathBuf>,
}

/// The edge's file, as JSON.
#[derive(Serialize)]
struct EdgeConfigReport<'a> {
    id: u64,
    text: &'a str,
}

impl EdgeConfigArgs {
    pub fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let text = self.text(target).map_err(|error| CliError::Failed(error.to_string()))?;
        CommandOutput::data(&EdgeConfigReport { id: self.id, text: &text }, text.as_str())
    }

    fn text(&self, target: &TargetNode) -> Result<String, ConfigError> {
        let file = ClusterFile::load(&target.cluster_file(self.config.as_deref()))?;
        // With only its part, the edge can no longer tell that it shares a key with another node.
        file.ensure_edge_certificate(self.id)?;
        file.edge_text(self.id)
    }
}
