#include <weir/connectors/direct_json.hpp>

#include <algorithm>

#include <weir/connectors/fast_json_rows.hpp>
#include <weir/connectors/field_names.hpp>
#include <weir/connectors/json_document.hpp>
#include <weir/connectors/json_reading.hpp>
#include <weir/connectors/json_values.hpp>
#include <weir/connectors/put_texts.hpp>

namespace weir {

/// Where a value of the row goes, and what is known of the rows before.
struct DirectJson::Place {
  /// What stood before a member's value, from the end of the one before: `,"name":`, or `{ "name": `. Without a place, no field has
  /// this name.
  struct Member {
    ShortText text;
    Place* place;
    char before;  // '{' of the first member, ',' of others: what stands there counts only behind the right one
  };

  enum class Form : std::uint8_t { Simple, Spelled, Json, Record, List, Map, Tuple };

  /// Which values Following reads by itself.
  enum class Usual : std::uint8_t { None, Text, String, Int32, Int64, Time, Double, Bool };

  Usual usual() const {
    if (form != Form::Simple || (optional != nullptr && optional->elements.extend == nullptr)) return Usual::None;
    switch (type->kind) {
      case Kind::Text: return type->is_string ? Usual::String : Usual::Text;
      case Kind::Int32: return Usual::Int32;
      case Kind::Int64: return Usual::Int64;
      case Kind::Time: return Usual::Time;
      case Kind::Float64: return Usual::Double;
      case Kind::Bool: return Usual::Bool;
      default: return Usual::None;
    }
  }

  static Form form_of(const ValueType& type) {
    switch (type.kind) {
      case Kind::Record: return Form::Record;
      case Kind::List: return Form::List;
      case Kind::Map: return Form::Map;
      case Kind::Tuple: return Form::Tuple;
      default: return type.is_json ? Form::Json : is_spelled(type) ? Form::Spelled : Form::Simple;
    }
  }

  bool is_required() const { return optional == nullptr || optional->is_required; }

  Place(const ValuePart& part) : name(part.name), offset(part.offset), type(part.type) {
    if (type->kind == Kind::Optional) {
      optional = type;
      type = type->element;
    }
    form = form_of(*type);
    for (const ValuePart& inner : type->parts) parts.emplace_back(inner);
    for (Place& inner : parts) inner.variant = type->is_variant() ? type : nullptr;
    if (type->element != nullptr) parts.emplace_back(ValuePart{{}, 0, type->element});
    required = static_cast<std::size_t>(std::count_if(parts.begin(), parts.end(), [](const Place& p) { return p.is_required(); }));
  }

  /// A member whose name only resembles a field's is kept: it may belong to it, or get a warning.
  JsonInterest interest_in(std::span<const std::string_view> path) const {
    if (form != Form::Record) return JsonInterest::All;
    if (path.empty()) return JsonInterest::Some;
    if (const auto index = field_for(path.front(), type->parts)) return parts[*index].interest_in(path.subspan(1));
    const auto resembles = [&](const Place& field) { return likeness(path.front(), field.name) != Likeness::None; };
    return std::ranges::any_of(parts, resembles) ? JsonInterest::All : JsonInterest::None;
  }

  std::string_view name;
  std::size_t offset;
  const ValueType* type;  // within the optional, if it is one
  const ValueType* optional = nullptr;
  const ValueType* variant = nullptr;  // of which that optional is an alternative
  Form form = Form::Simple;
  bool had_near_miss = false;   // of its name
  std::vector<Place> parts;     // of a record or tuple; or the one element of a list or map
  std::size_t required = 0;     // parts that are not optional
  std::vector<Member> members;  // in the order in which they mostly come, but for long ones
  std::uint64_t objects = 0;    // that were read here
  std::uint64_t seen_in = 0;    // the last of the whole's objects that had this part
};

class DirectJson::Reading : private JsonValues {
 public:
  Reading(std::string_view row, char* room, TimeNumbers& times, void* record)
      : JsonValues(row, room, times), record_(static_cast<std::byte*>(record)) {}

