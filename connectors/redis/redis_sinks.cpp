#include <weir/redis/redis_sinks.hpp>

#include <algorithm>
#include <deque>

#include <weir/connectors/staged_fields.hpp>
#include <weir/connectors/warning.hpp>

namespace weir {
namespace {

constexpr std::string_view kMarkers = "weir:markers";
constexpr std::size_t kParcelBytes = 256 << 10;  // Redis serves nobody else while it runs a script

/// Takes lane, after and number of a parcel, then each command behind the count of its words, and returns the marker as it was before.
///
/// MULTI would set the marker even when a command fails; a script ends there. It begins with a write that changes nothing, since Redis
/// refuses only a script's first write for lack of memory, and since a marker that may not be written should fail before the rows.
constexpr std::string_view kPublishScript = R"(
local marker = redis.call('HGET', KEYS[1], ARGV[1]) or '0'
if tonumber(marker) > tonumber(ARGV[2]) then return marker end
redis.call('HSET', KEYS[1], ARGV[1], marker)
local at = 4
while ARGV[at] do
  local last = at + tonumber(ARGV[at])
  redis.call(unpack(ARGV, at + 1, last))
  at = last + 1
end
redis.call('HSET', KEYS[1], ARGV[1], ARGV[3])
return marker
)";

class ScriptPublisher final : public Publisher {
 public:
  ScriptPublisher(const redis::Database& database, const std::string& stream, const PublisherContext& context)
      : sink_(context.sink), connection_(database, context.stop) {
    if (!stream.empty()) connection_.require_stream(stream);
  }

  std::uint64_t publish(const Parcel& parcel) override {
    std::deque<std::string> numbers{std::to_string(parcel.after), std::to_string(parcel.number)};
    redis::Command call{"EVAL", kPublishScript, "1", kMarkers, parcel.lane, numbers[0], numbers[1]};
    for (StagedFields rows(parcel.rows); !rows.empty();) {
      const std::size_t count_at = call.size();
      call.emplace_back();
      while (const auto word = rows.optional_field()) call.push_back(*word);
      call[count_at] = numbers.emplace_back(std::to_string(call.size() - count_at - 1));
    }
    const std::uint64_t marker = redis::number_in(connection_.ask(call).text);
    if (marker < parcel.after)
      warn(sink_, connection_.name() + " has lost rows that it had taken, or their marker; see to its persistence");
    return marker > parcel.after ? marker : parcel.number;
  }

  bool has_reached(const std::string& lane, std::uint64_t number) override {
    return redis::number_in(connection_.ask({"HGET", kMarkers, lane}).text) >= number;
  }

 private:
  const std::string sink_;
  redis::Connection connection_;
};

/// `stream`: a key that must be one, if any.
ConnectPublisher publisher(redis::Database database, std::string stream = {}) {
  return [database = std::move(database), stream = std::move(stream)](const PublisherContext& context) {
    return std::make_unique<ScriptPublisher>(database, stream, context);
  };
}

void stage_words(std::string& rows, std::initializer_list<std::string_view> words) {
  for (const std::string_view word : words) stage_field(rows, word);
}

void end_command(std::string& rows) { stage_field(rows, std::nullopt); }

void stage_command(std::string& rows, std::initializer_list<std::string_view> words) {
  stage_words(rows, words);
  end_command(rows);
}

bool is_absent(const ValuePart& part, const void* row) {
  bool absent = part.type->kind == Kind::Optional;
  if (absent) part.type->each(part.of(row), [&](const void*) { absent = false; });
  return absent;
}

/// Names and values in turn.
void stage_present_fields(std::string& rows, const ValueType& type, const void* row) {
  for (const ValuePart& part : type.parts) {
    if (is_absent(part, row)) continue;
    stage_field(rows, part.name);
    stage_field_by(rows, [&] { append_bare(rows, *part.type, part.of(row)); });
  }
}

/// Redis has neither entries nor hashes without a field.
void require_fields(const ValueType& type, const std::string& advice) {
  if (type.kind != Kind::Record || std::ranges::all_of(type.parts, [](const ValuePart& part) { return part.type->kind == Kind::Optional; }))
    throw PermanentFailure("Redis: the records need a named field that is not optional; " + advice);
}

/// Empty: never.
std::string expiry_ms(std::optional<Duration> expire_after) {
  if (!expire_after) return {};
  if (*expire_after <= Duration(0)) throw PermanentFailure("Redis: .expire_after must be longer than 0");
  return std::to_string(expire_after->count());
}

/// Makes the keys of rows. In all values but the last a backslash stands before colons and backslashes, so that different rows get
/// different keys.
class KeyMaker {
 public:
  KeyMaker(std::string prefix, const std::vector<std::string>& names, const ValueType& type) : prefix_(std::move(prefix)) {
    if (prefix_.empty() && names.empty()) throw PermanentFailure("Redis: set .key to the fields that make a record's key, or set .prefix");
    for (const std::string& name : names) fields_.push_back(field_named(type, name));
  }

