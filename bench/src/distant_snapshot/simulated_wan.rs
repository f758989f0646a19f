//! Regions of the world on one machine. Each is a network namespace whose only way out is a TUN device. This program
//! reads the packets of all devices, and delivers each one after the time that it would need.
//!
//! So everything between two regions takes as long as in reality: handshakes, the first packets of a connection, and
//! what is sent again after a loss.

use rustix::thread::{LinkNameSpaceType, move_into_link_name_space};
use std::{
    error::Error,
    fs::File,
    io,
    net::Ipv4Addr,
    os::fd::AsFd,
    path::Path,
    process::Command,
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU64, Ordering},
        mpsc,
    },
    thread::{self, sleep},
    time::{Duration, Instant},
};
use tokio::runtime;
use tun_rs::{DeviceBuilder, SyncDevice};

/// The name of the device in each region.
const DEVICE: &str = "world";
/// Packets on their way from one region to another. More are lost, as in a full router.
const IN_FLIGHT_MAX: usize = 10_000;
const PACKET_MAX: usize = 2048;

pub struct SimulatedWan {
    regions: Vec<Region>,
}

struct Region {
    namespace: String,
    /// Nothing arrives here, and nothing leaves.
    lost: Arc<AtomicBool>,
    received_bytes: Arc<AtomicU64>,
}

impl SimulatedWan {
    /// Makes `count` regions. `round_trip` is the time between two of them and back.
    ///
    /// # Errors
    /// This user may not make network namespaces and devices.
    pub fn open(count: usize, round_trip: Duration) -> Result<SimulatedWan, Box<dyn Error>> {
        let mut wan = SimulatedWan { regions: Vec::new() };
        let mut devices = Vec::new();
        for number in 0..count {
            let namespace = format!("bench-{}-{number}", std::process::id());
            ip(&["netns", "add", &namespace])?;
            wan.regions.push(Region {
                namespace: namespace.clone(),
                lost: Arc::default(),
                received_bytes: Arc::default(),
            });
            let device = wan.inside(number, || DeviceBuilder::new().name(DEVICE).build_sync())??;
            let address = format!("{}/16", wan.address(number));
            ip(&["-n", &namespace, "address", "add", &address, "dev", DEVICE])?;
            ip(&["-n", &namespace, "link", "set", DEVICE, "up"])?;
            ip(&["-n", &namespace, "link", "set", "lo", "up"])?;
            devices.push(Arc::new(device));
        }

        for from in 0..count {
            let links = (0..count).map(|to| {
                let lost = [from, to].map(|region| wan.regions[region].lost.clone());
                spawn_link(devices[to].clone(), round_trip / 2, lost, wan.regions[to].received_bytes.clone())
            });
            let device = devices[from].clone();
            let links = links.collect::<Vec<_>>();
            thread::spawn(move || route_packets(&device, &links));
        }

        Ok(wan)
    }

    pub fn address(&self, region: usize) -> Ipv4Addr {
        Ipv4Addr::new(10, 77, u8::try_from(region).unwrap_or(u8::MAX), 1)
    }

    /// A command that runs in a region.
    pub fn command(&self, region: usize, program: &Path) -> Command {
        let mut command = Command::new("ip");
        command.args(["netns", "exec", &self.regions[region].namespace]).arg(program);
        command
    }

    /// Does something on a thread in a region, and waits for it.
    ///
    /// # Errors
    /// The thread can't enter the region.
    fn inside<T: Send + 'static>(
        &self,
        region: usize,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> io::Result<T> {
        self.begin(region, work).join().unwrap_or_else(|_| Err(io::Error::other("a thread panicked")))
    }

    fn begin<T: Send + 'static>(
        &self,
        region: usize,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> thread::JoinHandle<io::Result<T>> {
        let namespace = format!("/run/netns/{}", self.regions[region].namespace);
        thread::spawn(move || {
            move_into_link_name_space(File::open(namespace)?.as_fd(), Some(LinkNameSpaceType::Network))?;
            Ok(work())
        })
    }

