#include <weir/protobuf/proto_writing.hpp>

#include <algorithm>
#include <map>

#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/util/json_util.h>

#include <weir/connectors/connector_terms.hpp>
#include <weir/protobuf/library.hpp>

namespace weir {
namespace proto {
namespace {

constexpr int kMostWrappers = 8;  // messages of one field within each other, which may hold themselves

/// Gives a message, or one field of it, the value.
using Fill = std::function<void(pb::Message& message, const void* value)>;

template <class T>
using Setter = void (pb::Reflection::*)(pb::Message*, const Field*, T) const;

/// `of` makes the field's value of the record's.
template <class T, class Of>
Fill setting(const Field& field, Setter<T> set, Setter<T> add, Of of) {
  return [&field, put = field.is_repeated() ? add : set, of = std::move(of)](pb::Message& message, const void* value) mutable {
    (message.GetReflection()->*put)(&message, &field, of(value));
  };
}

ValueSort sort_of_field(const Field& field) {
  switch (field.cpp_type()) {
    case Field::CPPTYPE_BOOL: return ValueSort::Flag;
    case Field::CPPTYPE_FLOAT:
    case Field::CPPTYPE_DOUBLE: return ValueSort::Real;
    case Field::CPPTYPE_STRING: return field.type() == Field::TYPE_BYTES ? ValueSort::Bytes : ValueSort::Text;
    case Field::CPPTYPE_ENUM: return ValueSort::Symbol;
    default: return ValueSort::Integer;
  }
}

Fill symbol_fill(const Field& field, const ValueType& type) {
  const pb::EnumDescriptor& symbols = *field.enum_type();
  std::vector<std::string> names;
  names.reserve(static_cast<std::size_t>(symbols.value_count()));
  for (int i = 0; i < symbols.value_count(); ++i) names.push_back(short_symbol(*symbols.value(i)));
  const auto symbol_for = [&symbols, &type, names, room = std::string()](const void* value) mutable {
    if (sort_of(type) == ValueSort::Integer) {
      const pb::EnumValueDescriptor* symbol = symbols.FindValueByNumber(narrowed<int>(integer_of(type, value), "an enum"));
      if (symbol == nullptr) refuse_integer(integer_of(type, value), symbols.full_name());
      return symbol;
    }
    const std::string name(text_of(type, value, room));
    const pb::EnumValueDescriptor* symbol = symbols.FindValueByName(name);
    return symbol != nullptr ? symbol : symbols.value(static_cast<int>(symbol_index(name, names)));
  };
  return setting(field, &pb::Reflection::SetEnum, &pb::Reflection::AddEnum, symbol_for);
}

template <class Number>
Fill integer_fill(const Field& field, const ValueType& type, Setter<Number> set, Setter<Number> add) {
  return setting(field, set, add,
                 [&type, time = time_type_of(field), what = "Protobuf's " + std::string(field.type_name())](const void* value) {
                   return narrowed<Number>(time != nullptr ? time->number_of(type, value) : integer_of(type, value), what);
                 });
}

Fill plain_fill(const Field& field, const ValueType& type) {
  using R = pb::Reflection;
  const ValueSort sort = sort_of_field(field);
  const TimeType* time = time_type_of(field);
  if (time != nullptr ? !time->takes(type)
                      : !converts_to(sort, type) && !(sort == ValueSort::Symbol && sort_of(type) == ValueSort::Integer))
    throw PermanentFailure(std::string(name_of(type.kind)) + " cannot be written as Protobuf's " + field.type_name());
  switch (field.cpp_type()) {
    case Field::CPPTYPE_BOOL: return setting(field, &R::SetBool, &R::AddBool, load<bool>);
    case Field::CPPTYPE_FLOAT:
      return setting(field, &R::SetFloat, &R::AddFloat, [&type](const void* value) { return float_of(type, value); });
    case Field::CPPTYPE_DOUBLE:
      return setting(field, &R::SetDouble, &R::AddDouble, [&type](const void* value) { return real_of(type, value); });
    case Field::CPPTYPE_STRING:
      return setting(field, &R::SetString, &R::AddString, [&type, sort, room = std::string()](const void* value) mutable {
        return std::string(sort == ValueSort::Text ? text_of(type, value, room) : bytes_of(type, value, room));
      });
    case Field::CPPTYPE_INT32: return integer_fill(field, type, &R::SetInt32, &R::AddInt32);
    case Field::CPPTYPE_INT64: return integer_fill(field, type, &R::SetInt64, &R::AddInt64);
    case Field::CPPTYPE_UINT32: return integer_fill(field, type, &R::SetUInt32, &R::AddUInt32);
    case Field::CPPTYPE_UINT64: return integer_fill(field, type, &R::SetUInt64, &R::AddUInt64);
    default: return symbol_fill(field, type);
  }
}

/// The message's fields in their order, which are int32 and int64.
void set_numbers(pb::Message& message, std::initializer_list<Int128> numbers) {
  for (int index = 0; const Int128 number : numbers) {
    const Field* field = message.GetDescriptor()->field(index++);
    if (field->cpp_type() == Field::CPPTYPE_INT64) message.GetReflection()->SetInt64(&message, field, static_cast<std::int64_t>(number));
    else message.GetReflection()->SetInt32(&message, field, static_cast<std::int32_t>(number));
  }
}

void set_time(pb::Message& message, Known known, Int128 nanos) {
  constexpr Int128 kFirstSecond = -62'135'596'800;  // of the year 1; the limits are those of timestamp.proto and duration.proto
  constexpr Int128 kLastSecond = 253'402'300'799;
  constexpr Int128 kLongestSeconds = 315'576'000'000;
  const bool is_instant = known == Known::Timestamp || known == Known::Date;
  const Int128 seconds = nanos / kNanosPerSecond - (is_instant && nanos % kNanosPerSecond < 0 ? 1 : 0);
  const Int128 rest = nanos - seconds * kNanosPerSecond;
  const bool fits = is_instant                 ? seconds >= kFirstSecond && seconds <= kLastSecond
                    : known == Known::Duration ? seconds >= -kLongestSeconds && seconds <= kLongestSeconds
                                               : nanos >= 0 && nanos <= kNanosPerDay;
  if (!fits || (known == Known::Date && nanos % kNanosPerDay != 0))
    throw PermanentFailure(message.GetDescriptor()->full_name() + " cannot hold the value");
  const Date date{static_cast<std::int32_t>(nanos / kNanosPerDay)};
  if (known == Known::Date) set_numbers(message, {date.year(), date.month(), date.day()});
  else if (known == Known::TimeOfDay) set_numbers(message, {seconds / 3600, seconds / 60 % 60, seconds % 60, rest});
  else set_numbers(message, {seconds, rest});
}

void set_decimal(pb::Message& message, const ValueType& type, const void* value) {
  const Scaled number = decimal_of(type, value);
  const pb::Descriptor& written = *message.GetDescriptor();
  message.GetReflection()->SetString(&message, written.field(0), to_big_endian(number.units));
  message.GetReflection()->SetUInt32(&message, written.field(1), static_cast<std::uint32_t>(type.digits.precision));  // 0: any
  message.GetReflection()->SetInt32(&message, written.field(2), number.scale);
}

/// Empty unless the message stands for such a value.
Fill known_fill(Known known, const ValueType& type) {
  if (known == Known::Decimal && converts_to(ValueSort::Decimal, type))
    return [&type](pb::Message& message, const void* value) { set_decimal(message, type, value); };
  if (known == Known::Json && type.kind == Kind::Text) {
    return [&type](pb::Message& message, const void* value) {
      const std::string text(type.text(value));
      if (!pb::util::JsonStringToMessage(text, &message).ok())
        throw PermanentFailure(quoted_excerpt(text) + " is not the JSON of a " + message.GetDescriptor()->full_name());
    };
  }
  const bool is_instant = (known == Known::Timestamp || known == Known::Date) && converts_to(ValueSort::Instant, type);
  const bool is_span = (known == Known::Duration || known == Known::TimeOfDay) && converts_to(ValueSort::Span, type);
  if (!is_instant && !is_span) return {};
  return [&type, known](pb::Message& message, const void* value) { set_time(message, known, ticks_of(type, value, 1)); };
}

Fill fill_if_present(const ValueType& optional, Fill fill) {
  return [&optional, fill = std::move(fill)](pb::Message& message, const void* value) {
    optional.each(value, [&](const void* present) { fill(message, present); });
  };
}

/// Makes fills; see proto_writer().
class ProtoPlanner {
 public:
  explicit ProtoPlanner(const SchemaOptions& options) : options_(options) {}

