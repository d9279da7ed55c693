#include <weir/connectors/database_mirror.hpp>

#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/base/operator_warning.hpp>
#include <weir/base/text.hpp>
#include <weir/connectors/database_keeper.hpp>
#include <weir/connectors/mirror_transaction.hpp>
#include <weir/connectors/table_states.hpp>

namespace weir::databases {
namespace {

class MirrorPublisher final : public Publisher, private DatabaseSession {
 public:
  MirrorPublisher(std::unique_ptr<TargetDatabase> database, MirrorPolicy policy, MirrorLinks links, std::string sink)
      : database_(std::move(database)),
        policy_(std::move(policy)),
        links_(std::move(links)),
        sink_(std::move(sink)),
        catalog_(*database_),
        literals_(database_->dialect(), policy_.invalid_values, sink_),
        target_{*database_, catalog_, literals_, policy_, links_.log->behavior(), sink_} {
    catalog_.refresh();
    states_ = read_table_states(target_, links_.board->mirror());
    links_.board->show(states_.board);
  }

  std::uint64_t publish(const Parcel& parcel) override { return transaction_->take(parcel); }
  bool has_reached(const std::string& lane, std::uint64_t number) override { return database_->marker(lane) >= number; }
  std::string peer() const override { return database_->properties().title; }
  DatabaseSession* session() override { return this; }

 private:
  void transact(const std::function<void(Publisher&)>& write) override {
    do {
      target_.behavior = links_.log->behavior();
      const std::vector<SchemaVersion> with_letters = map_keys(states_.dead_letters);
      MirrorTransaction::Knowledge knowledge{links_.board->mirror(), {with_letters.begin(), with_letters.end()}};
      while (!transaction_.emplace(target_, *links_.log, knowledge).run([&] { write(*this); })) fail_unless_held(knowledge.faults);
      report(transaction_->outcome());
    } while (transaction_->outcome().has_left_changes);
  }

  void fail_unless_held(const TableHolds& faults) const {
    constexpr std::size_t kMostErrors = 20;
    if (policy_.holds_failed_tables(transaction_->outcome().creates_mirror)) return;
    std::vector<std::string> errors;
    for (const auto& [table, fault] : faults) {
      if (fault.cause == TableHold::Cause::Error && errors.size() < kMostErrors) errors.push_back(fault.reason);
    }
    if (!errors.empty()) throw PermanentFailure(joined(errors, "; "));
    for (const auto& [table, fault] : faults) {
      if (fault.cause == TableHold::Cause::Lock) throw Failure(fault.reason);
    }
  }

  void report(const MirrorTransaction::Outcome& outcome) {
    std::vector<SchemaChange> changes = outcome.changes;
    std::erase_if(changes, [&](const SchemaChange& change) { return change.text.empty() || !reported_.insert(change.version).second; });
    if (!outcome.has_left_changes) reported_.clear();
    links_.log->published(changes, target_.behavior);
    for (const std::string& warning : outcome.warnings) warn(sink_, warning);
    for (const auto& [table, error] : outcome.rejections) {
      if (!states_.dead_letters.contains(table)) warn(sink_, error + "; such rows are set aside in the table weir_mirror_dead_letters");
    }
    if (outcome.has_left_changes && !std::exchange(has_split_, true)) {
      warn(sink_, peer() + " cannot lock all tables in one transaction, so they are written in several; to keep such transactions " +
                      "whole, raise max_locks_per_transaction");
    }
    if (!outcome.may_change_states) return;
    const TableHolds before = std::exchange(states_, read_table_states(target_, links_.board->mirror())).holds;
    report_holds(before, states_.holds);
    links_.board->show(states_.board);
  }

  void report_holds(const TableHolds& before, const TableHolds& after) const {
    using enum TableHold::Cause;
    const auto report = [&](SchemaVersion table, const TableHold& hold, const std::string& what) {
      links_.log->report_table(table, hold.name + what);
    };
    for (const auto& [table, hold] : after) {
      const bool is_known = before.contains(table) && before.at(table).cause == hold.cause && before.at(table).reason == hold.reason;
      if (hold.cause == Approval || hold.cause == CatchingUp || is_known) continue;
      report(table, hold, hold.cause == Pause ? " is paused" : " is held: " + hold.reason);
    }
    for (const auto& [table, hold] : before) {
      if (!after.contains(table)) report(table, hold, " is no longer " + std::string(hold.cause == Pause ? "paused" : "held"));
    }
  }

  bool spill(const LaneRange& range, std::string_view rows) override { return database_->spill_session().spill(range, rows); }
  std::optional<std::string> read_spilled(const LaneRange& range) override { return database_->spill_session().read_spilled(range); }
  void drop_spilled(const LaneRange& range) override {
    if (transaction_->is_writing()) database_->spill_session().drop_spilled(range);
  }

  const std::unique_ptr<TargetDatabase> database_;
  const MirrorPolicy policy_;
  const MirrorLinks links_;
  const std::string sink_;
  TargetCatalog catalog_;
  ValueLiterals literals_;
  MirrorTarget target_;
  TableStates states_;
  std::optional<MirrorTransaction> transaction_;
  std::set<SchemaVersion> reported_;  // by earlier transactions with the same parcels
  bool has_split_ = false;
};

}  // namespace

MirrorWriterPtr make_database_mirror(const ConnectTarget& connect, const MirrorPolicy& policy, std::size_t buffer_bytes,
                                     const CheckTarget& check) {
  const MirrorLinks links(policy.schema_changes);
  const auto publisher = [connect, policy, links](const PublisherContext& context) {
    return std::make_unique<MirrorPublisher>(connect(context), policy, links, context.sink);
  };
  const auto encode = [](std::string& rows, const void* record) { stage_change(rows, *static_cast<const MirroredChange*>(record)); };
  StagingOptions staging{.encode = encode, .connect = publisher, .buffer_bytes = buffer_bytes};
  staging.check_start = check;  // in the initializer, g++ 12 wrongly warns of an uninitialized member
  return make_mirror_writer({std::move(staging), links, make_database_keeper});
}

}  // namespace weir::databases
