#include <weir/lake/table_sink.hpp>

#include <algorithm>
#include <deque>

#include <weir/connectors/server_thread.hpp>
#include <weir/dataflow/late_publishing.hpp>
#include <weir/lake/library.hpp>
#include <weir/parquet/parquet_reader.hpp>
#include <weir/record/calendar.hpp>

namespace weir::lake {

struct StagedFile {
  DataFile data;
  std::string unsent = {};  // all its bytes, until the store has them
};
WEIR_LAZY_RECORD(StagedFile, data, unsent);

/// One entry of state, so that a lane stays with one task.
struct StagedLane {
  std::string lane;
  std::string location;
  std::vector<std::string> partitioned_by;
  std::vector<StagedFile> files = {};
};
WEIR_LAZY_RECORD(StagedLane, lane, location, partitioned_by, files);

namespace {

/// Holds a task's uncommitted files, and runs the thread that commits them. Public functions rethrow that thread's failure.
class TableCommitter {
 public:
  TableCommitter(const LakeWriting& writing, const TableShape& shape, OperatorContext& context)
      : format_(writing.format), partitioned_by_(shape.partitioned_by), thread_(context) {
    try {
      folder_ = writing.server ? stored_table_folder(*writing.server, writing.path, thread_.stop()) : local_table_folder(writing.path);
      location_ = folder_->location();
      log_ = writing.format == LakeFormat::Delta ? delta_log(*folder_, shape) : iceberg_log(*folder_, shape);
      naming_table([&] { schema_ = log_->refresh(); });
    } catch (const Failure& failure) {
      if (thread_.checking()) throw PermanentFailure(failure.what());
      throw;
    }
    thread_.end_checking();
  }

  const ParquetField& schema() const { return schema_; }

  void start(std::vector<StagedLane> restored) {
    for (StagedLane& lane : restored) {
      std::erase_if(lane.files, [marker = log_->marker(lane.lane)](const StagedFile& file) { return file.data.number <= marker; });
      if (!lane.files.empty()) require_committable(lane);
      for (StagedFile& file : lane.files) {
        unsent_bytes_ += file.unsent.size();
        waiting_.push_back({lane.lane, std::move(file), 0});
      }
    }
    thread_.start([this] { naming_table([&] { serve(); }); });
  }

  void add(const std::string& lane, StagedFile file) {
    const auto lock = thread_.lock();
    unsent_bytes_ += file.unsent.size();
    waiting_.push_back({lane, std::move(file), kNotCovered});
    thread_.notify();
  }

  std::vector<StagedLane> snapshot(CheckpointId checkpoint) {
    const auto lock = thread_.lock();
    std::vector<StagedLane> lanes;
    for (Waiting& waiting : waiting_) {
      waiting.checkpoint = std::min(waiting.checkpoint, checkpoint);
      if (lanes.empty() || lanes.back().lane != waiting.lane) lanes.push_back({waiting.lane, location_, partitioned_by_});
      lanes.back().files.push_back(waiting.file);
    }
    return lanes;
  }

  /// Returns whether the table has all that the checkpoint covers.
  bool release(CheckpointId complete) {
    const auto lock = thread_.lock();
    released_ = std::max(released_, complete);
    thread_.notify();
    return waiting_.empty() || waiting_.front().checkpoint > complete;
  }

  bool has_room() const {
    constexpr std::size_t kMostUnsentBytes = 64 << 20;  // as other sinks to servers hold
    const auto lock = thread_.lock();
    return unsent_bytes_ < kMostUnsentBytes;
  }

 private:
  static constexpr CheckpointId kNotCovered = std::numeric_limits<CheckpointId>::max();
  struct Waiting {
    std::string lane;
    StagedFile file;          // only the thread changes or removes it, so the thread reads it without the lock
    CheckpointId checkpoint;  // the first that covers it
  };

