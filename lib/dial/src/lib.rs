//! The one way to look up a host name and to connect to it. It outlasts a dead resolver, and an address that doesn't
//! answer delays the next one only briefly.
//!
//! An address is given as `HOST:PORT`. If the host is an IP address, nothing is looked up.
//!
//! Not here: TLS, and HTTP, whose library opens its own sockets (`http-client`).

mod blocking;
mod destination;
mod error;
mod lookup;
mod race;

pub use destination::Destination;
pub use error::{ConnectError, LookupError};
pub use lookup::{LOOKUP_TIMEOUT, Lookup, Resolver, look_up};
pub use race::{Race, connect};
