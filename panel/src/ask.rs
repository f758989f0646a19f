//! A request as the pages see it: who sent it, what it asks for, and the state of this node.

use crate::{problem::Problem, site::Site, text::Texts};
use registry::{
    Freshness, Timestamp,
    money::{Currency, Decimal},
    person::{Permission, Person, Session, Tenant, Token},
};
use std::{net::IpAddr, str::FromStr, sync::Arc};
use storage::{Read, View};

/// The fields of a form or of a query, or the parts of a path, as they were sent.
#[derive(Clone, Debug, Default)]
pub struct Fields(pub Vec<(String, String)>);

impl Fields {
    /// A field without the spaces around it; empty if it was not sent.
    pub fn get(&self, name: &str) -> &str {
        self.0.iter().find(|(key, _)| key == name).map(|(_, value)| value.trim()).unwrap_or_default()
    }

    /// The field exactly as it was typed, for passwords.
    pub fn raw(&self, name: &str) -> &str {
        self.0.iter().find(|(key, _)| key == name).map(|(_, value)| value.as_str()).unwrap_or_default()
    }

    /// Every value of a field that was sent several times.
    pub fn all(&self, name: &str) -> impl Iterator<Item = &str> {
        self.0.iter().filter(move |(key, _)| key == name).map(|(_, value)| value.trim())
    }

    /// `None`: it was not sent, or is empty.
    pub fn filled(&self, name: &str) -> Option<String> {
        Some(self.get(name)).filter(|value| !value.is_empty()).map(str::to_owned)
    }

    pub fn has(&self, name: &str) -> bool {
        self.0.iter().any(|(key, _)| key == name)
    }

    /// The words of a field, separated by spaces, commas, semicolons or new lines.
    pub fn words(&self, name: &str) -> Vec<String> {
        let is_between = |c: char| c.is_whitespace() || c == ',' || c == ';';
        self.get(name).split(is_between).filter(|word| !word.is_empty()).map(str::to_owned).collect()
    }

    /// An amount in the smallest units of a currency. Commas may only separate thousands, so `9,50` is never read as 950.
    pub fn amount(&self, name: &str, currency: Currency) -> Option<i64> {
        let text = self.get(name);
        let units = Decimal::parse(&text.replace(',', ""))?.units_of(currency)?;
        let is_grouped = text.split_once('.').is_some_and(|(whole, fraction)| {
            !fraction.contains(',') && whole.split(',').skip(1).all(|group| group.len() == 3)
        });
        (is_grouped || !text.contains(',')).then_some(units)
    }

    /// The lines of a field, without empty ones.
    pub fn lines(&self, name: &str) -> Vec<String> {
        self.get(name).lines().map(str::trim).filter(|line| !line.is_empty()).map(str::to_owned).collect()
    }
}

/// A person who is logged in.
#[derive(Clone, Debug)]
pub struct Who {
    pub person: Person,
    /// What the person's role allows.
    pub permissions: Vec<Permission>,
    pub session: Session,
    pub token: Token,
}

/// One request.
#[derive(Clone)]
pub struct Ask {
    pub site: Arc<Site>,
    pub texts: Texts,
    /// The state of this node.
    pub view: View,
    pub who: Option<Who>,
    /// The path with its query. A log-in leads back to it.
    pub here: String,
    pub path: Fields,
    pub query: Fields,
    pub form: Fields,
    pub peer: IpAddr,
    /// The page is for people without an account, and no session was looked at.
    pub is_public: bool,
    /// The token of a program that asks.
    pub bearer: Option<String>,
}

impl Ask {
    /// The time of this node's state.
    pub fn at(&self) -> Timestamp {
        Timestamp(self.view.header().state_time)
    }

    /// # Errors
    /// Nobody is logged in. Only routes for everybody allow that.
    pub fn who(&self) -> Result<&Who, Problem> {
        self.who.as_ref().ok_or(Problem::LogIn)
    }

    /// Whether the person may do this. Routes, menus and buttons all ask here.
    pub fn may(&self, what: Permission) -> bool {
        self.who.as_ref().is_some_and(|who| who.permissions.contains(&what))
    }

    /// Whose objects the person may see.
    ///
    /// # Errors
    /// As [`Ask::who`].
    pub fn tenant(&self) -> Result<Tenant, Problem> {
        Ok(self.who()?.person.tenant())
    }

    /// The registrar that the person works for.
    pub fn registrar(&self) -> Option<u64> {
        self.who.as_ref().and_then(|who| who.person.registrar)
    }

    pub fn is_staff(&self) -> bool {
        self.who.is_some() && self.registrar().is_none()
    }

    /// A whole number of the form. `None`: the field is empty.
    ///
    /// # Errors
    /// A sentence that names the field by `label`, the id of its text.
    pub fn number<N: FromStr>(&self, name: &str, label: &str) -> Result<Option<N>, String> {
        let number = self.form.filled(name).map(|text| text.parse()).transpose();
        number.map_err(|_| self.tell("number-unreadable", &[("field", self.say(label).into())]))
    }

    /// The newest state; without a leader, this node's own state.
    pub async fn freshest(&self) -> View {
        match self.site.state.view(Freshness::Linearizable).await {
            Ok(view) => view,
            Err(why) => {
                tracing::debug!(%why, "the panel reads this node's own state");
                self.view.clone()
            }
        }
    }

    pub fn say(&self, id: &str) -> String {
        self.texts.say(id)
    }

    pub fn tell(&self, id: &str, args: &[crate::text::Arg<'_>]) -> String {
        self.texts.tell(id, args)
    }
}
