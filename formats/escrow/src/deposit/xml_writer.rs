//! Writes deposits in the XML model.

use super::{DISCLOSED, URN};
use crate::{
    AddressRecord, ContactRecord, DepositHeader, DomainRecord, HostRecord, IdnRecord, ObjectRecord,
    PhoneRecord, RecordKind, RecordMeta, RecordTime, RegistrarRecord, ReservedRecord, TransferRecord,
    error::SourceError,
};
use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet},
    io::{BufWriter, Write},
    path::{Path, PathBuf},
};

/// The namespaces that are declared although the menu may not list them.
const BORROWED: [&str; 5] = ["domain", "contact", "rgp", "epp", "rdePolicy"];
const BUFFER_BYTES: usize = 64 << 10;

/// The string types of the schemas, and XML 1.0 itself, can't hold these characters. They become spaces.
pub(super) fn normalized(text: &str) -> Cow<'_, str> {
    let is_bad = |c: char| c < ' ' || matches!(c, '\u{FFFE}' | '\u{FFFF}');
    if text.contains(is_bad) { text.replace(is_bad, " ").into() } else { text.into() }
}

/// A text, or the value of an attribute.
pub(super) fn escape(text: &str) -> Cow<'_, str> {
    quick_xml::escape::escape(normalized(text))
}

/// Writes an XML file piece by piece.
pub(super) struct XmlWriter {
    path: PathBuf,
    out: BufWriter<Box<dyn Write + Send>>,
}

impl XmlWriter {
    /// Writes everything up to the first object. `model` is `rde` or `csv`, and `path` is what messages call the file.
    pub fn new(
        out: Box<dyn Write + Send>,
        path: &Path,
        header: &DepositHeader,
        model: &str,
    ) -> Result<XmlWriter, SourceError> {
        let mut writer =
            XmlWriter { path: path.to_owned(), out: BufWriter::with_capacity(BUFFER_BYTES, out) };

        let uri = |namespace: &str| format!("{URN}{namespace}-1.0");
        let counted = header.counts(model, &BTreeMap::new());
        let menu: Vec<&str> =
            ["rdeHeader"].into_iter().chain(counted.iter().map(|(name, _)| name.as_str())).collect();
        // tables borrow each other's fields
        let tables = ["rdeCsv", "csvHost", "csvContact"].into_iter().filter(|_| model == "csv");
        let declared: BTreeSet<&str> = menu.iter().copied().chain(BORROWED).chain(tables).collect();
        let declared: String =
            declared.iter().map(|name| format!("\n  xmlns:{name}=\"{}\"", uri(name))).collect();

        let id = escape(&header.id);
        let resend = if header.resend > 0 { format!(" resend=\"{}\"", header.resend) } else { String::new() };
        writer.raw(&format!(
            "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<rde:deposit type=\"FULL\" id=\"{id}\"{resend}\n  \
             xmlns:rde=\"{URN}rde-1.0\"\n  xmlns:secDNS=\"{URN}secDNS-1.1\"{declared}>\n"
        ))?;

        writer.leaf("rde:watermark", &header.watermark.to_string())?;
        writer.raw("<rde:rdeMenu>")?;
        writer.leaf("rde:version", "1.0")?;
        for namespace in menu {
            writer.leaf("rde:objURI", &uri(namespace))?;
        }
        writer.raw("</rde:rdeMenu>\n<rde:contents>\n")?;
        Ok(writer)
    }

    pub fn raw(&mut self, xml: &str) -> Result<(), SourceError> {
        self.out.write_all(xml.as_bytes()).map_err(SourceError::io(&self.path))
    }

    /// An element with a text.
    pub fn leaf(&mut self, tag: &str, text: &str) -> Result<(), SourceError> {
        let name = tag.split(' ').next().unwrap_or(tag);
        ["<", tag, ">", &escape(text), "</", name, ">"].into_iter().try_for_each(|piece| self.raw(piece))
    }

