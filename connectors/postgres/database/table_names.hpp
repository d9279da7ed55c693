// Follows the renames and drops of a database's tables. The log names a table before its first change after a rename, so that change is
// never emitted under the old name. Other renames, and all drops, show only in the catalog. For the thread of a feed.
#pragma once

#include <weir/postgres/capture_session.hpp>
#include <weir/postgres/source_catalog.hpp>

namespace weir::postgres {

/// The first entry of the progress is no table. It holds the position in the log, even while no table has one.
inline constexpr std::size_t kFirstTable = 1;

/// True for a name that TableNames has generated for the table with this OID.
bool is_generated_name(const std::string& name, std::uint32_t table);

class TableNames {
 public:
  struct Name {
    std::string schema;
    std::string name;

    static Name of(const databases::TableDefinition& table) { return {table.schema, table.name}; }
    friend auto operator<=>(const Name&, const Name&) = default;
  };

  /// `hand_on` passes a step to the session.
  TableNames(const CaptureSession& session, std::function<void(Captured)> hand_on) : session_(session), hand_on_(std::move(hand_on)) {}

  /// The log must have been read up to that state of the catalog.
  void follow_catalog(const SourceTables& tables);
  /// Gives a table the name that the log has for it. `later` is a state of the catalog that the log has yet to reach. It decides what
  /// becomes of a table that still has this name. If `later` lacks that table, the log may still have changes of it, so it is named like an
  /// archive until the catalog check drops it.
  void follow_log(std::size_t index, const Name& logged, const SourceTables& later);
  /// This changes the indexes of the tables after it.
  void drop(std::size_t index);

 private:
  const CaptureProgress& progress(std::size_t index) const { return session_.progress()[index]; }
  databases::TableDefinition definition(std::size_t index) const { return databases::unpack_definition(progress(index).definition); }
  /// The indexes of the tables in the stream.
  std::map<Name, std::size_t> current_names() const;
  Name temporary_name(std::size_t index) const;
  Name displaced_name(std::size_t index) const;
  void rename(std::size_t index, const Name& name);

  const CaptureSession& session_;
  const std::function<void(Captured)> hand_on_;
};

}  // namespace weir::postgres
