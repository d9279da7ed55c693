#include <weir/tables/changelog_decoder.hpp>

#include <algorithm>
#include <unordered_map>
#include <utility>

#include <weir/rows/regex.hpp>
#include <weir/tables/envelope_decoder.hpp>
#include <weir/tables/json_columns.hpp>
#include <weir/tables/row_faults.hpp>

namespace weir::rows {
namespace {

DataType object_of_strings() { return DataType::map(DataType::of(TypeId::VarChar), DataType::of(TypeId::VarChar)); }

DataType member_type_of(const EnvelopeMetadata& metadata) {
  if (!metadata.entry.empty()) return object_of_strings();
  return metadata.key.type.is_timestamp() ? DataType::of(TypeId::BigInt) : metadata.key.type;
}

/// The values of a metadata column, from those of its member.
VectorPtr metadata_values(const VectorPtr& members, const EnvelopeMetadata& metadata) {
  constexpr std::int64_t kMsPerSecond = 1000;
  if (metadata.entry.empty() && metadata.form != EnvelopeMetadata::Form::Seconds) return members;
  Vector found(metadata.key.type);
  for (std::size_t row = 0; row < members->size(); ++row) {
    if (metadata.entry.empty()) {
      std::int64_t ms = 0;
      if (members->is_null(row) || __builtin_mul_overflow(members->values<std::int64_t>()[row], kMsPerSecond, &ms)) found.push_null();
      else found.push(ms);
      continue;
    }
    const Vector& values = members->child().child(1);
    std::uint32_t entry = members->begin_of(row);
    while (entry < members->end_of(row) && members->child().child(0).values<Text>()[entry] != metadata.entry) ++entry;
    const bool is_there = entry < members->end_of(row) && !values.is_null(entry);
    const auto ms = is_there && metadata.key.type.is_timestamp() ? integer_from(values.values<Text>()[entry]) : std::nullopt;
    if (ms) found.push(*ms);
    else if (is_there && metadata.key.type.is_text()) found.append(values, entry, 1);
    else found.push_null();
  }
  return share(std::move(found));
}

/// Parses one member of a message on its own, apart from the pass that reads the rows.
class MemberReader {
 public:
  MemberReader(std::string_view member, const DataType& type) : json_({}, {{std::string(member), type}}, {{0}}, {}) {}

  /// The value is row 0 of the result, until the next call. Returns null if it is absent, null or malformed.
  ReadColumn* read(const Row& message) {
    json_.columns().drop_rows(0);
    const bool is_read = !json_.read(message) && json_.columns().size() > 0;
    ReadColumn* const value = json_.columns().root().part(0);
    return is_read && value->has(0) ? value : nullptr;
  }

 private:
  JsonColumns json_;
};

class ChangelogDecoder final : public RowDecoder, public EnvelopeDecoder {
 public:
  ChangelogDecoder(std::string place, FormatReading reading, ChangelogReading changelog)
      : reading_(std::move(reading)),
        changelog_(std::move(changelog)),
        envelope_(*changelog_.envelope),
        json_(std::move(place), message_fields(), wanted_paths(), changelog_.rules),
        members_(changelog_.is_in_payload ? *json_.columns().root().part(0) : json_.columns().root()) {
    for (const EnvelopeFilter& filter : changelog_.filters) {
      filters_.push_back({filter.member, Regex("\\A(?:" + filter.pattern + ")\\z"),
                          std::make_unique<MemberReader>(filter.member, DataType::of(TypeId::VarChar))});
    }
    if (!envelope_.has_partial_old_rows) return;
    old_names_.emplace(envelope_.old_member, as_member(object_of_strings()));
    for (std::size_t i = 0; i < reading_.fields.size(); ++i) field_numbers_[reading_.fields[i].name] = i;
  }

