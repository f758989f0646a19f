//! How long the control panel takes for a page, with many names. Everything runs in this process: no network and no
//! consensus, only the state and the pages.

mod sample_data;

use crate::{
    latency_percentiles::{Percentiles, Samples},
    load_subcommands::BenchResult,
};
use axum::body::{Body, to_bytes};
use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use http::Request;
use hyper::service::Service;
use hyper_util::service::TowerToHyperService;
use sample_data::{OWNER, STAFF, secret};
use serde::Serialize;
use std::{
    error::Error,
    fs,
    path::{Path, PathBuf},
    sync::Arc,
    time::{Duration, Instant},
};

const TARGET_MS: f64 = 100.0;
const INDEXING_MAX: Duration = Duration::from_secs(600);
/// The pages that users open most, and those that could be slow.
const PAGES: [(&str, &[&str]); 2] = [
    (
        STAFF,
        &[
            "/",
            "/domains",
            "/domains?q=salt",
            "/domains?q=*rock*",
            "/domains?q=registrar:medium-07+expires%3C30d",
            "/domains?q=status:clientHold",
            "/domains?sort=expiry&rows=100",
            "/domains?expires=30d&sort=expiry",
            "/domains?status=unverified",
            "/domains?status=clientHold,serverHold&sort=expiry",
            "/domains?from=salt&skip=25&tld=kelp",
            "/domains?registrar=tokyo&sort=-expiry",
            "/domains?registrar=medium-07&status=inactive&sort=-created",
            "/domains/salt-100000.fjord",
            "/domains/salt-100000.fjord?tab=history",
            "/cases",
            "/invoices?sort=-total",
            "/journal?sort=time",
            "/journal?kind=refused",
            "/search?q=salt-1000",
            "/search?q=sa&as=suggestions",
            "/search?q=D50000-FJORD&as=suggestions",
            "/search?q=D999999999-OLD",
            "/activity",
            "/contacts",
            "/hosts",
            "/transfers",
            "/registrars",
            "/registrars/nordic",
            "/registrars/nordic/account",
            "/zones",
            "/zones/fjord",
            "/zones/fjord/prices",
            "/prices",
            "/reserved",
            "/cluster",
            "/journal",
            "/journal?q=nobody-has-this-name",
            "/approvals",
            "/people",
            "/invoices",
            "/bulk",
        ],
    ),
    (
        OWNER,
        &[
            "/",
            "/domains",
            "/domains?q=salt",
            "/domains?q=expires%3C30d",
            "/domains/new?names=new-harbour,salt-100000.fjord",
            "/contacts",
            "/account",
            "/invoices",
            "/domains?sort=expiry",
            "/domains?q=salt-1&sort=-created",
            "/messages",
            "/messages?q=salt&sort=time",
            "/transfers",
            "/zones",
            "/journal",
            "/people",
            "/me",
            "/bulk",
        ],
    ),
];

#[derive(Debug, clap::Args)]
pub struct Settings {
    /// Names in the registry
    #[arg(long, default_value_t = 1_000_000, value_parser = clap::value_parser!(u32).range(1000..))]
    names: u32,
    /// How often each page is opened
    #[arg(long, default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..))]
    rounds: u32,
    /// Only pages whose path contains this
    #[arg(long, default_value = "")]
    only: String,
    /// Also save each page with its style sheet in this folder, to look at it in a browser
    #[arg(long, value_name = "FOLDER")]
    save: Option<PathBuf>,
    /// Print JSON instead of a table
    #[arg(long)]
    json: bool,
}

#[derive(Serialize)]
struct Row {
    who: &'static str,
    page: &'static str,
    status: u16,
    octets: usize,
    /// The first request, which may fill a cache. It is not among `times`.
    first_ms: f64,
    #[serde(flatten)]
    times: Percentiles,
}

struct Panel<S>(S);

impl Settings {
    /// Fills a registry and opens its pages, one after the other.
    ///
    /// # Errors
    /// A page can't be opened or saved.
    pub async fn run(self) -> BenchResult {
        let began = Instant::now();
        let site = sample_data::site(self.names)?;
        eprintln!("{} names after {:.0} s", self.names, began.elapsed().as_secs_f64());
        let panel = Panel(TowerToHyperService::new(panel::app(Arc::new(site))));
        let mut rows = Vec::new();
        for (who, pages) in PAGES {
            for page in pages.iter().filter(|page| page.contains(&self.only)) {
                rows.push(panel.measure(who, page, self.rounds, self.save.as_deref()).await?);
            }
        }
        if let Some(folder) = &self.save {
            panel.save_files(folder).await?;
        }
        print(&rows, self.json)
    }
}

