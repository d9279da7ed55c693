#include <weir/node/openapi.hpp>

#include <map>
#include <string>

#include <nlohmann/json.hpp>

#include <weir/base/check.hpp>
#include <weir/node/api_notes.hpp>
#include <weir/node/monitoring_notes.hpp>
#include <weir/node/route_table.hpp>
#include <weir/node/script_notes.hpp>
#include <weir/record/codec.hpp>

namespace weir {
namespace {

using Described = nlohmann::ordered_json;  // operations stay in the order of the table

/// The parts that come neither from the routes nor from the records.
constexpr std::string_view kDescriptionFrame = R"json({
  "openapi": "3.0.3",
  "info": {
    "title": "Weir", "version": "v1",
    "description": "Manages the jobs and nodes of a cluster. Every node accepts requests and forwards cluster-wide ones to the leader."
  },
  "security": [{"token": []}],
  "tags": [
    {"name": "cluster", "description": "the leader answers, whichever node receives the request"},
    {"name": "node", "description": "the node that receives the request answers"}
  ],
  "paths": {},
  "components": {
    "securitySchemes": {"token": {"type": "http", "scheme": "bearer", "description": "required if the node has a token"}},
    "parameters": {
      "job": {"name": "id", "in": "path", "required": true, "schema": {"type": "integer", "minimum": 1}, "description": "a job's id"},
      "node": {"name": "node", "in": "path", "required": true, "schema": {"type": "string", "pattern": "^[0-9a-f]{16}$"}, "description": "a node's id"},
      "preview": {"name": "preview", "in": "path", "required": true, "schema": {"type": "string"}, "description": "a preview's id"},
      "source": {"name": "source", "in": "path", "required": true, "schema": {"type": "string"}, "description": "the name of a table or source"},
      "token": {"name": "token", "in": "path", "required": true, "schema": {"type": "string"}, "description": "a token's name"},
      "key": {"name": "Idempotency-Key", "in": "header", "schema": {"type": "string"}, "description": "identifies the retries of a request"},
      "bundle": {"name": "sha256", "in": "path", "required": true, "schema": {"type": "string", "pattern": "^[0-9a-f]{64}$"}}
    },
    "responses": {},
    "schemas": {}
  }
})json";

struct StandardError {
  std::uint32_t status;
  const char* name;
  const char* description;
};

constexpr StandardError kStandardErrors[] = {
    {400, "BadRequest", "the request is invalid; the error names the field"},
    {401, "Unauthorized", "the token is missing or wrong"},
    {403, "Forbidden", "the token does not permit the request, or it comes from another origin or uses a foreign host name"},
    {404, "NotFound", "the resource does not exist"},
    {409, "Conflict", "the request conflicts with the current state"},
    {413, "TooLarge", "the body is too large"},
    {415, "WrongKind", "the body is compressed or multipart"},
    {500, "OurFault", "the node failed because of a disk error or a bug in Weir"},
    {503, "NoLeader", "the cluster has no leader now; try again"},
    {504, "NoAnswer", "the leader did not answer in time; the request may still take effect"},
};

/// In a response, every non-optional field is required. In a request, only such strings are, because other fields have defaults.
enum class RecordUse : std::uint8_t { Request, Answer };

/// The JSON Schema of a type. A record is added to `schemas` and referred to.
Described json_schema(const Schema& type, RecordUse use, Described& schemas) {
  if (type.kind == Kind::Optional) return json_schema(type.fields[0].second, use, schemas);
  if (type.kind == Kind::List) return {{"type", "array"}, {"items", json_schema(type.fields[0].second, use, schemas)}};
  if (type.kind == Kind::Map) return {{"type", "object"}, {"additionalProperties", json_schema(type.fields[1].second, use, schemas)}};
  if (type.kind == Kind::Text) return {{"type", "string"}};
  if (type.kind == Kind::Bool) return {{"type", "boolean"}};
  if (type.kind == Kind::Float32 || type.kind == Kind::Float64) return {{"type", "number"}};
  if (type.kind >= Kind::Int8 && type.kind <= Kind::Int64) return {{"type", "integer"}};
  if (type.kind >= Kind::UInt8 && type.kind <= Kind::UInt64) return {{"type", "integer"}, {"minimum", 0}};
  WEIR_CHECK(type.kind == Kind::Record, "the API has a field of a kind that is not described:", name_of(type.kind));
  Described record = {{"type", "object"}, {"additionalProperties", false}};
  for (const auto& [name, field] : type.fields) {
    if (use == RecordUse::Request ? field.kind == Kind::Text : field.kind != Kind::Optional) record["required"].push_back(name);
    record["properties"][name] = json_schema(field, use, schemas);
  }
  schemas[type.name] = std::move(record);
  return {{"$ref", "#/components/schemas/" + type.name}};
}