    fn optional_leaf(&mut self, tag: &str, text: Option<&String>) -> Result<(), SourceError> {
        text.map_or(Ok(()), |text| self.leaf(tag, text))
    }

    fn time(&mut self, tag: &str, time: Option<RecordTime>) -> Result<(), SourceError> {
        time.map_or(Ok(()), |time| self.leaf(tag, &time.to_string()))
    }

    /// Writes the EPP parameters and the object counts, and ends the file.
    pub fn finish(
        mut self,
        header: &DepositHeader,
        model: &str,
        counts: &BTreeMap<RecordKind, u64>,
    ) -> Result<(), SourceError> {
        if !header.objects.is_empty() {
            self.epp_parameters(header)?;
        }
        self.raw(&header.to_xml(model, counts))?;
        self.raw("</rde:contents>\n</rde:deposit>\n")?;
        self.out.flush().map_err(SourceError::io(&self.path))
    }

    fn epp_parameters(&mut self, header: &DepositHeader) -> Result<(), SourceError> {
        self.raw("<rdeEppParams:eppParams>")?;
        self.leaf("rdeEppParams:version", "1.0")?;
        self.leaf("rdeEppParams:lang", "en")?;
        for uri in &header.objects {
            self.leaf("rdeEppParams:objURI", uri)?;
        }
        self.raw("<rdeEppParams:svcExtension>")?;
        for uri in &header.extensions {
            self.leaf("epp:extURI", uri)?;
        }
        self.raw(
            "</rdeEppParams:svcExtension><rdeEppParams:dcp><epp:access><epp:all/></epp:access><epp:statement>\
             <epp:purpose><epp:admin/><epp:prov/></epp:purpose><epp:recipient><epp:ours/><epp:public/></epp:recipient>\
             <epp:retention><epp:stated/></epp:retention></epp:statement></rdeEppParams:dcp>\
             </rdeEppParams:eppParams>\n",
        )
    }
}

/// A deposit in one XML file.
pub(crate) struct XmlDepositWriter {
    writer: XmlWriter,
    header: DepositHeader,
}

impl XmlDepositWriter {
    pub fn new(
        out: Box<dyn Write + Send>,
        path: &Path,
        header: &DepositHeader,
    ) -> Result<XmlDepositWriter, SourceError> {
        let mut writer = XmlWriter::new(out, path, header, "rde")?;
        for table in &header.idn_tables {
            writer.raw(&format!("<rdeIDN:idnTableRef id=\"{}\">", escape(&table.id)))?;
            writer.leaf("rdeIDN:url", &table.url)?;
            writer.leaf("rdeIDN:urlPolicy", &table.policy_url)?;
            writer.raw("</rdeIDN:idnTableRef>\n")?;
        }
        if header.requires_registrant {
            writer.raw(
                "<rdePolicy:policy scope=\"//rde:deposit/rde:contents/rdeDomain:domain\" element=\"rdeDomain:registrant\"/>\n",
            )?;
        }
        Ok(XmlDepositWriter { writer, header: header.clone() })
    }

    pub fn add(&mut self, object: &ObjectRecord) -> Result<(), SourceError> {
        let writer = &mut self.writer;
        match object {
            ObjectRecord::Domain(domain) => writer.domain(domain)?,
            ObjectRecord::Host(host) => writer.host(host)?,
            ObjectRecord::Contact(contact) => writer.contact(contact)?,
            ObjectRecord::Registrar(registrar) => writer.registrar(registrar)?,
            ObjectRecord::Reserved(reserved) => writer.reserved(reserved)?,
        }
        writer.raw("\n")
    }

    pub fn finish(self, counts: &BTreeMap<RecordKind, u64>) -> Result<(), SourceError> {
        self.writer.finish(&self.header, "rde", counts)
    }
}