impl<S> Panel<S>
where
    S: Service<Request<Body>, Response = http::Response<Body>, Error = std::convert::Infallible>,
{
    async fn open(&self, who: &str, path: &str) -> Result<(u16, Vec<u8>), Box<dyn Error>> {
        let cookie = format!("__Host-s={}", URL_SAFE_NO_PAD.encode(secret(who)));
        let request = Request::builder().uri(path).header("host", "panel").header("cookie", cookie);
        let response = self.0.call(request.body(Body::empty())?).await?;
        let status = response.status().as_u16();
        Ok((status, to_bytes(response.into_body(), usize::MAX).await?.to_vec()))
    }

    async fn measure(
        &self,
        who: &'static str,
        page: &'static str,
        rounds: u32,
        save: Option<&Path>,
    ) -> Result<Row, Box<dyn Error>> {
        let began = Instant::now();
        let (status, html) = self.open(who, page).await?;
        let first_ms = began.elapsed().as_secs_f64() * 1000.0;

        if let Some(folder) = save {
            fs::create_dir_all(folder)?;
            let name = page.replace(|c: char| !c.is_ascii_alphanumeric(), "-");
            // links to files work from the folder itself
            let html = String::from_utf8_lossy(&html).replace("=\"/static/", "=\"static/");
            fs::write(folder.join(format!("{who}{name}.html")), html)?;
        }
        // Until its index is built, a search gives only a notice. The rounds must measure the search itself.
        while String::from_utf8_lossy(&self.open(who, page).await?.1).contains("still being indexed") {
            if began.elapsed() > INDEXING_MAX {
                return Err(format!("{page} still waits for its index").into());
            }
        }

        let mut samples = Samples::default();
        for _ in 0..rounds {
            let began = Instant::now();
            self.open(who, page).await?;
            samples.push(began.elapsed());
        }
        Ok(Row { who, page, status, octets: html.len(), first_ms, times: samples.percentiles() })
    }

    /// Saves style sheet, script and icons, which the pages name with their version.
    async fn save_files(&self, folder: &Path) -> BenchResult {
        let (_, html) = self.open("", "/login").await?;
        let html = String::from_utf8(html)?;
        let version = html.split("/static/").nth(1).and_then(|rest| rest.split('/').next());
        let version = version.ok_or("a page without a style sheet")?;
        let target = folder.join("static").join(version);
        fs::create_dir_all(&target)?;
        for name in ["frame.css", "panel.css", "panel.js", "icons.svg", "mark.svg"] {
            let (_, bytes) = self.open("", &format!("/static/{version}/{name}")).await?;
            fs::write(target.join(name), bytes)?;
        }
        Ok(())
    }
}

fn print(rows: &[Row], json: bool) -> BenchResult {
    if json {
        println!("{}", serde_json::to_string_pretty(rows)?);
        return Ok(());
    }
    println!(
        "{:<70} {:>6} {:>8} {:>8} {:>8} {:>8} {:>8}",
        "", "status", "bytes", "p50 ms", "p99", "worst", "first"
    );
    for Row { who, page, status, octets: bytes, first_ms, times } in rows {
        println!(
            "{:<70} {status:>6} {bytes:>8} {:>8.2} {:>8.2} {:>8.2} {first_ms:>8.2}",
            format!("{who} {page}"),
            times.p50_ms,
            times.p99_ms,
            times.worst_ms
        );
    }
    let mut medians: Vec<f64> = rows.iter().map(|row| row.times.p50_ms).collect();
    medians.sort_by(f64::total_cmp);
    println!("\nmedian of all pages: {:.2} ms", medians.get(medians.len() / 2).copied().unwrap_or_default());
    let slow = rows.iter().filter(|row| row.times.p99_ms.max(row.first_ms) > TARGET_MS).count();
    println!("pages whose p99 or first request is over {TARGET_MS} ms: {slow} of {}", rows.len());
    Ok(())
}
