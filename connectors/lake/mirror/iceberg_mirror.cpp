// Checkpoints hold changes in this form; see staged_fields.hpp:
//
//   change := writer:number number action:number (event:field | skips_cascades:number version:number table:field before:field after:field)
#include <weir/lake/iceberg_mirror.hpp>

#include <chrono>
#include <mutex>

#include <weir/connectors/staged_fields.hpp>
#include <weir/lake/library.hpp>
#include <weir/lake/mirror_cascades.hpp>

namespace weir::lake {
namespace {

/// An empty table whose markers say up to which position all tables are complete. Tables come and go, so their own markers do not suffice.
constexpr const char* kProgressTable = "weir_mirror";

class ChangeStager {
 public:
  void operator()(std::string& rows, const void* record) {
    const auto& [table, row, event] = *static_cast<const databases::MirroredChange*>(record);
    stage_number(rows, writer_);
    stage_number(rows, ++number_);
    stage_number(rows, static_cast<std::int64_t>(event != nullptr ? event->action : row->action));
    if (event != nullptr) return stage_field(rows, event->packed());
    stage_number(rows, row->skips_cascades ? 1 : 0);
    stage_number(rows, static_cast<std::int64_t>(table.version));
    stage_field(rows, mirrored_name(table.definition));
    stage_field(rows, row->before.view());
    stage_field(rows, row->after.view());
  }

 private:
  std::int64_t writer_ = std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count();
  std::int64_t number_ = 0;
};

/// Passes the job's token from the task's thread to the publisher's. Both own it.
class SharedFencingToken {
 public:
  void set(const FencingToken& token) {
    const std::lock_guard lock(mutex_);
    token_ = token;
  }
  FencingToken get() {
    const std::lock_guard lock(mutex_);
    return token_;
  }

 private:
  std::mutex mutex_;
  FencingToken token_;
};

class IcebergMirrorPublisher final : public Publisher {
 public:
  IcebergMirrorPublisher(const IcebergMirror& options, std::shared_ptr<databases::SchemaChangeLog> log,
                         std::shared_ptr<SharedFencingToken> token, const PublisherContext& context)
      : database_(options.database), log_(std::move(log)), token_(std::move(token)), target_(options, context) {
    naming_table([&] {
      progress_ = &target_.table(kProgressTable);
      if (!progress_->exists()) progress_->create({{.children = {{.name = "unused", .type = ParquetType::Boolean, .nullable = true}}}});
      rows_.emplace(target_, progress_->folder(), context.sink);
    });
  }

  std::uint64_t publish(const Parcel& parcel) override {
    behavior_ = log_->behavior();
    naming_table([&] {
      target_.table(kProgressTable).fence(token_->get());
      for (StagedFields fields(parcel.rows); !fields.empty();) {
        const ChangePosition position{kMirrorWriters + std::to_string(fields.number()), fields.number()};
        if (static_cast<DatabaseAction>(fields.number()) <= DatabaseAction::Delete) take_row(fields, position);
        else take_event(databases::SchemaEvent::unpacked(fields.field()), position);
      }
      rows_->commit();
    });
    log_->published(std::exchange(published_, {}), behavior_);
    return parcel.number;
  }

  std::string peer() const override { return "the Iceberg namespace " + database_; }

 private:
  void naming_table(const std::function<void()>& work) {
    const auto head = [&] { return "cannot write to the table " + database_ + "." + target_.last_table() + ": "; };
    try {
      work();
    } catch (const PermanentFailure& failure) {
      throw PermanentFailure(head() + failure.what());
    } catch (const Json::exception& error) {
      throw PermanentFailure(head() + "its metadata is corrupt: " + error.what());
    }
  }

  void take_row(StagedFields& fields, const ChangePosition& position) {
    const auto keys = static_cast<MirrorCascades::ForeignKeys>(fields.number());
    const auto version = static_cast<databases::SchemaVersion>(fields.number());
    const std::string name(fields.field());
    const std::string_view before = fields.field();
    const std::string_view after = fields.field();
    if (is_complete(position)) return;
    const MirrorTable& table = target_.table(name);
    if (table.has(position)) return;
    if (!table.source() || table.source()->version != version) refuse_foreign_change();
    TableChanges& changes = target_.changes(name);
    rows_->add(changes, {position, changes.row_of(before), changes.row_of(after)}, keys);
  }

  void take_event(const databases::SchemaEvent& event, const ChangePosition& position) {
    published_.push_back(event.describe());  // the attempt that applied it may not have reported it
    if (is_complete(position)) return;
    if (is_restated(event)) {
      const auto& stored = target_.table(mirrored_name(event.table.definition)).source();
      if (stored && stored->version == event.table.version) return;
    }
    rows_->commit();
    mark({position.writer, position.number - 1});
    if (is_complete(position)) return;  // mark() reloads the progress, and another attempt may be ahead
    log_->admit(published_.back(), behavior_);
    target_.apply(event, position, behavior_);
    mark(position);
  }

  bool is_complete(const ChangePosition& position) const { return progress_->has(position); }
  void mark(const ChangePosition& position) {
    if (!is_complete(position)) target_.table(kProgressTable).mark(position);
  }

  const std::string database_;
  const std::shared_ptr<databases::SchemaChangeLog> log_;
  const std::shared_ptr<SharedFencingToken> token_;
  MirrorNamespace target_;
  std::optional<MirrorCascades> rows_;
  MirrorTable* progress_ = nullptr;
  SchemaChangeBehavior behavior_ = SchemaChangeBehavior::Lenient;
  std::vector<databases::SchemaChange> published_;
};

}  // namespace
}  // namespace weir::lake

weir::databases::MirrorWriterPtr weir::IcebergMirror::writer() const {
  const auto log = std::make_shared<databases::SchemaChangeLog>(policy.schema_changes);
  const auto token = std::make_shared<lake::SharedFencingToken>();
  const auto connect = [options = *this, log, token](const PublisherContext& context) {
    return std::make_unique<lake::IcebergMirrorPublisher>(options, log, token, context);
  };
  return databases::make_mirror_writer(
      {.encode = lake::ChangeStager(), .connect = connect, .parcel_bytes = kStagedBytes, .commits = SinkCommits::Batched}, log,
      [token](const FencingToken& current) { token->set(current); });
}
