#include <algorithm>
#include <array>

#include <weir/rows/calls.hpp>
#include <weir/rows/function_families.hpp>
#include <weir/rows/type_rules.hpp>

namespace weir::rows {

namespace {
namespace of_collections {

using namespace family;
using enum TypeId;

/// The range of elements of one row's list.
struct Range {
  std::uint32_t begin = 0;
  std::uint32_t end = 0;

  std::uint32_t size() const { return end - begin; }
};

Range range_of(const Operand& lists, std::size_t row) {
  return {lists.vector().begin_of(lists.at(row)), lists.vector().end_of(lists.at(row))};
}

/// Builds lists from the elements of the first arguments. All elements are in one pool, so a function only has to select their indexes.
class ListPicker {
 public:
  ListPicker(const Operands& in, std::size_t lists) : in_(in), pool_(in[0].vector().children()[0]), offsets_(1) {
    if (lists == 1) return;
    Vector all = pool_->copy();
    for (std::size_t i = 1; i < lists; ++i) {
      offsets_.push_back(static_cast<std::uint32_t>(all.size()));
      all.append(in[i].vector().child());
    }
    pool_ = share(std::move(all));
  }

  const Vector& pool() const { return *pool_; }

  /// Appends the pool indexes of an argument's elements in a row.
  void add(RowNumbers& list, std::size_t argument, std::size_t row) const {
    const Range range = range_of(in_[argument], row);
    for (std::uint32_t i = range.begin; i < range.end; ++i) list.push_back(offsets_[argument] + i);
  }

  /// pick(list, row) modifies a list of indexes that starts as the first argument's elements. The result takes those entries of `from`.
  template <class Pick>
  Vector lists_of(const Vector& from, const Pick& pick) const {
    RowNumbers all;
    RowNumbers list;
    std::vector<std::uint32_t> ends;
    const auto end_list = [&] { ends.push_back(static_cast<std::uint32_t>(all.size())); };
    for_rows(
        in_,
        [&](std::size_t row) {
          list.clear();
          add(list, 0, row);
          pick(list, row);
          all.insert(all.end(), list.begin(), list.end());
          end_list();
        },
        end_list);
    return Vector::lists_of(gather(from, all), ends);
  }

