//! Reads and checks the operator's translation files.

use fluent_bundle::FluentResource;
use std::{
    collections::BTreeSet,
    fs,
    io::{self, Read},
    path::{Path, PathBuf},
};
use unic_langid::LanguageIdentifier;

/// The largest file.
const FILE_BYTES_MAX: u64 = 2 << 20;

/// Why the operator's files are not used.
#[derive(Debug, thiserror::Error)]
pub enum LoadError {
    #[error("{}: {source}", path.display())]
    Unreadable { path: PathBuf, source: io::Error },
    #[error("{}: name the file after its language tag, such as is.ftl or pt-BR.ftl", path.display())]
    Tag { path: PathBuf },
    #[error("{}: the file is larger than 2 MiB", path.display())]
    TooLarge { path: PathBuf },
    #[error("{}: the file is not UTF-8; save it in that encoding", path.display())]
    Encoding { path: PathBuf },
    #[error("{}:{line}: {what}; see https://projectfluent.org/fluent/guide", path.display())]
    Syntax { path: PathBuf, line: usize, what: String },
    #[error("{}: the text {id} has no variable {variable}; use those of the English text", path.display())]
    Variable { path: PathBuf, id: String, variable: String },
}

pub(crate) struct File {
    pub path: PathBuf,
    pub tag: String,
    pub text: String,
}

/// Reads every `.ftl` file in a folder. The folder need not exist.
pub(crate) fn read(folder: &Path) -> Result<Vec<File>, LoadError> {
    let unreadable = |source| LoadError::Unreadable { path: folder.to_owned(), source };
    let entries = match fs::read_dir(folder) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
        entries => entries.map_err(unreadable)?,
    };
    let paths: Result<BTreeSet<PathBuf>, _> = entries.map(|entry| entry.map(|entry| entry.path())).collect();
    let paths = paths.map_err(unreadable)?.into_iter();
    let is_hidden =
        |path: &PathBuf| path.file_name().is_some_and(|name| name.to_string_lossy().starts_with('.'));
    paths
        .filter(|path| path.extension().is_some_and(|end| end == "ftl") && !is_hidden(path))
        .map(read_file)
        .collect()
}

fn read_file(path: PathBuf) -> Result<File, LoadError> {
    let tag = path.file_stem().and_then(|stem| stem.to_str()?.parse::<LanguageIdentifier>().ok());
    let Some(tag) = tag.filter(|tag| tag.language.as_str().len() <= 3) else {
        return Err(LoadError::Tag { path });
    };
    let mut bytes = Vec::new();
    match fs::File::open(&path).and_then(|file| file.take(FILE_BYTES_MAX + 1).read_to_end(&mut bytes)) {
        Err(source) => return Err(LoadError::Unreadable { path, source }),
        Ok(length) if length as u64 > FILE_BYTES_MAX => return Err(LoadError::TooLarge { path }),
        Ok(_) => {}
    }
    let Some(text) = decoding::decode(&bytes, None).ok().filter(|text| !text.contains('\0')) else {
        return Err(LoadError::Encoding { path });
    };
    let text = text.replace("\r\n", "\n").replace('\r', "\n");
    match mistake(&text) {
        Some((line, what)) => Err(LoadError::Syntax { path, line, what }),
        None => Ok(File { path, tag: tag.to_string(), text }),
    }
}

/// The line and description of the first syntax error or repeated id.
pub(crate) fn mistake(text: &str) -> Option<(usize, String)> {
    if let Err((_, errors)) = FluentResource::try_new(text.to_owned()) {
        let error = errors.first()?;
        let start = error.slice.as_ref().map_or(error.pos.start, |entry| entry.start);
        return Some((1 + text.bytes().take(start).filter(|byte| *byte == b'\n').count(), error.to_string()));
    }
    let mut seen = BTreeSet::new();
    let ids = text.lines().enumerate().filter_map(|(at, line)| Some((at + 1, defined_id(line)?)));
    ids.into_iter()
        .find(|(_, id)| !seen.insert(*id))
        .map(|(line, id)| (line, format!("{id} is defined twice")))
}

pub(crate) fn is_id_character(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '-' || c == '_'
}

/// The id of the text that begins in this line.
fn defined_id(line: &str) -> Option<&str> {
    let id = line.split_once('=')?.0.trim_end();
    (id.starts_with(|c: char| c.is_ascii_alphabetic()) && id.chars().all(is_id_character)).then_some(id)
}

/// What a file defines: each `id`, each `id .attribute` and each `id $variable`.
pub(crate) fn outline(text: &str) -> BTreeSet<String> {
    let mut all = BTreeSet::new();
    let mut id = "";
    for line in text.lines().filter(|line| !line.starts_with('#')) {
        if let Some(next) = defined_id(line) {
            id = next;
            all.insert(id.to_owned());
        } else if let Some(attribute) = line.trim_start().strip_prefix('.').and_then(defined_id) {
            all.insert(format!("{id} .{attribute}"));
        }
        let variables = line.split('{').skip(1).filter_map(|rest| rest.trim_start().strip_prefix('$'));
        let names = variables.filter_map(|rest| rest.split(|c| !is_id_character(c)).next());
        all.extend(names.map(|name| format!("{id} ${}", name.trim_end_matches('-'))));
    }
    all
}

/// Compares files with the English texts. Returns a warning for each id that English doesn't have.
pub(crate) fn check(files: &[File], english: &str) -> Result<Vec<String>, LoadError> {
    let known = outline(english);
    let mut warnings = Vec::new();
    for File { path, text, .. } in files {
        for entry in outline(text).difference(&known) {
            match entry.split_once(' ') {
                None => warnings.push(format!("{}: this version has no text {entry}", path.display())),
                Some((id, variable)) if variable.starts_with('$') && known.contains(id) => {
                    let path = path.clone();
                    let id = id.to_owned();
                    let variable = variable.to_owned();
                    return Err(LoadError::Variable { path, id, variable });
                }
                Some(_) => {}
            }
        }
    }
    Ok(warnings)
}
