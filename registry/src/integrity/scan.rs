//! Runs the checks, and plans the repair of what they find.

use super::{
    check::{Check, Row, Test, checks},
    repair::{DataRepair, DigestCorrection, RepairSpan},
};
use crate::engine::tables::ALL;
use std::ops::Bound;
use storage::{RawKey, Read, StorageError, TableMeta, Tx, View, verify_digest_paced};

/// How many rows are read between two pauses, and on one view.
pub const STEP_ROWS: usize = 1000;
/// How many findings of each check are listed. The others are counted, and repaired all the same.
pub const LISTED_MAX: u64 = 100;
/// From so many spans on, a plan gets only one more for each check.
const SPANS_MAX: usize = 1000;
/// The name of the check of the digest.
pub const DIGEST: &str = "digest";

/// A row that contradicts others. It has no personal data.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    pub check: String,
    /// The object's name, or else the row's key.
    pub row: String,
    pub problem: String,
    pub is_repairable: bool,
    /// What the repair does, or else what staff can do.
    pub remedy: &'static str,
}

/// The result of a complete check.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Report {
    /// The log index of the state when the check began.
    pub index: u64,
    /// How many rows were read, without lookups.
    pub rows: u64,
    /// How many findings the repair corrects.
    pub repairable: u64,
    /// How many need a person.
    pub reported: u64,
    /// At most [`LISTED_MAX`] of each check.
    pub findings: Vec<Finding>,
    /// The command that corrects all that is repairable.
    pub repair: DataRepair,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// The table that is being read, or [`DIGEST`].
    pub table: &'static str,
    pub rows: u64,
}

/// Checks all tables and the digest. It takes a new view for each step, so that it keeps no old state in memory. Only
/// sums and the digest need one view from their beginning to their end.
///
/// `pace` is called after every [`STEP_ROWS`] rows. It may sleep, and cancels the check with `false`: the result is then
/// `None`.
///
/// # Errors
/// Rows can't be read.
pub fn check_paced(
    views: &dyn Fn() -> View,
    pace: &mut dyn FnMut(Progress) -> bool,
) -> Result<Option<Report>, StorageError> {
    let mut scan = Scan::new(views, pace);
    scan.tables(&checks())?;
    scan.digest()?;
    Ok(scan.finish())
}

/// Checks one state without pauses.
///
/// # Errors
/// Rows can't be read.
pub fn check_view(view: &View) -> Result<Report, StorageError> {
    check_paced(&|| view.clone(), &mut |_| true).map(Option::unwrap_or_default)
}

/// Like [`check_view`], with only these checks and without the digest.
///
/// # Errors
/// Rows can't be read.
pub fn check_with(view: &View, checks: &[Check]) -> Result<Report, StorageError> {
    let views = || view.clone();
    let mut pace = |_: Progress| true;
    let mut scan = Scan::new(&views, &mut pace);
    scan.tables(checks)?;
    Ok(scan.finish().unwrap_or_default())
}

struct Scan<'s> {
    views: &'s dyn Fn() -> View,
    pace: &'s mut dyn FnMut(Progress) -> bool,
    is_cancelled: bool,
    report: Report,
    /// How many spans the plan has so far.
    spans: usize,
}

/// What one check has found.
struct Tally<'c> {
    check: &'c Check,
    findings: u64,
    spans: Vec<RepairSpan>,
}

