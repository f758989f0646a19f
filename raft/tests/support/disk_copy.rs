//! The snapshot of a simulated disk, and a search in its files.

use storage::{Disk, SimDisk};

/// No file of `disk` may be open.
pub fn copy_disk(disk: &SimDisk) -> SimDisk {
    let copy = SimDisk::new();
    for name in disk.list().unwrap() {
        let target = copy.open(&name).unwrap();
        target.write(0, &read_file(disk, &name)).unwrap();
        target.sync().unwrap();
    }
    copy.sync_dir().unwrap();
    copy
}

/// The names of the files that contain `text`. None may be open.
pub fn files_with(disk: &SimDisk, text: &str) -> Vec<String> {
    disk.list().unwrap().into_iter().filter(|name| contains(&read_file(disk, name), text)).collect()
}

pub fn contains(bytes: &[u8], text: &str) -> bool {
    String::from_utf8_lossy(bytes).contains(text)
}

fn read_file(disk: &SimDisk, name: &str) -> Vec<u8> {
    let file = disk.open(name).unwrap();
    let mut bytes = vec![0; usize::try_from(file.size().unwrap()).unwrap()];
    file.read(0, &mut bytes).unwrap();
    bytes
}
