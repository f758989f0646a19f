//! How a route is declared, and what its handler returns.

use crate::{call::Call, entity_tag::EntityTag, problem::Problem, request::Input, server::PREFIX};
use axum::http::Method;
use operations::shared_services::BoxFuture;
use registry::{ObjectKind, RegistrarId, auth::Permission, engine::journal::JournalKey};
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::sync::Arc;

pub(crate) const JSON: &str = "application/json";

pub(crate) type Answer<O> = Result<Success<O>, Problem>;
type Handler = Box<dyn Fn(Arc<Call>, Input) -> BoxFuture<'static, Answer<Vec<u8>>> + Send + Sync>;
type SchemaFn = fn(&mut SchemaGenerator) -> Schema;

pub(crate) struct Route {
    pub method: Method,
    /// Below [`PREFIX`], with at most one `{parameter}`.
    pub path: &'static str,
    /// The `operationId`.
    pub id: &'static str,
    /// The name in the activity record: that of the EPP command, if there is one.
    pub verb: &'static str,
    pub scope: Permission,
    pub summary: &'static str,
    pub statuses: &'static [u16],
    pub media_type: &'static str,
    pub is_write: bool,
    pub is_paged: bool,
    pub takes_auth_info: bool,
    pub input_fields: SchemaFn,
    pub input_schema: SchemaFn,
    pub output_schema: SchemaFn,
    pub handler: Handler,
}

macro_rules! methods {
    ($($function:ident $method:ident),*) => {$(
        pub fn $function<I, O, F>(path: &'static str, id: &'static str, handler: fn(Arc<Call>, I) -> F) -> Route
        where
            I: DeserializeOwned + JsonSchema + Send + 'static,
            O: Serialize + JsonSchema + Send + 'static,
            F: Future<Output = Answer<O>> + Send + 'static,
        {
            let handler: Handler = Box::new(move |call, input| {
                Box::pin(async move {
                    let input = input.parse::<I>()?;
                    handler(call, input).await?.encode()
                })
            });
            Route::new::<I, O>(Method::$method, path, id, handler)
        }
    )*};
}

impl Route {
    methods!(get GET, post POST, patch PATCH, delete DELETE);

    /// A `GET` of something other than JSON.
    pub fn file<F>(
        path: &'static str,
        id: &'static str,
        media_type: &'static str,
        handler: fn(Arc<Call>) -> F,
    ) -> Route
    where
        F: Future<Output = Answer<Vec<u8>>> + Send + 'static,
    {
        let handler: Handler = Box::new(move |call, input| {
            Box::pin(async move {
                input.parse::<Empty>()?;
                handler(call).await
            })
        });
        Route { media_type, ..Route::new::<Empty, Empty>(Method::GET, path, id, handler) }
    }

    fn new<I: JsonSchema, O: JsonSchema>(
        method: Method,
        path: &'static str,
        id: &'static str,
        handler: Handler,
    ) -> Route {
        Route {
            is_write: method != Method::GET,
            method,
            path,
            id,
            verb: id,
            // No token has this one, so a route is closed until it names its scope.
            scope: Permission::ClusterOperate,
            summary: "",
            statuses: &[200],
            media_type: JSON,
            is_paged: false,
            takes_auth_info: false,
            input_fields: I::json_schema,
            input_schema: SchemaGenerator::subschema_for::<I>,
            output_schema: SchemaGenerator::subschema_for::<O>,
            handler,
        }
    }

    pub fn scope(self, scope: Permission) -> Route {
        Route { scope, ..self }
    }

    pub fn verb(self, verb: &'static str) -> Route {
        Route { verb, ..self }
    }

    pub fn summary(self, summary: &'static str) -> Route {
        Route { summary, ..self }
    }

    /// The HTTP statuses of success.
    pub fn statuses(self, statuses: &'static [u16]) -> Route {
        Route { statuses, ..self }
    }

    /// It takes `limit` and `after`.
    pub fn paged(self) -> Route {
        Route { is_paged: true, ..self }
    }

    /// It takes the header `Auth-Info`.
    pub fn auth_info(self) -> Route {
        Route { takes_auth_info: true, ..self }
    }

    /// It is a `POST` only because its input is long.
    pub fn read_only(self) -> Route {
        Route { is_write: false, ..self }
    }

    pub fn has_body(&self) -> bool {
        self.method == Method::POST || self.method == Method::PATCH
    }

    /// Whether it does as little as one EPP command. Any other route is blocking work as a whole, so a new one can't forget
    /// the fair share.
    pub fn is_brief(&self) -> bool {
        self.verb != self.id && !self.is_paged
    }

    pub fn parameter(&self) -> Option<&'static str> {
        Some(self.path.split_once('{')?.1.split_once('}')?.0)
    }

    /// The kind of the object in its path, if that has a revision.
    pub fn object_kind(&self) -> Option<ObjectKind> {
        match self.path.split_once('{')?.0 {
            "/domains/" => Some(ObjectKind::Domain),
            "/hosts/" => Some(ObjectKind::Host),
            "/contacts/" => Some(ObjectKind::Contact),
            _ => None,
        }
    }

    /// The parameter's value if `path` is this route's. It is empty for a route without one.
    pub fn match_path<'p>(&self, path: &'p str) -> Option<&'p str> {
        let Some((before, rest)) = self.path.split_once('{') else {
            return (self.path == path).then_some("");
        };
        let value = path.strip_prefix(before)?.strip_suffix(rest.split_once('}')?.1)?;
        (!value.is_empty() && !value.contains('/')).then_some(value)
    }
}

/// An object without members.
#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct Empty {}

pub(crate) struct Success<O> {
    pub body: O,
    /// The path of a new object.
    pub location: Option<String>,
    /// Both are set if the body is a domain, a host or a contact.
    pub tag: Option<EntityTag>,
    pub sponsor: Option<RegistrarId>,
}

impl<O> Success<O> {
    pub fn ok(body: O) -> Success<O> {
        Success { body, location: None, tag: None, sponsor: None }
    }

    pub fn created(body: O, path: &str) -> Success<O> {
        Success::ok(body).located_at(path)
    }

    pub fn located_at(self, path: &str) -> Success<O> {
        Success { location: Some(format!("{PREFIX}{path}")), ..self }
    }
}

impl<O: Serialize> Success<O> {
    /// A domain, a host or a contact. What only this response has, such as a charge, is added to the body afterwards.
    pub fn object(body: O, row: JournalKey, sponsor: RegistrarId) -> Answer<O> {
        let tag = EntityTag::new(row, &body)?;
        Ok(Success { body, location: None, tag: Some(tag), sponsor: Some(sponsor) })
    }

    pub fn encode(self) -> Answer<Vec<u8>> {
        let mut body = Vec::with_capacity(1024);
        serde_json::to_writer(&mut body, &self.body).map_err(|error| Problem::internal(&error))?;
        body.push(b'\n');
        Ok(Success { body, location: self.location, tag: self.tag, sponsor: self.sponsor })
    }
}
