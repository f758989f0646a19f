//! What a write keeps. The system tests trace the syncs.

use crate::{Draft, FileWriter, PRIVATE_MODE};
use std::{
    fs::{self, File, Permissions},
    io::{self, ErrorKind, Read, Write},
    os::{
        fd::AsRawFd,
        unix::fs::{MetadataExt, PermissionsExt, chown, symlink},
    },
    path::{Path, PathBuf},
    thread,
};
use tempfile::TempDir;

fn old_file() -> (TempDir, PathBuf) {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("file");
    fs::write(&path, "the old text").unwrap();
    fs::set_permissions(&path, Permissions::from_mode(0o664)).unwrap();
    (dir, path)
}

fn text(path: &Path) -> String {
    fs::read_to_string(path).unwrap()
}

#[test]
fn a_file_is_replaced_at_once_and_keeps_its_mode_and_owner() {
    let (_dir, path) = old_file();
    // Only root may do this.
    let _ = chown(&path, Some(1234), Some(5678));
    let reader = File::open(&path).unwrap();
    let old = reader.metadata().unwrap();

    crate::write(&path, "new").unwrap();
    let new = fs::metadata(&path).unwrap();
    assert_eq!(text(&path), "new");
    assert_eq!((new.mode(), new.uid(), new.gid()), (old.mode(), old.uid(), old.gid()));
    assert_eq!(io::read_to_string(reader).unwrap(), "the old text");
}

#[test]
fn a_secret_is_private_even_in_an_existing_file() {
    let (dir, path) = old_file();
    for path in [path, dir.path().join("new")] {
        crate::write_private(&path, "secret").unwrap();
        assert_eq!(fs::metadata(&path).unwrap().mode() & 0o777, PRIVATE_MODE);
    }
}

#[test]
fn the_links_of_a_user_stay() {
    let (dir, path) = old_file();
    let link = dir.path().join("link");
    symlink("file", &link).unwrap();

    Draft::new(&link, "edited").unwrap().commit().unwrap();
    assert_eq!(text(&path), "edited");

    fs::remove_file(&path).unwrap();
    crate::write(&link, "created").unwrap();
    assert_eq!(text(&path), "created");

    let second_name = dir.path().join("second");
    fs::hard_link(&path, &second_name).unwrap();
    for new in ["short", "longer than before"] {
        crate::write(&second_name, new).unwrap();
        assert_eq!(text(&path), new);
    }
}

#[test]
fn a_link_does_not_redirect_a_file_of_the_program() {
    let (dir, path) = old_file();
    let link = dir.path().join("link");
    symlink("file", &link).unwrap();
    symlink("file", dir.path().join(".link.draft")).unwrap();

    crate::replace(&link, "new", PRIVATE_MODE).unwrap();
    assert_eq!(text(&link), "new");
    assert_eq!(text(&path), "the old text");
}

#[test]
fn a_pipe_takes_a_whole_file_and_a_long_stream() {
    let (mut reader, pipe) = io::pipe().unwrap();
    let reading = thread::spawn(move || reader.read_to_end(&mut Vec::new()).unwrap());
    let path = PathBuf::from(format!("/dev/fd/{}", pipe.as_raw_fd()));

    crate::write(&path, "abc").unwrap();
    let mut stream = FileWriter::create(&path, PRIVATE_MODE).unwrap();
    for _ in 0..6 {
        stream.write_all(&vec![0; 1 << 20]).unwrap();
    }
    stream.finish().unwrap();

    drop((stream, pipe));
    assert_eq!(reading.join().unwrap(), 3 + (6 << 20));
}

#[test]
fn a_write_that_is_not_completed_changes_nothing() {
    let (dir, path) = old_file();
    drop(Draft::new(&path, "new").unwrap());
    crate::replace_with(&path, "new", PRIVATE_MODE, |_| Err(ErrorKind::StorageFull.into())).unwrap_err();
    crate::write_new(&path, "new", PRIVATE_MODE).unwrap_err();
    crate::create_dir_all(&path).unwrap_err();

    assert_eq!(text(&path), "the old text");
    assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 1);
}