  /// Reads the row member by member, and notes where its values stand.
  bool look(Place& whole, std::vector<JsonShapes::Found>& found) {
    found_ = &found;
    skip_whitespace();
    if (!note(whole, record_)) return false;
    skip_whitespace();
    return at_ == end_;
  }

  /// Reads the value of a step, with which the text begins. Returns its end, or null to give up.
  const char* step(const JsonStep& step) {
    void* const value = record_ + step.offset;
    auto* const place = static_cast<Place*>(step.place);
    switch (step.what) {
      case JsonStep::What::Simple: return simple(*step.type, value) ? at_ : nullptr;
      case JsonStep::What::Value: return part(*place, value) ? at_ : nullptr;
      case JsonStep::What::Object: return put(*place, value, [](void*) { return true; }) ? at_ : nullptr;
      default: return skip() ? at_ : nullptr;
    }
  }

 private:
  static constexpr int kDepth = 64;            // of what no field asks for
  static constexpr std::size_t kForeign = 64;  // members without a field that are remembered

  [[gnu::always_inline]] bool part(Place& place, void* value) {
    return place.optional == nullptr ? plain(place, value) : maybe(place, value);
  }
  [[gnu::noinline]] bool maybe(Place& place, void* value) {
    if (peek() == 'n') {
      if (place.is_required()) return false;
      place.optional->clear(value);
      return take("null");
    }
    return put(place, value, [&](void* inner) { return plain(place, inner); });
  }

  /// Gives an optional its value, unless that would be a variant's second.
  template <class Fill>
  static bool put(const Place& place, void* value, Fill fill) {
    if (place.variant != nullptr && other_alternative(*place.variant, *place.optional, value) != nullptr) return false;
    return place.optional->add(value, fill);
  }

  [[gnu::always_inline]] bool plain(Place& place, void* value) {
    const char* const begin = at_;
    if (place.form == Place::Form::Simple) return simple(*place.type, value) || converted(*place.type, value, begin);
    switch (place.form) {
      case Place::Form::Record: return record(place, value);
      case Place::Form::List: return list(place, value);
      case Place::Form::Map: return map(place, value);
      case Place::Form::Tuple: return tuple(place, value);
      case Place::Form::Json: return any_json(place, value);
      default: return spelled(*place.type, value);
    }
  }
  [[gnu::noinline]] bool any_json(const Place& place, void* value) {
    const char* const begin = at_;
    if ((place.optional != nullptr && peek() == 'N') || !skip()) return false;
    place.type->set_text(value, compact_json({begin, at_}));
    return true;
  }

  /// Reads a part of a record, and notes what no row of the same shape has between its values.
  bool note(Place& place, void* value) {
    const bool is_record = place.type->kind == Kind::Record && (place.optional == nullptr || !place.optional->is_converted);
    if (is_record && place.optional == nullptr) return record(place, value);
    if (is_record && peek() == '{') {
      found_->push_back({at_ + 1, at_ + 1, JsonStep::What::Object, offset_of(value), nullptr, &place});
      return put(place, value, [&](void* inner) { return record(place, inner); });
    }
    if (is_record && present_in(*place.optional, value) == nullptr) return maybe(place, value);  // it stays absent: null is like a bracket
    const char* const begin = at_;
    auto* const found = std::exchange(found_, nullptr);
    const bool read = part(place, value);
    found_ = found;
    const bool is_simple =
        read && place.optional == nullptr && place.form == Place::Form::Simple && !is_converted(place.type->kind, *begin);
    const auto what = is_simple ? JsonStep::What::Simple : JsonStep::What::Value;
    const Place::Usual usual = is_simple || place.optional != nullptr ? place.usual() : Place::Usual::None;
    found_->push_back({begin, at_, what, offset_of(value), place.type, &place, static_cast<std::uint8_t>(usual)});
    return read;
  }
  static bool is_converted(Kind kind, char first) { return first == '"' ? is_integer(kind) || is_real(kind) : kind == Kind::Text; }
  std::uint32_t offset_of(void* value) const { return static_cast<std::uint32_t>(static_cast<std::byte*>(value) - record_); }

