#include <weir/cli/row_filter.hpp>

#include <nlohmann/json.hpp>

#include <weir/cli/invocation.hpp>

namespace weir::cli {
namespace {

/// A field's own name may have a dot in it.
const nlohmann::json* field_of_row(const nlohmann::json& row, const std::string& path) {
  if (const auto whole = row.find(path); whole != row.end()) return &*whole;
  const std::size_t dot = path.find('.');
  const auto outer = dot == std::string::npos ? row.end() : row.find(path.substr(0, dot));
  return outer == row.end() ? nullptr : field_of_row(*outer, path.substr(dot + 1));
}

nlohmann::json json_or_discarded(const std::string& text) { return nlohmann::json::parse(text, nullptr, /*allow_exceptions=*/false); }

}  // namespace

RowFilter::RowFilter(const std::vector<std::string>& conditions) {
  for (const std::string& condition : conditions) {
    const std::size_t equals = condition.find('=');
    if (equals == 0 || equals == std::string::npos) throw Misuse("--where expects FIELD=VALUE, not '" + condition + "'");
    conditions_.emplace_back(condition.substr(0, equals), condition.substr(equals + 1));
  }
}

RowFilter::Verdict RowFilter::check(const std::string& row) const {
  if (conditions_.empty()) return {.fits = true};
  const nlohmann::json parsed = json_or_discarded(row);
  bool fits = true;
  for (const auto& [field, value] : conditions_) {
    const nlohmann::json* found = field_of_row(parsed, field);
    if (found == nullptr) return {.missing_field = field};
    fits = fits && (found->is_string() ? found->get_ref<const std::string&>() == value : *found == json_or_discarded(value));
  }
  return {.fits = fits};
}

}  // namespace weir::cli
