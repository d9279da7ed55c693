#include <weir/connectors/json_reading.hpp>

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

#include <nlohmann/json.hpp>

#include <weir/base/text.hpp>
#include <weir/connectors/field_names.hpp>
#include <weir/connectors/strict_json.hpp>
#include <weir/connectors/value_texts.hpp>
#include <weir/encoding/ascii.hpp>

namespace weir {
namespace {

constexpr double kExact = 0x1p53;  // below it no two integers are the same double

std::string_view expectation(Kind kind) {
  switch (kind) {
    case Kind::Bool: return "true or false";
    case Kind::Text: return "a string";
    case Kind::Date: return "a date";
    case Kind::TimeOfDay: return "a time of day";
    case Kind::Time:
    case Kind::Timestamp: return "a time like \"2001-01-01T00:47:00Z\" or milliseconds since 1970";
    case Kind::Duration: return "a duration like \"10s\" or \"5min\", or milliseconds";
    case Kind::List:
    case Kind::Tuple: return "an array";
    case Kind::Map:
    case Kind::Record: return "an object";
    default: return "a number";
  }
}

/// Names and values come from outside and end up in a line for people.
std::string short_line(std::string text) {
  constexpr std::size_t kLongest = 60;  // bytes
  std::ranges::replace_if(text, [](char c) { return static_cast<unsigned char>(c) < ' ' || c == '\x7f'; }, '?');
  return text.size() <= kLongest ? text : text.substr(0, kLongest) + "...";
}

std::string strictly_wanted(Kind kind) {
  if (!is_integer(kind)) return kind == Kind::List ? "a list" : std::string(expectation(kind));
  const std::uint64_t most = ~std::uint64_t{0} >> (64 - 8 * width_of(kind));
  if (kind >= Kind::UInt8) return "a whole number from 0 to " + std::to_string(most);
  return "a whole number from -" + std::to_string(most / 2 + 1) + " to " + std::to_string(most / 2);
}

/// Applies the strict rules for members and null, and has JsonReading read the values. The first mistake ends the reading.
struct StrictReading {
  const JsonDocument& document;
  UnknownMembers unknown;
  TimeNumbers times{TimeUnit::Milliseconds};
  std::string error = {};

  bool read(std::uint32_t at, const ValueType& type, void* value, const std::string& path) {
    const JsonKind found = document.node(at).kind;
    if (type.kind == Kind::Optional) return type.add(value, [&](void* inner) { return read(at, *type.element, inner, path); });
    if (type.kind == Kind::List && found == JsonKind::Array) return read_elements(at, type, value, path);
    if ((type.kind == Kind::Record || type.kind == Kind::Map) && found == JsonKind::Object) return read_members(at, type, value, path);
    const bool rounds = found == JsonKind::Real && type.kind != Kind::Float32 && type.kind != Kind::Float64;
    const bool has_own_kind = is_integer(type.kind) || is_real(type.kind) || type.kind == Kind::Bool || type.kind == Kind::Text;
    const bool converts = has_own_kind && type.symbols.empty() && (found == JsonKind::Text) != (type.kind == Kind::Text);
    if (!rounds && !converts && JsonReading(document, times).read(at, type, value)) return true;
    return refuse(path, "expected " + strictly_wanted(type.kind) + ", found " + short_line(shown(at)));
  }

  bool read_elements(std::uint32_t at, const ValueType& type, void* list, const std::string& path) {
    type.clear(list);
    for (std::uint32_t element = at + 1, index = 0; element < document.node(at).next; element = document.node(element).next, ++index) {
      const std::string place = path + '[' + std::to_string(index) + ']';
      const bool is_gap = type.element->is_nullable() && document.node(element).kind == JsonKind::Null;
      if (!type.add(list, [&](void* item) { return is_gap || read(element, *type.element, item, place); })) return false;
    }
    return true;
  }

