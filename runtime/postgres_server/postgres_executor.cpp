#include <weir/shell/postgres_executor.hpp>

#include <utility>

#include <weir/shell/postgres_error.hpp>
#include <weir/sql/setting_definitions.hpp>

namespace weir::shell {
namespace {

constexpr std::size_t kMostPrepared = 512;           // the JDBC driver caches 256
constexpr std::size_t kMostPreparedBytes = 2 << 20;  // per session
constexpr std::size_t kMostPortals = 32;             // each may hold a page of a result

std::size_t bytes_held_by(const PostgresStatement& statement) {
  std::size_t bytes =
      statement.name.size() + statement.text.size() + sizeof(sql::Oid) * statement.types.size() + statement.copy.null.size();
  for (const sql::PostgresAssignment& one : statement.assignments) bytes += sizeof one + one.name.size() + one.value.value_or("").size();
  for (const std::string& column : statement.copy.force_quote) bytes += sizeof(std::string) + column.size();
  return bytes;
}

PostgresRows shown_setting(const std::string& name, const SessionSettings& settings) {
  const sql::SettingDefinition* const known = settings.is_legacy() ? nullptr : sql::find_setting_definition(name);
  return {std::vector{known == nullptr ? name : std::string(known->name)}, std::vector<PostgresRow>{PostgresRow{settings.value_of(name)}}};
}

}  // namespace

void PostgresExecutor::prepare(const std::string& name, PostgresStatement statement) {
  prepared_.erase(name);
  std::size_t bytes = 0;
  for (const auto& [other_name, other] : prepared_) bytes += other_name.size() + bytes_held_by(other->statement);
  if (prepared_.size() == kMostPrepared || bytes > kMostPreparedBytes)
    throw PostgresFailure("54000", "a session can have at most 512 prepared statements, with 2 MiB in total");
  prepared_.emplace(name, std::make_shared<PreparedStatement>(PreparedStatement{std::move(statement)}));
}

const std::shared_ptr<PreparedStatement>& PostgresExecutor::prepared(const std::string& name) const {
  const auto found = prepared_.find(name);
  if (found == prepared_.end()) throw PostgresFailure("26000", "there is no prepared statement '" + name + "'");
  return found->second;
}

void PostgresExecutor::add_portal(const std::string& name, Portal portal) {
  if (portals_.size() >= kMostPortals && !name.empty())
    throw PostgresFailure("54000", "a session can have at most 32 open portals and cursors");
  portals_[name] = std::make_shared<Portal>(std::move(portal));
}

std::shared_ptr<Portal> PostgresExecutor::portal(const std::string& name) const {
  const auto found = portals_.find(name);
  if (found == portals_.end()) throw PostgresFailure("34000", "there is no portal or cursor '" + name + "'");
  return found->second;
}

void PostgresExecutor::check_transaction(Kind kind) const {
  if (transaction_.status() != Status::Failed || kind == Kind::Commit || kind == Kind::Rollback || kind == Kind::RollbackTo ||
      kind == Kind::Empty)
    return;
  throw PostgresFailure("25P02", "the transaction is aborted, so statements are ignored until ROLLBACK");
}

std::optional<rows::Fields> PostgresExecutor::describe(const std::shared_ptr<PreparedStatement>& described) {
  PostgresStatement& statement = described->statement;
  check_transaction(statement.kind);
  if (statement.kind != Kind::Query && statement.kind != Kind::Declare && statement.kind != Kind::Copy) {
    Portal trial{described};
    const PostgresRows* const rows = rows_of(trial);
    return rows == nullptr ? std::nullopt : std::optional(rows->fields());
  }
  auto [fields, types] = backend_.describe(statement.text, statement.types);
  statement.types = std::move(types);
  return statement.kind == Kind::Query ? std::optional(std::move(fields)) : std::nullopt;
}

PostgresRows* PostgresExecutor::rows_of(Portal& portal) {
  const PostgresStatement& statement = portal.prepared->statement;
  check_transaction(statement.kind);
  if (portal.rows) return portal.rows.get();
  const auto start = [&](PostgresRows rows) { portal.rows = std::make_shared<PostgresRows>(std::move(rows)); };
  if (statement.kind == Kind::Query) start(backend_.open(statement.text, portal.parameters));
  if (statement.kind == Kind::Execute) start(run_prepared(statement));
  if (statement.kind == Kind::Show) start(shown_setting(statement.name, *transaction_.settings()));
  if (statement.kind == Kind::Weir && !backend_.changes_catalog(statement.text)) start(backend_.list(statement.text));
  if (statement.kind == Kind::Fetch) {
    const std::shared_ptr<Portal> cursor = this->portal(statement.name);
    if (cursor->prepared->statement.kind != Kind::Query)
      throw PostgresFailure("55000", "the portal '" + statement.name + "' is not a query");
    rows_of(*cursor);
    portal.rows = cursor->rows;
    if (portal.formats.empty()) portal.formats = cursor->formats;
  }
  return portal.rows.get();
}

PostgresRows PostgresExecutor::run_prepared(const PostgresStatement& statement) {
  const PostgresStatement& query = prepared(statement.name)->statement;
  PostgresRow values;
  if (!statement.text.empty()) {
    PostgresRows arguments = backend_.open(statement.text, {});
    if (arguments.has_row()) values = arguments.take({});
  }
  if (values.size() != query.types.size())
    throw PostgresFailure("42601", "the statement has " + std::to_string(query.types.size()) + " parameters");
  PostgresParameters parameters(values.size());
  for (std::size_t i = 0; i < values.size(); ++i) parameters[i] = {query.types[i], values[i]};
  return backend_.open(query.text, std::move(parameters));
}

void PostgresExecutor::execute(Portal& portal, std::int64_t most) {
  if (portal.prepared->statement.kind == Kind::Empty) channel_.send('I');
  else if (rows_of(portal) != nullptr) send_rows(portal, most);
  else channel_.send('C', terminated(run_command(portal)));
}

/// A FETCH from a subscription also ends after the changes of one checkpoint.
void PostgresExecutor::send_rows(Portal& portal, std::int64_t most) {
  const PostgresStatement& statement = portal.prepared->statement;
  PostgresRows& rows = *portal.rows;
  const bool is_fetch = statement.kind == Kind::Fetch;
  std::int64_t count = 0;
  for (; !is_fetch || (portal.sent < statement.count && (portal.sent == 0 || !rows.is_between_batches())); ++count, ++portal.sent) {
    if (count == most) return channel_.send('s');
    if (!rows.has_row()) break;
    channel_.send('D', data_row(rows.take(portal.formats)));
  }
  channel_.send('C', terminated(statement.kind == Kind::Show ? "SHOW" : (is_fetch ? "FETCH " : "SELECT ") + std::to_string(count)));
}

std::int64_t PostgresExecutor::skip_rows(const PostgresStatement& move) {
  PostgresRows* const rows = rows_of(*portal(move.name));
  std::int64_t count = 0;
  for (; rows != nullptr && count < move.count && rows->has_row(); ++count) rows->take({});
  return count;
}

std::string PostgresExecutor::run_command(Portal& portal) {
  const PostgresStatement& statement = portal.prepared->statement;
  switch (statement.kind) {
    case Kind::Weir: {
      const std::vector<std::string> deferred = transaction_.deferred_definitions();
      std::string tag = backend_.change_catalog(statement.text);
      has_changed_catalog_ = has_changed_catalog_ || transaction_.deferred_definitions() == deferred;
      return tag;
    }
    case Kind::Copy: {
      PostgresRows rows = backend_.open(statement.text, portal.parameters);
      return "COPY " + std::to_string(send_copy(channel_, rows, statement.copy));
    }
    case Kind::Move: return "MOVE " + std::to_string(skip_rows(statement));
    case Kind::Commit:
    case Kind::Rollback: return end_transaction(statement.kind);
    case Kind::Begin: transaction_.begin(); break;
    case Kind::Savepoint: transaction_.save(statement.name); break;
    case Kind::Release: transaction_.release(statement.name); break;
    case Kind::RollbackTo: transaction_.roll_back_to(statement.name); break;
    case Kind::Declare: declare(portal); break;
    case Kind::Prepare: prepare(statement.name, {.kind = Kind::Query, .text = statement.text, .types = statement.declared_types}); break;
    case Kind::Close:
      if (statement.name.empty()) portals_.clear();
      else if (this->portal(statement.name)) close_portal(statement.name);
      break;
    case Kind::Deallocate:
      if (statement.name.empty()) prepared_.clear();
      else deallocate(statement.name);
      break;
    case Kind::Discard:
      portals_.clear();
      prepared_.clear();
      transaction_.set({"all"});
      break;
    default: break;
  }
  for (const sql::PostgresAssignment& assignment : statement.assignments) transaction_.set(assignment);
  return statement.tag;
}

/// The query starts now, so that the cursor reads the checkpoint of its DECLARE.
void PostgresExecutor::declare(Portal& portal) {
  const PostgresStatement& statement = portal.prepared->statement;
  if (transaction_.status() == Status::Idle && !statement.holds)
    throw PostgresFailure("25P01", "a cursor needs a transaction block, or WITH HOLD");
  if (portals_.contains(statement.name)) throw PostgresFailure("42P03", "there is already a cursor '" + statement.name + "'");
  add_portal(statement.name,
             {.prepared = std::make_shared<PreparedStatement>(PreparedStatement{{.kind = Kind::Query, .holds = statement.holds}}),
              .formats = {statement.is_binary ? PostgresFormat::Binary : PostgresFormat::Text},
              .rows = std::make_shared<PostgresRows>(backend_.open(statement.text, portal.parameters))});
}

std::string PostgresExecutor::end_transaction(Kind kind) {
  const bool commits = kind == Kind::Commit && transaction_.status() != Status::Failed;
  try {
    if (commits) backend_.commit_edits();
  } catch (const Failure&) {  // as in PostgreSQL, a COMMIT that fails ends the transaction
    end_transaction(Kind::Rollback);
    throw;
  }
  if (commits) transaction_.commit();
  else transaction_.roll_back();
  if (std::exchange(has_changed_catalog_, false) && !commits)
    send_warning(channel_, "CREATE, ALTER, DROP and INSERT take effect at once, and are not rolled back");
  for (const auto& [name, open] : portals_) {
    const PostgresStatement& statement = open->prepared->statement;
    if (commits && statement.kind == Kind::Query && statement.holds) open->is_held = true;
  }
  std::erase_if(portals_, [](const auto& entry) { return !entry.second->is_held; });
  return commits ? "COMMIT" : "ROLLBACK";
}

void PostgresExecutor::end_implicit_transaction() {
  if (transaction_.status() == Status::Idle) end_transaction(Kind::Commit);
}

}  // namespace weir::shell
