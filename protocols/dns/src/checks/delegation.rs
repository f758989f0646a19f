//! Checks one domain at all addresses of its name servers, and applies its CDS records.

use super::{
    cds_request::agreed_request,
    client::{CheckError, CheckSettings, Client, QueryError},
    signatures::{Apex, Chain},
};
use crate::record_conversion::wire_name;
use futures_util::future::join_all;
use registry::{
    Actor, Backend, Command, DomainName, Freshness, Outcome, SvTridGenerator,
    tld::CdsPolicy,
    zone::{
        CdsApply, CdsRequest, CdsVerdict, DelegationReport, FINDINGS_MAX, Finding, FindingKind, ScanTarget,
    },
};
use std::{net::SocketAddr, sync::Arc};

/// Checks delegations, and stores the results.
pub struct Scanner<B> {
    pub(super) client: Client,
    pub(super) backend: B,
    svtrids: Arc<SvTridGenerator>,
}

/// The result for one domain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CheckResult {
    pub findings: Vec<Finding>,
    /// Whether its CDS records changed its DS records.
    pub has_changed_ds: bool,
}

/// What a domain's name servers said.
#[derive(Default)]
struct Answers {
    /// From each address that answered every query with authority.
    apexes: Vec<(String, Apex)>,
    /// From those that failed only a query for CDS or CDNSKEY records. They neither agree to a request nor object.
    without_cds: Vec<(String, Apex)>,
    /// About the addresses that are not in `apexes`.
    findings: Vec<Finding>,
    /// A name server that has only IPv6 addresses, if this machine has no IPv6.
    unroutable: Option<DomainName>,
}

impl<B: Backend> Scanner<B> {
    pub fn new(settings: CheckSettings, backend: B, svtrids: Arc<SvTridGenerator>) -> Scanner<B> {
        Scanner { client: Client::new(settings), backend, svtrids }
    }

    /// Checks a domain now, and stores the result.
    ///
    /// # Errors
    /// The resolver doesn't work, or the cluster can't write.
    pub async fn check_now(&self, target: &ScanTarget) -> Result<CheckResult, CheckError> {
        self.client.ensure_validating().await?;
        let result = self.check(target).await?;
        let domains = Vec::from_iter(target.report(&result.findings, self.backend.now()));
        if !domains.is_empty() {
            self.store(DelegationReport { domains, progress: None }).await?;
        }
        Ok(result)
    }

    pub(super) async fn store(&self, report: DelegationReport) -> Result<(), CheckError> {
        let is_done = self.submit(Command::DelegationReport(Box::new(report))).await?;
        if is_done { Ok(()) } else { Err(CheckError::NotStored) }
    }

    /// Returns whether the command was carried out.
    async fn submit(&self, command: Command) -> Result<bool, CheckError> {
        let outcome = self.backend.submit(command, Actor::System, self.svtrids.next()).await?;
        Ok(matches!(outcome, Outcome::Done(_)))
    }

    /// Submits a request, unless it would do nothing. Returns what it did.
    ///
    /// # Errors
    /// The cluster can't write.
    pub async fn apply(&self, apply: CdsApply) -> Result<CdsVerdict, CheckError> {
        let verdict = apply.verdict(&self.backend.view(Freshness::Local).await?)?;
        let writes = matches!(verdict, CdsVerdict::Remember | CdsVerdict::Change);
        if writes && !self.submit(Command::CdsApply(Box::new(apply))).await? {
            return Ok(CdsVerdict::Ignore);
        }
        Ok(verdict)
    }

    pub(super) async fn check(&self, target: &ScanTarget) -> Result<CheckResult, CheckError> {
        let wants_cds =
            target.cds == CdsPolicy::Bootstrap || (target.cds == CdsPolicy::Update && !target.ds.is_empty());
        let answers = self.ask_servers(target, wants_cds).await?;

        let mut findings = answers.findings.clone();
        if target.servers.len() < target.servers_min.into() {
            findings.push(FindingKind::TooFewServers.about(&target.servers_min));
        }
        for (server, apex) in
            answers.apexes.iter().chain(&answers.without_cds).filter(|_| !target.ds.is_empty())
        {
            match apex.chain(&target.ds) {
                Chain::NoKey => findings.push(FindingKind::DsMatchesNoKey.about(server)),
                Chain::BadSignature => findings.push(FindingKind::SignatureInvalid.about(server)),
                Chain::Valid | Chain::Unknown => {}
            }
        }

        let verdict = match self.request(target, &answers).await? {
            Ok(Some(request)) => {
                self.apply(CdsApply { name: target.name.clone(), row: target.row, request }).await?
            }
            Ok(None) => CdsVerdict::Ignore,
            Err(finding) => CdsVerdict::Refuse(finding),
        };
        let has_changed_ds = verdict == CdsVerdict::Change;
        if let CdsVerdict::Refuse(finding) = verdict {
            findings.push(finding);
        }

        findings.sort_unstable();
        findings.truncate(FINDINGS_MAX);
        Ok(CheckResult { findings, has_changed_ds })
    }

