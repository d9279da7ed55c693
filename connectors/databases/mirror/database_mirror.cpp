#include <weir/connectors/database_mirror.hpp>

#include <weir/base/operator_warning.hpp>
#include <weir/connectors/change_applier.hpp>
#include <weir/connectors/staged_fields.hpp>

namespace weir::databases {
namespace {

constexpr std::int64_t kSkipsCascades = 256;

void stage_mirrored(std::string& rows, const void* record) {
  const auto& [table, row, event] = *static_cast<const MirroredChange*>(record);
  if (event != nullptr) {
    stage_number(rows, static_cast<std::int64_t>(event->action));
    return stage_field(rows, event->packed());
  }
  stage_number(rows, static_cast<std::int64_t>(row->action) + (row->skips_cascades ? kSkipsCascades : 0));
  stage_number(rows, static_cast<std::int64_t>(table.id));
  stage_field(rows, row->before.view());
  stage_field(rows, row->after.view());
}

/// Most transactions have only rows, and take one pass. At the first schema event, that pass stops writing and only plans the DDL. It is
/// then rolled back, the DDL runs, and a second pass writes all rows into the final tables.
class MirrorPublisher final : public Publisher, private DatabaseSession {
 public:
  MirrorPublisher(std::unique_ptr<TargetDatabase> database, const MirrorPolicy& policy, std::shared_ptr<SchemaChangeLog> log,
                  std::string sink)
      : database_(std::move(database)),
        log_(std::move(log)),
        sink_(std::move(sink)),
        catalog_(*database_),
        literals_(database_->dialect(), policy.invalid_values, sink_),
        target_{*database_, catalog_, literals_, log_->behavior(), policy.existing_rows} {}

  std::uint64_t publish(const Parcel& parcel) override {
    const std::uint64_t marker = database_->marker(parcel.lane);
    const bool is_new = marker <= parcel.after;
    if (marker < parcel.after) {
      throw PermanentFailure(peer() + " has lost changes that it had committed; start the job without its state to copy the source again");
    }
    if (is_new) database_->set_marker(parcel);
    for (StagedFields fields(parcel.rows); !fields.empty();) {
      const std::int64_t kind = fields.number();
      const auto action = static_cast<DatabaseAction>(kind % kSkipsCascades);
      if (action > DatabaseAction::Delete) {
        const SchemaEvent event = SchemaEvent::unpacked(fields.field());
        if (is_new) take(event);
        else if (is_first_pass_) changes_.push_back(event.describe());  // the attempt that committed it may not have reported it
        continue;
      }
      const auto table = static_cast<SchemaVersion>(fields.number());
      const RowChange change{action, kind >= kSkipsCascades, fields.field(), fields.field()};
      if (is_new && applier_) applier_->apply(table, change);
    }
    return is_new ? parcel.number : std::min(marker, parcel.number);  // later parcels may have unreported changes too
  }

  bool has_reached(const std::string& lane, std::uint64_t number) override { return database_->marker(lane) >= number; }
  std::string peer() const override { return database_->properties().title; }
  DatabaseSession* session() override { return this; }

 private:
  void transact(const std::function<void(Publisher&)>& write) override {
    target_.behavior = log_->behavior();
    database_->begin();
    catalog_.refresh();
    database_->run("SAVEPOINT weir_mirror");
    evolution_.emplace(target_);
    applier_.emplace(target_);
    is_first_pass_ = true;
    write(*this);
    if (applier_) applier_->flush();
    else evolve_and_write(write);
    database_->commit();
    log_->published(std::exchange(changes_, {}), target_.behavior);
  }

  void evolve_and_write(const std::function<void(Publisher&)>& write) {
    database_->run("ROLLBACK TO SAVEPOINT weir_mirror");
    alter();
    catalog_.identify_tables();
    for (const std::string& warning : evolution_->warnings()) warn(sink_, warning);
    applier_.emplace(target_);
    is_first_pass_ = false;
    write(*this);
    applier_->flush();
    evolution_->reveal_tables();
    alter();
  }

  void alter() {
    catalog_.save();
    if (const Statements statements = evolution_->take_statements(); !statements.empty()) database_->alter(statements);
  }

  void take(const SchemaEvent& event) {
    if (!is_first_pass_) return applier_->apply(event);
    applier_.reset();
    log_->admit(changes_.emplace_back(event.describe()), target_.behavior);
    evolution_->verify_tables(event);
    if (evolution_->is_needed(event)) evolution_->plan(event);
  }

  bool spill(const LaneRange& range, std::string_view rows) override { return database_->spill_session().spill(range, rows); }
  std::optional<std::string> read_spilled(const LaneRange& range) override { return database_->spill_session().read_spilled(range); }
  void drop_spilled(const LaneRange& range) override {
    if (applier_) database_->spill_session().drop_spilled(range);
  }

  const std::unique_ptr<TargetDatabase> database_;
  const std::shared_ptr<SchemaChangeLog> log_;
  const std::string sink_;
  TargetCatalog catalog_;
  ValueLiterals literals_;
  MirrorTarget target_;

  // Of the current transaction.
  bool is_first_pass_ = true;
  std::optional<SchemaEvolution> evolution_;
  std::optional<ChangeApplier> applier_;  // empty while the first pass only plans
  std::vector<SchemaChange> changes_;
};

}  // namespace

MirrorWriterPtr make_database_mirror(const ConnectTarget& connect, const MirrorPolicy& policy, std::size_t buffer_bytes,
                                     const CheckTarget& check) {
  const auto log = std::make_shared<SchemaChangeLog>(policy.schema_changes);
  const auto publisher = [connect, policy, log](const PublisherContext& context) {
    return std::make_unique<MirrorPublisher>(connect(context), policy, log, context.sink);
  };
  StagingOptions staging{.encode = stage_mirrored, .connect = publisher, .buffer_bytes = buffer_bytes};
  staging.check_start = check;  // in the initializer, g++ 12 wrongly warns of an uninitialized member
  return make_mirror_writer(std::move(staging), log);
}

}  // namespace weir::databases
