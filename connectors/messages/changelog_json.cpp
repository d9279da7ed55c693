#include <weir/connectors/changelog_json.hpp>

#include <algorithm>
#include <utility>

#include <weir/connectors/change_sides.hpp>
#include <weir/connectors/changelog_envelope.hpp>
#include <weir/connectors/json_document.hpp>

namespace weir {
namespace {

bool is_change(const ValueType& type) {
  const auto is_side = [&](std::size_t i, std::string_view name) {
    return type.parts[i].name == name && type.parts[i].type->kind == Kind::Optional;
  };
  return type.parts.size() == 2 && is_side(0, "before") && is_side(1, "after");
}

class ChangeParser final : public CodecParser {
 public:
  ChangeParser(std::string place, const ChangelogEnvelope& envelope, ChangelogJsonOptions options, CodecReading reading)
      : place_(std::move(place)), envelope_(envelope), options_(std::move(options)), reading_(std::move(reading)) {
    if (reading_.type) make_row_parser(*reading_.type);
  }

  bool ready(std::string_view /*message*/) override { return true; }
  FormatWarning pop_warning() override { return rows_ ? rows_->next_warning() : FormatWarning(); }

  std::optional<FormatError> parse(const Row& message, const ValueType& type, void* records) override {
    if (!rows_) make_row_parser(*type.element);
    if (message.text.empty()) return std::nullopt;  // a tombstone
    if (const auto fault = json_.parse_leniently(message.text)) return error_at(message, fault->at, fault->reason);
    const Result<std::vector<RowNodes>> changes = changes_in_message();
    if (!changes) return error_at(message, 0, changes.error().message);

    // A message is read whole or not at all, and records cannot be removed later. So several changes are tried before one is kept.
    std::optional<FormatError> error;
    for (const bool keeps : {false, true}) {
      for (std::size_t i = 0; i < changes->size() && !error && (keeps || changes->size() > 1); ++i) {
        type.add(records, [&](void* change) {
          error = read_change(message, (*changes)[i], change);
          return keeps && !error;
        });
      }
    }
    return error;
  }

 private:
  /// The index of a value in the document. The root is no member and no row, so 0 stands for an absent one.
  using Node = std::uint32_t;

  struct RowNodes {
    Node before = 0;
    Node after = 0;
    Node unchanged = 0;  // the row that has the fields which `before` lacks
  };

  void make_row_parser(const ValueType& change) {
    if (!is_change(change)) throw PermanentFailure("the codec of a changelog format reads records of type Change<T>");
    sides_ = change.parts;
    rows_ = make_message_parser(place_, *sides_[1].type->element, {.time_unit = reading_.time_unit, .notation = options_.notation});
  }

  /// Calls visit(name, value) for each member of an object.
  template <class Visit>
  void each_member(Node object, Visit visit) const {
    if (json_.node(object).kind != JsonKind::Object) return;
    for (Node name = object + 1; name < json_.node(object).next; name = json_.node(name + 1).next) visit(json_.text(name), name + 1);
  }
  Node member(Node object, std::string_view wanted) const {
    Node found = 0;
    each_member(object, [&](std::string_view name, Node value) { found = name == wanted ? value : found; });
    return found;
  }
  std::optional<std::string_view> text_member(Node object, std::string_view name) const {
    const Node value = member(object, name);
    return value != 0 && json_.node(value).kind == JsonKind::Text ? std::optional(json_.text(value)) : std::nullopt;
  }

  /// Empty unless the member has what the envelope needs: an object, or an array of objects.
  std::optional<std::vector<Node>> rows_in(Node rows) const {
    if (rows == 0 || json_.node(rows).kind != (envelope_.has_row_arrays ? JsonKind::Array : JsonKind::Object)) return std::nullopt;
    std::vector<Node> found;
    for (Node row = envelope_.has_row_arrays ? rows + 1 : rows; row < json_.node(rows).next; row = json_.node(row).next) {
      if (json_.node(row).kind != JsonKind::Object) return std::nullopt;
      found.push_back(row);
    }
    return found;
  }

