#include <weir/rows/evaluator.hpp>

#include <algorithm>
#include <cstring>
#include <numeric>
#include <unordered_map>
#include <utility>

#include <weir/rows/evaluation_plan.hpp>
#include <weir/rows/function.hpp>
#include <weir/rows/hosted_kernel.hpp>
#include <weir/rows/sharing_kernel.hpp>
#include <weir/rows/shown_row.hpp>

namespace weir::rows {
namespace {

using RowFlags = std::vector<std::uint8_t>;  // 0 or 1 for each row

void add_flags(std::uint8_t* __restrict to, const std::uint8_t* __restrict from, std::size_t size) {
  for (std::size_t row = 0; row < size; ++row) to[row] |= from[row];
}

/// Sets the flag of each entry that fails a test.
void flag_failures(const Vector& tested, EvaluationPlan::Guard::Test test, std::uint8_t* __restrict failed) {
  using Test = EvaluationPlan::Guard::Test;
  const std::size_t size = tested.size();
  const std::uint8_t* const nulls = tested.nulls().data();
  if (test == Test::Null) {
    if (!tested.has_nulls()) std::memset(failed, 1, size);
    for (std::size_t row = 0; tested.has_nulls() && row < size; ++row) failed[row] = nulls[row] ^ 1;
    return;
  }
  const std::uint8_t* const values = tested.values<std::uint8_t>().data();
  const std::uint8_t passing = test == Test::NotTrue ? 0 : 1;
  for (std::size_t row = 0; row < size; ++row) failed[row] = values[row] ^ passing;
  if (!tested.has_nulls()) return;
  if (test == Test::True) return add_flags(failed, nulls, size);
  for (std::size_t row = 0; row < size; ++row) failed[row] &= nulls[row] ^ 1;
}

/// Like gather(), for ascending rows with few gaps: copies each run of adjacent rows at once. `outside` flags the rows in the gaps.
VectorPtr gather_runs(const Vector& vector, const std::uint8_t* outside, std::size_t count) {
  Vector kept = vector.empty_copy();
  kept.reserve(count);
  for (std::size_t first = 0; first < vector.size();) {
    const auto* const gap = static_cast<const std::uint8_t*>(std::memchr(outside + first, 1, vector.size() - first));
    const std::size_t end = gap != nullptr ? static_cast<std::size_t>(gap - outside) : vector.size();
    kept.append(vector, first, end - first);
    first = end + 1;
  }
  return share(std::move(kept));
}

void make_null(Vector& vector, const std::uint8_t* flags) {
  if (vector.storage() != Storage::Row) return add_flags(vector.edit_nulls().data(), flags, vector.size());
  for (std::size_t row = 0; row < vector.size(); ++row) {
    if (flags[row] != 0) vector.set_null(row);
  }
}

}  // namespace

class Evaluator::Program {
 public:
  explicit Program(EvaluationPlan plan)
      : plan_(std::move(plan)), slots_(plan_.constants), outside_(plan_.guards.size()), repeated_(plan_.outputs.size()) {
    kernels_.reserve(plan_.steps.size());
    std::unordered_map<Expression, SharingKernel*, Expression::Hash> by_argument;
    for (const Step& step : plan_.steps) {
      kernels_.push_back(step.kind == Step::Kind::Call ? step.call.function().kernel(step.call) : nullptr);
      auto* const sharing = dynamic_cast<SharingKernel*>(kernels_.back().get());
      if (sharing == nullptr) continue;
      if (const auto [first, is_new] = by_argument.try_emplace(step.call.argument(0), sharing); !is_new)
        sharing->share_with(*first->second);
    }
  }

  void open(const OperatorContext& task) {
    task_ = &task;
    for (const KernelPtr& kernel : kernels_) {
      if (auto* hosted = dynamic_cast<HostedKernel*>(kernel.get())) hosted->open(task);
    }
  }
  void finish() {
    for (const KernelPtr& kernel : kernels_) {
      if (auto* hosted = dynamic_cast<HostedKernel*>(kernel.get())) hosted->finish();
    }
  }
  const RowNumbers& passed() const { return passed_; }

