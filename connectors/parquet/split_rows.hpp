// Parquet files as the splits of a source, whatever its records are. A position has the hash of the file's footer as its `offset`, and the
// number of rows that were read as its `record`. All of this lives in the task's thread.
#pragma once

#include <map>
#include <set>

#include <weir/connectors/file_rows.hpp>
#include <weir/parquet/split_inputs.hpp>

namespace weir {

class ParquetSplit {
 public:
  /// What the splits of a task share.
  struct Task {
    ParquetField wanted;
    std::set<std::string> missing = {};                                 // columns that it has warned of
    std::map<std::string, std::unique_ptr<ParquetReader>> parked = {};  // of paused splits that would be slow to open again
  };

  /// `task` is owned by the source and its splits.
  ParquetSplit(ParquetReader::Start start, std::shared_ptr<Task> task, OperatorContext& context);
  ~ParquetSplit();
  ParquetSplit(const ParquetSplit&) = delete;
  ParquetSplit& operator=(const ParquetSplit&) = delete;

  /// Hands up to `most` rows to `take`, if there are any.
  ReadResult read(std::size_t most, const std::function<void(const ParquetColumn&)>& take);
  const std::string& name() const { return name_; }
  SplitPosition position() const { return {reader_->position().footer_hash, reader_->position().rows}; }

 private:
  const std::string name_;
  const std::shared_ptr<Task> task_;
  OperatorContext& context_;
  std::unique_ptr<ParquetReader> reader_;
};

/// Reads into records of the type whose schema the split wants.
std::unique_ptr<UntypedReader> parquet_records(std::unique_ptr<ParquetSplit> split);

/// `Base` is AnySource or a Source<T>, and `Place` one of split_inputs.hpp.
template <class Base, class Place>
class ParquetSource : public Base, public Place {
 public:
  ParquetSource(typename Place::Options options, ParquetField wanted)
      : Place(std::move(options)), task_(std::make_shared<ParquetSplit::Task>(ParquetSplit::Task{std::move(wanted)})) {}

  std::vector<std::string> discover() override { return this->found(); }
  std::string own_name(std::string split) const override { return Place::kIsLocal ? absolute_name(split) : split; }
  std::optional<Duration> rediscover() const override { return this->reading().look_every; }
  std::size_t concurrent_splits() const override { return this->reading().side_by_side; }
  bool can_pause() const override { return Place::kIsLocal; }

 protected:
  std::unique_ptr<ParquetSplit> open_split(const std::string& split, const SplitPosition& from, OperatorContext& context) {
    return std::make_unique<ParquetSplit>(ParquetReader::Start{split, this->open_input(split), task_->wanted, {from.offset, from.record}},
                                          task_, context);
  }

 private:
  const std::shared_ptr<ParquetSplit::Task> task_;
};

}  // namespace weir
