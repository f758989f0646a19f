//! `namingo-node join`

use super::check;
use crate::{
    fatal_error::{FatalError, NodeResult},
    process::stop_signal::{is_signalled, record_signals_in_background},
};
use clap::Args;
use config::{
    ClusterFile,
    bounded_read::read_text,
    command_hint::quote,
    environment,
    join::{JoinError, JoinToken, has_joined},
    service_start,
};
use std::{
    env,
    io::{self, Read, Write},
    os::unix::process::CommandExt,
    path::{Path, PathBuf},
    process::Command,
    thread,
    time::{Duration, Instant},
};

const SERVICE_UNIT: &str = "/usr/lib/systemd/system/namingo.service";
const TOKEN_BYTES_MAX: u64 = 4096;
/// How long `--run` waits for its token file. Containers start together, so the invitation may come later.
const TOKEN_FILE_TIMEOUT: Duration = Duration::from_secs(600);
const TOKEN_FILE_INTERVAL: Duration = Duration::from_millis(200);

#[derive(Args)]
pub struct JoinArgs {
    /// The token. Other users of this machine can see it here, but not in a file
    #[arg(required_unless_present = "token_file", conflicts_with = "token_file")]
    token: Option<String>,
    /// A file with the token, or - for standard input. Once the machine has joined, the file may be gone
    #[arg(long, value_name = "FILE")]
    token_file: Option<PathBuf>,
    /// Where to write the cluster's file [env: NAMINGO_CONFIG] [default: /etc/namingo/cluster.toml]
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// Then start the package's service, now and at each boot
    #[arg(long, conflicts_with_all = ["config", "run"])]
    start: bool,
    /// Then run the node in this process, as a container's entry point. Waits 10 minutes for a missing token file
    #[arg(long)]
    run: bool,
}

impl JoinArgs {
    pub fn run(self) -> NodeResult {
        let config = self.config.clone().unwrap_or_else(service_start::config_path);

        // A signal must end the wait for the token file, but the kernel drops one that a container's process 1 doesn't
        // handle. The signals are recorded as long as this guard lives.
        let will_wait = self.awaited_token_file().is_some();
        let _signals = if will_wait { Some(record_signals_in_background()?) } else { None };

        let joined = self.ensure_joined(&config)?;
        let Some(node) = joined else {
            // A signal has ended the wait.
            return Ok(());
        };

        // A join that has begun is finished despite a signal, because its token works only once. But no node starts.
        if is_signalled() {
            return Ok(());
        }

        ensure_usable(&config, node)?;

        if self.run {
            let program = env::current_exe().unwrap_or_else(|_| "namingo-node".into());
            let id = node.to_string();
            let error = Command::new(&program).args(["run", "--id", &id, "--config"]).arg(&config).exec();
            return Err(FatalError::with_context(program.display(), error));
        }

        if self.start {
            service_start::start().map_err(FatalError::new)?;
            print(&format!("Node {node} runs. `namingo-admin cluster status` shows when it has caught up."));
        } else if self.config.is_none() && is_packaged() {
            print(&format!("To start it:\n  {}", service_start::COMMAND));
        } else {
            print(&format!("To start it:\n  namingo-node run --config {} --id {node}", quote(&config)));
        }
        Ok(())
    }

    /// Returns the node's number, or `None` if a signal ended the wait for the token. A machine that has joined calls
    /// nobody and writes nothing.
    fn ensure_joined(&self, config: &Path) -> Result<Option<u64>, FatalError> {
        let file = ClusterFile::load(config).ok();
        let unchanged = |node: u64| {
            print(&format!("This machine has joined already, as node {node}. Nothing was changed."));
            Ok(Some(node))
        };

        if self.lacks_token_file()
            && let Some(file) = &file
            && let Some(node) = file.local_node().ok().filter(|id| file.is_in_use(*id))
        {
            return unchanged(node);
        }

        self.wait_for_token_file();
        if is_signalled() {
            return Ok(None);
        }

        let token = self.read_token()?;
        if file.as_ref().is_some_and(|file| has_joined(file, &token)) {
            return unchanged(token.node);
        }
        self.join(&token, config)?;
        Ok(Some(token.node))
    }