 private:
  const Operands& in_;
  VectorPtr pool_;
  std::vector<std::uint32_t> offsets_;
};

/// Equal values keep their order.
void sort_by_value(RowNumbers& list, const Vector& values) {
  std::stable_sort(list.begin(), list.end(), [&](std::uint32_t a, std::uint32_t b) { return compare(values, a, values, b) < 0; });
}

/// Keeps the first of equal values, in index order. NULL equals NULL.
void keep_distinct(RowNumbers& list, const Vector& values) {
  sort_by_value(list, values);
  list.erase(std::unique(list.begin(), list.end(), [&](std::uint32_t a, std::uint32_t b) { return compare(values, a, values, b) == 0; }),
             list.end());
  std::sort(list.begin(), list.end());
}

Call& take_array(Call& call, std::size_t least, std::size_t most) { return call.count(least, most).take(0, Array); }

Expression bind_same_array(Call& call) { return call.returns(take_array(call, 1, 1).type(0)); }

template <TypeId Kind, std::size_t Least, std::size_t Most>
Expression bind_alike(Call& call) {
  call.count(Least, Most);
  for (std::size_t i = 0; i < call.size(); ++i) {
    if (call.type(i).id != Null) call.take(i, Kind);
  }
  const DataType type = call.unify();
  return call.take(0, Kind).returns(type);
}

Expression bind_cardinality(Call& call) {
  if (call.count(1, 1).type(0).storage() != Storage::List) call.refuse(0, "an array, a map or a multiset");
  return call.returns(Int);
}

Vector cardinality(const Operands& in) {
  return built_by_row(in, [&](Vector& out, std::size_t row) { out.push(static_cast<std::int32_t>(range_of(in[0], row).size())); });
}

Expression bind_one_element(Call& call) { return call.returns_exactly(take_array(call, 1, 1).type(0).element().or_null()); }

Vector only_element(const Operands& in) {
  return built_by_row(in, [&](Vector& out, std::size_t row) {
    const Range range = range_of(in[0], row);
    if (range.size() > 1) throw ValueError("the array has more than one element");
    if (range.size() == 0) out.push_null();
    else out.append(in[0].vector().child(), range.begin, 1);
  });
}

template <int Direction>
Vector extreme_element(const Operands& in) {
  const Vector& elements = in[0].vector().child();
  return built_by_row(in, [&](Vector& out, std::size_t row) {
    std::uint32_t best = kNoRow;
    for (auto [i, end] = range_of(in[0], row); i < end; ++i) {
      if (!elements.is_null(i) && (best == kNoRow || compare(elements, i, elements, best) * Direction > 0)) best = i;
    }
    out.append(elements, std::span(&best, 1));
  });
}

/// Gives the array's elements and the second argument one type. As in Flink, that is the element type if the value can be cast to it
/// implicitly, even if that truncates or rounds it.
Call& take_array_and_element(Call& call) {
  const DataType element = take_array(call, 2, 2).type(0).element();
  const bool becomes_element =
      !element.is_nested() && casts_implicitly(call.type(1), element) && (element.id != Char || call.type(1).id == Char);
  if (becomes_element) return call.cast(1, element);
  const std::optional<DataType> common = common_type(element, call.type(1));
  if (!common) call.refuse(1, "a value of the array's element type, " + to_text(element.or_null()) + ",");
  return call.cast(0, DataType::array(element.nullable ? common->or_null() : common->not_null())).cast(1, *common);
}

/// The result is NULL only if the array is, since searching for NULL can succeed.
Expression nullable_as_array(Call& call, const DataType& type) {
  return call.returns_exactly(call.type(0).nullable ? type.or_null() : type.not_null());
}

bool is_wanted(const Operands& in, std::size_t row, std::uint32_t element) {
  return compare(in[0].vector().child(), element, in[1].vector(), in[1].at(row)) == 0;
}

/// ARRAY_CONTAINS and ARRAY_POSITION.
Vector find_element(const Operands& in) {
  return built_by_row(in, [&](Vector& out, std::size_t row) {
    if (in[0].is_null(row)) return out.push_null();
    const Range range = range_of(in[0], row);
    std::uint32_t at = range.begin;
    while (at < range.end && !is_wanted(in, row, at)) ++at;
    out.push_integer(at == range.end ? 0 : out.storage() == Storage::Bool ? 1 : at - range.begin + 1);
  });
}

Vector without_element(const Operands& in) {
  const ListPicker picker(in, 1);
  Vector out = picker.lists_of(picker.pool(), [&](RowNumbers& list, std::size_t row) {
    std::erase_if(list, [&](std::uint32_t i) { return is_wanted(in, row, i); });
  });
  out.add_nulls(*in.expanded(0));
  return out;
}

Expression bind_extension(Call& call) {
  take_array_and_element(call);
  Expressions arrays{call[0], make_call("ARRAY", {call[1]}, call.session())};
  if (call.function().name == "ARRAY_PREPEND") std::swap(arrays[0], arrays[1]);
  return make_call("ARRAY_CONCAT", std::move(arrays), call.session());
}

Vector concatenated(const Operands& in) {
  const ListPicker picker(in, in.count());
  return picker.lists_of(picker.pool(), [&](RowNumbers& list, std::size_t row) {
    for (std::size_t i = 1; i < in.count(); ++i) picker.add(list, i, row);
  });
}

Vector distinct(const Operands& in) {
  const ListPicker picker(in, 1);
  return picker.lists_of(picker.pool(), [&](RowNumbers& list, std::size_t) { keep_distinct(list, picker.pool()); });
}

Expression bind_union(Call& call) {
  return make_call("ARRAY_DISTINCT", {make_call("ARRAY_CONCAT", take_array(call, 2, 2).arguments(), call.session())}, call.session());
}

/// ARRAY_INTERSECT and ARRAY_EXCEPT.
Vector filtered_by_other(const Operands& in) {
  const bool keeps_shared = in.call().name() == "ARRAY_INTERSECT";
  const ListPicker picker(in, 2);
  const Vector& pool = picker.pool();
  RowNumbers other;
  return picker.lists_of(pool, [&](RowNumbers& list, std::size_t row) {
    other.clear();
    picker.add(other, 1, row);
    sort_by_value(other, pool);
    keep_distinct(list, pool);
    std::erase_if(list, [&](std::uint32_t i) {
      return std::binary_search(other.begin(), other.end(), i,
                                [&](std::uint32_t a, std::uint32_t b) { return compare(pool, a, pool, b) < 0; }) != keeps_shared;
    });
  });
}

Vector reversed(const Operands& in) {
  const ListPicker picker(in, 1);
  return picker.lists_of(picker.pool(), [](RowNumbers& list, std::size_t) { std::ranges::reverse(list); });
}

Expression bind_slice(Call& call) { return call.returns(default_integer(call.takes({Array, BigInt, BigInt}, 1), 2, -1).type(0)); }

/// Both ends are inclusive. 0 and 1 both mean the first element, and -1 the last.
Vector sliced(const Operands& in) {
  const ListPicker picker(in, 1);
  return picker.lists_of(picker.pool(), [&](RowNumbers& list, std::size_t row) {
    const std::int64_t size = std::ssize(list);
    const auto from_front = [&](std::int64_t place) {
      const std::int64_t counted = place < 0 ? place + size + 1 : place;
      return counted == 0 ? 1 : counted;
    };
    const std::int64_t end = std::clamp<std::int64_t>(from_front(in.entries<std::int64_t>(2)[row]), 0, size);
    list.resize(static_cast<std::size_t>(end));
    list.erase(list.begin(), list.begin() + std::clamp<std::int64_t>(from_front(in.entries<std::int64_t>(1)[row]) - 1, 0, end));
  });
}

/// (array, ascending, nulls first); NULL is the least value unless the third argument says otherwise.
Expression bind_sort(Call& call) {
  if (call.takes({Array, Boolean, Boolean}, 2).size() == 1) call.arguments().push_back(boolean_of(true));
  if (call.size() == 2) call.arguments().emplace_back(call[1]);
  return call.returns(call.type(0));
}

Vector sorted(const Operands& in) {
  const ListPicker picker(in, 1);
  return picker.lists_of(picker.pool(), [&](RowNumbers& list, std::size_t row) {
    sort_by_value(list, picker.pool());
    const auto values = std::ranges::find_if(list, [&](std::uint32_t i) { return !picker.pool().is_null(i); });
    if (in.entries<std::uint8_t>(1)[row] == 0) std::reverse(values, list.end());
    if (in.entries<std::uint8_t>(2)[row] == 0) std::rotate(list.begin(), values, list.end());
  });
}

Expression bind_sorted_values(Call& call) {
  const DataType pair = take_array(call, 1, 1).type(0).element();
  if (pair.id != TypeId::Row || pair.fields.size() != 2 || pair == pair.or_null())
    call.refuse(0, "an array of ROW(key, value) that are NOT NULL");
  return call.returns(DataType::array(pair.fields.back().type));
}

Vector sorted_values(const Operands& in) {
  const ListPicker picker(in, 1);
  return picker.lists_of(picker.pool().child(1), [&](RowNumbers& list, std::size_t) { sort_by_value(list, picker.pool().child(0)); });
}

Expression bind_join_texts(Call& call) {
  if (!call.takes({Array, VarChar, VarChar}, 1).type(0).element().is_text()) call.refuse(0, "an array of strings");
  return call.returns(VarChar);
}

/// NULLs are omitted, unless a third argument replaces them.
Vector joined_texts(const Operands& in) {
  const Vector& elements = in[0].vector().child();
  std::string text;
  return built_by_row(in, [&](Vector& out, std::size_t row) {
    text.clear();
    std::string_view separator;
    for (auto [i, end] = range_of(in[0], row); i < end; ++i) {
      if (elements.is_null(i) && in.count() == 2) continue;
      check_size(text.append(separator).append(elements.is_null(i) ? in.entries<Text>(2)[row] : elements.values<Text>()[i]).size());
      separator = in.entries<Text>(1)[row];
    }
    out.push(Text(text));
  });
}

Expression bind_map_part(Call& call) {
  const DataType map = call.takes({Map}).type(0);
  const std::string_view name = call.function().name;
  return call.returns(DataType::array(name == "MAP_KEYS"     ? map.key()
                                      : name == "MAP_VALUES" ? map.value()
                                                             : DataType::row({{"key", map.key()}, {"value", map.value()}})));
}

Vector map_part(const Operands& in) {
  const ListPicker picker(in, 1);
  const std::string_view name = in.call().name();
  return picker.lists_of(name == "MAP_ENTRIES" ? picker.pool() : picker.pool().child(name == "MAP_KEYS" ? 0 : 1),
                         [](RowNumbers&, std::size_t) {});
}

Expression bind_map_of_arrays(Call& call) {
  call.takes({Array, Array});
  return call.returns(DataType::map(call.type(0).element(), call.type(1).element()));
}

Vector map_of_arrays(const Operands& in) {
  return built_by_row(in, [&](Vector& out, std::size_t row) {
    const std::array ranges{range_of(in[0], row), range_of(in[1], row)};
    if (ranges[0].size() != ranges[1].size()) throw ValueError("the arrays of keys and of values differ in length");
    Vector& entries = out.edit_child();
    for (std::uint32_t i = 0; i < ranges[0].size(); ++i) {
      for (const std::size_t side : {0, 1}) entries.edit_child(side).append(in[side].vector().child(), ranges[side].begin + i, 1);
      entries.push_nested();
    }
    out.push_nested();
  });
}

/// The entries of later maps win, and come first.
Vector united_maps(const Operands& in) {
  const ListPicker picker(in, in.count());
  const Vector& keys = picker.pool().child(0);
  RowNumbers all;
  return picker.lists_of(picker.pool(), [&](RowNumbers& list, std::size_t row) {
    all.clear();
    for (std::size_t i = in.count(); i-- > 0;) picker.add(all, i, row);
    list = all;
    keep_distinct(list, keys);
    std::erase_if(all, [&](std::uint32_t i) { return !std::binary_search(list.begin(), list.end(), i); });
    list = all;
  });
}

constexpr std::array kFunctions{
    Function{"CARDINALITY", &bind_cardinality, &by_batch<&cardinality>},
    Function{"ELEMENT", &bind_one_element, &by_batch<&only_element>},
    Function{"ARRAY_MAX", &bind_one_element, &by_batch<&extreme_element<1>>},
    Function{"ARRAY_MIN", &bind_one_element, &by_batch<&extreme_element<-1>>},
    Function{"ARRAY_CONTAINS", [](Call& call) { return nullable_as_array(take_array_and_element(call), DataType::of(Boolean)); },
             &by_batch<&find_element>, Function::Nulls::Seen},
    Function{"ARRAY_POSITION", [](Call& call) { return take_array_and_element(call).returns(Int); }, &by_batch<&find_element>},
    Function{"ARRAY_REMOVE", [](Call& call) { return nullable_as_array(call, take_array_and_element(call).type(0)); },
             &by_batch<&without_element>, Function::Nulls::Seen},
    Function{"ARRAY_APPEND", &bind_extension},
    Function{"ARRAY_PREPEND", &bind_extension},
    Function{"ARRAY_CONCAT", &bind_alike<Array, 1, Expression::kLargest>, &by_batch<&concatenated>},
    Function{"ARRAY_DISTINCT", &bind_same_array, &by_batch<&distinct>},
    Function{"ARRAY_UNION", &bind_union},
    Function{"ARRAY_INTERSECT", &bind_alike<Array, 2, 2>, &by_batch<&filtered_by_other>},
    Function{"ARRAY_EXCEPT", &bind_alike<Array, 2, 2>, &by_batch<&filtered_by_other>},
    Function{"ARRAY_REVERSE", &bind_same_array, &by_batch<&reversed>},
    Function{"ARRAY_SLICE", &bind_slice, &by_batch<&sliced>},
    Function{"ARRAY_SORT", &bind_sort, &by_batch<&sorted>},
    Function{"ARRAY_SORTED_VALUES", &bind_sorted_values, &by_batch<&sorted_values>},
    Function{"ARRAY_JOIN", &bind_join_texts, &by_batch<&joined_texts>},
    Function{"MAP_KEYS", &bind_map_part, &by_batch<&map_part>},
    Function{"MAP_VALUES", &bind_map_part, &by_batch<&map_part>},
    Function{"MAP_ENTRIES", &bind_map_part, &by_batch<&map_part>},
    Function{"MAP_FROM_ARRAYS", &bind_map_of_arrays, &by_batch<&map_of_arrays>},
    Function{"MAP_UNION", &bind_alike<Map, 1, Expression::kLargest>, &by_batch<&united_maps>},
};

}  // namespace of_collections
}  // namespace

std::span<const Function> collection_functions() { return of_collections::kFunctions; }

}  // namespace weir::rows
