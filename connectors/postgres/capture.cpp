#include <weir/postgres/capture.hpp>

#include <algorithm>

#include <weir/base/text.hpp>

namespace weir::postgres {
namespace {

using Clock = std::chrono::steady_clock;

constexpr Duration kStatusEvery{500};  // far below any sensible wal_sender_timeout
constexpr Duration kSilence{120'000};  // a server that decodes a large transaction may be silent for half a minute

std::string full_identity_advice(const std::string& table) {
  return "the log lacks the old rows of '" + table + "'; run ALTER TABLE " + quote_table(table) + " REPLICA IDENTITY FULL";
}

}  // namespace

void CaptureProgress::advance(const Captured& step) {
  switch (step.kind) {
    case Captured::Kind::RangeBegins:
      if (!ranges.empty() && ranges.back().after == last_copied) ranges.pop_back();  // no row was copied under that snapshot
      ranges.push_back({last_copied, step.place.lsn});
      table = step.table;
      place = {ranges.front().lsn, 0};
      break;
    case Captured::Kind::Copied: last_copied = step.key; break;
    case Captured::Kind::CopyEnds: copied = true; break;
    case Captured::Kind::Logged: place = step.place;
  }
}

/// Turns the messages of one connection into steps. The caller leaves out steps that it has had.
class Capture::LogDecoder {
 public:
  LogDecoder(const Capture& capture, std::string server) : capture_(capture), server_(std::move(server)) {}

  std::vector<Captured> decode(const LogMessage& message) {
    using Kind = LogMessage::Kind;
    if (!message.tables.empty() && std::ranges::count(message.tables, capture_.table_) == 0) return {};
    switch (message.kind) {
      case Kind::Begin: open_ = {message.lsn, 0}; break;
      case Kind::Commit: open_ = {}; [[fallthrough]];
      case Kind::Keepalive:
        if (open_.lsn == 0) return {{.place = {message.lsn, 0}}};
        break;
      case Kind::Columns: bind(message.columns); break;
      case Kind::Change: return steps_of(message);
      case Kind::PartialChange: fail(full_identity_advice(capture_.options_.table) + ", also for its partitions, and start over");
      case Kind::Truncate: fail("'" + capture_.options_.table + "' was truncated, and the log does not say which rows it had; start over");
      case Kind::Other: break;
    }
    return {};
  }

 private:
  [[noreturn]] void fail(const std::string& what) const { throw PermanentFailure(server_ + ": " + what); }

  void bind(const std::vector<std::string>& logged) {
    const auto index_of = [&](const std::string& name) {
      const auto found = std::ranges::find(logged, name);
      if (found == logged.end()) fail("the log of '" + capture_.options_.table + "' has no column '" + name + "'; it is generated or gone");
      return static_cast<std::size_t>(found - logged.begin());
    };
    fields_.clear();
    key_.clear();
    for (const std::string& name : capture_.columns_) fields_.push_back(index_of(name));
    for (const KeyColumn& column : capture_.key_) key_.push_back(index_of(column.name));
  }

  RowKey key_of(const Tuple& row) const {
    RowKey key;
    for (const std::size_t index : key_) key.push_back(row.at(index).value_or(""));
    return key;
  }

  /// Empty if there is no such row, or the copy has what this transaction did to it.
  std::optional<Tuple> fields_of(const std::optional<Tuple>& row) const {
    if (!row || capture_.was_copied(key_of(*row), open_.lsn)) return std::nullopt;
    Tuple fields;
    for (const std::size_t index : fields_) fields.push_back(row->at(index));
    return fields;
  }

  /// A row that gets another key is removed and inserted.
  std::vector<Captured> steps_of(const LogMessage& change) {
    const bool moves = change.before && change.after && key_of(*change.before) != key_of(*change.after);
    std::vector<Captured> steps(moves ? 2 : 1);
    steps.front().before = fields_of(change.before);
    steps.back().after = fields_of(change.after);
    for (Captured& step : steps) step.place = {open_.lsn, ++open_.steps};
    return steps;
  }

