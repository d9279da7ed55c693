// Avro's object container files, with the types that Iceberg's manifest lists and Weir's own manifests have.
//
//   file  := "Obj" 0x01 notes:map<bytes> sync:16 block*
//   block := count:long records:bytes sync:16            compressed as the note avro.codec says
#include <array>

#define ZLIB_CONST
#include <zlib.h>

#include <weir/encoding/text_scan.hpp>
#include <weir/lake/library.hpp>
#include <weir/objects/avro_encoding.hpp>

namespace weir::lake {
namespace {

constexpr std::string_view kAvroMagic = "Obj\x01";
constexpr std::size_t kSyncBytes = 16;

Json notes_type() { return {{"type", "map"}, {"values", "bytes"}}; }
const std::string& avro_kind(const Json& type) { return (type.is_object() ? type.at("type") : type).get_ref<const std::string&>(); }

void put_value(std::string& out, const Json& type, const Json& value) {
  if (type.is_array()) {
    append_avro_long(out, value.is_null() ? 0 : 1);
    if (!value.is_null()) put_value(out, type.at(1), value);
    return;
  }
  const std::string& kind = avro_kind(type);
  if (kind == "boolean") return out.push_back(value.get<bool>() ? 1 : 0);
  if (kind == "int" || kind == "long") return append_avro_long(out, value);
  if (kind == "string" || kind == "bytes") return append_avro_bytes(out, value.get_ref<const std::string&>());
  if (kind == "record") {
    for (const Json& field : type.at("fields")) {
      const Json& given = member(value, field.at("name").get_ref<const std::string&>());
      put_value(out, field.at("type"), given.is_null() ? member(field, "default") : given);
    }
    return;
  }
  if (!value.empty()) append_avro_long(out, std::ssize(value));
  for (const auto& [key, element] : value.items()) {
    if (kind == "map") append_avro_bytes(out, key);
    put_value(out, type.at(kind == "map" ? "values" : "items"), element);
  }
  append_avro_long(out, 0);
}

void require_intact(bool holds) {
  if (!holds) throw Failure("corrupt");
}

/// Reads the item count of the next block of an array or a map.
std::uint64_t item_count(AvroInput& input) {
  const std::int64_t count = input.integer();
  if (count >= 0) return count;
  input.integer();  // its bytes
  return 0 - static_cast<std::uint64_t>(count);
}

Json read_value(AvroInput& input, const Json& type, int depth = 0) {
  constexpr int kDeepest = 32;  // values within values; bounds the stack
  require_intact(++depth <= kDeepest);
  if (type.is_array()) return read_value(input, type[input.choice(type.size())], depth);
  const std::string& kind = avro_kind(type);
  if (kind == "null") return nullptr;
  if (kind == "boolean") return input.take(1)[0] != 0;
  if (kind == "int" || kind == "long") return input.integer();
  if (kind == "string" || kind == "bytes") {
    const std::string_view bytes = input.bytes();
    require_intact(kind == "bytes" || is_utf8(bytes));
    return bytes;
  }
  Json whole = kind == "array" ? Json::array() : Json::object();
  if (kind == "record") {
    for (const Json& field : type.at("fields")) whole[field.at("name").get<std::string>()] = read_value(input, field.at("type"), depth);
    return whole;
  }
  if (kind != "array" && kind != "map") throw PermanentFailure("has the Avro type " + kind + ", which is not supported");
  for (std::uint64_t left = item_count(input); left > 0; left = left == 1 ? item_count(input) : left - 1) {
    const std::size_t before = input.rest.size();
    Json& element = kind == "map" ? whole[std::string(input.bytes())] : whole.emplace_back();
    element = read_value(input, type.at(kind == "map" ? "values" : "items"), depth);
    require_intact(input.rest.size() < before);  // or a few bytes could announce any number of items
  }
  return whole;
}

std::string inflated(std::string_view bytes) {
  z_stream stream{};
  int status = inflateInit2(&stream, -MAX_WBITS);
  const std::unique_ptr<z_stream, int (*)(z_stream*)> ending(&stream, inflateEnd);
  stream.next_in = reinterpret_cast<const Bytef*>(bytes.data());
  stream.avail_in = bytes.size();
  std::string text;
  for (std::array<Bytef, 16 << 10> block{}; status == Z_OK; text.append(block.data(), stream.next_out)) {
    stream.next_out = block.data();
    stream.avail_out = block.size();
    status = inflate(&stream, Z_NO_FLUSH);
  }
  require_intact(status == Z_STREAM_END);
  return text;
}

Json read_records(AvroInput input, const Json& schema) {
  require_intact(input.take(kAvroMagic.size()) == kAvroMagic);
  const Json notes = read_value(input, notes_type());
  const std::string codec = notes.value("avro.codec", "null");
  require_intact(is_utf8(codec));
  if (codec != "null" && codec != "deflate") throw PermanentFailure("is compressed with " + codec + ", which is not supported");
  Json written = Json::parse(notes.at("avro.schema").get<std::string>());
  for (Json& field : written.at("fields")) {
    for (const Json& known : schema.at("fields")) {
      if (known.at("field-id") == member(field, "field-id")) field["name"] = known.at("name");
    }
  }
  Json records = Json::array();
  for (const std::string_view sync = input.take(kSyncBytes); !input.rest.empty();) {
    std::int64_t count = input.integer();
    const std::string bytes = codec == "null" ? std::string(input.bytes()) : inflated(input.bytes());
    require_intact(input.take(kSyncBytes) == sync && count <= std::ssize(bytes));
    AvroInput block{bytes};
    for (; count > 0; --count) records.push_back(read_value(block, written));
    require_intact(block.rest.empty());
  }
  return records;
}

}  // namespace

std::string avro_file(const Json& schema, const Json& records, Json notes) {
  notes["avro.schema"] = schema.dump();
  notes["avro.codec"] = "null";
  const std::string sync = random_uuid().substr(0, kSyncBytes);
  std::string block;
  for (const Json& record : records) put_value(block, schema, record);
  std::string file(kAvroMagic);
  put_value(file, notes_type(), notes);
  append_avro_long(file += sync, std::ssize(records));
  append_avro_bytes(file, block);
  return file + sync;
}

Json avro_records(TableFolder& folder, const std::string& name, const Json& schema) {
  const std::string file = required_file(folder, name);
  try {
    return read_records({file}, schema);
  } catch (const PermanentFailure& refusal) {
    throw PermanentFailure("its file " + name + " " + refusal.what());
  } catch (const Failure&) {
    refuse_corrupt(name);
  } catch (const Json::exception&) {
    refuse_corrupt(name);
  }
}

}  // namespace weir::lake
