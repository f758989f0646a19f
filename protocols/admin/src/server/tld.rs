//! Zones and their marked labels.

use super::{Context, Control, Handle, scan};
use crate::wire::{
    Failure, Instant, Kind, Mark, MarkKind, MarkList, MarkPage, Marked, Rejected, TldCreate, TldList,
    TldMark, TldShow, TldUnmark, TldView, Written,
};
use futures_util::{StreamExt, stream};
use registry::{
    About, Backend, DomainName, Refusal, Reply, Verb,
    tld::{self, MarkName, Tld, UnmarkName},
};
use storage::View;

/// How many labels are processed at the same time: enough to fill the log's batches, but few compared to the commands
/// of registrars.
const AT_A_TIME: usize = 16;
/// How many marks a page has.
const PAGE: usize = 1000;

impl<B: Backend, C: Control> Handle<B, C> for TldCreate {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let level = registry::level::of(&context.view().await?)?;
        let policy = tld::Policy {
            data: self.model.into(),
            contacts: self.contacts_required.into_iter().map(Into::into).collect(),
            ..tld::Policy::for_new_tld(level)
        };
        let create = tld::TldCreate { name: self.name, roid_suffix: self.roid_suffix, policy };
        let (name, create) = (create.name.clone(), Box::new(create));
        let verb = if self.adopt_hosts {
            let (zones, new_tld) = (vec![name.clone()], Some(create));
            Verb::ImportBegin(registry::import::ImportBegin { zones, source: [0; 32], new_tld })
        } else {
            Verb::TldCreate(create)
        };
        let written = match self.adopt_hosts {
            true => context.act("a new TLD adopts the hosts below it", verb).await,
            false => context.write(verb).await,
        };
        let (svtrid, _) = match written {
            Err(mut failure) if failure.reason == "names_below_tld" => {
                let hint = scan(context.view().await?, move |view| super::moving::adoption_hint(view, &name));
                failure.message += &hint.await?;
                return Err(failure);
            }
            written => written?,
        };
        Ok(Written { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: Control> Handle<B, C> for TldList {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<TldView>, Failure> {
        scan(context.view().await?, |view| {
            tld::all(view)?.into_iter().map(|(name, tld)| to_view(view, &name, tld)).collect()
        })
        .await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for TldShow {
    async fn handle(self, context: &Context<B, C>) -> Result<TldView, Failure> {
        scan(context.view().await?, move |view| {
            let (name, tld) = find(view, &self.name)?;
            to_view(view, &name, tld)
        })
        .await
    }
}

pub(super) fn find(view: &View, text: &str) -> Result<(DomainName, Tld), Failure> {
    let name = DomainName::parse(text).map_err(|fault| Refusal::NameSyntax {
        about: About::Object,
        name: text.into(),
        fault,
    })?;
    let tld = tld::by_name(view, &name)?
        .ok_or_else(|| Refusal::NotFound { about: About::Object, object: name.to_string() })?;
    Ok((name, tld))
}

fn to_view(view: &View, name: &DomainName, tld: Tld) -> Result<TldView, Failure> {
    let (mut reserved, mut blocked) = (0, 0);
    for item in tld::marks(view, tld.id, String::new())? {
        match item?.1.kind {
            Some(tld::MarkKind::Reserved | tld::MarkKind::Token) => reserved += 1,
            Some(tld::MarkKind::Blocked) => blocked += 1,
            None => {}
        }
    }
    Ok(TldView {
        name: name.to_string(),
        model: tld.policy.data.into(),
        contacts_required: tld.policy.contacts.into_iter().map(Into::into).collect(),
        roid_suffix: tld.roid_suffix,
        created: Instant(tld.created),
        reserved,
        blocked,
    })
}

impl<B: Backend, C: Control> Handle<B, C> for MarkList {
    async fn handle(self, context: &Context<B, C>) -> Result<MarkPage, Failure> {
        scan(context.view().await?, move |view| {
            let (_, tld) = find(view, &self.name)?;
            let mut marks = Vec::new();
            for item in tld::marks(view, tld.id, self.after.unwrap_or_default())?.take(PAGE + 1) {
                let (label, mark) = item?;
                let (kind, class) = (mark.kind.map(MarkKind::from), mark.class.map(Into::into));
                marks.push(Mark { label, kind, since: Instant(mark.since), note: mark.note, class });
            }
            let more = marks.len() > PAGE;
            marks.truncate(PAGE);
            Ok(MarkPage { marks, more })
        })
        .await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for TldMark {
    async fn handle(self, context: &Context<B, C>) -> Result<Marked, Failure> {
        let tld = zone(context, &self.name).await?;
        let (kind, note) = (self.kind.into(), self.note);
        let verbs = self.labels.into_iter().map(|label| {
            let verb = MarkName { tld: tld.clone(), label: label.clone(), kind, note: note.clone() };
            (label, Verb::MarkName(verb))
        });
        each(context, verbs).await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for TldUnmark {
    async fn handle(self, context: &Context<B, C>) -> Result<Marked, Failure> {
        let (tld, kind) = (zone(context, &self.name).await?, self.kind.into());
        let verbs = self.labels.into_iter().map(|label| {
            let verb = UnmarkName { tld: tld.clone(), label: label.clone(), kind };
            (label, Verb::UnmarkName(verb))
        });
        each(context, verbs).await
    }
}

/// Checks the zone's name once, so that the error is not repeated for each label.
async fn zone<B: Backend, C: Control>(context: &Context<B, C>, text: &str) -> Result<String, Failure> {
    find(&context.view().await?, text).map(|(name, _)| name.to_string())
}

/// Sends one command per label, several at a time. A refused label doesn't stop the others; an unavailable cluster
/// does.
async fn each<B: Backend, C: Control>(
    context: &Context<B, C>,
    verbs: impl ExactSizeIterator<Item = (String, Verb)> + Send,
) -> Result<Marked, Failure> {
    let most = TldMark::LABELS_MAX;
    if verbs.len() > most {
        return Err(Failure::bad_request("too_many_labels", format!("at most {most} labels at a time")));
    }
    let work: Vec<_> = verbs
        .map(|(label, verb)| {
            let context = context.clone();
            async move { (label, context.write(verb).await) }
        })
        .collect();
    let mut results = stream::iter(work).buffered(AT_A_TIME);
    let mut marked = Marked::default();
    while let Some((label, result)) = results.next().await {
        match result {
            Ok((_, reply)) => {
                marked.done += 1;
                if reply == (Reply::NameMarked { registered: true }) {
                    marked.registered.push(label);
                }
            }
            Err(failure) if failure.kind == Kind::Refused => {
                marked.rejected.push(Rejected { label, failure });
            }
            Err(failure) => {
                let message =
                    format!("at label {label:?}, after {} were done: {}", marked.done, failure.message);
                return Err(Failure { message, ..failure });
            }
        }
    }
    Ok(marked)
}