  bool read_members(std::uint32_t at, const ValueType& type, void* value, const std::string& path) {
    for (std::uint32_t key = at + 1; key < document.node(at).next; key = document.node(key + 1).next) {
      const std::string_view name = document.text(key);
      const std::string place = (path.empty() ? "" : path + '.') + std::string(name);
      const auto read_entry = [&](void* entry) {
        const std::vector<ValuePart>& pair = type.element->parts;
        pair[0].type->set_text(pair[0].of(entry), name);
        return read(key + 1, *pair[1].type, pair[1].of(entry), place);
      };
      if (type.kind == Kind::Map) {
        if (!type.add(value, read_entry)) return false;
      } else if (const auto part = std::ranges::find(type.parts, name, &ValuePart::name); part != type.parts.end()) {
        if (!read(key + 1, *part->type, part->of(value), place)) return false;
      } else if (unknown == UnknownMembers::Refuse) {
        return refuse(place, "there is no such field");
      }
    }
    return true;
  }

  std::string shown(std::uint32_t at) const {
    const JsonKind kind = document.node(at).kind;
    if (kind == JsonKind::Array || kind == JsonKind::Object) return kind == JsonKind::Array ? "a list" : "an object";
    if (kind == JsonKind::Text) return nlohmann::json(document.text(at)).dump(-1, ' ', true);
    return std::string(document.source(at));
  }

