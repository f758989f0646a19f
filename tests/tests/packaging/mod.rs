//! The Debian package, the systemd service and the container image.

mod containers;
mod debian_package;
mod systemd_service;
