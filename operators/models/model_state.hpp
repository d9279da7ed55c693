// The checkpointed state of a task's model. The bytes are in a ModelTable, and each task adds one item to a union list that records the
// role of each version. Tasks see a command at different times, so their items may differ: a restored task takes the first item for which
// it has all bytes, and then checks the commands again. Not thread-safe.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <weir/operators/model_table.hpp>
#include <weir/operators/model_versions.hpp>
#include <weir/state/operator_state.hpp>

namespace weir {

/// The options and commands that the task has applied, so that a restored task can detect which have changed.
struct ModelSettings {
  std::string path;
  std::int64_t first_version = 0;
  std::int64_t version_command = 0;
  std::int64_t shadow_command = 0;
};
WEIR_LAZY_RECORD(ModelSettings, path, first_version, version_command, shadow_command);

class ModelState {
 public:
  /// Declares the state. Borrows it.
  explicit ModelState(OperatorState& state);

  /// Absent when nothing is stored. Throws Failure for state that is corrupt.
  std::optional<ModelSettings> restore(ModelShelf& shelf, ModelVersions& versions);
  void store(const ModelSettings& settings, const ModelVersions& versions);

  struct Roles;

 private:
  ModelTable& table_;
  std::vector<Roles>& roles_;
};

}  // namespace weir
