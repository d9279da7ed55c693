#include <weir/protobuf/proto_reading.hpp>

#include <map>

#include <google/protobuf/util/json_util.h>

#include <weir/connectors/connector_terms.hpp>
#include <weir/protobuf/library.hpp>

namespace weir {
namespace proto {
namespace {

constexpr int kDeepestWrapper = 100;  // messages of one field within each other, which may be their own default

/// One value of a field: its only one, or one of a repeated field.
struct Item {
  const pb::Message& message;
  const Field& field;
  int index = -1;

  template <class T>
  T get(T (pb::Reflection::*single)(const pb::Message&, const Field*) const,
        T (pb::Reflection::*repeated)(const pb::Message&, const Field*, int) const) const {
    const pb::Reflection& of = *message.GetReflection();
    return index < 0 ? (of.*single)(message, &field) : (of.*repeated)(message, &field, index);
  }
  Int128 integer() const {
    using R = pb::Reflection;
    switch (field.cpp_type()) {
      case Field::CPPTYPE_INT32: return get(&R::GetInt32, &R::GetRepeatedInt32);
      case Field::CPPTYPE_INT64: return get(&R::GetInt64, &R::GetRepeatedInt64);
      case Field::CPPTYPE_UINT32: return get(&R::GetUInt32, &R::GetRepeatedUInt32);
      case Field::CPPTYPE_UINT64: return get(&R::GetUInt64, &R::GetRepeatedUInt64);
      default: return get(&R::GetEnumValue, &R::GetRepeatedEnumValue);
    }
  }
  const std::string& bytes(std::string& room) const {
    const pb::Reflection& of = *message.GetReflection();
    return index < 0 ? of.GetStringReference(message, &field, &room) : of.GetRepeatedStringReference(message, &field, index, &room);
  }
  const pb::Message& inner() const {
    const pb::Reflection& of = *message.GetReflection();
    return index < 0 ? of.GetMessage(message, &field) : of.GetRepeatedMessage(message, &field, index);
  }
};

bool put_known(const pb::Message& message, Known known, ValueSlot to) {
  const auto item = [&](int index) { return Item{message, *message.GetDescriptor()->field(index)}; };
  const auto number = [&](int index) { return item(index).integer(); };
  const auto small = [&](int index) { return static_cast<int>(number(index)); };
  std::string room;
  switch (known) {
    case Known::Timestamp: return put_instant(number(0) * kNanosPerSecond + number(1), to);
    case Known::Duration: return put_span(number(0) * kNanosPerSecond + number(1), to);
    case Known::Date: return put_instant(Int128{Date::of(small(0), small(1), small(2)).days} * kNanosPerDay, to);
    case Known::TimeOfDay: return put_span(((number(0) * 60 + number(1)) * 60 + number(2)) * kNanosPerSecond + number(3), to);
    case Known::Decimal: return put_decimal(item(0).bytes(room), small(2), to);
    case Known::Json:
      if (!to.is(Kind::Text)) return false;
      if (!pb::util::MessageToJsonString(message, &room).ok()) throw Failure("the value cannot be read as JSON");
      return put_text(room.empty() ? "null" : room, to);
    case Known::None: break;
  }
  return false;
}

bool put_symbol(const Item& item, ValueSlot to) {
  const auto number = static_cast<int>(item.integer());
  const pb::EnumValueDescriptor* symbol = item.field.enum_type()->FindValueByNumber(number);
  if (!to.is(Kind::Text) && to.type->symbols.empty()) return put_integer(number, to);
  if (symbol == nullptr) throw Failure("the schema's enum has no symbol for " + std::to_string(number));
  if (to.is(Kind::Text) || symbol_named(symbol->name(), *to.type) != nullptr) return put_text(symbol->name(), to);
  return put_text(short_symbol(*symbol), to);
}

/// Its private functions throw Failure.
class ProtoReader final : public BodyReader {
 public:
  ProtoReader(std::unique_ptr<File> file, const ValueType& type, ReadingRules rules, UnsetFields unset)
      : file_(std::move(file)), type_(type), rules_(std::move(rules)), unset_(unset), integers_(rules_.time_unit) {}

