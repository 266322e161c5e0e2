//! A route, written once: its handler, what its caller needs, and how it is described.
//!
//! The router, the gate's table of permissions and the OpenAPI file are all made from lists of
//! [`Route`].

use std::sync::Arc;

use axum::{
    Router,
    extract::Request,
    handler::Handler,
    http::{Method, StatusCode},
    middleware::map_request,
    response::Response,
    routing::{MethodFilter, MethodRouter, on},
};
use futures::future::BoxFuture;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use vsd_core_state::access::routes::Need;

use super::{request::choose_consistency, response::JSON};

/// Gives the schema of a type, and notes the schemas that it refers to.
pub type SchemaOf = fn(&mut SchemaGenerator) -> Schema;

/// One method on one path of a router with the state `S`.
#[derive(Debug)]
pub struct Route<S> {
    pub spec: RouteSpec,
    handler: MethodRouter<S>,
}

/// A handler with its type erased, which shortens the build.
///
/// axum wraps a handler in several generic services. For each type of handler, the compiler would
/// generate all of them, and prove for each one that the handler's future is `Send`.
#[derive(Clone)]
struct BoxedHandler<S>(Arc<dyn Fn(Request, S) -> BoxFuture<'static, Response> + Send + Sync>);

/// All of a route but its handler.
#[derive(Clone, Debug)]
pub struct RouteSpec {
    pub need: Need,
    pub method: Method,
    /// With its variable parts in braces.
    pub path: &'static str,
    pub summary: &'static str,
    /// The path of the route that this one is another name for.
    pub alias_of: Option<&'static str>,
    /// A variable of the path that takes only some values. All others take any text.
    pub(super) typed_variable: Option<(&'static str, Values)>,
    /// The struct that the query string is read into.
    pub query: Option<SchemaOf>,
    pub(super) may_be_stale: bool,
    pub headers: Vec<Header>,
    pub body: Option<Content>,
    pub answers: Vec<Answer>,
}

/// What a variable of a path or a header may be.
#[derive(Clone, Copy, Debug)]
pub(super) enum Values {
    OfType(SchemaOf),
    Words(&'static [&'static str]),
}

/// A header of a request.
#[derive(Clone, Copy, Debug)]
pub struct Header {
    pub name: &'static str,
    pub about: &'static str,
    pub(crate) is_required: bool,
    /// `None` allows any text.
    pub(super) values: Option<Values>,
}

#[derive(Clone, Copy, Debug)]
pub struct Content {
    pub(super) media_type: &'static str,
    pub(super) schema: Option<SchemaOf>,
}

#[derive(Clone, Debug)]
pub struct Answer {
    pub status: StatusCode,
    pub about: Option<&'static str>,
    pub contents: Vec<Content>,
}

impl<S> BoxedHandler<S> {
    fn new<T>(handler: impl Handler<T, S>) -> Self {
        Self(Arc::new(move |request, state| Box::pin(handler.clone().call(request, state))))
    }
}

impl<S: Clone + 'static> Handler<(), S> for BoxedHandler<S> {
    type Future = BoxFuture<'static, Response>;

    fn call(self, request: Request, state: S) -> Self::Future {
        self.0(request, state)
    }
}

impl Header {
    pub const fn optional(name: &'static str, about: &'static str) -> Self {
        Self { name, about, is_required: false, values: None }
    }

    /// Declares a required header whose value is one of `words`.
    pub const fn among(
        name: &'static str,
        about: &'static str,
        words: &'static [&'static str],
    ) -> Self {
        Self { name, about, is_required: true, values: Some(Values::Words(words)) }
    }

    /// A number that is required.
    pub const fn number(name: &'static str, about: &'static str) -> Self {
        Self { name, about, is_required: true, values: Some(Values::OfType(u64::json_schema)) }
    }
}

impl RouteSpec {
    /// Describes another path for this route.
    #[must_use]
    pub fn aliased_as(&self, path: &'static str) -> Self {
        Self { path, alias_of: Some(self.path), ..self.clone() }
    }

    /// Returns the route's name for the gate and the audit log, such as `GET /videos/*`.
    pub fn name(&self) -> String {
        let parts = self.path.split('/').map(|part| if part.starts_with('{') { "*" } else { part });
        format!("{} {}", self.method, parts.collect::<Vec<_>>().join("/"))
    }
}

