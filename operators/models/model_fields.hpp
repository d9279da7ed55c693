// Maps the fields of a C++ record to the model columns with the same names.
//
//   in    numbers, bool and texts; a std::vector of them; a std::optional of either, which is NULL when it is empty
//   out   numbers, bool and texts; a std::vector of them; a std::map from the classes, texts or integers, to a number
#pragma once

#include <string>
#include <type_traits>
#include <utility>

#include <weir/base/result.hpp>
#include <weir/operators/model.hpp>
#include <weir/record/record.hpp>

namespace weir::detail {

template <class T>
concept ModelScalar = std::is_arithmetic_v<T> || TextType<T>;

template <class T>
constexpr bool is_model_input() {
  if constexpr (IsOptional<T>::value) return is_model_input<typename T::value_type>();
  else if constexpr (IsVector<T>::value) return is_model_input<typename T::value_type>() && !IsVector<typename T::value_type>::value;
  else return ModelScalar<T>;
}

template <class T>
constexpr bool is_model_output() {
  if constexpr (IsVector<T>::value) return ModelScalar<typename T::value_type>;
  else if constexpr (IsMap<T>::value) return ModelScalar<typename T::key_type> && std::is_arithmetic_v<typename T::mapped_type>;
  else return ModelScalar<T>;
}

template <class T>
concept ModelInputs =
    NamedRecord<T> &&
    std::apply([]<class... F>(F...) { return sizeof...(F) > 0 && (is_model_input<typename F::type>() && ...); }, fields_of<T>());
template <class T>
concept ModelOutputs =
    NamedRecord<T> &&
    std::apply([]<class... F>(F...) { return sizeof...(F) > 0 && (is_model_output<typename F::type>() && ...); }, fields_of<T>());

template <class T>
ModelColumn model_column() {
  ModelColumn column;
  if constexpr (IsOptional<T>::value) {
    column = model_column<typename T::value_type>();
  } else if constexpr (IsVector<T>::value) {
    column = model_column<typename T::value_type>();
    column.shape = ModelColumn::Shape::List;
  } else if constexpr (IsMap<T>::value) {
    column = model_column<typename T::mapped_type>();
    column.shape = ModelColumn::Shape::ByClass;
    column.class_kind = model_column<typename T::key_type>().kind;
  } else {
    column.kind = TextType<T> ? ModelColumn::Kind::Text : std::is_integral_v<T> ? ModelColumn::Kind::Integer : ModelColumn::Kind::Real;
  }
  return column;
}

template <class T>
std::vector<ModelColumn> model_columns() {
  std::vector<ModelColumn> columns;
  for_each_field<T>([&]<class F>(const F& field) { columns.emplace_back(model_column<typename F::type>()).name = field.name; });
  return columns;
}

template <class T>
void add_model_value(const T& value, std::size_t row, ModelValues& to, ModelRows& rows) {
  if constexpr (IsOptional<T>::value) {
    add_model_value(value.value_or(typename T::value_type()), row, to, rows);
    if (value) return;
    if constexpr (IsVector<typename T::value_type>::value) rows.skip(row);
    else to.mark_absent();
  } else if constexpr (IsVector<T>::value) {
    for (const auto& element : value) add_model_value<typename T::value_type>(element, row, to, rows);
    to.ends.push_back(static_cast<std::uint32_t>(to.size()));
  } else if constexpr (TextType<T>) {
    to.texts.emplace_back(std::string_view(value));
  } else if constexpr (std::is_integral_v<T>) {
    to.integers.push_back(static_cast<std::int64_t>(value));
  } else {
    to.reals.push_back(static_cast<double>(value));
  }
}

template <class T>
T model_integer(std::int64_t value) {
  const auto narrow = static_cast<T>(value);
  if (static_cast<std::int64_t>(narrow) != value) throw Failure("a field cannot hold the model's result " + std::to_string(value));
  return narrow;
}

template <class T>
T model_value(const ModelValues& from, std::size_t at) {
  if constexpr (TextType<T>) return T(from.texts[at]);
  else if constexpr (std::is_integral_v<T>) return model_integer<T>(from.integers[at]);
  else return static_cast<T>(from.reals[at]);
}

template <class T>
void read_model_value(const ModelValues& from, std::size_t row, T& to) {
  for (std::size_t at = from.begin_of(row); at < from.end_of(row); ++at) {
    if constexpr (IsVector<T>::value) {
      to.push_back(model_value<typename T::value_type>(from, at));
    } else if constexpr (IsMap<T>::value) {
      using Class = typename T::key_type;
      const std::string& name = from.classes[at - from.begin_of(row)];
      if constexpr (TextType<Class>) to[Class(name)] = model_value<typename T::mapped_type>(from, at);
      else to[model_integer<Class>(std::stoll(name))] = model_value<typename T::mapped_type>(from, at);
    } else {
      to = model_value<T>(from, at);
    }
  }
}

}  // namespace weir::detail