  std::optional<FormatError> decode(const Row& row) override {
    const std::size_t first = json_.columns().size();
    auto error = read_json_row(json_.place(), row, [&](const Row& json) { return read_message(json); });
    if (error) json_.columns().drop_rows(first);
    return error;
  }
  /// Stops before an invalid envelope. The lines after it are then parsed again, so the steps start small, and no bad field may have been
  /// counted in them.
  ParsedRows decode_lines(std::string_view text, std::size_t most) override {
    constexpr std::size_t kFirstStepLines = 16;
    ParsedRows done;
    for (bool goes_on = parses_lines() && !old_names_ && !changelog_.rules.ignores_errors; goes_on && done.rows < most;) {
      const std::size_t first = json_.columns().size();
      const std::size_t wanted = std::min(most - done.rows, std::max(done.rows, kFirstStepLines));
      const ParsedRows parsed = json_.read_lines(text.substr(done.bytes), wanted);
      std::size_t valid = 0;
      while (valid < parsed.rows && !add_changes(first + valid, Row(), true)) ++valid;
      if (valid == parsed.rows) {
        done.bytes += parsed.bytes;
      } else {
        json_.columns().drop_rows(first + valid);
        for (std::size_t line = 0; line < valid; ++line) done.bytes = text.find('\n', done.bytes) + 1;
      }
      done.lines = done.rows += valid;
      goes_on = valid == wanted;
    }
    return done;
  }
  /// Filters must run before the rows are parsed, and lists have no fast path.
  bool parses_lines() const override { return filters_.empty() && !envelope_.has_row_arrays; }
  std::size_t parse_lines(std::string_view text, std::size_t most) override {
    first_parsed_ = json_.columns().size();
    return json_.read_lines(text, most).rows;
  }
  std::optional<FormatError> decode_parsed(std::size_t line, const Row& row) override {
    return read_json_row(json_.place(), row, [&](const Row& json) { return add_changes(first_parsed_ + line, json, true); });
  }

  std::size_t size() const override { return changes_.size(); }
  FormatWarning pop_warning() override { return json_.next_warning(); }

  DecodedRows take() override {
    const Vectors read = json_.take(changelog_.is_in_payload ? 2 : 1);
    DecodedRows rows{.size = changes_.size()};
    RowNumbers messages;
    for (const Change& change : changes_) {
      messages.push_back(change.message);
      rows.signs.push_back(change.sign);
    }
    for (std::size_t i = 0; i < reading_.columns.size(); ++i) {
      const EnvelopeMetadata* const metadata = metadata_at(reading_.columns[i]);
      rows.columns.push_back(metadata != nullptr ? gather(*metadata_values(read[2 * i], *metadata), messages)
                                                 : gather_sides(reading_.columns[i].front(), read[2 * i], *read[2 * i + 1]));
    }
    changes_.clear();
    changed_.clear();
    return rows;
  }

 private:
  /// The first fields of the envelope. One for each member with metadata follows.
  enum Member : std::uint8_t { OldRows, NewRows, Operation };

  struct Change {
    std::uint32_t message = 0;
    Sign sign = 1;
    std::uint32_t new_row = kNoRow;
    std::uint32_t old_row = kNoRow;  // set for a retraction that reads the old row
    std::size_t changed = 0;         // of a partial old row: where its flags begin in `changed_`
  };
  struct RowRange {
    std::uint32_t first = 0;
    std::optional<std::size_t> count = {};
  };
  struct Filter {
    std::string member;
    Regex pattern;
    std::unique_ptr<MemberReader> reader;
  };

  const EnvelopeMetadata* metadata_at(const FieldPath& path) const {
    return path.front() < reading_.fields.size() ? nullptr : &changelog_.metadata[path.front() - reading_.fields.size()];
  }
  DataType as_member(const DataType& row) const { return envelope_.has_row_arrays ? DataType::array(row) : row; }
  bool is_at_top(const EnvelopeMetadata& metadata) const {
    return !changelog_.is_in_payload || metadata.form == EnvelopeMetadata::Form::BesidePayload;
  }

  bool reads_member(std::string_view member) const {
    return std::ranges::any_of(reading_.columns, [&](const FieldPath& path) {
      const EnvelopeMetadata* const metadata = metadata_at(path);
      return metadata != nullptr && metadata->member == member;
    });
  }

  Fields message_fields() const {
    const DataType rows = as_member(DataType::row(reading_.fields));
    Fields top{{std::string(envelope_.old_member), rows},
               {std::string(envelope_.new_member), rows},
               {std::string(envelope_.operation_member), DataType::of(TypeId::VarChar)}};
    // The parser follows the shape of a ROW faster than it skips an unknown object.
    if (&envelope_ == &debezium_envelope() && !reads_member("source")) top.push_back({"source", DataType::row({})});
    if (changelog_.is_in_payload) top = {{"payload", DataType::row(std::move(top))}};
    for (const EnvelopeMetadata& metadata : changelog_.metadata) {
      Fields& fields = is_at_top(metadata) ? top : top.front().type.fields;
      if (std::ranges::count(fields, metadata.member, &Field::name) == 0) fields.push_back({metadata.member, member_type_of(metadata)});
    }
    return top;
  }

