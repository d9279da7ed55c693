#include <weir/avro/avro_reading.hpp>

#include <forward_list>

namespace weir {
namespace {

using Avro = AvroType::Kind;

constexpr int kDeepest = 200;               // values within values; bounds the stack
constexpr std::size_t kValuesPerByte = 16;  // nulls and records take no bytes, so a few bytes could announce any number of them

/// Whether a whole value of type bytes has its size in front.
enum class Framing : std::uint8_t { Sized, Message };

/// Its private functions throw Failure. Those that return a flag say whether the value fits its slot.
class AvroReader final : public BodyReader {
 public:
  AvroReader(AvroSchema schema, const ValueType& type, ReadingRules rules, Framing framing)
      : schema_(std::move(schema)),
        type_(type),
        rules_(std::move(rules)),
        framing_(framing),
        integers_(rules_.time_unit),
        bindings_(schema_.size()) {}

  std::optional<BodyFault> read(std::string_view body, void* value) override {
    input_ = {body};
    values_left_ = kValuesPerByte * (body.size() + schema_.size());
    depth_ = 0;
    field_ = {};
    Error error{"extra bytes follow the value"};
    try {
      read_value(schema_.at(0), {&type_, value}, Place::Branch);
      if (input_.rest.empty()) return std::nullopt;
    } catch (const Failure& failure) {
      error = failure.with_context(field_.empty() ? "" : "field '" + std::string(field_) + "': ");
    }
    return BodyFault{body.size() - input_.rest.size(), std::move(error.message), error.details};
  }

  std::string take_warning() override { return warning_.empty() ? integers_.take_warning() : std::exchange(warning_, {}); }

 private:
  /// The whole value is a branch too: another message may have another schema.
  enum class Place : std::uint8_t { Branch, Other };

  /// How a type of the schema goes into a record or tuple.
  struct Binding {
    const ValueType* type;
    FieldMatch match;
    const ValuePart* choice;
    const ValuePart* missing;
    std::string warning;
  };

  Binding& binding(const AvroType& written, const ValueType& type) {
    std::forward_list<Binding>& known = bindings_[static_cast<std::size_t>(&written - schema_.data())];
    for (Binding& each : known) {
      if (each.type == &type) return each;
    }
    const FieldMatch match = match_fields(written.fields, type, rules_.name_field);
    const ValuePart* choice = written.kind == Avro::Record ? choice_for(written.name, written.fields, type, rules_.name_field)
                                                           : choice_for(written.name, type, rules_.name_field);
    known.push_front({&type, match, choice, missing_field(match, rules_.missing_fields), warning_of(match, written.name)});
    return known.front();
  }

  void read_value(const AvroType& written, ValueSlot to, Place place = Place::Other) {
    if (++depth_ > kDeepest || values_left_-- == 0) throw Failure("the value has too many parts for its size, or is nested too deeply");
    const Binding* bound = place == Place::Branch && to.is(Kind::Record) ? &binding(written, *to.type) : nullptr;
    if (written.kind == Avro::Union) {
      read_value(schema_[written.parts[input_.choice(written.parts.size())]], to, Place::Branch);
    } else if (to.is(Kind::Optional)) {
      if (!to.type->is_required || written.kind == Avro::Null) to.type->clear(to.value);
      if (written.kind != Avro::Null) to.add([&](ValueSlot present) { read_value(written, present, place); });
    } else if (bound != nullptr && bound->choice != nullptr) {
      put_name(bound->match, written.name, to.value);
      read_value(written, {bound->choice->type, bound->choice->of(to.value)});
    } else if (!read_as(written, to)) {
      throw Failure("Avro's " + std::string(name_of(written.kind)) + " does not fit " + std::string(name_of(to.type->kind)));
    }
    --depth_;
  }

  bool read_as(const AvroType& written, ValueSlot to) {
    const auto put = [to](auto function, auto value) { return to.type == nullptr || function(value, to); };
    const auto put_with_meaning = [&](std::string_view bytes) { return to.type == nullptr || put_binary(bytes, written, to); };
    switch (written.kind) {
      case Avro::Boolean: return put(put_flag, input_.take(1).front() != 0);
      case Avro::Int:
      case Avro::Long: return put_number(input_.integer(), written, to);
      case Avro::Float: return put(put_real, load<float>(input_.take(4).data()));
      case Avro::Double: return put(put_real, load<double>(input_.take(8).data()));
      case Avro::String: return put(put_bytes, input_.bytes());
      case Avro::Bytes:
        return put_with_meaning(framing_ == Framing::Message && &written == schema_.data() ? input_.take(std::ssize(input_.rest))
                                                                                           : input_.bytes());
      case Avro::Fixed: return put_with_meaning(input_.take(written.size));
      case Avro::Enum: return put_symbol(input_.choice(written.symbols.size()), written, to);
      case Avro::Record: return read_record(written, to);
      case Avro::Array:
      case Avro::Map: return read_items(written, to);
      default: return to.type == nullptr;
    }
  }

