//! Turns a view into the files of a deposit, in two passes over it. The first verifies the XML and learns its size, which
//! tar needs in advance. The second encrypts it. So the XML exists only in a pipe.

use super::{DeliveryError, deposit_services};
use ::delivery::ryde::{Checksum, PackedFile, Packing, XmlStream, add_report};
use escrow::{
    DepositDataModel, DepositExpectations, DepositFinding, DepositHeader, DepositInput, DepositName,
    RecordKind, RecordTime,
};
use job::JobProgress;
use operations::migration::DepositScope;
use parking_lot::Mutex;
use registry::{
    DomainName, Timestamp,
    crypto::seal::Keys,
    duties::{self, DeliveryId, DeliveryKind},
    engine::defect,
    repository,
    tld::{self, DataModel, HostModel, Policy},
    types::country_codes::is_country,
};
use std::{
    collections::BTreeMap,
    io::{self, PipeReader, PipeWriter, Write},
    path::{Path, PathBuf},
    sync::{Arc, Weak},
    thread,
};
use storage::View;

/// The scheduling priority of the threads that write a deposit. Registrars' commands come first.
const NICENESS: i32 = 10;

/// Everything that a deposit is made from.
pub(super) struct DepositOrder {
    pub id: DeliveryId,
    pub revision: u16,
    /// A state at or before the watermark, with no command between the two.
    pub view: View,
    pub watermark: Timestamp,
    pub now: Timestamp,
    pub keys: Arc<Keys>,
    pub rdap_url: Option<String>,
    pub packing: Packing,
    pub folder: PathBuf,
    pub progress: JobProgress,
    /// The work stops when this is gone.
    pub is_wanted: Weak<()>,
}

pub(super) struct PackedDeposit {
    pub name: DepositName,
    pub files: Vec<PackedFile>,
    pub report: String,
    pub warnings: Vec<String>,
}

/// The result of one pass.
#[derive(PartialEq)]
struct Written {
    counts: BTreeMap<RecordKind, u64>,
    bytes: u64,
    sha256: [u8; 32],
}

impl DepositOrder {
    /// Blocks, and lowers the priority of its thread for good.
    pub fn pack(mut self) -> Result<PackedDeposit, DeliveryError> {
        // On Linux this affects only the calling thread and those that it starts. Elsewhere it slows the whole node.
        if cfg!(target_os = "linux") {
            let _ = rustix::process::nice(NICENESS);
        }

        self.view = duties::settled(&self.view, self.watermark)?;
        let id = &self.id;
        let is_thin = self.id.kind == DeliveryKind::Brda;
        let tld = tld::by_name(&self.view, &id.tld)?.ok_or(DeliveryError::Changed)?;
        let scope = if is_thin { DepositScope::Thin } else { DepositScope::Full };
        let services = deposit_services(&self.view, self.rdap_url.as_deref())?;
        let header = operations::migration::deposit_header(
            &self.view,
            &id.tld,
            id.deposit_id(tld.id),
            self.revision,
            scope,
            &services,
        )?;

        let name = DepositName {
            tld: id.tld.to_string(),
            date: self.watermark.date(),
            kind: if is_thin { "thin" } else { "full" }.to_owned(),
            part: 1,
            revision: self.revision.into(),
        };

        // The XML is streamed twice and never stored. The first pass verifies it and measures its size, which the
        // second needs before it can pack it.
        let expected = self.expectations(&tld.policy, &header);
        let (verified, verdict) = self.pass(&header, scope, |xml| {
            let input = DepositInput::Stream(Box::new(xml.try_clone()?), Path::new("deposit.xml"));
            let verdict = escrow::verify_deposit(input, &expected);

            // The verifier may stop early, but the writer must reach the end of the stream.
            io::copy(xml, &mut io::sink())?;
            Ok(verdict)
        })?;
        let (fatal, others): (Vec<_>, Vec<_>) =
            verdict.findings.iter().partition(|finding| finding.is_fatal && !is_broken_link(finding));
        if !fatal.is_empty() {
            return Err(DeliveryError::Invalid(Vec::from_iter(fatal.into_iter().map(describe)).join("; ")));
        }

        let modified_s = u64::try_from(self.watermark.0 / 1000).unwrap_or_default();
        let (encrypted, mut files) = self.pass(&header, scope, |xml| {
            Ok(self.packing.pack(
                &self.folder,
                &name,
                XmlStream { content: xml, bytes: verified.bytes, modified_s },
            )?)
        })?;

        // The verdict only holds if both passes saw the same bytes.
        if encrypted != verified {
            return Err(DeliveryError::Changed);
        }

        let report =
            if is_thin { String::new() } else { header.report(&verified.counts, RecordTime(self.now.0)) };
        if !is_thin {
            add_report(&mut files, &self.folder, &name, &report)?;
        }
        let mut warnings = self.defects();
        warnings
            .extend(others.into_iter().filter(|finding| finding.is_fatal || tld.policy.icann).map(describe));
        Ok(PackedDeposit { name, files, report, warnings })
    }