  [[gnu::noinline]] bool record(Place& place, void* record) {
    const std::uint64_t object = ++place.objects;
    std::size_t missing = place.required;
    std::size_t next = 0;
    for (char before = '{';; before = ',') {
      Place* part = nullptr;
      if (next < place.members.size() && place.members[next].before == before && place.members[next].text.begins(at_, end_)) {
        at_ += place.members[next].text.size();
        part = place.members[next++].place;
        skip_whitespace();
      } else {
        if (ends(before)) return missing == 0;
        if (!find_member(place, before, part, next)) return false;
      }
      if (part == nullptr) {
        const char* const begin = at_;
        if (!skip()) return false;
        if (found_ != nullptr) found_->push_back({begin, at_, JsonStep::What::Skipped, 0, nullptr, nullptr});
        continue;
      }
      if (std::exchange(part->seen_in, object) == object) return false;  // of a repeated one the last counts: not here
      void* const field = static_cast<std::byte*>(record) + part->offset;
      if (part->is_required()) --missing;
      if (!(found_ != nullptr ? note(*part, field) : this->part(*part, field))) return false;
    }
  }

  /// Whether the object has no other member; then goes behind it.
  bool ends(char before) {
    const char* const begin = at_;
    if (before == ',' || take('{')) {
      skip_whitespace();
      if (take('}')) return true;
    }
    at_ = begin;
    return false;
  }

  /// The member that stands here, by its name: it was left out of the rows before, or they had it elsewhere.
  [[gnu::noinline]] bool find_member(Place& place, char before, Place*& part, std::size_t& next) {
    const char* const begin = at_;
    std::string_view name;
    skip_whitespace();
    if (!take(before)) return false;
    skip_whitespace();
    if (!member_name(name)) return false;
    const auto found = std::find_if(place.parts.begin(), place.parts.end(), [&](const Place& part) { return part.name == name; });
    part = found == place.parts.end() ? nullptr : &*found;
    if (part == nullptr && !find_alike(place, name, part)) return false;
    if (static_cast<std::size_t>(at_ - begin) > ShortText::kSize) return true;
    const ShortText text({begin, at_});
    auto& members = place.members;
    auto member = std::find_if(members.begin(), members.end(), [&](const Place::Member& member) { return member.text == text; });
    if (member == members.end()) {
      if (members.size() >= 2 * place.parts.size() + kForeign) {
        members.clear();  // what was learned is of little use
        next = 0;
      }
      member = members.insert(members.begin() + static_cast<std::ptrdiff_t>(next), {text, part, before});
    }
    next = static_cast<std::size_t>(member - members.begin()) + 1;
    return true;
  }
  /// Gives up the first time that a name only comes near that of an optional field, so that the general reader can warn of it.
  static bool find_alike(Place& place, std::string_view name, Place*& part) {
    const auto near = std::ranges::find_if(place.parts, [&](const Place& field) { return likeness(name, field.name) != Likeness::None; });
    if (near == place.parts.end()) return true;
    if (const auto index = field_for(name, place.type->parts)) part = &place.parts[*index];
    return part != nullptr || near->optional == nullptr || std::exchange(near->had_near_miss, true);
  }

  bool list(Place& place, void* list) {
    place.type->clear(list);
    return elements('[', ']', [&] { return place.type->add(list, [&](void* element) { return part(place.parts.front(), element); }); });
  }

