//! Lists the files `lang/TAG/TOPIC.ftl`, so that a new one needs no line in the code. The findings of `doctor` have theirs
//! in `operations`.

#![allow(clippy::disallowed_methods, reason = "the files of a build need no sync")]

use std::{env, fs, io, path::PathBuf};

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-changed=lang");
    println!("cargo::rerun-if-changed=../operations/lang");
    let mut entries = Vec::new();
    for language in fs::read_dir("lang")?.chain(fs::read_dir("../operations/lang")?) {
        let language = language?;
        let tag = language.file_name().to_string_lossy().into_owned();
        for file in fs::read_dir(language.path())? {
            let path = format!("/{}", file?.path().display());
            if path.ends_with(".ftl") {
                entries.push(format!(
                    "({tag:?}, include_str!(concat!(env!(\"CARGO_MANIFEST_DIR\"), {path:?})))"
                ));
            }
        }
    }
    entries.sort();
    let out = PathBuf::from(env::var_os("OUT_DIR").unwrap_or_default());
    fs::write(out.join("lang.rs"), format!("&[{}]", entries.join(",\n")))
}
