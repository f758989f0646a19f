//! Writes deposits in the CSV model.

use super::{
    DISCLOSED,
    csv_definition::crc32,
    xml_writer::{XmlWriter, ip_version, name_state, normalized},
};
use crate::{
    AddressRecord, ContactRecord, DepositHeader, DomainRecord, HostRecord, ObjectRecord, PhoneRecord,
    RecordKind, RecordMeta, RecordTime, RegistrarRecord, TransferRecord, error::SourceError,
    input_file::InputFile, write_any_format::create,
};
use csv::Writer;
use durable::FileWriter;
use std::{
    collections::BTreeMap,
    io::BufWriter,
    path::{Path, PathBuf},
};

/// A CSV file: the element that describes it, its name, and its fields as that element has them.
type Table = (&'static str, &'static str, &'static [&'static str]);

const DOMAIN: &str = "csvDomain:fName parent=\"true\"";
const CONTACT: &str = "csvContact:fId parent=\"true\"";
const HOST: &str = "rdeCsv:fRoid parent=\"true\"";

const TABLES: &[Table] = &[
    (
        "csvDomain",
        "domain",
        &[
            "csvDomain:fName",
            "rdeCsv:fRoid",
            "rdeCsv:fRegistrant",
            "rdeCsv:fClID",
            "rdeCsv:fCrRr",
            "rdeCsv:fCrDate",
            "rdeCsv:fUpRr",
            "rdeCsv:fUpDate",
            "rdeCsv:fExDate",
            "rdeCsv:fTrDate",
            "rdeCsv:fUName",
            "rdeCsv:fIdnTableId",
            "csvDomain:fOriginalName",
        ],
    ),
    ("csvDomain", "domainContacts", &[DOMAIN, "csvContact:fId", "csvDomain:fContactType"]),
    (
        "csvDomain",
        "domainStatuses",
        &[DOMAIN, "csvDomain:fStatus", "rdeCsv:fStatusDescription", "csvDomain:fRgpStatus"],
    ),
    ("csvDomain", "domainNameServers", &[DOMAIN, "csvHost:fName"]),
    (
        "csvDomain",
        "domainNameServersAddresses",
        &[DOMAIN, "csvHost:fName", "csvHost:fAddr", "csvHost:fAddrVersion"],
    ),
    (
        "csvDomain",
        "dnssec",
        &[DOMAIN, "csvDomain:fKeyTag", "csvDomain:fDsAlg", "csvDomain:fDigestType", "csvDomain:fDigest"],
    ),
    (
        "csvDomain",
        "dnssecKeys",
        &[DOMAIN, "csvDomain:fFlags", "csvDomain:fProtocol", "csvDomain:fKeyAlg", "csvDomain:fPubKey"],
    ),
    (
        "csvDomain",
        "domainTransfer",
        &[DOMAIN, TRANSFER[0], TRANSFER[1], TRANSFER[2], TRANSFER[3], TRANSFER[4], "rdeCsv:fExDate"],
    ),
    (
        "csvHost",
        "host",
        &[
            "csvHost:fName",
            "rdeCsv:fRoid",
            "rdeCsv:fClID",
            "rdeCsv:fCrRr",
            "rdeCsv:fCrDate",
            "rdeCsv:fUpRr",
            "rdeCsv:fUpDate",
            "rdeCsv:fTrDate",
        ],
    ),
    ("csvHost", "hostStatuses", &[HOST, "csvHost:fStatus", "rdeCsv:fStatusDescription"]),
    (
        "csvHost",
        "hostAddresses",
        &[HOST, "csvHost:fAddr isRequired=\"true\"", "csvHost:fAddrVersion isRequired=\"true\""],
    ),
    (
        "csvContact",
        "contact",
        &[
            "csvContact:fId",
            "rdeCsv:fRoid",
            "csvContact:fVoice",
            "csvContact:fVoiceExt",
            "csvContact:fFax",
            "csvContact:fFaxExt",
            "csvContact:fEmail",
            "rdeCsv:fClID",
            "rdeCsv:fCrRr",
            "rdeCsv:fCrDate",
            "rdeCsv:fUpRr",
            "rdeCsv:fUpDate",
            "rdeCsv:fTrDate",
        ],
    ),
    ("csvContact", "contactStatuses", &[CONTACT, "csvContact:fStatus", "rdeCsv:fStatusDescription"]),
    (
        "csvContact",
        "contactPostal",
        &[
            CONTACT,
            "csvContact:fPostalType",
            "csvContact:fName",
            "csvContact:fOrg",
            "csvContact:fStreet index=\"0\"",
            "csvContact:fStreet index=\"1\"",
            "csvContact:fStreet index=\"2\"",
            "csvContact:fCity",
            "csvContact:fSp",
            "csvContact:fPc",
            "csvContact:fCc",
        ],
    ),
    (
        "csvContact",
        "contactTransfer",
        &[CONTACT, TRANSFER[0], TRANSFER[1], TRANSFER[2], TRANSFER[3], TRANSFER[4]],
    ),
    (
        "csvContact",
        "contactDisclose",
        &[
            CONTACT,
            "csvContact:fDiscloseFlag",
            DISCLOSED[0].0,
            DISCLOSED[1].0,
            DISCLOSED[2].0,
            DISCLOSED[3].0,
            DISCLOSED[4].0,
            DISCLOSED[5].0,
            DISCLOSED[6].0,
            DISCLOSED[7].0,
            DISCLOSED[8].0,
        ],
    ),
    (
        "csvRegistrar",
        "registrar",
        &[
            "csvRegistrar:fId",
            "csvRegistrar:fName isLoc=\"true\"",
            "csvRegistrar:fGurid isRequired=\"false\"",
            "csvRegistrar:fStatus",
            "csvContact:fStreet isLoc=\"true\" index=\"0\"",
            "csvContact:fStreet isLoc=\"true\" index=\"1\"",
            "csvContact:fStreet isLoc=\"true\" index=\"2\"",
            "csvContact:fCity isLoc=\"true\" isRequired=\"false\"",
            "csvContact:fSp isLoc=\"true\"",
            "csvContact:fPc isLoc=\"true\"",
            "csvContact:fCc isLoc=\"true\" isRequired=\"false\"",
            "csvContact:fVoice",
            "csvContact:fFax",
            "csvContact:fEmail isRequired=\"false\"",
            "rdeCsv:fUrl",
            "csvRegistrar:fWhoisUrl",
            "rdeCsv:fCrDate",
            "rdeCsv:fUpDate",
        ],
    ),
    (
        "csvNNDN",
        "NNDN",
        &["csvNNDN:fAName", "csvNNDN:fNameState", "rdeCsv:fCrDate", "rdeCsv:fUName", "rdeCsv:fIdnTableId"],
    ),
    ("csvIDN", "idnLanguage", &["rdeCsv:fIdnTableId isRequired=\"true\"", "rdeCsv:fUrl isRequired=\"true\""]),
];

