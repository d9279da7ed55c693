// Decodes committed events for each scan of their table. While a table is copied, it emits only the changes of rows that the copy has
// emitted already.
#pragma once

#include <unordered_map>

#include <weir/mysql/cascade_effects.hpp>
#include <weir/mysql/copy_order.hpp>
#include <weir/mysql/image_decoder.hpp>
#include <weir/mysql/schema_tracker.hpp>

namespace weir::mysql::cdc {

/// What the log has done, while a chunk was read, to the rows that have not been emitted.
struct ChunkWindow {
  const ScanProgress* progress;
  Ancestors ancestors;
  std::unordered_map<std::string, std::string> rows = {};  // the newest row of each key; empty if it was deleted
  std::size_t bytes = 0;
  bool is_incomplete = false;  // there were changes that `rows` does not show
};

class ChangeRouter {
 public:
  /// The transaction that the events belong to.
  struct Transaction {
    const binlog::Gtid* gtid = nullptr;
    bool is_divisible = false;                       // it may be emitted in several batches, so its rows are counted
    std::map<std::string, std::uint64_t> seen = {};  // as in LogPosition::partial
    std::uint64_t skip_rows = 0;                     // of the next row event
  };

  ChangeRouter(CaptureSession& session, SchemaTracker& schemas) : session_(session), schemas_(schemas) {}

  void route(const binlog::Event& event, Transaction& transaction);
  /// Call between transactions.
  void trim_cache();

  std::optional<ChunkWindow> window;

 private:
  struct Binding {
    const ScanProgress* progress;
    RowShapePtr shape;
    binlog::ImageDecoder decoder;
    CopyOrder order;
    bool mirrors_by_key;
  };
  struct MappedTable {
    std::string body;
    TableName name;
    std::uint64_t version = 0;
    std::vector<Binding> bindings;
    bool has_cascade_effects = false;
  };
  struct RowPair {
    std::string before;
    std::string after;
  };

  void bind(MappedTable& mapped);
  std::optional<TableSchema> schema_for(const TableName& name, const std::vector<binlog::LoggedColumn>& logged);
  binlog::ImageDecoder make_decoder(const RowShape& shape, const std::vector<binlog::LoggedColumn>& logged);
  void route_rows(const binlog::Event& event, Transaction& transaction);
  void decode(const MappedTable& mapped, Binding& binding, binlog::RowImages rows, Transaction& transaction);
  void route_during_copy(Binding& binding, const std::vector<RowPair>& changes);
  bool may_cascade_into_window(const RowShape& shape, const RowPair& change) const;
  void record_in_window(Binding& binding, const std::string& key, std::string_view row);
  void emit(std::string_view before, std::string_view after);

  CaptureSession& session_;
  SchemaTracker& schemas_;
  CascadeEffects cascades_{session_};
  std::unordered_map<std::uint64_t, MappedTable> tables_;
  RowPair change_;
};

}  // namespace weir::mysql::cdc
