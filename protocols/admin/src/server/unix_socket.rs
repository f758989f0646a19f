//! The Unix socket of the administration endpoint. The system identifies the calling user.
//!
//! Everybody who can enter the node's directory may connect. The directory has mode 0700 unless its owner changes that.

use super::{
    authenticate_caller::Caller,
    listener::{Authenticate, Listener, SocketError},
};
use crate::SOCKET_PATH_MAX;
use nix::unistd::{Uid, User, geteuid};
use std::{
    fs, io,
    net::IpAddr,
    os::unix::fs::{FileTypeExt, PermissionsExt},
    path::{Path, PathBuf},
};
use tokio::net::{UnixListener, UnixStream};

/// The socket in the node's directory. Dropping the value deletes the file.
#[derive(Debug)]
pub struct UnixSocket {
    listener: UnixListener,
    path: PathBuf,
}

impl UnixSocket {
    /// Binds the socket. One that a dead process left behind is replaced. Needs a tokio runtime.
    ///
    /// # Errors
    /// The path is too long for a socket, another process uses it, or the file system reports an error.
    pub fn bind(path: &Path) -> Result<UnixSocket, SocketError> {
        let bytes = path.as_os_str().len();
        if bytes > SOCKET_PATH_MAX {
            return Err(SocketError::PathTooLong { path: path.to_owned(), bytes });
        }
        remove_stale_socket(path)?;
        let failed = |cause| SocketError::Io { location: path.display().to_string(), cause };
        let listener = UnixListener::bind(path).map_err(failed)?;
        fs::set_permissions(path, fs::Permissions::from_mode(0o666)).map_err(failed)?;
        Ok(UnixSocket { listener, path: path.to_owned() })
    }
}

fn remove_stale_socket(path: &Path) -> Result<(), SocketError> {
    let failed = |cause| SocketError::Io { location: path.display().to_string(), cause };
    let Ok(found) = fs::symlink_metadata(path) else { return Ok(()) };
    if !found.file_type().is_socket() {
        return Err(failed(io::Error::new(
            io::ErrorKind::AlreadyExists,
            "a file that is not a socket is there",
        )));
    }
    if std::os::unix::net::UnixStream::connect(path).is_ok() {
        return Err(SocketError::InUse { location: path.display().to_string() });
    }
    fs::remove_file(path).map_err(failed)
}

impl Drop for UnixSocket {
    fn drop(&mut self) {
        // The next start replaces a file that is left behind.
        let _ = fs::remove_file(&self.path);
    }
}

impl Listener for UnixSocket {
    type Raw = UnixStream;
    type Stream = UnixStream;
    type Authenticator = PeerCredentials;

    async fn accept(&self) -> io::Result<(UnixStream, Option<IpAddr>)> {
        self.listener.accept().await.map(|(stream, _)| (stream, None))
    }

    fn authenticator(&self) -> PeerCredentials {
        PeerCredentials
    }

    fn location(&self) -> String {
        self.path.display().to_string()
    }
}

/// Asks the system which user is calling.
pub(super) struct PeerCredentials;

impl Authenticate<UnixStream, UnixStream> for PeerCredentials {
    async fn authenticate(self, stream: UnixStream) -> io::Result<(UnixStream, Caller)> {
        let user = Uid::from_raw(stream.peer_cred()?.uid());
        if user.is_root() || user == geteuid() {
            return Ok((stream, Caller::Owner));
        }
        // Looking up a user may need the network, and may outlast the connection's deadline.
        let lookups = path_permits::PathPermits::of("/etc/passwd".as_ref());
        let found = lookups.run(move || User::from_uid(user)).await??;
        let name = found.map_or_else(|| user.to_string(), |found| found.name);
        Ok((stream, Caller::UnixUser(name.into())))
    }
}