  Fill message_fill(const pb::Descriptor& written, const ValueType& type, int wrappers = 0) const {
    if (type.is_required) return fill_if_present(type, message_fill(written, *type.element, wrappers));
    if (type.kind == Kind::Record || type.kind == Kind::Tuple) return record_fill(written, type);
    if (Fill fill = known_fill(known_as(written), type)) return fill;
    if (written.field_count() == 1 && wrappers < kMostWrappers) return field_fill(*written.field(0), type, wrappers + 1);
    throw PermanentFailure(std::string(name_of(type.kind)) + " cannot be written as " + written.full_name());
  }

 private:
  Fill record_fill(const pb::Descriptor& written, const ValueType& type) const {
    struct Step {
      const Field* field;
      const ValuePart* part;
      Fill fill;
    };
    const FieldMatch match = match_fields(fields_of(written), type, options_.name_field);
    require_matched(match, options_.extra_fields);
    std::vector<Step> steps;
    for (int i = 0; const ValuePart* part : match.parts) {
      const Field& field = *written.field(i++);
      if (part != nullptr) steps.push_back({&field, part, in_field(field.name(), [&] { return field_fill(field, *part->type, 0); })});
      else if (field.is_required()) fail_in_field(field.name(), "the record lacks it, and the schema requires it");
    }
    return [steps = std::move(steps)](pb::Message& message, const void* record) {
      for (const Step& step : steps) in_field(step.field->name(), [&] { step.fill(message, step.part->of(record)); });
    };
  }

