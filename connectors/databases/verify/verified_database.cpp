// The target of a verification that is a database.
#include <weir/base/mapped.hpp>
#include <weir/connectors/compared_table.hpp>
#include <weir/connectors/target_catalog.hpp>
#include <weir/connectors/verified_target.hpp>

namespace weir::databases {
namespace {

class VerifiedDatabase final : public VerifiedTarget {
 public:
  explicit VerifiedDatabase(std::unique_ptr<DatabaseReader> reader) : server_{std::move(reader)} {}

  bool has_mark(const std::string& name, std::uint64_t number) override {
    return !server_.run("SELECT 1 FROM weir_markers WHERE lane = '" + name + "' AND number >= " + std::to_string(number)).empty();
  }
  void begin_snapshot() override { server_.reader->begin_snapshot(); }
  void end_snapshot() override { server_.reader->end_snapshot(); }

  std::vector<SourceTable> tables() override {
    const std::string checksum = server_.run("SELECT SUM(checksum) FROM weir_mirror").at(0).at(0).value_or("0");
    if (checksum != checksum_) read_catalog();
    checksum_ = checksum;
    return mapped(tables_, [](const auto& entry) { return entry.second.source; });
  }

  std::set<SchemaVersion> held_tables() override {
    std::set<SchemaVersion> held;
    if (!server_.reader->has(OptionalTable::Backlog)) return held;
    for (const auto& row : server_.run("SELECT source_table FROM weir_mirror_backlog WHERE place = 0"))
      held.insert(std::stoull(row[0].value()));
    return held;
  }

  std::unique_ptr<ComparedRows> rows_of(const SourceTable& table) override { return compared(table); }

  bool has_truncated_rows(const SourceTable& table) override { return tables_.at(table.id).has_truncated_rows; }

  std::optional<RowKeys> orphans(const SourceTable& table, const UnloggedCascade& key, const SourceTable& parent,
                                 std::uint64_t limit) override {
    const auto children = compared(table);
    const auto parents = compared(parent);
    std::string refers = "true";
    std::string matches = "true";
    for (std::size_t place = 0; place < key.columns.size(); ++place) {
      const TargetColumn* const own = children->column(key.columns[place]);
      const TargetColumn* const referenced = parents->column(key.parent_columns.at(place));
      if (own == nullptr || referenced == nullptr) return std::nullopt;
      refers += " AND " + own->name + " IS NOT NULL";
      matches += " AND weir_parent" + referenced->name.substr(std::string_view(kComparedAlias).size()) + " = " + own->name;
    }
    const std::string stored = server_.reader->dialect().quoted(tables_.at(parent.id).stored_as);
    return children->keys_where(refers + " AND NOT EXISTS (SELECT 1 FROM " + stored + " weir_parent WHERE " + matches + ")", limit);
  }

  std::uint64_t take_transferred_bytes() override { return std::exchange(server_.bytes, 0); }

 private:
  void read_catalog() {
    tables_.clear();
    for (const auto& row : server_.run("SELECT id, entry FROM weir_mirror")) {
      const TargetTable table = table_of_entry(std::stoull(row[0].value()), row[1].value());
      if (table.status == TargetTable::Status::Live && !table.has_ended && !table.is_incomplete) tables_[table.source.id] = table;
    }
  }

  std::unique_ptr<ComparedTable> compared(const SourceTable& table) {
    const TargetTable& stored = tables_.at(table.id);
    return std::make_unique<ComparedTable>(server_, table.definition, stored.stored_as, stored.definition);
  }

  MeteredReader server_;
  std::string checksum_;                         // of the catalog
  std::map<SchemaVersion, TargetTable> tables_;  // by the IDs of their source tables
};

}  // namespace

ConnectVerifiedTarget verified_database(ConnectReader connect) {
  return [connect = std::move(connect)](const StopSignal& stop) { return std::make_unique<VerifiedDatabase>(connect(stop)); };
}

}  // namespace weir::databases
