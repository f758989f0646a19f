//! A client that behaves like Namingo's modules for WHMCS and FOSSBilling, against a fresh `dev`. They log in for each
//! job with a fixed list of services, put a random authInfo of 16 characters into everything that they create, send
//! empty elements for empty fields, always name a period, and edit only the contacts that info names.

use std::time::Duration;
use tests::{
    epp_session::{Session, TestEppResponse},
    test_cluster::{TestCluster, http, whois},
    wait_within,
};

const NAME: &str = "bakery.test";
/// The form of the modules' codes: one character of each class, then twelve of any.
const CREATE_CODE: &str = "Hk2!IFF9o6+ymYzf";
const TRANSFER_CODE: &str = "Qd7=x4Rb-nT0wKe8";

struct Shop<'a> {
    registry: &'a TestCluster,
    registrar: &'static str,
}

impl Shop<'_> {
    fn login(&self) -> Session {
        let mut session = Session::open(self.registry.at(1, 7700));
        let uris = |element: &str, names: &[&str]| -> String {
            names.iter().map(|name| format!("<{element}>urn:ietf:params:xml:ns:{name}</{element}>")).collect()
        };
        let login = format!(
            "<login><clID>{0}</clID><pw><![CDATA[{0}-secret]]></pw><options><version>1.0</version><lang>en</lang>\
             </options><svcs>{1}<svcExtension>{2}<extURI>https://namingo.org/epp/identica-1.0</extURI></svcExtension>\
             </svcs></login>",
            self.registrar,
            uris("objURI", &["domain-1.0", "contact-1.0", "host-1.0"]),
            uris("extURI", &["secDNS-1.1", "rgp-1.0"]),
        );
        session.expect(&login, 1000);
        session
    }

    /// Sends a command that must succeed. `command` may have attributes.
    fn send(&self, command_name: &str, object: &str, content: &str) -> TestEppResponse {
        let name = command_name.split(' ').next().unwrap();
        let command = format!(
            "<{command_name}><{object}:{name} xmlns:{object}='urn:ietf:params:xml:ns:{object}-1.0' \
             xmlns:xsi='http://www.w3.org/2001/XMLSchema-instance' \
             xsi:schemaLocation='urn:ietf:params:xml:ns:{object}-1.0 {object}-1.0.xsd'>{content}</{object}:{name}></{name}>"
        );
        let response = self.login().command(&command).unwrap();
        assert!(matches!(response.code, 1000 | 1001), "{command}\n{}", response.xml);
        response
    }

    fn domain(&self, command: &str, content: &str) -> TestEppResponse {
        self.send(command, "domain", &format!("<domain:name>{NAME}</domain:name>{content}"))
    }

    fn info(&self) -> TestEppResponse {
        self.send("info", "domain", &format!("<domain:name hosts='all'>{NAME}</domain:name>"))
    }

    fn contact(&self, command: &str, id: &str, content: &str) -> TestEppResponse {
        self.send(command, "contact", &format!("<contact:id>{id}</contact:id>{content}"))
    }

    fn create_host(&self, host: &str) {
        let name = format!("<host:name>{host}</host:name>");
        assert!(self.send("check", "host", &name).xml.contains("avail=\"1\""));
        self.send("create", "host", &name);
    }

    fn register(&self) {
        assert!(self.domain("check", "").xml.contains("avail=\"1\""));
        let code = format!("<contact:authInfo><contact:pw>{CREATE_CODE}</contact:pw></contact:authInfo>");
        for id in ["R7K2M9Q4XA", "A3N8P1V6ZB", "T5C0W2Y7HD", "B9F4J6L1SE"] {
            self.contact("create", id, &(contact_data("Mill Lane 1") + &code));
        }
        ["ns1.shop.invalid", "ns2.shop.invalid"].iter().for_each(|host| self.create_host(host));
        self.domain(
            "create",
            &format!(
                "<domain:period unit='y'>1</domain:period>{}<domain:registrant>R7K2M9Q4XA</domain:registrant>\
                 <domain:contact type='admin'>A3N8P1V6ZB</domain:contact>\
                 <domain:contact type='tech'>T5C0W2Y7HD</domain:contact>\
                 <domain:contact type='billing'>B9F4J6L1SE</domain:contact>{}",
                name_servers(&["ns1.shop.invalid", "ns2.shop.invalid"]),
                auth_info(CREATE_CODE),
            ),
        );
    }

    /// Adds or removes the lock, with one command for each status.
    fn lock(&self, change: &str) {
        for status in ["clientDeleteProhibited", "clientTransferProhibited"] {
            self.domain(
                "update",
                &format!("<domain:{change}><domain:status s='{status}'/></domain:{change}>"),
            );
        }
    }
}

