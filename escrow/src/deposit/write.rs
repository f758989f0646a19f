//! Writes deposits in the XML model.

use super::{DISCLOSED, URN};
use crate::{
    Address, Contact, Domain, Host, Kind, Object, Past, Phone, Registrar, Reserved, Time, Title, Transfer,
    target::create, trouble::Trouble,
};
use std::{
    borrow::Cow,
    collections::BTreeMap,
    fs::File,
    io::{BufWriter, Write},
    path::{Path, PathBuf},
};

/// The namespaces whose objects can be in a deposit.
const SPACES: [&str; 7] =
    ["rdeHeader", "rdeDomain", "rdeHost", "rdeContact", "rdeRegistrar", "rdeNNDN", "rdeEppParams"];
/// Those whose elements the objects borrow.
const BORROWED: [&str; 4] = ["domain", "contact", "rgp", "epp"];

/// The string types of the schemas, and XML 1.0 itself, can't hold these characters. They become spaces.
pub(super) fn normalized(text: &str) -> Cow<'_, str> {
    let is_bad = |c: char| c < ' ' || matches!(c, '\u{FFFE}' | '\u{FFFF}');
    if text.contains(is_bad) { text.replace(is_bad, " ").into() } else { text.into() }
}

/// A text, or the value of an attribute.
fn escape(text: &str) -> Cow<'_, str> {
    quick_xml::escape::escape(normalized(text))
}

/// An XML file that grows.
pub(super) struct Sheet {
    path: PathBuf,
    out: BufWriter<File>,
}

impl Sheet {
    /// `spaces`: the namespaces of the objects. `title` has the rest of the beginning.
    pub fn create(path: &Path, title: &Title, spaces: &[&str]) -> Result<Sheet, Trouble> {
        let mut sheet = Sheet { path: path.to_owned(), out: BufWriter::new(create(path)?) };
        let uri = |space: &str| format!("{URN}{space}-1.0");
        let declared =
            spaces.iter().chain(&BORROWED).map(|space| format!("\n  xmlns:{space}=\"{}\"", uri(space)));
        let declared: String = declared.collect();
        let id = escape(&title.id);
        sheet.raw(&format!(
            "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<rde:deposit type=\"FULL\" id=\"{id}\"\n  \
             xmlns:rde=\"{URN}rde-1.0\"\n  xmlns:secDNS=\"{URN}secDNS-1.1\"{declared}>\n"
        ))?;
        sheet.leaf("rde:watermark", &title.watermark.to_string())?;
        sheet.raw("<rde:rdeMenu>")?;
        sheet.leaf("rde:version", "1.0")?;
        for space in spaces.iter().filter(|space| **space != "rdeCsv") {
            sheet.leaf("rde:objURI", &uri(space))?;
        }
        sheet.raw("</rde:rdeMenu>\n<rde:contents>\n")?;
        Ok(sheet)
    }

    pub fn raw(&mut self, xml: &str) -> Result<(), Trouble> {
        self.out.write_all(xml.as_bytes()).map_err(Trouble::io(&self.path))
    }

    /// An element with a text.
    pub fn leaf(&mut self, tag: &str, text: &str) -> Result<(), Trouble> {
        let name = tag.split(' ').next().unwrap_or(tag);
        self.raw(&format!("<{tag}>{}</{name}>", escape(text)))
    }

    fn some(&mut self, tag: &str, text: Option<&String>) -> Result<(), Trouble> {
        text.map_or(Ok(()), |text| self.leaf(tag, text))
    }

    fn time(&mut self, tag: &str, time: Option<Time>) -> Result<(), Trouble> {
        time.map_or(Ok(()), |time| self.leaf(tag, &time.to_string()))
    }

    /// What the registry speaks, and how many objects there are.
    pub fn finish(mut self, title: &Title, model: &str, counts: &BTreeMap<Kind, u64>) -> Result<(), Trouble> {
        self.raw("<rdeEppParams:eppParams>")?;
        self.leaf("rdeEppParams:version", "1.0")?;
        self.leaf("rdeEppParams:lang", "en")?;
        for uri in &title.objects {
            self.leaf("rdeEppParams:objURI", uri)?;
        }
        self.raw("<rdeEppParams:svcExtension>")?;
        for uri in &title.extensions {
            self.leaf("epp:extURI", uri)?;
        }
        self.raw(
            "</rdeEppParams:svcExtension><rdeEppParams:dcp><epp:access><epp:all/></epp:access><epp:statement>\
             <epp:purpose><epp:admin/><epp:prov/></epp:purpose><epp:recipient><epp:ours/><epp:public/></epp:recipient>\
             <epp:retention><epp:stated/></epp:retention></epp:statement></rdeEppParams:dcp>\
             </rdeEppParams:eppParams>\n<rdeHeader:header>",
        )?;
        self.leaf("rdeHeader:tld", &title.zone)?;
        for (kind, name) in [
            (Kind::Domain, "Domain"),
            (Kind::Host, "Host"),
            (Kind::Contact, "Contact"),
            (Kind::Registrar, "Registrar"),
            (Kind::Reserved, "NNDN"),
        ] {
            let count = counts.get(&kind).copied().unwrap_or_default();
            self.leaf(&format!("rdeHeader:count uri=\"{URN}{model}{name}-1.0\""), &count.to_string())?;
        }
        self.leaf(&format!("rdeHeader:count uri=\"{URN}rdeEppParams-1.0\""), "1")?;
        self.raw("</rdeHeader:header>\n</rde:contents>\n</rde:deposit>\n")?;
        let file = self.out.into_inner().map_err(|cause| Trouble::of_file(&self.path, cause.to_string()))?;
        file.sync_all().map_err(Trouble::io(&self.path))
    }
}