  void naming_table(const std::function<void()>& work) const {
    const std::string head = "cannot append to the table " + location_ + ": ";
    try {
      work();
    } catch (const PermanentFailure& failure) {
      throw PermanentFailure(head + failure.what());
    } catch (const Json::exception& error) {
      throw PermanentFailure(head + "its metadata is corrupt: " + error.what());
    }
  }

  void require_committable(const StagedLane& lane) {
    for (const StagedFile& file : lane.files) {
      if (file.unsent.empty() ? folder_->has(file.data.name) : lane.location == location_) continue;
      throw PermanentFailure("the table " + location_ + " lacks rows that the job wrote to " + lane.location + "/" + file.data.name +
                             "; continue with that table, restore the file, or start over");
    }
    const auto former = [&](const std::string& what) {
      return "the job has files for the former " + what + " of " + location_ + "; change them back until it has resumed";
    };
    if (lane.partitioned_by != partitioned_by_) throw PermanentFailure(former("partitions"));
    if (format_ == LakeFormat::Iceberg) return;   // its columns have ids, and their types only widen
    const StagedFile& file = lane.files.front();  // all of a lane have the same columns
    std::string bytes = file.unsent.empty() ? required_file(*folder_, file.data.name) : file.unsent;
    try {
      ParquetReader({file.data.name, parquet_in_memory(std::move(bytes)), schema_}).read(1);
    } catch (const PermanentFailure& unfit) {
      throw PermanentFailure(former("columns") + ": " + unfit.what());
    }
  }

  void serve() {
    const auto is_due = [&] { return !waiting_.empty() && waiting_.front().checkpoint <= released_; };
    for (auto lock = thread_.lock(); thread_.await(lock, [&] { return unsent_bytes_ > 0 || is_due(); }); lock.lock()) {
      const auto unsent = std::ranges::find_if(waiting_, [](const Waiting& waiting) { return !waiting.file.unsent.empty(); });
      if (unsent != waiting_.end() && (unsent->checkpoint <= released_ || !is_due())) send(unsent->file, lock);
      else commit_first_lane(lock);
      lock.unlock();
      thread_.answered();
    }
  }

  void send(StagedFile& file, ServerThread::Lock& lock) {
    lock.unlock();
    folder_->replace(file.data.name, file.unsent);
    lock.lock();
    unsent_bytes_ -= std::exchange(file.unsent, std::string()).size();
  }

  void commit_first_lane(ServerThread::Lock& lock) {
    const std::string lane = waiting_.front().lane;
    std::vector<DataFile> files;
    for (const Waiting& waiting : waiting_) {
      if (waiting.lane == lane && waiting.checkpoint <= released_) files.push_back(waiting.file.data);
    }
    lock.unlock();
    commit(lane, files);
    lock.lock();
    waiting_.erase(waiting_.begin(), waiting_.begin() + std::ssize(files));
  }

  /// Returns only when the table's newest version is seen to have the files.
  void commit(const std::string& lane, std::vector<DataFile> files) {
    // A version that names a missing file breaks every query. Checking before the loop shortens the window for conflicts.
    std::optional<DataFile> gone;
    for (const DataFile& file : files) {
      if (!folder_->has(file.name)) gone = file;
    }
    while (thread_.stop().sleep(Duration(0))) {
      if (log_->refresh() != schema_) throw PermanentFailure("a column that the job writes was changed while it ran");
      const std::int64_t marker = log_->marker(lane);
      std::erase_if(files, [&](const DataFile& file) { return file.number <= marker; });
      if (files.empty()) return;
      if (gone && gone->number > marker)
        throw PermanentFailure("its file " + gone->name + " was removed before its commit, perhaps by a vacuum; restore it or start over");
      log_->append(lane, files);
    }
    throw Failure("the task is stopping");
  }

  const LakeFormat format_;
  const std::vector<std::string> partitioned_by_;
  std::unique_ptr<TableFolder> folder_;
  std::unique_ptr<TableLog> log_;
  std::string location_;
  ParquetField schema_;
  std::deque<Waiting> waiting_;  // lane after lane, each in order
  std::size_t unsent_bytes_ = 0;
  CheckpointId released_ = 0;
  ServerThread thread_;
};

class LakePartStore final : public PartStore {
 public:
  explicit LakePartStore(LakeWriting writing) : writing_(std::move(writing)) {}

