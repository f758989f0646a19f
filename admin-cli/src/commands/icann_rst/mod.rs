//! `namingo-admin rst …`: runs ICANN's tests against any EPP or RDAP server.
//!
//! This folder has the options and the output. It may not implement a test case: the crate `rst` has them.

mod escrow;
mod rdap;
mod trademarks;

use crate::{
    commands::epp::server_options::{EppEndpoint, EppServerArgs, identity},
    input,
    output::{
        self,
        columns::columns,
        list::ListOptions,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use clap::{Args, Subcommand, ValueEnum};
use epp_client::command_xml::indented;
use rdap::RdapArgs;
use rst::{CONTACT_ELEMENTS, Finding, RstInputs, RstRegistrar, RstReport, Verdict};
use std::{fmt::Write, net::SocketAddr, path::PathBuf};

#[derive(Debug, Subcommand)]
pub enum RstCommand {
    /// Run every case against a server and report the results.
    ///
    /// The EPP cases create domains, hosts and contacts and leave most of them behind, so use a test server. They need two
    /// registrars. They detect each TLD's data model, host model and DNSSEC interface unless you declare them. With
    /// several addresses, commands take turns between them.
    ///
    /// With --rdap, the RDAP cases run against that URL instead. They only read.
    ///
    /// With --deposit, the escrow cases run on that file instead, and no server is needed.
    ///
    /// Exit status 1 means that something failed.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin rst run --clid01 alpha --clid02 beta --tld example --frames failed\n  \
        namingo-admin rst run --host epp.example --clid01 clid-01 --pwd01-file 01.password --clid02 clid-02 \\\n      \
        --pwd02-file 02.password --tld example --case epp-14 --json > report.json\n  \
        namingo-admin rst run --rdap https://rdap.example/ --test-domain nic.example\n  \
        namingo-admin rst run --deposit example_2027-03-07_full_S1_R0.ryde --decryption-key agent-secret.asc \\\n      \
        --signer-key registry.asc --data-model maximum")]
    Run(Box<RstArgs>),
    /// List the test cases.
    #[command(after_long_help = "Example:\n  namingo-admin rst cases")]
    Cases(ListOptions),
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(super) enum DataModelArg {
    Minimum,
    Maximum,
    PerRegistrar,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum HostModelArg {
    Objects,
    Attributes,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum DnssecInterfaceArg {
    #[value(name = "dsData")]
    Ds,
    #[value(name = "keyData")]
    Key,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum GluePolicyArg {
    Narrow,
    Wide,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum FramesArg {
    Failed,
    All,
}

/// The names of the options are those of ICANN's input parameters.
#[derive(Debug, Args)]
pub struct RstArgs {
    #[command(flatten)]
    service: EppServerArgs,
    /// A TLD to test in
    #[arg(long = "tld", value_name = "TLD", required_unless_present_any = ["deposit", "rdap", "sunrise_tld", "claims_tld"])]
    zones: Vec<String>,
    /// Only check the mailbox in the TLDs' SOA records, at this public name server
    #[arg(long, value_name = "IP:PORT", conflicts_with_all = ["deposit", "rdap", "cases"])]
    dns: Option<SocketAddr>,
    /// Only this case
    #[arg(long = "case", value_name = "CASE")]
    cases: Vec<String>,
    /// Show the frames behind each finding
    #[arg(long, value_enum)]
    frames: Option<FramesArg>,
    /// Make the same random values again
    #[arg(long, value_name = "NUMBER")]
    seed: Option<u64>,
    #[command(flatten)]
    one: FirstRegistrarArgs,
    #[command(flatten)]
    two: SecondRegistrarArgs,
    #[command(flatten)]
    registry: RegistryArgs,
    #[command(flatten)]
    rdap_service: RdapArgs,
    #[command(flatten)]
    escrow: escrow::EscrowArgs,
    #[command(flatten)]
    idn: IdnArgs,
    #[command(flatten)]
    trademarks: trademarks::TrademarkArgs,
}

#[derive(Debug, Args)]
#[command(next_help_heading = "The first registrar")]
struct FirstRegistrarArgs {
    /// Its clID
    #[arg(long, value_name = "CLID", required_unless_present_any = ["deposit", "rdap", "dns"], conflicts_with_all = ["deposit", "rdap", "dns"])]
    clid01: Option<String>,
    /// A file whose first line is its password [default: ask at the terminal]
    #[arg(long, value_name = "FILE")]
    pwd01_file: Option<PathBuf>,
    /// Its certificate, PEM
    #[arg(long, value_name = "FILE", requires = "key01")]
    certificate01: Option<PathBuf>,
    /// The certificate's key, PEM
    #[arg(long, value_name = "FILE", requires = "certificate01")]
    key01: Option<PathBuf>,
    /// Whether its domains have contacts
    #[arg(long, value_enum)]
    clid01_data_model: Option<DataModelArg>,
}

#[derive(Debug, Args)]
#[command(next_help_heading = "The second registrar")]
struct SecondRegistrarArgs {
    /// Its clID
    #[arg(long, value_name = "CLID", required_unless_present_any = ["deposit", "rdap", "dns"], conflicts_with_all = ["deposit", "rdap", "dns"])]
    clid02: Option<String>,
    /// As for the first
    #[arg(long, value_name = "FILE")]
    pwd02_file: Option<PathBuf>,
    /// As for the first
    #[arg(long, value_name = "FILE", requires = "key02")]
    certificate02: Option<PathBuf>,
    /// As for the first
    #[arg(long, value_name = "FILE", requires = "certificate02")]
    key02: Option<PathBuf>,
    /// As for the first
    #[arg(long, value_enum)]
    clid02_data_model: Option<DataModelArg>,
}

#[derive(Debug, Args)]
#[command(next_help_heading = "The registry's properties (detected if not given)")]
struct RegistryArgs {
    /// Whether domains have contacts, for both registrars
    #[arg(long, value_enum, conflicts_with_all = ["clid01_data_model", "clid02_data_model"])]
    data_model: Option<DataModelArg>,
    /// How domains name their name servers
    #[arg(long, value_enum)]
    host_model: Option<HostModelArg>,
    /// What registrars send for DNSSEC
    #[arg(long, value_enum)]
    secdns_interface: Option<DnssecInterfaceArg>,
    /// A domain that another registrar has; one for each TLD
    #[arg(long, value_name = "DOMAIN")]
    registered_name: Vec<String>,
    /// A host that exists
    #[arg(long, value_name = "HOST")]
    registered_nameserver: Vec<String>,
    /// A contact that exists
    #[arg(long, value_name = "ID")]
    registered_contact: Vec<String>,
    /// A contact that a domain must have: admin, tech or billing
    #[arg(long, value_name = "TYPE")]
    required_contact_type: Option<Vec<String>>,
    /// An optional element of contacts that the registry does not take
    #[arg(long, value_name = "ELEMENT", value_parser = CONTACT_ELEMENTS)]
    without_contact_element: Vec<String>,
    /// The form of postal data that the registry accepts, int or loc [default: both]
    #[arg(long, value_name = "TYPE", value_parser = ["int", "loc"])]
    postal_info: Option<String>,
    /// Which glue the zone holds. Namingo's is wide; with narrow, epp-26 is skipped
    #[arg(long, value_enum, default_value = "narrow")]
    glue_policy: GluePolicyArg,
    /// A file with an `<extension>` that every login needs
    #[arg(long, value_name = "FILE")]
    login_extension: Option<PathBuf>,
    /// The registry only changes its provider, so it need not offer launch phases
    #[arg(long)]
    rsp_change: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum VariantsArg {
    Blocked,
    Registrant,
}

#[derive(Debug, Args)]
#[command(next_help_heading = "Internationalized names")]
struct IdnArgs {
    /// ICANN's test labels for an IDN table of the TLDs: a YAML file from its repository rst-idn-test-labels
    #[arg(long, value_name = "FILE")]
    idn_labels: Vec<PathBuf>,
    /// Who may register the allocatable variants of a name
    #[arg(long, value_enum, default_value = "blocked")]
    variants: VariantsArg,
    /// A TLD that takes no ASCII names; only the IDN cases run in it
    #[arg(long, value_name = "TLD", requires = "idn_labels")]
    idn_only: Vec<String>,
    /// A file with the `<extension>` that names a table, with <!-- tag --> in it [default: idn-1.0]
    #[arg(long, value_name = "FILE")]
    idn_extension: Option<PathBuf>,
}

impl IdnArgs {
    fn inputs(&self) -> Result<rst::RstIdn, CliError> {
        let read = |path: &PathBuf| input::read_text(path, input::SMALL_FILE_MAX);
        let labels = |path: &PathBuf| {
            let message = format!(
                "{}: this is not a file of ICANN's test labels, with tag and allocatableLabels",
                path.display()
            );
            rst::IdnLabels::parse(&read(path)?).ok_or(CliError::Usage(message))
        };
        Ok(rst::RstIdn {
            tables: self.idn_labels.iter().map(labels).collect::<Result<_, _>>()?,
            allocates_variants: self.variants == VariantsArg::Registrant,
            only: self.idn_only.iter().map(|tld| tld.trim_matches('.').to_lowercase()).collect(),
            extension: self.idn_extension.as_ref().map(read).transpose()?,
        })
    }
}

impl RstCommand {
    pub fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        match self {
            RstCommand::Cases(options) => {
                let all: Vec<[String; 2]> = rst::all()
                    .chain(rst::RDAP_CASES)
                    .chain(rst::DNS_CASES)
                    .chain(rst::escrow_cases())
                    .map(|(id, what)| [id.into(), what.into()])
                    .collect();
                options.show(all, ["CASE", "WHAT IT IS ABOUT"], Clone::clone)
            }
            RstCommand::Run(run) => run.run(target),
        }
    }
}

impl RstArgs {
    fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        if let Some(server) = self.dns {
            let report = rst::run_dns(server, &self.zones);
            let is_passed = report.count(Verdict::Failed) == 0;
            return Ok(CommandOutput::new(&report, render_report(&report, None))?.with_success(is_passed));
        }

        let rdap = self.rdap_service.rdap.as_deref();
        let known: Vec<&str> = match rdap {
            Some(_) => rst::RDAP_CASES.map(|(id, _)| id).into(),
            None => rst::all().chain(rst::escrow_cases()).map(|(id, _)| id).collect(),
        };
        if let Some(unknown) = self.cases.iter().find(|case| !known.contains(&case.as_str())) {
            return Err(CliError::Usage(format!(
                "there is no case {unknown}; `namingo-admin rst cases` lists them, and those of RDAP need --rdap, that of DNS only --dns"
            )));
        }

        if self.escrow.is_wanted(&self.cases)? {
            let has_host_objects =
                self.registry.host_model.map(|model| matches!(model, HostModelArg::Objects));
            let report =
                self.escrow.run(&self.zones, &self.cases, self.registry.data_model, has_host_objects)?;
            let is_passed = report.count(Verdict::Failed) == 0;
            return Ok(CommandOutput::new(&report, render_report(&report, None))?.with_success(is_passed));
        }

        if let Some(url) = rdap {
            let seed = self.seed.unwrap_or_else(|| random::u64() >> 16);
            let report =
                rst::run_rdap(&self.rdap_service.inputs(url, self.service.ca.clone(), &self.cases, seed)?);
            let complete = report.count(Verdict::Failed) == 0;
            return Ok(
                CommandOutput::new(&report, render_report(&report, Some(seed)))?.with_success(complete)
            );
        }

        let frames = self.frames;
        let inputs = self.inputs(&self.service.resolve(target)?)?;
        let mut last = ("", String::new());
        let mut report = rst::run(&inputs, &mut |finding: &Finding| {
            if (last.0, &last.1) != (finding.case, &finding.zone) {
                last = (finding.case, finding.zone.clone());
                output::note(&format!("{} {}", finding.case, finding.zone));
            }
        });

        let keeps_frames = |finding: &Finding| match frames {
            None => false,
            Some(FramesArg::All) => true,
            Some(FramesArg::Failed) => finding.verdict == Verdict::Failed,
        };
        report.findings.iter_mut().filter(|finding| !keeps_frames(finding)).for_each(|f| f.exchanges.clear());

        let complete = report.count(Verdict::Failed) == 0;
        Ok(CommandOutput::new(&report, render_report(&report, Some(inputs.seed)))?.with_success(complete))
    }

    fn inputs(&self, endpoint: &EppEndpoint) -> Result<RstInputs, CliError> {
        let one = &self.one;
        let two = &self.two;
        let registry = &self.registry;
        let extension =
            registry.login_extension.as_ref().map(|path| input::read_text(path, input::SMALL_FILE_MAX));
        let extension = extension.transpose()?;

        let registrar =
            |clid: &str, password: &Option<PathBuf>, identity: Option<_>, data: Option<DataModelArg>| {
                let mut login = endpoint.login(clid, password.as_deref())?;
                login.extension.clone_from(&extension);
                let has_certificate = identity.is_some();
                let data = data.or(registry.data_model).and_then(|data| match data {
                    DataModelArg::Minimum => Some(rst::RstDataModel::Minimum),
                    DataModelArg::Maximum => Some(rst::RstDataModel::Maximum),
                    DataModelArg::PerRegistrar => None,
                });
                Ok::<_, CliError>(RstRegistrar {
                    login,
                    tls: endpoint.tls(identity.as_ref())?,
                    has_certificate,
                    data,
                })
            };

        let first = identity(one.certificate01.as_ref(), one.key01.as_ref());
        let second = identity(two.certificate02.as_ref(), two.key02.as_ref());
        let without = |element: &&str| !registry.without_contact_element.iter().any(|known| known == element);

        Ok(RstInputs {
            hosts: endpoint.hosts.clone(),
            servers: endpoint.servers(&endpoint.tls(None)?)?,
            tlds: self
                .zones
                .iter()
                .map(|zone| registry::types::idn::pasted_name(zone).into_owned())
                .collect(),
            registrars: [
                registrar(
                    one.clid01.as_deref().unwrap_or_default(),
                    &one.pwd01_file,
                    first,
                    one.clid01_data_model,
                )?,
                registrar(
                    two.clid02.as_deref().unwrap_or_default(),
                    &two.pwd02_file,
                    second,
                    two.clid02_data_model,
                )?,
            ],
            host_model: registry.host_model.map(|model| match model {
                HostModelArg::Objects => rst::RstHostModel::Objects,
                HostModelArg::Attributes => rst::RstHostModel::Attributes,
            }),
            dnssec: registry.secdns_interface.map(|interface| match interface {
                DnssecInterfaceArg::Ds => rst::RstDnssecInterface::Ds,
                DnssecInterfaceArg::Key => rst::RstDnssecInterface::Key,
            }),
            registered_names: registry.registered_name.clone(),
            registered_hosts: registry.registered_nameserver.clone(),
            registered_contacts: registry.registered_contact.clone(),
            contact_types: registry.required_contact_type.clone(),
            contact_elements: CONTACT_ELEMENTS
                .iter()
                .filter(|e| without(e))
                .map(|e| (*e).to_owned())
                .collect(),
            postal_types: registry.postal_info.iter().cloned().collect(),
            wide_glue: registry.glue_policy == GluePolicyArg::Wide,
            launch: !registry.rsp_change,
            idn: self.idn.inputs()?,
            trademarks: self.trademarks.inputs()?,
            cases: self.cases.clone(),
            seed: self.seed.unwrap_or_else(|| random::u64() >> 16),
        })
    }
}

/// A frame with a margin, so that none of its lines passes for one of the report.
fn render_frame(xml: &str) -> String {
    Vec::from_iter(indented(xml).lines().map(|line| format!("  {}", line.replace('\t', "  ")))).join("\n")
}

fn render_report(report: &RstReport, seed: Option<u64>) -> String {
    let seed = seed.map(|seed| format!(" (--seed {seed})")).unwrap_or_default();
    let row = |f: &Finding| {
        let case = if f.zone.is_empty() { f.case.to_owned() } else { format!("{} .{}", f.case, f.zone) };
        [case, f.verdict.to_string(), f.what.clone(), f.expected.clone(), f.received.clone()]
    };
    let rows: Vec<[String; 5]> = report.findings.iter().map(row).collect();
    let mut text = columns(["CASE", "RESULT", "WHAT", "EXPECTED", "RECEIVED"], &rows);

    for finding in &report.findings {
        if !finding.exchanges.is_empty() || finding.verdict == Verdict::Failed {
            let _ = writeln!(text, "\n{} {}: {}", finding.case, finding.verdict, finding.what);
        }
        if finding.verdict == Verdict::Failed
            && let Some(explained) = rst::explain(&finding.error)
        {
            let _ = writeln!(text, "{}: {explained}", finding.error);
        }

        for exchange in &finding.exchanges {
            let _ = writeln!(
                text,
                "\n{} to {}:\n{}\n\nanswer:\n{}",
                exchange.registrar,
                exchange.server,
                render_frame(&exchange.command),
                render_frame(&exchange.answer)
            );
        }
    }

    let count = |verdict| report.count(verdict);
    let _ = writeln!(
        text,
        "\n{} passed, {} failed, {} with a warning, {} skipped{seed}",
        count(Verdict::Passed),
        count(Verdict::Failed),
        count(Verdict::Warning),
        count(Verdict::Skipped)
    );
    text
}
