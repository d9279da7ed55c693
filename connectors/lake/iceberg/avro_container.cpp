#include <weir/lake/avro_container.hpp>

#include <algorithm>
#include <array>
#include <deque>

#include <weir/base/hex.hpp>
#include <weir/connectors/avro_framing.hpp>
#include <weir/encoding/text_scan.hpp>
#include <weir/lake/library.hpp>

namespace weir::lake::iceberg {
namespace {

constexpr int kMaxAvroDepth = 32;  // bounds the stack

void require_intact(bool holds) {
  if (!holds) throw Failure("corrupt");
}

struct AvroNode {
  enum class Kind : std::uint8_t { Null, Boolean, Int, Long, Enum, Float, Double, Bytes, String, Fixed, Record, Array, Map, Union };
  static constexpr std::array<std::string_view, 13> kNames{"null",  "boolean", "int",   "long",   "enum",  "float", "double",
                                                           "bytes", "string",  "fixed", "record", "array", "map"};

  Kind kind = Kind::Union;
  bool is_decimal = false;
  bool is_uuid = false;
  std::int64_t size = 0;                    // of Fixed
  std::vector<const AvroNode*> parts = {};  // fields, branches or the element
  std::vector<int> ids = {};                // of the fields
};

/// Owns the types of a schema. They cannot be recursive.
class AvroNodes {
 public:
  const AvroNode* parse(const Json& type, int depth = 0) {
    using Kind = AvroNode::Kind;
    require_intact(++depth <= kMaxAvroDepth);
    AvroNode& node = nodes_.emplace_back();
    if (type.is_array()) {
      for (const Json& branch : type) node.parts.push_back(parse(branch, depth));
      return &node;
    }
    const Json& name = type.is_object() ? type.at("type") : type;
    if (!name.is_string()) return parse(name, depth);
    const auto known = std::ranges::find(AvroNode::kNames, name.get<std::string>());
    if (known == AvroNode::kNames.end()) {
      require_intact(named(name) != nullptr);
      return named(name);
    }
    node.kind = static_cast<Kind>(known - AvroNode::kNames.begin());
    node.is_decimal = member(type, "logicalType") == "decimal";
    node.is_uuid = member(type, "logicalType") == "uuid";
    if (node.kind == Kind::Fixed) node.size = type.at("size");
    if (node.kind == Kind::Array || node.kind == Kind::Map)
      node.parts.push_back(parse(type.at(node.kind == Kind::Map ? "values" : "items"), depth));
    for (const Json& field : member(type, "fields")) {
      node.parts.push_back(parse(field.at("type"), depth));
      node.ids.push_back(field.value("field-id", -1));
    }
    if (member(type, "name").is_string()) named(type.at("name")) = &node;
    return &node;
  }

 private:
  const AvroNode*& named(const std::string& name) { return named_[name.substr(name.rfind('.') + 1)]; }

  std::deque<AvroNode> nodes_;
  std::map<std::string, const AvroNode*> named_;
};

class AvroDecoder {
 public:
  explicit AvroDecoder(std::string_view bytes) : input{bytes}, values_left_(kValuesPerByte * std::ssize(bytes)) {}

  /// Reuses the memory of `value`.
  void read(const AvroNode& type, AvroValue& value, int depth = 0) {
    require_intact(++depth <= kMaxAvroDepth && --values_left_ >= 0);
    if (type.kind == Kind::Union) return read(*type.parts[input.choice(type.parts.size())], value, depth);
    value.scalar = scalar(type);
    if (type.kind == Kind::Array || type.kind == Kind::Map) return read_items(type, value.items, depth);
    value.items.resize(type.ids.size());
    for (std::size_t i = 0; i < type.ids.size(); ++i) {
      value.items[i].id = type.ids[i];
      read(*type.parts[i], value.items[i], depth);
    }
  }

  AvroInput input;

 private:
  using Kind = AvroNode::Kind;
  static constexpr std::int64_t kValuesPerByte = 4;  // records and nulls take no bytes, so a few bytes could announce any number of them
  static constexpr std::size_t kMaxItems = 1 << 20;  // an array has an item for each column or row group

  void read_items(const AvroNode& type, std::vector<AvroValue>& items, int depth) {
    std::size_t size = 0;
    const auto next = [&]() -> AvroValue& { return ++size > items.size() ? items.emplace_back() : items[size - 1]; };
    while (std::int64_t count = input.integer()) {
      if (count < 0) input.integer();  // the size in bytes
      for (; count != 0; count += count < 0 ? 1 : -1) {
        require_intact(size < kMaxItems);
        if (type.kind == Kind::Map) next().scalar = std::string(input.bytes());
        read(*type.parts[0], next(), depth);
      }
    }
    items.resize(size);
  }