  Vectors evaluate(const Vectors& columns, std::size_t size) {
    try {
      return compute(columns, size);
    } catch (const PermanentFailure&) {
      fail_at_first_row(columns, size);
      throw;
    }
  }

 private:
  using Step = EvaluationPlan::Step;
  using Slot = EvaluationPlan::Slot;

  /// Evaluates the rows one by one, and throws an error that shows the first row that fails. Returns if none fails, as can happen with
  /// RAND().
  void fail_at_first_row(const Vectors& columns, std::size_t size) {
    Fields fields(columns.size());
    std::vector<std::uint32_t> read;
    for (const Step& step : plan_.steps) {
      if (step.kind != Step::Kind::Column) continue;
      read.push_back(step.call.index());
      if (!step.call.name().empty()) fields[read.back()] = {std::string(step.call.name()), step.call.type()};
    }
    Vectors one(columns.size());
    for (std::uint32_t row = 0; row < size; ++row) {
      for (const std::uint32_t column : read) one[column] = gather(*columns[column], RowNumbers{row});
      try {
        compute(one, 1);
      } catch (const SqlFailure& failure) {
        throw SqlFailure(failure.state(), failure.what() + shown_row(fields, one, 0), failure.details());
      } catch (const PermanentFailure& failure) {
        throw PermanentFailure(failure.what() + shown_row(fields, one, 0), failure.details());
      }
    }
  }

  Vectors compute(const Vectors& columns, std::size_t size) {
    size_ = size;
    if (size == 0) passed_.clear();
    for (std::size_t i = 0; i < plan_.steps.size() && size_ > 0; ++i) {
      const Step& step = plan_.steps[i];
      switch (step.kind) {
        case Step::Kind::Column: slots_[step.result] = column_for(step.call, columns); break;
        case Step::Kind::Field: slots_[step.result] = field_for(step); break;
        case Step::Kind::Call: slots_[step.result] = share(call(step, *kernels_[i])); break;
        case Step::Kind::Guard: find_rows(step.guard); break;
        case Step::Kind::Narrow: narrow(step); break;
      }
      for (const Slot slot : step.last_read) slots_[slot].reset();
    }
    Vectors results;
    results.reserve(plan_.outputs.size());
    for (std::size_t i = 0; i < plan_.outputs.size(); ++i) results.push_back(output(i));
    for (const EvaluationPlan::Output& output : plan_.outputs) slots_[output.slot] = plan_.constants[output.slot];
    return results;
  }

  const VectorPtr& column_for(const Expression& column, const Vectors& columns) const {
    const std::uint32_t index = column.index();
    WEIR_CHECK(
        index < columns.size() && columns[index] && columns[index]->size() == size_ && columns[index]->storage() == column.type().storage(),
        "the input lacks a column of an expression:", index, column.name());
    return columns[index];
  }

  const VectorPtr& field_for(const Step& step) const {
    return slots_[step.operands[0]]->children()[static_cast<std::size_t>(step.call.argument(1).value().integer())];
  }

  Vector call(const Step& step, Kernel& kernel) {
    operands_.clear();
    for (const Slot slot : step.operands) operands_.push_back({&slots_[slot], plan_.constants[slot] ? 0 : ~std::size_t{0}});
    const std::uint8_t* const skipped = find_skipped(step);
    if (skipped != nullptr && std::memchr(skipped, 0, size_) == nullptr) return Vector::nulls_of(step.call.type(), size_);
    Vector result = kernel.run(Operands({.call = &step.call, .operands = operands_, .size = size_, .skipped = skipped, .task = task_}));
    WEIR_CHECK(result.size() == size_, "a kernel must return one value per row:", step.call.name(), result.size(), size_);
    if (skipped != nullptr) make_null(result, skipped);
    return result;
  }