  /// An error if the message lacks a name that the options ask for.
  Result<bool> is_included(Node members) const {
    const Node source = member(members, "source");  // where Debezium has the names
    const Node names = source != 0 ? source : members;
    for (const auto& [name, wanted] :
         {std::pair(source != 0 ? "db" : "database", &options_.database), std::pair("table", &options_.table)}) {
      if (wanted->empty()) continue;
      const auto found = text_member(names, name);
      if (!found) return Error{"the message has no \"" + std::string(name) + "\" to compare with " + quoted_excerpt(*wanted)};
      if (found != *wanted) return false;
    }
    return true;
  }

  Result<std::vector<RowNodes>> changes_in_message() const {
    const Node members = member(0, envelope_.operation_member) != 0 ? 0 : member(0, "payload");
    std::vector<RowNodes> changes;
    const Result<bool> included = is_included(members);
    if (included && !*included) return changes;
    const auto new_rows = rows_in(member(members, envelope_.new_member));
    const auto old_rows = rows_in(member(members, envelope_.old_member));
    const auto count = [](const auto& rows) { return rows ? std::optional(rows->size()) : std::nullopt; };
    const auto action = envelope_.action_of({text_member(members, envelope_.operation_member), count(new_rows), count(old_rows)});
    if (!action) return action.error();
    if (*action == ChangeAction::Skip) return changes;
    if (!included) return included.error();
    const std::vector<Node>& rows = *action == ChangeAction::Delete && !envelope_.has_partial_old_rows ? *old_rows : *new_rows;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (*action == ChangeAction::Update) add_update((*old_rows)[i], rows[i], changes);
      else changes.push_back(*action == ChangeAction::Insert ? RowNodes{.after = rows[i]} : RowNodes{.before = rows[i]});
    }
    return changes;
  }

  void add_update(Node before, Node after, std::vector<RowNodes>& changes) const {
    const bool changes_key = std::ranges::any_of(options_.key, [&](const std::string& name) {
      const Node old_value = member(before, name);
      const Node new_value = member(after, name);
      if (new_value == 0) throw PermanentFailure(place_ + ": an updated row has no member " + quoted_excerpt(name) + ", which .key names");
      return old_value != 0 && json_.source(old_value) != json_.source(new_value);
    });
    changes.push_back({before, changes_key ? 0 : after, envelope_.has_partial_old_rows ? after : 0});
    if (changes_key) changes.push_back({.after = after});
  }

  std::optional<FormatError> read_change(const Row& message, const RowNodes& nodes, void* change) {
    // The new row is read first, so that an error in an unchanged field points at the right byte.
    auto error = nodes.after == 0 ? std::nullopt : read_row(message, nodes.after, 0, sides_[1], change);
    return error || nodes.before == 0 ? error : read_row(message, nodes.before, nodes.unchanged, sides_[0], change);
  }

  std::optional<FormatError> read_row(const Row& message, Node row, Node unchanged, const ValuePart& side, void* change) {
    const std::string_view source = json_.source(row);
    if (unchanged != 0) merge(row, unchanged);
    const std::string_view text = unchanged != 0 ? merged_ : source;
    if (!rows_->parse({.text = text, .begin = message.begin}, *side.type, side.of(change))) return std::nullopt;
    // A bad row is parsed again, on one line and indented to its position in the message, so that the error names the right byte.
    std::string indented = std::string(static_cast<std::size_t>(source.data() - message.text.data()), ' ').append(text);
    std::ranges::replace(indented, '\n', ' ');
    return rows_->parse({.text = indented, .begin = message.begin}, *side.type, side.of(change));
  }

