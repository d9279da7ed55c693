#include <weir/tables/json_columns.hpp>

#include <algorithm>
#include <cmath>
#include <unordered_map>
#include <utility>

#include <weir/connectors/json_document.hpp>
#include <weir/connectors/put_texts.hpp>
#include <weir/tables/field_reader.hpp>

namespace weir::rows {
namespace {

bool has_decimal(const Fields& fields) {
  return std::ranges::any_of(fields, [](const Field& field) { return field.type.id == TypeId::Decimal || has_decimal(field.type.fields); });
}

/// What Flink's reader would know of: whole columns, and only the wanted ones.
Fields wanted_fields(const Fields& fields, const std::vector<FieldPath>& wanted) {
  Fields found;
  for (const FieldPath& path : wanted) found.push_back(fields[path.front()]);
  return found;
}

/// Reads a time in its common form, starting after its quote. Returns its end, or null.
[[gnu::always_inline]] inline const char* fast_time(FieldReader& reader, const char* at, std::size_t row) {
  switch (reader.fast_path()) {
    case FieldReader::FastPath::Millis: return reader.fast_millis(at, row);
    case FieldReader::FastPath::Nanos: return reader.fast_nanos(at, row);
    case FieldReader::FastPath::Date: return reader.fast_date(at, row);
    default: return nullptr;
  }
}

const char* fast_quoted_time(FieldReader& reader, const char* at, std::size_t row) {
  const char* const behind = fast_time(reader, at + 1, row);
  return behind != nullptr && *behind == '"' ? behind + 1 : nullptr;
}

const char* fast_quoted(FieldReader& reader, const char* at, const char* end, std::size_t row) {
  if (reader.fast_path() != FieldReader::FastPath::Text) return fast_quoted_time(reader, at, row);
  return usual_json::read_text(at, end, reader.column().entry<Text>(row));
}

}  // namespace

/// Where a value of the row goes. A ROW that the query does not read has a place too, so that shapes go through it.
struct JsonColumns::Place {
  Place(std::string its_path, const DataType& type, ReadColumn* its_column, const JsonRules& rules)
      : path(std::move(its_path)), id(type.id), column(its_column) {
    if (column != nullptr && !type.is_nested()) reader.emplace(*column, FieldReader::Dialect::Json, rules.times, rules.values);
    if (column == nullptr && id != TypeId::Row) return;
    parts.reserve(type.fields.size());
    for (std::size_t i = 0; i < type.fields.size(); ++i) {
      const Field& field = type.fields[i];
      const std::string inner = id != TypeId::Row ? path : path.empty() ? field.name : path + "." + field.name;
      parts.emplace_back(inner, field.type, column != nullptr ? column->part(i) : nullptr, rules).name = field.name;
      if (parts.back().column != nullptr) ++wanted;
    }
    for (Place& part : parts) by_name.emplace(part.name, &part);
  }

  /// Members mostly come in the order of the fields.
  Place* part_named(std::string_view member, const Place* before) {
    const std::size_t next = before == nullptr ? 0 : static_cast<std::size_t>(before - parts.data()) + 1;
    if (next < parts.size() && parts[next].name == member) return &parts[next];
    const auto found = by_name.find(member);
    return found == by_name.end() ? nullptr : found->second;
  }

  JsonInterest interest_in(std::span<const std::string_view> members) const {
    if (column == nullptr) return JsonInterest::None;
    if (members.empty()) return id == TypeId::Row ? JsonInterest::Some : JsonInterest::All;
    const auto found = by_name.find(members.front());
    return found == by_name.end() ? JsonInterest::None : found->second->interest_in(members.subspan(1));
  }

  std::string path;  // for messages
  std::string name;
  TypeId id;
  ReadColumn* column;                 // null if nothing here is wanted
  std::optional<FieldReader> reader;  // of a wanted value that holds no others
  std::vector<Place> parts;           // of a ROW; or the element of a list
  std::unordered_map<std::string_view, Place*> by_name;
  std::size_t wanted = 0;     // parts
  std::uint64_t objects = 0;  // that were read here
  std::uint64_t seen_in = 0;  // the last of the whole's objects that had this part
};

class JsonColumns::Reading : public JsonScan {
 public:
  struct Fault {
    const char* at;
    std::string message;
  };

  Reading(JsonColumns& owner, std::string_view text) : JsonScan(text, owner.fast_rows_.room()), owner_(owner) {}

