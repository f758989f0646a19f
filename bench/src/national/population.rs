//! What the registry is built from, and so what each answer must be.

use crate::{load_subcommands::BenchResult, name_generator::label};
use durable::FileWriter;
use std::{
    io::{self, BufWriter, Write},
    path::Path,
};

pub const LARGE: &str = "beta";
pub const SMALL: &str = "alpha";
pub const SMALL_NAMES: u64 = 10;
/// The price of a renewal, in whole EUR.
pub const PRICE: u64 = 5;
/// The months of the year of renewals. Every second name expires in the last one.
pub const MONTHS: [&str; 11] = [
    "2027-04", "2027-05", "2027-06", "2027-07", "2027-08", "2027-09", "2027-10", "2027-11", "2027-12",
    "2028-01", "2028-02",
];

#[derive(Clone, Copy, Debug, clap::Args)]
pub struct Population {
    /// Domains, each with a registrant of its own
    #[arg(long, default_value_t = 500_000)]
    pub names: u64,
    /// Registrars that have them. One has ten names
    #[arg(long, default_value_t = 200, value_parser = clap::value_parser!(u64).range(3..=1000))]
    pub registrars: u64,
    /// The share of the largest registrar, whose names share one technical contact and two hosts
    #[arg(long, default_value_t = 30, value_parser = clap::value_parser!(u64).range(1..100))]
    large_percent: u64,
    /// Whether the names expire at random times, instead of on one day of each month.
    #[arg(skip)]
    is_scattered: bool,
    /// Whether the names have the labels that the load generators query, instead of numbers.
    #[arg(skip)]
    is_queried: bool,
}

impl Population {
    /// Nearly all names belong to the large registrar, and their renewals come in random order.
    pub fn scattered(names: u64) -> Population {
        Population { names, registrars: 3, large_percent: 90, is_scattered: true, is_queried: false }
    }

    pub fn queried(names: u64) -> Population {
        Population { names, registrars: 20, large_percent: 30, is_scattered: false, is_queried: true }
    }

    fn label(self, n: u64) -> String {
        if self.is_queried { String::from_utf8_lossy(&label(n)).into_owned() } else { format!("n{n}") }
    }

    pub fn validate(self) -> BenchResult {
        if self.large_names() < 2 || self.names < SMALL_NAMES + self.large_names() + self.registrars {
            return Err("--names: too few to give each registrar its share".into());
        }
        Ok(())
    }

    pub fn large_names(self) -> u64 {
        self.names * self.large_percent / 100
    }

    /// How many names of the large registrar expire in the last month.
    pub fn large_names_of_last_month(self) -> u64 {
        self.large_names().div_ceil(2)
    }

    fn others(self) -> impl Iterator<Item = String> {
        (0..self.registrars - 2).map(|n| format!("r-{n}"))
    }

    pub fn handles(self) -> impl Iterator<Item = String> {
        [SMALL, LARGE].map(String::from).into_iter().chain(self.others())
    }

    /// The registrar, the registrant and the expiry of a name. The small registrar's contacts sort after the others.
    fn domain(self, n: u64) -> (String, String, String) {
        if n < SMALL_NAMES {
            return (SMALL.into(), format!("small-{n}"), "2036-01-10".into());
        }
        let is_large = n < SMALL_NAMES + self.large_names();
        let registrar = if is_large { LARGE.into() } else { format!("r-{}", n % (self.registrars - 2)) };
        (registrar, format!("c-{n}"), self.expiry(n))
    }

    /// The imported expiry of a name that is not the small registrar's. It begins with the date.
    pub fn expiry(self, n: u64) -> String {
        if !self.is_scattered {
            let month = if n & 1 == 0 { 10 } else { n / 2 % 10 };
            return format!("{}-10", MONTHS[month as usize]);
        }

        // Fibonacci hashing: the high bits of the product are well mixed.
        let random = n.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 32;
        let month = MONTHS[(random % 11) as usize];
        let day = 1 + random / 11 % 28;
        let minute = random / (11 * 28) % (24 * 60);
        format!("{month}-{day:02}T{:02}:{:02}:00Z", minute / 60, minute % 60)
    }

    /// Writes the files of an import. They also have one contact that no domain uses.
    pub fn write(self, folder: &Path) -> io::Result<()> {
        let file = |name: &str, heading: &str| -> io::Result<BufWriter<FileWriter>> {
            let mut file = BufWriter::new(FileWriter::create(&folder.join(name), durable::DEFAULT_MODE)?);
            writeln!(file, "{heading}")?;
            Ok(file)
        };
        let mut registrars = file("registrars.csv", "id,name,street1,city,country")?;
        let mut hosts = file("hosts.csv", "name,registrar")?;
        let mut contacts = file(
            "contacts.csv",
            "id,registrar,created,int_name,int_street1,int_city,int_country,voice,email",
        )?;
        let mut domains =
            file("domains.csv", "name,expiry,registrar,created,registrant,admin,tech,name_servers")?;
        let mut contact = |id: &str, registrar: &str| {
            writeln!(
                contacts,
                "{id},{registrar},2020-01-01,Ada Example,1 Road,Riga,LV,+371.25550000,{id}@example.com"
            )
        };

        contact("unused", LARGE)?;
        for handle in self.others() {
            writeln!(registrars, "{handle},Registrar {handle},Quay,Amsterdam,NL")?;
        }
        for handle in self.handles() {
            contact(&format!("tech-{handle}"), &handle)?;
            writeln!(hosts, "ns1.{handle}.invalid,{handle}\nns2.{handle}.invalid,{handle}")?;
        }
        for n in 0..self.names {
            let (handle, registrant, expiry) = self.domain(n);
            contact(&registrant, &handle)?;
            let servers = format!("ns1.{handle}.invalid ns2.{handle}.invalid");
            let label = self.label(n);
            writeln!(
                domains,
                "{label}.land,{expiry},{handle},2020-01-01,{registrant},{registrant},tech-{handle},{servers}"
            )?;
        }

        [registrars, hosts, contacts, domains].into_iter().try_for_each(|mut file| file.flush())
    }
}