/// The word of RFC 9022 for the state of a reserved name. `None`: deposits have no such names.
pub(super) fn name_state(state: &str) -> Option<&'static str> {
    match state {
        "blocked" => Some("blocked"),
        "reserved" | "token" => Some("withheld"),
        _ => None,
    }
}

impl XmlWriter {
    fn statuses(&mut self, namespace: &str, meta: &RecordMeta) -> Result<(), SourceError> {
        for (word, text) in meta.all_statuses() {
            self.leaf(&format!("{namespace}:status s=\"{}\"", escape(word)), text)?;
        }
        Ok(())
    }

    fn sponsor_and_dates(
        &mut self,
        namespace: &str,
        meta: &RecordMeta,
        expiry: Option<RecordTime>,
    ) -> Result<(), SourceError> {
        self.leaf(&format!("{namespace}:clID"), &meta.registrar)?;
        self.optional_leaf(&format!("{namespace}:crRr"), meta.creator.as_ref())?;
        self.time(&format!("{namespace}:crDate"), meta.created)?;
        self.time(&format!("{namespace}:exDate"), expiry)?;
        self.optional_leaf(&format!("{namespace}:upRr"), meta.updater.as_ref())?;
        self.time(&format!("{namespace}:upDate"), meta.updated)
    }

    fn transferred(&mut self, namespace: &str, meta: &RecordMeta) -> Result<(), SourceError> {
        self.time(&format!("{namespace}:trDate"), meta.transferred)?;
        let Some(TransferRecord { status, gaining, requested, acting, action, expiry }) = &meta.transfer
        else {
            return Ok(());
        };
        self.raw(&format!("<{namespace}:trnData>"))?;
        self.leaf(&format!("{namespace}:trStatus"), status)?;
        self.leaf(&format!("{namespace}:reRr"), gaining)?;
        self.time(&format!("{namespace}:reDate"), Some(*requested))?;
        self.leaf(&format!("{namespace}:acRr"), acting)?;
        self.time(&format!("{namespace}:acDate"), Some(*action))?;
        self.time(&format!("{namespace}:exDate"), *expiry)?;
        self.raw(&format!("</{namespace}:trnData>"))
    }

    fn domain(&mut self, domain: &DomainRecord) -> Result<(), SourceError> {
        self.raw("<rdeDomain:domain>")?;
        self.leaf("rdeDomain:name", &domain.name)?;
        self.optional_leaf("rdeDomain:roid", domain.past.roid.as_ref())?;
        self.idn("rdeDomain", domain.idn.as_ref())?;
        self.statuses("rdeDomain", &domain.past)?;
        for rgp in &domain.rgp {
            self.leaf(&format!("rdeDomain:rgpStatus s=\"{}\"", escape(&rgp.status)), &rgp.text())?;
        }

        self.optional_leaf("rdeDomain:registrant", domain.registrant.as_ref())?;
        for (role, handle) in &domain.contacts {
            self.leaf(&format!("rdeDomain:contact type=\"{}\"", escape(role)), handle)?;
        }

        if !domain.hosts.is_empty() || !domain.attributes.is_empty() {
            self.raw("<rdeDomain:ns>")?;
            domain.hosts.iter().try_for_each(|host| self.leaf("domain:hostObj", host))?;
            for server in &domain.attributes {
                self.raw("<domain:hostAttr>")?;
                self.leaf("domain:hostName", &server.name)?;
                server
                    .addresses
                    .iter()
                    .try_for_each(|address| self.ip_address("domain:hostAddr", address))?;
                self.raw("</domain:hostAttr>")?;
            }
            self.raw("</rdeDomain:ns>")?;
        }

        self.sponsor_and_dates("rdeDomain", &domain.past, domain.expiry)?;
        self.secdns(domain)?;
        self.transferred("rdeDomain", &domain.past)?;
        self.raw("</rdeDomain:domain>")
    }