  /// Reads the value of a step, with which the text begins. Returns its end, or null to give up.
  const char* step(const JsonStep& step, std::size_t row) {
    auto* const place = static_cast<Place*>(step.place);
    if (step.what == JsonStep::What::Object) {
      place->column->mark(row);
      return at_;
    }
    row_ = row;
    const bool is_read = step.what == JsonStep::What::Skipped ? skip_value() : value(*place, row);
    return is_read && (!fault_ || owner_.has_warned_) ? at_ : nullptr;
  }

  /// Reads an object member by member. With `found`, notes where its values stand.
  bool look(std::size_t row, std::vector<JsonShapes::Found>* found) {
    found_ = found;
    row_ = row;
    return peek() == '{' && object(*owner_.root_, row);
  }

  /// Skips an array, and returns the number of its elements up to any syntax error. Returns 0 for any other value.
  std::size_t array_size() {
    std::size_t size = 0;
    const auto count = [&] {
      ++size;
      return skip_value();
    };
    skip_whitespace();
    if (peek() == '[') elements('[', ']', count);
    return size;
  }

  /// The first value that did not fit its type.
  const std::optional<Fault>& first_fault() const { return fault_; }
  /// Whether another row of this shape may be read by following it.
  bool is_fast() const { return is_fast_ && at_ == end_; }
  /// Skips the whitespace that follows the row's value. Flink ignores whatever else follows.
  bool ends() {
    skip_whitespace();
    return at_ == end_ || owner_.rules_.values == FieldValues::AsFlink;
  }

 private:
  bool value(Place& place, std::size_t row) {
    if (take("null")) return true;
    if (place.reader) return plain(place, row);
    if (peek() != (place.id == TypeId::Array ? '[' : '{')) return misplaced(place);
    place.column->mark(row);
    if (place.id == TypeId::Row) return object(place, row);
    Place& element = place.parts.front();
    if (place.id == TypeId::Array) return elements('[', ']', [&] { return value(element, place.column->add_element(row)); });
    return elements('{', '}', [&] {
      std::string_view key;
      if (!member_name(key)) return false;
      const std::size_t entry = place.column->add_element(row);
      element.column->mark(entry);
      element.parts[0].column->put(entry, Text(key));
      return value(element.parts[1], entry);
    });
  }

  bool plain(Place& place, std::size_t row) {
    FieldReader& reader = *place.reader;
    const char* const begin = at_;
    const char* const behind =
        peek() == '"' ? fast_quoted(reader, at_, end_, row) : reader.fast_unquoted<PortableMasks>(reader.fast_path(), at_, row);
    if (behind != nullptr && behind <= end_) {
      reader.column().mark(row);
      at_ = behind;
      return true;
    }
    const char first = peek();
    const bool is_text = reader.fast_path() == FieldReader::FastPath::Text;
    std::string rewritten;
    if (first == '{' || first == '[') {
      if (!is_text) return misplaced(place);
      return copy_value(rewritten, owner_.fractions_) && reader.read(rewritten, row);
    }
    JsonToken token;
    if (!read_scalar(token)) return false;
    std::string_view found = token.text;
    if (first != '"' && first <= '9' && rewrite_number(found, place, rewritten)) found = rewritten;
    const bool is_bare_bytes = place.id == TypeId::Bytes && first != '"';
    const bool is_padded_decimal = place.id == TypeId::Decimal && owner_.rules_.as_tree && trimmed(found) != found;
    return (!is_bare_bytes && !is_padded_decimal && reader.read(found, row)) || refuse(begin, place, reader.complaint(found));
  }

  /// An INT or a BIGINT takes a number with a fraction, and cuts that off, unless values are exact.
  bool rewrite_number(std::string_view number, const Place& place, std::string& out) const {
    if ((place.id == TypeId::Int || place.id == TypeId::BigInt) && is_json_fraction(number)) {
      const double whole = std::trunc(double_from(number).value_or(0));
      const bool fits = owner_.rules_.values == FieldValues::AsFlink || double_from(number) == whole;
      if (fits && std::abs(whole) < 0x1p63) out = std::to_string(static_cast<std::int64_t>(whole));
    } else if (owner_.rules_.as_tree && (number == "-0" || place.reader->fast_path() == FieldReader::FastPath::Text)) {
      append_tree_number(out, number, owner_.fractions_);
    }
    return !out.empty();
  }

