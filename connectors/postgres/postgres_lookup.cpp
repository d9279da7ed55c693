#include <weir/postgres/postgres_lookup.hpp>

#include <list>
#include <map>
#include <unordered_map>

#include <weir/base/text.hpp>
#include <weir/connectors/refusals.hpp>
#include <weir/connectors/server_thread.hpp>
#include <weir/postgres/table_columns.hpp>

namespace weir::postgres {
namespace {

using Clock = std::chrono::steady_clock;
using SharedRow = std::shared_ptr<const void>;  // owned by the cache and by the calls that use it; null: the key has no row

constexpr Duration kSilence{120'000};  // far longer than a lookup takes

/// A key is the texts of its values, each with a zero byte behind it, which no such text has.
std::vector<std::string> key_values(std::string_view key) {
  std::vector<std::string> values;
  while (!key.empty()) key.remove_prefix(values.emplace_back(key.substr(0, key.find('\0'))).size() + 1);
  return values;
}

/// The value of a key for each of the columns.
std::vector<ValuePart> key_parts(const ValueType& key, const std::vector<std::string>& columns) {
  if (columns.empty()) throw PermanentFailure("PostgreSQL: a lookup needs the columns by which rows are found; set .key");
  if (columns.size() == 1 && (key.kind != Kind::Tuple || key.parts.size() != 1)) return {{{}, 0, &key}};
  if (key.parts.size() != columns.size())
    throw PermanentFailure("PostgreSQL: a record's key must be a tuple with a value for each column of its key: " + joined(columns, ", "));
  return key.parts;
}

/// Empty when the server finds fault with a value.
std::optional<std::vector<Tuple>> select_unless_unfit(Connection& server, const std::string& query) {
  try {
    return server.run(Connection::begin() + query + "; COMMIT");
  } catch (const ServerRefusal& refusal) {
    // Some types, such as ltree, report a syntax error.
    if (!refusal.report().state.starts_with("22") && refusal.report().state != "42601") throw;
    server.go_on();
    server.run("ROLLBACK");
    return std::nullopt;
  }
}

class RowCache {
 public:
  RowCache(std::size_t rows, Duration life) : rows_(rows), life_(life) {}

  std::optional<SharedRow> find(const std::string& key) {
    const auto found = by_key_.find(key);
    if (found == by_key_.end()) return std::nullopt;
    if (std::chrono::duration_cast<Duration>(Clock::now() - found->second->read) >= life_) {
      erase(found->second);
      return std::nullopt;
    }
    entries_.splice(entries_.begin(), entries_, found->second);
    return found->second->row;
  }

  /// The key must not be there.
  void add(const std::string& key, SharedRow row) {
    entries_.push_front({key, std::move(row), Clock::now()});
    by_key_.emplace(entries_.front().key, entries_.begin());
    if (entries_.size() > rows_) erase(std::prev(entries_.end()));
  }

 private:
  struct Entry {
    std::string key;
    SharedRow row;
    Clock::time_point read;
  };

  void erase(std::list<Entry>::iterator entry) {
    by_key_.erase(entry->key);
    entries_.erase(entry);
  }

  std::size_t rows_;
  Duration life_;
  std::list<Entry> entries_;  // the most recently used first
  std::unordered_map<std::string_view, std::list<Entry>::iterator> by_key_;
};

}  // namespace

class RowFinder::Running {
 public:
  Running(const LookupOptions& options, const ValueType& key, OperatorMetrics* metrics)
      : options_(options),
        parts_(key_parts(key, options.key)),
        parser_(*options.row),
        cache_(options.cache_rows, options.cache_for),
        thread_(ServerWait(metrics != nullptr ? metrics->figures().name : options.table, metrics)) {
    for (std::size_t i = 0; i < parts_.size(); ++i) fields_.push_back(shape_of(options.key[i], *parts_[i].type));
    thread_.start([this] { run(); });
  }

  void find(const void* wanted, Found found) {
    std::string key;
    for (const ValuePart& part : parts_) {
      const auto text = column_text(*part.type, part.of(wanted));
      if (!text) return found(static_cast<const void*>(nullptr));
      key.append(*text) += '\0';
    }
    auto lock = thread_.lock();
    if (const auto row = cache_.find(key)) {
      lock.unlock();
      return found(row->get());
    }
    waiting_[std::move(key)].push_back(std::move(found));
    thread_.notify();
  }

 private:
  /// What the server refuses fails the calls that were being asked for; later ones get a new try.
  void run() {
    while (await_keys()) {
      try {
        if (auto failure = thread_.keep_trying([this] { serve(); })) std::rethrow_exception(failure);
      } catch (const std::exception& failure) {
        for (const std::string& key : keys_) answer(key, Error{failure.what()});
      }
    }
  }

  /// False when the task ends.
  bool await_keys() {
    auto lock = thread_.lock();
    if (!thread_.await(lock, [this] { return !waiting_.empty(); })) return false;
    keys_.clear();
    for (const auto& [key, calls] : waiting_) keys_.push_back(key);
    return true;
  }

  void serve() {
    Connection server(options_.server, thread_.stop(), Connection::Mode::Transactions);
    thread_.show_peer(server.title());
    server.expect_answers_within(kSilence);
    find_key_columns(server);
    while (await_keys()) {
      std::vector<std::vector<Tuple>> tuples(keys_.size());
      for (Tuple& tuple : fetch(server)) {
        const std::size_t index = std::stoul(tuple.back().value_or("0"));
        tuple.pop_back();
        tuples.at(index).push_back(std::move(tuple));
      }
      thread_.end_wait();
      for (std::size_t i = 0; i < keys_.size(); ++i) answer(keys_[i], row_of(keys_[i], tuples[i]));
    }
  }

