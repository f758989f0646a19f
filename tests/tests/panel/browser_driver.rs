//! Controls a browser. After each click it waits for the next page, never for a fixed time.

use super::{chromedriver::Chromedriver, http_client};
use base64::{Engine, engine::general_purpose::STANDARD};
use fantoccini::{Client, ClientBuilder, Locator, elements::Element};
use hyper_util::client::legacy::connect::HttpConnector;
use ring::hmac;
use serde_json::{Value, json};
use std::{
    cell::Cell,
    fs,
    io::{BufRead, BufReader, Read, Write},
    path::Path,
    time::{Duration, Instant, SystemTime},
};
use test_support::Deadline;
use tests::test_cluster::{TestCluster, connect};

/// How long a page may take on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(60);
const TABS_MAX: usize = 60;
/// Chromium's own toolbar, and the processes and frames that it prepares for each page, only cost time here.
const UNUSED_FEATURES: [&str; 8] = [
    // Back must fetch a page again, as it does for a user when this cache has expired.
    "BackForwardCache",
    "InitialWebUI",
    "PreloadTopChromeWebUI",
    "RenderDocument",
    "SpareRendererForSitePerProcess",
    "WebUIOmniboxAimPopup",
    "WebUIOmniboxPopup",
    "WebUIReloadButton",
];

/// Its title tells whether scripts run.
const SCRIPT_PROBE: &str = "data:text/html,<title>false</title><script>document.title=true</script>";

fn chrome_options(has_scripts: bool) -> Value {
    let unused_features = format!("--disable-features={}", UNUSED_FEATURES.join(","));
    let mut arguments = vec![
        "--headless=new",
        "--no-sandbox",
        "--disable-gpu",
        "--disable-dev-shm-usage",
        "--hide-scrollbars",
        "--window-size=1440,1000",
        "--disable-software-rasterizer",
        "--force-prefers-reduced-motion",
        &unused_features,
    ];

    if let Some(binary) = super::headless_shell() {
        // It has no preferences.
        if !has_scripts {
            arguments.push("--blink-settings=scriptEnabled=false");
        }
        return json!({ "binary": binary, "args": arguments });
    }

    let mut options = json!({ "args": arguments });
    if !has_scripts {
        options["prefs"] = json!({ "profile.managed_default_content_settings.javascript": 2 });
    }
    options
}

pub struct Browser {
    driver: Chromedriver,
    client: Client,
    session: String,
    /// What paths are opened at: the control panel of node 1.
    pub base: String,
    /// Clicks and submitted texts since the current job began.
    steps: Cell<u32>,
    /// The number of the last one-time code, because each can be used only once.
    code: Cell<u64>,
}

impl Browser {
    /// Starts a browser. If none is installed, says so and returns `None`.
    pub async fn start(registry: &TestCluster, has_scripts: bool) -> Option<Browser> {
        let driver = Chromedriver::start()?;
        let port = driver.port;

        let capabilities = json!({
            "acceptInsecureCerts": true,
            "timeouts": { "pageLoad": TIMEOUT.as_millis() as u64, "script": TIMEOUT.as_millis() as u64 },
            "goog:chromeOptions": chrome_options(has_scripts),
            "goog:loggingPrefs": { "browser": "ALL" },
        });
        let Value::Object(capabilities) = capabilities else { unreachable!("an object was written") };
        let client = ClientBuilder::new(HttpConnector::new())
            .capabilities(capabilities)
            .connect(&format!("http://127.0.0.1:{port}"))
            .await
            .unwrap_or_else(|error| panic!("Chromium did not start: {error}\n{}", driver.output()));

        // Chromium ignores a flag that it doesn't know.
        if !has_scripts && super::headless_shell().is_some() {
            client.goto(SCRIPT_PROBE).await.expect("a page");
            assert_eq!(client.title().await.expect("its title"), "false", "the browser runs scripts");
        }

        let base = format!("https://{}", registry.at(1, 7070));
        let session = client.session_id().await.expect("a session").expect("a session");
        Some(Browser { driver, client, session, base, steps: Cell::new(0), code: Cell::new(0) })
    }

    /// Passkeys need a host name.
    pub fn use_localhost(&mut self) {
        self.base = self.base.replace("127.0.0.1", "localhost");
    }

    pub async fn open(&self, path: &str) {
        self.client.goto(&format!("{}{path}", self.base)).await.unwrap_or_else(|e| panic!("{path}: {e}"));
    }

