//! Records which API tokens were used at this node. A report that fails is repeated after the token's next use.

use super::{JobError, Jobs};
use job::JobSpec;
use net::Shutdown;
use operations::shared_services::Services;
use registry::{Actor, Command, auth::api_token::ApiTokensUsed};
use std::{sync::Arc, time::Duration};

const EVERY: Duration = Duration::from_mins(1);

impl Jobs {
    /// Runs until the shutdown is requested.
    pub async fn record_token_use(self, services: Arc<Services>, mut shutdown: Shutdown) {
        let every = self.job_registry.scale("api-token-use", EVERY);
        let mut job = self.job_registry.register("api-token-use", JobSpec { every, ..JobSpec::DEFAULT });
        let work = async {
            loop {
                job.wait().await;
                job.run(self.report_token_use(&services)).await;
            }
        };
        tokio::select! {
            () = work => {}
            () = shutdown.requested() => {}
        }
    }

    async fn report_token_use(&self, services: &Services) -> Result<(), JobError> {
        let tokens = services.take_used_tokens();
        if !tokens.is_empty() {
            self.submit(Command::ApiTokensUsed(ApiTokensUsed { tokens }), Actor::System).await?;
        }
        Ok(())
    }
}