    fn join(&self, token: &JoinToken, config: &Path) -> NodeResult {
        let node = token.node;

        // A machine that starts the node at once must not have another node of this cluster.
        let is_only_node = self.start || self.run;
        let joined = config::join::join(token, config, is_only_node).map_err(|error| match error {
            JoinError::UnknownToken | JoinError::Expired | JoinError::Unreachable { .. } => FatalError::new(format!(
                "{error}. If this machine was node {node} and has lost its data, it needs a new number: run \
                 `cluster replace-node {node}` before the invitation"
            )),
            other => FatalError::new(other),
        })?;

        let mut text =
            format!("This machine is node {node} ({}) of {}. Its files:", token.role, joined.file.name);
        text.extend(joined.written.iter().map(|path| format!("\n  {}", path.display())));
        if let Some(memory_mib) =
            joined.file.nodes.get(&node).and_then(|section| section.placement.memory_mib)
        {
            text += &format!(
                "\nIts section has memory_mib = {memory_mib}. Keep that key when you replace the file."
            );
        }
        if let Some(dir) = &joined.unshared_backups {
            text += &format!(
                "\nWarning: {} has no backups of this cluster, so it doesn't seem to be shared. Mount the other \
                 voters' directory there, or a restore will lack what this node saves while it leads.",
                dir.display()
            );
        }
        print(&text);
        Ok(())
    }

    fn lacks_token_file(&self) -> bool {
        self.token_file.as_ref().is_some_and(|path| path != Path::new("-") && !path.exists())
    }

    fn awaited_token_file(&self) -> Option<&Path> {
        self.token_file.as_deref().filter(|_| self.run && self.lacks_token_file())
    }

    fn wait_for_token_file(&self) {
        let Some(path) = self.awaited_token_file() else { return };
        print(&format!("Waiting for {}.", path.display()));
        let until = Instant::now() + TOKEN_FILE_TIMEOUT;
        while self.lacks_token_file() && !is_signalled() && Instant::now() < until {
            thread::sleep(TOKEN_FILE_INTERVAL);
        }
    }

    fn read_token(&self) -> Result<JoinToken, FatalError> {
        let Some(path) = &self.token_file else {
            return self.token.as_deref().unwrap_or_default().parse::<JoinToken>().map_err(FatalError::new);
        };
        let text = if path == Path::new("-") {
            io::read_to_string(io::stdin().take(TOKEN_BYTES_MAX))
        } else {
            read_text(path)
        };
        let text = text.map_err(|error| FatalError::with_context(path.display(), error))?;
        text.parse::<JoinToken>().map_err(|error| FatalError::with_context(path.display(), error))
    }
}

/// A repeated command checks again, until the node has run. After that, a container must restart it in any case: a start
/// repairs some damage, and goes on despite some problems.
fn ensure_usable(config: &Path, node: u64) -> NodeResult {
    let file = ClusterFile::load(config)?;
    if check::has_run(&file, node) {
        return Ok(());
    }

    let problems = check::problems(&file, node);
    if problems.is_empty() {
        return Ok(());
    }
    let list = check::list(&problems);
    Err(FatalError::new(format!(
        "node {node} has joined, but can't start yet; fix this, and repeat the command:{list}"
    )))
}

/// Whether the package's service is here, and reads the file that `join` writes by default.
fn is_packaged() -> bool {
    environment::path(environment::CONFIG).is_none() && environment::installed(SERVICE_UNIT).exists()
}

/// The node has joined, even if nobody reads this.
fn print(text: &str) {
    let _ = writeln!(io::stdout(), "{text}");
}