  /// Reads the members of an object. Of a member that comes again the last counts, unless all wanted ones have come before it.
  bool object(Place& place, std::size_t row) {
    const char* const begin = at_;
    const std::uint64_t number = ++place.objects;
    std::size_t count = 0;
    Place* before = nullptr;
    const bool is_read = elements('{', '}', [&] {
      std::string_view name;
      if (!member_name(name)) return false;
      Place* part = place.part_named(name, before);
      if (part == nullptr) return member(nullptr, row);
      before = part;
      const bool is_repeated = std::exchange(part->seen_in, number) == number;
      if (is_repeated) is_fast_ = false;
      if (part->column == nullptr) return member(part, row);
      if (count++ >= place.wanted) return member(nullptr, row);
      if (is_repeated) part->column->clear(row);
      return member(part, row);
    });
    if (!is_read || !owner_.rules_.needs_all_fields || count >= place.wanted) return is_read;
    const auto missing =
        std::ranges::find_if(place.parts, [&](const Place& part) { return part.column != nullptr && part.seen_in != number; });
    return refuse(begin, *missing, "the field is missing, and 'fail-on-missing-field' is set");
  }

  /// Reads a member's value, and notes what no row of the same shape has between its values.
  bool member(Place* place, std::size_t row) {
    const bool is_wanted = place != nullptr && place->column != nullptr;
    if (found_ == nullptr) return is_wanted ? value(*place, row) : skip_value();
    if (place != nullptr && place->id == TypeId::Row) {
      if (take("null")) return true;
      if (peek() == '{' && is_wanted) {
        found_->push_back({at_ + 1, at_ + 1, JsonStep::What::Object, 0, nullptr, place});
        place->column->mark(row);
      }
      if (peek() == '{') return object(*place, row);
      is_fast_ = false;
    }
    const char* const begin = at_;
    auto* const found = std::exchange(found_, nullptr);
    const bool is_read = member(place, row);
    found_ = found;
    const auto what = !is_wanted ? JsonStep::What::Skipped : place->reader ? JsonStep::What::Simple : JsonStep::What::Value;
    found_->push_back({begin, at_, what, 0, nullptr, is_wanted ? place : nullptr});
    return is_read;
  }

  bool misplaced(const Place& place) {
    const char* const begin = at_;
    return skip_value() &&
           refuse(begin, place, quoted_excerpt({begin, at_}) + " is not a valid " + to_text(place.column->type().or_null()));
  }

  /// Whether reading goes on.
  bool refuse(const char* at, const Place& place, const std::string& complaint) {
    if (!fault_) fault_ = {at, place.path + ": " + complaint};
    if (!std::string_view(at, at_).starts_with("\"\"")) owner_.bad_fields_.add(row_, place.path);  // an empty text loses nothing as NULL
    return owner_.rules_.ignores_errors;
  }

  JsonColumns& owner_;
  std::vector<JsonShapes::Found>* found_ = nullptr;  // where values are noted, unless they are in a list
  std::optional<Fault> fault_;
  std::size_t row_ = 0;  // of the table; elements of arrays and maps have their own numbers
  bool is_fast_ = true;
};

/// The rows of fast_json_rows.hpp, and their values.
class JsonColumns::Target {
 public:
  explicit Target(JsonColumns& owner) : owner_(&owner) {}

  template <class Read>
  std::size_t add(std::size_t most, Read read) {
    ReadColumns& columns = owner_->columns_;
    first_ = columns.begin_rows(most);
    const std::size_t kept = read(*this, most);
    columns.keep_rows(most);
    if (kept < most) {
      columns.drop_rows(first_ + kept);
      owner_->bad_fields_.keep_rows(first_ + kept);
    }
    return kept;
  }

  template <class Masks>
  RowSet read(const JsonStep& step, RowSet rows, JsonLockstep<Masks> lockstep, char* room) const {
    Place& place = *static_cast<Place*>(step.place);
    RowSet nulls = 0;
    if (step.what == JsonStep::What::Object) {
      rows = lockstep.matching(rows);
    } else {
      nulls = lockstep.skip_nulls(rows);
      rows = step.what == JsonStep::What::Simple ? read_fast(*place.reader, rows & ~nulls, lockstep, room) : 0;
    }
    for_rows(rows, [column = place.column, first = first_](std::size_t row) { column->mark(first + row); });
    return nulls | rows;
  }

  const char* any(const JsonStep& step, std::size_t row, std::string_view rest) const {
    return Reading(*owner_, rest).step(step, first_ + row);
  }

  JsonLook look(std::size_t row, std::string_view text, std::vector<JsonShapes::Found>& found) const {
    owner_->columns_.root().clear(first_ + row);
    Reading reading(*owner_, text);
    reading.skip_whitespace();
    if (!reading.look(first_ + row, &found) || !reading.ends() || (reading.first_fault() && !owner_->has_warned_)) return JsonLook::Refused;
    return reading.is_fast() ? JsonLook::Usual : JsonLook::Read;
  }