  std::optional<BodyFault> read(std::string_view body, void* value) override {
    constexpr std::string_view kFirstInFull("\2\0", 2);
    const bool is_first = body.starts_with(kFirstInFull) && !file_->messages().front().first.empty();
    for (const auto& [indexes, type] : file_->messages()) {
      if (!is_first && !body.starts_with(indexes)) continue;
      const std::size_t at = is_first ? kFirstInFull.size() : indexes.size();
      try {
        read_whole(*type, body.substr(at), {&type_, value});
        return std::nullopt;
      } catch (const Failure& failure) {
        return BodyFault{at, (field_.empty() ? "" : "field '" + std::string(field_) + "': ") + failure.what(), failure.details()};
      }
    }
    return BodyFault{0, "the message's indexes name no message of its schema"};
  }

  std::string take_warning() override { return warning_.empty() ? integers_.take_warning() : std::exchange(warning_, {}); }

 private:
  /// How a type of message goes into a type of value.
  struct Binding {
    Known known;
    FieldMatch match;
    const ValuePart* choice;
    const ValuePart* missing;
    std::string warning;
  };
  struct FieldNotes {
    const TimeType* time;
    std::string undefined;
  };

  Binding& binding(const pb::Descriptor& written, const ValueType& type) {
    if (const auto known = bindings_.find({&written, &type}); known != bindings_.end()) return known->second;
    const std::vector<SchemaField> fields = fields_of(written);
    const FieldMatch match = match_fields(fields, type, rules_.name_field);
    return bindings_[{&written, &type}] = {known_as(written), match, choice_for(written.full_name(), fields, type, rules_.name_field),
                                           missing_field(match, rules_.missing_fields), warning_of(match, written.full_name())};
  }

  const FieldNotes& notes(const Field& field) {
    if (const auto known = notes_.find(&field); known != notes_.end()) return known->second;
    return notes_[&field] = {time_type_of(field), undefined_type_of(field)};
  }

  void read_whole(const pb::Descriptor& written, std::string_view bytes, ValueSlot to) {
    field_ = {};
    depth_ = 0;
    std::unique_ptr<pb::Message>& message = messages_[&written];
    if (!message) message = file_->make(written);
    const pb::LogSilencer quiet;
    if (!message->ParsePartialFromArray(bytes.data(), static_cast<int>(bytes.size())))
      throw Failure("the bytes are not a valid " + written.full_name() + ", or one of its strings is not UTF-8");
    if (!message->IsInitialized()) throw Failure("the message lacks required fields: " + message->InitializationErrorString());
    const Binding& bound = binding(written, *to.type);
    if (bound.choice == nullptr) return read_message(*message, to);
    put_name(bound.match, written.full_name(), to.value);
    read_message(*message, {bound.choice->type, bound.choice->of(to.value)});
  }

  void read_message(const pb::Message& message, ValueSlot to) {
    if (to.is(Kind::Optional)) return to.add([&](ValueSlot present) { read_message(message, present); });
    if (++depth_ > kDeepestWrapper) throw Failure("the value is nested too deeply");
    const pb::Descriptor& written = *message.GetDescriptor();
    Binding& bound = binding(written, *to.type);
    if (to.is(Kind::Record) || (to.is(Kind::Tuple) && bound.match.unmatched.empty())) {
      read_record(message, bound, to.value);
    } else if (!put_known(message, bound.known, to)) {
      if (written.field_count() != 1) throw Failure(written.full_name() + " does not fit " + std::string(name_of(to.type->kind)));
      read_field(message, *written.field(0), to);
    }
    --depth_;
  }

  void read_record(const pb::Message& message, Binding& bound, void* record) {
    const pb::Descriptor& written = *message.GetDescriptor();
    const std::string_view outer = field_;
    if (bound.missing != nullptr) {
      field_ = bound.missing->name;
      fail_missing_field();
    }
    for (int i = 0; const ValuePart* part : bound.match.parts) {
      const Field& field = *written.field(i++);
      field_ = field.name();
      if (part != nullptr) read_field(message, field, {part->type, part->of(record)});
    }
    field_ = outer;
    put_name(bound.match, written.full_name(), record);
    if (!bound.warning.empty()) warning_ = std::exchange(bound.warning, {});
  }