  Scalar scalar(const AvroNode& type) {
    switch (type.kind) {
      case Kind::Boolean: return Int128{input.take(1)[0] != 0};
      case Kind::Int:
      case Kind::Long:
      case Kind::Enum: return Int128{input.integer()};
      case Kind::Float: return real<float>();
      case Kind::Double: return real<double>();
      case Kind::String: return text(type);
      case Kind::Bytes:
      case Kind::Fixed: {
        const std::string_view bytes = type.kind == Kind::Fixed ? input.take(type.size) : input.bytes();
        return type.is_decimal ? Scalar(from_big_endian(bytes).or_throw()) : Scalar(std::string(bytes));
      }
      default: return {};
    }
  }

  std::string text(const AvroNode& type) {
    std::string bytes(input.bytes());
    require_intact(is_utf8(bytes));
    if (!type.is_uuid) return bytes;
    std::erase(bytes, '-');
    const auto uuid = parse_hex(bytes);
    require_intact(uuid.has_value());
    return *uuid;
  }

  template <class Real>
  double real() {
    Real number{};
    const std::string_view bytes = input.take(sizeof number);
    std::memcpy(&number, bytes.data(), bytes.size());
    return number;
  }

  std::int64_t values_left_;
};

}  // namespace

const AvroValue& AvroValue::field(int field_id) const {
  static const AvroValue kNull;
  const auto found = std::ranges::find(items, field_id, &AvroValue::id);
  return found == items.end() ? kNull : *found;
}

std::optional<std::int64_t> AvroValue::optional_number() const {
  return std::holds_alternative<std::monostate>(scalar) ? std::nullopt : std::optional(number());
}

std::int64_t AvroValue::number() const {
  require_intact(std::holds_alternative<Int128>(scalar));
  return static_cast<std::int64_t>(std::get<Int128>(scalar));
}

const std::string& AvroValue::bytes() const {
  require_intact(std::holds_alternative<std::string>(scalar));
  return std::get<std::string>(scalar);
}

void read_avro_container(std::string_view file, const std::string& name, const std::function<void(const AvroValue&)>& visit) try {
  AvroInput input{file};
  const auto header = AvroFileHeader::read(input);
  const std::string codec_name(header.codec);
  if (codec_name == "bzip2" || codec_name == "xz")
    throw PermanentFailure("its file " + name + " is compressed with " + codec_name + "; only deflate, snappy and zstandard are supported");
  const auto codec = block_codec_named(codec_name);
  require_intact(codec.has_value());
  AvroNodes nodes;
  const AvroNode* schema = nodes.parse(Json::parse(header.schema));
  AvroValue record;
  while (!input.rest.empty()) {
    const auto block = AvroFileBlock::read(input);
    const std::string bytes = block.records(*codec, header.sync);
    AvroDecoder decoder(bytes);
    for (std::int64_t i = 0; i < block.count; ++i) {
      decoder.read(*schema, record);
      visit(record);
    }
    require_intact(decoder.input.rest.empty());
  }
} catch (const PermanentFailure&) {
  throw;
} catch (const Failure&) {
  refuse_corrupt(name);
} catch (const Json::exception&) {
  refuse_corrupt(name);
}

Properties avro_container_metadata(std::string_view file, const std::string& name) try {
  AvroInput input{file};
  Properties metadata{{"avro.codec", "null"}};
  AvroFileHeader::read(input, [&](std::string_view key, std::string_view value) { metadata[std::string(key)] = value; });
  return metadata;
} catch (const Failure&) {
  refuse_corrupt(name);
}

std::string avro_container(Properties metadata, std::span<const std::string> records) {
  constexpr std::size_t kBlockBytes = 4 << 20;  // most files have one block, so that truncation is evident
  const std::string sync = random_uuid().substr(0, kAvroSyncBytes);
  std::string file = encode_avro_header(std::move(metadata), BlockCodec::Deflate, sync);
  while (!records.empty()) {
    std::string block;
    std::size_t count = 0;
    while (count < records.size() && block.size() < kBlockBytes) block += records[count++];
    records = records.subspan(count);
    file += encode_avro_block({static_cast<std::int64_t>(count), compress_block(BlockCodec::Deflate, block), sync});
  }
  return file;
}

}  // namespace weir::lake::iceberg
