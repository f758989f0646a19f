//! `dev --signed`: Knot signs and validates the demonstration's zones, with the files of `zone config`.

use super::DevOptions;
use crate::fatal_error::FatalError;
use admin::Client;
use config::{command_hint::quote, paths};
use operations::zone::{
    AddProvider, GenerateServerConfig, ListProviders, ListZones, ProviderServer, ServerConfigFile,
    ServerRole, UpdateProvider, ZoneView,
};
use std::{
    env,
    fs::File,
    path::{Path, PathBuf},
    process::{Command, Stdio},
    time::Duration,
};

const PROVIDER: &str = "signer";
/// The ports of the signer and the validator.
const PORTS: [u16; 2] = [7054, 7055];
/// How often to look for the signed zones, and the pause between.
const ATTEMPTS: u32 = 120;
const PAUSE: Duration = Duration::from_millis(500);
/// Runs Knot until standard input is closed, which also happens if this process is killed.
const SUPERVISE: &str = "\"$0\" -c \"$1\" & read _; kill $!";

/// Finds Knot, whose directory is often not in a user's `PATH`.
fn find_knot() -> Option<PathBuf> {
    let path = env::var_os("PATH").unwrap_or_default();
    let dirs = env::split_paths(&path).chain(["/usr/sbin", "/usr/local/sbin"].map(PathBuf::from));
    dirs.map(|dir| dir.join("knotd")).find(|program| program.is_file())
}

/// Starts the servers for a registry that is ready. Returns the text for the terminal.
pub fn start(options: &DevOptions) -> String {
    let Some(knot) = find_knot() else {
        return "The zones are not signed, because Knot is not installed: apt install knot bind9-dnsutils"
            .into();
    };
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(failed);
    let started = runtime.and_then(|runtime| runtime.block_on(Box::pin(sign(options, &knot))));
    started.unwrap_or_else(|error| error.to_string())
}

fn failed(reason: impl std::fmt::Display) -> FatalError {
    FatalError::with_context("The zones are not signed", reason)
}

async fn sign(options: &DevOptions, knot: &Path) -> Result<String, FatalError> {
    let client = Client::socket(&paths::admin_socket(&options.data_dir, 1));
    let dir = std::path::absolute(options.data_dir.join("dns")).map_err(failed)?;
    let [signer, validator] = PORTS.map(|port| port.saturating_add(options.port_offset));

    let server = |port: u16, behind_signer| ProviderServer {
        address: format!("127.0.0.1:{port}"),
        behind_signer,
        public: false,
        extra_addresses: None,
    };
    let name = PROVIDER.to_owned();
    let servers = vec![server(signer, false), server(validator, true)];
    if client.call(&ListProviders {}).await.map_err(failed)?.iter().any(|provider| provider.name == PROVIDER)
    {
        client.call(&UpdateProvider { name, servers, zones: None }).await.map_err(failed)?;
    } else {
        client.call(&AddProvider { name, servers, key: None, zones: Vec::new() }).await.map_err(failed)?;
    }

    for _ in 0..ATTEMPTS {
        // a zone that lacks nothing is about to be published
        let zones = client.call(&ListZones {}).await.map_err(failed)?;
        if zones.iter().all(|zone| zone.serial.is_some() || zone.concern.is_some()) {
            break;
        }
        tokio::time::sleep(PAUSE).await;
    }

    let provider = Some(PROVIDER.to_owned());
    let directory = Some(dir.display().to_string());
    let request = GenerateServerConfig { provider, directory, ..GenerateServerConfig::default() };
    let configs = client.call(&request).await.map_err(failed)?;
    for file in configs.files.iter().filter(|file| file.role != ServerRole::Public) {
        spawn(knot, &dir, file).map_err(failed)?;
    }

    for _ in 0..ATTEMPTS {
        tokio::time::sleep(PAUSE).await;
        // this makes the node check its zones now
        client.call(&request).await.map_err(failed)?;
        let zones = client.call(&ListZones {}).await.map_err(failed)?;
        let published: Vec<_> = zones.iter().filter(|zone| zone.serial.is_some()).collect();
        let Some(anchors) = published.iter().copied().map(trust_anchor).collect::<Option<Vec<_>>>() else {
            continue;
        };

        let path = options.data_dir.join("dns/trust-anchors.conf");
        let zone = published.first().map_or("", |first| first.zone.as_str());
        durable::write(&path, format!("trust-anchors {{\n{}}};\n", anchors.concat())).map_err(failed)?;
        return Ok(format!(
            "Knot signs the zones. For a validated answer, and for the keys:\n  \
             delv @127.0.0.1 -p {validator} -a {} +root={zone} {zone} SOA\n  \
             namingo-admin --data-dir {} zone status",
            quote(&path),
            quote(&options.data_dir)
        ));
    }

    Err(failed(format!("Knot has not signed them in time; its logs are in {}", dir.display())))
}

/// The line for `delv`, once the signer and the validator have the zone.
fn trust_anchor(zone: &ZoneView) -> Option<String> {
    let signing = zone.dnssec.as_ref()?;
    let is_served = signing.problems.iter().all(|problem| !problem.kind.ends_with("_down"));
    let (numbers, digest) =
        signing.keys.iter().find(|key| key.signs_keys && is_served)?.ds.rsplit_once(' ')?;
    Some(format!("    {}. static-ds {numbers} \"{digest}\";\n", zone.zone))
}

fn spawn(knot: &Path, dir: &Path, file: &ServerConfigFile) -> std::io::Result<()> {
    let own = dir.join(&file.name);
    let config = dir.join(format!("{}.conf", file.name));
    durable::create_dir_all(&own)?;
    durable::write(&config, file.text.expose())?;
    #[allow(clippy::disallowed_methods, reason = "a log")]
    let log = File::create(dir.join(format!("{}.log", file.name)))?;
    let mut command = Command::new("sh");
    command.args(["-c", SUPERVISE]).arg(knot).arg(config);
    // the pipe stays open for as long as this process lives
    std::mem::forget(command.stdin(Stdio::piped()).stdout(log.try_clone()?).stderr(log).spawn()?);
    Ok(())
}
