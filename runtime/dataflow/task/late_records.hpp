// Makes lateness a function of the input. An operator's watermark is the minimum over all splits, so whether a record is behind it depends on
// how fast the other splits are read. A record that is behind the watermark of its own split carries that watermark (Origin::watermark).
// The task keeps the record here until the operator's watermark gets there, stops the operator at exactly that watermark, and delivers the
// record. So every operator, with the logic that it has for late records, gives the result of one particular order of arrival.
//
//   split A:  .. 60  [2, late by 59] ..        operator:  .. watermark 59, record 2, watermark 70 ..
//   split B:  .. 10  ..  71 ..
//
// Records that are on time never overtake each other. For an operator with one input they also stay behind the late ones, up to a limit, so
// that a single split keeps its order while the source's tasks without a split have not yet reported that.
//
// An operator with several inputs may treat two late records differently depending on which comes first. So at one watermark those of the
// first input go first: the others wait until a greater watermark shows that all of them have arrived.
//
// Held records are part of the operator's state, and move with their keys:
//
//   table := (input, watermark, in order?, schema of the rows or "" for that of the input's previous item, packed rows)*
//
// A resource, owned by the operator's state. One thread.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/dataflow/task_parts.hpp>

namespace weir {

struct StoredLateBatch {
  std::uint32_t input = 0;
  EventTime watermark;
  bool in_order = false;
  std::string schema;
  std::string rows;
};
WEIR_LAZY_RECORD(StoredLateBatch, input, watermark, in_order, schema, rows);

class LateRecords final : public Table {
 public:
  struct Held {
    BatchPtr batch;
    std::uint32_t input = 0;
  };

  /// `horizon` is the operator's lateness_horizon().
  LateRecords(StateScope scope, std::vector<NodeInput> inputs, Duration horizon);
  ~LateRecords() override;

  /// Whether the operator may have the batch at once. Otherwise add() it.
  bool passes(const AnyBatch& batch, std::uint32_t input) const {
    return is_due({batch.origin.watermark, input}) && in_order_.empty() && !has_due();
  }
  /// A part of the batch, and of earlier ones, may become due.
  void add(BatchPtr batch, std::uint32_t input);

  /// The watermark that the next batch waits for; EventTime::max() if nothing is held.
  EventTime next_watermark() const;
  /// Records that the operator has finished processing this watermark.
  void reach(EventTime watermark) { reached_ = std::max(reached_, watermark); }
  /// Records that the operator's inputs have reached this watermark, and that the operator is advancing to it.
  void aim_at(EventTime watermark) { target_ = std::max(target_, watermark); }
  bool has_due() const {
    return (!by_watermark_.empty() && is_due(by_watermark_.begin()->first)) ||
           (!in_order_.empty() && in_order_.front().watermark <= reached_);
  }
  /// Removes the next batch. Requires has_due().
  Held take();
  /// Returns the unprocessed rest of the batch that was taken last.
  void put_back(Held rest);

  /// Keeps those of the restored records whose keys belong to this task. Throws Failure if they cannot be read.
  void load();

  void freeze(SnapshotMode mode) override;
  bool write_some(std::size_t budget, const ChunkSink& sink) override;
  void discard() override;
  void restore(const StateChunk& chunk) override;
  void forget_items() override;
  std::string row_schema() const override;
  std::size_t memory_bytes() const override;

 private:
  struct Queued {
    EventTime watermark;
    Held held;
  };

  /// When a batch is delivered.
  struct Turn {
    EventTime watermark;
    std::uint32_t input = 0;
    friend auto operator<=>(const Turn&, const Turn&) = default;
  };

  bool is_due(const Turn& turn) const {
    return turn.watermark == EventTime::min() || (turn.watermark <= reached_ && (turn.input == 0 || turn.watermark < target_));
  }
  std::optional<EventTime> place_in_order(const AnyBatch& batch) const;
  void separate_first();
  void separate(Held held);
  void insert(EventTime watermark, Held held);
  bool has_room();
  BatchPtr own_part(BatchPtr batch, Partitioner& owners) const;

  StateScope scope_;
  std::vector<NodeInput> inputs_;
  Duration horizon_;
  EventTime reached_ = EventTime::min();
  EventTime target_ = EventTime::min();
  std::multimap<Turn, Held> by_watermark_;  // late records; under the least time, those that are due whatever the watermark
  std::size_t weight_ = 0;                  // of these, in records
  std::deque<Queued> in_order_;             // whole batches, all of which arrived after those above
  std::size_t in_order_weight_ = 0;
  bool warned_ = false;
  std::unique_ptr<ListState<StoredLateBatch>> stored_;
};

}  // namespace weir