const TRANSFER: [&str; 5] =
    ["rdeCsv:fTrStatus", "rdeCsv:fReRr", "rdeCsv:fReDate", "rdeCsv:fAcRr", "rdeCsv:fAcDate"];

/// The tables of the kinds that a deposit has.
fn tables(header: &DepositHeader) -> Vec<Table> {
    let namespaces = header.counts("csv", &BTreeMap::new());
    TABLES
        .iter()
        .copied()
        .filter(|(own, ..)| namespaces.iter().any(|(namespace, _)| namespace == own))
        .collect()
}

/// A deposit in an XML file and CSV files.
pub(crate) struct CsvDepositWriter {
    folder: PathBuf,
    header: DepositHeader,
    files: BTreeMap<&'static str, Writer<BufWriter<FileWriter>>>,
}

impl CsvDepositWriter {
    pub fn create(folder: &Path, header: &DepositHeader) -> Result<CsvDepositWriter, SourceError> {
        let mut files = BTreeMap::new();
        for (_, name, _) in tables(header) {
            let file = create(&folder.join(format!("{name}.csv")))?;
            files.insert(name, Writer::from_writer(BufWriter::new(file)));
        }
        let mut writer = CsvDepositWriter { folder: folder.to_owned(), header: header.clone(), files };
        header.idn_tables.iter().try_for_each(|table| writer.row("idnLanguage", &[&table.id, &table.url]))?;
        Ok(writer)
    }

    fn row(&mut self, name: &str, cells: &[&str]) -> Result<(), SourceError> {
        let Some(file) = self.files.get_mut(name) else { return Ok(()) };
        let written = file.write_record(cells.iter().map(|cell| normalized(cell).into_owned()));
        written.map_err(|cause| SourceError::in_file(&self.folder.join(format!("{name}.csv")), cause))
    }

    pub fn add(&mut self, object: &ObjectRecord) -> Result<(), SourceError> {
        match object {
            ObjectRecord::Domain(domain) => self.domain(domain),
            ObjectRecord::Host(host) => self.host(host),
            ObjectRecord::Contact(contact) => self.contact(contact),
            ObjectRecord::Registrar(registrar) => self.registrar(registrar),
            ObjectRecord::Reserved(reserved) => {
                let state = name_state(&reserved.state).unwrap_or_default();
                let idn = reserved.idn.as_ref();
                let unicode = idn.and_then(|idn| idn.unicode_name.as_ref());
                let table = idn.map(|idn| &idn.table);
                self.row(
                    "NNDN",
                    &[&reserved.name, state, &time(reserved.created), text(unicode), text(table)],
                )
            }
        }
    }

