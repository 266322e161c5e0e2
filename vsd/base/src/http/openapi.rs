//! Writes the OpenAPI 3.1 description of a list of routes. The schemas come from the types that the
//! handlers read and write, with their doc comments.

use schemars::{SchemaGenerator, generate::SchemaSettings};
use serde_json::{Map, Value, json};

use super::{
    problem::{PROBLEM_JSON, ProblemJson},
    route::{Content, RouteSpec, Values},
};

/// What the variable parts of paths mean.
const PATH_VARIABLES: [(&str, &str); 14] = [
    ("action", "What to do with the job."),
    ("name", "The name of the resource."),
    ("list", "The name of a list."),
    ("secret", "The secret of an invitation."),
    ("folder", "The folder of the file."),
    ("id", "The id. For a video, a unique prefix or the title also works."),
    ("track", "The name of a track."),
    ("version", "The version, as given in a playlist or page."),
    ("file", "The name of the file."),
    ("sha256", "The SHA-256 of the file."),
    ("key", "The key of a stream."),
    ("quality", "`source` or `low`."),
    ("segment", "The `id` of a segment, from the list of its video."),
    ("number", "The number of a message."),
];

const ABOUT: &str = "Keys, units and error codes are the same as in `vsctl -o json`. `x-permission` is the \
                     scope that a route requires. `play` and `download` require the `read` scope or a link, \
                     and `account` accepts any account token.";

const ABOUT_STALE: &str = "Answer from this node's copy, which needs no quorum but may be stale.";

/// Makes schemas. A key that a request may leave out is still in every response, so there is one
/// generator for each direction.
struct Schemas {
    of_requests: SchemaGenerator,
    of_answers: SchemaGenerator,
}

/// The whole description.
pub fn describe(routes: &[RouteSpec], api_version: &str) -> Value {
    let settings = SchemaSettings::draft2020_12()
        .with(|settings| settings.definitions_path = "/components/schemas".into());
    let mut schemas = Schemas {
        of_requests: settings.clone().for_deserialize().into_generator(),
        of_answers: settings.for_serialize().into_generator(),
    };

    let mut paths = json!({});
    for route in routes {
        paths[route.path][route.method.as_str().to_lowercase()] = operation(route, &mut schemas);
    }

    let problem = schemas.of_answers.subschema_for::<ProblemJson>();
    let mut definitions = schemas.of_answers.take_definitions(true);
    definitions.extend(schemas.of_requests.take_definitions(true));

    json!({
        "openapi": "3.1.0",
        "info": { "title": "V-Stack", "version": api_version, "description": ABOUT },
        "security": [{ "token": [] }, {}],
        "paths": paths,
        "components": {
            "securitySchemes": { "token": { "type": "http", "scheme": "bearer" } },
            "responses": {
                "Problem": {
                    "description": "An error",
                    "content": { PROBLEM_JSON: { "schema": problem } },
                },
            },
            "schemas": definitions,
        },
    })
}

fn operation(route: &RouteSpec, schemas: &mut Schemas) -> Value {
    let mut operation = json!({
        "operationId": operation_id(route),
        "summary": route.summary,
        "x-permission": route.need.to_string(),
    });

    if let Some(path) = route.alias_of {
        operation["x-alias-of"] = path.into();
        operation["description"] = format!("An alias of `{} {path}`.", route.method).into();
    }

    let parameters = parameters(route, &mut schemas.of_requests);
    if !parameters.is_empty() {
        operation["parameters"] = parameters.into();
    }
    if let Some(body) = route.body {
        operation["requestBody"]["required"] = true.into();
        operation["requestBody"]["content"] = contents(&[body], &mut schemas.of_requests);
    }

    for answer in &route.answers {
        let about = answer.about.or(answer.status.canonical_reason());
        let mut described = json!({ "description": about });
        if !answer.contents.is_empty() {
            described["content"] = contents(&answer.contents, &mut schemas.of_answers);
        }
        operation["responses"][answer.status.as_str()] = described;
    }
    operation["responses"]["default"] = json!({ "$ref": "#/components/responses/Problem" });
    operation
}

/// Returns a route's `operationId`, such as `getVideosByIdViews`. Generated clients name their
/// functions after it, so it is derived from the method and the path, which never change.
fn operation_id(route: &RouteSpec) -> String {
    let path = if route.path == "/" { "home".to_owned() } else { route.path.replace('{', "by/") };
    let words = path.split(|c: char| !c.is_ascii_alphanumeric());

    let mut id = route.method.as_str().to_lowercase();
    for (first, rest) in words.filter_map(|word| word.split_at_checked(1)) {
        id += &first.to_uppercase();
        id += rest;
    }
    id
}

fn parameters(route: &RouteSpec, generator: &mut SchemaGenerator) -> Vec<Value> {
    let mut parameters = Vec::new();
    let mut add =
        |name: &str, place: &str, is_required: bool, about: Option<&str>, schema: Value| {
            let mut parameter = json!({ "name": name, "in": place, "required": is_required });
            if let Some(about) = about {
                parameter["description"] = about.into();
            }
            parameter["schema"] = parameter_schema(schema);
            parameters.push(parameter);
        };

    let variables =
        route.path.split('/').filter_map(|part| part.strip_prefix('{')?.strip_suffix('}'));
    for name in variables {
        let about = PATH_VARIABLES.iter().find(|(known, _)| *known == name);
        let (_, about) = about.expect("every variable of a path is in PATH_VARIABLES");
        let typed = route.typed_variable.filter(|(typed, _)| *typed == name);
        let schema = schema_of_values(typed.map(|(_, values)| values), generator);
        add(name, "path", true, Some(about), schema);
    }

    if let Some(schema_of) = route.query {
        let query = schema_of(generator).to_value();
        let required = query["required"].as_array().cloned().unwrap_or_default();
        for (name, field) in query["properties"].as_object().into_iter().flatten() {
            let is_required = required.iter().any(|required| required == name);
            add(name, "query", is_required, field["description"].as_str(), field.clone());
        }
    }
    if route.may_be_stale {
        add("stale", "query", false, Some(ABOUT_STALE), json!({ "type": "boolean" }));
    }

    for header in &route.headers {
        let schema = schema_of_values(header.values, generator);
        add(header.name, "header", header.is_required, Some(header.about), schema);
    }
    parameters
}

fn schema_of_values(values: Option<Values>, generator: &mut SchemaGenerator) -> Value {
    match values {
        Some(Values::OfType(schema_of)) => schema_of(generator).to_value(),
        Some(Values::Words(words)) => json!({ "type": "string", "enum": words }),
        None => json!({ "type": "string" }),
    }
}

/// The schema of a field, for a URL. That has no null, and the default of a field only stands for a
/// parameter that was left out.
fn parameter_schema(mut field: Value) -> Value {
    if let Some([kind, null]) = field["type"].as_array().map(Vec::as_slice)
        && null == "null"
    {
        field["type"] = kind.clone();
    }
    if let Some(keywords) = field.as_object_mut() {
        keywords.retain(|keyword, _| !["description", "default"].contains(&keyword.as_str()));
    }
    field
}

fn contents(contents: &[Content], generator: &mut SchemaGenerator) -> Value {
    let mut by_type = Map::new();
    for content in contents {
        let described = match content.schema {
            Some(schema_of) => json!({ "schema": schema_of(generator) }),
            None => json!({}),
        };
        by_type.insert(content.media_type.to_owned(), described);
    }
    by_type.into()
}
