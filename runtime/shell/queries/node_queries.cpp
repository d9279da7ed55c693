// The QueryService of a node, and of a standalone job.
#include <utility>

#include <weir/node/embedded_run.hpp>
#include <weir/shell/child_server.hpp>
#include <weir/shell/node_catalog.hpp>
#include <weir/shell/postgres_server.hpp>
#include <weir/shell/query_runner.hpp>
#include <weir/shell/script_server.hpp>
#include <weir/shell/subscription.hpp>

namespace weir::shell {
namespace {

constexpr std::size_t kMostHttpQueries = 8;  // running and waiting: half of the HTTP server's threads for SQL
/// Long enough for short queries to pass, without holding a thread during long ones.
constexpr std::chrono::milliseconds kHttpWaitsForTurn{1000};

api::QueryResult api_result(QueryRows found) {
  api::QueryResult result{.cuts = std::move(found.cuts), .notices = std::move(found.notices)};
  for (const auto& [name, type] : found.fields) result.columns.push_back({name, rows::to_text(type.or_null())});
  for (PostgresFields values(*found.rows); !values.empty();) {
    for (std::optional<std::string>& text : result.rows.emplace_back(found.fields.size())) text = values.value();
  }
  return result;
}

class NoCatalog final : public CatalogStatements {
 public:
  bool handles(std::string_view /*statement*/) const override { return false; }
  bool returns_rows(std::string_view /*statement*/) const override { return false; }
  Result<CatalogAnswer, CatalogError> execute(const std::string& /*statement*/, const CatalogSession& /*session*/) override {
    return CatalogError{{"a standalone job has no catalog; define its views in its own code"}, "0A000"};
  }
  Result<CatalogAnswer, CatalogError> commit(const CatalogSession& /*session*/) override { return CatalogAnswer(); }
  bool is_founded_since_0_18() override { return true; }
};

class NodeQueries final : public QueryService {
 public:
  NodeQueries(const NodeOptions& options, NodeAccess node, ViewAccess views) : runner_(std::move(views), node.routes.entries) {
    catalog_.emplace(node.routes, scripts_);
    children_.emplace(std::move(node.children), node.routes, runner_.views());
    if (options.postgres) postgres_.emplace(options, node.routes.token, runner_, *catalog_);
  }
  NodeQueries(EmbeddedJob& job, const RunOptions& run)
      : runner_(ViewAccess{[&job](const wire::ViewQuestion& wanted) { return job.ask_views(wanted); }}),
        default_reading_(run.state_dir.empty() ? sql::Reading::Live : sql::Reading::Checkpoint) {
    if (!run.postgres) return;
    NodeOptions options;
    options.postgres = run.postgres;
    options.tls = {run.secrets.certificate, run.secrets.key, run.secrets.ca};
    const std::filesystem::path& token = run.secrets.token_file;
    postgres_.emplace(options, token.empty() ? AccessToken() : AccessToken::from_file(token, run.job.warn).or_throw(), runner_,
                      no_catalog_);
  }

  ScriptService* scripts() override { return &scripts_; }
  CatalogService* catalog() override { return catalog_ ? &*catalog_ : nullptr; }

  QueryAnswer answer(const api::QueryRequest& request, int client_socket) override {
    if (!http_permits_.try_acquire()) {
      return QueryError{{"this node is already handling " + std::to_string(kMostHttpQueries) + " queries over HTTP; try again"},
                        QueryError::Fault::NotNow};
    }
    QueryOrder order{
        .sql = request.sql, .live = request.live.value_or(false), .has_checkpoints = default_reading_ == sql::Reading::Checkpoint};
    auto found = runner_.answer(std::move(order), {.socket = client_socket, .waits_for_turn = kHttpWaitsForTurn});
    http_permits_.release();
    if (!found) return found.error();
    return api_result(std::move(*found));
  }

  Result<NextLines, QueryError> subscribe(const api::SubscribeRequest& request) override {
    if (default_reading_ == sql::Reading::Live)
      return QueryError{{"a subscription needs checkpoints, but this job runs without --state-dir; pass that option"}};
    if (!subscription_permits_.try_acquire()) {
      return QueryError{{"this node is already serving " + std::to_string(kMostHttpSubscriptions) + " subscriptions over HTTP; try again"},
                        QueryError::Fault::NotNow};
    }
    const std::shared_ptr<void> permit(nullptr, [this](void*) { subscription_permits_.release(); });  // owned by the stream's copies
    auto opened = Subscription::open(runner_.views(), {.schema = request.schema.value_or(""),
                                                       .view = request.view,
                                                       .after = request.after.value_or(""),
                                                       .snapshot = request.snapshot.value_or(true),
                                                       .resets = request.reset.value_or(false)});
    if (!opened) return opened.error();
    return NextLines([permit, lines = subscription_lines(std::move(*opened))] { return lines(); });
  }

 private:
  QueryRunner runner_;
  sql::Reading default_reading_ = sql::Reading::Checkpoint;
  ScriptServer scripts_;
  std::optional<NodeCatalog> catalog_;
  NoCatalog no_catalog_;
  std::optional<ChildServer> children_;
  std::counting_semaphore<kMostHttpQueries> http_permits_{kMostHttpQueries};
  std::counting_semaphore<kMostHttpSubscriptions> subscription_permits_{kMostHttpSubscriptions};
  std::optional<PostgresServer> postgres_;
};

}  // namespace

std::unique_ptr<QueryService> start_queries(const NodeOptions& options, NodeAccess node, ViewAccess views) {
  return std::make_unique<NodeQueries>(options, std::move(node), std::move(views));
}

std::shared_ptr<QueryService> start_run_queries(EmbeddedJob& job, const RunOptions& options) {
  return std::make_shared<NodeQueries>(job, options);
}

}  // namespace weir::shell
