#include <weir/avro/avro_reading.hpp>

#include <algorithm>
#include <cmath>

#include <weir/base/text.hpp>

namespace weir {
namespace {

using Avro = AvroType::Kind;

constexpr int kDeepest = 200;               // values within values; bounds the stack
constexpr std::size_t kValuesPerByte = 16;  // nulls and records take no bytes, so a few bytes could announce any number of them
constexpr std::int64_t kDayMs = 86'400'000;

/// Where a value goes. Without a type it is passed over.
struct Target {
  const ValueType* type = nullptr;
  void* value = nullptr;

  Target part(std::size_t index) const { return {type->parts[index].type, type->parts[index].of(value)}; }
};

/// Throws Failure.
class Reader {
 public:
  Reader(std::string_view bytes, const AvroSchema& schema)
      : rest_(bytes), schema_(schema), values_left_(kValuesPerByte * (bytes.size() + schema.size())) {}

  std::size_t unread() const { return rest_.size(); }
  std::string_view field() const { return field_; }

  void read(const AvroType& written, Target to) {
    if (++depth_ > kDeepest || values_left_-- == 0) throw Failure("the value has too many parts for its size, or is nested too deeply");
    if (written.kind == Avro::Union) {
      read(schema_[written.parts[choice(written.parts.size())]], to);
    } else if (to.type != nullptr && to.type->kind == Kind::Optional) {
      to.type->clear(to.value);
      if (written.kind != Avro::Null) add(to, [&](Target present) { read(written, present); });
    } else if (!read_as(written, to)) {
      throw Failure("Avro's " + std::string(name_of(written.kind)) + " does not fit " + std::string(name_of(to.type->kind)));
    }
    --depth_;
  }

 private:
  /// Like the functions that it calls: false if the value does not fit its target.
  bool read_as(const AvroType& written, Target to) {
    switch (written.kind) {
      case Avro::Boolean: return put_flag(take(1).front() != 0, to);
      case Avro::Int:
      case Avro::Long: return put_integer(integer(), written, to);
      case Avro::Float: return put_real(load<float>(take(4).data()), to);
      case Avro::Double: return put_real(load<double>(take(8).data()), to);
      case Avro::Bytes:
      case Avro::String: return put_bytes(take(integer()), written, to);
      case Avro::Fixed: return put_bytes(take(written.size), written, to);
      case Avro::Enum: {
        const std::size_t symbol = choice(written.names.size());
        return put_bytes(written.names[symbol], written, to) || put_integer(static_cast<std::int64_t>(symbol), written, to);
      }
      case Avro::Record: return read_record(written, to);
      case Avro::Array:
      case Avro::Map: return read_items(written, to);
      default: return to.type == nullptr;
    }
  }

  bool read_record(const AvroType& written, Target to) {
    const bool by_place = to.type != nullptr && to.type->kind == Kind::Tuple && to.type->parts.size() == written.parts.size();
    const bool by_name = to.type != nullptr && to.type->kind == Kind::Record;
    if (to.type != nullptr && !by_place && !by_name) return false;
    const std::string_view outer = field_;
    for (std::size_t i = 0; i < written.parts.size(); ++i) {
      field_ = written.names[i];
      Target part = by_place ? to.part(i) : Target{};
      for (std::size_t j = 0; by_name && part.type == nullptr && j < to.type->parts.size(); ++j) {
        if (to.type->parts[j].name == field_) part = to.part(j);
      }
      read(schema_[written.parts[i]], part);
    }
    for (std::size_t j = 0; by_name && j < to.type->parts.size(); ++j) {
      field_ = to.type->parts[j].name;
      if (to.type->parts[j].type->kind != Kind::Optional && std::ranges::find(written.names, field_) == written.names.end())
        throw Failure("the message's schema lacks it; make it a std::optional");
    }
    field_ = outer;
    return true;
  }

  bool read_items(const AvroType& written, Target to) {
    const bool keyed = written.kind == Avro::Map;
    if (to.type != nullptr && to.type->kind != Kind::Map && (keyed || to.type->kind != Kind::List)) return false;
    if (to.type != nullptr) to.type->clear(to.value);
    const auto read_item = [&](Target item) {
      const bool pair = keyed && item.type != nullptr;
      if (keyed && !put_bytes(take(integer()), {}, pair ? item.part(0) : item)) throw Failure("the keys of Avro's maps are text");
      read(schema_[written.parts[0]], pair ? item.part(1) : item);
    };
    while (std::int64_t count = integer()) {
      if (count < 0) integer();
      for (; count != 0; count += count < 0 ? 1 : -1) add(to, read_item);
    }
    return true;
  }