  FieldPath path_to(const EnvelopeMetadata& metadata) const {
    const Fields top = message_fields();
    const Fields& fields = is_at_top(metadata) ? top : top.front().type.fields;
    const auto member = static_cast<std::uint32_t>(std::ranges::find(fields, metadata.member, &Field::name) - fields.begin());
    return is_at_top(metadata) ? FieldPath{member} : FieldPath{0, member};
  }
  FieldPath path_to(Member member, FieldPath within = {}) const {
    if (member != Operation && envelope_.has_row_arrays) within.insert(within.begin(), 0);
    within.insert(within.begin(), member);
    if (changelog_.is_in_payload) within.insert(within.begin(), 0);
    return within;
  }

  /// Two paths for each wanted column, into the new and the old rows; then those that only decode() needs.
  std::vector<FieldPath> wanted_paths() const {
    std::vector<FieldPath> paths;
    const auto want = [&](const FieldPath& column) {
      const EnvelopeMetadata* const metadata = column.empty() ? nullptr : metadata_at(column);
      for (const Member side : {NewRows, OldRows}) paths.push_back(metadata != nullptr ? path_to(*metadata) : path_to(side, column));
    };
    std::ranges::for_each(reading_.columns, want);
    const ColumnList key = reading_.upsert_key.value_or(ColumnList());
    for (const std::uint32_t column : key) want({column});
    // Whether a message has a row is known only if some part of the row is read.
    if (key.empty() && std::ranges::all_of(reading_.columns, [&](const FieldPath& path) { return metadata_at(path); }))
      want(reading_.fields.empty() ? FieldPath() : FieldPath{0});
    paths.push_back(path_to(Operation));
    return paths;
  }

  std::optional<FormatError> read_message(const Row& row) {
    // The filters come first, since the rows of other tables need not fit the columns.
    const Result<bool> is_included = passes_filters(row);
    if (is_included && !*is_included) return std::nullopt;
    const std::size_t message = json_.columns().size();
    if (auto error = json_.read(row)) return error;
    if (json_.columns().size() == message) return std::nullopt;
    if (json_.columns().size() > message + 1) return format_error(json_.place(), row, 0, "an array holds several messages");
    return add_changes(message, row, is_included);
  }

  /// Interprets the envelope that is row `message` of the columns.
  std::optional<FormatError> add_changes(std::size_t message, const Row& row, const Result<bool>& is_included) {
    const auto refuse = [&](const std::string& complaint) { return format_error(json_.place(), row, 0, complaint); };
    ReadColumn& operations = *members_.part(Operation);
    const auto operation = operations.has(message) ? std::optional(operations.entry<Text>(message).view()) : std::nullopt;
    const RowRange new_rows = rows_in(NewRows, message);
    const RowRange old_rows = rows_in(OldRows, message);
    const Result<ChangeAction> action = envelope_.action_of({operation, new_rows.count, old_rows.count});
    if (!action) return refuse(action.error().message + (operation ? "" : payload_advice()));
    if (*action == ChangeAction::Skip) return std::nullopt;
    if (!is_included) return refuse(is_included.error().message);

    Change change{.message = static_cast<std::uint32_t>(message), .sign = *action == ChangeAction::Delete ? Sign{-1} : Sign{1}};
    if (*action == ChangeAction::Delete && !envelope_.has_partial_old_rows) {
      change.old_row = old_rows.first;
      changes_.push_back(change);
      return std::nullopt;
    }
    const std::size_t changed = changed_.size();
    if (*action == ChangeAction::Update && old_names_) note_changed_fields(row, *new_rows.count);
    for (std::uint32_t i = 0; i < *new_rows.count; ++i) {
      change.new_row = new_rows.first + i;
      const Change retraction{change.message, -1, change.new_row, old_rows.first + i, changed + i * reading_.fields.size()};
      const bool retracts = *action == ChangeAction::Update && !keeps_upsert_key(retraction);
      if (retracts) changes_.push_back(retraction);
      changes_.push_back(change);
      if (reading_.upsert_key && (retracts || *action == ChangeAction::Insert)) changes_.back().sign = kInsertion;
    }
    return std::nullopt;
  }