impl<'s> Scan<'s> {
    fn new(views: &'s dyn Fn() -> View, pace: &'s mut dyn FnMut(Progress) -> bool) -> Scan<'s> {
        let report = Report { index: views().header().index, ..Report::default() };
        Scan { views, pace, is_cancelled: false, report, spans: 0 }
    }

    fn finish(self) -> Option<Report> {
        (!self.is_cancelled).then_some(self.report)
    }

    /// Counts a row, and pauses after a step. Returns whether to go on.
    fn proceed(&mut self, table: &'static str) -> bool {
        self.report.rows += 1;
        if !self.is_cancelled && self.report.rows.is_multiple_of(STEP_ROWS as u64) {
            self.is_cancelled = !(self.pace)(Progress { table, rows: self.report.rows });
        }
        !self.is_cancelled
    }

    fn tables(&mut self, checks: &[Check]) -> Result<(), StorageError> {
        let mut all = Vec::new();
        for table in ALL {
            let own = checks.iter().filter(|check| check.scanned.id == table.id);
            let mut tallies: Vec<_> =
                own.map(|check| Tally { check, findings: 0, spans: Vec::new() }).collect();
            self.rows(*table, &mut tallies)?;
            tallies.iter_mut().try_for_each(|tally| self.totals(tally))?;
            all.append(&mut tallies);
        }

        all.sort_by_key(|tally| tally.check.repair.as_ref().map(|(stage, _)| *stage));
        self.report.repair.spans = all.into_iter().flat_map(|tally| tally.spans).collect();
        Ok(())
    }

    /// Reads a table once for all of its checks.
    fn rows(&mut self, table: TableMeta, tallies: &mut [Tally<'_>]) -> Result<(), StorageError> {
        let Some(decode) = tallies.iter().find_map(|tally| tally.check.decoder()) else { return Ok(()) };
        let mut from = Some(Bound::Unbounded);
        while let Some(start) = from.take().filter(|_| !self.is_cancelled) {
            let db = (self.views)().draft();
            for item in db.raw_rows(table, start).take(STEP_ROWS) {
                let (key, value) = item?;
                let row = decode(&key, &value)?;
                tallies.iter_mut().try_for_each(|tally| self.inspect(&db, tally, &key, &row))?;
                self.proceed(table.name);
                from = Some(Bound::Excluded(key));
            }
        }
        Ok(())
    }

    fn inspect(
        &mut self,
        db: &Tx,
        tally: &mut Tally<'_>,
        key: &RawKey,
        row: &Row,
    ) -> Result<(), StorageError> {
        let (problem, is_repairable) = match tally.check.inspect(db, row) {
            Ok(None) => return Ok(()),
            Ok(Some(problem)) => (problem, tally.check.repair.is_some()),
            Err(error) if error.is_defect() => (error.to_string(), false),
            Err(error) => return Err(error),
        };
        self.note(tally, row.name(), problem, is_repairable);
        if !is_repairable {
            return Ok(());
        }

        // Many findings become one span, so that the plan stays small. Its sound rows are left as they are.
        match tally.spans.last_mut() {
            Some(span) if tally.findings > LISTED_MAX || self.spans >= SPANS_MAX => span.last = key.clone(),
            _ => {
                tally.spans.push(RepairSpan {
                    check: tally.check.name.clone(),
                    first: key.clone(),
                    last: key.clone(),
                });
                self.spans += 1;
            }
        }
        Ok(())
    }

    fn totals(&mut self, tally: &mut Tally<'_>) -> Result<(), StorageError> {
        let check = tally.check;
        let Test::Totals(totals) = check.test else { return Ok(()) };
        let db = (self.views)().draft();
        if !check.applies(&db)? {
            return Ok(());
        }
        let wrong = match totals(&db, &mut || self.proceed(check.compared.name)) {
            Err(error) if error.is_defect() => {
                self.note(tally, check.scanned.name.to_owned(), error.to_string(), false);
                return Ok(());
            }
            other => other?,
        };
        for (row, problem) in wrong {
            self.note(tally, row, problem, check.repair.is_some());
        }
        if tally.findings > 0 && check.repair.is_some() {
            let key = RawKey::of(&0u8);
            tally.spans.push(RepairSpan { check: check.name.clone(), first: key.clone(), last: key });
        }
        Ok(())
    }

    fn note(&mut self, tally: &mut Tally<'_>, row: String, problem: String, is_repairable: bool) {
        tally.findings += 1;
        self.report.count(is_repairable);
        if tally.findings <= LISTED_MAX {
            let check = tally.check.name.clone();
            self.report.findings.push(Finding {
                check,
                row,
                problem,
                is_repairable,
                remedy: tally.check.remedy,
            });
        }
    }

    /// An offset is corrected only once the cluster has accepted it. Until then this node alone may be wrong, and the
    /// correction would hide that.
    fn digest(&mut self) -> Result<(), StorageError> {
        let view = (self.views)();
        let remedy = match verify_digest_paced(&view, &mut || self.proceed(DIGEST)) {
            Ok(None | Some(0)) => return Ok(()),
            Ok(Some(offset)) => {
                self.report.repair.digest = Some(DigestCorrection { index: view.header().index, offset });
                "corrects the digest"
            }
            Err(StorageError::DigestMismatch { .. }) => {
                "the nodes now compare their rows; check again after that"
            }
            Err(error) => return Err(error),
        };

        let is_repairable = self.report.repair.digest.is_some();
        self.report.count(is_repairable);
        self.report.findings.push(Finding {
            check: DIGEST.to_owned(),
            row: "header".to_owned(),
            problem: "the digest does not match the rows".to_owned(),
            is_repairable,
            remedy,
        });
        Ok(())
    }
}

impl Report {
    fn count(&mut self, is_repairable: bool) {
        if is_repairable {
            self.repairable += 1;
        } else {
            self.reported += 1;
        }
    }
}
