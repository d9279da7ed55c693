#include <weir/postgres/postgres_lookup.hpp>

#include <list>
#include <map>
#include <unordered_map>

#include <weir/base/text.hpp>
#include <weir/connectors/server_thread.hpp>

namespace weir::postgres {
namespace {

using Clock = std::chrono::steady_clock;
using SharedRow = std::shared_ptr<const void>;  // owned by the cache and by the calls that use it; null: the key has no row

constexpr Duration kSilence{120'000};  // far longer than a lookup takes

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
  Running(const LookupOptions& options, OperatorMetrics* metrics)
      : options_(options),
        parser_(*options.row),
        cache_(options.cache_rows, options.cache_for),
        thread_(ServerWait(metrics != nullptr ? metrics->figures().name : options.table, metrics)) {
    thread_.start([this] { run(); });
  }

  void find(std::string key, Found found) {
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
    Connection server(options_.server, thread_.stop());
    server.expect_answers_within(kSilence);
    const auto types =
        server.run("SELECT format_type(atttypid, -1) FROM pg_attribute WHERE attrelid = " + server.find_table(options_.table) +
                   " AND attname = " + quote_text(options_.key));
    if (types.empty())
      throw PermanentFailure(server.title() + ": '" + options_.table + "' has no column '" + options_.key + "'; correct .key");
    while (await_keys()) {
      std::vector<Result<SharedRow>> rows(keys_.size(), SharedRow());
      for (Tuple& tuple : server.run(query(types[0].at(0).value_or("")))) {
        const std::size_t index = std::stoul(tuple.back().value_or("0")) - 1;
        tuple.pop_back();
        const bool first = rows.at(index) && *rows[index] == nullptr;
        const std::shared_ptr<void> row = options_.make_row();
        const auto wrong = first ? parser_.parse(tuple, row.get()) : "several rows have it";
        if (wrong) rows[index] = Error{"table '" + options_.table + "', key " + quoted_excerpt(keys_[index]) + ": " + *wrong};
        else rows[index] = SharedRow(row);
      }
      thread_.end_wait();
      for (std::size_t i = 0; i < keys_.size(); ++i) answer(keys_[i], rows[i]);
    }
  }

  /// The last column says which key a row is for: the server may write a key differently than it was given.
  std::string query(const std::string& key_type) const {
    std::vector<std::string> keys;
    keys.reserve(keys_.size());
    for (const std::string& key : keys_) keys.push_back(quote_text(key));
    return "SELECT " + quote_names(column_names(*options_.row)) + ", weir_number FROM unnest(ARRAY[" + joined(keys, ", ") +
           "]::" + key_type + "[]) WITH ORDINALITY weir_keys (weir_key, weir_number) JOIN " + quote_table(options_.table) + " ON " +
           quote_name(options_.key) + " = weir_key";
  }

  void answer(const std::string& key, const Result<SharedRow>& row) {
    auto lock = thread_.lock();
    const auto calls = waiting_.extract(key);
    if (!calls) return;
    if (row) cache_.add(key, *row);
    lock.unlock();
    for (const Found& found : calls.mapped()) found(row ? Result<const void*>(row->get()) : row.error());
  }

  const LookupOptions& options_;
  TupleParser parser_;
  std::vector<std::string> keys_;  // that the thread is asking for

  // Guarded by the thread's lock.
  RowCache cache_;
  std::map<std::string, std::vector<Found>> waiting_;

  ServerThread thread_;
};

RowFinder::RowFinder(LookupOptions options) : options_(std::move(options)), metrics_(MetricScope::current()) {}

RowFinder::~RowFinder() = default;

void RowFinder::find(std::optional<std::string> key, Found found) {
  if (!key) return found(static_cast<const void*>(nullptr));
  if (!running_) running_ = std::make_unique<Running>(options_, metrics_);
  running_->find(*std::move(key), std::move(found));
}

}  // namespace weir::postgres