/// A deposit in one XML file.
pub(crate) struct Xml {
    sheet: Sheet,
    title: Title,
}

impl Xml {
    pub fn create(folder: &Path, title: &Title) -> Result<Xml, Trouble> {
        let sheet = Sheet::create(&folder.join("deposit.xml"), title, &SPACES)?;
        Ok(Xml { sheet, title: title.clone() })
    }

    pub fn add(&mut self, object: &Object) -> Result<(), Trouble> {
        let sheet = &mut self.sheet;
        match object {
            Object::Domain(domain) => sheet.domain(domain)?,
            Object::Host(host) => sheet.host(host)?,
            Object::Contact(contact) => sheet.contact(contact)?,
            Object::Registrar(registrar) => sheet.registrar(registrar)?,
            Object::Reserved(reserved) => sheet.reserved(reserved)?,
        }
        sheet.raw("\n")
    }

    pub fn finish(self, counts: &BTreeMap<Kind, u64>) -> Result<(), Trouble> {
        self.sheet.finish(&self.title, "rde", counts)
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

impl Sheet {
    fn statuses(&mut self, space: &str, past: &Past) -> Result<(), Trouble> {
        for (word, text) in past.all_statuses() {
            self.leaf(&format!("{space}:status s=\"{}\"", escape(word)), text)?;
        }
        Ok(())
    }

    fn made(&mut self, space: &str, past: &Past, expiry: Option<Time>) -> Result<(), Trouble> {
        self.leaf(&format!("{space}:clID"), &past.registrar)?;
        self.some(&format!("{space}:crRr"), past.creator.as_ref())?;
        self.time(&format!("{space}:crDate"), past.created)?;
        self.time(&format!("{space}:exDate"), expiry)?;
        self.some(&format!("{space}:upRr"), past.updater.as_ref())?;
        self.time(&format!("{space}:upDate"), past.updated)
    }

    fn transferred(&mut self, space: &str, past: &Past) -> Result<(), Trouble> {
        self.time(&format!("{space}:trDate"), past.transferred)?;
        let Some(Transfer { status, gaining, requested, acting, action, expiry }) = &past.transfer else {
            return Ok(());
        };
        self.raw(&format!("<{space}:trnData>"))?;
        self.leaf(&format!("{space}:trStatus"), status)?;
        self.leaf(&format!("{space}:reRr"), gaining)?;
        self.time(&format!("{space}:reDate"), Some(*requested))?;
        self.leaf(&format!("{space}:acRr"), acting)?;
        self.time(&format!("{space}:acDate"), Some(*action))?;
        self.time(&format!("{space}:exDate"), *expiry)?;
        self.raw(&format!("</{space}:trnData>"))
    }

    fn domain(&mut self, domain: &Domain) -> Result<(), Trouble> {
        self.raw("<rdeDomain:domain>")?;
        self.leaf("rdeDomain:name", &domain.name)?;
        self.some("rdeDomain:roid", domain.past.roid.as_ref())?;
        self.statuses("rdeDomain", &domain.past)?;
        for rgp in &domain.rgp {
            self.leaf(&format!("rdeDomain:rgpStatus s=\"{}\"", escape(&rgp.status)), &rgp.text())?;
        }
        self.some("rdeDomain:registrant", domain.registrant.as_ref())?;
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
                    .try_for_each(|address| self.address_of("domain:hostAddr", address))?;
                self.raw("</domain:hostAttr>")?;
            }
            self.raw("</rdeDomain:ns>")?;
        }
        self.made("rdeDomain", &domain.past, domain.expiry)?;
        self.secdns(domain)?;
        self.transferred("rdeDomain", &domain.past)?;
        self.raw("</rdeDomain:domain>")
    }

