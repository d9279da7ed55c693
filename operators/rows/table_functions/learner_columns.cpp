#include <weir/rows/learner_columns.hpp>

#include <charconv>

#include <weir/base/result.hpp>

namespace weir::rows {
namespace {

double number_at(const Vector& column, std::size_t row) {
  if (column.is_null(row)) return learning::kMissing;
  return column.storage() == Storage::Bool ? column.values<std::uint8_t>()[row] : column.values<double>()[row];
}

std::optional<std::string> id_at(const Vector& column, std::size_t row) {
  if (column.is_null(row)) return std::nullopt;
  if (column.storage() == Storage::Text) return std::string(column.values<Text>()[row].view());
  return std::to_string(static_cast<std::int64_t>(column.integer(row)));
}

/// Undoes id_at().
void push_id(const std::string& id, Vector& out) {
  if (out.storage() == Storage::Text) return out.push(Text(id));
  std::int64_t number = 0;
  std::from_chars(id.data(), id.data() + id.size(), number);
  out.push_integer(number);
}

void push_number(const std::optional<double>& number, Vector& out) {
  if (number) out.push(*number);
  else out.push_null();
}

DataType maybe(TypeId id) { return DataType::of(id).or_null(); }
DataType always(TypeId id) { return DataType::of(id).not_null(); }

/// Stored ids survive an edit that narrows their column, so they are returned in the widest type of their kind.
DataType type_of_ids(const DataType& column) {
  return always(column.is_text() ? TypeId::VarChar : column.is_integer() ? TypeId::BigInt : column.id);
}

}  // namespace

void LearnerInput::read(std::size_t row, learning::Features& features) const {
  features.clear();
  for (const VectorPtr& column : features_) {
    if (column->storage() != Storage::Text) features.numbers.push_back(number_at(*column, row));
    else if (column->is_null(row)) features.categories.push_back(learning::kNoCategory);
    else features.add(column->values<Text>()[row].view());
  }
}

void LearnerInput::read(std::size_t row, learning::Interaction& interaction) const {
  interaction = {id_at(*features_[0], row), id_at(*features_[1], row)};
}

void LearnerInput::read(std::size_t row, double& value) const { value = number_at(*features_[0], row); }

template <>
std::optional<learning::NoLabel> LearnerInput::label(std::size_t) const {
  return learning::NoLabel{};
}

template <>
std::optional<double> LearnerInput::label(std::size_t row) const {
  return label_ == nullptr ? 1 : number_at(*label_, row);
}

template <>
std::optional<bool> LearnerInput::label(std::size_t row) const {
  const double number = number_at(*label_, row);
  if (std::isnan(number)) return std::nullopt;
  if (number == 0 || number == 1) return number == 1;
  throw PermanentFailure("the label of a logistic regression must be a boolean, or 0 or 1; compare it, as in y > 0. Found " +
                         learning::setting_text(number));
}

template <>
std::optional<std::string> LearnerInput::label(std::size_t row) const {
  return id_at(*label_, row);
}

Fields fields_added_by(const learning::StandardScaler&, const std::vector<DataType>&) {
  return {{"scaled", DataType::array(maybe(TypeId::Double)).not_null()}};
}
void push_prediction(const learning::StandardScaler&, const std::vector<double>& scaled, std::span<Vector> out) {
  Vector& elements = out[0].edit_child();
  for (const double number : scaled) push_number(std::isnan(number) ? std::nullopt : std::optional(number), elements);
  out[0].push_nested();
}

Fields fields_added_by(const learning::LinearRegression&, const std::vector<DataType>&) { return {{"prediction", always(TypeId::Double)}}; }
void push_prediction(const learning::LinearRegression&, double value, std::span<Vector> out) { out[0].push(value); }

Fields fields_added_by(const learning::LogisticRegression&, const std::vector<DataType>&) {
  return {{"prediction", always(TypeId::Boolean)}, {"probability", always(TypeId::Double)}};
}
void push_prediction(const learning::LogisticRegression&, double probability, std::span<Vector> out) {
  out[0].push(static_cast<std::uint8_t>(probability > 0.5));
  out[1].push(probability);
}

Fields fields_added_by(const learning::KMeans&, const std::vector<DataType>&) {
  return {{"cluster", maybe(TypeId::Int)}, {"distance", maybe(TypeId::Double)}};
}
void push_prediction(const learning::KMeans&, const std::optional<learning::Cluster>& cluster, std::span<Vector> out) {
  if (cluster) out[0].push(cluster->number);
  else out[0].push_null();
  push_number(cluster ? std::optional(cluster->distance) : std::nullopt, out[1]);
}

Fields fields_added_by(const learning::HoeffdingTree&, const std::vector<DataType>& arguments) {
  const DataType label = type_of_ids(arguments.back());
  return {{"prediction", label.or_null()},
          {"probability", maybe(TypeId::Double)},
          {"probabilities", DataType::map(label, always(TypeId::Double)).not_null()}};
}
void push_prediction(const learning::HoeffdingTree&, const learning::Classification& classification, std::span<Vector> out) {
  if (classification.classes.empty()) {
    out[0].push_null();
    out[1].push_null();
  } else {
    push_id(classification.classes.front().label, out[0]);
    out[1].push(classification.classes.front().probability);
  }
  Vector& entries = out[2].edit_child();
  for (const learning::ClassProbability& one : classification.classes) {
    push_id(one.label, entries.edit_child(0));
    entries.edit_child(1).push(one.probability);
    entries.push_nested();
  }
  out[2].push_nested();
}

Fields fields_added_by(const learning::HalfSpaceTrees&, const std::vector<DataType>&) { return {{"score", maybe(TypeId::Double)}}; }
void push_prediction(const learning::HalfSpaceTrees&, const std::optional<double>& score, std::span<Vector> out) {
  push_number(score, out[0]);
}

Fields fields_added_by(const learning::Adwin&, const std::vector<DataType>&) {
  return {{"drift", always(TypeId::Boolean)}, {"window_mean", maybe(TypeId::Double)}, {"window_width", always(TypeId::BigInt)}};
}
void push_prediction(const learning::Adwin&, const learning::Drift& drift, std::span<Vector> out) {
  out[0].push(static_cast<std::uint8_t>(drift.detected));
  push_number(drift.mean, out[1]);
  out[2].push(drift.width);
}

Fields fields_added_by(const learning::MatrixFactorization& model, const std::vector<DataType>& arguments) {
  Fields fields{{"prediction", maybe(TypeId::Double)}};
  if (model.options.top_n > 0) fields.push_back({"recommended", DataType::array(type_of_ids(arguments[1])).not_null()});
  return fields;
}
void push_prediction(const learning::MatrixFactorization&, const learning::Recommendation& recommendation, std::span<Vector> out) {
  push_number(recommendation.rating, out[0]);
  if (out.size() == 1) return;
  for (const learning::RatedItem& one : recommendation.top) push_id(one.item, out[1].edit_child());
  out[1].push_nested();
}

}  // namespace weir::rows
