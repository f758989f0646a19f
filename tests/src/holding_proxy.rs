//! A proxy in front of a node's port. A test decides when connections pass, and can cut a response in the middle.

use std::{
    io::{Read, Write},
    net::{Ipv4Addr, Shutdown, SocketAddr, TcpListener, TcpStream, UdpSocket},
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicUsize, Ordering},
    },
    thread::{self, sleep},
    time::{Duration, Instant},
};

/// How long a test waits for a response that it cuts, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(90);
/// How long a datagram may take to be answered.
const DATAGRAM_TIMEOUT: Duration = Duration::from_secs(1);

pub struct HoldingProxy {
    pub at: SocketAddr,
    state: Arc<State>,
}

struct State {
    node: SocketAddr,
    is_open: AtomicBool,
    /// How much of a response passes; the rest is lost.
    bytes_max: AtomicUsize,
    was_cut: AtomicBool,
}

impl HoldingProxy {
    /// Starts a closed proxy in front of a port. Datagrams always pass.
    ///
    /// # Panics
    /// No port is free.
    pub fn start(node: SocketAddr) -> HoldingProxy {
        let free = || {
            let tcp = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).ok()?;
            let udp = UdpSocket::bind(tcp.local_addr().ok()?).ok()?;
            Some((tcp, udp))
        };
        let (tcp, udp) = (0..100).find_map(|_| free()).expect("a port that is free for TCP and UDP");
        let at = tcp.local_addr().expect("an address");
        let state = Arc::new(State {
            node,
            is_open: AtomicBool::new(false),
            bytes_max: AtomicUsize::new(usize::MAX),
            was_cut: AtomicBool::new(false),
        });
        let (own, other) = (state.clone(), state.clone());
        thread::spawn(move || {
            for client in tcp.incoming().flatten() {
                let state = own.clone();
                thread::spawn(move || state.pass(&client));
            }
        });
        thread::spawn(move || other.relay_udp(&udp));
        HoldingProxy { at, state }
    }

    pub fn open(&self) {
        self.state.is_open.store(true, Ordering::Release);
    }

    /// Lets new connections wait until the proxy is open again.
    pub fn close(&self) {
        self.state.is_open.store(false, Ordering::Release);
    }

    /// Lets only the beginning of each response pass.
    pub fn cut_after(&self, bytes: usize) {
        self.state.bytes_max.store(bytes, Ordering::Release);
    }

    /// Waits until a response was cut.
    ///
    /// # Panics
    /// None was long enough.
    pub fn wait_cut(&self) {
        let until = Instant::now() + TIMEOUT;
        while !self.state.was_cut.load(Ordering::Acquire) {
            assert!(Instant::now() < until, "no answer was long enough to be cut");
            sleep(Duration::from_millis(5));
        }
    }
}

impl State {
    fn pass(&self, client: &TcpStream) {
        let until = Instant::now() + TIMEOUT;
        while !self.is_open.load(Ordering::Acquire) {
            if Instant::now() > until {
                return;
            }
            sleep(Duration::from_millis(5));
        }
        let Ok(node) = TcpStream::connect(self.node) else { return };
        thread::scope(|scope| {
            scope.spawn(|| {
                drop(std::io::copy(&mut &*client, &mut &node));
                drop(node.shutdown(Shutdown::Write));
            });
            self.pass_back(&node, client);
            drop(client.shutdown(Shutdown::Both));
        });
    }

    /// Passes a response on until it ends or is cut. A cut response stands still until the node ends.
    fn pass_back(&self, mut node: &TcpStream, mut client: &TcpStream) {
        let (mut bytes, mut passed) = ([0; 4096], 0);
        while let Ok(received @ 1..) = node.read(&mut bytes) {
            let left = self.bytes_max.load(Ordering::Acquire).saturating_sub(passed).min(received);
            passed += left;
            if left < received {
                self.was_cut.store(true, Ordering::Release);
            }
            if client.write_all(&bytes[..left]).is_err() {
                return;
            }
        }
    }

    fn relay_udp(&self, proxy: &UdpSocket) {
        let mut bytes = [0; 4096];
        while let Ok((length, client)) = proxy.recv_from(&mut bytes) {
            let ask = || -> std::io::Result<()> {
                let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?;
                socket.set_read_timeout(Some(DATAGRAM_TIMEOUT))?;
                socket.send_to(&bytes[..length], self.node)?;
                let mut response = [0; 4096];
                let length = socket.recv(&mut response)?;
                proxy.send_to(&response[..length], client).map(drop)
            };
            // what gets lost is asked again
            drop(ask());
        }
    }
}
