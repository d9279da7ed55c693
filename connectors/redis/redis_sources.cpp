#include <weir/redis/redis_sources.hpp>

#include <algorithm>

#include <weir/base/hash.hpp>
#include <weir/connectors/field_names.hpp>
#include <weir/connectors/lost_position.hpp>
#include <weir/connectors/staged_fields.hpp>
#include <weir/connectors/warning.hpp>

namespace weir::redis {
namespace {

constexpr std::size_t kBatchBytes = 1 << 20;   // received at a time
constexpr std::size_t kFirstEntries = 16;      // asked for while their size is not known
constexpr std::size_t kMostEntries = 2'000;    // asked for at a time; Redis serves nobody else meanwhile
constexpr std::string_view kBlockMs = "5000";  // well within the time that an answer may take

/// Nothing is trimmed between the two commands of a script. Unlike MULTI, it is also served when the server's memory is full.
constexpr std::string_view kReadScript = R"(
if redis.call('EXISTS', KEYS[1]) == 0 then return {} end
return {redis.call('XINFO', 'STREAM', KEYS[1]), redis.call('XRANGE', KEYS[1], ARGV[1], '+', 'COUNT', ARGV[2])}
)";

using EntryId = std::pair<std::uint64_t, std::uint64_t>;  // milliseconds and sequence

EntryId id_in(std::string_view text) { return {number_in(text), number_in(text.substr(text.find('-') + 1))}; }

/// Tells an entry from another that a producer has given its ID.
std::uint64_t hash_of(const Reply& fields) {
  std::uint64_t hash = 0;
  for (const Reply& part : fields.elements) hash = hash_join(hash, hash_bytes(part.text));
  return hash;
}

/// What XINFO STREAM says.
struct StreamInfo {
  EntryId newest;                 // that it ever had
  std::optional<EntryId> oldest;  // that it still has
  std::uint64_t added = 0;        // entries, ever
  std::uint64_t removed = 0;
  EntryId deleted = {};  // the newest one that XDEL has removed
};

class StreamInput final : public QueueInput {
 public:
  StreamInput(StreamOptions options, std::shared_ptr<const ValueType> record, const QueueStart& start)
      : options_(std::move(options)), source_(start.source), record_(std::move(record)), connection_(options_.database, start.stop) {
    connection_.require_stream(options_.stream);
    if (start.behind) {
      last_ = {start.behind->offset, start.behind->sequence.value_or(0)};
      passed_ = start.behind->count;
      last_hash_ = start.behind->hash;
      const Reply found = connection_.ask({"XRANGE", options_.stream, last_text(), last_text()});
      lacks_last_ = found.elements.empty();
      if (!lacks_last_ && last_hash_ != 0 && hash_of(found[0][1]) != last_hash_)
        throw lost(PositionLoss::Replaced, "entry " + last_text() + " is not the one that was read: it was deleted and recreated");
    } else if (options_.start == RedisStart::End && exists()) {
      const StreamInfo info = info_in(connection_.ask({"XINFO", "STREAM", options_.stream}));
      last_ = info.newest;
      passed_ = info.added;
    }
    placed_ = start.behind || options_.start == RedisStart::End;
  }

  std::optional<QueuePlace> start() const override { return placed_ ? std::optional(place()) : std::nullopt; }

  std::string peer() const override { return connection_.name(); }
  bool at_end() const override { return at_end_; }
  std::optional<std::uint64_t> backlog() const override { return backlog_; }
  /// A job that is held back should see its lag grow.
  void keep_alive() override {
    if (placed_ && exists()) note_backlog(info_in(connection_.ask({"XINFO", "STREAM", options_.stream})));
  }