    /// Returns the number of steps since the last call.
    pub fn steps(&self) -> u32 {
        self.steps.take()
    }

    /// Returns the text of the page.
    pub async fn text(&self) -> String {
        let Ok(body) = self.client.find(Locator::Css("body")).await else { return String::new() };
        body.text().await.unwrap_or_default()
    }

    /// The targets of the links that match a CSS selector.
    pub async fn hrefs(&self, selector: &str) -> Vec<String> {
        let mut targets = Vec::new();
        for link in self.client.find_all(Locator::Css(selector)).await.expect("a selector") {
            targets.extend(link.attr("href").await.expect("its target"));
        }
        targets
    }

    /// Saves a PNG. `options` are those of Chrome's `Page.captureScreenshot`.
    pub async fn save_screenshot(&self, path: &Path, options: &Value) {
        let picture = self.devtools("Page.captureScreenshot", options).await;
        let bytes = STANDARD.decode(picture["data"].as_str().expect("a picture"));
        fs::create_dir_all(path.parent().expect("a folder")).expect("a folder for pictures");
        fs::write(path, bytes.expect("base64")).expect("a picture can be written");
    }

    pub async fn contains(&self, text: &str) -> bool {
        // a style sheet may write headings in capitals
        self.text().await.to_lowercase().contains(&text.to_lowercase())
    }

