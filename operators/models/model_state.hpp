// What a checkpoint holds of a task's model. The bytes are in a ModelTable, and each task adds one item to a union list that says which
// version has which role. Tasks see a command at different moments, so their items may differ: a restored task takes the first one for
// which it has all bytes, and then looks at the commands again. One thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <weir/operators/model_table.hpp>
#include <weir/operators/model_versions.hpp>
#include <weir/state/operator_state.hpp>

namespace weir {

/// What the job has said and the task has done, so that a restored task can tell what is new.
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
