//! Changes the policy of an existing zone.

use super::{
    Admitted, Policy, PolicyFault, PriceChange, Tld, by_name,
    compare::{Comparison, announce, early_rise},
    fee_over,
    limits::refuse_first,
    write,
};
use crate::{
    actor::Actor,
    domain::{self, Domain},
    due,
    event::Event,
    host,
    journal::JournalKey,
    level,
    money::Whom,
    name::DomainName,
    outcome::Reply,
    refusal::{About, Refusal, Stop},
    registrar,
    rule::{Act, Rule},
    tables::{DOMAIN, HOST_NAME, JOURNAL},
    time::Timestamp,
    verification,
};
use serde::{Deserialize, Serialize};
use storage::{Fault, Read};

/// How many journal rows one policy change examines; this takes some hundredths of a second, in which nothing else is
/// written.
const ROWS_MAX: usize = 10_000;

/// Replaces the policy that was set at `revision`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PolicySet {
    pub zone: String,
    /// [`Tld::row`] of the policy that was edited.
    pub revision: JournalKey,
    pub policy: Policy,
    /// Needed if [`Policy::asks_names`]: the log index at which [`first_obstacle`] found no obstacle. Checking all
    /// names takes too long for a command, so the rule checks only those that changed since.
    pub complete: Option<u64>,
}

impl Rule for PolicySet {
    fn object(&self) -> String {
        self.zone.clone()
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        act.by.must_operate()?;
        let name = About::Object.name(&self.zone)?;
        let missing = || Refusal::NotFound { about: About::Object, object: name.to_string() };
        let old = by_name(act, &name)?.ok_or_else(missing)?;
        if old.row != self.revision {
            return Err(Stop::Superseded);
        }
        self.policy.check()?;
        self.policy.must_leave_no_gap(act, Some(&old.policy))?;
        self.policy.must_keep_buyers(act, &old.policy)?;
        check_registrars(act, &self.policy)?;
        let mut prices = Comparison::new(&old.policy, &self.policy, act.at);
        let changes: Vec<_> = prices.all(act)?.into_iter().flat_map(|(_, changes)| changes).collect();
        self.must_give_notice(act, &old.policy, &changes)?;
        if level::of(act)? >= 2 {
            self.policy.must_keep_contract(Some(&old.policy), act.at)?;
            self.policy.must_keep_prices(&old.policy, act.at, &changes)?;
        }
        self.policy.must_name_anew(act, old.id, &old.policy)?;
        due::nothing(act)?;
        if let Some(key) = self.policy.asks_names(&old.policy) {
            self.check_changed(act, &name, &old.policy, key)?;
        }
        write(act, &name, Some(&old), &mut Tld { policy: self.policy.clone(), ..old.clone() })?;
        if self.policy.verify.is_empty() && !old.policy.verify.is_empty() {
            verification::end_all(act, &name)?;
        }
        announce(act, &name, &mut prices)?;
        fee_over::announce(act, &name, &old.policy, &self.policy)?;
        Ok(Reply::Ok)
    }
}

/// Checks that every registrar in a policy exists.
pub(super) fn check_registrars(db: &impl Read, policy: &Policy) -> Result<(), Stop> {
    Ok(refuse_first(unknown_registrars(db, policy)?)?)
}

fn unknown_registrars(db: &impl Read, policy: &Policy) -> Result<Vec<PolicyFault>, Fault> {
    let admitted = match &policy.registrars {
        Admitted::All => &[],
        Admitted::These(handles) => handles.as_slice(),
    };
    let admitted = admitted.iter().enumerate().map(|(n, handle)| ("registrars", n, handle));
    let prices = policy.price.iter().enumerate().map(|(n, row)| ("price", n, &row.whom));
    let promotions = policy.promotion.iter().enumerate();
    let promotions = promotions.flat_map(|(n, p)| p.whom.iter().map(move |whom| ("promotion", n, whom)));
    let priced = prices.chain(promotions).filter_map(|(key, n, whom)| match whom {
        Whom::Registrar(handle) => Some((key, n, handle)),
        Whom::Everybody | Whom::Group(_) => None,
    });
    let mut faults = Vec::new();
    for (key, n, handle) in admitted.chain(priced) {
        if registrar::by_handle(db, handle)?.is_none() {
            faults.push(PolicyFault::of(
                key,
                Some(n),
                format!("name registrars that are there: {handle} is not"),
            ));
        }
    }
    Ok(faults)
}