  bool reads_as_absent(const pb::Message& message, const Field& field) const {
    const pb::Reflection& of = *message.GetReflection();
    if (unset_ == UnsetFields::Defaults) return false;
    if (unset_ == UnsetFields::AsFlink && field.is_repeated()) return of.FieldSize(message, &field) == 0;
    const bool is_proto3_scalar = field.message_type() == nullptr && field.file()->syntax() == pb::FileDescriptor::SYNTAX_PROTO3;
    return !(unset_ == UnsetFields::AsFlink && is_proto3_scalar) && field.has_presence() && !of.HasField(message, &field);
  }

  void read_field(const pb::Message& message, const Field& field, ValueSlot to) {
    const pb::Reflection& of = *message.GetReflection();
    const bool is_message = field.cpp_type() == Field::CPPTYPE_MESSAGE;
    if (is_message && !notes(field).undefined.empty())
      throw Failure("the schema neither defines its type nor refers to it: " + notes(field).undefined);
    if (to.is(Kind::Optional)) {
      if (!to.type->is_required) to.type->clear(to.value);
      if (to.type->is_required || !reads_as_absent(message, field)) to.add([&](ValueSlot present) { read_field(message, field, present); });
    } else if (field.is_repeated()) {
      if (!to.is(Kind::List) && !to.is(Kind::Map)) throw Failure("a repeated field does not fit " + std::string(name_of(to.type->kind)));
      to.type->clear(to.value);
      for (int i = 0, size = of.FieldSize(message, &field); i < size; ++i)
        to.add([&](ValueSlot item) { read_item({message, field, i}, item); });
    } else if (!is_message || of.HasField(message, &field) || sort_of(*to.type) == ValueSort::Other) {
      read_item({message, field}, to);
    } else if (rules_.missing_fields == MissingFields::Refuse) {  // Protobuf's default would be a time in 1970
      throw Failure("the message has no value for it; " + term::kNullableField.text(), term::kNullableField);
    }
  }

  void read_item(const Item& item, ValueSlot to) {
    if (to.is(Kind::Optional)) return to.add([&](ValueSlot present) { read_item(item, present); });
    if (item.field.cpp_type() == Field::CPPTYPE_MESSAGE) return read_message(item.inner(), to);
    if (!put_plain(item, to))
      throw Failure("Protobuf's " + std::string(item.field.type_name()) + " does not fit " + std::string(name_of(to.type->kind)));
  }

  bool put_plain(const Item& item, ValueSlot to) {
    using R = pb::Reflection;
    std::string room;
    switch (item.field.cpp_type()) {
      case Field::CPPTYPE_BOOL: return put_flag(item.get(&R::GetBool, &R::GetRepeatedBool), to);
      case Field::CPPTYPE_FLOAT: return put_real(item.get(&R::GetFloat, &R::GetRepeatedFloat), to);
      case Field::CPPTYPE_DOUBLE: return put_real(item.get(&R::GetDouble, &R::GetRepeatedDouble), to);
      case Field::CPPTYPE_STRING: return put_bytes(item.bytes(room), to);
      case Field::CPPTYPE_ENUM: return put_symbol(item, to);
      default: break;
    }
    const TimeType* time = sort_of(*to.type) == ValueSort::Integer ? nullptr : notes(item.field).time;
    return time != nullptr ? time->put(static_cast<std::int64_t>(item.integer()), to) : integers_.put(item.integer(), to);
  }

  const std::unique_ptr<File> file_;
  const ValueType& type_;
  const ReadingRules rules_;
  const UnsetFields unset_;
  BareIntegers integers_;
  std::map<const pb::Descriptor*, std::unique_ptr<pb::Message>> messages_;  // parsed into again and again
  std::map<std::pair<const pb::Descriptor*, const ValueType*>, Binding> bindings_;
  std::map<const Field*, FieldNotes> notes_;
  std::string warning_;
  int depth_ = 0;
  std::string_view field_;  // the innermost one that is being read
};

}  // namespace

std::unique_ptr<BodyReader> file_reader(std::unique_ptr<File> file, const ValueType& type, const ReadingRules& rules, UnsetFields unset) {
  return std::make_unique<ProtoReader>(std::move(file), type, rules, unset);
}

}  // namespace proto

Result<std::unique_ptr<BodyReader>> proto_reader(const RegisteredSchema& schema, const ValueType& type, const ReadingRules& rules) {
  auto file = proto::File::parse(schema);
  if (!file) return file.error();
  return proto::file_reader(std::move(*file), type, rules, UnsetFields::ByPresence);
}

}  // namespace weir
