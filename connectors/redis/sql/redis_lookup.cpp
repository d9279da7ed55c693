// Looks up rows by their keys. One script finds all keys of a question, and nothing is cached.
#include <algorithm>
#include <deque>
#include <utility>

#include <weir/base/text.hpp>
#include <weir/connectors/decompressor.hpp>
#include <weir/connectors/message_format.hpp>
#include <weir/connectors/server_thread.hpp>
#include <weir/connectors/staged_fields.hpp>
#include <weir/connectors/warning.hpp>
#include <weir/redis_tables/redis_keys.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::rows {
namespace {

using RedisNames = std::vector<std::optional<std::string>>;   // none for a key with a NULL
using RedisValues = std::vector<std::optional<std::string>>;  // as the table's format reads them; none for a key that is missing

/// Takes the command, HGETALL or GET. Returns a list for each key, an empty one if the key is missing.
constexpr std::string_view kFindScript = R"(
local found = {}
for at, key in ipairs(KEYS) do
  local reply = redis.pcall(ARGV[1], key)
  if type(reply) == 'table' and reply.err then return {err = reply.err .. ': ' .. key} end
  found[at] = type(reply) == 'table' and reply or {reply or nil}
end
return found
)";

/// Asks the server on a thread of its own. Its functions are for the task's thread.
class RedisFinder {
 public:
  RedisFinder(const RedisKeyTable& keys, OperatorContext& context)
      : database_(keys.database), has_hashes_(keys.has_hashes()), thread_(context) {
    thread_.start([this] { serve(); });
  }

  void ask(RedisNames names) {
    const auto lock = thread_.lock();
    asked_.push_back(std::move(names));
    thread_.notify();
  }

  /// To the oldest question.
  std::optional<RedisValues> answer() {
    const auto lock = thread_.lock();
    if (found_.empty()) return std::nullopt;
    RedisValues values = std::move(found_.front());
    found_.pop_front();
    return values;
  }

 private:
  void serve() {
    constexpr Duration kPingEvery{10'000};  // keeps a server with a `timeout` from closing the connection
    redis::Connection connection(database_, thread_.stop());
    thread_.show_peer(connection.name());
    thread_.answered();
    for (auto lock = thread_.lock(); thread_.await(lock, kPingEvery, [&] { return !asked_.empty(); }); lock.lock()) {
      const RedisNames* const names = asked_.empty() ? nullptr : &asked_.front();
      lock.unlock();
      if (names == nullptr) {
        connection.ask({"PING"});
        continue;
      }
      RedisValues values = find(connection, *names);
      lock.lock();
      asked_.pop_front();
      found_.push_back(std::move(values));
      lock.unlock();
      thread_.answered();
    }
  }

  RedisValues find(redis::Connection& connection, const RedisNames& names) const {
    const std::string count = std::to_string(std::ranges::count_if(names, [](const auto& name) { return name.has_value(); }));
    redis::Command call{"EVAL", kFindScript, count};
    for (const auto& name : names) {
      if (name) call.emplace_back(*name);
    }
    call.emplace_back(has_hashes_ ? "HGETALL" : "GET");
    const redis::Reply replies = connection.ask(call);
    RedisValues values;
    for (std::size_t next = 0; const auto& name : names) values.push_back(name ? value_of(replies[next++]) : std::nullopt);
    return values;
  }

  std::optional<std::string> value_of(const redis::Reply& reply) const {
    if (reply.elements.empty()) return std::nullopt;
    if (!has_hashes_) return reply[0].text;
    std::string words;
    for (const redis::Reply& word : reply.elements) stage_field(words, word.text);
    return words;
  }

  const redis::Database database_;
  const bool has_hashes_;
  std::deque<RedisNames> asked_;
  std::deque<RedisValues> found_;
  ServerThread thread_;
};

struct RedisLookupPlan {
  RedisKeyTable keys;
  std::vector<FieldPath> columns;
  ColumnList key_places;  // of the primary key's columns in the questions
  FormatReading value;    // the wanted columns that are not of the primary key
};

class RedisLookup final : public TableLookup {
 public:
  explicit RedisLookup(RedisLookupPlan plan) : plan_(std::move(plan)), maker_(plan_.keys) {}