  Fill field_fill(const Field& field, const ValueType& type, int wrappers) const {
    if (type.kind == Kind::Optional) return fill_if_present(type, field_fill(field, *type.element, wrappers));
    if (field.is_repeated()) {
      if (type.kind != Kind::List && type.kind != Kind::Map)
        throw PermanentFailure(std::string(name_of(type.kind)) + " cannot be written as a repeated field");
      return [&type, fill = item_fill(field, *type.element, 0)](pb::Message& message, const void* items) {
        type.each(items, [&](const void* item) { fill(message, item); });
      };
    }
    if (field.real_containing_oneof() == nullptr) return item_fill(field, type, wrappers);
    return [oneof = field.real_containing_oneof(), fill = item_fill(field, type, wrappers)](pb::Message& message, const void* value) {
      if (message.GetReflection()->HasOneof(message, oneof))
        throw PermanentFailure("another field of oneof " + oneof->name() + " has a value too");
      fill(message, value);
    };
  }

  Fill item_fill(const Field& field, const ValueType& type, int wrappers) const {
    if (type.is_required) return fill_if_present(type, item_fill(field, *type.element, wrappers));
    if (field.cpp_type() != Field::CPPTYPE_MESSAGE) return plain_fill(field, type);
    if (const std::string undefined = undefined_type_of(field); !undefined.empty())
      throw PermanentFailure("the schema neither defines its type nor refers to it: " + undefined);
    return [&field, fill = message_fill(*field.message_type(), type, wrappers)](pb::Message& message, const void* value) {
      const pb::Reflection& of = *message.GetReflection();
      fill(field.is_repeated() ? *of.AddMessage(&message, &field) : *of.MutableMessage(&message, &field), value);
    };
  }

  const SchemaOptions& options_;
};

/// Writes values as one type of message.
class MessageWriter {
 public:
  MessageWriter(std::shared_ptr<File> file, std::size_t index, const ValueType& type, const SchemaOptions& options)
      : file_(std::move(file)),
        indexes_(file_->messages()[index].first),
        fill_(ProtoPlanner(options).message_fill(*file_->messages()[index].second, type)),
        message_(file_->make(*file_->messages()[index].second)) {}