    /// Waits for a condition. If it does not come, says where the browser is and what the page contains.
    pub async fn wait_until(&self, what: &str, condition: impl AsyncFn() -> bool) {
        let until = Instant::now() + TIMEOUT;
        while !condition().await {
            if Instant::now() > until {
                let at = self.client.current_url().await.map(|at| at.to_string()).unwrap_or_default();
                panic!("not within {} s: {what}. At {at}:\n{}", TIMEOUT.as_secs(), self.text().await);
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    /// Waits until the page contains a text.
    pub async fn wait_for_text(&self, text: &str) {
        self.wait_until(&format!("{text:?} on the page"), async || self.contains(text).await).await;
    }

    /// Reloads a page until it contains a text.
    pub async fn reload_until(&self, path: &str, text: &str) {
        let is_there = async || {
            let is_there = self.contains(text).await;
            if !is_there {
                self.open(path).await;
            }
            is_there
        };
        self.wait_until(&format!("{text:?} at {path}"), is_there).await;
    }

    async fn find(&self, locator: Locator<'_>) -> Element {
        match self.client.find(locator).await {
            Ok(found) => found,
            Err(reason) => panic!("{locator:?}: {reason}\n{}", self.text().await),
        }
    }

    /// Clicks or types something that opens another page, and waits until that is complete.
    async fn navigate(&self, element: Element, keys: Option<&str>) {
        self.steps.set(self.steps.get() + 1);
        self.reveal(&element).await;
        let old = self.find(Locator::Css("html")).await;
        match keys {
            Some(keys) => element.send_keys(keys).await.expect("a field that takes keys"),
            None => element.click().await.expect("something to click on"),
        }
        self.wait_until("another page", async || old.tag_name().await.is_err()).await;
        self.wait_for_page_end().await;
    }

    async fn wait_for_page_end(&self) {
        // This is the last element of every page.
        self.wait_until("the end of the page", async || self.client.find(Locator::Id("said")).await.is_ok())
            .await;
    }

    /// Opens the menu that hides an element.
    async fn reveal(&self, element: &Element) {
        if let Ok(summary) = element.find(Locator::XPath("ancestor::details[not(@open)]/summary")).await {
            self.steps.set(self.steps.get() + 1);
            summary.click().await.expect("a menu to open");
        }
    }

    async fn link(&self, text: &str) -> Element {
        let path = format!("//a[contains(normalize-space(.), '{text}')]");
        self.find(Locator::XPath(&path)).await
    }

    /// Clicks a link on the page or in the menu.
    pub async fn follow(&self, text: &str) {
        self.navigate(self.link(text).await, None).await;
    }

    /// Clicks the first link or button that matches a CSS selector.
    pub async fn click(&self, selector: &str) {
        self.navigate(self.find(Locator::Css(selector)).await, None).await;
    }

    /// Waits for the message that says what a change did.
    pub async fn wait_for_done(&self) {
        self.wait_until("the message that it is done", async || self.is_done().await).await;
    }

    pub async fn is_done(&self) -> bool {
        self.client.find(Locator::Id("done")).await.is_ok()
    }

    /// Clicks a button that submits a form.
    pub async fn press(&self, text: &str) {
        let path = format!("//button[contains(normalize-space(.), '{text}')]");
        let button = self.find(Locator::XPath(&path)).await;
        self.navigate(button, None).await;
    }

    /// Submits a text in the search field.
    pub async fn search(&self, text: &str) {
        let field = self.find(Locator::Id("q")).await;
        self.navigate(field, Some(&format!("{text}\u{e007}"))).await;
    }

    /// Fills in a field or selects an option.
    pub async fn fill(&self, name: &str, text: &str) {
        let path = format!("main [name='{name}']");
        let field = self.find(Locator::Css(&path)).await;
        if field.tag_name().await.expect("its kind") == "select" {
            return field.select_by_value(text).await.expect("a choice");
        }
        field.clear().await.expect("a field to clear");
        field.send_keys(text).await.expect("a field to write in");
    }

    /// Clicks a link or button that leads to a file, and returns the file's text.
    pub async fn download(&self, text: &str, file: &str) -> String {
        self.steps.set(self.steps.get() + 1);
        let folder = tempfile::tempdir().expect("a temporary folder");
        let settings = json!({ "behavior": "allow", "downloadPath": folder.path() });
        self.devtools("Browser.setDownloadBehavior", &settings).await;
        let path = format!("(//a | //button)[contains(normalize-space(.), '{text}')]");
        let control = self.find(Locator::XPath(&path)).await;
        self.reveal(&control).await;
        control.click().await.expect("something to click on");
        let content = || fs::read_to_string(folder.path().join(file)).unwrap_or_default();
        self.wait_until(file, async || !content().is_empty()).await;
        content()
    }

    /// Presses the browser's Back button, and waits until a page with this text is complete.
    pub async fn back_to(&self, text: &str) {
        self.client.back().await.expect("an earlier page");
        self.wait_for_text(text).await;
        self.wait_for_page_end().await;
    }

    /// Sends the form again from which this page came.
    pub async fn resend(&self) {
        self.client.refresh().await.expect("a page to reload");
    }

    /// Does something in another tab, and returns to this one.
    pub async fn in_new_tab(&self, work: impl AsyncFnOnce()) {
        let first = self.client.window().await.expect("a tab");
        let second = self.client.new_window(true).await.expect("a new tab").handle;
        self.client.switch_to_window(second).await.expect("the new tab");
        work().await;
        self.client.close_window().await.expect("the new tab");
        self.client.switch_to_window(first).await.expect("the first tab");
    }

    /// Presses Tab until a link or button with this text has the focus, then Enter.
    pub async fn tab_to(&self, text: &str) {
        for _ in 0..TABS_MAX {
            let focused = self.client.active_element().await.expect("something with the focus");
            let is_control = focused.tag_name().await.is_ok_and(|tag| tag == "a" || tag == "button");
            if is_control && focused.text().await.is_ok_and(|own| own.contains(text)) {
                return self.navigate(focused, Some("\u{e007}")).await;
            }
            for kind in ["keyDown", "keyUp"] {
                let event = json!({ "type": kind, "key": "Tab", "windowsVirtualKeyCode": 9 });
                self.devtools("Input.dispatchKeyEvent", &event).await;
            }
        }
        panic!("the keyboard does not reach {text:?}:\n{}", self.text().await);
    }

    /// Ticks one of several boxes with the same name.
    pub async fn check_value(&self, value: &str) {
        let selector = format!("main [type=checkbox][value='{value}']");
        self.find(Locator::Css(&selector)).await.click().await.expect("a box");
    }

    /// Clicks the box in the table row that has a text. This counts as a step.
    pub async fn toggle_row(&self, text: &str) {
        self.steps.set(self.steps.get() + 1);
        let path = format!("//tr[contains(., '{text}')]//input[@type='checkbox']");
        self.find(Locator::XPath(&path)).await.click().await.expect("a box");
    }

    /// Ticks a box.
    pub async fn check(&self, name: &str) {
        let path = format!("main [name='{name}']");
        self.find(Locator::Css(&path)).await.click().await.expect("a box to tick");
    }

    /// Returns the first text on the page that is to be copied.
    pub async fn code_to_copy(&self) -> String {
        self.find(Locator::Css("main code")).await.text().await.expect("its text")
    }

    /// Returns the next unused one-time code, as an authenticator app would.
    async fn next_code(&self, name: &str) -> String {
        let step =
            || SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).expect("a clock").as_secs() / 30;
        let number = step().max(self.code.get() + 1);
        // The registry also accepts the next code, because clocks differ.
        let deadline = Deadline::start();
        while step() + 1 < number {
            deadline.check("the next one-time code is valid");
            tokio::time::sleep(Duration::from_millis(200)).await;
        }
        self.code.set(number);
        // The secrets of the demonstration users in `dev`.
        let secret = format!("namingo-dev-{}-01", &name[..5]);
        let key = hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, secret.as_bytes());
        let tag = hmac::sign(&key, &number.to_be_bytes());
        let at = usize::from(tag.as_ref()[19] & 15);
        let four: [u8; 4] = tag.as_ref()[at..at + 4].try_into().expect("four octets");
        format!("{:06}", (u32::from_be_bytes(four) & 0x7fff_ffff) % 1_000_000)
    }

    pub async fn log_in(&self, name: &str) {
        self.code.set(0);
        self.open("/login").await;
        self.fill("name", name).await;
        self.fill("password", &format!("{name}-secret")).await;
        self.press("Continue").await;
        self.fill("code", &self.next_code(name).await).await;
        self.press("Sign in").await;
        self.wait_for_text(name).await;
        self.steps.set(0);
    }

    /// Replaces the session with one page load. Signing out and in with the forms takes five.
    pub async fn log_in_by_link(&self, registry: &TestCluster, name: &str) {
        self.open(&http_client::Client::new(registry).login_link(name)).await;
        self.wait_for_text(name).await;
        self.steps.set(0);
    }

    /// Approves the waiting request that has this text in its link.
    pub async fn approve(&self, request: &str) {
        self.open("/approvals").await;
        self.follow(request).await;
        self.press("Approve").await;
        self.wait_for_done().await;
    }

    pub async fn log_out(&self) {
        self.open("/me").await;
        let button = self.find(Locator::Css("form[action='/logout'] button")).await;
        self.navigate(button, None).await;
        self.wait_for_text("Username").await;
    }

    /// Sends a command of Chrome's own protocol.
    pub async fn devtools(&self, command: &str, parameters: &Value) -> Value {
        self.driver_request("goog/cdp/execute", &json!({ "cmd": command, "params": parameters })).await
    }

    /// Returns the violations of the content security policy in the browser's log.
    pub async fn csp_violations(&self) -> Vec<String> {
        let entries = self.driver_request("se/log", &json!({ "type": "browser" })).await;
        let text = |entry: &Value| entry["message"].as_str().unwrap_or_default().to_owned();
        let lines = entries.as_array().into_iter().flatten().map(text);
        lines.filter(|line| line.contains("Content Security Policy")).collect()
    }

    async fn driver_request(&self, path: &str, body: &Value) -> Value {
        let session = &self.session;
        let at = ([127, 0, 0, 1], self.driver.port).into();
        let body = body.to_string();
        let mut stream = connect(at).expect("chromedriver listens");
        let head = format!("POST /session/{session}/{path} HTTP/1.1\r\nHost: {at}");
        write!(stream, "{head}\r\nContent-Length: {}\r\n\r\n{body}", body.len()).expect("it reads");
        // it keeps the connection open, whatever it is asked
        let mut reader = BufReader::new(stream);
        let mut length = 0;
        loop {
            let mut line = String::new();
            reader.read_line(&mut line).expect("it answers");
            match line.trim().split_once(':') {
                Some((name, value)) if name.eq_ignore_ascii_case("content-length") => {
                    length = value.trim().parse().expect("a length");
                }
                None if line.trim().is_empty() => break,
                _ => {}
            }
        }
        let mut bytes = vec![0; length];
        reader.read_exact(&mut bytes).expect("the whole answer");
        let mut response: Value = serde_json::from_slice(&bytes).unwrap_or_else(|e| panic!("{path}: {e}"));
        assert!(response["value"]["error"].is_null(), "{path}: {response}");
        response["value"].take()
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        // the end of its session ends the browser
        if let Ok(mut stream) = connect(([127, 0, 0, 1], self.driver.port).into()) {
            let _ = write!(stream, "DELETE /session/{} HTTP/1.1\r\nHost: localhost\r\n\r\n", self.session);
            let _ = BufReader::new(stream).read_line(&mut String::new());
        }
    }
}