  void open(OperatorContext& context) override {
    context_ = &context;
    decoder_ = plan_.keys.value.format->decoders(plan_.value, context)(plan_.keys.prefix + "*", plan_.keys.prefix);
    finder_ = std::make_unique<RedisFinder>(plan_.keys, context);
  }

  void ask(Vectors keys, std::size_t size) override {
    Question& question = questions_.emplace_back();
    for (const std::uint32_t place : plan_.key_places) question.key.push_back(keys[place]);
    for (std::size_t row = 0; row < size; ++row) question.names.push_back(maker_.key_of(question.key, row));
    finder_->ask(question.names);
  }

  std::optional<Answer> answer() override {
    if (!values_) values_ = finder_->answer();
    if (!values_ || !decode_values()) return std::nullopt;
    const Vectors decoded = decoder_->take().columns;
    Answer answer{{}, std::exchange(ends_, {})};
    for (std::size_t next = 0; const FieldPath& path : plan_.columns) {
      const auto index = index_among(plan_.keys.table.primary_key, path.front());
      answer.columns.push_back(index ? gather(*questions_.front().key[*index], askers_) : decoded[next++]);
    }
    askers_.clear();
    values_.reset();
    questions_.pop_front();
    return answer;
  }

 private:
  struct Question {
    Vectors key;
    RedisNames names;
  };

  /// Goes on where it has stopped. False while the decoder waits for a schema.
  bool decode_values() {
    for (auto row = static_cast<std::uint32_t>(ends_.size()); row < values_->size(); ++row) {
      if (const std::optional<std::string>& value = (*values_)[row]) {
        if (!decoder_->ready(*value)) return false;
        if (const auto error = decoder_->decode(message_row(*value, 1))) judge(*error, *questions_.front().names[row], *value);
      }
      askers_.resize(decoder_->size(), row);
      ends_.push_back(static_cast<std::uint32_t>(askers_.size()));
    }
    if (const std::string warning = decoder_->take_warning(); !warning.empty()) warn(context_->name(), warning);
    return true;
  }

  void judge(const FormatError& error, const std::string& name, std::string_view value) {
    std::string message = error.message + "; its key is " + quoted_excerpt(name);
    if (const char* format = plan_.keys.has_hashes() ? nullptr : packed_format_of(value))
      message += std::string(", and its value seems to be ") + format;
    if (plan_.keys.value.facts.bad_rows == BadRows::Fail) throw Failure(message);
    if (!std::exchange(has_warned_, true)) warn(context_->name(), message + "; such keys count as missing");
  }

  const RedisLookupPlan plan_;
  RedisKeyMaker maker_;
  OperatorContext* context_ = nullptr;
  std::unique_ptr<RowDecoder> decoder_;
  std::deque<Question> questions_;
  // Of the oldest question:
  std::optional<RedisValues> values_;
  RowNumbers askers_;  // for each row that was decoded, which key has found it
  std::vector<std::uint32_t> ends_;

  bool has_warned_ = false;
  std::unique_ptr<RedisFinder> finder_;
};

}  // namespace

LookupFactory redis_lookup(const RedisKeyTable& keys, const LookupPlan& plan) {
  const ColumnList& key = keys.table.primary_key;
  RedisLookupPlan planned{keys, plan.columns, {}, {.fields = keys.value.fields, .columns = {}}};
  for (const std::uint32_t column : key) {
    const auto index = index_among(plan.key, column);
    if (!index)
      throw TableError("a lookup in Redis needs an equality for each column of the PRIMARY KEY, and has none for '" +
                       keys.table.columns[column].name + "'");
    planned.key_places.push_back(*index);
  }
  for (FieldPath path : plan.columns) {
    if (index_among(key, path.front())) continue;
    path.front() = *index_among(keys.value.columns, path.front());
    planned.value.columns.push_back(std::move(path));
  }
  keys.value.format->check_reading(planned.value);
  return [planned = std::move(planned)] { return std::make_unique<RedisLookup>(planned); };
}

}  // namespace weir::rows