    pub fn finish(self, counts: &BTreeMap<RecordKind, u64>) -> Result<(), SourceError> {
        for (name, file) in self.files {
            let path = self.folder.join(format!("{name}.csv"));
            let out = file.into_inner().map_err(|cause| SourceError::in_file(&path, cause))?;
            let synced = out.into_inner().map_err(|cause| SourceError::in_file(&path, cause))?;
            synced.finish().map_err(SourceError::io(&path))?;
        }

        // The XML comes last, because it contains the checksums of the finished CSV files.
        let xml = self.folder.join("deposit.xml");
        let mut writer = XmlWriter::new(Box::new(create(&xml)?), &xml, &self.header, "csv")?;
        for part in tables(&self.header).chunk_by(|one, other| one.0 == other.0) {
            let space = part[0].0;
            writer.raw(&format!("<{space}:contents>\n"))?;
            for (_, name, fields) in part {
                let path = self.folder.join(format!("{name}.csv"));
                let sum = crc32(&InputFile::on_disk(&path)).map_err(SourceError::io(&path))?;
                // RFC 9022 has both forms of DNSSEC data under one name
                let table = if *name == "dnssecKeys" { "dnssec" } else { name };
                let element = |field: &&str| match *field {
                    "rdeCsv:fRegistrant" if self.header.requires_registrant => {
                        format!("<{field} isRequired=\"true\"/>")
                    }
                    _ => format!("<{field}/>"),
                };
                let fields: String = fields.iter().map(element).collect();
                writer.raw(&format!(
                    "<rdeCsv:csv name=\"{table}\" sep=\",\"><rdeCsv:fields>{fields}</rdeCsv:fields><rdeCsv:files>\
                     <rdeCsv:file cksum=\"{sum}\">{name}.csv</rdeCsv:file></rdeCsv:files></rdeCsv:csv>\n"
                ))?;
            }
            writer.raw(&format!("</{space}:contents>\n"))?;
        }

        writer.finish(&self.header, "csv", counts)
    }

    fn statuses(&mut self, table: &str, parent: &str, meta: &RecordMeta) -> Result<(), SourceError> {
        meta.all_statuses().into_iter().try_for_each(|(word, text)| self.row(table, &[parent, word, text]))
    }

    /// Every row needs a status (RFC 9022 section 5.1.2.1.3), so grace periods stand beside `pendingDelete` or the first one.
    fn domain_statuses(&mut self, domain: &DomainRecord) -> Result<(), SourceError> {
        let statuses = domain.past.all_statuses();
        let status_index = statuses.iter().position(|(word, _)| *word == "pendingDelete").unwrap_or(0);
        for (index, (word, text)) in statuses.into_iter().enumerate() {
            let periods = if index == status_index { domain.rgp.as_slice() } else { &[] };
            if periods.is_empty() {
                self.row("domainStatuses", &[&domain.name, word, text, ""])?;
            }
            for rgp in periods {
                let end = rgp.text();
                let parts: Vec<_> = [text, &end].into_iter().filter(|part| !part.is_empty()).collect();
                self.row("domainStatuses", &[&domain.name, word, &parts.join("; "), &rgp.status])?;
            }
        }
        Ok(())
    }

    fn transfer(&mut self, table: &str, name: &str, meta: &RecordMeta) -> Result<(), SourceError> {
        let Some(TransferRecord { status, gaining, requested, acting, action, expiry }) = &meta.transfer
        else {
            return Ok(());
        };
        let requested = requested.to_string();
        let action = action.to_string();
        let expiry = time(*expiry);
        let cells = [name, status, gaining, &requested, acting, &action, &expiry];
        self.row(table, if table == "domainTransfer" { &cells } else { &cells[..6] })
    }