impl Policy {
    /// The faults that depend on the state or the time, all at once. `old` is `None` for a new zone.
    ///
    /// # Errors
    /// A storage fault.
    pub fn conflicts(
        &self,
        db: &impl Read,
        old: Option<&Policy>,
        now: Timestamp,
    ) -> Result<Vec<PolicyFault>, Fault> {
        let (mut faults, level) = (unknown_registrars(db, self)?, level::of(db)?);
        faults.extend(self.level_faults(level));
        if old.is_some() || level >= 2 {
            faults.extend(self.gaps(db, old, now)?);
        }
        if level >= 2 {
            faults.extend(self.contract_faults(old, now));
        }
        Ok(faults)
    }
}

impl PolicySet {
    /// Checks that no price rises too soon. Without a contract with ICANN, a reason is enough; like every change of a
    /// policy it needs a second person.
    fn must_give_notice(&self, act: &Act<'_>, old: &Policy, changes: &[PriceChange]) -> Result<(), Stop> {
        let has_reason = matches!(act.by, Actor::Operator { reason, .. } if !reason.is_empty());
        match early_rise(old, act.at, changes) {
            Some(no) if old.icann || self.policy.icann || !has_reason => Err(no.into()),
            _ => Ok(()),
        }
    }

    fn check_changed(&self, act: &Act<'_>, zone: &DomainName, old: &Policy, key: &str) -> Result<(), Stop> {
        let Some(seen) = self.complete else {
            let why = "must wait until somebody has looked through all names".into();
            return Err(Refusal::TldInvalid { field: key.into(), why }.into());
        };
        for (n, item) in act.range(&JOURNAL, (seen + 1, 0)..).enumerate() {
            let (_, row) = item?;
            if n == ROWS_MAX {
                return Err(Stop::Superseded);
            }
            for event in &row.events {
                if let Some(no) = self.obstacle(act, zone, old, event)? {
                    return Err(no.into());
                }
            }
        }
        Ok(())
    }

    /// Checks the present state of the object in an event, which may have changed again since.
    fn obstacle(
        &self,
        act: &Act<'_>,
        zone: &DomainName,
        old: &Policy,
        event: &Event,
    ) -> Result<Option<Refusal>, Fault> {
        Ok(match event {
            Event::Domain { name, .. } if name.is_child_of(zone) => match domain::by_name(act, name)? {
                Some(domain) => self.policy.obstacle(act, old, name, &domain)?,
                None => None,
            },
            Event::Host { name, .. } if name.is_below(zone) => {
                host::by_name(act, name)?.and_then(|_| self.policy.host_obstacle(old, name))
            }
            _ => None,
        })
    }
}

/// The first object in a zone that prevents the change from `old` to `new`. This may read every domain of the
/// repository, and every host name.
///
/// # Errors
/// A storage fault.
pub fn first_obstacle(
    db: &impl Read,
    zone: &DomainName,
    old: &Policy,
    new: &Policy,
) -> Result<Option<Refusal>, Fault> {
    if new.asks_names(old).is_none() {
        return Ok(None);
    }
    for item in names(db, zone) {
        let (name, domain) = item?;
        if let Some(no) = new.obstacle(db, old, &name, &domain)? {
            return Ok(Some(no));
        }
    }
    if new.hosts == old.hosts {
        return Ok(None);
    }
    let hosts = db.range(&HOST_NAME, ..).map(|item| item.map(|(name, _)| name));
    let mut below = hosts.filter(|name| name.as_ref().map_or(true, |name| name.is_below(zone)));
    Ok(below.next().transpose()?.and_then(|host| new.host_obstacle(old, &host)))
}

/// All registered names of a zone. This reads every domain of the repository, because names are sorted from the left.
pub fn names<'d>(
    db: &'d impl Read,
    zone: &'d DomainName,
) -> impl Iterator<Item = Result<(DomainName, Domain), Fault>> + 'd {
    let is_elsewhere = |name: &DomainName| !name.is_child_of(zone);
    db.range(&DOMAIN, ..).filter(move |item| !item.as_ref().is_ok_and(|(name, _)| is_elsewhere(name)))
}