  void operator()(std::string& out, const void* value) const {
    message_->Clear();
    fill_(*message_, value);
    if (!message_->IsInitialized()) throw PermanentFailure("required fields have no value: " + message_->InitializationErrorString());
    pb::io::StringOutputStream stream(&bytes_.assign(indexes_));
    {
      pb::io::CodedOutputStream coded(&stream);
      coded.SetSerializationDeterministic(true);  // equal keys must have equal bytes
      if (!message_->SerializePartialToCodedStream(&coded)) throw PermanentFailure("the message is too large for Protobuf");
    }
    out += bytes_;
  }

 private:
  std::shared_ptr<File> file_;  // this and the message are owned by the copies of the writer
  std::string indexes_;
  Fill fill_;
  std::shared_ptr<pb::Message> message_;
  mutable std::string bytes_;
};

/// Empty unless the type is a choice among the file's messages.
BodyWriter choice_writer(const std::shared_ptr<File>& file, const ValueType& type, const SchemaOptions& options) {
  std::vector<std::pair<const ValuePart*, MessageWriter>> writers;
  FieldMatch rest = match_fields({}, type, options.name_field);
  const std::vector<SchemaField> first = fields_of(*file->messages().front().second);
  if (match_fields(first, type, options.name_field).unmatched.empty()) return {};  // as in a first message with a oneof of the others
  for (std::size_t i = 0; i < file->messages().size(); ++i) {
    const pb::Descriptor& written = *file->messages()[i].second;
    const ValuePart* part = choice_for(written.full_name(), fields_of(written), type, options.name_field);
    if (std::erase(rest.unmatched, part) > 0)
      writers.emplace_back(part, in_field(part->name, [&] { return MessageWriter(file, i, *part->type->element, options); }));
  }
  if (writers.empty() || !rest.unmatched.empty()) return {};
  return [writers = std::move(writers)](std::string& out, const void* record) {
    int present = 0;
    for (const auto& [part, write] : writers) {
      const void* value = present_in(*part, record);
      if (value != nullptr && ++present == 1) write(out, value);
    }
    if (present != 1) throw PermanentFailure("a message takes one of the fields, and the record has " + std::to_string(present));
  };
}

/// By the name that each record has.
BodyWriter named_writer(const std::shared_ptr<File>& file, const ValuePart& name, const ValueType& type, const SchemaOptions& options) {
  std::map<std::string, MessageWriter, std::less<>> writers;
  Error misfit;
  for (std::size_t i = 0; i < file->messages().size(); ++i) {
    try {
      writers.try_emplace(file->messages()[i].second->full_name(), file, i, type, options);
    } catch (const PermanentFailure& failure) {
      if (misfit.message.empty()) misfit = {failure.what(), failure.details()};
    }
  }
  if (writers.empty()) throw PermanentFailure(misfit);
  return [&name, writers = std::move(writers)](std::string& out, const void* record) {
    const auto writer = writers.find(name_in(name, record));
    if (writer == writers.end())
      throw PermanentFailure("the schema has no message " + quoted_excerpt(name_in(name, record)) + " that fits");
    writer->second(out, record);
  };
}

}  // namespace

BodyWriter first_message_writer(std::shared_ptr<File> file, const ValueType& type) { return MessageWriter(std::move(file), 0, type, {}); }

}  // namespace proto

BodyWriter proto_writer(const RegisteredSchema& schema, const ValueType& type, const SchemaOptions& options) {
  const std::shared_ptr<proto::File> file = or_fail_permanently(proto::File::parse(schema));
  for (std::size_t i = 0; i < file->messages().size(); ++i) {
    const auto& written = *file->messages()[i].second;
    if (written.full_name() == options.name || written.name() == options.name) return proto::MessageWriter(file, i, type, options);
  }
  if (options.name != SchemaOptions().name)
    throw PermanentFailure("it has no message " + quoted_excerpt(options.name) + ", " + term::kMessageName.text(), term::kMessageName);
  if (BodyWriter choice = proto::choice_writer(file, type, options)) return choice;
  const ValuePart* name = match_fields({}, type, options.name_field).name;
  if (name != nullptr && file->messages().front().second->file()->message_type_count() > 1)
    return proto::named_writer(file, *name, type, options);
  return proto::MessageWriter(file, 0, type, options);
}

}  // namespace weir
