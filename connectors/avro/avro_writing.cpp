#include <weir/avro/avro_writing.hpp>

#include <algorithm>
#include <exception>
#include <map>

namespace weir {
namespace {

using Written = AvroType::Kind;
using Meant = AvroType::Meaning;

ValueSort sort_in_schema(const AvroType& written) {
  if (written.time != nullptr) return written.time->sort;
  if (written.meaning == Meant::Decimal || written.meaning == Meant::BigDecimal || written.meaning == Meant::VariableDecimal)
    return ValueSort::Decimal;
  switch (written.kind) {
    case Written::Boolean: return ValueSort::Flag;
    case Written::Int:
    case Written::Long: return ValueSort::Integer;
    case Written::Float:
    case Written::Double: return ValueSort::Real;
    case Written::String: return ValueSort::Text;
    case Written::Bytes:
    case Written::Fixed: return ValueSort::Bytes;
    case Written::Enum: return ValueSort::Symbol;
    default: return ValueSort::Other;
  }
}

/// Which branch of a union a type takes: the first of the highest rank that it can be written as.
int rank_of(const AvroType& branch, const ValueType& type) {
  if (sort_in_schema(branch) != sort_of(type)) return 0;
  const bool is_wide = type.kind == Kind::Int64 || type.kind == Kind::UInt32 || type.kind == Kind::UInt64 || type.kind == Kind::Float64;
  return is_wide && (branch.kind == Written::Int || branch.kind == Written::Float) ? 1 : 2;
}

std::string encoded_long(std::size_t number) {
  std::string bytes;
  append_avro_long(bytes, static_cast<std::int64_t>(number));
  return bytes;
}

BodyWriter behind(std::string bytes, BodyWriter write) {
  return [bytes = std::move(bytes), write = std::move(write)](std::string& out, const void* value) { write(out.append(bytes), value); };
}

BodyWriter number_writer(const AvroType& written, const ValueType& type) {
  return [&type, time = written.time, is_long = written.kind == Written::Long](std::string& out, const void* value) {
    const Int128 number = time != nullptr ? time->number_of(type, value) : integer_of(type, value);
    append_avro_long(out, is_long ? narrowed<std::int64_t>(number, "Avro's long") : narrowed<std::int32_t>(number, "Avro's int"));
  };
}

/// The bytes of Bytes or Fixed, without their size. They may lie in `room`.
std::string_view binary_of(const AvroType& written, const ValueType& type, const void* value, std::string& room) {
  if (written.meaning == Meant::Decimal) {
    // Units of a larger precision are written as far as 38 digits go.
    const Int128 units = decimal_of(type, value, {std::min(written.digits.precision, kMaxPrecision), written.digits.scale});
    room = to_big_endian(units);
    if (std::ssize(room) < written.size) room.insert(0, static_cast<std::size_t>(written.size) - room.size(), units < 0 ? '\xff' : '\0');
    return room;
  }
  if (written.meaning == Meant::BigDecimal) {
    const Scaled number = decimal_of(type, value);
    append_avro_bytes(room, to_big_endian(number.units));
    append_avro_long(room, number.scale);
    return room;
  }
  const std::string_view bytes = bytes_of(type, value, room);
  if (auto uuid = written.meaning == Meant::Uuid ? uuid_bytes(bytes) : std::nullopt) return room = *std::move(uuid);
  return bytes;
}

/// Makes writers; see avro_body_writer().
class AvroPlanner {
 public:
  AvroPlanner(const AvroSchema& schema, const SchemaOptions& options) : schema_(schema), options_(options) {}

  BodyWriter whole(const ValueType& type) const {
    const AvroType& written = schema_.at(0);
    const bool is_record = type.kind == Kind::Record || type.kind == Kind::Tuple;
    if (written.kind != Written::Record || written.parts.size() != 1 || is_record) return plan(written, type);
    return plan(schema_[written.parts[0]], type);  // a record that stands for one value, as keys often are
  }

 private:
  /// `otherwise` is written for an absent value, unless the type has a null.
  BodyWriter plan(const AvroType& written, const ValueType& type, std::optional<std::string> otherwise = {}) const {
    if (type.kind == Kind::Optional) {
      if (auto null = null_of(written)) otherwise = std::move(null);
      return [&type, otherwise, write = plan(written, *type.element)](std::string& out, const void* value) {
        if (const void* present = present_in(type, value)) write(out, present);
        else if (otherwise) out += *otherwise;
        else throw PermanentFailure("it has no value, and the schema has no null or default for it");
      };
    }
    if (written.kind == Written::Union) return plan_union(written, type);
    if (written.kind == Written::Record && (type.kind == Kind::Record || type.kind == Kind::Tuple)) return plan_record(written, type);
    if (written.kind == Written::Array && (type.kind == Kind::List || type.kind == Kind::Map))
      return items_writer(type, plan(schema_[written.parts[0]], *type.element));
    if (written.kind == Written::Map && type.kind == Kind::Map) return items_writer(type, plan_entry(written, *type.element));
    return plan_plain(written, type);
  }

