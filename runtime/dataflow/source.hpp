// Where records come from. A source is a set of splits (files, parts of a generator, partitions); a split is read by
// one task, front to back, from a position that checkpoints keep. Implement Source<T> and SplitReader<T>; the engine
// deals splits out to tasks, reads them, finds new ones, and restores positions at any parallelism.
//
// What a pipeline gets is a description with `using Record = …` and `make()`: pipeline.source("name", Csv<R>{.path = p}).
// One that never puts event times into its batches says so, `static constexpr bool has_event_time = false`, and windows
// without event_time() are refused when the pipeline is built.
// A source, like every operator, lives in one task and one thread.
#pragma once

#include <concepts>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/dataflow/operator.hpp>

namespace weir {

/// Where the next record of a split begins. What the numbers mean is the source's business, but `record` is what messages
/// show: a line, an event number.
struct SplitPosition {
  std::int64_t offset = 0;
  std::int64_t record = 0;
  friend auto operator<=>(const SplitPosition&, const SplitPosition&) = default;
};
WEIR_LAZY_RECORD(SplitPosition, offset, record);

/// What became of a read. A reader that waits says why, since only a split that is read to its end may become idle.
struct ReadResult {
  enum class State : std::uint8_t { More, Wait, End };
  enum class Reason : std::uint8_t { NothingNew, CannotRead, StorePosition };
  State state = State::More;
  std::optional<Duration> wait;        // of Wait: when to try again at the latest; empty: when woken
  Reason reason = Reason::NothingNew;  // of Wait

  static ReadResult more() { return {}; }
  static ReadResult end() { return {State::End, {}}; }
  /// The split is read to its end for now. This silence counts towards `idle_after`.
  static ReadResult wait_for(Duration time) { return {State::Wait, time}; }
  static ReadResult nothing_new() { return {State::Wait, {}}; }
  /// There may be records, but they are out of reach: the server is away, they are still being fetched, or a rate holds them back. The
  /// split holds the watermark, also if it was idle, and its silence counts anew.
  static ReadResult cannot_read(std::optional<Duration> wait = {}) { return {State::Wait, wait, Reason::CannotRead}; }
  /// The reader has chosen a start that it could not find again, such as "now", and has put it into position() or its source's state. The
  /// task asks for a checkpoint and reads on when that is complete; in a job without checkpoints, at once. Return it once, before the
  /// first record, and only if the start came from no checkpoint.
  static ReadResult store_position() { return {State::Wait, {}, Reason::StorePosition}; }
};

/// What is left to read of a split. Nothing set: that is not known. One of the two amounts should count as the offsets of its positions do.
struct SplitLag {
  std::optional<std::uint64_t> records = {};
  std::optional<std::uint64_t> bytes = {};
  std::optional<Duration> overdue = {};  // since when the next record has been there; where it is empty the engine estimates that
  bool bounded = false;                  // all is there, and nothing will be added

  bool known() const { return records || bytes; }
};

/// A SplitReader of any records.
class AnySplitReader {
 public:
  virtual ~AnySplitReader() = default;
  virtual ReadResult read_any(AnyBatch& batch, std::size_t max_records) = 0;
  /// Where the next record begins.
  virtual SplitPosition position() const = 0;
  /// For the source's lag; see AnySource::split_lag_at.
  virtual SplitLag split_lag() const { return {}; }
};

template <class T>
class SplitReader : public AnySplitReader {
 public:
  /// Appends up to `max_records` records without blocking. Throws Failure when the split cannot be read.
  virtual ReadResult read(Batch<T>& batch, std::size_t max_records) = 0;

  ReadResult read_any(AnyBatch& batch, std::size_t max_records) final { return read(static_cast<Batch<T>&>(batch), max_records); }
};

/// A Source of any records.
class AnySource {
 public:
  virtual ~AnySource() = default;
  /// The names of all splits, in the order in which they should be read. Called when a task starts, and again every
  /// rediscover() if that is set. Which task reads a split follows from its name: numbers are dealt out in turn, others by
  /// hash; so tasks need not see a new one at the same time. Throws Failure when there are none.
  virtual std::vector<std::string> discover() = 0;
  /// What a split is called that goes by several names on one machine, also in checkpoints that have another of them. Asked only where
  /// one process runs the whole job: machines may differ in what a name means.
  virtual std::string own_name(std::string split) const { return split; }
  /// How often to look for new splits; empty: the splits found at the start are all.
  virtual std::optional<Duration> rediscover() const { return std::nullopt; }
  /// How many splits a task has open at a time.
  virtual std::size_t concurrent_splits() const { return 1; }
  /// Whether a split may be closed for a while, and then opened again where it was, at little cost: so that event time goes through more
  /// of them together than are open.
  virtual bool can_pause() const { return false; }
  /// For the source's lag: of a split that has no reader, or whose reader does not know. Asked about once a second while somebody looks at
  /// the job; it neither waits for a server nor throws.
  virtual SplitLag split_lag_at(const std::string& /*split*/, const SplitPosition&) const { return {}; }
  /// See start_check.hpp.
  virtual void check_start(const StartCheck&) {}

  virtual const RecordType& any_type() const = 0;
  virtual std::unique_ptr<AnySplitReader> open_any(const std::string& split, const SplitPosition& from, OperatorContext& context) = 0;
};

template <class T>
class Source : public AnySource {
 public:
  virtual std::unique_ptr<SplitReader<T>> open(const std::string& split, const SplitPosition& from, OperatorContext& context) = 0;

  const RecordType& any_type() const final { return record_type<T>(); }
  std::unique_ptr<AnySplitReader> open_any(const std::string& split, const SplitPosition& from, OperatorContext& context) override {
    return open(split, from, context);
  }
};

template <class S>
concept SourceDescription = std::copy_constructible<S> && requires(const S& description) {
  typename S::Record;
  { description.make() } -> std::convertible_to<std::unique_ptr<Source<typename S::Record>>>;
};

}  // namespace weir