  bool map(Place& place, void* map) {
    Place& entries = place.parts.front();
    const bool is_object = entries.parts.front().type->kind == Kind::Text && entries.parts.front().optional == nullptr;
    place.type->clear(map);
    return elements(is_object ? '{' : '[', is_object ? '}' : ']', [&] {
      return place.type->add(map, [&](void* entry) { return is_object ? map_member(entries, entry) : tuple(entries, entry); });
    });
  }
  bool map_member(Place& entries, void* entry) {
    std::string_view key;
    if (!member_name(key)) return false;
    entries.parts[0].type->set_text(static_cast<std::byte*>(entry) + entries.parts[0].offset, key);
    return part(entries.parts[1], static_cast<std::byte*>(entry) + entries.parts[1].offset);
  }

  bool tuple(Place& place, void* tuple) {
    auto next = place.parts.begin();
    const bool is_read = elements('[', ']', [&] {
      if (next == place.parts.end()) return false;
      const bool read = part(*next, static_cast<std::byte*>(tuple) + next->offset);
      ++next;
      return read;
    });
    return is_read && next == place.parts.end();
  }

  /// What no field asks for is checked all the same: a row that is no JSON is refused.
  bool skip() { return usual_json::skip_value(*this, kDepth); }

  std::vector<JsonShapes::Found>* found_ = nullptr;  // where a record's values are noted, unless they are in a list
  std::byte* const record_;                          // the whole
};

/// The values of fast_json_rows.hpp, for records that lie side by side.
class DirectJson::Following {
 public:
  Following(DirectJson& owner, ValuesByRow records, TimeNumbers& times) : owner_(&owner), records_(records), times_(&times) {}

  template <class Masks>
  RowSet read(const JsonStep& step, RowSet rows, JsonLockstep<Masks> lockstep, char* room) const {
    const auto usual = static_cast<Place::Usual>(step.usual);
    ValuesByRow values{records_.first + step.offset, records_.stride};
    RowSet nulls = 0;
    if (step.what != JsonStep::What::Simple) {
      const auto* const place = static_cast<const Place*>(step.place);
      const ValueType* const optional = place->optional;
      if (optional == nullptr || optional->elements.extend == nullptr) return 0;
      if (place->variant != nullptr && step.what == JsonStep::What::Value) return 0;  // the shape does not say which are null
      rows = lockstep.matching(rows);
      if (step.what == JsonStep::What::Value) nulls = lockstep.skip_nulls(rows);
      for_rows(nulls, [&](std::size_t row) { optional->clear(values[row]); });
      for_rows(rows & ~nulls, [&, optionals = values](std::size_t row) {
        values.first = static_cast<std::byte*>(optional->elements.extend(optionals[row], 1)) - row * values.stride;
      });
      if (step.what == JsonStep::What::Object) return rows;
    }
    return nulls | read_usual(usual, rows & ~nulls, lockstep, values, room);
  }

  const char* any(const JsonStep& step, std::size_t row, std::string_view rest) const { return reading(row, rest).step(step); }

  /// What was read of the row before is read again, so the record needs no clearing.
  JsonLook look(std::size_t row, std::string_view text, std::vector<JsonShapes::Found>& found) const {
    return reading(row, text).look(*owner_->root_, found) ? JsonLook::Usual : JsonLook::Refused;
  }

 private:
  Reading reading(std::size_t row, std::string_view text) const { return {text, owner_->rows_->room(), *times_, records_[row]}; }

