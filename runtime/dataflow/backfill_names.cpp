#include <weir/dataflow/backfill_names.hpp>

#include <charconv>

namespace weir::backfill {
namespace {

constexpr std::string_view kHiddenPrefix = "backfill ";
constexpr std::string_view kIncompleteItem = "incomplete:";

}  // namespace

bool is_option(std::string_view name) { return name.starts_with(kModeOption); }

std::string hidden_name(std::uint64_t change, std::string_view role, std::string_view name) {
  return std::string(kHiddenPrefix).append(std::to_string(change)).append(role.empty() ? "" : " ").append(role).append(": ").append(name);
}

std::uint64_t change_of(std::string_view name) {
  std::uint64_t change = 0;
  if (name.starts_with(kHiddenPrefix) && name.find(": ") != std::string_view::npos)
    std::from_chars(name.data() + kHiddenPrefix.size(), name.data() + name.size(), change);
  return change;
}

std::size_t prefix_size(std::string_view name) { return change_of(name) == 0 ? 0 : name.find(": ") + 2; }

bool is_hidden_edge(std::string_view label) {
  const std::size_t arrow = label.rfind(std::string(">").append(kHiddenPrefix));
  return arrow != std::string_view::npos && change_of(label.substr(arrow + 1)) != 0;
}

std::string to_list(const std::vector<std::string>& items) {
  std::string list;
  for (const std::string& item : items) {
    if (&item != items.data()) list += ';';
    for (const char c : item) list.append(c == ';' || c == '\\' ? "\\" : "").push_back(c);
  }
  return list;
}

std::vector<std::string> from_list(std::string_view list) {
  std::vector<std::string> items(list.empty() ? 0 : 1);
  for (std::size_t at = 0; at < list.size(); ++at) {
    if (list[at] == ';') items.emplace_back();
    else items.back() += list[list[at] == '\\' && at + 1 < list.size() ? ++at : at];
  }
  return items;
}

std::string list_of_pairs(const std::map<std::string, std::string>& pairs) {
  std::vector<std::string> items;
  for (const auto& [name, value] : pairs) items.insert(items.end(), {name, value});
  return to_list(items);
}

std::map<std::string, std::string> pairs_of_list(std::string_view list) {
  const std::vector<std::string> items = from_list(list);
  std::map<std::string, std::string> pairs;
  for (std::size_t at = 0; at + 1 < items.size(); at += 2) pairs[items[at]] = items[at + 1];
  return pairs;
}

std::vector<std::string> incomplete_results(std::string_view list) {
  std::vector<std::string> names;
  for (const std::string& item : from_list(list)) {
    if (item.starts_with(kIncompleteItem)) names.push_back(item.substr(kIncompleteItem.size()));
  }
  return names;
}

std::string with_incomplete_results(std::string_view list, const std::vector<std::string>& names) {
  std::vector<std::string> items = from_list(list);
  std::erase_if(items, [](const std::string& item) { return item.starts_with(kIncompleteItem); });
  for (const std::string& name : names) items.push_back(std::string(kIncompleteItem) + name);
  return to_list(items);
}

}  // namespace weir::backfill