    /// The objects that were written without a link, because it leads to nothing.
    fn defects(&self) -> Vec<String> {
        let at = registry::view::state_time(&self.view).0;
        // The deposits of other TLDs have the same time.
        let is_in_tld =
            |object: &str| DomainName::parse(object).is_ok_and(|name| name.is_subdomain_of(&self.id.tld));
        let all = defect::recent(&self.view).into_iter();
        let own = all.filter(|it| it.action == defect::EXPORT && it.at == at && is_in_tld(&it.object));
        own.map(|it| format!("{}: {}", it.object, it.reason)).collect()
    }

    fn expectations(&self, policy: &Policy, header: &DepositHeader) -> DepositExpectations {
        DepositExpectations {
            now: RecordTime(self.now.0),
            data_model: Some(match policy.data {
                DataModel::Minimum => DepositDataModel::Minimum,
                DataModel::Maximum => DepositDataModel::Maximum,
                DataModel::Registrar => DepositDataModel::PerRegistrar,
            }),
            has_host_objects: Some(policy.hosts == HostModel::Objects),
            idn_tables: Some(header.idn_tables.iter().map(|table| table.id.clone()).collect()),
            is_thin: self.id.kind == DeliveryKind::Brda,
            // these two don't change from night to night, and our copies of IANA's lists age: `rst run` checks them
            is_repository_id: |_| true,
            is_epp_extension: |_| true,
            is_country,
        }
    }

    /// Writes the XML on another thread, while `read` consumes it.
    fn pass<T>(
        &self,
        header: &DepositHeader,
        scope: DepositScope,
        read: impl FnOnce(&mut PipeReader) -> Result<T, DeliveryError>,
    ) -> Result<(Written, T), DeliveryError> {
        let (mut reader, pipe) = io::pipe()?;
        let checksum = Arc::new(Mutex::new(Checksum::new(io::sink())));
        let out = XmlSink {
            pipe,
            checksum: checksum.clone(),
            progress: self.progress.clone(),
            is_wanted: self.is_wanted.clone(),
        };

        let repository = repository::load(&self.view).map_err(crate::jobs::JobError::from)?.name;
        let view = &self.view;
        let keys = &*self.keys;
        let repository = repository.as_str();
        let (counts, result) = thread::scope(|threads| {
            let writer = threads.spawn(move || {
                operations::migration::write_deposit(view, header, scope, keys, repository, Box::new(out))
            });
            let result = read(&mut reader);
            drop(reader);
            (writer.join(), result)
        });

        // if the reader failed, the writer only saw a closed pipe
        let result = result?;
        let counts = counts.map_err(|_| io::Error::other("the export panicked"))??;
        let mut checksum = checksum.lock();
        let (bytes, sha256) = std::mem::replace(&mut *checksum, Checksum::new(io::sink())).finish();
        Ok((Written { counts, bytes, sha256 }, result))
    }
}

/// Whether a fatal finding is about a link of a domain, host or contact (rde-07 to rde-09), or the lack of a
/// registrant that the deposit's policy requires (rde-14). The other objects must not go without a deposit for that.
fn is_broken_link(finding: &DepositFinding) -> bool {
    matches!(finding.case, 7..=9 | 14) && !finding.error.contains("NON_UNIQUE")
}

fn describe(finding: &DepositFinding) -> String {
    format!("rde-{:02}: {finding}", finding.case)
}

struct XmlSink {
    pipe: PipeWriter,
    checksum: Arc<Mutex<Checksum<io::Sink>>>,
    progress: JobProgress,
    is_wanted: Weak<()>,
}

impl Write for XmlSink {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.is_wanted.strong_count() == 0 {
            return Err(io::Error::other("the deposit was cancelled"));
        }
        self.pipe.write_all(bytes)?;
        self.progress.report();
        self.checksum.lock().write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