    /// Keys or records, never both: the records follow from the keys.
    fn secdns(&mut self, domain: &Domain) -> Result<(), Trouble> {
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

    fn address_of(&mut self, tag: &str, address: &str) -> Result<(), Trouble> {
        self.leaf(&format!("{tag} ip=\"{}\"", version(address)), address)
    }

    fn host(&mut self, host: &Host) -> Result<(), Trouble> {
        self.raw("<rdeHost:host>")?;
        self.leaf("rdeHost:name", &host.name)?;
        self.some("rdeHost:roid", host.past.roid.as_ref())?;
        self.statuses("rdeHost", &host.past)?;
        host.addresses.iter().try_for_each(|address| self.address_of("rdeHost:addr", address))?;
        self.made("rdeHost", &host.past, None)?;
        self.time("rdeHost:trDate", host.past.transferred)?;
        self.raw("</rdeHost:host>")
    }

    fn place(&mut self, space: &str, address: &Address) -> Result<(), Trouble> {
        self.raw(&format!("<{space}:addr>"))?;
        address.street.iter().try_for_each(|line| self.leaf(&format!("{space}:street"), line))?;
        self.leaf(&format!("{space}:city"), &address.city)?;
        self.some(&format!("{space}:sp"), address.state.as_ref())?;
        self.some(&format!("{space}:pc"), address.postal_code.as_ref())?;
        self.leaf(&format!("{space}:cc"), &address.country)?;
        self.raw(&format!("</{space}:addr>"))
    }

    fn contact(&mut self, contact: &Contact) -> Result<(), Trouble> {
        self.raw("<rdeContact:contact>")?;
        self.leaf("rdeContact:id", &contact.id)?;
        self.some("rdeContact:roid", contact.past.roid.as_ref())?;
        self.statuses("rdeContact", &contact.past)?;
        for postal in &contact.postal {
            self.raw(&format!(
                "<rdeContact:postalInfo type=\"{}\">",
                if postal.is_local { "loc" } else { "int" }
            ))?;
            self.leaf("contact:name", &postal.name)?;
            self.some("contact:org", postal.org.as_ref())?;
            self.place("contact", &postal.address)?;
            self.raw("</rdeContact:postalInfo>")?;
        }
        self.phone("rdeContact:voice", contact.voice.as_ref())?;
        self.phone("rdeContact:fax", contact.fax.as_ref())?;
        self.leaf("rdeContact:email", &contact.email)?;
        self.made("rdeContact", &contact.past, None)?;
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

    fn phone(&mut self, tag: &str, phone: Option<&Phone>) -> Result<(), Trouble> {
        let Some(phone) = phone else { return Ok(()) };
        match &phone.extension {
            Some(extension) => self.leaf(&format!("{tag} x=\"{}\"", escape(extension)), &phone.number),
            None => self.leaf(tag, &phone.number),
        }
    }

    fn registrar(&mut self, registrar: &Registrar) -> Result<(), Trouble> {
        self.raw("<rdeRegistrar:registrar>")?;
        self.leaf("rdeRegistrar:id", &registrar.id)?;
        self.leaf("rdeRegistrar:name", &registrar.name)?;
        self.some("rdeRegistrar:gurid", registrar.iana_id.map(|id| id.to_string()).as_ref())?;
        self.some("rdeRegistrar:status", registrar.status.as_ref())?;
        if let Some(address) = &registrar.address {
            let parts = [Some(&address.city), address.state.as_ref(), address.postal_code.as_ref()];
            let is_ascii =
                address.street.iter().chain(parts.into_iter().flatten()).all(|text| text.is_ascii());
            self.raw(&format!(
                "<rdeRegistrar:postalInfo type=\"{}\">",
                if is_ascii { "int" } else { "loc" }
            ))?;
            self.place("rdeRegistrar", address)?;
            self.raw("</rdeRegistrar:postalInfo>")?;
        }
        self.some("rdeRegistrar:voice", registrar.phone.as_ref())?;
        self.some("rdeRegistrar:fax", registrar.fax.as_ref())?;
        self.some("rdeRegistrar:email", registrar.email.as_ref())?;
        self.some("rdeRegistrar:url", registrar.url.as_ref())?;
        if let Some(server) = &registrar.whois_server {
            self.raw("<rdeRegistrar:whoisInfo>")?;
            self.leaf("rdeRegistrar:name", server)?;
            self.raw("</rdeRegistrar:whoisInfo>")?;
        }
        self.time("rdeRegistrar:crDate", registrar.created)?;
        self.time("rdeRegistrar:upDate", registrar.updated)?;
        self.raw("</rdeRegistrar:registrar>")
    }

    fn reserved(&mut self, reserved: &Reserved) -> Result<(), Trouble> {
        let Some(state) = name_state(&reserved.state) else { return Ok(()) };
        self.raw("<rdeNNDN:NNDN>")?;
        self.leaf("rdeNNDN:aName", &reserved.name)?;
        self.leaf("rdeNNDN:nameState", state)?;
        self.time("rdeNNDN:crDate", reserved.created)?;
        self.raw("</rdeNNDN:NNDN>")
    }
}

/// `v4` or `v6`.
pub(super) fn version(address: &str) -> &'static str {
    if address.contains(':') { "v6" } else { "v4" }
}
