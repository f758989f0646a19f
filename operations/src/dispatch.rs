//! Runs the operation that a request names. The macro `catalog!` turns each line of the catalog into code.

use crate::{
    ApiError, Context, Mutation, Operation, Query, Stream, Workflow,
    api_error::ApiErrorKind,
    audit::RequestLog,
    auth::guarded_stream::while_authorized,
    catalog::ROUTES,
    cluster::{AcceptClock, ShowClock, ShowClusterStatus},
    dry_run::{DRY_RUN_PREFIX, DryRunLog, has_dry_run},
    edge,
    operation::{Chunks, MutationReply, OperationKind, Prepared},
    shared_services::BoxFuture,
};
use registry::{
    Freshness,
    auth::Permission,
    engine::feature_level::{self, OLDEST_SERVED},
};
use security_log::Client;
use serde::Serialize;
use std::sync::Arc;

/// The prefix of every operation's path.
pub const ROUTE_PREFIX: &str = "/v1/";

/// The body of a successful response.
#[derive(Debug)]
pub enum OperationOutput {
    Json(Vec<u8>),
    Stream(Chunks),
}

/// Is called for each operation by [`each_operation`](crate::catalog::each_operation).
pub trait OperationVisitor {
    fn operation<O: Operation>(&mut self);
}

/// Starts one operation. Awaiting each in an arm of a `match` would overflow the stack of a build without optimization.
type Start = for<'r> fn(&'r Context, &'r [u8]) -> BoxFuture<'r, Result<OperationOutput, ApiError>>;

pub(crate) struct Route {
    pub name: &'static str,
    pub kind: OperationKind,
    pub permissions: &'static [Permission],
    pub start: Start,
}

macro_rules! catalog {
    ($($kind:ident $name:literal => $request:ident -> $reply:ty, [$($permission:ident)|*];)*) => {
        $(impl Operation for $request {
            const NAME: &'static str = $name;
            const KIND: OperationKind = OperationKind::$kind;
            const PERMISSIONS: &'static [Permission] = &[$(Permission::$permission),*];
            type Reply = $reply;
        })*

        pub(crate) const ROUTES: &[dispatch::Route] = &[$(dispatch::Route {
            name: $name,
            kind: OperationKind::$kind,
            permissions: $request::PERMISSIONS,
            start: |context, body| Box::pin(catalog!(@runner $kind $request)(context, body)),
        }),*];

        /// Shows every operation to `visitor`, in the order of the catalog.
        pub fn each_operation(visitor: &mut impl OperationVisitor) {
            $(visitor.operation::<$request>();)*
        }
    };
    (@runner Query $request:ident) => { dispatch::run_query::<$request> };
    (@runner Mutation $request:ident) => { dispatch::run_mutation::<$request> };
    (@runner Workflow $request:ident) => { dispatch::run_workflow::<$request> };
    (@runner Stream $request:ident) => { dispatch::run_stream::<$request> };
}

pub(crate) use catalog;

/// Like [`dispatch`], for a client's request, which the security log records.
pub async fn dispatch_for(
    client: Client,
    context: Context,
    name: &str,
    body: &[u8],
) -> Result<OperationOutput, ApiError> {
    let log = RequestLog::new(client, name);
    let work = Box::pin(dispatch(context.with_log(log.clone()), name, body));

    // A dry run or an unknown name matches no route. A stream has only begun when it returns, so it logs its own work.
    let kind = ROUTES.iter().find(|route| route.name == name).map(|route| route.kind);
    let is_action = matches!(kind, Some(OperationKind::Mutation | OperationKind::Workflow));
    let result = if is_action { log.action(work).await } else { work.await };
    result.inspect_err(|error| log.note_error(error))
}