    /// Keys or records, never both: the records follow from the keys.
    fn secdns(&mut self, domain: &DomainRecord) -> Result<(), SourceError> {
        if domain.keys.is_empty() && domain.ds.is_empty() {
            return Ok(());
        }
        self.raw("<rdeDomain:secDNS>")?;
        for key in &domain.keys {
            self.raw("<secDNS:keyData>")?;
            self.leaf("secDNS:flags", &key.flags.to_string())?;
            self.leaf("secDNS:protocol", &key.protocol.to_string())?;
            self.leaf("secDNS:alg", &key.algorithm.to_string())?;
            self.leaf("secDNS:pubKey", &key.key)?;
            self.raw("</secDNS:keyData>")?;
        }
        for ds in domain.ds.iter().filter(|_| domain.keys.is_empty()) {
            self.raw("<secDNS:dsData>")?;
            self.leaf("secDNS:keyTag", &ds.key_tag.to_string())?;
            self.leaf("secDNS:alg", &ds.algorithm.to_string())?;
            self.leaf("secDNS:digestType", &ds.digest_type.to_string())?;
            self.leaf("secDNS:digest", &ds.digest)?;
            self.raw("</secDNS:dsData>")?;
        }
        self.raw("</rdeDomain:secDNS>")
    }

    fn ip_address(&mut self, tag: &str, address: &str) -> Result<(), SourceError> {
        self.leaf(&format!("{tag} ip=\"{}\"", ip_version(address)), address)
    }

    fn host(&mut self, host: &HostRecord) -> Result<(), SourceError> {
        self.raw("<rdeHost:host>")?;
        self.leaf("rdeHost:name", &host.name)?;
        self.optional_leaf("rdeHost:roid", host.past.roid.as_ref())?;
        self.statuses("rdeHost", &host.past)?;
        host.addresses.iter().try_for_each(|address| self.ip_address("rdeHost:addr", address))?;
        self.sponsor_and_dates("rdeHost", &host.past, None)?;
        self.time("rdeHost:trDate", host.past.transferred)?;
        self.raw("</rdeHost:host>")
    }

    fn postal_address(&mut self, namespace: &str, address: &AddressRecord) -> Result<(), SourceError> {
        self.raw(&format!("<{namespace}:addr>"))?;
        address.street.iter().try_for_each(|line| self.leaf(&format!("{namespace}:street"), line))?;
        self.leaf(&format!("{namespace}:city"), &address.city)?;
        self.optional_leaf(&format!("{namespace}:sp"), address.state.as_ref())?;
        self.optional_leaf(&format!("{namespace}:pc"), address.postal_code.as_ref())?;
        self.leaf(&format!("{namespace}:cc"), &address.country)?;
        self.raw(&format!("</{namespace}:addr>"))
    }

    fn contact(&mut self, contact: &ContactRecord) -> Result<(), SourceError> {
        self.raw("<rdeContact:contact>")?;
        self.leaf("rdeContact:id", &contact.id)?;
        self.optional_leaf("rdeContact:roid", contact.past.roid.as_ref())?;
        self.statuses("rdeContact", &contact.past)?;

        for postal in &contact.postal {
            self.raw(&format!(
                "<rdeContact:postalInfo type=\"{}\">",
                if postal.is_local { "loc" } else { "int" }
            ))?;
            self.leaf("contact:name", &postal.name)?;
            self.optional_leaf("contact:org", postal.org.as_ref())?;
            self.postal_address("contact", &postal.address)?;
            self.raw("</rdeContact:postalInfo>")?;
        }

        self.phone("rdeContact:voice", contact.voice.as_ref())?;
        self.phone("rdeContact:fax", contact.fax.as_ref())?;
        self.leaf("rdeContact:email", &contact.email)?;
        self.sponsor_and_dates("rdeContact", &contact.past, None)?;
        self.transferred("rdeContact", &contact.past)?;

        if let Some(disclose) = &contact.disclose {
            self.raw(&format!("<rdeContact:disclose flag=\"{}\">", u8::from(disclose.show)))?;
            // in the order of the schema
            for (_, item) in
                DISCLOSED.iter().filter(|(_, item)| disclose.items.iter().any(|known| known == item))
            {
                match item.split_once('_') {
                    Some((name, kind)) => self.raw(&format!("<contact:{name} type=\"{kind}\"/>"))?,
                    None => self.raw(&format!("<contact:{item}/>"))?,
                }
            }
            self.raw("</rdeContact:disclose>")?;
        }
        self.raw("</rdeContact:contact>")
    }

