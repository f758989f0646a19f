//! TLDs, and their reserved and blocked labels.

use super::{Context, Handle, NodeControl, scan};
use crate::wire::{
    ApiError, ApiErrorKind, CreateTld, DateTime, LabelPage, LabelView, LabelsChanged, ListLabels, ListTlds,
    Receipt, RejectedLabel, ReleaseLabels, ReservationKind, ReserveLabels, ShowTld, TldView,
};
use futures_util::{StreamExt, stream};
use registry::{
    Backend, Command, CommandField, DomainName, Refusal, Reply,
    tld::{self, ReserveLabel, Tld, UnreserveLabel},
};
use storage::View;

/// How many labels are processed at the same time: enough to fill the log's batches, but few compared to the commands
/// of registrars.
const CONCURRENCY: usize = 16;
/// How many labels a page has.
const PAGE: usize = 1000;

impl<B: Backend, C: NodeControl> Handle<B, C> for CreateTld {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let level = registry::engine::feature_level::current(&context.view().await?)?;
        let policy = tld::Policy {
            data: self.model.into(),
            contacts: self.contacts_required.into_iter().map(Into::into).collect(),
            ..tld::Policy::for_new_tld(level)
        };
        let create = tld::TldCreate { name: self.name, roid_suffix: self.roid_suffix, policy };
        let (name, create) = (create.name.clone(), Box::new(create));
        let command = if self.adopt_hosts {
            let (zones, new_tld) = (vec![name.clone()], Some(create));
            Command::ImportBegin(registry::import::ImportBegin { tlds: zones, source: [0; 32], new_tld })
        } else {
            Command::TldCreate(create)
        };
        let written = match self.adopt_hosts {
            true => context.write_with_reason("a new TLD adopts the hosts below it", command).await,
            false => context.write(command).await,
        };
        let (svtrid, _) = match written {
            Err(mut error) if error.reason == "names_below_tld" => {
                let hint =
                    scan(context.view().await?, move |view| super::migration::adoption_hint(view, &name));
                error.message += &hint.await?;
                return Err(error);
            }
            written => written?,
        };
        Ok(Receipt { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ListTlds {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<TldView>, ApiError> {
        scan(context.view().await?, |view| {
            tld::all(view)?.into_iter().map(|(name, tld)| to_view(view, &name, tld)).collect()
        })
        .await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ShowTld {
    async fn handle(self, context: &Context<B, C>) -> Result<TldView, ApiError> {
        scan(context.view().await?, move |view| {
            let (name, tld) = find_tld(view, &self.name)?;
            to_view(view, &name, tld)
        })
        .await
    }
}

pub(super) fn find_tld(view: &View, text: &str) -> Result<(DomainName, Tld), ApiError> {
    let name = DomainName::parse(text).map_err(|error| Refusal::NameSyntax {
        about: CommandField::Object,
        name: text.into(),
        fault: error,
    })?;
    let tld = tld::by_name(view, &name)?
        .ok_or_else(|| Refusal::NotFound { about: CommandField::Object, object: name.to_string() })?;
    Ok((name, tld))
}

fn to_view(view: &View, name: &DomainName, tld: Tld) -> Result<TldView, ApiError> {
    let (mut reserved, mut blocked) = (0, 0);
    for item in tld::label_entries(view, tld.id, String::new())? {
        match item?.1.kind {
            Some(tld::ReservationType::Reserved | tld::ReservationType::Token) => reserved += 1,
            Some(tld::ReservationType::Blocked) => blocked += 1,
            None => {}
        }
    }
    Ok(TldView {
        name: name.to_string(),
        model: tld.policy.data.into(),
        contacts_required: tld.policy.contacts.into_iter().map(Into::into).collect(),
        roid_suffix: tld.roid_suffix,
        created: DateTime(tld.created),
        reserved,
        blocked,
    })
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ListLabels {
    async fn handle(self, context: &Context<B, C>) -> Result<LabelPage, ApiError> {
        scan(context.view().await?, move |view| {
            let (_, tld) = find_tld(view, &self.name)?;
            let mut marks = Vec::new();
            for item in tld::label_entries(view, tld.id, self.after.unwrap_or_default())?.take(PAGE + 1) {
                let (label, mark) = item?;
                let (kind, class) = (mark.kind.map(ReservationKind::from), mark.class.map(Into::into));
                marks.push(LabelView { label, kind, since: DateTime(mark.since), note: mark.note, class });
            }
            let more = marks.len() > PAGE;
            marks.truncate(PAGE);
            Ok(LabelPage { marks, more })
        })
        .await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ReserveLabels {
    async fn handle(self, context: &Context<B, C>) -> Result<LabelsChanged, ApiError> {
        let tld = canonical_tld(context, &self.name).await?;
        let (kind, note) = (self.kind.into(), self.note);
        let commands = self.labels.into_iter().map(|label| {
            let command = ReserveLabel { tld: tld.clone(), label: label.clone(), kind, note: note.clone() };
            (label, Command::ReserveLabel(command))
        });
        write_each_label(context, commands).await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ReleaseLabels {
    async fn handle(self, context: &Context<B, C>) -> Result<LabelsChanged, ApiError> {
        let (tld, kind) = (canonical_tld(context, &self.name).await?, self.kind.into());
        let commands = self.labels.into_iter().map(|label| {
            let command = UnreserveLabel { tld: tld.clone(), label: label.clone(), kind };
            (label, Command::UnreserveLabel(command))
        });
        write_each_label(context, commands).await
    }
}

/// Checks the TLD's name once, so that the error is not repeated for each label.
async fn canonical_tld<B: Backend, C: NodeControl>(
    context: &Context<B, C>,
    text: &str,
) -> Result<String, ApiError> {
    find_tld(&context.view().await?, text).map(|(name, _)| name.to_string())
}

/// Sends one command per label, several at a time. A refused label doesn't stop the others; an unavailable cluster
/// does.
async fn write_each_label<B: Backend, C: NodeControl>(
    context: &Context<B, C>,
    commands: impl ExactSizeIterator<Item = (String, Command)> + Send,
) -> Result<LabelsChanged, ApiError> {
    let max = ReserveLabels::LABELS_MAX;
    if commands.len() > max {
        return Err(ApiError::bad_request("too_many_labels", format!("at most {max} labels at a time")));
    }
    let work: Vec<_> = commands
        .map(|(label, command)| {
            let context = context.clone();
            async move { (label, context.write(command).await) }
        })
        .collect();
    let mut results = stream::iter(work).buffered(CONCURRENCY);
    let mut marked = LabelsChanged::default();
    while let Some((label, result)) = results.next().await {
        match result {
            Ok((_, reply)) => {
                marked.done += 1;
                if reply == (Reply::LabelReserved { registered: true }) {
                    marked.registered.push(label);
                }
            }
            Err(error) if error.kind == ApiErrorKind::Refused => {
                marked.rejected.push(RejectedLabel { label, failure: error });
            }
            Err(error) => {
                let message =
                    format!("at label {label:?}, after {} were done: {}", marked.done, error.message);
                return Err(ApiError { message, ..error });
            }
        }
    }
    Ok(marked)
}