/// Authorizes and runs the operation with this name and JSON body, or its dry run.
pub async fn dispatch(context: Context, name: &str, body: &[u8]) -> Result<OperationOutput, ApiError> {
    let previewed = name.strip_prefix(DRY_RUN_PREFIX);
    let Some(route) = ROUTES.iter().find(|route| route.name == previewed.unwrap_or(name)) else {
        let message = format!("there is no operation {ROUTE_PREFIX}{name}");
        return Err(ApiError::bad_request(ApiError::NO_SUCH_OPERATION, message));
    };
    if context.services().control.is_edge() {
        // With its prefix, because a dry run needs the whole state.
        edge::ensure_served(name)?;
    }
    let context = context.authorize(route.permissions).await?;
    ensure_served(&context, route).await?;
    if previewed.is_none() {
        return (route.start)(&context, body).await;
    }

    if !has_dry_run(route.name, route.kind) {
        let message = format!("the operation {} has no dry run; nothing was done", route.name);
        return Err(ApiError::bad_request("no_dry_run", message));
    }
    let view = context.view().await?;
    let log = Arc::new(DryRunLog::new(context.services(), view));
    let context = context.for_dry_run(log.clone());
    let error = (route.start)(&context, body).await.err();
    encode(&log.finish(error)?)
}

/// Refuses an operation on data that is only replayed. A raise can need a confirmed clock, and the status shows that.
async fn ensure_served(context: &Context, route: &Route) -> Result<(), ApiError> {
    if [ShowClusterStatus::NAME, ShowClock::NAME, AcceptClock::NAME].contains(&route.name) {
        return Ok(());
    }
    if feature_level::is_too_old(&context.services().backend.view(Freshness::Local).await?)? {
        let message = format!(
            "this node serves nobody until its data has risen to feature level {OLDEST_SERVED}; its log says what that \
             waits for"
        );
        return Err(ApiError::new(ApiErrorKind::Unavailable, "level_too_old", message));
    }
    Ok(())
}

pub(crate) async fn run_query<O: Query>(context: &Context, body: &[u8]) -> Result<OperationOutput, ApiError> {
    encode(&decode::<O>(body)?.run(context).await?)
}

pub(crate) async fn run_mutation<O>(context: &Context, body: &[u8]) -> Result<OperationOutput, ApiError>
where
    O: Mutation + Operation<Reply: MutationReply>,
{
    let prepared = decode::<O>(body)?.prepare(context).await?;
    commit::<O::Reply>(context, prepared).await
}

/// Is compiled once for each type of reply.
async fn commit<R>(context: &Context, prepared: Prepared) -> Result<OperationOutput, ApiError>
where
    R: MutationReply + Serialize,
{
    let submitted = context.submit_or_store(prepared).await?;
    if context.is_dry_run() {
        // Building the reply can read what the command has written.
        return Ok(OperationOutput::Json(Vec::new()));
    }
    let submitted = if R::REPORTS_APPROVAL { submitted } else { submitted.executed()? };
    encode(&R::build(submitted, context).await?)
}

pub(crate) async fn run_workflow<O: Workflow>(
    context: &Context,
    body: &[u8],
) -> Result<OperationOutput, ApiError> {
    encode(&decode::<O>(body)?.execute(context).await?)
}

pub(crate) async fn run_stream<O: Stream>(
    context: &Context,
    body: &[u8],
) -> Result<OperationOutput, ApiError> {
    let chunks = decode::<O>(body)?.stream(context).await?;
    Ok(OperationOutput::Stream(while_authorized(context, chunks)))
}

fn decode<O: Operation>(body: &[u8]) -> Result<O, ApiError> {
    serde_json::from_slice(body).map_err(|e| ApiError::bad_request("body", format!("{}: {e}", O::NAME)))
}

fn encode(reply: &impl Serialize) -> Result<OperationOutput, ApiError> {
    let json = serde_json::to_vec(reply);
    json.map(OperationOutput::Json)
        .map_err(|e| ApiError::new(ApiErrorKind::Internal, "internal", e.to_string()))
}