    fn phone(&mut self, tag: &str, phone: Option<&PhoneRecord>) -> Result<(), SourceError> {
        let Some(phone) = phone else { return Ok(()) };
        match &phone.extension {
            Some(extension) => self.leaf(&format!("{tag} x=\"{}\"", escape(extension)), &phone.number),
            None => self.leaf(tag, &phone.number),
        }
    }

    fn registrar(&mut self, registrar: &RegistrarRecord) -> Result<(), SourceError> {
        self.raw("<rdeRegistrar:registrar>")?;
        self.leaf("rdeRegistrar:id", &registrar.id)?;
        self.leaf("rdeRegistrar:name", &registrar.name)?;
        self.optional_leaf("rdeRegistrar:gurid", registrar.iana_id.map(|id| id.to_string()).as_ref())?;
        self.optional_leaf("rdeRegistrar:status", registrar.status.as_ref())?;

        if let Some(address) = &registrar.address {
            let parts = [Some(&address.city), address.state.as_ref(), address.postal_code.as_ref()];
            let is_ascii =
                address.street.iter().chain(parts.into_iter().flatten()).all(|text| text.is_ascii());
            self.raw(&format!(
                "<rdeRegistrar:postalInfo type=\"{}\">",
                if is_ascii { "int" } else { "loc" }
            ))?;
            self.postal_address("rdeRegistrar", address)?;
            self.raw("</rdeRegistrar:postalInfo>")?;
        }

        self.optional_leaf("rdeRegistrar:voice", registrar.phone.as_ref())?;
        self.optional_leaf("rdeRegistrar:fax", registrar.fax.as_ref())?;
        self.optional_leaf("rdeRegistrar:email", registrar.email.as_ref())?;
        self.optional_leaf("rdeRegistrar:url", registrar.url.as_ref())?;
        if let Some(server) = &registrar.whois_server {
            self.raw("<rdeRegistrar:whoisInfo>")?;
            self.leaf("rdeRegistrar:name", server)?;
            self.raw("</rdeRegistrar:whoisInfo>")?;
        }

        self.time("rdeRegistrar:crDate", registrar.created)?;
        self.time("rdeRegistrar:upDate", registrar.updated)?;
        self.raw("</rdeRegistrar:registrar>")
    }

    fn idn(&mut self, prefix: &str, idn: Option<&IdnRecord>) -> Result<(), SourceError> {
        let Some(idn) = idn else { return Ok(()) };
        self.optional_leaf(&format!("{prefix}:uName"), idn.unicode_name.as_ref())?;
        self.leaf(&format!("{prefix}:idnTableId"), &idn.table)?;
        self.optional_leaf(&format!("{prefix}:originalName"), idn.original_name.as_ref())
    }

    fn reserved(&mut self, reserved: &ReservedRecord) -> Result<(), SourceError> {
        let Some(state) = name_state(&reserved.state) else { return Ok(()) };
        self.raw("<rdeNNDN:NNDN>")?;
        self.leaf("rdeNNDN:aName", &reserved.name)?;
        self.idn("rdeNNDN", reserved.idn.as_ref())?;
        self.leaf("rdeNNDN:nameState", state)?;
        self.time("rdeNNDN:crDate", reserved.created)?;
        self.raw("</rdeNNDN:NNDN>")
    }
}

/// `v4` or `v6`.
pub(super) fn ip_version(address: &str) -> &'static str {
    if address.contains(':') { "v6" } else { "v4" }
}