Described content_description(const Route::Content& content, RecordUse use, Described& schemas) {
  Described schema = {{"type", content.type == "application/json" ? "object" : "string"}};
  if (content.type == "application/octet-stream") schema["format"] = "binary";
  if (content.record != nullptr) schema = json_schema(content.record(), use, schemas);
  return {{content.type, {{"schema", schema}}}};
}

Described parameters_description(const Route& route) {
  Described parameters = Described::array();
  const auto has = [&](std::string_view parameter) { return route.path.find(parameter) != std::string_view::npos; };
  if (has("{id}")) parameters.push_back({{"$ref", "#/components/parameters/job"}});
  if (has("{node}")) parameters.push_back({{"$ref", "#/components/parameters/node"}});
  if (has("{preview}")) parameters.push_back({{"$ref", "#/components/parameters/preview"}});
  if (has("{source}")) parameters.push_back({{"$ref", "#/components/parameters/source"}});
  if (has("{source}")) parameters.push_back({{"$ref", "#/components/parameters/key"}});
  if (has("{token}")) parameters.push_back({{"$ref", "#/components/parameters/token"}});
  if (has("{sha256}")) parameters.push_back({{"$ref", "#/components/parameters/bundle"}});
  for (const Route::QueryNumber& number : route.query) {
    Described schema = {{"type", "integer"}, {"minimum", number.least}};
    if (number.most) schema["maximum"] = *number.most;
    parameters.push_back({{"name", number.name}, {"in", "query"}, {"schema", schema}, {"description", number.description}});
  }
  return parameters;
}

/// The route's own responses, and the errors that every route of its kind can give.
Described responses_description(const Route& route, Described& schemas) {
  std::vector<Route::Response> all = route.responses;
  if (route.scope != Route::Scope::Probe) all.insert(all.end(), {{http::kUnauthorized}, {http::kForbidden}});
  if (route.scope == Route::Scope::Cluster) all.insert(all.end(), {{http::kUnavailable}, {http::kNoAnswer}});
  if (route.method == "POST") all.insert(all.end(), {{http::kBadRequest}, {http::kTooLarge}, {http::kWrongKind}});
  if (route.path.find('{') != std::string_view::npos) all.push_back({http::kNotFound});
  std::map<std::string, Described> by_status;
  for (const Route::Response& response : all) {
    Described one = {{"description", response.description}};
    if (!response.content.type.empty()) one["content"] = content_description(response.content, RecordUse::Answer, schemas);
    if (response.retry_after) one["headers"]["Retry-After"] = {{"schema", {{"type", "integer"}}}, {"description", "seconds"}};
    for (const StandardError& standard : kStandardErrors) {
      if (response.description.empty() && standard.status == response.status)
        one = {{"$ref", std::string("#/components/responses/") + standard.name}};
    }
    by_status.emplace(std::to_string(response.status), std::move(one));
  }
  return by_status;
}

Described operation_description(const Route& route, Described& schemas) {
  Described operation = {{"operationId", route.name}, {"summary", route.summary}};
  operation["tags"].push_back(route.scope == Route::Scope::Cluster ? "cluster" : "node");
  if (route.scope == Route::Scope::Probe) operation["security"] = Described::array();
  if (Described parameters = parameters_description(route); !parameters.empty()) operation["parameters"] = std::move(parameters);
  if (!route.body.type.empty())
    operation["requestBody"] = {{"required", route.body.required},
                                {"content", content_description(route.body, RecordUse::Request, schemas)}};
  operation["responses"] = responses_description(route, schemas);
  return operation;
}

std::string whole_description() {
  Described whole = Described::parse(kDescriptionFrame);
  Described& schemas = whole["components"]["schemas"];
  for (const Route& route : route_table()) {
    if (route.scope == Route::Scope::Internal) continue;
    std::string method(route.method);
    for (char& c : method) c = static_cast<char>(c - 'A' + 'a');
    whole["paths"][route.path][method] = operation_description(route, schemas);
  }
  const Described error = content_description({"application/json", Codec<api::ErrorInfo>::schema}, RecordUse::Answer, schemas);
  for (const StandardError& standard : kStandardErrors)
    whole["components"]["responses"][standard.name] = {{"description", standard.description}, {"content", error}};
  std::vector<ApiNote> notes(std::begin(kApiNotes), std::end(kApiNotes));
  notes.insert(notes.end(), std::begin(kScriptNotes), std::end(kScriptNotes));
  notes.insert(notes.end(), std::begin(kMonitoringNotes), std::end(kMonitoringNotes));
  for (const ApiNote& note : notes) {  // at() throws for a note whose record or field is gone
    const std::size_t dot = note.place.find('.');
    Described& record = schemas.at(note.place.substr(0, dot));
    Described& place = dot == std::string_view::npos ? record : record.at("properties").at(note.place.substr(dot + 1));
    place.merge_patch(Described::parse(note.constraints));
    if (!note.description.empty()) place["description"] = note.description;
  }
  return whole.dump(2) + "\n";
}

}  // namespace

std::string_view openapi_description() {
  static const std::string description = whole_description();
  return description;
}

}  // namespace weir
