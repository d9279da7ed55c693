#include <weir/shell/node_catalog.hpp>

#include <weir/base/sql_states.hpp>
#include <weir/coordination/catalog_rules.hpp>
#include <weir/shell/catalog_change.hpp>
#include <weir/shell/catalog_failure.hpp>
#include <weir/shell/catalog_listings.hpp>

namespace weir::shell {
namespace {

CatalogError current_catalog_error() {
  const CatalogFailure failure = current_catalog_failure();
  return {{failure.what(), failure.details()}, failure.sqlstate()};
}

}  // namespace

/// Materialized views and system tables are described by a query, which knows the session's search path.
bool NodeCatalog::handles(std::string_view statement) const {
  try {
    const std::optional<CatalogCommand::Verb> verb = catalog_verb_of(statement);
    if (verb != CatalogCommand::Verb::Describe) return verb.has_value();
    return catalog_.entries().local()->find(kCatalogEntries, parse_catalog_command(statement).object().key()) != nullptr;
  } catch (const Failure&) {
    return false;
  }
}

CatalogAnswer NodeCatalog::run(const std::string& statement, const CatalogSession& session) {
  const CatalogCommand command = parse_catalog_command(statement);
  if (command.verb > CatalogCommand::Verb::Insert) return {command.tag(), catalog_listing(command, catalog_, session.principal)};
  return CatalogChange(routes_, scripts_, session).execute(command, statement);
}

Result<CatalogAnswer, CatalogError> NodeCatalog::execute(const std::string& statement, const CatalogSession& session) {
  try {
    const bool is_view = parse_catalog_command(statement).kind == CatalogObject::Kind::MaterializedView;  // its query has another grammar
    if (!is_view && catalog_statements_in(statement).size() > 1) throw Failure("expected a single statement", sqlstate::kSyntaxError);
    return run(statement, session);
  } catch (...) {
    return current_catalog_error();
  }
}

Result<CatalogAnswer, CatalogError> NodeCatalog::commit(const CatalogSession& session) {
  try {
    return CatalogChange(routes_, scripts_, session).commit_pending();
  } catch (...) {
    return current_catalog_error();
  }
}

bool NodeCatalog::is_founded_since_0_18() {
  EntryStore& entries = catalog_.entries();
  if (entries.local()->revision == 0 && !has_heard_leader_) has_heard_leader_ = entries.latest().ok();
  return entries.local()->find(kClusterEntries, kFoundedByEntry) != nullptr;
}

HttpAnswer NodeCatalog::list(const HttpCall& call) {
  try {
    return http_json(catalog_info(catalog_.objects(call.principal)));
  } catch (const CatalogFailure& failure) {
    return http_error(failure.status(), failure.with_context(""));
  }
}

HttpAnswer NodeCatalog::function_code(const std::string& id) {
  try {
    if (!code_in_catalog(*catalog_.latest_entries()).contains(id)) return http_error(http::kNotFound, "no stored function has this code");
    return {http::kOk, catalog_.code(id), "application/octet-stream"};
  } catch (const CatalogFailure& failure) {
    return http_error(failure.status(), failure.with_context(""));
  }
}

/// The result has the rows of the last statement, or if that has none, the tag of each statement.
HttpAnswer NodeCatalog::execute_all(const std::string& statements, const HttpCall& call) {
  const std::vector<std::string> all = catalog_statements_in(statements);
  api::QueryResult tags{.columns = {{"result", "STRING"}}};
  api::QueryResult last;
  std::size_t at = 0;
  try {
    for (; at < all.size(); ++at) parse_catalog_command(all[at]);
    for (at = 0; at < all.size(); ++at) {
      if (call.principal.is_revoked()) throw Failure("permission denied: the token was revoked", sqlstate::kInsufficientPrivilege);
      CatalogAnswer answer = run(all[at], {.principal = call.principal, .socket = call.socket});
      last = std::move(answer.result);
      tags.rows.push_back({answer.tag});
      tags.notices.insert(tags.notices.end(), last.notices.begin(), last.notices.end());
    }
  } catch (...) {
    const CatalogFailure failure = current_catalog_failure();
    const std::string which = all.size() > 1 ? "statement " + std::to_string(at + 1) + ": " : "";
    if (tags.rows.empty()) return http_error(failure.status(), failure.with_context(which));
    const std::uint32_t status =
        failure.status() == http::kUnavailable ? std::uint32_t{http::kNoAnswer} : failure.status();  // no blind retry
    return http_error(status, failure.with_context(which, " (the statements before it have taken effect)"));
  }
  last.notices = tags.notices;
  return http_json(last.columns.empty() ? tags : last);
}

}  // namespace weir::shell
