// What the operators of models share, whatever their records are: they begin with the job's file or with their state, follow versions and
// commands between batches, run the shadow, and show all of it as metrics. Only the first version can fail the job; a later one that is
// refused is a warning and a count.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include <weir/operators/model_options.hpp>
#include <weir/operators/typed_operator.hpp>

namespace weir {

class ModelShelf;

/// What the tasks of one operator are made from. A value.
class ModelPlan {
 public:
  /// Throws Failure for options that make no sense. Looks at no file.
  ModelPlan(ModelOptions options, std::vector<ModelColumn> inputs, std::vector<ModelColumn> outputs);

  const ModelOptions& options() const { return options_; }
  ModelShelf& shelf() const { return *shelf_; }
  const ModelSignature& signature() const;

 private:
  ModelOptions options_;
  std::shared_ptr<ModelShelf> shelf_;  // of the operator's factory and its tasks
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
  /// Turns scores into the operator's own values, and throws Failure for those that do not fit. May then be called again.
  using Convert = std::function<void(const ModelScores&)>;

  const ModelSignature& signature() const { return plan_.signature(); }
  /// Returns the name of the version that has scored. Where the serving one fails, those before it are tried. Throws Failure when all fail.
  std::string score(const ModelRows& rows, const Convert& convert);
  void follow(ModelVersion order);

 private:
  class Task;

  ModelPlan plan_;
  std::unique_ptr<Task> task_;
};

}  // namespace weir