    /// The authenticated request of the domain, or why it is refused.
    async fn request(
        &self,
        target: &ScanTarget,
        answers: &Answers,
    ) -> Result<Result<Option<CdsRequest>, Finding>, CheckError> {
        let request = match agreed_request(&target.name, &answers.apexes, &target.ds, target.needs_keys) {
            Ok(Some(request)) => request,
            other => return Ok(other),
        };
        let is_partial =
            !answers.findings.is_empty() && !target.may_leave_out(&answers.findings, self.backend.now());
        if request.ds == target.ds {
            let is_confirmed = !is_partial && answers.unroutable.is_none();
            return Ok(Ok((is_confirmed && !target.ds.is_empty()).then_some(request)));
        }
        if let Some(server) = &answers.unroutable {
            return Ok(Err(FindingKind::CdsNoIpv6.about(server)));
        }
        if is_partial {
            return Ok(Err(FindingKind::CdsInconsistent.about("")));
        }
        if let Some((_, apex)) = answers.apexes.first().filter(|_| target.ds.is_empty()) {
            let servers: Vec<DomainName> = target.servers.iter().map(|(name, _)| name.clone()).collect();
            if let Some(finding) = self.client.check_signals(&target.name, &servers, apex).await? {
                return Ok(Err(finding));
            }
        }
        Ok(Ok(Some(request)))
    }

    async fn ask_servers(&self, target: &ScanTarget, wants_cds: bool) -> Result<Answers, CheckError> {
        let asking: Vec<_> =
            (0..target.servers.len()).map(|index| self.ask_server(target, index, wants_cds)).collect();
        let mut all = Answers::default();
        for (one, (server, _)) in join_all(asking).await.into_iter().zip(&target.servers) {
            let one = one?;
            if one.apexes.is_empty() && one.findings.is_empty() {
                all.unroutable = Some(server.clone());
            }
            all.apexes.extend(one.apexes);
            all.without_cds.extend(one.without_cds);
            all.findings.extend(one.findings);
        }
        Ok(all)
    }

    /// Asks a name server at its glue, and at the addresses that its own zone has.
    async fn ask_server(
        &self,
        target: &ScanTarget,
        index: usize,
        wants_cds: bool,
    ) -> Result<Answers, CheckError> {
        let (server, glue) = &target.servers[index];
        let resolved = self.client.addresses_of(&wire_name(server)).await?;
        let mut addresses: Vec<SocketAddr> =
            glue.iter().chain(&resolved).filter_map(|address| self.client.permitted(*address)).collect();
        addresses.sort_unstable();
        addresses.dedup();

        let mut answers = Answers::default();
        if addresses.is_empty() {
            answers.findings.push(FindingKind::NoAddress.about(server));
        }

        let wants_keys = !target.ds.is_empty();
        let asking: Vec<_> =
            addresses.iter().map(|at| self.client.apex(*at, &target.name, wants_keys, wants_cds)).collect();
        for (result, at) in join_all(asking).await.into_iter().zip(&addresses) {
            let label = format!("{server} ({})", at.ip());
            match result {
                Ok(apex) if apex.cds_error.is_some() => {
                    answers.findings.push(FindingKind::CdsQueryFailed.about(&label));
                    answers.without_cds.push((label, apex));
                }
                Ok(apex) => answers.apexes.push((label, apex)),
                Err(QueryError::Silent) => answers.findings.push(FindingKind::NoResponse.about(&label)),
                Err(QueryError::Lame) => answers.findings.push(FindingKind::Lame.about(&label)),
                Err(QueryError::NoRoute) => {}
                Err(QueryError::Local(error)) => return Err(CheckError::Local(error)),
            }
        }

        Ok(answers)
    }
}
