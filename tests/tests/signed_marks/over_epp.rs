//! Sunrise and claims on a real node with the manual clock, loaded with ICANN's test files.

use super::{ENGLISH, between, expected, mark_xml, smd_file, wrapped};
use base64::{Engine, engine::general_purpose::STANDARD};
use epp_client::command_xml::{escape, object};
use std::{collections::BTreeSet, fs, path::PathBuf};
use tests::{
    admin_cli::apply_policy,
    epp_session::Session,
    epp_transcript::{Document, schema_validation},
    test_cluster::{TestCluster, http},
};

const ALPHA: usize = 0;
const BETA: usize = 1;

struct Launch {
    cluster: TestCluster,
    data: PathBuf,
    sessions: Vec<Session>,
    responses: Vec<Document>,
    failures: Vec<String>,
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn icanns_test_files_and_cases_pass_in_sunrise_and_claims() {
    let Some(data) = super::pilot_files() else { return };
    let mut launch = Launch::start(data);
    launch.each_test_mark();
    launch.forms_of_a_mark();
    launch.claims();
    launch.icann_cases();
    launch.over_the_api();
    launch.contested_application();
    assert!(launch.failures.is_empty(), "{}", launch.failures.join("\n\n"));
    schema_validation::assert_as_expected(&launch.responses);
}

/// A domain command with the launch extension, or without it if `launch` is empty.
fn command(verb: &str, name: &str, launch: &str) -> String {
    let authinfo = if verb == "create" { "<authInfo><pw/></authInfo>" } else { "" };
    let plain = object(verb, "domain", &format!("<name>{name}</name>{authinfo}"));
    if launch.is_empty() {
        return plain;
    }
    let mark = if verb == "info" { " includeMark='true'" } else { "" };
    format!(
        "{plain}<extension><{verb} xmlns='urn:ietf:params:xml:ns:launch-1.0'{mark}>{launch}</{verb}></extension>"
    )
}

fn with_mark(name: &str, encoded: &str) -> String {
    let mark = format!(
        "<encodedSignedMark xmlns='urn:ietf:params:xml:ns:signedMark-1.0'>{}</encodedSignedMark>",
        escape(encoded)
    );
    command("create", name, &format!("<phase>sunrise</phase>{mark}"))
}

impl Launch {
    fn start(data: PathBuf) -> Launch {
        let cluster = TestCluster::start_with_fixed_clock(1, "2023-01-01T00:00:00Z");
        let mut launch =
            Launch { cluster, data, sessions: Vec::new(), responses: Vec::new(), failures: Vec::new() };
        launch.run("tmch trust --ca @icann-tmch-pilot.crt");
        launch.run("tmch load crl @icann-tmch-pilot.crl");
        launch.run("tmch load smdrl @smdrl.csv --unsigned");
        launch.run("tmch load dnl @dnl.csv --unsigned");

        fs::write(
            launch.cluster.data_dir.join("und.txt"),
            "a-z 0-9 - é 0430..044F 0621..063A 0641..064A 4E00..9FA5\n",
        )
        .unwrap();
        launch.add_tld("start", "sunrise", "start-date-sunrise", "idn = ['und.txt']");
        launch.add_tld("claims", "claims", "claims", "");
        let prices = "currencies = ['EUR']\n\
            price = [{ currency = 'EUR', create = '70.00', renew = '1.00', transfer = '1.00', restore = '1.00' }]";
        launch.add_tld("end", "sunrise", "end-date-sunrise", prices);

        for registrar in ["alpha", "beta"] {
            launch.run(&format!("billing account {registrar} EUR --limit 1000.00"));
            launch.sessions.push(launch.cluster.session(1, registrar));
        }
        launch
    }

    /// `@` stands for the folder with ICANN's files.
    fn arguments(&self, line: &str) -> Vec<String> {
        let folder = format!("{}/", self.data.display());
        line.split(' ').map(|word| word.replace('@', &folder)).collect()
    }

    #[track_caller]
    fn run(&self, line: &str) {
        self.cluster.admin(1, &Vec::from_iter(self.arguments(line).iter().map(String::as_str)));
    }

