#include <weir/connectors/database_keeper.hpp>

namespace weir::databases {
namespace {

class DatabaseKeeper final : public TableKeeper {
 public:
  explicit DatabaseKeeper(const Parts& parts) : parts_(parts) {}

  void take(const MirroredChange& change) override { parts_.sink.add(&change); }

  /// The publisher's thread works only on staged changes, so a retry is staged too.
  bool tend(ProcessingTime now) override {
    constexpr Duration kRetryEvery{10'000};
    const MirrorBoard::Retry retry = parts_.board.tables().retry;
    const bool has_new_behavior = std::exchange(behavior_, parts_.log.behavior()) != parts_.log.behavior();
    const bool is_due = now >= next_retry_ || has_new_behavior || retry == MirrorBoard::Retry::AtOnce;
    if (retry == MirrorBoard::Retry::Never || !is_due || is_finished_) return false;
    next_retry_ = now + kRetryEvery;
    const DatabaseChange command{.action = DatabaseAction::Resume};
    take({SourceTable(), &command, nullptr});
    return true;
  }

  std::vector<api::MirrorTableInfo> tables() const override {
    std::vector<api::MirrorTableInfo> tables;
    for (const auto& [id, info] : parts_.board.tables().tables) {
      const SourceTable* const table = parts_.schema.find(id);
      if (table == nullptr && !info.backlog_bytes) continue;
      tables.push_back(info);
      if (table != nullptr) tables.back().name = table->definition.id();
    }
    return tables;
  }

  void finish() override { is_finished_ = true; }

 private:
  const Parts parts_;
  SchemaChangeBehavior behavior_ = parts_.log.behavior();  // at the last retry
  ProcessingTime next_retry_;
  bool is_finished_ = false;
};

}  // namespace

std::unique_ptr<TableKeeper> make_database_keeper(const TableKeeper::Parts& parts) { return std::make_unique<DatabaseKeeper>(parts); }

}  // namespace weir::databases