  std::optional<std::string> null_of(const AvroType& written) const {
    for (std::size_t i = 0; written.kind == Written::Union && i < written.parts.size(); ++i) {
      if (schema_[written.parts[i]].kind == Written::Null) return encoded_long(i);
    }
    return std::nullopt;
  }

  static BodyWriter items_writer(const ValueType& type, BodyWriter item) {
    return [&type, item = std::move(item)](std::string& out, const void* container) {
      std::int64_t count = 0;
      type.each(container, [&](const void*) { ++count; });
      if (count > 0) append_avro_long(out, count);
      type.each(container, [&](const void* element) { item(out, element); });
      append_avro_long(out, 0);
    };
  }

  BodyWriter plan_entry(const AvroType& map, const ValueType& pair) const {
    AvroType text;
    text.kind = Written::String;
    return [&pair, key = plan(text, *pair.parts[0].type), write = plan(schema_[map.parts[0]], *pair.parts[1].type)](std::string& out,
                                                                                                                    const void* entry) {
      key(out, pair.parts[0].of(entry));
      write(out, pair.parts[1].of(entry));
    };
  }

  BodyWriter plan_record(const AvroType& written, const ValueType& type) const {
    struct Step {
      const ValuePart* part;  // null: `bytes` are written
      BodyWriter write;
      std::string bytes;  // or the field's name
    };
    const FieldMatch match = match_fields(written.fields, type, options_.name_field);
    require_matched(match, options_.extra_fields);
    std::vector<Step> steps;
    for (std::size_t i = 0; i < written.parts.size(); ++i) {
      const AvroType& field = schema_[written.parts[i]];
      const ValuePart* part = match.parts[i];
      const std::string& name = written.fields[i].name;
      if (part != nullptr) steps.push_back({part, in_field(name, [&] { return plan(field, *part->type, written.defaults[i]); }), name});
      else if (const auto bytes = written.defaults[i] ? written.defaults[i] : null_of(field)) steps.push_back({nullptr, {}, *bytes});
      else fail_in_field(name, "the record lacks it, and the schema has no default for it");
    }
    return [steps = std::move(steps)](std::string& out, const void* record) {
      for (const Step& step : steps) {
        if (step.part == nullptr) out += step.bytes;
        else in_field(step.bytes, [&] { step.write(out, step.part->of(record)); });
      }
    };
  }

  BodyWriter plan_union(const AvroType& written, const ValueType& type) const {
    if (BodyWriter choice = plan_choice(written, type)) return choice;
    std::vector<std::pair<const AvroType*, BodyWriter>> fitting;
    std::exception_ptr misfit;
    for (std::size_t i = 0; i < written.parts.size(); ++i) {
      const AvroType& branch = schema_[written.parts[i]];
      if (branch.kind == Written::Null || branch.kind == Written::Union) continue;
      try {
        fitting.emplace_back(&branch, behind(encoded_long(i), plan(branch, type)));
      } catch (const PermanentFailure&) {
        if (!misfit || branch.kind == Written::Record) misfit = std::current_exception();
      }
    }
    if (fitting.empty() && misfit) std::rethrow_exception(misfit);
    if (fitting.empty()) throw PermanentFailure("the schema has only null for it");
    const auto is_record = [&](std::size_t place) { return schema_[place].kind == Written::Record; };
    const bool is_named =
        match_fields({}, type, options_.name_field).name != nullptr && std::ranges::count_if(written.parts, is_record) > 1;
    if (type.kind != Kind::Record || (fitting.size() == 1 && !is_named))
      return std::ranges::max_element(fitting, {}, [&](const auto& fit) { return rank_of(*fit.first, type); })->second;
    std::map<std::string, BodyWriter, std::less<>> by_name;
    for (auto& [branch, write] : fitting) by_name[branch->name] = std::move(write);
    return named_branch_writer(type, std::move(by_name));
  }

  BodyWriter named_branch_writer(const ValueType& type, std::map<std::string, BodyWriter, std::less<>> by_name) const {
    const ValuePart* name = match_fields({}, type, options_.name_field).name;
    if (name == nullptr && by_name.contains(options_.name)) return by_name.at(options_.name);
    if (name == nullptr)
      throw PermanentFailure("the record fits several branches of a union; choose one by .name, or for each record by .name_field");
    return [name, by_name = std::move(by_name)](std::string& out, const void* record) {
      const auto branch = by_name.find(name_in(*name, record));
      if (branch == by_name.end())
        throw PermanentFailure("the union has no branch " + quoted_excerpt(name_in(*name, record)) + " that fits");
      branch->second(out, record);
    };
  }

