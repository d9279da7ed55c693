#include <vector>

#include <weir/rows/calls.hpp>
#include <weir/rows/function_families.hpp>

namespace weir::rows {

std::span<const Function> named_functions() {
  static const std::vector<Function> functions = [] {
    std::vector<Function> all;
    for (const auto some : {number_functions(), text_functions(), text_search_functions(), pattern_functions(), encoding_functions(),
                            time_functions(), time_text_functions(), json_functions(), collection_functions()})
      all.insert(all.end(), some.begin(), some.end());
    return all;
  }();
  return functions;
}

namespace family {

Call& default_text(Call& call, std::size_t index, std::string_view value) {
  if (call.size() == index) call.arguments().push_back(text_of(value));
  return call;
}

Call& default_integer(Call& call, std::size_t index, std::int64_t value) {
  if (call.size() == index) call.arguments().push_back(integer_of(value, TypeId::BigInt));
  return call;
}

std::optional<std::string_view> constant_text(const Expression& call, std::size_t index) {
  if (index >= call.arguments().size() || !call.argument(index).is_constant() || call.argument(index).is_null()) return std::nullopt;
  return call.argument(index).value().text().view();
}

}  // namespace family
}  // namespace weir::rows
