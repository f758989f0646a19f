//! The faults, and the loads that must not be taken for one.

use super::{Settings, VOTERS, slow_disk::SlowDisk, voters::Voters};
use clap::ValueEnum;
use std::{
    error::Error,
    fs, hint,
    thread::{self, sleep},
    time::{Duration, Instant},
};
use tests::wan::{Link, Packets, RAFT};

/// Longer than TCP keeps a peer's connection, so that all must be opened again.
const INTERRUPTION: Duration = Duration::from_secs(8);
const BUSY_THREADS_PER_CORE: usize = 4;

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Case {
    /// All disks are slow, and the leader is told to hand over
    SlowHandover,
    /// All disks are slow, and the leader is killed
    SlowKill,
    /// The disk of node 3 is slow, and the leader is killed
    SlowFollower,
    /// The leader's packets above 1,400 bytes are lost, and it gets a write of 2.5 kB
    LostPackets,
    /// The voters have host names, IPv6 fails, and the network is interrupted for 8 s
    BrokenIpv6,
    /// The same, but the first of two resolvers fails
    SilentResolver,
    /// The disk of node 3 hangs
    HungFollower,
    /// The leader's disk hangs
    HungLeader,
    /// Node 3 can't open connections, and the leader is drained
    BlockedSuccessor,
    /// An entry of 6 MiB, on links of 10 Mbit/s
    LargeEntry,
    /// An import of --names domains
    Import,
    /// Four busy threads for each core
    Overload,
}

impl Case {
    pub fn name(self) -> String {
        self.to_possible_value().expect("no case is hidden").get_name().to_owned()
    }

    /// The leader, if the fault is not that of one node.
    pub fn sick_node(self) -> u64 {
        match self {
            Case::SlowFollower | Case::HungFollower | Case::BlockedSuccessor => 3,
            _ => 1,
        }
    }

    /// Where writes must go on.
    pub fn serving_nodes(self) -> &'static [u64] {
        match self {
            Case::SlowKill | Case::LostPackets | Case::HungLeader => &[2, 3],
            Case::SlowFollower | Case::BlockedSuccessor => &[2],
            Case::HungFollower => &[1, 2],
            _ => &VOTERS,
        }
    }

    pub fn slow_nodes(self) -> &'static [u64] {
        match self {
            Case::SlowHandover | Case::SlowKill => &VOTERS,
            Case::SlowFollower => &[3],
            _ => &[],
        }
    }

    pub fn has_host_names(self) -> bool {
        matches!(self, Case::BrokenIpv6 | Case::SilentResolver)
    }

    /// Whether it is watched until its work is done, and not for a fixed time.
    pub fn is_load(self) -> bool {
        matches!(self, Case::LargeEntry | Case::Import | Case::Overload)
    }

    /// Does what must precede the fault. Returns the arguments of the case's `namingo-admin`, if it has one.
    ///
    /// # Errors
    /// A file can't be written.
    pub fn prepare(self, voters: &mut Voters, settings: &Settings) -> Result<String, Box<dyn Error>> {
        let cluster = &mut voters.cluster;
        Ok(match self {
            Case::SlowHandover => "cluster transfer-leader".to_owned(),
            Case::LostPackets => cluster.prepare_attachment(2500),
            Case::BlockedSuccessor => "cluster drain 1".to_owned(),
            Case::LargeEntry => cluster.plan_large_entry(1, 126).0,
            Case::Import => {
                cluster.admin(1, "tld create land --minimum-data");
                let mut table = "name,expiry,registrar,created\n".to_owned();
                table.extend((0..settings.names).map(|n| format!("n{n}.land,2036-01-10,alpha,2020-01-01\n")));
                fs::create_dir(cluster.folder(1).join("import"))?;
                cluster.write("import/domains.csv", table);
                "import run import --reason measurement".to_owned()
            }
            _ => String::new(),
        })
    }

    /// Causes the fault, which then stays. Returns the disks that hang.
    ///
    /// # Errors
    /// strace fails.
    pub fn inject(
        self,
        voters: &mut Voters,
        command: &str,
        settings: &Settings,
    ) -> Result<Option<SlowDisk>, Box<dyn Error>> {
        let wan = &voters.cluster.wan;
        let set_links = |link: Link| VOTERS.into_iter().for_each(|machine| wan.set_link(machine, link));
        let interrupt_then = |link: Link| {
            set_links(Link::CUT);
            sleep(INTERRUPTION);
            set_links(link);
        };

        match self {
            Case::SlowHandover | Case::Import => {}
            Case::SlowKill | Case::SlowFollower => voters.cluster.kill(1),
            Case::LostPackets => wan.set_link(1, Link::NEAR.without_outgoing(Packets::LargerThan(1400))),
            Case::BrokenIpv6 => interrupt_then(Link::NEAR.without_outgoing(Packets::Ipv6)),
            Case::SilentResolver => {
                voters.host_names.as_ref().expect("this case has them").silence_first_resolver();
                interrupt_then(Link::NEAR);
            }
            Case::HungFollower | Case::HungLeader => {
                return SlowDisk::hang(voters.cluster.process_id(self.sick_node())).map(Some);
            }
            Case::BlockedSuccessor => wan.set_link(3, Link::NEAR.without_outgoing(Packets::ToPort(RAFT))),
            Case::LargeEntry => set_links(Link::NEAR.with_rate(10)),
            Case::Overload => keep_cores_busy(Duration::from_secs(settings.overload_seconds))?,
        }

        if !command.is_empty() {
            let timeout_s = if self.is_load() { 0 } else { settings.seconds };
            print!("{}", voters.admin(1, command, timeout_s));
        }
        Ok(None)
    }
}

fn keep_cores_busy(duration: Duration) -> std::io::Result<()> {
    let until = Instant::now() + duration;
    let threads = BUSY_THREADS_PER_CORE * thread::available_parallelism()?.get();
    thread::scope(|scope| {
        for _ in 0..threads {
            scope.spawn(|| {
                while Instant::now() < until {
                    hint::spin_loop();
                }
            });
        }
    });
    Ok(())
}