  /// Empty unless the type is a choice among the branches.
  BodyWriter plan_choice(const AvroType& written, const ValueType& type) const {
    std::vector<std::pair<const ValuePart*, BodyWriter>> branches;
    FieldMatch rest = match_fields({}, type, options_.name_field);
    for (std::size_t i = 0; i < written.parts.size(); ++i) {
      const AvroType& branch = schema_[written.parts[i]];
      const ValuePart* part = branch.kind == Written::Record ? choice_for(branch.name, branch.fields, type, options_.name_field)
                                                             : choice_for(branch.name, type, options_.name_field);
      if (std::erase(rest.unmatched, part) == 0) continue;
      branches.emplace_back(part, behind(encoded_long(i), in_field(part->name, [&] { return plan(branch, *part->type->element); })));
    }
    if (branches.empty()) return {};
    require_matched(rest, options_.extra_fields);
    return [branches = std::move(branches), null = null_of(written)](std::string& out, const void* record) {
      int present = 0;
      for (const auto& branch : branches) {
        const void* value = present_in(*branch.first, record);
        if (value != nullptr && ++present == 1) in_field(branch.first->name, [&] { branch.second(out, value); });
      }
      if (present == 0 && null) out += *null;
      else if (present != 1) throw PermanentFailure("a union takes one of the fields, and the record has " + std::to_string(present));
    };
  }

  BodyWriter plan_plain(const AvroType& written, const ValueType& type) const {
    const ValueSort sort = sort_in_schema(written);
    const bool is_number = written.kind == Written::Int || written.kind == Written::Long;
    if (written.time != nullptr ? !written.time->takes(type) : !converts_to(sort, type)) {
      throw PermanentFailure(std::string(name_of(type.kind)) + " cannot be written as Avro's " + std::string(name_of(written.kind)) +
                             (sort == ValueSort::Symbol && type.is_enum ? "; name the symbols of the C++ enum with WEIR_ENUM" : ""));
    }
    switch (written.kind) {
      case Written::Boolean: return [](std::string& out, const void* value) { out += load<char>(value); };
      case Written::Float: return [&type](std::string& out, const void* value) { append_avro_real(out, float_of(type, value)); };
      case Written::Double: return [&type](std::string& out, const void* value) { append_avro_real(out, real_of(type, value)); };
      case Written::String:
        return [&type, room = std::string()](std::string& out, const void* value) mutable {
          append_avro_bytes(out, text_of(type, value, room));
        };
      case Written::Enum:
        return [&type, symbols = written.symbols, room = std::string()](std::string& out, const void* value) mutable {
          append_avro_long(out, static_cast<std::int64_t>(symbol_index(text_of(type, value, room), symbols)));
        };
      case Written::Record:
        return [&type](std::string& out, const void* value) {
          const Scaled number = decimal_of(type, value);
          append_avro_long(out, number.scale);
          append_avro_bytes(out, to_big_endian(number.units));
        };
      default: return is_number ? number_writer(written, type) : binary_writer(written, type);
    }
  }

  BodyWriter binary_writer(const AvroType& written, const ValueType& type) const {
    constexpr std::int64_t kLargestDecimal = 256;  // bytes
    if (written.meaning == Meant::Decimal && (written.digits.precision < 1 || written.digits.scale < 0 || written.size > kLargestDecimal))
      throw PermanentFailure("the schema's " + to_text(written.digits) + " is not valid");
    const bool has_size = written.kind == Written::Bytes && &written != schema_.data();
    return [&type, written, has_size](std::string& out, const void* value) {
      std::string room;
      const std::string_view bytes = binary_of(written, type, value, room);
      if (written.kind == Written::Fixed && std::ssize(bytes) != written.size)
        throw PermanentFailure("Avro's fixed " + written.name + " has " + std::to_string(written.size) + " bytes, not " +
                               std::to_string(bytes.size()));
      if (has_size) append_avro_bytes(out, bytes);
      else out += bytes;
    };
  }

  const AvroSchema& schema_;
  const SchemaOptions& options_;
};

}  // namespace

BodyWriter avro_body_writer(const RegisteredSchema& registered, const ValueType& type, const SchemaOptions& options) {
  const AvroSchema schema = or_fail_permanently(parse_avro_schema(registered.text, registered.imports));
  return AvroPlanner(schema, options).whole(type);
}

void append_avro(std::string& out, const ValueType& type, const void* value) {
  avro_body_writer({avro_schema_text(type, "Record")}, type, {})(out, value);
}

}  // namespace weir
