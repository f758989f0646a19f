//! `namingo-admin report sqlite`: writes the rows that a node streams into a new database.

use crate::output::{
    Progress,
    columns::columns,
    result::{CliError, CommandOutput},
};
use admin::{CallError, Client};
use clap::Args;
use operations::reports::{
    REPORT_TABLES, ReportLine, ReportTable, StreamReportRows, report_layout, report_tables,
};
use rusqlite::{Connection, Statement, params_from_iter, types::Value as SqlValue};
use serde_json::{Value, json};
use std::{
    collections::BTreeMap,
    fs::File,
    io,
    os::unix::fs::FileExt,
    path::{Path, PathBuf},
    sync::mpsc::{self, RecvTimeoutError},
    thread,
    time::Duration,
};

/// Marks a database as such a report. SQLite keeps it at byte 68 of the file.
const APPLICATION_ID: [u8; 4] = *b"NMGO";
/// The file is dropped after any failure, so it needs no journal. Rows can come before those that they refer to.
/// The cache, and the memory of a sort, have 64 MiB.
const SETTINGS: &str = "PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; PRAGMA foreign_keys = OFF; PRAGMA cache_size = -65536;";
/// After how many rows the progress is shown.
const ROWS_PER_UPDATE: u64 = 10_000;
/// A whole file that goes to the disk at once would delay each commit of a node on the same disk.
const SYNC_INTERVAL: Duration = Duration::from_millis(20);

#[derive(Debug, Args)]
pub struct SqliteArgs {
    /// The file to write. An earlier report is replaced, but no other file
    file: PathBuf,
    /// Only this TLD, as for its owner: without balances, payments, tax and invoices. Can be repeated
    #[arg(long = "tld", value_name = "TLD")]
    tlds: Vec<String>,
    /// Leave out the ledger and invoices, which need the permission account.read
    #[arg(long)]
    without_billing: bool,
    /// Include the data of contacts, and free text. Needs the permission contact.reveal
    #[arg(long, requires = "reason")]
    personal_data: bool,
    /// The reason, kept in the journal
    #[arg(long, value_name = "TEXT")]
    reason: Option<String>,
}

#[derive(Debug, thiserror::Error)]
enum ReportError {
    #[error(transparent)]
    Call(#[from] CallError),
    #[error(transparent)]
    Io(#[from] io::Error),
    #[error(transparent)]
    Sqlite(#[from] rusqlite::Error),
    #[error("the node's response can't be read: {0}")]
    Json(#[from] serde_json::Error),
    #[error("the node has other tables than this program: use the program of the node's version")]
    Layout,
    #[error("the node's response ended early")]
    Incomplete,
}

/// What a written report has.
struct Summary {
    /// By table.
    rows: BTreeMap<&'static str, u64>,
    omitted_tlds: Vec<String>,
}

impl SqliteArgs {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let name = self.file.display().to_string();
        if self.file.symlink_metadata().is_ok() && !is_report(&self.file) {
            return Err(CliError::Usage(format!(
                "{name} exists, and is no earlier report: choose another name"
            )));
        }

        let request = StreamReportRows {
            billing: !self.without_billing,
            personal_data: self.personal_data,
            reason: self.reason.unwrap_or_default(),
            periods: true,
            tlds: self.tlds,
            tax: true,
        };
        let summary = Box::pin(write(client, &request, &self.file)).await.map_err(|error| match error {
            ReportError::Call(error) => CliError::Call(error),
            other => CliError::Failed(format!("{name} was not written: {other}")),
        })?;

        let rows: Vec<_> =
            summary.rows.iter().map(|(table, count)| [(*table).to_owned(), count.to_string()]).collect();
        let mut text = format!("{name} is written\n\n{}", columns(["TABLE", "ROWS"], &rows));
        if self.personal_data {
            text += "\nIt has personal data, which a later erasure doesn't reach.";
        }
        if !summary.omitted_tlds.is_empty() {
            text += &format!(
                "\nThese inner TLDs are left out: {}. Add each with --tld.",
                summary.omitted_tlds.join(", ")
            );
        }
        let Summary { rows, omitted_tlds } = summary;
        let reply = json!({ "file": name, "rows": rows, "has_periods": request.periods, "omitted_tlds": omitted_tlds });
        CommandOutput::new(&reply, text)
    }
}

fn is_report(path: &Path) -> bool {
    let mut id = [0; 4];
    path.is_file()
        && File::open(path).and_then(|file| file.read_exact_at(&mut id, 68)).is_ok()
        && id == APPLICATION_ID
}

async fn write(client: &Client, request: &StreamReportRows, path: &Path) -> Result<Summary, ReportError> {
    // It has mode 0600, and is removed when it is dropped.
    let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let draft = tempfile::Builder::new().prefix("incomplete-report-").tempfile_in(folder)?;

    // SQLite writes an index within one call, so another thread syncs, until the sender is dropped.
    let (writing, ended) = mpsc::channel::<()>();
    let file = draft.as_file().try_clone()?;
    let syncer = thread::spawn(move || {
        while ended.recv_timeout(SYNC_INTERVAL) == Err(RecvTimeoutError::Timeout) {
            file.sync_data()?;
        }
        file.sync_all()
    });

    let db = Connection::open(draft.path())?;
    let id = i32::from_be_bytes(APPLICATION_ID);
    db.execute_batch(&format!("{SETTINGS} PRAGMA application_id = {id}; BEGIN;"))?;
    let mut progress = Progress::default();
    let summary = Loader::new(&db, &mut progress, request)?.load(client, request).await?;

    // One sort for each index is faster than keeping it in order row by row.
    for table in REPORT_TABLES.iter().filter(|table| table.columns.iter().any(|it| it.name == "domain")) {
        progress.show(&format!("indexing {}", table.name));
        db.execute_batch(&format!("CREATE INDEX {0}_by_domain ON {0} (domain)", table.name))?;
    }
    progress.show("indexing domains");
    db.execute_batch("CREATE INDEX domains_by_name ON domains (name); COMMIT;")?;
    db.close().map_err(|(_, error)| error)?;

    drop(writing);
    syncer.join().map_err(|_| io::Error::other("syncing it failed"))??;
    remove_with_journals(path)?;
    durable::rename(draft.path(), path)?;
    Ok(summary)
}

/// SQLite would apply an old file's journal to the new file of the same name ("How To Corrupt An SQLite Database File",
/// 1.4). The report goes first, so that no reader can open it and begin another journal.
fn remove_with_journals(path: &Path) -> io::Result<()> {
    for suffix in ["", "-wal", "-shm", "-journal"] {
        let mut name = path.as_os_str().to_owned();
        name.push(suffix);
        match std::fs::remove_file(name) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
            _ => {}
        }
    }
    Ok(())
}

/// The comments stay in the schema, where `.schema` of sqlite3 shows them.
fn create_table(table: &ReportTable) -> String {
    let mut sql = format!("CREATE TABLE {} ( -- {}\n", table.name, table.meaning);
    for (n, column) in table.columns.iter().enumerate() {
        sql += &format!("  {} {}", column.name, column.sql_type);
        if !column.is_optional {
            sql += " NOT NULL";
        }
        if column.is_key {
            sql += " PRIMARY KEY";
        }
        let parent = REPORT_TABLES.iter().find(|other| Some(other.name) == column.references);
        if let Some(parent) = parent {
            sql += &format!(" REFERENCES {} ({})", parent.name, parent.columns[0].name);
        }
        let comma = if n + 1 < table.columns.len() { "," } else { "" };
        sql += &format!("{comma} -- {}\n", column.meaning);
    }
    sql + ")"
}

struct Loader<'d> {
    /// By table, with the number of its rows.
    inserts: BTreeMap<&'static str, (Statement<'d>, u64)>,
    progress: &'d mut Progress,
    rows: u64,
    /// What the node is reading.
    stage: String,
    layout: Vec<String>,
    omitted_tlds: Vec<String>,
    is_complete: bool,
}

