// PostgreSQL's operators that compare, search and combine jsonb values. Their arguments are in normal form.
#include <weir/sql/postgres_json.hpp>
#include <weir/sql/postgres_routine.hpp>

namespace weir::sql::of_postgres {
namespace {

std::string sortable_count(std::size_t count) {
  std::string text;
  append_zero_padded(text, static_cast<std::int64_t>(count), 10);
  return text;
}

std::string sortable_number(std::string_view text) {
  const bool is_negative = text.starts_with('-');
  text.remove_prefix(is_negative ? 1 : 0);
  std::string key = sortable_count(std::min(text.find('.'), text.size())).append(text.substr(0, text.find_last_not_of("0.") + 1)) + ' ';
  for (char& c : key) c = is_negative ? static_cast<char>('~' - c) : c;
  return (is_negative ? '-' : '0') + key;
}

/// Returns a text that sorts like the value: null, strings, numbers, Booleans, arrays and objects, the last two first by their size.
std::string sortable_json(const JsonValue& value) {
  if (value.kind == JsonKind::Null) return "1";
  if (value.kind == JsonKind::String) return '2' + std::string(value.text) + '\0';
  if (value.is_scalar()) return value.kind == JsonKind::Boolean ? '4' + std::string(value.text) : '3' + sortable_number(value.text);
  const JsonValues parts = json_parts(value);
  std::string key = (value.kind == JsonKind::Array ? '5' : '6') + sortable_count(parts.size());
  for (const JsonValue* part : parts) key.append(value.kind == JsonKind::Array ? "" : part->name).append(1, '\0') += sortable_json(*part);
  return key;
}

Datum jsonb_key(const Arguments& in) { return datum(sortable_jsonb(in.text(0))); }

bool json_contains(const JsonValue& whole, const JsonValue& wanted) {
  if (whole.is_scalar() && wanted.is_scalar()) return sortable_json(whole) == sortable_json(wanted);
  const JsonValues present = json_parts(whole);
  return whole.kind == wanted.kind && std::ranges::all_of(json_parts(wanted), [&](const JsonValue* part) {
           return std::ranges::any_of(present, [&](const JsonValue* other) {
             return (whole.kind == JsonKind::Array || other->name == part->name) && json_contains(*other, *part);
           });
         });
}

/// At the top level, an array also contains its scalar elements.
Datum jsonb_contains(const Arguments& in) {
  std::array<JsonDocument, 2> documents;
  const JsonValue& whole = parse_postgres_json(documents[0], in.text(0));
  const JsonValue& wanted = parse_postgres_json(documents[1], in.text(1));
  if (whole.kind != JsonKind::Array || !wanted.is_scalar()) return datum(json_contains(whole, wanted));
  return datum(std::ranges::any_of(json_parts(whole), [&](const JsonValue* part) { return json_contains(*part, wanted); }));
}

/// The key of a member or the value of a string element, and otherwise NULL.
Datum key_within(const JsonValue& parent, const JsonValue& part) {
  return parent.kind == JsonKind::Object ? datum(part.name) : part.kind == JsonKind::String ? datum(part.text) : Datum();
}

Datum jsonb_keys(const Arguments& in) {
  JsonDocument document;
  const JsonValue& value = parse_postgres_json(document, in.text(0));
  const JsonValues parts = value.is_scalar() ? JsonValues{&value} : json_parts(value);
  return Datum::of_parts(mapped(parts, [&](const JsonValue* part) { return key_within(value, *part); }));
}

Datum jsonb_delete(const Arguments& in) {
  JsonDocument document;
  const JsonValue& value = parse_postgres_json(document, in.text(0));
  JsonValues parts = json_parts(value);
  if (value.is_scalar()) throw ValueError("cannot delete from a scalar");
  if (in.type(1).is_integer()) {
    if (value.kind == JsonKind::Object) throw ValueError("cannot delete from an object by position");
    const std::int64_t at = in.integer(1) + (in.integer(1) < 0 ? std::ssize(parts) : 0);
    if (at >= 0 && at < std::ssize(parts)) parts.erase(parts.begin() + at);
  } else {
    for (const Datum& key : in[1].parts())
      std::erase_if(parts, [&](const JsonValue* part) { return !key.is_null() && key_within(value, *part) == key; });
  }
  return datum(jsonb_text(value.kind, parts));
}

Datum jsonb_concat(const Arguments& in) {
  const JsonKind kind = in.text(0).starts_with('{') && in.text(1).starts_with('{') ? JsonKind::Object : JsonKind::Array;
  std::array<JsonDocument, 2> documents;
  JsonValues parts;
  for (const std::size_t i : {0U, 1U}) {
    const JsonValue& side = parse_postgres_json(documents.at(i), in.text(i));
    std::ranges::copy(side.kind == kind ? json_parts(side) : JsonValues{&side}, std::back_inserter(parts));
  }
  return datum(jsonb_text(kind, parts));
}

constexpr Routine kJsonbRoutines[] = {
    {"$jsonb_key", "jsonb", "text", &jsonb_key},
    {"operator@> jsonb_contains", "jsonb jsonb", "bool", &jsonb_contains},
    {"operator<@", "jsonb jsonb", "b @> a"},
    {"$keys", "jsonb", "_text", &jsonb_keys},
    {"operator? jsonb_exists", "jsonb text", "CASE WHEN b IS NOT NULL THEN a ?| ARRAY[b] END"},
    {"operator?| jsonb_exists_any", "jsonb _text", "$keys(a) && b"},
    {"operator?& jsonb_exists_all", "jsonb _text", "$keys(a) @> array_remove(b, NULL)"},
    {"operator-", "jsonb text", "CASE WHEN b IS NOT NULL THEN a - ARRAY[b] END"},
    {"operator-", "jsonb _text", "a", &jsonb_delete},
    {"operator-", "jsonb int4", "a", &jsonb_delete},
    {"jsonb_concat", "jsonb jsonb", "a", &jsonb_concat},
};

}  // namespace

/// An empty array at the top level sorts before all other values.
std::string sortable_jsonb(std::string_view jsonb) {
  JsonDocument document;
  return jsonb == "[]" ? "" : sortable_json(parse_postgres_json(document, jsonb));
}

std::span<const Routine> jsonb_routines() { return kJsonbRoutines; }

}  // namespace weir::sql::of_postgres