    /// Runs a client in a region. The caller waits for the result when it needs it.
    pub fn client<T, F>(&self, region: usize, work: impl FnOnce() -> F + Send + 'static) -> Client<T>
    where
        T: Send + 'static,
        F: Future<Output = io::Result<T>>,
    {
        Client(self.begin(region, move || {
            runtime::Builder::new_current_thread().enable_all().build()?.block_on(work())
        }))
    }

    /// The size of all packets that have reached a region from the others.
    pub fn received_bytes(&self, region: usize) -> u64 {
        self.regions[region].received_bytes.load(Ordering::Relaxed)
    }

    /// Cuts a region off from all others, or connects it again.
    pub fn lose(&self, region: usize, is_lost: bool) {
        self.regions[region].lost.store(is_lost, Ordering::Relaxed);
    }
}

impl Drop for SimulatedWan {
    fn drop(&mut self) {
        for region in &self.regions {
            if let Err(error) = ip(&["netns", "delete", &region.namespace]) {
                eprintln!("bench: {error}");
            }
        }
    }
}

/// A client that may still be at work.
pub struct Client<T>(thread::JoinHandle<io::Result<io::Result<T>>>);

impl<T> Client<T> {
    /// Waits for its result.
    ///
    /// # Errors
    /// Those of the client.
    pub fn result(self) -> io::Result<T> {
        self.0.join().unwrap_or_else(|_| Err(io::Error::other("a client panicked")))?
    }
}

fn ip(arguments: &[&str]) -> Result<(), Box<dyn Error>> {
    let output = Command::new("ip").args(arguments).output().map_err(|e| format!("ip (iproute2): {e}"))?;
    if output.status.success() {
        return Ok(());
    }
    let reason = String::from_utf8_lossy(&output.stderr);
    Err(format!("ip {}: {}; regions need root", arguments.join(" "), reason.trim()).into())
}

type Packet = (Instant, Vec<u8>);

/// Starts a way to a region. What is sent into it arrives after `delay`.
fn spawn_link(
    to: Arc<SyncDevice>,
    delay: Duration,
    lost: [Arc<AtomicBool>; 2],
    received_bytes: Arc<AtomicU64>,
) -> mpsc::SyncSender<Packet> {
    let (enter, packets) = mpsc::sync_channel::<Packet>(IN_FLIGHT_MAX);
    thread::spawn(move || {
        for (entered, packet) in packets {
            sleep((entered + delay).saturating_duration_since(Instant::now()));
            if !lost.iter().any(|region| region.load(Ordering::Relaxed)) {
                received_bytes.fetch_add(packet.len() as u64, Ordering::Relaxed);
                // a packet that is refused is lost, too
                let _ = to.send(&packet);
            }
        }
    });
    enter
}

/// Sends each packet of a region on its way.
fn route_packets(from: &SyncDevice, links: &[mpsc::SyncSender<Packet>]) {
    let mut bytes = [0; PACKET_MAX];
    while let Ok(length) = from.recv(&mut bytes) {
        let way = destination(&bytes[..length]).and_then(|region| links.get(region));
        let _ = way.map(|way| way.try_send((Instant::now(), bytes[..length].to_vec())));
    }
}

/// The region to which an IPv4 packet goes. `None` for others.
fn destination(packet: &[u8]) -> Option<usize> {
    match packet.get(16..20)? {
        [10, 77, region, 1] if packet[0] >> 4 == 4 => Some((*region).into()),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn packets_go_where_their_header_says() {
        let mut packet = [0; 40];
        packet[0] = 0x45;
        packet[16..20].copy_from_slice(&[10, 77, 3, 1]);
        assert_eq!(destination(&packet), Some(3));
        packet[0] = 0x60;
        assert_eq!(destination(&packet), None);
        assert_eq!(destination(&[0x45; 12]), None);
    }
}