impl<'d> Loader<'d> {
    fn new(
        db: &'d Connection,
        progress: &'d mut Progress,
        request: &StreamReportRows,
    ) -> Result<Loader<'d>, ReportError> {
        let mut inserts = BTreeMap::new();
        for table in &report_tables(request) {
            db.execute_batch(&create_table(table))?;
            // The name of a deleted TLD or registrar can be used again. The newest one comes first, and stays.
            let places = vec!["?"; table.columns.len()].join(", ");
            let insert =
                db.prepare(&format!("INSERT INTO {} VALUES ({places}) ON CONFLICT DO NOTHING", table.name))?;
            inserts.insert(table.name, (insert, 0));
        }
        Ok(Loader {
            inserts,
            progress,
            rows: 0,
            stage: "objects".into(),
            layout: report_layout(request),
            omitted_tlds: Vec::new(),
            is_complete: false,
        })
    }

    async fn load(mut self, client: &Client, request: &StreamReportRows) -> Result<Summary, ReportError> {
        let mut line = Vec::new();
        let mut stopped = None;
        let streamed = client.stream(request, |chunk| {
            for piece in chunk.split_inclusive(|byte| *byte == b'\n') {
                line.extend_from_slice(piece);
                if !piece.ends_with(b"\n") {
                    continue;
                }
                if let Err(error) = self.add(&line) {
                    stopped = Some(error);
                    return Err(io::ErrorKind::Other.into());
                }
                line.clear();
            }
            Ok(())
        });

        // The stream's callback can only fail with an I/O error, so the original error takes precedence.
        let ended = streamed.await;
        stopped.map_or(ended.map_err(ReportError::Call), Err)?;
        if !self.is_complete {
            return Err(ReportError::Incomplete);
        }
        let rows = self.inserts.into_iter().map(|(table, (_, count))| (table, count)).collect();
        Ok(Summary { rows, omitted_tlds: self.omitted_tlds })
    }

    fn add(&mut self, line: &[u8]) -> Result<(), ReportError> {
        match serde_json::from_slice::<ReportLine<'_>>(line)? {
            ReportLine::Layout(layout) if layout == self.layout => {}
            ReportLine::Layout(_) => return Err(ReportError::Layout),
            ReportLine::Row(table, values) => {
                let (insert, count) = self.inserts.get_mut(table).ok_or(ReportError::Layout)?;
                *count += insert.execute(params_from_iter(values.into_iter().map(sql_value)))? as u64;
                self.rows += 1;
                if self.rows.is_multiple_of(ROWS_PER_UPDATE) {
                    self.show_progress();
                }
            }
            ReportLine::Journal(date) => {
                self.stage = format!("the journal, back to {date}");
                self.show_progress();
            }
            ReportLine::OmittedTlds(names) => self.omitted_tlds = names,
            ReportLine::End => self.is_complete = true,
            ReportLine::Error(error) => return Err(CallError::Failed(error).into()),
        }
        Ok(())
    }

    fn show_progress(&mut self) {
        self.progress.show(&format!("{} rows written; reading {}", self.rows, self.stage));
    }
}

fn sql_value(value: Value) -> SqlValue {
    match value {
        Value::String(text) => SqlValue::Text(text),
        Value::Bool(flag) => SqlValue::Integer(flag.into()),
        other => other.as_i64().map_or(SqlValue::Null, SqlValue::Integer),
    }
}
