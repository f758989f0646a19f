//! Gives each machine the name `node-N.test` with an A and an AAAA record, and two resolvers on its own loopback.

use super::VOTERS;
use std::{
    fs, io,
    net::{IpAddr, UdpSocket},
    path::PathBuf,
    sync::{
        Arc, Weak,
        atomic::{AtomicBool, Ordering},
    },
    thread,
    time::Duration,
};
use tests::wan::SimulatedWan;

const RESOLVERS: [&str; 2] = ["127.0.0.2", "127.0.0.3"];
const HEADER_BYTES: usize = 12;

/// The resolvers end when this is dropped.
pub struct HostNames {
    zone: Arc<Zone>,
    /// `ip netns exec` mounts their files over those in `/etc`.
    folders: Vec<PathBuf>,
}

struct Zone {
    addresses: Vec<(u64, IpAddr)>,
    is_first_silent: AtomicBool,
}

impl HostNames {
    /// # Errors
    /// `/etc/netns` can't be written.
    pub fn serve(wan: &SimulatedWan) -> io::Result<HostNames> {
        let addresses =
            |machine| [(machine, wan.at(machine, 0).ip()), (machine, wan.add_ipv6(machine).into())];
        let addresses = VOTERS.into_iter().flat_map(addresses).collect();
        let zone = Arc::new(Zone { addresses, is_first_silent: AtomicBool::new(false) });
        let mut names = HostNames { zone, folders: Vec::new() };

        for machine in VOTERS {
            let folder = PathBuf::from("/etc/netns").join(wan.namespace(machine));
            fs::create_dir_all(&folder)?;
            names.folders.push(folder.clone());
            fs::write(folder.join("resolv.conf"), RESOLVERS.map(|ip| format!("nameserver {ip}\n")).concat())?;

            for ip in RESOLVERS {
                let socket = wan.inside(machine, || UdpSocket::bind((ip, 53)))?;
                socket.set_read_timeout(Some(Duration::from_secs(1)))?;
                let zone = Arc::downgrade(&names.zone);
                thread::spawn(move || resolve(&socket, &zone, ip == RESOLVERS[0]));
            }
        }
        Ok(names)
    }

    /// Its port stays open, since a refusal would make the client ask the second one at once.
    pub fn silence_first_resolver(&self) {
        self.zone.is_first_silent.store(true, Ordering::Relaxed);
    }
}

impl Drop for HostNames {
    fn drop(&mut self) {
        self.folders.iter().for_each(|folder| drop(fs::remove_dir_all(folder)));
    }
}

fn resolve(socket: &UdpSocket, zone: &Weak<Zone>, is_first: bool) {
    let mut query = [0; 512];
    while let Some(zone) = zone.upgrade() {
        let Ok((length, client)) = socket.recv_from(&mut query) else { continue };
        let is_silent = is_first && zone.is_first_silent.load(Ordering::Relaxed);
        if !is_silent && let Some(response) = zone.respond(&query[..length]) {
            drop(socket.send_to(&response, client));
        }
    }
}

impl Zone {
    /// RFC 1035, section 4.1. Other names and types get an empty answer.
    fn respond(&self, query: &[u8]) -> Option<Vec<u8>> {
        let name_bytes = query.get(HEADER_BYTES..)?.iter().position(|byte| *byte == 0)? + 1;
        let question = query.get(HEADER_BYTES..HEADER_BYTES + name_bytes + 4)?;
        let record = self.addresses.iter().find_map(|(machine, ip)| {
            let (kind, data) = match ip {
                IpAddr::V4(ip) => (1, ip.octets().to_vec()),
                IpAddr::V6(ip) => (28, ip.octets().to_vec()),
            };
            let key = [format!("\x06node-{machine}\x04test\0").as_bytes(), &[0, kind, 0, 1]].concat();
            // The TTL is 0.
            (key == question).then(|| [key, vec![0, 0, 0, 0, 0, data.len() as u8], data].concat())
        });

        let header = [query[0], query[1], 0x81, 0x80, 0, 1, 0, record.is_some().into(), 0, 0, 0, 0];
        Some([&header[..], question, &record.unwrap_or_default()].concat())
    }
}