  Result<SharedRow> row_of(const std::string& key, const std::vector<Tuple>& tuples) {
    if (tuples.empty()) return SharedRow();
    Result<SharedRow> row = options_.make_answer ? options_.make_answer(tuples) : only_row(tuples);
    if (row) return row;
    return Error{"table '" + options_.table + "', key " + quoted_excerpt(joined(key_values(key), ", ")) + ": " + row.error().message};
  }

  Result<SharedRow> only_row(const std::vector<Tuple>& tuples) {
    if (tuples.size() > 1) return Error{"several rows have this key"};
    const std::shared_ptr<void> row = options_.make_row();
    if (const auto wrong = parser_.parse(tuples.front(), row.get())) return Error{*wrong};
    return SharedRow(row);
  }

  void find_key_columns(Connection& server) {
    const TableColumns table = columns_of(server, options_.table);
    columns_.clear();
    for (const FieldShape& field : fields_) {
      const TableColumn* column = table.find(field.name);
      if (column == nullptr)
        throw PermanentFailure(server.title() + ": '" + options_.table + "' has no column '" + field.name + "'; correct .key");
      if (!can_hold(*column, field))
        throw PermanentFailure(server.title() + ": column '" + field.name + "' of '" + options_.table +
                               "' cannot hold such keys: " + column->declared);
      columns_.push_back(*column);
    }
  }

  /// A key that its columns cannot hold, such as an empty text for a number, makes the server refuse the whole query. It has no row.
  std::vector<Tuple> fetch(Connection& server) const {
    std::vector<std::string> wanted;
    wanted.reserve(keys_.size());
    for (std::size_t i = 0; i < keys_.size(); ++i) wanted.push_back(values_row(i));
    if (auto rows = select_unless_unfit(server, query(wanted))) return *std::move(rows);

    std::vector<std::string> fitting;
    const auto try_keys = [&](std::size_t first, std::size_t end) -> std::optional<RowFault> {
      const std::vector<std::string> some(wanted.begin() + static_cast<std::ptrdiff_t>(first),
                                          wanted.begin() + static_cast<std::ptrdiff_t>(end));
      if (!select_unless_unfit(server, values_list(some))) return RowFault{};
      fitting.insert(fitting.end(), some.begin(), some.end());
      return std::nullopt;
    };
    sift_rows(wanted.size(), try_keys, [](std::size_t, const RowFault&) {});
    return fitting.empty() ? std::vector<Tuple>() : server.run(Connection::begin() + query(fitting) + "; COMMIT");
  }

  std::string values_row(std::size_t index) const {
    std::string row = "(" + std::to_string(index);
    const std::vector<std::string> values = key_values(keys_[index]);
    for (std::size_t i = 0; i < values.size(); ++i) row.append(", ").append(quote_text(text_for(columns_[i], fields_[i], values[i])));
    return row + ")";
  }

  /// A first row of NULLs gives the keys the types that their columns have now, without domains and limits.
  std::string values_list(const std::vector<std::string>& rows) const {
    std::string list = "VALUES (NULL";
    for (const FieldShape& field : fields_)
      list.append(", (SELECT ").append(quote_name(field.name)).append(" FROM ").append(quote_table(options_.table)).append(" WHERE false)");
    return list + "), " + joined(rows, ", ");
  }

  /// The last column says which key a row is for: the server may write a key differently than it was given.
  std::string query(const std::vector<std::string>& rows) const {
    std::string names = "weir_number";
    std::vector<std::string> conditions;
    for (const FieldShape& field : fields_) {
      const std::string name = "weir_key_" + std::to_string(conditions.size());
      names.append(", ").append(name);
      conditions.push_back(quote_name(field.name).append(" = ").append(name));
    }
    return "SELECT " + quote_names(column_names(*options_.row)) + ", weir_number FROM (" + values_list(rows) + ") weir_keys (" + names +
           ") JOIN " + quote_table(options_.table) + " ON " + joined(conditions, " AND ");
  }

  void answer(const std::string& key, const Result<SharedRow>& row) {
    auto lock = thread_.lock();
    const auto calls = waiting_.extract(key);
    if (!calls) return;
    if (row && (*row || options_.caches_misses)) cache_.add(key, *row);
    lock.unlock();
    for (const Found& found : calls.mapped()) found(row ? Result<const void*>(row->get()) : row.error());
  }

  const LookupOptions& options_;
  const std::vector<ValuePart> parts_;  // of a key
  std::vector<FieldShape> fields_;      // the same, under the names of their columns
  std::vector<TableColumn> columns_;
  TupleParser parser_;
  std::vector<std::string> keys_;  // that the thread is asking for

  // Guarded by the thread's lock.
  RowCache cache_;
  std::map<std::string, std::vector<Found>> waiting_;

  ServerThread thread_;
};

RowFinder::RowFinder(LookupOptions options) : options_(std::move(options)), metrics_(MetricScope::current()) {}

RowFinder::~RowFinder() = default;

void RowFinder::find(const ValueType& type, const void* key, Found found) {
  const void* const present = present_in(type, key);
  if (present == nullptr) return found(present);
  if (!running_) running_ = std::make_unique<Running>(options_, type.kind == Kind::Optional ? *type.element : type, metrics_);
  running_->find(present, std::move(found));
}

}  // namespace weir::postgres
