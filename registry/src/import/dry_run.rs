//! A dry run of an import. It applies the same rules, but assumes that referenced objects exist, because an earlier batch
//! may import them.

use super::{Import, ImportCounts, ImportItem, resolver::Resolver};
use crate::{
    Actor, DomainName, Refusal, RuleError, Timestamp, contact,
    domain::{self, Domain},
    engine::{
        apply::{Attempt, attempt},
        defect::DefectCause,
        journal::JournalWriter,
        rule::RuleContext,
    },
    host, registrar,
};
use storage::{Read, StorageError, View};

/// What an import would do with an item.
#[derive(Debug)]
pub enum DryRunResult {
    /// It would be stored. A domain comes with its record.
    New(Option<Box<Domain>>),
    /// The registry has this object already, and keeps it as it is.
    Existing,
    Refused(Refusal),
}

/// One result for each item. `resumed`: the open import that would continue.
///
/// # Errors
/// There is no such import.
pub fn dry_run(
    view: &View,
    tlds: Vec<DomainName>,
    resumed: Option<u64>,
    items: &[ImportItem],
    at: Timestamp,
) -> Result<Vec<DryRunResult>, RuleError> {
    let first_id = match resumed {
        Some(number) => super::by_number(view, number)?.first_id,
        None => view.header().next_id,
    };
    let import = Import {
        tlds,
        source: [0; 32],
        begun: at,
        ended: None,
        first_id,
        batches: 0,
        counts: ImportCounts::default(),
        adopted: Vec::new(),
        progress: None,
    };

    let mut tx = view.draft();
    let writer = JournalWriter::dry(tx.header().index + 1, at);
    let rule = |ctx: &mut RuleContext<'_>| {
        let mut resolver = Resolver::for_dry_run(&import);
        items.iter().map(|item| dry_run_item(view, ctx, &mut resolver, item)).collect::<Result<Vec<_>, _>>()
    };
    match attempt(&mut tx, &Actor::System, at, &writer, None, rule)? {
        Attempt::Done(found, _) => Ok(found),
        Attempt::Refused(reason) => Err(reason.into()),
        Attempt::Defect(DefectCause::Rows(error)) => Err(error.into()),
        Attempt::Superseded | Attempt::Overdue(_) | Attempt::Defect(_) => Err(RuleError::Superseded),
    }
}

fn dry_run_item(
    view: &View,
    ctx: &mut RuleContext<'_>,
    resolver: &mut Resolver<'_>,
    item: &ImportItem,
) -> Result<DryRunResult, RuleError> {
    let name = match item {
        ImportItem::Domain(domain) => DomainName::parse(&domain.name).ok(),
        ImportItem::Host(host) => DomainName::parse(&host.name).ok(),
        _ => None,
    };

    // The existing domain: the item itself, or its superordinate domain.
    let (exists, domain) = match (item, &name) {
        (ImportItem::Registrar(new), _) => (registrar::by_handle(view, &new.handle)?.is_some(), None),
        (ImportItem::Contact(new), _) => (contact::by_handle(view, &new.handle)?.is_some(), None),
        (ImportItem::Host(_), Some(name)) => existing_host(view, name)?,
        (ImportItem::Domain(_), Some(name)) => {
            let domain = domain::by_name(view, name)?;
            (domain.is_some(), domain)
        }
        _ => (false, None),
    };

    // An earlier batch imported it. Without a ROID, only its id shows that.
    if domain.is_some_and(|domain| resolver.created(&domain) && is_covered(resolver, name.as_ref())) {
        return Ok(DryRunResult::Existing);
    }

    Ok(match (item.import(ctx, resolver), item, &name) {
        (Err(RuleError::Refused(reason)), ..) => DryRunResult::Refused(reason),
        (Err(stop), ..) => return Err(stop),
        (Ok(()), ..) if exists => DryRunResult::Existing,
        (Ok(()), ImportItem::Domain(_), Some(name)) => {
            DryRunResult::New(domain::by_name(ctx, name)?.map(Box::new))
        }
        (Ok(()), ..) => DryRunResult::New(None),
    })
}

fn is_covered(resolver: &Resolver<'_>, name: Option<&DomainName>) -> bool {
    name.is_some_and(|name| name.suffixes().any(|tld_name| resolver.ensure_covers(&tld_name).is_ok()))
}

/// Whether the host is here and doesn't wait for adoption, and its superordinate domain.
fn existing_host(view: &View, name: &DomainName) -> Result<(bool, Option<Domain>), StorageError> {
    let Some((_, host)) = host::by_name(view, name)? else { return Ok((false, None)) };
    Ok(match &host.superordinate {
        Some(superordinate_name) => (true, domain::by_name(view, superordinate_name)?),
        None => (crate::tld::locate(view, name)?.superordinate_domain().is_none(), None),
    })
}
