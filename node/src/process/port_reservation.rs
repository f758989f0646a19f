//! Keeps a node's ports while it doesn't listen on them, as when it stops, or waits for its next start.
//!
//! Linux may give any port from 32768 on to an outgoing connection, and the node could then not start again. It skips a
//! port to which a socket is bound. If that socket doesn't listen, clients are refused as if there were none.

use config::ClusterFile;
use std::{io, net::SocketAddr};
use tokio::net::TcpSocket;

/// The ports are reserved until this is dropped.
#[derive(Default)]
pub struct PortReservation {
    _sockets: Vec<TcpSocket>,
}

impl PortReservation {
    /// Needs no runtime.
    pub fn of_node(file: &ClusterFile, id: u64) -> PortReservation {
        let Some(section) = file.nodes.get(&id) else { return PortReservation::default() };
        PortReservation::new(section.listeners().map(|(_, address)| section.listen_address(&address)))
    }

    fn new(addresses: impl Iterator<Item = SocketAddr>) -> PortReservation {
        // Other systems would not let the listener have the same address.
        if !cfg!(target_os = "linux") {
            return PortReservation::default();
        }
        // Ignore errors: the listener meets them again, and reports them.
        PortReservation { _sockets: addresses.flat_map(reserve).collect() }
    }
}

fn reserve(address: SocketAddr) -> io::Result<TcpSocket> {
    let socket = if address.is_ipv4() { TcpSocket::new_v4()? } else { TcpSocket::new_v6()? };
    socket.set_reuseaddr(true)?;
    socket.bind(address)?;
    Ok(socket)
}

#[cfg(test)]
#[cfg(target_os = "linux")]
mod tests {
    use super::*;
    use std::net::{TcpListener, TcpStream};

    #[test]
    fn a_reserved_port_refuses_clients_and_goes_only_to_a_listener() {
        let first = reserve(SocketAddr::from(([127, 0, 0, 1], 0))).unwrap();
        let address = first.local_addr().unwrap();
        let _reservation = PortReservation::new([address].into_iter());
        drop(first);

        let outgoing = TcpSocket::new_v4().unwrap();
        assert_eq!(outgoing.bind(address).unwrap_err().kind(), io::ErrorKind::AddrInUse);
        assert_eq!(TcpStream::connect(address).unwrap_err().kind(), io::ErrorKind::ConnectionRefused);

        let _listener = TcpListener::bind(address).unwrap();
        TcpStream::connect(address).unwrap();
    }
}