  template <class Fill>
  static void add(Target container, Fill fill) {
    if (container.type == nullptr) return fill(Target{});
    container.type->add(container.value, [&](void* element) {
      fill(Target{container.type->element, element});
      return true;
    });
  }

  static bool put_flag(bool flag, Target to) {
    if (to.type != nullptr && to.type->kind == Kind::Bool) store(to.value, flag);
    return to.type == nullptr || to.type->kind == Kind::Bool;
  }

  template <class Number>
  static bool put_narrowed(std::int64_t number, Target to) {
    store(to.value, static_cast<Number>(number));
    return std::in_range<Number>(number);
  }

  static bool put_integer(std::int64_t number, const AvroType& written, Target to) {
    if (to.type == nullptr) return true;
    switch (to.type->kind) {
      case Kind::Int8: return put_narrowed<std::int8_t>(number, to);
      case Kind::Int16: return put_narrowed<std::int16_t>(number, to);
      case Kind::Int32: return put_narrowed<std::int32_t>(number, to);
      case Kind::Int64: return put_narrowed<std::int64_t>(number, to);
      case Kind::UInt8: return put_narrowed<std::uint8_t>(number, to);
      case Kind::UInt16: return put_narrowed<std::uint16_t>(number, to);
      case Kind::UInt32: return put_narrowed<std::uint32_t>(number, to);
      case Kind::UInt64: return put_narrowed<std::uint64_t>(number, to);
      case Kind::Time:
      case Kind::Duration:
        if (written.days) return std::in_range<std::int32_t>(number) && put_narrowed<std::int64_t>(number * kDayMs, to);
        return put_narrowed<std::int64_t>(number / written.per_ms - (number % written.per_ms < 0 ? 1 : 0), to);
      default: return put_real(static_cast<double>(number), to);
    }
  }

  static bool put_real(double number, Target to) {
    if (to.type == nullptr) return true;
    if (to.type->kind == Kind::Float64) store(to.value, number);
    if (to.type->kind == Kind::Float32) store(to.value, static_cast<float>(number));
    return to.type->kind == Kind::Float64 || to.type->kind == Kind::Float32;
  }

  static bool put_bytes(std::string_view bytes, const AvroType& written, Target to) {
    if (to.type == nullptr) return true;
    if (written.scale) {  // big-endian, in two's complement
      double number = !bytes.empty() && (bytes.front() & 0x80) != 0 ? -1 : 0;
      for (const char byte : bytes) number = number * 256 + static_cast<unsigned char>(byte);
      return put_real(number / std::pow(10.0, *written.scale), to);
    }
    if (to.type->kind == Kind::Time) {
      const auto time = parse_event_time(bytes);
      return time && put_narrowed<std::int64_t>(time->ms, to);
    }
    if (to.type->kind == Kind::Text) to.type->set_text(to.value, bytes);
    return to.type->kind == Kind::Text;
  }

  std::string_view take(std::int64_t size) {
    if (size < 0 || size > std::ssize(rest_)) throw Failure("the message ends too early");
    const std::string_view taken = rest_.substr(0, static_cast<std::size_t>(size));
    rest_.remove_prefix(taken.size());
    return taken;
  }

  std::int64_t integer() {
    std::uint64_t bits = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      const std::uint64_t byte = static_cast<unsigned char>(take(1).front());
      bits |= (byte & 0x7f) << shift;
      if (byte < 0x80) return static_cast<std::int64_t>((bits >> 1) ^ (0 - (bits & 1)));
    }
    throw Failure("a number is too long");
  }

  std::size_t choice(std::size_t choices) {
    const auto chosen = static_cast<std::size_t>(integer());
    if (chosen >= choices) throw Failure("the schema has no such branch or symbol");
    return chosen;
  }

  std::string_view rest_;
  const AvroSchema& schema_;
  std::size_t values_left_;
  int depth_ = 0;
  std::string_view field_;  // the innermost one that is being read
};

}  // namespace

std::optional<AvroFault> read_avro(std::string_view bytes, const AvroSchema& schema, const ValueType& type, void* value) {
  Reader reader(bytes, schema);
  std::string text = "bytes follow behind the value";
  try {
    reader.read(schema.at(0), {&type, value});
    if (reader.unread() == 0) return std::nullopt;
  } catch (const Failure& failure) {
    text = (reader.field().empty() ? "" : "field '" + std::string(reader.field()) + "': ") + failure.what();
  }
  return AvroFault{bytes.size() - reader.unread(), std::move(text)};
}

}  // namespace weir
