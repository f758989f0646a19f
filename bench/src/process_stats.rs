//! Information about processes from `/proc`: processor time, memory, children, and who listens on a port.

use std::{
    collections::BTreeSet,
    fs,
    net::SocketAddr,
    path::{Path, PathBuf},
    time::Duration,
};

/// The numbers of `utime` and `stime` in proc(5).
const TIME_FIELDS: [usize; 2] = [14, 15];

/// Processes to measure together.
#[derive(Clone, Debug, Default)]
pub struct Processes(BTreeSet<u32>);

impl Processes {
    pub fn of(ids: impl IntoIterator<Item = u32>) -> Processes {
        Processes(ids.into_iter().collect())
    }

    /// This process.
    pub fn this() -> Processes {
        Processes::of([std::process::id()])
    }

    /// The processes that listen on these ports of this machine. Also those with the same parent and program, which are
    /// the other nodes of a cluster.
    pub fn listening_on(addresses: &[SocketAddr]) -> Processes {
        let sockets: BTreeSet<PathBuf> = addresses
            .iter()
            .flat_map(|a| listening(a.port()))
            .map(|inode| PathBuf::from(format!("socket:[{inode}]")))
            .collect();
        let found: BTreeSet<u32> = all().filter(|id| holds_one_of(*id, &sockets)).collect();
        let kin: BTreeSet<_> = found.iter().filter_map(|id| Some((parent(*id)?, program(*id)?))).collect();
        let beside =
            all().filter(|id| parent(*id).zip(program(*id)).is_some_and(|origin| kin.contains(&origin)));
        Processes(beside.chain(found.iter().copied()).collect())
    }

    /// A process with its children.
    pub fn family(id: u32) -> Processes {
        Processes::of(children(id).chain([id]))
    }

    /// The highest peak memory of any of them, in bytes; 0 if there are none.
    pub fn peak_memory(&self) -> u64 {
        self.0.iter().filter_map(|id| peak_memory(*id)).max().unwrap_or(0)
    }

    /// Their total user and system time so far. `None` if there are none, or if one has ended.
    pub fn time(&self) -> Option<Duration> {
        if self.0.is_empty() {
            return None;
        }
        self.0.iter().map(|id| time(*id)).sum()
    }
}

/// The process that listens on a port.
pub fn listener(port: u16) -> Option<u32> {
    let sockets =
        listening(port).into_iter().map(|inode| PathBuf::from(format!("socket:[{inode}]"))).collect();
    all().find(|id| holds_one_of(*id, &sockets))
}

/// A process's peak memory in bytes.
fn peak_memory(id: u32) -> Option<u64> {
    let status = fs::read_to_string(format!("/proc/{id}/status")).ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:"))?;
    Some(line.trim().strip_suffix(" kB")?.parse::<u64>().ok()? * 1024)
}

/// The running children of a process.
fn children(id: u32) -> impl Iterator<Item = u32> {
    all().filter(move |child| parent(*child) == Some(id))
}

fn all() -> impl Iterator<Item = u32> {
    fs::read_dir("/proc").into_iter().flatten().filter_map(|e| e.ok()?.file_name().to_str()?.parse().ok())
}

/// The fields of `/proc/ID/stat` from the third on. The second one, the name, can contain spaces.
fn stat(id: u32) -> Option<Vec<String>> {
    let text = fs::read_to_string(format!("/proc/{id}/stat")).ok()?;
    let (_, fields) = text.rsplit_once(") ")?;
    Some(fields.split_whitespace().map(str::to_owned).collect())
}

fn parent(id: u32) -> Option<u32> {
    stat(id)?.get(1)?.parse().ok()
}

fn program(id: u32) -> Option<PathBuf> {
    fs::read_link(format!("/proc/{id}/exe")).ok()
}

/// The user and system time of a process.
fn time(id: u32) -> Option<Duration> {
    let stat = stat(id)?;
    let ticks = TIME_FIELDS.iter().map(|n| stat.get(n - 3)?.parse::<u64>().ok()).sum::<Option<u64>>()?;
    Some(Duration::from_secs_f64(ticks as f64 / rustix::param::clock_ticks_per_second() as f64))
}

/// Inodes of the sockets that listen on a port.
fn listening(port: u16) -> Vec<u64> {
    let tables =
        ["/proc/net/tcp", "/proc/net/tcp6"].map(|table| fs::read_to_string(table).unwrap_or_default());
    tables.iter().flat_map(|table| table.lines()).filter_map(|line| inode(line, port)).collect()
}

/// The inode on a line of `/proc/net/tcp`, if its socket listens (state 0A) on the port.
fn inode(line: &str, port: u16) -> Option<u64> {
    let fields: Vec<&str> = line.split_whitespace().collect();
    let (_, local) = fields.get(1)?.rsplit_once(':')?;
    let matches = u16::from_str_radix(local, 16).ok()? == port && *fields.get(3)? == "0A";
    if matches { fields.get(9)?.parse().ok() } else { None }
}

fn holds_one_of(id: u32, sockets: &BTreeSet<PathBuf>) -> bool {
    let files = fs::read_dir(Path::new("/proc").join(id.to_string()).join("fd"));
    let mut targets = files.into_iter().flatten().filter_map(|e| fs::read_link(e.ok()?.path()).ok());
    targets.any(|target| sockets.contains(&target))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::net::TcpListener;
    use test_support::Deadline;

    #[test]
    fn who_listens_is_found_and_its_time_grows() {
        let socket = TcpListener::bind("127.0.0.1:0").unwrap();
        let found = Processes::listening_on(&[socket.local_addr().unwrap()]);
        assert!(found.0.contains(&std::process::id()), "{found:?}");
        let before = Processes::this().time().unwrap();
        let deadline = Deadline::start();
        // uses two ticks of processor time, however long that takes on a busy machine
        while Processes::this().time().unwrap() < before + Duration::from_millis(20) {
            deadline.check("the processor time grows");
        }
    }

    #[test]
    fn no_processes_have_no_time() {
        assert_eq!(Processes::default().time(), None);
        assert_eq!(Processes::of([u32::MAX]).time(), None);
        assert_eq!(Processes::default().peak_memory(), 0);
        assert!(Processes::this().peak_memory() > 1 << 20);
    }

    #[test]
    fn a_line_of_the_table_is_read() {
        let line = "   0: 0100007F:1E14 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 4711 1 0 100 0";
        assert_eq!(inode(line, 7700), Some(4711));
        assert_eq!(inode(line, 7701), None);
        assert_eq!(inode(&line.replace(" 0A ", " 01 "), 7700), None);
    }

    #[test]
    fn a_child_belongs_to_its_parent() {
        let mut child = std::process::Command::new("sleep").arg("60").spawn().unwrap();
        let found = children(std::process::id()).any(|id| id == child.id());
        child.kill().unwrap();
        child.wait().unwrap();
        assert!(found);
    }
}