    fn domain(&mut self, domain: &DomainRecord) -> Result<(), SourceError> {
        let name = domain.name.as_str();
        let meta = &domain.past;
        let idn = domain.idn.as_ref();
        self.row(
            "domain",
            &[
                name,
                text(meta.roid.as_ref()),
                text(domain.registrant.as_ref()),
                &meta.registrar,
                text(meta.creator.as_ref()),
                &time(meta.created),
                text(meta.updater.as_ref()),
                &time(meta.updated),
                &time(domain.expiry),
                &time(meta.transferred),
                text(idn.and_then(|idn| idn.unicode_name.as_ref())),
                text(idn.map(|idn| &idn.table)),
                text(idn.and_then(|idn| idn.original_name.as_ref())),
            ],
        )?;

        self.domain_statuses(domain)?;
        domain
            .contacts
            .iter()
            .try_for_each(|(role, handle)| self.row("domainContacts", &[name, handle, role]))?;

        domain.hosts.iter().try_for_each(|host| self.row("domainNameServers", &[name, host]))?;
        for server in &domain.attributes {
            // A name server without addresses still needs a row, or it would be missing from the deposit.
            if server.addresses.is_empty() {
                self.row("domainNameServersAddresses", &[name, &server.name, "", ""])?;
            }
            for address in &server.addresses {
                self.row("domainNameServersAddresses", &[name, &server.name, address, ip_version(address)])?;
            }
        }

        for key in &domain.keys {
            let [flags, protocol, algorithm] =
                [key.flags.to_string(), key.protocol.to_string(), key.algorithm.to_string()];
            self.row("dnssecKeys", &[name, &flags, &protocol, &algorithm, &key.key])?;
        }
        for ds in domain.ds.iter().filter(|_| domain.keys.is_empty()) {
            let [tag, algorithm, digest_type] =
                [ds.key_tag.to_string(), ds.algorithm.to_string(), ds.digest_type.to_string()];
            self.row("dnssec", &[name, &tag, &algorithm, &digest_type, &ds.digest])?;
        }

        self.transfer("domainTransfer", name, meta)
    }

    fn host(&mut self, host: &HostRecord) -> Result<(), SourceError> {
        let meta = &host.past;
        self.row(
            "host",
            &[
                &host.name,
                text(meta.roid.as_ref()),
                &meta.registrar,
                text(meta.creator.as_ref()),
                &time(meta.created),
                text(meta.updater.as_ref()),
                &time(meta.updated),
                &time(meta.transferred),
            ],
        )?;
        let roid = text(meta.roid.as_ref());
        self.statuses("hostStatuses", roid, meta)?;
        host.addresses
            .iter()
            .try_for_each(|address| self.row("hostAddresses", &[roid, address, ip_version(address)]))
    }

    fn contact(&mut self, contact: &ContactRecord) -> Result<(), SourceError> {
        let id = contact.id.as_str();
        let meta = &contact.past;
        let [(voice, voice_ext), (fax, fax_ext)] = [&contact.voice, &contact.fax].map(phone);
        self.row(
            "contact",
            &[
                id,
                text(meta.roid.as_ref()),
                voice,
                voice_ext,
                fax,
                fax_ext,
                &contact.email,
                &meta.registrar,
                text(meta.creator.as_ref()),
                &time(meta.created),
                text(meta.updater.as_ref()),
                &time(meta.updated),
                &time(meta.transferred),
            ],
        )?;

        self.statuses("contactStatuses", id, meta)?;
        for postal in &contact.postal {
            let kind = if postal.is_local { "loc" } else { "int" };
            let mut cells = vec![id, kind, &postal.name, text(postal.org.as_ref())];
            cells.extend(address_cells(&postal.address));
            self.row("contactPostal", &cells)?;
        }
        self.transfer("contactTransfer", id, meta)?;

        let Some(disclose) = &contact.disclose else { return Ok(()) };
        let flag = |is: bool| if is { "1" } else { "0" };
        let named = DISCLOSED.iter().map(|(_, item)| flag(disclose.items.iter().any(|known| known == item)));
        self.row("contactDisclose", &[id, flag(disclose.show)].into_iter().chain(named).collect::<Vec<_>>())
    }

    fn registrar(&mut self, registrar: &RegistrarRecord) -> Result<(), SourceError> {
        let iana = registrar.iana_id.map(|id| id.to_string()).unwrap_or_default();
        let created = time(registrar.created);
        let updated = time(registrar.updated);
        let nowhere = AddressRecord::default();
        let mut cells = vec![registrar.id.as_str(), &registrar.name, &iana, text(registrar.status.as_ref())];
        cells.extend(address_cells(registrar.address.as_ref().unwrap_or(&nowhere)));
        for value in
            [&registrar.phone, &registrar.fax, &registrar.email, &registrar.url, &registrar.whois_server]
        {
            cells.push(text(value.as_ref()));
        }
        cells.extend([created.as_str(), &updated]);
        self.row("registrar", &cells)
    }
}

fn text(value: Option<&String>) -> &str {
    value.map_or("", String::as_str)
}

fn time(value: Option<RecordTime>) -> String {
    value.map(|value| value.to_string()).unwrap_or_default()
}

fn phone(phone: &Option<PhoneRecord>) -> (&str, &str) {
    phone.as_ref().map_or(("", ""), |phone| (&phone.number, text(phone.extension.as_ref())))
}

/// Three lines of street, city, state, postal code, country.
fn address_cells(address: &AddressRecord) -> [&str; 7] {
    let line = |n: usize| address.street.get(n).map_or("", String::as_str);
    let state = text(address.state.as_ref());
    let code = text(address.postal_code.as_ref());
    [line(0), line(1), line(2), &address.city, state, code, &address.country]
}