  /// Sets `merged_` to the old row, followed by the members of the new row that it lacks.
  void merge(Node old_row, Node new_row) {
    merged_ = json_.source(old_row);
    merged_.pop_back();
    bool is_empty = json_.node(old_row).next == old_row + 1;
    each_member(new_row, [&](std::string_view name, Node value) {
      if (member(old_row, name) != 0) return;
      if (!std::exchange(is_empty, false)) merged_ += ',';
      append_json_text(merged_, name);
      merged_.append(":").append(json_.source(value));
    });
    merged_ += '}';
  }

  FormatError error_at(const Row& message, std::size_t byte, const std::string& text) const {
    const std::uint64_t number = message.begin.line;
    return FormatError::at(place_ + ":" + std::to_string(number) + ":" + std::to_string(byte + 1), text, number, byte + 1);
  }

  const std::string place_;
  const ChangelogEnvelope& envelope_;
  const ChangelogJsonOptions options_;
  const CodecReading reading_;
  std::vector<ValuePart> sides_;  // before and after
  std::unique_ptr<RowParser> rows_;
  JsonDocument json_;
  std::string merged_;
};

class EnvelopeEncoder final : public ChangeEncoder {
 public:
  EnvelopeEncoder(const ChangelogEnvelope& envelope, const ValueType& type, const Notation& notation)
      : envelope_(envelope),
        sides_(is_change(type) ? std::optional(ChangeSides(type)) : std::nullopt),
        rows_(sides_ ? sides_->row_type() : type, {.notation = notation}) {}

  void append(std::string& out, const void* value) const override {
    append_change(out, sides_ ? sides_->before(value) : nullptr, sides_ ? sides_->after(value) : value);
  }
  void append_change(std::string& out, const void* before, const void* after) const override {
    if (before == nullptr && after == nullptr) throw PermanentFailure("the change has neither a row before nor a row after");
    const auto json_of = [this](const void* row) {
      std::string json;
      if (row != nullptr) rows_.append(json, row);
      return json;
    };
    envelope_.append_json(out, {json_of(before), json_of(after)});
  }

 private:
  const ChangelogEnvelope& envelope_;
  const std::optional<ChangeSides> sides_;
  const MessageEncoder rows_;
};

class ChangelogCodec final : public MessageCodec {
 public:
  ChangelogCodec(const ChangelogEnvelope& envelope, ChangelogJsonOptions options) : envelope_(envelope), options_(std::move(options)) {}

  std::unique_ptr<CodecParser> make_parser(std::string place, OperatorContext& context) const override {
    return parsers({}, context)(place, {});
  }
  std::unique_ptr<CodecEncoder> make_encoder(const std::string& /*topic*/, const ValueType& value) const override {
    return std::make_unique<EnvelopeEncoder>(envelope_, value, options_.notation);
  }
  MakeCodecParser parsers(const CodecReading& reading, OperatorContext& /*context*/) const override {
    return [this, reading](const std::string& place, const std::string&) {
      return std::make_unique<ChangeParser>(place, envelope_, options_, reading);
    };
  }
  std::unique_ptr<CodecEncoder> encoder(const CodecWriting& writing) const override { return make_encoder(writing.topic, writing.value); }

 private:
  const ChangelogEnvelope& envelope_;
  const ChangelogJsonOptions options_;
};

}  // namespace

bool is_changelog_codec(const MessageCodec& codec) { return dynamic_cast<const ChangelogCodec*>(&codec) != nullptr; }

SharedCodec debezium_json(ChangelogJsonOptions options) {
  return std::make_shared<ChangelogCodec>(debezium_envelope(), std::move(options));
}
SharedCodec canal_json(ChangelogJsonOptions options) { return std::make_shared<ChangelogCodec>(canal_envelope(), std::move(options)); }
SharedCodec maxwell_json(ChangelogJsonOptions options) { return std::make_shared<ChangelogCodec>(maxwell_envelope(), std::move(options)); }

}  // namespace weir
