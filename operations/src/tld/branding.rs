//! The registry's name, colour and logo.

use crate::{ApiError, Context, Query, Workflow, operation::Prepared};
use base64::{Engine, engine::general_purpose::STANDARD};
use clap::Args;
use registry::{
    Command,
    tld::branding::{Branding, BrandingSet, Logo},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Shows the registry's name, colour and logo.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowBranding {}

impl Query for ShowBranding {
    async fn run(self, context: &Context) -> Result<BrandingView, ApiError> {
        Ok(Branding::load(&context.view().await?)?.into())
    }
}

/// Sets the registry's name, colour and logo. Absent fields stay as they are.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct UpdateBranding {
    /// The registry's name, at most 60 characters
    #[arg(long)]
    pub name: Option<String>,
    /// The colour of links and buttons, as #1d4fa8. White text must be readable on it
    #[arg(long, value_name = "#RRGGBB")]
    pub color: Option<String>,
    /// An SVG, PNG, JPEG or WebP image of at most 64 KiB, in Base64
    #[arg(skip)]
    pub logo: Option<String>,
    /// Return to the defaults for all that is not given
    #[arg(long)]
    pub reset: bool,
}

impl Workflow for UpdateBranding {
    async fn execute(self, context: &Context) -> Result<BrandingView, ApiError> {
        let view = context.view().await?;
        let old = if self.reset { Branding::default() } else { Branding::load(&view)? };
        let logo = self.logo.map(|text| {
            let logo = STANDARD.decode(text).ok().and_then(Logo::from_bytes);
            logo.ok_or_else(|| {
                ApiError::bad_request("logo_invalid", "the logo is not an SVG, PNG, JPEG or WebP image")
            })
        });
        let color =
            self.color.map(|color| format!("#{}", color.trim_start_matches('#').to_ascii_lowercase()));
        let branding = Branding {
            name: self.name.map(|name| name.trim().to_owned()).or(old.name),
            color: color.or(old.color),
            logo: logo.transpose()?.or(old.logo),
        };
        let command = Command::BrandingSet(Box::new(BrandingSet { branding: branding.clone() }));
        let prepared = Prepared::based_on(&view, command)?;
        drop(view);

        let unchanged = context.submit(prepared).await?.unchanged;
        Ok(BrandingView { unchanged, ..branding.into() })
    }
}

/// How the control panel and the look-up page present the registry. An absent value has its default.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BrandingView {
    /// The registry's name.
    pub name: Option<String>,
    /// The colour of links and buttons.
    pub color: Option<String>,
    /// The media type of the logo.
    pub logo_type: Option<String>,
    /// In the reply to a change: nothing was written, because it was so already.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unchanged: bool,
}

impl From<Branding> for BrandingView {
    fn from(Branding { name, color, logo }: Branding) -> BrandingView {
        BrandingView { name, color, logo_type: logo.map(|logo| logo.media_type), unchanged: false }
    }
}