fn contact_data(street: &str) -> String {
    format!(
        "<contact:postalInfo type='int'><contact:name>Sample Baker</contact:name><contact:org></contact:org>\
         <contact:addr><contact:street>{street}</contact:street><contact:street></contact:street>\
         <contact:street></contact:street><contact:city>Lund</contact:city><contact:sp></contact:sp>\
         <contact:pc>22100</contact:pc><contact:cc>SE</contact:cc></contact:addr></contact:postalInfo>\
         <contact:voice>+46.461234567</contact:voice><contact:fax></contact:fax>\
         <contact:email>baker@mail.example</contact:email>"
    )
}

fn name_servers(hosts: &[&str]) -> String {
    let hosts: String = hosts.iter().map(|host| format!("<domain:hostObj>{host}</domain:hostObj>")).collect();
    format!("<domain:ns>{hosts}</domain:ns>")
}

fn auth_info(code: &str) -> String {
    format!("<domain:authInfo><domain:pw>{code}</domain:pw></domain:authInfo>")
}

/// Checks that WHOIS and RDAP show the name, each with its text.
fn assert_public(registry: &TestCluster, in_whois: &str, in_rdap: &str) {
    let text = whois(registry.at(1, 7043), NAME).unwrap();
    assert!(text.contains(&format!("Domain Name: {NAME}")) && text.contains(in_whois), "{in_whois}: {text}");
    let (status, json) = http(registry.at(1, 7080), "GET", &format!("/domain/{NAME}")).unwrap();
    assert!(status == 200 && json.contains(in_rdap), "{in_rdap}: {status} {json}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_shop_module_manages_a_domain_before_and_after_its_transfer() {
    let registry = TestCluster::start(1, 0);
    let [alpha, beta] = ["alpha", "beta"].map(|registrar| Shop { registry: &registry, registrar });
    alpha.register();
    assert_public(&registry, "Name Server: ns2.shop.invalid", "ns2.shop.invalid");

    alpha.create_host("ns3.shop.invalid");
    let add = name_servers(&["ns3.shop.invalid"]);
    let remove = name_servers(&["ns2.shop.invalid"]);
    alpha.domain("update", &format!("<domain:add>{add}</domain:add><domain:rem>{remove}</domain:rem>"));
    assert_public(&registry, "Name Server: ns3.shop.invalid", "ns3.shop.invalid");

    alpha.lock("add");
    assert_public(&registry, "clientTransferProhibited", "client transfer prohibited");
    alpha.lock("rem");
    assert_public(&registry, "Domain Status: ok", "\"active\"");

    let expiry = alpha.info().text("exDate").unwrap()[..10].to_owned();
    let renew =
        format!("<domain:curExpDate>{expiry}</domain:curExpDate><domain:period unit='y'>2</domain:period>");
    let renewed = alpha.domain("renew", &renew).text("exDate").unwrap()[..10].to_owned();
    assert_eq!(renewed[..4].parse::<u32>().unwrap(), expiry[..4].parse::<u32>().unwrap() + 2);
    assert_public(&registry, &renewed, &renewed);

    alpha.domain("update", &format!("<domain:chg>{}</domain:chg>", auth_info(TRANSFER_CODE)));
    let request = format!("<domain:period unit='y'>1</domain:period>{}", auth_info(TRANSFER_CODE));
    assert_eq!(beta.domain("transfer op='request'", &request).text("trStatus"), Some("pending"));
    assert_public(&registry, "pendingTransfer", "pending transfer");
    alpha.domain("transfer op='approve'", "");
    assert_public(&registry, "Registrar: Registrar Beta", "Registrar Beta");

    // The copies of the contacts come by a command of their own.
    wait_within!(
        Duration::from_secs(30),
        beta.info().text("registrant") != Some("R7K2M9Q4XA"),
        "the new sponsor got no copy of the registrant"
    );
    let registrant = beta.info().text("registrant").unwrap().to_owned();
    assert_eq!(beta.contact("info", &registrant, "").text("street"), Some("Mill Lane 1"));
    beta.contact(
        "update",
        &registrant,
        &format!("<contact:chg>{}</contact:chg>", contact_data("Oven Road 2")),
    );
    let id_protection = "<contact:chg><contact:disclose flag='0'><contact:name type='int'/><contact:addr type='int'/>\
        <contact:voice/><contact:fax/><contact:email/></contact:disclose></contact:chg>";
    beta.contact("update", &registrant, id_protection);
    assert_eq!(beta.contact("info", &registrant, "").text("street"), Some("Oven Road 2"));
    assert_eq!(alpha.contact("info", "R7K2M9Q4XA", "").text("street"), Some("Mill Lane 1"));
    assert_public(&registry, "Registrar: Registrar Beta", "Registrar Beta");
}
