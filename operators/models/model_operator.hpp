// The base class of model operators, independent of the record type. It loads the first version from the job's file or from state, applies
// new versions and commands between batches, runs the shadow version, and reports metrics. Only the first version can fail the job. A later
// version that is rejected causes a warning and is counted.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include <weir/operators/model_options.hpp>
#include <weir/operators/typed_operator.hpp>

namespace weir {

class ModelShelf;

/// The configuration that all tasks of one operator share. A value.
class ModelPlan {
 public:
  /// Throws Failure for invalid options. Does not access any file.
  ModelPlan(ModelOptions options, std::vector<ModelColumn> inputs, std::vector<ModelColumn> outputs);

  const ModelOptions& options() const { return options_; }
  ModelShelf& shelf() const { return *shelf_; }
  const ModelSignature& signature() const;

 private:
  ModelOptions options_;
  std::shared_ptr<ModelShelf> shelf_;  // shared by the operator's factory and its tasks
};

class ModelOperator : public ContextOperator {
 public:
  static constexpr std::uint32_t kVersionsInput = 1;

  explicit ModelOperator(ModelPlan plan);
  ~ModelOperator() override;

  void open(OperatorContext& context) override;
  Progress on_processing_time(ProcessingTime now) override;
  Progress finish() override;
  void before_snapshot(CheckpointId checkpoint) override;

 protected:
  /// Converts scores to the operator's own values. Throws Failure if they do not fit, and may then be called again with other scores.
  using Convert = std::function<void(const ModelScores&)>;

  const ModelSignature& signature() const { return plan_.signature(); }
  /// Returns the name of the version that scored the rows. Falls back to earlier versions on failure, and throws Failure if all fail.
  std::string score(const ModelRows& rows, const Convert& convert);
  void follow(ModelVersion order);

 private:
  class Task;

  ModelPlan plan_;
  std::unique_ptr<Task> task_;
};

}  // namespace weir
