#include <weir/redis/redis_sinks.hpp>

#include <algorithm>

#include <weir/connectors/staged_fields.hpp>
#include <weir/connectors/value_texts.hpp>
#include <weir/redis/staged_commands.hpp>

namespace weir {
namespace {

using redis::end_command;
using redis::stage_command;
using redis::stage_words;

/// Stages the fields of records as a notation has them.
class FieldStager {
 public:
  FieldStager(const ValueType& type, const Notation& notation)
      : type_(notated(type, notation)),
        times_(notation.times.value_or(TimeStyle::Iso)),
        decimal_point_(notation.decimal_point.value_or('.')) {}

  const std::vector<ValuePart>& fields() const { return type_->parts; }
  void append_value(std::string& rows, const ValuePart& part, const void* row) const {
    const auto begin = static_cast<std::ptrdiff_t>(rows.size());
    append_bare(rows, *part.type, part.of(row), times_);
    const Kind kind = (part.type->kind == Kind::Optional ? part.type->element : part.type)->kind;
    if (is_real(kind) || is_decimal(kind)) std::replace(rows.begin() + begin, rows.end(), '.', decimal_point_);
  }
  /// Names and values in turn.
  void stage_present(std::string& rows, const void* row) const {
    for (const ValuePart& part : fields()) {
      if (present_in(part, row) == nullptr) continue;
      stage_field(rows, part.name);
      stage_field_by(rows, [&] { append_value(rows, part, row); });
    }
  }

 private:
  std::shared_ptr<const ValueType> type_;  // with its copies
  TimeStyle times_;
  char decimal_point_;
};

/// Redis has neither entries nor hashes without a field.
void require_fields(const ValueType& type, const std::string& advice) {
  if (type.kind != Kind::Record || std::ranges::all_of(type.parts, [](const ValuePart& part) { return part.type->is_nullable(); }))
    throw PermanentFailure("Redis: the records need a named field that is not optional; " + advice);
}

/// Empty: never.
std::string expiry_ms(std::optional<Duration> expire_after) {
  if (!expire_after) return {};
  if (*expire_after <= Duration(0)) throw PermanentFailure("Redis: .expire_after must be longer than 0");
  return std::to_string(expire_after->count());
}

/// Makes the keys of rows.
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
      if (&field != &fields_.back()) redis::end_key_part(key, begin);
    }
    if (key == redis::kMarkers)
      throw PermanentFailure("Redis: a record has the key of Weir's own markers, " + key + "; set another .prefix");
    return key;
  }

 private:
  std::string prefix_;
  std::vector<ValuePart> fields_;
};

const ValueType& record_type_of(const redis::RowAccess& access) { return access.sides ? access.sides->change_type() : *access.type; }

/// `stage(rows, key, row)` writes a row under its key.
auto keyed_stager(const redis::RowAccess& access, KeyMaker keys, auto stage) {
  return [sides = access.sides, keys = std::move(keys), stage = std::move(stage)](std::string& rows, const void* record) {
    const void* before = sides ? sides->before(record) : nullptr;
    const void* after = sides ? sides->after(record) : record;
    const std::string key = after != nullptr ? keys.of(after) : "";
    if (before != nullptr) {
      if (const std::string old = keys.of(before); after == nullptr || old != key) stage_command(rows, {"DEL", old});
    }
    if (after != nullptr) stage(rows, key, after);
  };
}

StagingOptions staging_with(const messaging::SharedEncoder& encoder, const redis::Writing& writing, StageMessage encode) {
  StagingOptions options = redis::scripted_staging(writing, std::move(encode));
  await_encoder(options, encoder);
  return options;
}

}  // namespace

StagingOptions RedisStream::staging(const ValueType& record, RowFormat chosen) const {
  if (stream.empty()) throw PermanentFailure("Redis: no stream is named; set .stream");
  if (field.empty() && codec) throw PermanentFailure("Redis: a .codec writes one field of an entry; set .field");
  if (field.empty()) require_fields(record, "set .field to write them whole");
  std::string head = redis::entry_head(stream, keep_entries);
  if (!field.empty()) stage_field(head, field);
  const messaging::SharedEncoder encoder = make_encoder({stream, record}, {.format = chosen, .notation = notation}, codec);
  auto encode = [head, fields = FieldStager(record, notation), whole = !field.empty(), encoder](std::string& rows, const void* row) {
    rows += head;
    if (whole) stage_field_by(rows, [&] { encoder->append(rows, row); });
    else fields.stage_present(rows, row);
    end_command(rows);
  };
  return staging_with(encoder, {{server, database}, "stream '" + stream + "'", buffer_bytes, errors, &record, stream}, std::move(encode));
}

StagingOptions RedisChannel::staging(const QueueRecord& record) const {
  if (channel.empty() && !record.topic) throw PermanentFailure("Redis: no channel is named; set .channel");
  const messaging::SharedEncoder encoder = payload_encoder(channel, record);
  auto encode = [stage_message = message_stager(channel, record, encoder)](std::string& rows, const void* row) {
    stage_field(rows, "PUBLISH");
    stage_message(rows, row);
    end_command(rows);
  };
  return staging_with(encoder, {{server}, "channel '" + channel + "'", buffer_bytes, errors}, std::move(encode));
}

StagingOptions RedisHashes::staging(const redis::RowAccess& access) const {
  require_fields(*access.type, "RedisKeys writes them whole");
  const auto stage = [fields = FieldStager(*access.type, notation), expiry = expiry_ms(expire_after)](
                         std::string& rows, const std::string& name, const void* row) {
    stage_words(rows, {"HSET", name});
    fields.stage_present(rows, row);
    end_command(rows);
    for (const ValuePart& part : fields.fields()) {
      if (present_in(part, row) == nullptr) stage_command(rows, {"HDEL", name, part.name});
    }
    if (!expiry.empty()) stage_command(rows, {"PEXPIRE", name, expiry});
  };
  return redis::scripted_staging({{server, database}, "keys '" + prefix + "*'", buffer_bytes, errors, &record_type_of(access)},
                                 keyed_stager(access, KeyMaker(prefix, key, *access.type), stage));
}

StagingOptions RedisKeys::staging(const redis::RowAccess& access) const {
  const FieldStager fields(*access.type, notation);
  const ValuePart* stored =
      value.empty() ? nullptr : fields.fields().data() + (&field_named(*access.type, value) - access.type->parts.data());
  if (stored != nullptr && codec) throw PermanentFailure("Redis: a .codec writes whole records; leave out .value");
  const messaging::SharedEncoder encoder = make_encoder({prefix, *access.type}, {.format = format, .notation = notation}, codec);
  const auto stage = [fields, stored, expiry = expiry_ms(expire_after), encoder](std::string& rows, const std::string& name,
                                                                                 const void* row) {
    stage_words(rows, {"SET", name});
    stage_field_by(rows, [&] { stored != nullptr ? fields.append_value(rows, *stored, row) : encoder->append(rows, row); });
    if (!expiry.empty()) stage_words(rows, {"PX", expiry});
    end_command(rows);
  };
  return staging_with(encoder, {{server, database}, "keys '" + prefix + "*'", buffer_bytes, errors, &record_type_of(access)},
                      keyed_stager(access, KeyMaker(prefix, key, *access.type), stage));
}

}  // namespace weir
