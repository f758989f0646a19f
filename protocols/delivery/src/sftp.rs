//! SFTP through OpenSSH's client, as a child process. It reads no configuration, no agent and no known hosts of the
//! machine, accepts only the pinned host keys, and has a deadline.

use std::{
    collections::BTreeMap,
    fs,
    io::{self, Write},
    path::{Path, PathBuf},
    process::Stdio,
    time::Duration,
};
use tokio::{
    io::{AsyncRead, AsyncReadExt},
    process::Command,
};

/// How long a session may take, besides its uploads.
const SESSION_TIMEOUT: Duration = Duration::from_secs(120);
/// The slowest upload that is waited for.
const BYTES_PER_S_MIN: u64 = 100_000;
/// The longest listing of a directory, and the longest error text.
const OUTPUT_BYTES_MAX: u64 = 16 << 20;

/// The names of files in the work folder. They are relative, because ssh expands `%` and splits at spaces in paths.
const IDENTITY: &str = "identity";
const KNOWN_HOSTS: &str = "known_hosts";
const BATCH: &str = "batch";

const OPTIONS: [&str; 14] = [
    "BatchMode=yes",
    "StrictHostKeyChecking=yes",
    "UserKnownHostsFile=known_hosts",
    "GlobalKnownHostsFile=/dev/null",
    "HostKeyAlias=destination",
    "CheckHostIP=no",
    "UpdateHostKeys=no",
    "IdentitiesOnly=yes",
    "IdentityAgent=none",
    "PreferredAuthentications=publickey",
    "ConnectTimeout=30",
    "ServerAliveInterval=15",
    "ServerAliveCountMax=4",
    // A failed negotiation is logged only from this level on.
    "LogLevel=INFO",
];

#[derive(Debug, thiserror::Error)]
pub enum SftpError {
    #[error("the program sftp can't be started ({0}): install OpenSSH's client on every voter")]
    Start(io::Error),
    #[error(
        "the server's host key is not the pinned one, so nothing was sent; confirm the new key with the server's operator, \
         then set it as in `namingo-admin duty set escrow --help`"
    )]
    HostKey,
    #[error("sftp to {target}: {output}")]
    Failed { target: String, output: String },
    #[error(
        "{host} and OpenSSH's client have no algorithm in common: {offer}. Ask the server's operator to enable a current one"
    )]
    Negotiation { host: String, offer: String },
    #[error("sftp did not finish within {} s", .0.as_secs())]
    Timeout(Duration),
    #[error("{0:?} can't be used in an SFTP command")]
    Name(String),
    #[error("the server does not have all of {0} after the upload")]
    Incomplete(String),
    #[error("the work folder for sftp: {0}")]
    Io(#[from] io::Error),
}

/// A directory on a server.
pub struct SftpDirectory<'a> {
    pub host: &'a str,
    pub port: u16,
    pub user: &'a str,
    pub directory: &'a str,
    /// Each as `TYPE BASE64`.
    pub host_keys: &'a [String],
    /// The private SSH key, as in its file.
    pub identity: &'a str,
    /// A private folder. It has the files to upload, and the SSH key while a session runs.
    pub work_folder: &'a Path,
}

/// The sizes of a directory's files, by name.
pub type Listing = BTreeMap<String, u64>;

/// A file to upload.
#[derive(Debug)]
pub struct Upload<'a> {
    pub local: &'a str,
    pub remote: String,
    pub bytes: u64,
}

