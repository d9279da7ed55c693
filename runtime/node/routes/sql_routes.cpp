#include <weir/node/sql_routes.hpp>

#include <weir/node/catalog_support.hpp>
#include <weir/node/job_owner.hpp>

namespace weir {
namespace {

HttpAnswer without_sql() { return http_error(http::kBadRequest, "this program does not support SQL; use a node or 'weir sql'"); }

HttpAnswer no_such_preview() { return http_error(http::kNotFound, "there is no such preview; it expires if its rows are not fetched"); }

template <class Info>
HttpAnswer sql_answer(const Result<Info, QueryError>& result) {
  return result ? http_json(*result) : http_error(result.error());
}

/// The owner among the options confines the process that plans the script.
Result<api::ScriptRequest> script_request(const HttpCall& call) {
  auto request = api::from_json<api::ScriptRequest>(call.json, api::UnknownFields::Refuse);
  if (!request) return request;
  auto options = with_owner(std::move(request->options), call.principal);
  if (!options) return options.error();
  request->options = std::move(*options);
  return request;
}

}  // namespace

HttpAnswer SqlRoutes::query(const HttpCall& call) {
  const auto request = api::from_json<api::QueryRequest>(call.json, api::UnknownFields::Refuse);
  if (!request) return bad_request(request.error());
  if (options_.queries == nullptr) return http_error(http::kBadRequest, "this node was built without SQL");
  CatalogService* const service = options_.queries->catalog();
  if (service != nullptr && service->accepts(request->sql)) return service->execute_all(request->sql, call);
  return sql_answer(options_.queries->answer(*request, call.socket));
}

HttpAnswer SqlRoutes::subscribe(const HttpCall& call) {
  const auto request = api::from_json<api::SubscribeRequest>(call.json, api::UnknownFields::Refuse);
  if (!request) return bad_request(request.error());
  if (options_.queries == nullptr) return without_sql();
  auto lines = options_.queries->subscribe(*request);
  if (!lines) return http_error(lines.error());
  HttpAnswer answer{http::kOk, "", "application/x-ndjson"};
  answer.stream = [next = std::move(*lines), principal = call.principal]() mutable -> std::optional<std::string> {
    if (!next) return std::nullopt;
    std::optional<std::string> events = next();
    if (!principal.is_revoked()) return events;
    next = nullptr;
    return "{\"op\":\"error\",\"error\":\"the token was revoked\"}\n";
  };
  return answer;
}

HttpAnswer SqlRoutes::check(const HttpCall& call) {
  const auto request = script_request(call);
  if (!request) return bad_request(request.error());
  return options_.scripts() != nullptr ? sql_answer(options_.scripts()->check(*request)) : without_sql();
}

HttpAnswer SqlRoutes::pack(const HttpCall& call) {
  const auto request = script_request(call);
  if (!request) return bad_request(request.error());
  if (options_.scripts() == nullptr) return without_sql();
  // The request is audited first, because the node may stop before it learns which statements have run.
  if (request->ddl == "run") call.principal.audit(call.method + " " + call.path + " with ddl=run");
  auto packed = options_.scripts()->pack(*request);
  if (!packed) return http_error(packed.error());
  if (request->ddl == "run" && packed->info.ddl) {
    for (const std::string& statement : *packed->info.ddl) call.principal.audit(call.method + " " + call.path + ": " + statement);
  }
  for (std::size_t i = 0; i < packed->bundles.size(); ++i) {
    const auto bytes = owned_bundle(to_bytes(packed->bundles[i]), owner_in(request->options));
    if (!bytes) return bad_request(bytes.error());
    const auto id = options_.bundles->put(*bytes);
    if (!id) return http_error(id.error());
    packed->info.jobs.at(i).bundle = *id;
  }
  return http_json(packed->info);
}

HttpAnswer SqlRoutes::start_preview(const HttpCall& call) {
  const auto request = script_request(call);
  if (!request) return bad_request(request.error());
  return options_.scripts() != nullptr ? sql_answer(options_.scripts()->start_preview(*request)) : without_sql();
}

HttpAnswer SqlRoutes::read_preview(const HttpCall& call) {
  const auto request = api::from_json<api::PreviewRequest>(call.json.empty() ? "{}" : call.json, api::UnknownFields::Refuse);
  if (!request) return bad_request(request.error());
  if (options_.scripts() == nullptr) return without_sql();
  const auto info = options_.scripts()->read_preview(last_segment(call.path), request->from);
  return info ? http_json(*info) : no_such_preview();
}

HttpAnswer SqlRoutes::catalog(const HttpCall& call) {
  CatalogService* const service = options_.queries != nullptr ? options_.queries->catalog() : nullptr;
  return service != nullptr ? service->list(call) : http_error(http::kNotFound, "only a cluster has a catalog");
}

HttpAnswer SqlRoutes::function_code(const HttpCall& call) {
  CatalogService* const service = options_.queries != nullptr ? options_.queries->catalog() : nullptr;
  return service != nullptr ? service->function_code(last_segment(call.path)) : http_error(http::kNotFound, "only a cluster has a catalog");
}

HttpAnswer SqlRoutes::end_preview(const HttpCall& call) {
  if (options_.scripts() == nullptr || !options_.scripts()->end_preview(last_segment(call.path))) return no_such_preview();
  return {http::kNoContent, ""};
}

}  // namespace weir