    fn add_tld(&self, tld: &str, phase: &str, kind: &str, more: &str) {
        let file = self.cluster.data_dir.join("policy.toml");
        let row = format!(
            "phase = '{phase}', kind = '{kind}', from = 2023-01-01T00:00:00Z, until = 2023-01-03T00:00:00Z"
        );
        fs::write(&file, format!("zone = '{tld}'\nregistrars = 'all'\nphases = [{{ {row} }}]\n{more}\n"))
            .unwrap();
        apply_policy(&self.cluster, &file);
    }

    /// Sends a command whose response must have this code and contain this text.
    #[track_caller]
    fn expect(&mut self, registrar: usize, command: &str, code: u16, text: &str) -> String {
        let response = self.sessions[registrar].command(command).unwrap();
        let origin = std::panic::Location::caller().to_string();
        if response.code != code || !response.xml.contains(text) {
            self.failures
                .push(format!("{origin}: {command:.200}\nwanted {code} with {text:?}: {}", response.xml));
        }
        self.responses.push(Document { origin, bytes: response.xml.clone().into_bytes(), valid: true });
        response.xml
    }

    fn over_the_api(&self) {
        self.add_tld("http", "sunrise", "start-date-sunrise", "");
        let client = tests::api_client::ApiClient::new(&self.cluster, 1, "alpha");
        for (state, status) in [("Revoked", 422), ("Active", 201)] {
            let mark = fs::read_to_string(self.data.join(format!("smd/Trademark-Agent-English-{state}.smd")))
                .unwrap();
            let response = client.send(
                "POST /domains",
                &serde_json::json!({ "name": "testvalidate.http", "signed_mark": mark }),
            );
            assert_eq!(response.status, status, "{response:?}");
        }
    }

    fn each_test_mark(&mut self) {
        for row in expected(&self.data) {
            let (code, text) = match row.expected.as_str() {
                "accept" => (1000, "exDate"),
                "refuse: certificate revoked" => (2306, "certificate is revoked"),
                "refuse: mark revoked" => (2306, "the mark is revoked"),
                "refuse: signature" => (2306, "the signature of the mark is not valid"),
                other => panic!("{other}"),
            };
            let name = format!("{}.start", row.labels.rsplit(';').next().unwrap());
            let create = with_mark(&name, &STANDARD.encode(mark_xml(&self.data, &row.file)));
            self.expect(ALPHA, &create, code, text);
            if code == 1000 {
                self.expect(
                    ALPHA,
                    &command("info", &name, "<phase>sunrise</phase>"),
                    1000,
                    "<mark:markName>",
                );
                self.expect(ALPHA, &command("delete", &name, ""), 1000, "");
            }
        }
    }

    fn forms_of_a_mark(&mut self) {
        let file = smd_file(&self.data, ENGLISH).replace("U-labels: ", "U-labels: forged, ");
        let indented = between(&file, "BEGIN ENCODED SMD-----", "-----END").replace('\n', "\r\n\t  ");
        self.expect(ALPHA, &with_mark("test---validate.start", &indented), 1000, "");
        self.expect(ALPHA, &with_mark("testvalidate.start", &file), 1000, "");
        self.expect(ALPHA, &with_mark("forged.start", &file), 2306, "label");
        self.expect(ALPHA, &command("create", "forged.start", ""), 2003, "mark");

        let xml = mark_xml(&self.data, ENGLISH);
        let inline = format!("<phase>sunrise</phase>{}", xml.split_once("?>").unwrap().1);
        self.expect(ALPHA, &command("create", "test-validate.start", &inline), 2306, "smd:encodedSignedMark");
        for (document, code) in wrapped(&xml).iter().zip([2005, 2306, 2306, 2005, 2005, 2005]) {
            self.expect(ALPHA, &with_mark("forged.start", &STANDARD.encode(document)), code, "signed mark");
        }
    }

    fn claims(&mut self) {
        let name = "testvalidate.claims";
        let dnl = fs::read_to_string(self.data.join("dnl.csv")).unwrap();
        let key = format!(">{}</launch:claimKey>", between(&dnl, "\ntestvalidate,", ","));
        let checked = self.expect(ALPHA, &command("check", name, "<phase>claims</phase>"), 1000, &key);
        assert!(!checked.contains("avail"), "{checked}");

        let notice = "<phase>claims</phase><notice><noticeID>89e219b20000000000000000001</noticeID>\
            <notAfter>2023-01-02T00:00:00.8430000Z</notAfter><acceptedDate>2022-12-31T23:00:00Z</acceptedDate></notice>";
        self.expect(ALPHA, &command("create", name, ""), 2003, "notice");
        self.expect(ALPHA, &command("create", name, notice), 1000, "");
    }