  std::string of(const void* row) const {
    std::string key = prefix_;
    for (const ValuePart& field : fields_) {
      const std::size_t begin = key.size();
      append_bare(key, *field.type, field.of(row));
      if (&field == &fields_.back()) break;
      for (std::size_t at = begin; (at = key.find_first_of(":\\", at)) != std::string::npos; at += 2) key.insert(at, 1, '\\');
      key += ':';
    }
    if (key == kMarkers) throw PermanentFailure("Redis: a record has the key of Weir's own markers, " + key + "; set another .prefix");
    return key;
  }

 private:
  std::string prefix_;
  std::vector<ValuePart> fields_;
};

}  // namespace

StagingOptions RedisStream::staging(const ValueType& record, RowFormat chosen) const {
  if (stream.empty()) throw PermanentFailure("Redis: no stream is named; set .stream");
  if (field.empty()) require_fields(record, "set .field to write them whole");
  std::string head;
  stage_words(head, {"XADD", stream});
  if (keep_entries != 0) stage_words(head, {"MAXLEN", "~", std::to_string(keep_entries)});
  stage_field(head, "*");
  if (!field.empty()) stage_field(head, field);
  auto encode = [head, &record, whole = !field.empty(), encoder = MessageEncoder(record, {chosen})](std::string& rows, const void* row) {
    rows += head;
    if (whole) stage_field_by(rows, [&] { encoder.append(rows, row); });
    else stage_present_fields(rows, record, row);
    end_command(rows);
  };
  return {std::move(encode), publisher({server, database}, stream), buffer_bytes, kParcelBytes};
}

StagingOptions RedisChannel::staging(const QueueRecord& record) const {
  if (channel.empty() && !record.topic) throw PermanentFailure("Redis: no channel is named; set .channel");
  auto encode = [stage_message = message_stager(channel, record)](std::string& rows, const void* row) {
    stage_field(rows, "PUBLISH");
    stage_message(rows, row);
    end_command(rows);
  };
  return {std::move(encode), publisher({server}), buffer_bytes, kParcelBytes};
}

StagingOptions RedisHashes::staging(const redis::RowAccess& access) const {
  require_fields(*access.type, "RedisKeys writes them whole");
  auto encode = [access, keys = KeyMaker(prefix, key, *access.type), expiry = expiry_ms(expire_after)](std::string& rows,
                                                                                                       const void* record) {
    const void* row = access.row(record);
    const std::string name = keys.of(row);
    if (access.is_removed(record)) return stage_command(rows, {"DEL", name});
    stage_words(rows, {"HSET", name});
    stage_present_fields(rows, *access.type, row);
    end_command(rows);
    for (const ValuePart& part : access.type->parts) {
      if (is_absent(part, row)) stage_command(rows, {"HDEL", name, part.name});
    }
    if (!expiry.empty()) stage_command(rows, {"PEXPIRE", name, expiry});
  };
  return {std::move(encode), publisher({server, database}), buffer_bytes, kParcelBytes};
}

StagingOptions RedisKeys::staging(const redis::RowAccess& access) const {
  const ValuePart* stored = value.empty() ? nullptr : &field_named(*access.type, value);
  auto encode = [access, stored, keys = KeyMaker(prefix, key, *access.type), expiry = expiry_ms(expire_after),
                 encoder = MessageEncoder(*access.type, {format})](std::string& rows, const void* record) {
    const void* row = access.row(record);
    if (access.is_removed(record)) return stage_command(rows, {"DEL", keys.of(row)});
    stage_words(rows, {"SET", keys.of(row)});
    stage_field_by(rows, [&] { stored != nullptr ? append_bare(rows, *stored->type, stored->of(row)) : encoder.append(rows, row); });
    if (!expiry.empty()) stage_words(rows, {"PX", expiry});
    end_command(rows);
  };
  return {std::move(encode), publisher({server, database}), buffer_bytes, kParcelBytes};
}

}  // namespace weir
