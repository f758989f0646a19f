//! The plan of a bulk job: for each field of each object, the value that it should get, or why it is left.

use super::{BulkField, BulkPosition, BulkStart, BulkWork, LeftReason, PlanError, portfolio, undo};
use crate::{
    ContactId, RegistrarId,
    audit::history::{ChangedObject, ObjectKind},
    contact::ContactRole,
    domain::{DomainPrevious, DomainUpdate},
    engine::journal::JournalKey,
    retention::former_data::VersionKey,
    types::epp_status::Status,
};
use ring::digest::{SHA256, digest};
use serde::Serialize;
use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};
use storage::{View, codec};

/// What an item should bring about. Hosts and contacts have their numbers, since earlier items may rename them.
#[derive(Clone, Debug)]
pub(super) enum Target {
    Leave(LeftReason),
    Restore,
    Delete,
    EndTransfer {
        gaining: RegistrarId,
    },
    Statuses {
        add: Vec<Status>,
        rem: Vec<Status>,
    },
    ClearAuthInfo,
    /// A host that is renamed gets its statuses `add` at once, because later items would not find it.
    Host {
        name: String,
        addresses: Vec<IpAddr>,
        add: Vec<Status>,
    },
    NewHost {
        sponsor: RegistrarId,
        addresses: Vec<IpAddr>,
    },
    /// A reference, never a copy, so that an erasure wins.
    ContactData(VersionKey),
    Registrant(Option<ContactId>),
    Contacts(Vec<(ContactRole, ContactId)>),
    /// Former servers, DS records and keys. A deleted host goes by the name that it had before one of these rows.
    Delegation {
        values: Box<DomainPrevious>,
        named_at: [JournalKey; 2],
    },
    Update(Box<DomainUpdate>),
}

/// The changes that gave a field the same new value.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub(super) struct Group {
    pub field: BulkField,
    pub words: Vec<String>,
    /// Hosts, contacts or a registrar.
    pub ids: Vec<u64>,
}

impl Group {
    pub fn of(field: BulkField) -> Group {
        Group { field, words: Vec::new(), ids: Vec::new() }
    }

    /// Names the group in a job's record. It stays the same when a host is renamed.
    pub fn key(&self) -> u64 {
        let hash = digest(&SHA256, &codec::encode(self));
        u64::from_be_bytes(hash.as_ref().first_chunk().copied().unwrap_or_default())
    }
}

/// The part of a plan that is about one object.
pub(super) struct ObjectPlan {
    kind: ObjectKind,
    /// The name that its items have.
    pub name: String,
    pub items: BTreeMap<BulkPosition, Target>,
    pub groups: BTreeSet<Group>,
}

impl ObjectPlan {
    pub fn new(object: &ChangedObject) -> ObjectPlan {
        ObjectPlan {
            kind: object.kind,
            name: object.name.clone(),
            items: BTreeMap::new(),
            groups: BTreeSet::new(),
        }
    }

    pub fn add(&mut self, field: BulkField, target: Target) {
        let is_change = !matches!(target, Target::Leave(_));
        let position = BulkPosition { field, kind: self.kind, object: self.name.clone(), is_change };
        self.items.entry(position).or_insert(target);
    }

    pub fn leave(&mut self, field: BulkField, reason: LeftReason) {
        self.add(field, Target::Leave(reason));
    }
}

/// Plans a job on one view.
pub(super) struct Planner<'p> {
    pub view: &'p View,
    pub order: &'p BulkStart,
    /// No earlier journal row matters.
    pub since: JournalKey,
}

/// All items of a job, each with the object that it was planned for.
pub(super) type Plan = BTreeMap<BulkPosition, (ChangedObject, Target)>;

impl<'p> Planner<'p> {
    pub fn new(view: &'p View, order: &'p BulkStart) -> Result<Planner<'p>, PlanError> {
        let since = match &order.work {
            BulkWork::Undo { selection, .. } => selection.first_key(view)?,
            _ => (order.reviewed.saturating_add(1), 0),
        };
        Ok(Planner { view, order, since })
    }

    /// `on_group` gets each group of each object, with the object's name.
    pub fn plan_all(&self, mut on_group: impl FnMut(Group, &str)) -> Result<Plan, PlanError> {
        let objects = match &self.order.work {
            BulkWork::Undo { selection, .. } => undo::objects(self, selection)?,
            BulkWork::Restore { portfolio }
            | BulkWork::NameServer { portfolio, .. }
            | BulkWork::Contact { portfolio, .. } => portfolio::objects(self, portfolio)?,
        };

        let mut all = Plan::new();
        for object in objects {
            let plan = self.plan(&object)?;
            plan.groups.into_iter().for_each(|group| on_group(group, &object.name));
            for (position, target) in plan.items {
                all.entry(position).or_insert_with(|| (object.clone(), target));
            }
        }
        Ok(all)
    }

    pub fn plan(&self, object: &ChangedObject) -> Result<ObjectPlan, PlanError> {
        match &self.order.work {
            BulkWork::Undo { selection, excluded } => undo::plan(self, selection, excluded, object),
            BulkWork::Restore { portfolio }
            | BulkWork::NameServer { portfolio, .. }
            | BulkWork::Contact { portfolio, .. } => portfolio::plan(self, portfolio, object),
        }
    }
}
