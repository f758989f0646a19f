//! The snapshot of a simulated disk.

use storage::{Disk, SimDisk};

/// No file of `disk` may be open.
pub fn copy_disk(disk: &SimDisk) -> SimDisk {
    let copy = SimDisk::new();
    for name in disk.list().unwrap() {
        let source = disk.open(&name).unwrap();
        let mut bytes = vec![0; usize::try_from(source.size().unwrap()).unwrap()];
        source.read(0, &mut bytes).unwrap();

        let target = copy.open(&name).unwrap();
        target.write(0, &bytes).unwrap();
        target.sync().unwrap();
    }
    copy.sync_dir().unwrap();
    copy
}