  /// Flags the rows outside the call's guard and those whose NULL propagates. Returns null if there are none.
  const std::uint8_t* find_skipped(const Step& step) {
    const std::uint8_t* skipped = step.guard == 0 ? nullptr : outside_[step.guard].data();
    const bool propagates = step.call.function().nulls == Function::Nulls::Propagate;
    for (const Operand& operand : operands_) {
      if (!propagates || !operand.vector().has_nulls()) continue;
      if (operand.is_constant()) {
        if (!operand.is_null(0)) continue;
        skipped_.assign(size_, 1);
        return skipped_.data();
      }
      if (skipped == nullptr) {
        skipped = operand.vector().nulls().data();
        continue;
      }
      if (skipped != skipped_.data()) skipped_.assign(skipped, skipped + size_);
      add_flags(skipped_.data(), operand.vector().nulls().data(), size_);
      skipped = skipped_.data();
    }
    return skipped != nullptr && std::memchr(skipped, 1, size_) != nullptr ? skipped : nullptr;
  }

  void find_rows(EvaluationPlan::GuardId id) {
    const EvaluationPlan::Guard& guard = plan_.guards[id];
    RowFlags& outside = outside_[id];
    outside.resize(size_);
    flag_failures(*slots_[guard.tested], guard.test, outside.data());
    if (plan_.constants[guard.tested]) std::memset(outside.data(), outside[0], size_);
    if (guard.within != 0) add_flags(outside.data(), outside_[guard.within].data(), size_);
  }

  void narrow(const Step& step) {
    passed_.resize(size_);
    const std::uint8_t* const outside = outside_[step.guard].data();
    if (step.guard == 0 || std::memchr(outside, 1, size_) == nullptr) return std::iota(passed_.begin(), passed_.end(), 0);
    std::uint32_t* const passed = passed_.data();
    const auto size = static_cast<std::uint32_t>(size_);
    std::size_t count = 0;
    for (std::uint32_t row = 0; row < size; ++row) {
      passed[count] = row;
      count += outside[row] ^ 1;
    }
    passed_.resize(count);
    size_ = count;
    constexpr std::size_t kLeastRowsPerRun = 16;  // a run costs about as much as gathering this many rows
    const bool has_long_runs = (size - count) * kLeastRowsPerRun < count;
    for (const Slot slot : step.operands)
      slots_[slot] = count == 0 ? nullptr : has_long_runs ? gather_runs(*slots_[slot], outside, count) : gather(*slots_[slot], passed_);
  }

  VectorPtr output(std::size_t index) {
    const EvaluationPlan::Output& output = plan_.outputs[index];
    if (size_ == 0) return share(Vector(output.type));
    const VectorPtr& constant = plan_.constants[output.slot];
    if (!constant) return slots_[output.slot];
    VectorPtr& repeated = repeated_[index];
    if (!repeated || repeated->size() != size_) repeated = gather(*constant, RowNumbers(size_, 0));
    return repeated;
  }

  EvaluationPlan plan_;
  std::vector<KernelPtr> kernels_;  // by step
  const OperatorContext* task_ = nullptr;

  std::size_t size_ = 0;
  Vectors slots_;
  std::vector<RowFlags> outside_;  // by guard
  Vectors repeated_;               // by output: a constant, repeated for the size of the last batch
  RowNumbers passed_;
  std::vector<Operand> operands_;
  RowFlags skipped_;
};

Evaluator::Evaluator() : Evaluator(Expressions()) {}
Evaluator::Evaluator(const Expressions& results) : program_(std::make_unique<Program>(plan_evaluation(nullptr, results))) {}
Evaluator::Evaluator(const Expression& condition, const Expressions& results)
    : program_(std::make_unique<Program>(plan_evaluation(&condition, results))) {}
Evaluator::Evaluator(Evaluator&& other) noexcept = default;
Evaluator& Evaluator::operator=(Evaluator&& other) noexcept = default;
Evaluator::~Evaluator() = default;

void Evaluator::open(const OperatorContext& task) { program_->open(task); }
void Evaluator::finish() { program_->finish(); }
Vectors Evaluator::evaluate(const Vectors& columns, std::size_t size) { return program_->evaluate(columns, size); }
const RowNumbers& Evaluator::passed() const { return program_->passed(); }

const RowNumbers& Evaluator::filter(const Vectors& columns, std::size_t size) {
  evaluate(columns, size);
  return passed();
}

Datum value_of(const Expression& expression) {
  if (expression.is_constant()) return expression.value();
  return Datum::at(*Evaluator(Expressions{expression}).evaluate({}, 1).front(), 0);
}

}  // namespace weir::rows