 private:
  template <class Masks>
  RowSet read_fast(FieldReader& reader, RowSet rows, JsonLockstep<Masks> lockstep, char* room) const {
    using enum FieldReader::FastPath;
    const auto unquoted = [&]<FieldReader::FastPath Form>() {
      return lockstep.read_values(
          rows, [&reader, first = first_](const char* at, std::size_t row) { return reader.fast_unquoted<Masks>(Form, at, first + row); });
    };
    switch (reader.fast_path()) {
      case Text: {
        RowTexts texts;
        rows = lockstep.read_texts(rows, texts, room);
        put_texts<Masks>(rows, texts, {reinterpret_cast<std::byte*>(&reader.column().entry<weir::Text>(first_)), sizeof(weir::Text)});
        return rows;
      }
      case Int: return unquoted.template operator()<Int>();
      case BigInt: return unquoted.template operator()<BigInt>();
      case Double: return unquoted.template operator()<Double>();
      case Decimal: return unquoted.template operator()<Decimal>();
      case Boolean: return unquoted.template operator()<Boolean>();
      case None: return 0;
      default:
        return lockstep.read_values(rows, [&reader, first = first_](const char* at, std::size_t row) {
          return *at == '"' ? fast_quoted_time(reader, at, first + row) : nullptr;
        });
    }
  }

  JsonColumns* owner_;
  std::size_t first_ = 0;
};

JsonColumns::JsonColumns(std::string place, const Fields& fields, const std::vector<FieldPath>& wanted, JsonRules rules)
    : place_(std::move(place)),
      rules_(std::move(rules)),
      fractions_(has_decimal(wanted_fields(fields, wanted)) ? JsonScan::Fractions::Decimals : JsonScan::Fractions::Doubles),
      columns_(fields, wanted),
      root_(std::make_unique<Place>("", columns_.root().type(), &columns_.root(), rules_)),
      fast_rows_([this](auto members) { return root_->interest_in(members); }) {}

JsonColumns::~JsonColumns() = default;

std::optional<FormatError> JsonColumns::read(const Row& row) {
  if (row.cut) return row_too_long(place_, row);
  if (row.text.empty()) return std::nullopt;
  const std::string_view text = fast_rows_.padded(row);
  Target target(*this);
  return fast_rows_.read(text, target) ? std::nullopt : read_with_care(row, text);
}

ParsedRows JsonColumns::read_lines(std::string_view text, std::size_t most) {
  Target target(*this);
  return fast_rows_.read_lines(text, most, target);
}

Vectors JsonColumns::take(std::size_t envelope_levels) {
  bad_fields_.publish(columns_.size(), envelope_levels);
  return columns_.take();
}

std::optional<FormatError> JsonColumns::read_with_care(const Row& row, std::string_view text) {
  const std::size_t limit = rules_.max_array_values;
  if (text.size() * root_->wanted > limit && Reading(*this, text).array_size() * root_->wanted > limit) {
    return format_error(
        place_, row, 0,
        "the array is too large to decode at once; split it, or raise the format's 'decode.max-array-values', which limits its "
        "rows times the table's columns to " +
            std::to_string(limit));
  }
  const std::size_t before = columns_.size();
  Reading reading(*this, text);
  const auto object = [&] {
    if (!reading.look(columns_.begin_row(), nullptr)) return false;
    columns_.keep_row();
    return true;
  };
  reading.skip_whitespace();
  const bool is_read = (reading.peek() == '[' ? reading.elements('[', ']', object) : object()) && reading.ends();
  reading.skip_whitespace();
  const auto error_at = [&](const char* at, const std::string& message) {
    return format_error(place_, row, static_cast<std::size_t>(at - text.data()), message);
  };
  const auto& fault = reading.first_fault();
  bad_fields_.keep_rows(columns_.size());
  if (is_read) {
    if (fault && !std::exchange(has_warned_, true)) {
      warning_ = error_at(fault->at, fault->message).as_warning(FormatWarning::kNullField);
      warning_.reason += "; such fields are read as NULL";
    }
    return std::nullopt;
  }
  // As in Flink, the objects of an array that came before its fault stay where errors are ignored.
  columns_.drop_rows(rules_.ignores_errors ? columns_.size() : before);
  if (fault && !rules_.ignores_errors) return error_at(fault->at, fault->message);
  const auto malformed = JsonDocument().parse(text);
  if (!malformed) return error_at(reading.at(), "a row must be a JSON object, nested " + std::to_string(kFlinkJsonDepth) + " deep at most");
  const std::string advice = malformed->at >= text.size() ? "; each line must hold one whole object" : "";
  return format_error(place_, row, malformed->at, malformed->reason + advice);
}

}  // namespace weir::rows
