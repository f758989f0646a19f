//! Lets every option for a past time take a span, such as `--since 1h`.
//!
//! A span counts back from the registry's time, and only a parsed command line says which node to ask for that. So a
//! command line with a span is parsed twice. The request then has an instant, and so has an approval that stores it.

use admin::Client;
use clap::{Arg, Command};
use operations::{
    audit::SearchStart,
    cluster::ShowClock,
    values::{DateTime, parse_time_of_day},
};
use parking_lot::Mutex;
use registry::{Timestamp, types::time::TimeSpan};
use std::{any::TypeId, str::FromStr, sync::Arc, time::UNIX_EPOCH};

/// The ids of arguments that are in the past, wherever their value is a time.
const PAST: [&str; 6] = ["since", "as_of", "received", "created", "notice_accepted", "on"];
/// Other ids are in the past only in these commands.
const PAST_IN: [(&str, &[&str]); 3] = [("restore", &["at"]), ("export", &["at"]), ("diff", &["from", "to"])];

type ParseError = Box<dyn std::error::Error + Send + Sync>;

#[derive(Debug, thiserror::Error)]
#[error("a time of day needs its date, as in {example}. Write a span back from now as 1h30m")]
struct MissingDate {
    example: Timestamp,
}

/// The time from which spans count, and those that a parser has resolved.
#[derive(Clone)]
pub struct Spans {
    now: Timestamp,
    resolved: Arc<Mutex<Vec<String>>>,
}

pub fn local_time() -> Timestamp {
    let elapsed = UNIX_EPOCH.elapsed().unwrap_or_default();
    Timestamp(i64::try_from(elapsed.as_millis()).unwrap_or(i64::MAX))
}

/// The registry's time, or this machine's if no node tells it.
pub async fn registry_time(client: Option<&Client>) -> Timestamp {
    let Some(client) = client else { return local_time() };
    client.call(&ShowClock {}).await.map_or_else(|_| local_time(), |clock| clock.now.0)
}

impl Spans {
    pub fn new(now: Timestamp) -> Spans {
        Spans { now, resolved: Arc::default() }
    }

    /// A sentence for each span of the command line.
    pub fn resolved(&self) -> Vec<String> {
        self.resolved.lock().clone()
    }

    pub fn accept(&self, command: Command) -> Command {
        let has_since = command.get_arguments().any(|arg| arg.get_id() == "since");
        let own = PAST_IN.iter().filter(|(name, _)| *name == command.get_name()).flat_map(|(_, ids)| *ids);
        let mut ids: Vec<&str> = PAST.iter().chain(own).copied().collect();
        if has_since {
            ids.extend(["until", "before"]);
        }

        command
            .mut_args(|arg| if ids.contains(&arg.get_id().as_str()) { self.accept_in(arg) } else { arg })
            .mut_subcommands(|subcommand| self.accept(subcommand))
    }

    fn accept_in(&self, arg: Arg) -> Arg {
        let kind = arg.get_value_parser().type_id();
        let is_time_text = arg.get_value_names().is_some_and(|names| names == ["TIME"]);
        let arg = if kind == TypeId::of::<DateTime>() {
            arg.value_parser(self.parser::<DateTime>())
        } else if kind == TypeId::of::<SearchStart>() {
            arg.value_parser(self.parser::<SearchStart>())
        } else if kind == TypeId::of::<String>() && is_time_text {
            arg.value_parser(self.parser::<String>())
        } else {
            return arg;
        };
        let help = arg.get_help().map(ToString::to_string).unwrap_or_default();
        arg.help(format!("{help} [or a span back from now, such as 1h or 7d]"))
    }

    fn parser<T: FromStr<Err: Into<ParseError>>>(
        &self,
    ) -> impl Fn(&str) -> Result<T, ParseError> + Clone + use<T> {
        let spans = self.clone();
        move |text| spans.resolve(text)?.parse::<T>().map_err(Into::into)
    }

    /// The instant that a span stands for. Any other text stays as it is.
    fn resolve(&self, text: &str) -> Result<String, MissingDate> {
        if text.parse::<DateTime>().is_ok() {
            return Ok(text.to_owned());
        }
        // `14:02:07` would also be a span of 14 hours.
        if let Some(example) = parse_time_of_day(text, self.now) {
            return Err(MissingDate { example });
        }

        let span = text.parse::<TimeSpan>().ok();
        let Some(at) = span.and_then(|span| self.now.before(span)) else { return Ok(text.to_owned()) };
        self.resolved.lock().push(format!("{text} ago is {at}"));
        Ok(at.to_string())
    }
}