impl SftpDirectory<'_> {
    /// # Errors
    /// As for all methods: why the session failed.
    pub async fn list(&self) -> Result<Listing, SftpError> {
        let output = self.run(&["ls -ln".to_owned()], 0).await?;
        Ok(parse_listing(&output))
    }

    /// Removes `obsolete` if it can, uploads the files, and checks their sizes.
    ///
    /// # Errors
    /// Why the session failed.
    pub async fn upload(&self, obsolete: &[&str], files: &[Upload<'_>]) -> Result<(), SftpError> {
        let mut commands: Vec<String> =
            obsolete.iter().filter_map(|name| quote(name).ok()).map(|name| format!("-rm {name}")).collect();
        for file in files {
            commands.push(format!("put -f {} {}", quote(file.local)?, quote(&file.remote)?));
        }
        commands.push("ls -ln".to_owned());
        let listing = parse_listing(&self.run(&commands, files.iter().map(|file| file.bytes).sum()).await?);
        match files.iter().find(|file| listing.get(&file.remote) != Some(&file.bytes)) {
            Some(file) => Err(SftpError::Incomplete(file.remote.clone())),
            None => Ok(()),
        }
    }

    /// Renames files in order, and stops at the first failure.
    ///
    /// # Errors
    /// Why the session failed.
    pub async fn rename(&self, names: &[(String, &str)]) -> Result<(), SftpError> {
        let command = |(old, new): &(String, &str)| Ok(format!("rename {} {}", quote(old)?, quote(new)?));
        let commands = names.iter().map(command).collect::<Result<Vec<_>, SftpError>>()?;
        self.run(&commands, 0).await.map(drop)
    }

    async fn run(&self, commands: &[String], upload_bytes: u64) -> Result<String, SftpError> {
        let known_hosts: String = self.host_keys.iter().map(|key| format!("destination {key}\n")).collect();
        let batch = format!("cd {}\n{}\n", quote(self.directory)?, commands.join("\n"));
        let _files = [(IDENTITY, self.identity), (KNOWN_HOSTS, &known_hosts), (BATCH, &batch)]
            .into_iter()
            .map(|(name, text)| PrivateFile::create(self.work_folder.join(name), text))
            .collect::<io::Result<Vec<_>>>()?;

        // Without brackets, sftp would read a colon of an IPv6 address as the start of a path.
        let host = if self.host.contains(':') { format!("[{}]", self.host) } else { self.host.to_owned() };

        // An empty configuration and environment keep this machine's SSH settings and agent out of the session.
        let mut child = Command::new("sftp")
            .args(["-F", "/dev/null", "-b", BATCH, "-i", IDENTITY, "-P", &self.port.to_string()])
            .args(OPTIONS.iter().flat_map(|option| ["-o", *option]))
            .args(["-o", &format!("User={}", self.user), "--", &host])
            .env_clear()
            .envs(std::env::var_os("PATH").map(|path| ("PATH", path)))
            .current_dir(self.work_folder)
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .kill_on_drop(true)
            .spawn()
            .map_err(SftpError::Start)?;

        // Both pipes are read while waiting, because a full pipe would block the child.
        let stdout = read_limited(child.stdout.take());
        let stderr = read_limited(child.stderr.take());
        let limit = SESSION_TIMEOUT + Duration::from_secs(upload_bytes / BYTES_PER_S_MIN);
        let ended =
            tokio::time::timeout(limit, async { tokio::try_join!(stdout, stderr, child.wait()) }).await;
        let (output, errors, status) = ended.map_err(|_| SftpError::Timeout(limit))??;

        if status.success() {
            return Ok(output);
        }
        if errors.contains("Host key verification failed") {
            return Err(SftpError::HostKey);
        }
        let negotiation =
            errors.lines().find_map(|line| line.strip_prefix("Unable to negotiate")?.split_once(": "));
        if let Some((_, offer)) = negotiation {
            return Err(SftpError::Negotiation { host, offer: offer.trim().chars().take(300).collect() });
        }

        // The server's banner comes first, and the reason last.
        let errors = errors.trim();
        let end = &errors[errors.ceil_char_boundary(errors.len().saturating_sub(300))..];
        Err(SftpError::Failed {
            target: format!("{host}, directory {}", self.directory),
            output: if end.is_empty() { status.to_string() } else { end.to_owned() },
        })
    }
}

async fn read_limited(pipe: Option<impl AsyncRead + Unpin>) -> io::Result<String> {
    let mut bytes = Vec::new();
    if let Some(pipe) = pipe
        && pipe.take(OUTPUT_BYTES_MAX + 1).read_to_end(&mut bytes).await? as u64 > OUTPUT_BYTES_MAX
    {
        return Err(io::Error::other("the server's directory has too many files"));
    }
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

/// A name as an argument of a batch command. Only characters that mean nothing to sftp are accepted.
fn quote(name: &str) -> Result<String, SftpError> {
    let is_plain =
        !name.starts_with('-') && name.chars().all(|c| c.is_ascii_alphanumeric() || "-._/ ".contains(c));
    if is_plain { Ok(format!("\"{name}\"")) } else { Err(SftpError::Name(name.to_owned())) }
}

/// Reads lines such as `-rw-------    ? 1001     1001         4711 Mar  7 00:01 NAME`.
fn parse_listing(output: &str) -> Listing {
    let file = |line: &str| match line.split_whitespace().collect::<Vec<_>>()[..] {
        [mode, _, _, _, size, _, _, _, name] if mode.starts_with('-') => {
            Some((name.trim_start_matches("./").to_owned(), size.parse().ok()?))
        }
        _ => None,
    };
    output.lines().filter_map(file).collect()
}

/// A file that only its owner can read, until it is dropped. It is not synced, because it need not survive a crash.
struct PrivateFile(PathBuf);

impl PrivateFile {
    fn create(path: PathBuf, text: &str) -> io::Result<PrivateFile> {
        let mut file = durable::FileWriter::create(&path, durable::PRIVATE_MODE)?;
        let private = PrivateFile(path);
        file.write_all(text.as_bytes())?;
        Ok(private)
    }
}

impl Drop for PrivateFile {
    fn drop(&mut self) {
        // its folder is removed later
        let _ = fs::remove_file(&self.0);
    }
}
