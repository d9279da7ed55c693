// Parquet files as the splits of a source, whatever its records are. A position has the hash of the file's footer as its `offset`, and the
// number of rows that were read or skipped as its `record`. All of this lives in the task's thread.
#pragma once

#include <map>
#include <set>

#include <weir/connectors/file_rows.hpp>
#include <weir/parquet/parquet_reader.hpp>
#include <weir/parquet/split_inputs.hpp>

namespace weir {

/// Warns of the columns that the file lacks, except those in `warned`, and adds them there.
void warn_of_missing_columns(ParquetFile& file, std::set<std::string>& warned, OperatorContext& context);

/// `Reader` has read() and file() as ParquetReader has.
template <class Reader>
class ParquetSplit {
 public:
  /// What the splits of a task share.
  struct Task {
    ParquetField wanted;
    std::set<std::string> missing = {};                          // columns that it has warned of
    std::map<std::string, std::unique_ptr<Reader>> parked = {};  // of paused splits that would be slow to open again
  };

  /// `task` is owned by the source and its splits.
  ParquetSplit(std::unique_ptr<Reader> reader, std::shared_ptr<Task> task, OperatorContext& context)
      : task_(std::move(task)), context_(context), reader_(std::move(reader)) {
    const auto parked = task_->parked.extract(name());
    if (parked && parked.mapped()->file().position() == reader_->file().position()) reader_ = std::move(parked.mapped());
  }
  ~ParquetSplit() {
    constexpr std::int64_t kFewRows = 4096;   // a new reader decodes as many anyway
    constexpr std::size_t kMostParked = 128;  // each has an open file, and a page of each column
    const ParquetFile& file = reader_->file();
    if (!file.has_ended() && file.rows_into_group() > kFewRows && task_->parked.size() < kMostParked)
      task_->parked[file.name()] = std::move(reader_);
  }
  ParquetSplit(const ParquetSplit&) = delete;
  ParquetSplit& operator=(const ParquetSplit&) = delete;

  /// Hands up to `most` rows to `take`, if there are any.
  template <class Take>
  ReadResult read(std::size_t most, const Take& take) {
    constexpr Duration kLookAgain{200};  // at a file that is being written; an object's bytes wake the task
    auto rows = reader_->read(most);
    warn_of_missing_columns(reader_->file(), task_->missing, context_);
    if (!rows) return reader_->file().has_ended() ? ReadResult::end() : ReadResult::cannot_read(kLookAgain);
    take(*rows);
    return ReadResult::more();
  }
  const std::string& name() const { return reader_->file().name(); }
  SplitPosition position() const { return {reader_->file().position().footer_hash, reader_->file().position().rows}; }

 private:
  const std::shared_ptr<Task> task_;
  OperatorContext& context_;
  std::unique_ptr<Reader> reader_;
};

/// Reads into records of the type whose schema the split wants.
std::unique_ptr<UntypedReader> parquet_records(std::unique_ptr<ParquetSplit<ParquetReader>> split);

/// `Base` is AnySource or a Source<T>, and `Place` one of split_inputs.hpp.
template <class Base, class Place, class Reader = ParquetReader>
class ParquetSource : public Base, public Place {
 public:
  using Split = ParquetSplit<Reader>;

  ParquetSource(typename Place::Options options, ParquetField wanted)
      : Place(std::move(options)), task_(std::make_shared<typename Split::Task>(typename Split::Task{std::move(wanted)})) {}

  void check_start(const StartCheck& /*check*/) override {
    if constexpr (!Place::kIsLocal) this->check_store();
  }
  std::vector<std::string> discover() override { return this->found(); }
  std::string own_name(std::string split) const override { return Place::kIsLocal ? absolute_name(split) : split; }
  std::optional<Duration> rediscover() const override { return this->reading().look_every; }
  std::size_t concurrent_splits() const override { return this->reading().side_by_side; }
  bool can_pause() const override { return Place::kIsLocal; }

 protected:
  /// `arguments` go to the reader's constructor.
  template <class... Arguments>
  std::unique_ptr<Split> open_split(const std::string& split, const SplitPosition& from, OperatorContext& context,
                                    const Arguments&... arguments) {
    ParquetFile::Start start{split, this->open_input(split), task_->wanted, {from.offset, from.record}};
    return std::make_unique<Split>(std::make_unique<Reader>(std::move(start), arguments...), task_, context);
  }

 private:
  const std::shared_ptr<typename Split::Task> task_;
};

}  // namespace weir