    fn icann_cases(&mut self) {
        let run = "rst run --clid01 alpha --clid02 beta --seed 1 --json --sunrise-tld start --claims-tld claims --dnl @dnl.csv \
            --case minimumRPMs-01 --case minimumRPMs-02 --case minimumRPMs-03 --smd @smd/Trademark-Agent-English-Active.smd \
            --revoked-smd @smd/Trademark-Agent-English-Revoked.smd \
            --revoked-certificate-smd @smd/TMVRevoked-Trademark-Agent-English-Active.smd";
        let end_date =
            run.replace("seed 1", "seed 2").replace("tld start", "tld end --sunrise-model end-date");
        // Valid marks in place of the revoked ones, the wrong model, and another DNL than the server has.
        let faulty = run
            .replace("seed 1", "seed 3 --sunrise-model end-date")
            .replace("TMVRevoked-", "")
            .replace("-Revoked", "-Active");
        let faulty = faulty.replace("@dnl.csv", "@../rst/testDNL.csv");
        let errors = [
            "RPMS_INVALID_CLAIMS_KEY",
            "RPMS_SUNRISE_CREATE_INFO_OBJECT_DOES_NOT_EXIST",
            "RPMS_SUNRISE_CREATE_UNEXPECTED_SUCCESS_USING_REVOKED_SMD",
            "RPMS_SUNRISE_CREATE_UNEXPECTED_SUCCESS_USING_SMD_WITH_REVOKED_SIGNATURE",
        ];

        for (line, errors) in
            [(run, &errors[..0]), (end_date.as_str(), &errors[..0]), (faulty.as_str(), &errors[..])]
        {
            let (is_passed, report) =
                self.cluster.try_admin(1, &Vec::from_iter(self.arguments(line).iter().map(String::as_str)));
            let values: BTreeSet<&str> = report.split('"').collect();
            let mut wanted = errors.iter().chain(&["a valid mark is accepted", "a valid notice is accepted"]);
            if is_passed != errors.is_empty() || !wanted.all(|value| values.contains(value)) {
                self.failures.push(format!("{line}: {report}"));
            }
        }
    }

    fn contested_application(&mut self) {
        let name = "testvalidate.end";
        let create = with_mark(name, &smd_file(&self.data, ENGLISH));
        let rdap = self.cluster.at(1, 7080);
        let rdap_status = || http(rdap, "GET", &format!("/domain/{name}")).unwrap().0;
        self.expect(ALPHA, &create, 1001, "launch:creData");
        let created = self.expect(BETA, &create, 1001, "launch:creData");
        assert_eq!(rdap_status(), 404);

        let id = between(&created, "<launch:applicationID>", "<");
        let info =
            command("info", name, &format!("<phase>sunrise</phase><applicationID>{id}</applicationID>"));
        self.expect(BETA, &info, 1000, "<mark:markName>Test &amp; Validate<");
        self.expect(ALPHA, &info, 2201, "");

        self.run("clock advance 3d");
        self.run(&format!("application allocate {name} {id} --reason auction"));
        assert_eq!(rdap_status(), 200);
        for (registrar, result, balance) in
            [(ALPHA, "paResult=\"0\"", "balance>0.00<"), (BETA, "paResult=\"1\"", "balance>-70.00<")]
        {
            for text in ["pendingAllocation", result] {
                let message = self.expect(registrar, "<poll op='req'/>", 1301, text);
                self.expect(
                    registrar,
                    &format!("<poll op='ack' msgID='{}'/>", between(&message, " id=\"", "\"")),
                    1000,
                    "",
                );
            }
            let funds = self.sessions[registrar]
                .command("<info><info xmlns='https://namingo.org/epp/funds-1.0'/></info>")
                .unwrap();
            if !funds.xml.contains(balance) {
                self.failures.push(format!("wanted {balance}: {}", funds.xml));
            }
        }
    }
}
