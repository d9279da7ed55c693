// The bytes of a task's models, as state. They are written as keyed entries, so that an incremental checkpoint has only the models that
// are new. The rows have no key, though: a restore gives a task all rows of each former task that it shares keys with, and so at least
// one whole set of models. Models that are no longer kept stay in the deltas until the next full snapshot.
//
//   row := digest size offset bytes        a piece of the model that has this digest and size
//
// One thread.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include <weir/operators/model_shelf.hpp>
#include <weir/state/table.hpp>

namespace weir {

class ModelTable final : public Table {
 public:
  static constexpr const char* kName = "models";

  /// Sets the models that later snapshots contain.
  void hold(std::vector<SharedModelPtr> models) { held_ = std::move(models); }
  /// The models that were restored whole, by digest.
  std::map<std::uint64_t, std::string> take_restored();

  void freeze(SnapshotMode mode) override;
  bool write_some(std::size_t budget, const ChunkSink& sink) override;
  void discard() override;
  void restore(const StateChunk& chunk) override;
  std::size_t memory_bytes() const override;

 private:
  std::vector<SharedModelPtr> held_;
  std::set<std::uint64_t> stored_;         // digests in the last full snapshot, and in the deltas since
  std::vector<SharedModelPtr> unwritten_;  // of the snapshot; the last one is being written
  std::size_t offset_ = 0;                 // the bytes of that model that are written
  std::map<std::uint64_t, std::string> restored_;
};

}  // namespace weir
