#include <weir/rows/model_vectors.hpp>

#include <weir/base/result.hpp>

namespace weir::rows {
namespace {

std::optional<ModelColumn::Kind> model_kind_of(const DataType& type) {
  if (type.is_real()) return ModelColumn::Kind::Real;
  if (type.is_integer() || type.id == TypeId::Boolean) return ModelColumn::Kind::Integer;
  return type.is_text() ? std::optional(ModelColumn::Kind::Text) : std::nullopt;
}

ModelValues model_values_of(const Vector& vector) {
  ModelValues values;
  with_entries(vector.storage(), [&]<class T>(std::type_identity<T>) {
    const std::span<const T> entries = vector.values<T>();
    if constexpr (std::is_floating_point_v<T>) values.reals.assign(entries.begin(), entries.end());
    else if constexpr (!std::is_same_v<T, Text>) values.integers.assign(entries.begin(), entries.end());
    else
      for (std::size_t i = 0; i < entries.size(); ++i) values.texts.emplace_back(vector.is_null(i) ? "" : entries[i].view());
  });
  values.absent.assign(vector.nulls().begin(), vector.nulls().end());
  return values;
}

void require_model_integer(std::int64_t value, const DataType& type, const std::string& column) {
  const bool fits = type.id == TypeId::Boolean    ? value == 0 || value == 1
                    : type.id == TypeId::TinyInt  ? std::in_range<std::int8_t>(value)
                    : type.id == TypeId::SmallInt ? std::in_range<std::int16_t>(value)
                                                  : type.id == TypeId::BigInt || std::in_range<std::int32_t>(value);
  if (!fits) throw Failure("the column '" + column + "' is " + to_text(type) + ", and cannot hold the model's " + std::to_string(value));
}

Vector scored_entries(const ModelValues& values, const DataType& type, const std::string& column) {
  Vector vector(type);
  vector.reserve(values.size());
  for (const double value : values.reals) type.id == TypeId::Float ? vector.push(static_cast<float>(value)) : vector.push(value);
  for (const std::string& text : values.texts) vector.push(Text(text));
  for (const std::int64_t value : values.integers) {
    require_model_integer(value, type, column);
    vector.push_integer(value);
  }
  return vector;
}

/// The class of each value.
VectorPtr scored_classes(const ModelValues& values, const Field& field) {
  ModelValues classes;
  for (const std::string& name : values.classes) {
    if (field.type.key().is_text()) classes.texts.push_back(name);
    else classes.integers.push_back(std::stoll(name));
  }
  RowNumbers numbers(values.size());
  for (std::size_t i = 0; i < numbers.size(); ++i) numbers[i] = static_cast<std::uint32_t>(i % values.classes.size());
  return gather(scored_entries(classes, field.type.key(), field.name), numbers);
}

}  // namespace

std::optional<ModelColumn> model_column_of(const Field& field) {
  const DataType& type = field.type;
  const bool is_map = type.id == TypeId::Map;
  const auto kind = model_kind_of(is_map ? type.value() : type.id == TypeId::Array ? type.element() : type);
  if (!kind) return std::nullopt;
  if (!is_map) return ModelColumn{field.name, *kind, type.is_nested() ? ModelColumn::Shape::List : ModelColumn::Shape::One};
  const auto classes = model_kind_of(type.key());
  if (!classes || classes == ModelColumn::Kind::Real) return std::nullopt;
  return ModelColumn{field.name, *kind, ModelColumn::Shape::ByClass, *classes};
}

ModelRows model_rows_of(const Vectors& columns, std::size_t size) {
  ModelRows rows{size};
  for (const VectorPtr& column : columns) {
    const bool lists = column->storage() == Storage::List;
    ModelValues& values = rows.columns.emplace_back(model_values_of(lists ? column->child() : *column));
    for (std::size_t row = 0; lists && row < size; ++row) {
      values.ends.push_back(column->end_of(row));
      if (column->is_null(row)) rows.skip(row);
    }
  }
  return rows;
}

Vector vector_of_scores(const ModelValues& values, const Field& field) {
  const DataType& type = field.type;
  if (!type.is_nested()) return scored_entries(values, type, field.name);
  if (type.id == TypeId::Array) return Vector::lists_of(share(scored_entries(values, type.element(), field.name)), values.ends);
  const Vectors pairs{scored_classes(values, field), share(scored_entries(values, type.value(), field.name))};
  return Vector::lists_of(share(Vector::rows_of(pairs, values.size())), values.ends);
}

}  // namespace weir::rows
