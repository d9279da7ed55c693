#include <weir/tables/json_inference.hpp>

#include <algorithm>
#include <map>
#include <set>

#include <weir/base/parse_whole.hpp>
#include <weir/tables/builtin_formats.hpp>
#include <weir/tables/json_rules.hpp>
#include <weir/tables/json_scan.hpp>
#include <weir/tables/row_faults.hpp>
#include <weir/tables/row_sample.hpp>
#include <weir/tables/type_candidates.hpp>

namespace weir::rows {
namespace {

/// Summarizes the values that the rows have at one path.
class SampledJsonValues {
 public:
  explicit SampledJsonValues(TypeCandidates& candidates) : candidates_(&candidates) {}

  /// Reads one value. Returns false if it is malformed.
  bool add(JsonTokens& json, int depth = kFlinkJsonDepth) {
    if (depth < 0) return false;
    if (json.peek() == '[') {
      kinds_.insert(JsonTokenKind::Array);
      if (!elements_) elements_ = std::make_unique<SampledJsonValues>(*candidates_);
      return json.elements('[', ']', [&] { return elements_->add(json, depth - 1); });
    }
    if (json.peek() == '{') {
      kinds_.insert(JsonTokenKind::Object);
      std::string_view name;
      return json.elements('{', '}', [&] { return json.member_name(name) && member(name).add(json, depth - 1); });
    }
    JsonToken token;
    if (!json.read_scalar(token)) return false;
    if (token.kind != JsonTokenKind::Null) kinds_.insert(token.kind);
    if (token.kind == JsonTokenKind::String) strings_ = candidates_->narrowed(strings_, token.text);
    if (token.kind == JsonTokenKind::Integer && !parse_whole<std::int64_t>(token.text)) overflows_ = true;
    return true;
  }

  Fields fields() const {
    Fields found(members_.size());
    for (const auto& [name, index] : member_indexes_) found[index] = {name, members_[index].type()};
    return found;
  }

 private:
  SampledJsonValues& member(std::string_view name) {
    const auto [entry, is_new] = member_indexes_.try_emplace(std::string(name), members_.size());
    return is_new ? members_.emplace_back(*candidates_) : members_[entry->second];
  }

  DataType type() const {
    using Kind = JsonTokenKind;
    const auto are = [this](const std::set<Kind>& kinds) { return kinds_ == kinds; };
    if (are({Kind::Object}) && !members_.empty()) return DataType::row(fields());
    if (are({Kind::Array})) return DataType::array(elements_->type());
    if (are({Kind::String})) return candidates_->type_of(strings_);
    if (are({Kind::Boolean})) return DataType::of(TypeId::Boolean);
    if (are({Kind::Integer}) && !overflows_) return DataType::of(TypeId::BigInt);
    return DataType::of(are({Kind::Fraction}) || are({Kind::Integer, Kind::Fraction}) ? TypeId::Double : TypeId::VarChar);
  }

  TypeCandidates* candidates_;
  std::set<JsonTokenKind> kinds_;
  TypeCandidates::Remaining strings_;
  bool overflows_ = false;
  std::unique_ptr<SampledJsonValues> elements_;
  std::vector<SampledJsonValues> members_;  // in the order of their first appearance
  std::map<std::string, std::size_t> member_indexes_;
};

/// A line holds an object, or an array of objects.
bool add_json_line(SampledJsonValues& objects, std::string_view line) {
  std::string room(line.size() + kTextRoom, '\0');
  JsonTokens json(line, room.data(), kFlinkFormatJson);
  json.skip_whitespace();
  return json.peek() == '[' ? json.elements('[', ']', [&] { return objects.add(json); }) : line.empty() || objects.add(json);
}

}  // namespace

Fields infer_json_fields(const TableOptions& options, const std::vector<std::string>& files) {
  const JsonRules rules = json_rules_of(options);
  const TableFormatPtr format = json_format(options);
  TypeCandidates candidates(FieldReader::Dialect::Json, rules.times, rules.values);
  SampledJsonValues objects(candidates);
  for (const std::string& file : files) {
    // A decoder without columns reports a malformed row as the source would.
    const auto decoder = format->decoder(file, {.fields = {{"", DataType::of(TypeId::VarChar)}}, .columns = {}});
    const auto add = [&](const Row& row) -> std::optional<FormatError> {
      if (add_json_line(objects, row.text)) return std::nullopt;
      return format_error(file, row, 0, "the row is not valid JSON");
    };
    RowSample sample(file, format->scanner(), decoder->content());
    for (std::size_t count = 0; count < kInferenceRows;) {
      const std::optional<Row> row = sample.next();
      if (!row) break;
      std::optional<FormatError> error = decoder->decode(*row);
      count += std::max<std::size_t>(decoder->take().size, 1);
      if (!error) error = read_json_row(file, *row, add);
      if (error && !error->empty && !rules.ignores_errors) throw PermanentFailure(error->message);
    }
  }
  return objects.fields();
}

}  // namespace weir::rows
