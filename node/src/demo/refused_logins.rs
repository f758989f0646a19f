//! The smallest registrar can't log in: its client has an old password.

use super::{Seeder, setup::REGISTRARS};
use crate::{jobs::JobError, registry_clock};
use command_log::{CommandLog, CommandRecord};
use registry::{MINUTE_MS, registrar};

pub fn append(seeder: &Seeder<'_>, log: &CommandLog) -> Result<(), JobError> {
    let (handle, _) = REGISTRARS[REGISTRARS.len() - 1];
    let Some((id, _)) = registrar::by_handle(&seeder.view(), handle)? else { return Ok(()) };
    for minutes_ago in [3, 2, 1] {
        log.append_refused_login(CommandRecord {
            at: registry_clock::now().0 - minutes_ago * MINUTE_MS,
            node: seeder.jobs.cluster.id(),
            svtrid: seeder.jobs.svtrids.next().to_string(),
            registrar: id.0,
            verb: "login".into(),
            object: handle.into(),
            code: 2200,
            refusal: "login_wrong_password".into(),
            reason: "unknown clID, wrong password or wrong client certificate".into(),
            address: "203.0.113.25".into(),
            ..CommandRecord::default()
        });
    }
    Ok(())
}