  bool read_record(const AvroType& written, ValueSlot to) {
    const bool by_place = to.is(Kind::Tuple) && to.type->parts.size() == written.parts.size();
    if (to.type != nullptr && !by_place && !to.is(Kind::Record)) return read_as_plain(written, to);
    Binding* bound = to.type == nullptr ? nullptr : &binding(written, *to.type);
    const std::string_view outer = field_;
    for (std::size_t i = 0; i < written.parts.size(); ++i) {
      field_ = written.fields[i].name;
      const ValuePart* part = bound == nullptr ? nullptr : bound->match.parts[i];
      read_value(schema_[written.parts[i]], part == nullptr ? ValueSlot{} : ValueSlot{part->type, part->of(to.value)});
    }
    field_ = outer;
    if (bound == nullptr) return true;
    if (bound->missing != nullptr) {
      field_ = bound->missing->name;
      fail_missing_field();
    }
    put_name(bound->match, written.name, to.value);
    if (!bound->warning.empty()) warning_ = std::exchange(bound->warning, {});
    return true;
  }

  /// A record that stands for one value, as keys often are.
  bool read_as_plain(const AvroType& written, ValueSlot to) {
    if (written.meaning == AvroType::Meaning::VariableDecimal) {
      const std::int64_t scale = input_.integer();
      return put_decimal(input_.bytes(), scale, to);
    }
    if (written.parts.size() == 1) read_value(schema_[written.parts[0]], to);
    return written.parts.size() == 1;
  }

  bool read_items(const AvroType& written, ValueSlot to) {
    const bool keyed = written.kind == Avro::Map;
    if (to.type != nullptr && !to.is(Kind::Map) && (keyed || !to.is(Kind::List))) return false;
    if (to.type != nullptr) to.type->clear(to.value);
    const auto read_item = [&](ValueSlot item) {
      const bool pair = keyed && item.type != nullptr;
      const std::string_view key = keyed ? input_.bytes() : "";
      if (pair && !put_text(key, item.part(0))) throw Failure("the keys of Avro's maps are text");
      read_value(schema_[written.parts[0]], pair ? item.part(1) : item);
    };
    while (std::int64_t count = input_.integer()) {
      if (count < 0) input_.integer();
      for (; count != 0; count += count < 0 ? 1 : -1) to.add(read_item);
    }
    return true;
  }

  bool put_number(std::int64_t number, const AvroType& written, ValueSlot to) {
    if (to.type == nullptr) return true;
    return written.time != nullptr ? written.time->put(number, to) : integers_.put(number, to);
  }

  static bool put_symbol(std::size_t index, const AvroType& written, ValueSlot to) {
    if (to.type == nullptr || put_text(written.symbols[index], to)) return true;
    if (to.type->is_enum) throw Failure("Avro's symbols are matched by name; name those of the C++ enum with WEIR_ENUM, or read a text");
    return put_integer(index, to);
  }

  static bool put_binary(std::string_view bytes, const AvroType& written, ValueSlot to) {
    using enum AvroType::Meaning;
    if (written.meaning == Decimal) return put_decimal(bytes, written.digits.scale, to);
    if (written.meaning == Uuid && to.is(Kind::Text)) return put_text(uuid_text(bytes), to);
    if (written.meaning == BigDecimal) {
      AvroInput inner{bytes};
      const std::string_view units = inner.bytes();
      return put_decimal(units, inner.integer(), to);
    }
    if (written.meaning == Period && to.is(Kind::Duration)) {
      const auto part = [&](std::size_t index) { return Int128{load<std::uint32_t>(&bytes[4 * index])}; };
      if (part(0) != 0) throw Failure("a duration of months has no length in milliseconds");
      return put_span(part(1) * kNanosPerDay + part(2) * kNanosPerMs, to);
    }
    return put_bytes(bytes, to);
  }

  const AvroSchema schema_;
  const ValueType& type_;
  const ReadingRules rules_;
  const Framing framing_;
  BareIntegers integers_;
  std::vector<std::forward_list<Binding>> bindings_;  // by place in the schema
  std::string warning_;
  // Of the body that is being read:
  AvroInput input_;
  std::size_t values_left_ = 0;
  int depth_ = 0;
  std::string_view field_;  // the innermost one
};

}  // namespace

Result<std::unique_ptr<BodyReader>> avro_body_reader(const RegisteredSchema& registered, const ValueType& type, const ReadingRules& rules) {
  Result<AvroSchema> schema = parse_avro_schema(registered.text, registered.imports);
  if (!schema) return schema.error();
  return std::unique_ptr<BodyReader>(std::make_unique<AvroReader>(std::move(*schema), type, rules, Framing::Message));
}

std::optional<AvroFault> read_avro(std::string_view bytes, const AvroSchema& schema, const ValueType& type, void* value) {
  AvroSchema whole = schema;
  for (AvroType& each : whole) complete_from_short_form(each);
  return AvroReader(std::move(whole), type, {}, Framing::Sized).read(bytes, value);
}

}  // namespace weir