  const Capture& capture_;
  const std::string server_;
  LogPlace open_;                    // within the transaction that is being sent; zero between two
  std::vector<std::size_t> fields_;  // where the log has each field of the record
  std::vector<std::size_t> key_;
};

void Capture::run(Feed<Captured>& feed) {
  Connection server(options_.server, feed.stop(), Connection::Mode::Replication);
  server.run("SET statement_timeout = 0; SET row_security = off");  // the job sets the pace, and the log has all rows
  inspect_table(server);
  require_publication(server);
  require_slot(server);
  if (!progress_.copied) copy(server, feed);
  follow(server, feed);
}

void Capture::inspect_table(Connection& server) {
  const std::string number = server.find_table(options_.table);
  table_ = static_cast<std::uint32_t>(std::stoul(number));
  if (progress_.table != 0 && progress_.table != table_)
    throw PermanentFailure(server.title() + ": '" + options_.table + "' is not the table that the job has read so far; start over");
  const Tuple table = server.run("SELECT relreplident, relkind, current_setting('wal_level') FROM pg_class WHERE oid = " + number).at(0);
  if (table.at(2) != "logical") throw PermanentFailure(server.title() + " does not log changes; set wal_level = logical and restart it");
  if (table.at(0) != "f") throw PermanentFailure(server.title() + ": " + full_identity_advice(options_.table));
  partitioned_ = table.at(1) == "p";
  key_.clear();
  for (const Tuple& column :
       server.run("SELECT attname, atttypid IN ('int2'::regtype, 'int4'::regtype, 'int8'::regtype) FROM pg_constraint "
                  "JOIN pg_attribute ON attrelid = conrelid AND attnum = ANY (conkey) "
                  "WHERE contype = 'p' AND conrelid = " +
                  number + " ORDER BY array_position(conkey, attnum)")) {
    key_.push_back({column.at(0).value_or(""), column.at(1) == "t"});
  }
  if (key_.empty()) throw PermanentFailure(server.title() + ": changes are read by primary key; give '" + options_.table + "' one");
  // Missing columns and rights are found before a slot is made, which would keep the log.
  server.run("SELECT " + quote_names(columns_) + " FROM " + quote_table(options_.table) + " LIMIT 0");
}

void Capture::require_publication(Connection& server) const {
  const std::string named = " WHERE pubname = " + quote_text(options_.slot);
  if (progress_.ranges.empty() && server.run("SELECT 1 FROM pg_publication" + named).empty()) {
    server.run("CREATE PUBLICATION " + quote_name(options_.slot) + " FOR TABLE ONLY " + quote_table(options_.table) +
               " WITH (publish_via_partition_root = true)");
  }
  const auto found =
      server.run("SELECT 1 FROM pg_publication_tables, pg_class, pg_namespace" + named + " AND relname = tablename " +
                 "AND nspname = schemaname AND pg_namespace.oid = relnamespace AND pg_class.oid = " + std::to_string(table_));
  if (found.empty()) {
    throw PermanentFailure(server.title() + ": publication '" + options_.slot + "' lacks table '" + options_.table +
                           "'; start over with another .slot");
  }
}

/// The server would skip what the slot no longer has, without an error.
void Capture::require_slot(Connection& server) const {
  const std::string about = server.title() + ": replication slot '" + options_.slot + "' ";
  const auto slots =
      server.run("SELECT confirmed_flush_lsn, active FROM pg_replication_slots WHERE slot_name = " + quote_text(options_.slot));
  if (!slots.empty() && slots[0].at(1) == "t") throw Failure(about + "is in use by another reader");
  if (progress_.ranges.empty()) {
    if (slots.empty()) server.run("CREATE_REPLICATION_SLOT " + quote_name(options_.slot) + " LOGICAL pgoutput NOEXPORT_SNAPSHOT");
    return;
  }
  if (slots.empty()) throw PermanentFailure(about + "is gone, and with it changes that the job has not read; start over");
  if (const Lsn first = parse_lsn(slots[0].at(0).value_or("")); first > progress_.place.lsn) {
    throw PermanentFailure(about +
                           "has moved on since this state was taken; resume from the newest checkpoint or start over: the slot is at " +
                           lsn_text(first) + ", the job at " + lsn_text(progress_.place.lsn));
  }
}

/// The record's columns and then the key's, in an order that is_behind() can follow without knowing types and collations.
std::string Capture::copy_query() const {
  std::string columns = quote_names(columns_);
  std::vector<std::string> order;
  std::vector<std::string> last;
  for (const KeyColumn& column : key_) {
    const auto comparable = [&](const std::string& value) { return column.integer ? value : "convert_to(concat(" + value + "), 'UTF8')"; };
    columns += ", " + quote_name(column.name);
    order.push_back(comparable(quote_name(column.name)));
    if (!progress_.last_copied.empty()) last.push_back(comparable(quote_text(progress_.last_copied.at(last.size()))));
  }
  return "SELECT " + columns + (partitioned_ ? " FROM " : " FROM ONLY ") + quote_table(options_.table) +
         (last.empty() ? "" : " WHERE (" + joined(order, ", ") + ") > (" + joined(last, ", ") + ")") + " ORDER BY " + joined(order, ", ");
}

bool Capture::is_behind(const RowKey& key, const RowKey& bound) const {
  for (std::size_t i = 0; i < bound.size(); ++i) {
    if (key.at(i) != bound[i]) return key_[i].integer ? std::stoll(key[i]) > std::stoll(bound[i]) : key[i] > bound[i];
  }
  return bound.empty();
}

/// Later ranges have later snapshots, so it is enough that the key lies behind the beginning of one whose snapshot has the commit.
bool Capture::was_copied(const RowKey& key, Lsn commit) const {
  return std::ranges::any_of(progress_.ranges, [&](const CopiedRange& range) { return commit < range.lsn && is_behind(key, range.after); });
}

void Capture::copy(Connection& server, Feed<Captured>& feed) {
  // Only the making of a slot tells the exact place of a snapshot in the log.
  const std::string slot = quote_name("weir_copy_" + server.run("SELECT pg_backend_pid()").at(0).at(0).value_or(""));
  server.run("BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ");
  const Tuple made = server.run("CREATE_REPLICATION_SLOT " + slot + " TEMPORARY LOGICAL pgoutput USE_SNAPSHOT").at(0);
  feed.reached();
  hand_on({.kind = Captured::Kind::RangeBegins, .place = {parse_lsn(made.at(1).value_or("")), 0}, .table = table_}, feed);
  if (options_.start == PostgresStart::Snapshot) {
    server.each_row(copy_query(), [&](Tuple row) {
      RowKey key;
      for (std::size_t i = columns_.size(); i < row.size(); ++i) key.push_back(row[i].value_or(""));
      row.resize(columns_.size());
      hand_on({.kind = Captured::Kind::Copied, .key = std::move(key), .after = std::move(row)}, feed);
    });
  }
  hand_on({.kind = Captured::Kind::CopyEnds}, feed);
  server.run("COMMIT");
  server.run("DROP_REPLICATION_SLOT " + slot);
  require_slot(server);  // nobody has held it during the copy
}

void Capture::follow(Connection& server, Feed<Captured>& feed) {
  server.expect_answers_within(kSilence);
  server.run("START_REPLICATION SLOT " + quote_name(options_.slot) + " LOGICAL " + lsn_text(progress_.place.lsn) +
             " (proto_version '1', publication_names '" + quote_name(options_.slot) + "')");
  feed.reached();
  LogDecoder decoder(*this, server.title());
  auto told = Clock::now();
  const std::function<void()> tell_status = [&] {
    server.send(status_message(progress_.place.lsn, confirmed_));
    told = Clock::now();
  };
  for (Duration silent{0}; silent < kSilence;) {
    if (Clock::now() >= told + kStatusEvery) tell_status();
    const auto bytes = server.receive(kStatusEvery);
    silent = bytes ? Duration(0) : silent + kStatusEvery;
    if (!bytes) continue;
    for (Captured& step : decoder.decode(parse_log_message(*bytes))) {
      if (step.place > progress_.place) hand_on(std::move(step), feed, tell_status);
    }
  }
  throw Failure("cannot reach " + server.title() + ": it does not answer");
}

/// The step counts only once the feed has it, since the connection may break while the feed is full.
void Capture::hand_on(Captured step, Feed<Captured>& feed, const std::function<void()>& meanwhile) {
  const Captured without_rows{step.kind, step.place, step.table, step.key};
  const std::size_t bytes = (step.before ? bytes_of(*step.before) : 0) + (step.after ? bytes_of(*step.after) : 0);
  feed.push(std::move(step), bytes, meanwhile);
  progress_.advance(without_rows);
}

}  // namespace weir::postgres