  std::vector<QueueMessage> receive() override {
    if (at_end_) connection_.ask({"XREAD", "COUNT", "1", "BLOCK", kBlockMs, "STREAMS", options_.stream, last_text()});
    const Reply both = connection_.ask({"EVAL", kReadScript, "1", options_.stream, "(" + last_text(), std::to_string(count_)});
    const StreamInfo info = both.elements.empty() ? StreamInfo{} : info_in(both[0]);
    if (!std::exchange(placed_, true)) passed_ = info.removed;
    require_no_gap(info);
    lacks_last_ = false;

    std::vector<QueueMessage> messages;
    std::size_t bytes = 1;
    const std::vector<Reply>& entries = both[1].elements;
    at_end_ = entries.size() < count_;
    for (const Reply& entry : entries) {
      last_ = id_in(entry[0].text);
      last_hash_ = hash_of(entry[1]);
      passed_ = at_end_ && &entry == &entries.back() ? info.added : passed_ + 1;  // at the end, deleted entries are passed too
      bytes += messages.emplace_back(message_of(entry[1])).bytes.size();
    }
    if (!messages.empty()) count_ = std::clamp<std::size_t>(kBatchBytes * messages.size() / bytes, 1, kMostEntries);
    note_backlog(info);
    return messages;
  }

 private:
  QueuePlace place() const { return {last_.first, last_.second, passed_, last_hash_}; }
  std::string last_text() const { return std::to_string(last_.first) + "-" + std::to_string(last_.second); }
  void note_backlog(const StreamInfo& info) { backlog_ = info.newest <= last_ ? 0 : info.added - std::min(info.added, passed_); }
  bool exists() { return connection_.ask({"EXISTS", options_.stream}).text == "1"; }

  StreamInfo info_in(const Reply& reply) const {
    const auto field = [&](std::string_view name) -> const Reply& {
      if (const Reply* found = reply.find(name)) return *found;
      throw PermanentFailure(connection_.name() + " does not report whether a stream has lost entries; that needs Redis 7");
    };
    const std::uint64_t length = number_in(field("length").text);
    const std::uint64_t added = number_in(field("entries-added").text);
    const auto oldest = length == 0 ? std::nullopt : std::optional(id_in(field("first-entry")[0].text));
    return {id_in(field("last-generated-id").text), oldest, added, added - length, id_in(field("max-deleted-entry-id").text)};
  }

  PermanentFailure lost(PositionLoss cause, const std::string& evidence) const {
    return lost_position({source_, "stream '" + options_.stream + "' of " + connection_.name(), cause, evidence});
  }

  /// Redis skips trimmed entries without a word, and a stream has no identity. But it counts the entries that it ever had: one that no longer
  /// has the last entry that was read has removed exactly those up to that entry.
  void require_no_gap(const StreamInfo& info) const {
    const std::string last = "entry " + last_text() + ", which was read last";
    if (info.newest < last_) throw lost(PositionLoss::WentBack, "it ends before " + last + ": it was restored, or the stream was deleted");
    const bool begins_later = !info.oldest || *info.oldest > last_;
    if (info.added < passed_ || (begins_later && info.removed < passed_)) {
      throw lost(PositionLoss::Replaced, "it had " + std::to_string(passed_) + " entries up to " + last_text() + " and knows of " +
                                             std::to_string(begins_later ? info.removed : info.added) +
                                             " now: it was deleted and recreated, or restored");
    }
    if (begins_later && info.removed > passed_) {
      throw lost(PositionLoss::Expired,
                 "it has removed " + std::to_string(info.removed - passed_) + " entries that were not read, after " + last_text());
    }
    if (lacks_last_ && !begins_later && info.deleted < last_) throw lost(PositionLoss::WentBack, "it has never had " + last);
  }

  /// As the entry spells the name of a field.
  std::string_view name_in(const Reply& fields, const ValuePart& part) const {
    if (fields.find(part.name) != nullptr) return part.name;
    for (std::size_t at = 0; at < fields.elements.size(); at += 2) {
      const auto index = field_for(fields[at].text, record_->parts);
      if (index && &record_->parts[*index] == &part) return fields[at].text;
    }
    return part.name;
  }