  template <class Masks>
  RowSet read_usual(Place::Usual usual, RowSet rows, JsonLockstep<Masks> lockstep, ValuesByRow values, char* room) const {
    const auto each = [&](RowSet some, auto read) {
      return lockstep.read_values(some, [=](const char* at, std::size_t row) { return read(at, values[row]); });
    };
    // A loop without calls keeps its constants in registers.
    const auto mostly = [&](auto read, auto read_others) {
      const RowSet most = each(rows, read);
      return most | each(rows & ~most, read_others);
    };
    const auto integers = [&]<class Integer>(Integer) {
      return mostly([](const char* at, void* value) { return usual_json::read_count<Integer, Masks>(at, value); },
                    [](const char* at, void* value) { return usual_json::read_integer<Integer, Masks>(at, value); });
    };
    switch (usual) {
      case Place::Usual::Text:
      case Place::Usual::String: {
        RowTexts texts;
        rows = lockstep.read_texts(rows, texts, room);
        if (usual == Place::Usual::Text) put_texts<Masks>(rows, texts, values);
        else put_strings(rows, texts, values);
        return rows;
      }
      case Place::Usual::Int64: return integers(std::int64_t{});
      case Place::Usual::Int32: return integers(std::int32_t{});
      case Place::Usual::Double:
        return mostly([](const char* at, void* value) { return usual_json::read_short_real<Masks>(at, *static_cast<double*>(value)); },
                      [](const char* at, void* value) { return usual_json::read_long_real(at, *static_cast<double*>(value)); });
      case Place::Usual::Bool: return each(rows, [](const char* at, void* value) { return usual_json::read_boolean(at, value); });
      case Place::Usual::Time:
        return mostly(
            [times = times_](const char* at, void* value) {
              const char* const behind = usual_json::read_count<std::int64_t, Masks>(at, value);
              return behind != nullptr && times->is_milliseconds(load<std::int64_t>(value)) ? behind : nullptr;
            },
            [](const char* at, void* value) { return *at == '"' ? read_dated_time(at + 1, value) : nullptr; });
      case Place::Usual::None: break;
    }
    return 0;
  }

  /// From behind its quote. Other forms may give a warning, or change how later times are read.
  [[gnu::noinline]] static const char* read_dated_time(const char* at, void* value) {
    const std::string_view text(at, PortableMasks::lowest(usual_json::window_stops(at)));
    const std::optional<EventTime> time = at[text.size()] == '"' && text.size() > 4 && at[4] == '-' ? read_event_time(text) : std::nullopt;
    if (time) store(value, *time);
    return time ? at + text.size() + 1 : nullptr;
  }

  DirectJson* owner_;
  ValuesByRow records_;
  TimeNumbers* times_;
};

/// The rows of fast_json_rows.hpp.
class DirectJson::Target {
 public:
  Target(DirectJson& owner, const ValueType& type, void* records, TimeNumbers& times)
      : owner_(owner), type_(type), records_(records), times_(times) {}

  template <class Read>
  std::size_t add(std::size_t most, Read read) {
    const auto read_from = [&](void* first, std::size_t count) {
      return read(Following(owner_, {static_cast<std::byte*>(first), type_.elements.stride}, times_), count);
    };
    if (most == 1 || type_.elements.shorten == nullptr)
      return type_.add(records_, [&](void* record) { return read_from(record, 1) == 1; }) ? 1 : 0;
    const std::size_t kept = read_from(type_.elements.extend(records_, most), most);
    type_.elements.shorten(records_, most - kept);
    return kept;
  }

 private:
  DirectJson& owner_;
  const ValueType& type_;
  void* records_;
  TimeNumbers& times_;
};

DirectJson::DirectJson(const ValueType& type, InstructionSet set)
    : root_(std::make_unique<Place>(ValuePart{{}, 0, &type})),
      rows_(std::make_unique<FastJsonRows>([root = root_.get()](auto path) { return root->interest_in(path); }, set)) {}
DirectJson::~DirectJson() = default;
DirectJson::DirectJson(DirectJson&&) noexcept = default;
DirectJson& DirectJson::operator=(DirectJson&&) noexcept = default;

bool DirectJson::read(const Row& row, const ValueType& type, void* records, TimeNumbers& times) {
  Target target(*this, type, records, times);
  return rows_->read(rows_->padded(row), target);
}

ParsedRows DirectJson::read_lines(std::string_view text, std::size_t most, const ValueType& type, void* records, TimeNumbers& times) {
  Target target(*this, type, records, times);
  return rows_->read_lines(text, most, target);
}

}  // namespace weir