  ParquetField open(OperatorContext& context, ParquetField schema) override {
    const TableShape shape{std::move(schema), writing_.partitioned_by};
    require_writable(writing_.format, shape);
    context_ = &context;
    stored_ = &context.state().list<StagedLane>("commits", ChunkKind::Split);
    committer_.emplace(writing_, shape, context).start(std::exchange(*stored_, {}));
    return committer_->schema();
  }

  void add(const std::string& partition, const EncodedParquet& encoded) override {
    const std::string folder = writing_.format == LakeFormat::Iceberg ? "data/" : "";
    const std::string name = folder + "part-" + lane_ + "-" + std::to_string(++files_) + ".parquet";
    StagedFile file{{name, files_, partition, encoded.rows, std::ssize(encoded.bytes)}};
    if (writing_.server) file.unsent = encoded.bytes;
    else local_table_folder(writing_.path)->replace(name, encoded.bytes);
    committer_->add(lane_, std::move(file));
  }

  void before_snapshot(CheckpointId checkpoint) override { *stored_ = committer_->snapshot(checkpoint); }
  void on_complete(CheckpointId checkpoint) override {
    if (!committer_->release(checkpoint)) still_publishing(*context_);
  }
  bool accepts() const override { return committer_->has_room(); }

 private:
  const LakeWriting writing_;
  const std::string lane_ = random_uuid();
  std::int64_t files_ = 0;
  OperatorContext* context_ = nullptr;
  std::vector<StagedLane>* stored_ = nullptr;
  std::optional<TableCommitter> committer_;
};

/// Delta keeps the value as a text, and one that readers cannot parse breaks every query.
void require_delta_partition(const ParquetField& field, const Json& value) {
  constexpr std::int64_t kFirstDay = -719'162;  // 0001-01-01
  constexpr std::int64_t kLastDay = 2'932'896;  // 9999-12-31
  if (!field.nullable && value.is_string() && value.get_ref<const std::string&>().empty())
    throw PermanentFailure("the partition column '" + field.name + "' cannot be NULL, but Delta reads an empty string as NULL");
  if (field.type == ParquetType::Date && !value.is_null() && (value < kFirstDay || value > kLastDay))
    throw PermanentFailure("Delta's partitions hold the years 1 to 9999, but '" + field.name + "' is " + to_text(Date{value.get<int>()}));
}

bool repeats_value(const ParquetColumn& column, std::size_t row) {
  if (row == 0 || column.nulls[row] != column.nulls[row - 1]) return false;
  return column.ends.empty() ? column.integers[row] == column.integers[row - 1] : column.text(row) == column.text(row - 1);
}

}  // namespace
}  // namespace weir::lake

namespace weir {

std::unique_ptr<PartStore> table_part_store(LakeWriting writing) { return std::make_unique<lake::LakePartStore>(std::move(writing)); }

void write_table_rows(const ParquetColumn& rows, const LakeWriting& writing, ParquetParts& parts) {
  std::vector<std::size_t> keys(writing.partitioned_by.size());
  std::ranges::transform(writing.partitioned_by, keys.begin(), [&](const auto& name) { return lake::column_index(parts.schema(), name); });
  parts.write(rows, [&](std::size_t row) -> std::optional<std::string> {
    if (std::ranges::all_of(keys, [&](std::size_t key) { return lake::repeats_value(rows.children[key], row); })) return std::nullopt;
    lake::Json values;
    for (const std::size_t key : keys) {
      const ParquetField& field = parts.schema().children[key];
      values.push_back(lake::json_at(rows.children[key], field, row));
      if (writing.format == LakeFormat::Delta) lake::require_delta_partition(field, values.back());
    }
    return values.dump(-1, ' ', false, lake::Json::error_handler_t::replace);  // the file's writer refuses what is not UTF-8
  });
}

}  // namespace weir
