#include <doctest/doctest.h>

#include <weir/connectors/change_watch.hpp>
#include <weir/connectors/packed_row.hpp>

using namespace weir;
using namespace weir::databases;

namespace {

/// Returns the keys whose deletions are still emitted after the source has inserted 'abc'.
std::vector<std::string> deletions_beside_insert(const std::string& collation) {
  const auto row = [](const std::string& key) {
    std::string packed;
    pack_text(packed, key);
    return packed;
  };
  ChangeWatch watch;
  watch.start({{.name = "t", .columns = {{"k", {.kind = TypeKind::String, .collation = collation}}}, .key = {0}}});
  std::vector<ChangeWatch::Repair> repairs;
  for (const char* key : {"abc", "ABC ", "abd"}) repairs.push_back({key, {DatabaseAction::Delete, "t", row(key)}});
  watch.repair(std::move(repairs));
  watch.observe({DatabaseAction::Insert, "t", {}, row("abc")});
  std::vector<DatabaseChange> records;
  watch.take_repairs(records);
  std::vector<std::string> keys;
  keys.reserve(records.size());
  for (const DatabaseChange& record : records) keys.emplace_back(unpack(record.before.view()).front().text);
  return keys;
}

TEST_CASE("a repair does not touch a key that has changed meanwhile, or one that its collation may take for equal") {
  CHECK(deletions_beside_insert("") == std::vector<std::string>{"ABC ", "abd"});
  CHECK(deletions_beside_insert("utf8mb4_general_ci") == std::vector<std::string>{"abd"});
}

}  // namespace