  bool refuse(const std::string& path, const std::string& why) {
    error = (path.empty() ? "the document" : short_line(path)) + ": " + why;
    return false;
  }
};

}  // namespace

const ValuePart* other_alternative(const ValueType& variant, const ValueType& wanted, const void* value) {
  const ValuePart* other = nullptr;
  for (const ValuePart& part : variant.parts) {
    if (part.type != &wanted) part.type->each(value, [&](const void*) { other = &part; });
  }
  return other;
}

Result<void> read_strict_json(std::string_view text, const ValueType& type, void* value, UnknownMembers unknown) {
  JsonDocument document;
  if (document.parse(text)) return Error{"this is not JSON"};
  StrictReading reading{document, unknown};
  return reading.read(0, type, value, "") ? Result<void>() : Error{reading.error};
}

bool JsonReading::read(std::uint32_t at, const ValueType& type, void* value) {
  const auto integer = [&](auto number) {
    if (!read_integer(at, type.kind, number)) return false;
    store(value, number);
    return true;
  };
  const bool is_quoted_number = node(at).kind == JsonKind::Text && (is_integer(type.kind) || is_real(type.kind));
  if (is_spelled(type) || is_quoted_number) return read_by_text(at, type, value);
  switch (type.kind) {
    case Kind::Record: return read_record(at, type, value);
    case Kind::List: return read_list(at, type, value);
    case Kind::Map: return read_map(at, type, value);
    case Kind::Tuple: return read_tuple(at, type, value);
    case Kind::Optional:
      if (!type.is_required) type.clear(value);
      return (!type.is_required && is_absent(at, *type.element)) ||
             type.add(value, [&](void* inner) { return read(at, *type.element, inner); });
    case Kind::Text: return read_text(at, type, value);
    case Kind::Bool: return read_bool(at, *static_cast<bool*>(value));
    case Kind::Time: return read_time(at, *static_cast<EventTime*>(value));
    case Kind::Duration: return read_duration(at, *static_cast<Duration*>(value));
    case Kind::Float64: return read_real(at, type.kind, std::numeric_limits<double>::max(), *static_cast<double*>(value));
    case Kind::Float32: {
      double wide = 0;
      if (!read_real(at, type.kind, std::numeric_limits<float>::max(), wide)) return false;
      *static_cast<float*>(value) = static_cast<float>(wide);
      return true;
    }
    default: return is_integer(type.kind) && visit_integer(type.kind, integer);
  }
}

/// Tables that became JSON have NaN or an empty text where a value is missing.
bool JsonReading::is_absent(std::uint32_t at, const ValueType& wanted) const {
  const JsonNode& value = node(at);
  if (value.kind == JsonKind::Real) return std::isnan(value.real) && !is_real(wanted.kind);
  if (value.kind != JsonKind::Text) return value.kind == JsonKind::Null;
  return document_.text(at).empty() && wanted.kind != Kind::Text && wanted.element == nullptr && wanted.parts.empty();
}

bool JsonReading::read_text(std::uint32_t at, const ValueType& type, void* text) {
  const JsonKind found = node(at).kind;
  if (type.is_json) type.set_text(text, compact_json(document_.source(at)));
  else if (found == JsonKind::Text) type.set_text(text, document_.text(at));
  else if (found == JsonKind::Array || found == JsonKind::Object || is_absent(at, type)) return refuse(at, Fault::Kind, Kind::Text);
  else type.set_text(text, document_.source(at));
  return true;
}

bool JsonReading::read_bool(std::uint32_t at, bool& value) {
  const JsonKind found = node(at).kind;
  const std::string word = found == JsonKind::Text ? as_usual(document_.text(at), Kind::Bool) : "";
  value = found == JsonKind::Boolean ? node(at).boolean : word == "true";
  return found == JsonKind::Boolean || value || word == "false" || refuse(at, Fault::Kind, Kind::Bool);
}

bool JsonReading::read_by_text(std::uint32_t at, const ValueType& type, void* value) {
  const JsonKind found = node(at).kind;
  if (found == JsonKind::Array || found == JsonKind::Object || found == JsonKind::Null) return refuse(at, Fault::Kind, type.kind);
  const std::string_view text = found == JsonKind::Text ? document_.text(at) : document_.source(at);
  if (!is_spelled(type)) {
    const NumberFault fault = read_number_text(text, type.kind, value);
    return fault == NumberFault::None || refuse(at, fault == NumberFault::OutOfRange ? Fault::OutOfRange : Fault::Kind, type.kind);
  }
  auto misreading = read_spelled(text, type, value, times_);
  if (!misreading) return true;
  complaint_ = std::move(misreading->complaint);
  advice_ = std::move(misreading->advice);
  return refuse(at, times_.doubt() ? Fault::OtherUnit : Fault::Misread, type.kind);
}

bool JsonReading::read_record(std::uint32_t at, const ValueType& type, void* record) {
  const JsonNode& object = node(at);
  if (object.kind != JsonKind::Object) return refuse(at, Fault::Kind, Kind::Record);
  const std::vector<ValuePart>& parts = type.parts;
  std::vector<bool> seen(parts.size());
  std::size_t next = 0;  // members mostly come in the order of the fields
  for (std::uint32_t key = at + 1; key < object.next; key = node(key + 1).next) {
    const auto has_name = [name = document_.text(key)](const ValuePart& part) { return part.name == name; };
    const auto guess = parts.begin() + static_cast<std::ptrdiff_t>(next);
    auto part = std::find_if(guess, parts.end(), has_name);
    if (part == parts.end()) {
      part = std::find_if(parts.begin(), guess, has_name);
      if (part == guess) continue;
    }
    if (!read_field(key + 1, type, *part, record)) return false;
    next = static_cast<std::size_t>(part - parts.begin()) + 1;
    seen[next - 1] = true;
  }
  return std::ranges::find(seen, false) == seen.end() || read_other_members(at, type, record, seen);
}

bool JsonReading::read_field(std::uint32_t at, const ValueType& type, const ValuePart& field, void* record) {
  const ValuePart* const other = type.is_variant() ? other_alternative(type, *field.type, record) : nullptr;
  if (other != nullptr && !is_absent(at, *field.type->element)) {
    complaint_ = "is not allowed";
    advice_ = "; a variant holds one alternative at most, and '" + std::string(other->name) + "' has a value";
    refuse(at, Fault::Misread, field.type->element->kind);
    return within(field.name);
  }
  const std::size_t outer_size = outer_.size();
  (outer_ += field.name) += '.';
  const bool is_read = read(at, *field.type, field.of(record));
  outer_.resize(outer_size);
  return is_read || within(field.name);
}

bool JsonReading::read_other_members(std::uint32_t at, const ValueType& type, void* record, const std::vector<bool>& seen) {
  for (std::size_t i = 0; i < type.parts.size(); ++i) {
    if (seen[i]) continue;
    const ValuePart& field = type.parts[i];
    bool is_found = false;
    std::string advice;
    for (std::uint32_t key = at + 1; key < node(at).next; key = node(key + 1).next) {
      const std::string_view name = document_.text(key);
      if (is_near_miss(name, field, type.parts)) advice = name_advice(type, field, name, outer_);
      if (likeness(name, field.name) != Likeness::Alike || field_for(name, type.parts) != i) continue;
      if (!read_field(key + 1, type, field, record)) return false;
      is_found = true;
    }
    if (is_found) continue;
    if (!field.type->is_nullable()) {
      advice_ = std::move(advice);
      refuse(at, Fault::Missing, field.type->kind);
      return within(field.name);
    }
    if (!advice.empty())
      near_misses_.push_back("no member for field '" + outer_ + std::string(field.name) + "', so it stays empty" + advice);
  }
  return true;
}

bool JsonReading::read_list(std::uint32_t at, const ValueType& type, void* list) {
  const JsonNode& array = node(at);
  if (array.kind != JsonKind::Array) return refuse(at, Fault::Kind, Kind::List);
  type.clear(list);
  std::size_t index = 0;
  for (std::uint32_t element = at + 1; element < array.next; element = node(element).next, ++index) {
    if (!type.add(list, [&](void* item) { return read(element, *type.element, item); })) return within(index);
  }
  return true;
}

bool JsonReading::read_map(std::uint32_t at, const ValueType& type, void* map) {
  const ValuePart& key = type.element->parts[0];
  const ValuePart& mapped = type.element->parts[1];
  if (key.type->kind != Kind::Text) return read_list(at, type, map);  // of pairs
  if (node(at).kind != JsonKind::Object) return refuse(at, Fault::Kind, Kind::Map);
  type.clear(map);
  for (std::uint32_t name = at + 1; name < node(at).next; name = node(name + 1).next) {
    const bool added = type.add(map, [&](void* pair) {
      key.type->set_text(key.of(pair), document_.text(name));
      return read(name + 1, *mapped.type, mapped.of(pair));
    });
    if (!added) return within("[" + quoted_excerpt(document_.text(name)) + "]");
  }
  return true;
}

bool JsonReading::read_tuple(std::uint32_t at, const ValueType& type, void* tuple) {
  const JsonNode& array = node(at);
  if (array.kind != JsonKind::Array) return refuse(at, Fault::Kind, Kind::Tuple);
  std::size_t size = 0;
  for (std::uint32_t element = at + 1; element < array.next; element = node(element).next) ++size;
  if (size != type.parts.size()) return refuse(at, Fault::Size, Kind::Tuple);
  std::uint32_t element = at + 1;
  for (std::size_t i = 0; i < size; ++i, element = node(element).next) {
    if (!read(element, *type.parts[i].type, type.parts[i].of(tuple))) return within(i);
  }
  return true;
}

bool JsonReading::read_time(std::uint32_t at, EventTime& time) {
  std::int64_t number = 0;
  std::optional<EventTime> read;
  if (node(at).kind == JsonKind::Text) read = times_.read(document_.text(at));
  else if (node(at).kind == JsonKind::Real) read = times_.read(node(at).real);
  else if (read_integer(at, Kind::Time, number)) read = times_.read(number);
  else return false;
  if (!read) return refuse(at, times_.doubt() ? Fault::OtherUnit : Fault::Kind, Kind::Time);
  time = *read;
  return true;
}

bool JsonReading::read_duration(std::uint32_t at, Duration& duration) {
  if (node(at).kind == JsonKind::Text) {
    const auto read = weir::read_duration(document_.text(at));
    if (!read) return refuse(at, Fault::Kind, Kind::Duration);
    duration = *read;
    return true;
  }
  std::int64_t ms = 0;
  if (!read_integer(at, Kind::Duration, ms)) return false;
  duration = Duration(ms);
  return true;
}

bool JsonReading::read_real(std::uint32_t at, Kind kind, double most, double& number) {
  const JsonNode& value = node(at);
  if (value.kind == JsonKind::Real) number = value.real;
  else if (value.kind == JsonKind::Integer) number = static_cast<double>(value.integer);
  else if (value.kind == JsonKind::UnsignedInteger) number = static_cast<double>(value.unsigned_integer);
  else return refuse(at, Fault::Kind, kind);
  const bool is_word = !std::isfinite(number) && !ascii::is_digit(document_.source(at).back());  // NaN or Infinity
  return std::abs(number) <= most || is_word || refuse(at, Fault::OutOfRange, kind);
}

template <class Number>
bool JsonReading::read_integer(std::uint32_t at, Kind kind, Number& number) {
  const JsonNode& value = node(at);
  const auto take = [&](auto wide) {
    if (!std::in_range<Number>(wide)) return refuse(at, Fault::OutOfRange, kind);
    number = static_cast<Number>(wide);
    return true;
  };
  if (value.kind == JsonKind::Integer) return take(value.integer);
  if (value.kind == JsonKind::UnsignedInteger) return take(value.unsigned_integer);
  if (value.kind != JsonKind::Real || std::trunc(value.real) != value.real) return refuse(at, Fault::Kind, kind);
  if (std::abs(value.real) < kExact) return take(static_cast<std::int64_t>(value.real));
  const Result<Int128> digits = parse_decimal(document_.source(at), {20, 0}, Rounding::Refuse);  // the double has lost some
  if (digits && *digits == static_cast<std::int64_t>(*digits)) return take(static_cast<std::int64_t>(*digits));
  if (digits && *digits == static_cast<std::uint64_t>(*digits)) return take(static_cast<std::uint64_t>(*digits));
  return refuse(at, Fault::Kind, kind);
}

bool JsonReading::refuse(std::uint32_t at, Fault fault, Kind expected) {
  at_ = at;
  fault_ = fault;
  expected_ = expected;
  return false;
}

bool JsonReading::within(std::string_view member) {
  path_.insert(0, path_.empty() || path_.front() == '[' ? "" : ".").insert(0, member);
  return false;
}

bool JsonReading::within(std::size_t index) { return within(std::string_view("[" + std::to_string(index) + "]")); }

FormatError JsonReading::error(std::string_view file, const Row& row) const {
  const std::size_t at = JsonDocument::position_of(row.text, at_);
  const std::string kind = " (" + std::string(name_of(expected_)) + ")";
  const std::string target = path_.empty() ? "the line" + kind : "field '" + path_ + "'" + kind;
  const bool null = fault_ == Fault::Kind && node(at_).kind == JsonKind::Null;
  const bool real = expected_ == Kind::Float32 || expected_ == Kind::Float64;
  std::string advice = advice_;
  if (fault_ == Fault::OtherUnit) return format_error(file, row, at, complaint(row.text.substr(at)) + target + times_.advice());
  if (fault_ == Fault::Missing && advice.empty()) advice = "; declare it std::optional to allow that";
  if (null) advice = "; declare it std::optional to allow null";
  const bool holds_others = node(at_).kind == JsonKind::Array || node(at_).kind == JsonKind::Object;
  if (fault_ == Fault::Kind && expected_ == Kind::Text && holds_others) advice = "; declare it JsonText to accept any JSON";
  if (fault_ == Fault::Kind && expected_ == Kind::Time && !holds_others && !null)
    advice = time_advice(node(at_).kind == JsonKind::Text ? document_.text(at_) : document_.source(at_));
  std::string_view file_advice;
  if (at_ == 0 && expected_ == Kind::Record && node(0).kind == JsonKind::Array)
    advice = file_advice = "; each line must hold one record, not an array of records";
  if (null && real) advice = "; NaN and infinity are written as null: declare it std::optional to read that";
  FormatError error = format_error(file, row, at, complaint(row.text.substr(at)) + target + advice);
  error.file_advice = file_advice;
  return error;
}

/// What is wrong, up to the name of the field. `source` begins at the value.
std::string JsonReading::complaint(std::string_view source) const {
  switch (fault_) {
    case Fault::Missing: return "no member for ";
    case Fault::OutOfRange: return found(source) + " is out of range for ";
    case Fault::Size: return "an array of the wrong size for ";
    case Fault::OtherUnit: return found(source) + " is read as milliseconds since 1970 for ";
    case Fault::Misread: return found(source) + " " + complaint_ + " for ";
    case Fault::Kind: break;
  }
  const JsonNode& value = node(at_);
  if (value.kind == JsonKind::Text && is_integer(expected_)) {
    double number = 0;
    if (read_number_text(document_.text(at_), Kind::Float64, &number) == NumberFault::None)
      return found(source) + " is not an integer for ";
  }
  if (value.kind == JsonKind::Real && is_integer(expected_)) {
    constexpr double int64_end = 9.3e18;  // integers beyond 64 bits were read as reals
    return found(source) + (std::abs(value.real) > int64_end ? " is out of range for " : " is not an integer for ");
  }
  return found(source) + " is not " + std::string(expectation(expected_)) + " for ";
}

std::string JsonReading::found(std::string_view source) const {
  switch (node(at_).kind) {
    case JsonKind::Text: return quoted_excerpt(document_.text(at_));
    case JsonKind::Array: return "an array";
    case JsonKind::Object: return "an object";
    default: return std::string(source.substr(0, std::min(source.find_first_of(" \t\r\n,:]}"), kExcerptBytes)));
  }
}

}  // namespace weir
