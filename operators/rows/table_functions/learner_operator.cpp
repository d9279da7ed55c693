// "learner":  partition -> the learner
#include <weir/rows/learner_operator.hpp>

#include <utility>

#include <weir/operators/keyed_function.hpp>
#include <weir/operators/trainer.hpp>
#include <weir/rows/learner_columns.hpp>

namespace weir::rows {
namespace {

/// The part of the operator that does not depend on the learner's type.
class LearnerOperator : public ContextOperator {
 public:
  LearnerOperator(FunctionLayout layout, LearnerSpec spec) : layout_(std::move(layout)), spec_(std::move(spec)) {}

  bool opens_ahead() const override { return true; }
  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    state_.emplace(context.state(), [&context] { return context.now(); });
    open_trainer(*state_, {.name = layout_.partitioning.key_table_name("learner"), .state = {.time_to_live = spec_.time_to_live}});
    state_->opened(Codec<std::string>::schema());
  }

  void process(BatchPtr batch, std::uint32_t) override {
    const RowBatch& in = rows_of(*batch);
    keys_.assign(in, layout_.partitioning.key);
    state_->fetch_all(keys_.all());
    const Vectors arguments = in.columns_at(layout_.arguments);
    const Vector* label = arguments.size() > spec_.features ? arguments.back().get() : nullptr;
    const LearnerInput input({arguments.data(), spec_.features}, label);
    std::vector<Vector> added = vectors_for(layout_.added_fields());
    for (Vector& column : added) column.reserve(in.size());
    for (std::size_t row = 0; row < in.size(); ++row) {
      if (row == 0 || keys_[row].bytes != key_) {
        key_ = keys_[row].bytes;
        state_->enter(key_, Lookup{keys_[row].hash});
      }
      learn(input, row, added);
    }
    state_->leave();
    state_->expire_some(in.size() * kExpiryPerRecord);
    context().emit(0, layout_.extend(in, share(std::move(added))));
  }

  void before_snapshot(CheckpointId) override { state_->expire_some(kExpiryPerSnapshot); }

 protected:
  const LearnerSpec& spec() const { return spec_; }

 private:
  virtual void open_trainer(KeyedState& state, const learning::TrainerOptions& options) = 0;
  virtual void learn(const LearnerInput& input, std::size_t row, std::span<Vector> added) = 0;

  FunctionLayout layout_;
  LearnerSpec spec_;
  std::optional<KeyedState> state_;
  RowKeys keys_;
  std::string key_;  // the current key
};

template <class L>
class LearnerOperatorOf final : public LearnerOperator {
 public:
  using LearnerOperator::LearnerOperator;

 private:
  void open_trainer(KeyedState& state, const learning::TrainerOptions& options) override {
    trainer_.declare(context().state(), spec().description);
    trainer_.open(state, options);
  }

  void learn(const LearnerInput& input, std::size_t row, std::span<Vector> added) override {
    input.read(row, input_);
    push_prediction(first_, trainer_.learn(input_, input.label<learning::LabelOf<L>>(row)), added);
  }

  const L& first_ = std::get<L>(spec().learner);
  learning::Trainer<L> trainer_{first_};
  typename L::Input input_{};
};

}  // namespace

OperatorFactory learner_operator(FunctionLayout layout, LearnerSpec spec) {
  return [layout = std::move(layout), spec = std::move(spec)] {
    const auto make = [&]<class L>(const L&) -> std::unique_ptr<Operator> { return std::make_unique<LearnerOperatorOf<L>>(layout, spec); };
    return std::visit(make, spec.learner);
  };
}

}  // namespace weir::rows
