#include <weir/postgres/key_order.hpp>

namespace weir::postgres {
namespace {

bool is_ordered_like_its_text(const KeyColumn& column) { return column.type == "uuid"; }

}  // namespace

std::string KeyOrder::comparable(const KeyColumn& column, const std::string& value) const {
  const bool natural = order_ == CopyOrder::Index || column.is_integer() || is_ordered_like_its_text(column);
  return natural ? value : "convert_to(concat(" + value + "), 'UTF8')";
}

std::string KeyOrder::columns() const {
  return comma_list(key_, [this](const KeyColumn& column) { return comparable(column, quote_name(column.name)); });
}

std::string KeyOrder::row_of(const RowKey& key) const {
  std::size_t next = 0;
  const auto constant = [&](const KeyColumn& column) {
    const std::string collate = column.collation.empty() ? "" : " COLLATE " + column.collation;
    return comparable(column, quote_text(key.at(next++)) + "::" + column.type + collate);
  };
  return "ROW(" + comma_list(key_, constant) + ")";
}

bool KeyOrder::is_behind(const RowKey& key, const RowKey& bound, const Connect& connect) const {
  for (std::size_t i = 0; i < bound.size(); ++i) {
    if (key.at(i) == bound[i]) continue;
    if (key_.at(i).is_integer()) return std::stoll(key[i]) > std::stoll(bound[i]);
    if (order_ == CopyOrder::Text || is_ordered_like_its_text(key_[i])) return key[i] > bound[i];
    return connect().value("SELECT " + row_of(key) + " > " + row_of(bound)) == "t";
  }
  return bound.empty();
}

}  // namespace weir::postgres
