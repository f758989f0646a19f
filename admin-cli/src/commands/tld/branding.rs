//! `namingo-admin branding …`

use crate::{
    input,
    output::result::{CliError, CommandOutput},
    target_node::TargetNode,
};
use base64::{Engine, engine::general_purpose::STANDARD};
use clap::Subcommand;
use operations::tld::{ShowBranding, UpdateBranding};
use registry::tld::branding::LOGO_BYTES_MAX;
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub enum BrandingCommand {
    /// Show the registry's name, colour and logo.
    #[command(after_long_help = "Example:\n  namingo-admin branding show")]
    Show,
    /// Set the registry's name, colour or logo. Every node shows them at once.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin branding set --name \"Example NIC\" --color 0b6b4f --logo logo.svg\n  \
        namingo-admin branding set --reset")]
    Set {
        #[command(flatten)]
        request: UpdateBranding,
        /// An SVG, PNG, JPEG or WebP image of at most 64 KiB
        #[arg(long = "logo", value_name = "FILE")]
        logo_file: Option<PathBuf>,
    },
}

impl BrandingCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let branding = match self {
            BrandingCommand::Show => target.client()?.call(&ShowBranding {}).await?,
            BrandingCommand::Set { request, logo_file } => {
                let bytes =
                    logo_file.map(|file| input::read_bytes(&file, LOGO_BYTES_MAX as u64)).transpose()?;
                let logo = bytes.map(|bytes| STANDARD.encode(bytes));
                target.client()?.call(&UpdateBranding { logo, ..request }).await?
            }
        };
        let [name, color, logo] = [&branding.name, &branding.color, &branding.logo_type]
            .map(|value| value.as_deref().unwrap_or("default"));
        let text = format!("name:   {name}\ncolour: {color}\nlogo:   {logo}");
        Ok(CommandOutput::new(&branding, text)?.or_unchanged(branding.unchanged))
    }
}
