#include <weir/connectors/target_dialect.hpp>

#include <charconv>

#include <weir/base/hash.hpp>
#include <weir/base/hex.hpp>
#include <weir/encoding/utf8.hpp>

namespace weir::databases {

Statements TargetDialect::add_column(const std::string& table, const TargetColumn& column, const std::string& backfill) const {
  const std::string alter = "ALTER TABLE " + table;
  const std::string add = alter + " ADD COLUMN " + column.name + " " + column.declared + " NULL";
  if (backfill == "NULL") return {add};
  return {add + " DEFAULT " + backfill, alter + " ALTER COLUMN " + column.name + " SET DEFAULT NULL"};
}

std::string TargetDialect::drop_column(const std::string& table, const std::string& column) const {
  return "ALTER TABLE " + table + " DROP COLUMN " + column;
}

std::string hashed_name(std::string_view name, std::string_view identity) {
  constexpr std::size_t kKeptBytes = 54;
  std::string hashed = std::string(truncated_utf8(name, kKeptBytes)) + '_';
  const std::uint64_t hash = hash_bytes(identity);
  for (unsigned shift = 0; shift < 32; shift += 4) hashed += kHexDigits[hash >> shift & 0xf];
  return hashed;
}

bool is_plain_number(std::string_view text) {
  double ignored = 0;
  return !text.empty() && text.back() >= '0' && text.back() <= '9' &&
         std::from_chars(text.data(), text.data() + text.size(), ignored).ptr == text.data() + text.size();
}

}  // namespace weir::databases