  const char* payload_advice() const {
    if (changelog_.is_in_payload) return " within \"payload\"";
    return &envelope_ == &debezium_envelope() ? "; if it is within \"payload\", set 'schema-include' of the format" : "";
  }

  /// An error if the message lacks a member that a filter needs.
  Result<bool> passes_filters(const Row& row) {
    for (Filter& filter : filters_) {
      ReadColumn* const value = filter.reader->read(row);
      if (value == nullptr) return Error{"the message has no \"" + filter.member + "\", which '" + filter.member + ".include' needs"};
      if (!filter.pattern.find(value->entry<Text>(0).view())) return false;
    }
    return true;
  }

  ReadColumn& rows_of(Member side) const { return envelope_.has_row_arrays ? *members_.part(side)->part() : *members_.part(side); }

  /// Where the rows of a message are in rows_of(side). With arrays of rows it must be the newest message.
  RowRange rows_in(Member side, std::size_t message) const {
    const ReadColumn& member = *members_.part(side);
    if (!member.has(message)) return {};
    if (!envelope_.has_row_arrays) return {static_cast<std::uint32_t>(message), 1};
    const auto first = static_cast<std::uint32_t>(member.elements() - member.length(message));
    for (std::size_t row = first; row < member.elements(); ++row) {
      if (!member.part()->has(row)) return {};
    }
    return {first, member.length(message)};
  }

  /// Adds a flag for each field of the first `count` old rows. The columns cannot tell a field that was NULL from one that is left out
  /// because it has not changed, so the names are read in a second pass.
  void note_changed_fields(const Row& row, std::size_t count) {
    const std::size_t first = changed_.size();
    changed_.resize(first + count * reading_.fields.size());
    const ReadColumn* const member = old_names_->read(row);
    if (member == nullptr) return;
    const ReadColumn& objects = envelope_.has_row_arrays ? *member->part() : *member;
    count = std::min<std::size_t>(count, envelope_.has_row_arrays ? member->length(0) : 1);
    for (std::size_t i = 0, entry = 0; i < count; ++i) {
      for (const std::size_t end = entry + objects.length(i); entry < end; ++entry) {
        const auto field = field_numbers_.find(objects.part()->part(0)->entry<Text>(entry).view());
        if (field != field_numbers_.end()) changed_[first + i * reading_.fields.size() + field->second] = true;
      }
    }
  }

  bool reads_old_row(const Change& change, std::uint32_t field) const {
    return change.old_row != kNoRow && (!envelope_.has_partial_old_rows || changed_[change.changed + field]);
  }

  /// Whether the new row of an update replaces the old one without this retraction.
  bool keeps_upsert_key(const Change& retraction) const {
    return reading_.upsert_key && std::ranges::all_of(*reading_.upsert_key, [&](std::uint32_t field) {
             return !reads_old_row(retraction, field) ||
                    rows_of(OldRows).part(field)->equals(retraction.old_row, *rows_of(NewRows).part(field), retraction.new_row);
           });
  }

  /// One value for each change, from the new or the old rows.
  VectorPtr gather_sides(std::uint32_t field, const VectorPtr& new_values, const Vector& old_values) const {
    const auto first_old = static_cast<std::uint32_t>(new_values->size());
    RowNumbers rows;
    rows.reserve(changes_.size());
    bool is_all_new = changes_.size() == first_old;
    for (const Change& change : changes_) {
      rows.push_back(reads_old_row(change, field) ? first_old + change.old_row : change.new_row);
      is_all_new = is_all_new && rows.back() == rows.size() - 1;
    }
    if (is_all_new) return new_values;
    Vector sides = new_values->copy();
    sides.append(old_values);
    return gather(sides, rows);
  }

  const FormatReading reading_;
  const ChangelogReading changelog_;
  const ChangelogEnvelope& envelope_;
  JsonColumns json_;
  ReadColumn& members_;  // of the envelope
  std::vector<Filter> filters_;
  std::optional<MemberReader> old_names_;  // this and the next only for partial old rows
  std::unordered_map<std::string_view, std::size_t> field_numbers_;
  std::vector<Change> changes_;
  std::vector<bool> changed_;
  std::size_t first_parsed_ = 0;  // the row of the columns at which parse_lines() began
};

}  // namespace

std::unique_ptr<RowDecoder> changelog_decoder(std::string place, FormatReading reading, ChangelogReading changelog) {
  return std::make_unique<ChangelogDecoder>(std::move(place), std::move(reading), std::move(changelog));
}

}  // namespace weir::rows