impl<S: Clone + Send + Sync + 'static> Route<S> {
    /// `route` is method and path, such as `GET /videos/{id}`. `GET` also answers `HEAD`.
    pub fn new<T>(route: &'static str, need: Need, handler: impl Handler<T, S>) -> Self {
        Self::with_boxed_handler(route, need, BoxedHandler::new(handler))
    }

    fn with_boxed_handler(route: &'static str, need: Need, handler: BoxedHandler<S>) -> Self {
        let (method, path) = route.split_once(' ').expect("a route is a method and a path");
        let method: Method = method.parse().expect("a route begins with a method");
        let filter = MethodFilter::try_from(method.clone()).expect("axum knows the method");

        let spec = RouteSpec {
            need,
            method,
            path,
            summary: "",
            alias_of: None,
            typed_variable: None,
            query: None,
            may_be_stale: false,
            headers: Vec::new(),
            body: None,
            answers: Vec::new(),
        };
        Self { spec, handler: on(filter, handler) }
    }

    /// Says in a few words what it does.
    pub fn summary(mut self, summary: &'static str) -> Self {
        self.spec.summary = summary;
        self
    }

    /// This variable of its path is a `T`.
    pub fn variable<T: JsonSchema>(mut self, name: &'static str) -> Self {
        self.spec.typed_variable = Some((name, Values::OfType(T::json_schema)));
        self
    }

    /// This variable of its path is one of these words.
    pub fn variable_among(mut self, name: &'static str, words: &'static [&'static str]) -> Self {
        self.spec.typed_variable = Some((name, Values::Words(words)));
        self
    }

    /// Lets the route accept `?stale=true`, which the handler sees as the call's `consistency`.
    pub fn may_be_stale(mut self) -> Self {
        self.spec.may_be_stale = true;
        self.handler = self.handler.route_layer(map_request(choose_consistency));
        self
    }

    /// Declares the fields of `T` as the route's query parameters.
    pub fn query<T: JsonSchema>(mut self) -> Self {
        self.spec.query = Some(T::json_schema);
        self
    }

    /// Declares request headers that the route reads.
    pub fn headers(mut self, headers: &[Header]) -> Self {
        self.spec.headers.extend(headers);
        self
    }

    /// Declares a request body with the schema of `T`.
    pub fn takes<T: JsonSchema>(mut self, media_type: &'static str) -> Self {
        let schema: SchemaOf = SchemaGenerator::subschema_for::<T>;
        self.spec.body = Some(Content { media_type, schema: Some(schema) });
        self
    }

    /// Declares a 200 response with a `T` as JSON.
    pub fn gives_json<T: JsonSchema>(self) -> Self {
        self.answers_json::<T>(StatusCode::OK)
    }

    /// Declares a response with this status and a `T` as JSON.
    pub fn answers_json<T: JsonSchema>(mut self, status: StatusCode) -> Self {
        let schema: SchemaOf = SchemaGenerator::subschema_for::<T>;
        let contents = vec![Content { media_type: JSON, schema: Some(schema) }];
        self.spec.answers.push(Answer { status, about: None, contents });
        self
    }

    /// Declares a 200 response with a body of this media type.
    pub fn gives(self, media_type: &'static str) -> Self {
        self.answers_with(StatusCode::OK, &[media_type])
    }

    /// Declares a response with this status and a body of one of these media types.
    pub fn answers_with(mut self, status: StatusCode, media_types: &[&'static str]) -> Self {
        let contents = media_types.iter().map(|&media_type| Content { media_type, schema: None });
        self.spec.answers.push(Answer { status, about: None, contents: contents.collect() });
        self
    }

    /// Declares a response with this status and the description `about`.
    pub fn answers(mut self, status: StatusCode, about: &'static str) -> Self {
        self.spec.answers.push(Answer { status, about: Some(about), contents: Vec::new() });
        self
    }
}

/// A router with these routes.
pub fn router_of<S: Clone + Send + Sync + 'static>(routes: Vec<Route<S>>) -> Router<S> {
    routes
        .into_iter()
        .fold(Router::new(), |router, route| router.route(route.spec.path, route.handler))
}
