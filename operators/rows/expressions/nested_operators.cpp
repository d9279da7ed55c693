// Constructors and accessors of ROW, ARRAY and MAP. Array indexes start at 1, and a missing element is NULL.
#include <array>
#include <unordered_map>
#include <utility>

#include <weir/rows/calls.hpp>
#include <weir/rows/operator_tables.hpp>
#include <weir/rows/type_rules.hpp>

namespace weir::rows {
namespace {

Vector build_rows(const Operands& in) {
  Vectors fields;
  for (std::size_t i = 0; i < in.count(); ++i) fields.push_back(in.expanded(i));
  return Vector::rows_of(std::move(fields), in.size());
}

/// Interleaves every `step`th operand from `first` on, row by row.
VectorPtr interleaved_operands(const Operands& in, std::size_t first, std::size_t step) {
  Vector stacked = in[first].vector().empty_copy();
  for (std::size_t i = first; i < in.count(); i += step) stacked.append(*in.expanded(i));
  RowNumbers order;
  order.reserve(stacked.size());
  for (std::size_t row = 0; row < in.size(); ++row) {
    for (std::size_t entry = row; entry < stacked.size(); entry += in.size()) order.push_back(static_cast<std::uint32_t>(entry));
  }
  return gather(stacked, order);
}

Vector lists_of_one_length(VectorPtr elements, std::size_t count) {
  std::vector<std::uint32_t> ends(count);
  const std::size_t length = elements->size() / count;
  for (std::size_t row = 0; row < count; ++row) ends[row] = static_cast<std::uint32_t>((row + 1) * length);
  return Vector::lists_of(std::move(elements), ends);
}

Vector build_arrays(const Operands& in) { return lists_of_one_length(interleaved_operands(in, 0, 1), in.size()); }

Vector build_maps(const Operands& in) {
  Vector entries = Vector::rows_of({interleaved_operands(in, 0, 2), interleaved_operands(in, 1, 2)}, in.size() * in.count() / 2);
  return lists_of_one_length(share(std::move(entries)), in.size());
}

Vector entries_at(const Vector& vector, const RowNumbers& rows) {
  Vector result = vector.empty_copy();
  result.append(vector, rows);
  return result;
}

Vector pick_elements(const Operands& in) {
  const Vector& arrays = in[0].vector();
  const auto indexes = in.entries<std::int64_t>(1);
  RowNumbers elements(in.size(), kNoRow);
  for (std::size_t row = 0; row < in.size(); ++row) {
    const std::uint32_t begin = arrays.begin_of(in[0].at(row));
    const std::int64_t index = indexes[row];
    if (index >= 1 && index <= arrays.end_of(in[0].at(row)) - begin) elements[row] = begin + static_cast<std::uint32_t>(index - 1);
  }
  return entries_at(arrays.child(), elements);
}

template <class Matches>
RowNumbers find_map_entries(const Operands& in, Matches matches) {
  const Vector& maps = in[0].vector();
  RowNumbers found(in.size(), kNoRow);
  for (std::size_t row = 0; row < in.size(); ++row) {
    if (in.skips(row)) continue;
    const std::uint32_t end = maps.end_of(in[0].at(row));
    std::uint32_t entry = maps.begin_of(in[0].at(row));
    while (entry < end && !matches(entry, row)) ++entry;
    if (entry < end) found[row] = entry;
  }
  return found;
}

Vector pick_values(const Operands& in) {
  const Vector& entries = in[0].vector().child();
  const Vector& keys = entries.child(0);
  if (keys.storage() == Storage::Text) {
    const auto matches = [&keys, texts = keys.values<Text>(), wanted = in.entries<Text>(1)](std::uint32_t entry, std::size_t row) {
      return texts[entry] == wanted[row] && !keys.is_null(entry);
    };
    return entries_at(entries.child(1), find_map_entries(in, matches));
  }
  const auto matches = [&](std::uint32_t entry, std::size_t row) { return compare(keys, entry, in[1].vector(), in[1].at(row)) == 0; };
  return entries_at(entries.child(1), find_map_entries(in, matches));
}

/// The evaluator selects a field without a kernel. This one defines the semantics.
Vector pick_field(const Operands& in) { return in.expanded(0)->child(static_cast<std::size_t>(in[1].vector().integer(0))).copy(); }

Expression bind_row(Call& call) {
  Fields fields;
  for (std::size_t i = 0; i < call.count(1, Expression::kLargest).size(); ++i)
    fields.push_back({"EXPR$" + std::to_string(i), call.type(i)});
  return Expression::call(call.function(), call.arguments(), DataType::row(std::move(fields)).not_null());
}

/// Casts every `step`th argument from `first` on to their common type, and returns that type.
DataType unify_parts(Call& call, std::size_t first, std::size_t step, std::string_view parts) {
  DataType type = call.type(first);
  for (std::size_t i = first + step; i < call.size(); i += step) {
    auto common = common_type(type, call.type(i));
    if (!common)
      throw CallError(sqlstate::kDatatypeMismatch,
                      std::string(parts) + " need a common type, but are " + name_of(type) + " and " + name_of(call.type(i)), i);
    type = std::move(*common);
  }
  for (std::size_t i = first; i < call.size(); i += step) {
    call.arguments()[i] = with_entries_of(call[i], type, call.session());
    type.nullable = type.nullable || call.type(i).nullable;
  }
  return type;
}

Expression bind_array(Call& call) {
  const DataType element = unify_parts(call.count(1, Expression::kLargest), 0, 1, "the elements of an ARRAY");
  return Expression::call(call.function(), call.arguments(), DataType::array(element).not_null());
}

/// A repeated key expression keeps its position and gets the later value. As in Flink, keys that are only equal at run time both remain.
Expression bind_map(Call& call) {
  if (call.size() == 0 || call.size() % 2 != 0) call.refuse("MAP takes keys and values in pairs, but has " + std::to_string(call.size()));
  const DataType key = unify_parts(call, 0, 2, "the keys of a MAP");
  const DataType value = unify_parts(call, 1, 2, "the values of a MAP");
  Expressions parts;
  std::unordered_map<Expression, std::size_t, Expression::Hash> place_of_key;
  for (std::size_t i = 0; i < call.size(); i += 2) {
    const auto [entry, added] = place_of_key.try_emplace(cast_to(call[i], key, {}), parts.size());
    if (added) parts.insert(parts.end(), {call[i], call[i + 1]});
    else parts[entry->second + 1] = call[i + 1];
  }
  return Expression::call(call.function(), std::move(parts), DataType::map(key, value).not_null());
}

Expression bind_field_by_index(Call& call) {
  const Expression& row = call.takes({TypeId::Row, TypeId::Int})[0];
  WEIR_CHECK(call[1].is_constant() && call[1].value().integer() < static_cast<Int128>(row.type().fields.size()), "a row has no such field");
  const auto index = static_cast<std::size_t>(call[1].value().integer());
  DataType type = row.type().fields[index].type;
  if (row.is_call("ROW")) return cast_to(row.argument(index), type, {});
  type.nullable = type.nullable || row.type().nullable;
  return Expression::call(call.function(), call.arguments(), std::move(type));
}

/// row['name'] and row[1].
Expression bind_item_of_row(Call& call) {
  const Fields& fields = call.type(0).fields;
  for (std::size_t i = 0; i < fields.size() && call[1].is_constant() && !call[1].is_null(); ++i) {
    const Datum& wanted = call[1].value();
    if (call.type(1).is_text() ? wanted.text() == fields[i].name
                               : call.type(1).is_integer() && wanted.integer() == static_cast<Int128>(i) + 1) {
      return field_of(call[0], i);
    }
  }
  throw CallError(sqlstate::kUndefinedColumn, name_of(call.type(0)) + " has no field " + to_text(call[1]), 1);
}

Expression bind_item(Call& call) {
  const DataType type = call.count(2, 2).type(0);
  if (type.id == TypeId::Row) return bind_item_of_row(call);
  if (!type.is_nested()) throw CallError("only an ARRAY, a MAP or a ROW can be subscripted, not " + name_of(type), 0);
  if (type.id == TypeId::Array) {
    if (!call.type(1).is_integer() && call.type(1).id != TypeId::Null)
      throw CallError("an array index must be an integer, not " + name_of(call.type(1)), 1);
    if (call[1].is_constant() && !call[1].is_null() && call[1].value().integer() < 1) throw CallError("array indexes start at 1", 1);
    call.take(1, TypeId::BigInt);
    return Expression::call(call.function(), call.arguments(), type.element().or_null());
  }
  const auto key = common_type(type.key(), call.type(1));
  if (!key) throw CallError("the keys of this map are " + name_of(type.key()) + ", not " + name_of(call.type(1)), 1);
  DataType maps = type;
  maps.fields[0].type.fields[0].type = *key;
  Expressions arguments = {with_entries_of(call[0], maps, call.session()), with_entries_of(call[1], *key, call.session())};
  return Expression::call(call.function(), std::move(arguments), type.value().or_null());
}

constexpr std::array<Function, 5> kNestedOperators = {{
    {.name = "ROW",
     .bind = &bind_row,
     .kernel = [](const Expression&) { return kernel_of(&build_rows); },
     .nulls = Function::Nulls::Seen,
     .cost = Function::Cost::Cheap},
    {.name = "ARRAY",
     .bind = &bind_array,
     .kernel = [](const Expression&) { return kernel_of(&build_arrays); },
     .nulls = Function::Nulls::Seen},
    {.name = "MAP", .bind = &bind_map, .kernel = [](const Expression&) { return kernel_of(&build_maps); }, .nulls = Function::Nulls::Seen},
    {.name = "FIELD",
     .bind = &bind_field_by_index,
     .kernel = [](const Expression&) { return kernel_of(&pick_field); },
     .cost = Function::Cost::Cheap},
    {.name = "ITEM",
     .bind = &bind_item,
     .kernel =
         [](const Expression& call) { return kernel_of(call.argument(0).type().id == TypeId::Array ? &pick_elements : &pick_values); }},
}};

}  // namespace

std::span<const Function> nested_operators() { return kNestedOperators; }

}  // namespace weir::rows
