//! The Debian package, the systemd service, the container image and the files of a release.

mod containers;
mod debian_package;
mod running_old_level;
mod systemd_service;
mod verified_release;