  QueueMessage message_of(const Reply& fields) const {
    QueueMessage message{.bytes = {}, .topic = options_.stream, .place = place()};
    const auto value_of = [&](std::string_view name, const ValueType& type) {
      const Reply* value = fields.find(name);
      if (value == nullptr && !type.is_nullable()) message.problem = "the entry has no field " + quoted_excerpt(name);
      return value;
    };
    if (!options_.field.empty()) {
      if (const Reply* value = value_of(options_.field, value_type<std::string>())) message.bytes = value->text;
      return message;
    }
    if (!record_) {
      for (const Reply& word : fields.elements) stage_field(message.bytes, word.text);
      return message;
    }
    // Fields are text without types, as the columns of CSV are, so they become a row of CSV.
    for (const ValuePart& part : record_->parts) {
      if (&part != &record_->parts.front()) message.bytes += ',';
      const Reply* value = value_of(name_in(fields, part), *part.type);
      const bool is_null_if_empty = part.type->is_nullable() && part.type->element->kind != Kind::Text;
      if (value == nullptr || (is_null_if_empty && value->text.empty())) continue;
      message.bytes += '"';
      for (const char byte : value->text) message.bytes.append(byte == '"' ? 2 : 1, byte);
      message.bytes += '"';
    }
    return message;
  }

  const StreamOptions options_;
  const std::string source_;
  const std::shared_ptr<const ValueType> record_;  // with the source's other connections; null for entry_reader()
  Connection connection_;
  EntryId last_;
  std::uint64_t last_hash_ = 0;  // of that entry; 0: not known
  std::uint64_t passed_ = 0;     // entries that the stream ever had up to that one
  bool placed_ = false;          // whether that count is known
  bool lacks_last_ = false;      // that entry was not there when this connection began
  bool at_end_ = false;
  std::optional<std::uint64_t> backlog_;
  std::size_t count_ = kFirstEntries;
};

class Subscriber final : public QueueInput {
 public:
  Subscriber(const QueueServer& server, const std::string& pattern, const QueueStart& start) : connection_({server}, start.stop) {
    connection_.ask({"PSUBSCRIBE", pattern});
    if (start.again) warn(start.source, "subscribed again; " + connection_.name() + " has not kept what was published meanwhile");
  }

  std::string peer() const override { return connection_.name(); }
  bool at_end() const override { return true; }

  std::vector<QueueMessage> receive() override {
    std::vector<QueueMessage> messages;
    std::optional<Reply> reply = connection_.next(kAnswerLimit);
    if (!reply) reply = connection_.ask({"PING"});
    for (std::size_t bytes = 0; reply; reply = connection_.next(Duration(0))) {
      const Reply& parts = *reply;  // kind, pattern, channel, payload
      if (parts[0].text == "pmessage") messages.push_back({parts[3].text, parts[2].text});
      bytes += sizeof(QueueMessage) + parts[3].text.size();
      if (bytes >= kBatchBytes) break;
    }
    return messages;
  }

 private:
  Connection connection_;
};

}  // namespace

QueueReading stream_reading(const StreamOptions& options, QueueRecord record, BadRowOptions errors) {
  const auto type = notated(*record.value.type, record.format.notation);
  if (options.field.empty()) {
    if (record.codec) throw PermanentFailure("Redis: a .codec reads one field of an entry; set .field");
    if (type->kind != Kind::Record || !std::ranges::all_of(type->parts, [](const ValuePart& part) { return is_plain(*part.type); }))
      throw PermanentFailure("Redis: the fields of an entry make only records of plain fields; set .field to the one that has the record");
    record.format.format = RowFormat::Csv;
    record.format.notation.delimiter = ',';  // as StreamInput writes its rows
    record.format.notation.quotes = CsvQuotes::Enclose;
    record.format.notation.formulas = CsvFormulas::Keep;
  }
  auto connect = [options, type](const QueueStart& start) { return std::make_unique<StreamInput>(options, type, start); };
  return {options.stream, std::move(connect), record, std::move(errors)};
}

ConnectQueueInput entry_reader(StreamOptions options) {
  return [options = std::move(options)](const QueueStart& start) { return std::make_unique<StreamInput>(options, nullptr, start); };
}

ConnectQueueInput subscriber(QueueServer server, std::string pattern) {
  return [server = std::move(server), pattern = std::move(pattern)](const QueueStart& start) {
    return std::make_unique<Subscriber>(server, pattern, start);
  };
}

}  // namespace weir::redis
