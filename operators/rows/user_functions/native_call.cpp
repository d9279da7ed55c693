#include <weir/rows/native_call.hpp>

#include <weir/base/exception_text.hpp>
#include <weir/rows/record_columns.hpp>

namespace weir::rows {
namespace {

std::vector<ValueFiller> parameter_fillers(const UserFunction& function, const Fields& arguments) {
  const std::vector<ValuePart>& parameters = function.native->arguments->parts;
  if (parameters.size() != arguments.size()) {
    throw PermanentFailure(function.name + " takes " + std::to_string(parameters.size()) +
                           (parameters.size() == 1 ? " argument, not " : " arguments, not ") + std::to_string(arguments.size()));
  }
  std::vector<ValueFiller> fillers;
  fillers.reserve(parameters.size());
  for (std::size_t i = 0; i < parameters.size(); ++i)
    fillers.emplace_back(*parameters[i].type, arguments[i].type, "function " + function.name + ": parameter ", std::to_string(i + 1));
  return fillers;
}

bool consumes_row(const AccumulatorStep& step) {
  const auto operation = static_cast<AccumulatorOperation>(step.operation);
  return operation == AccumulatorOperation::Add || operation == AccumulatorOperation::Retract;
}

}  // namespace

UserSignature native_signature(const UserFunction& function, const Expressions& arguments) {
  const NativeFunction& native = *function.native;
  Fields given = mapped(arguments, [](const Expression& argument) { return Field{"", argument.type()}; });
  parameter_fillers(function, given);
  return {.arguments = {},
          .parameters = std::move(given),
          .result = sql_type_of(*native.result).or_null(),
          .time_zone = {},
          .deterministic = native.deterministic,
          .retracts = native.retracts,
          .merges = native.merges,
          .accumulator = native.accumulator};
}

NativeCall::NativeCall(std::shared_ptr<const UserCall> call)
    : call_(std::move(call)),
      function_(*call_->function.native),
      parameters_(parameter_fillers(call_->function, call_->signature.parameters)),
      instance_(function_.make()) {}

RowNumbers NativeCall::pass(const Vectors& arguments, std::size_t size) {
  const std::vector<ValuePart>& parts = function_.arguments->parts;
  RowNumbers places;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (parts[i].type->is_nullable() || std::ranges::count(arguments[i]->nulls(), 1) == 0) continue;
    places.resize(size);
    for (std::size_t row = 0; row < size; ++row) {
      if (arguments[i]->is_null(row)) places[row] = kNoRow;
    }
  }
  RowNumbers complete;
  for (std::uint32_t row = 0; row < places.size(); ++row) {
    if (places[row] == kNoRow) continue;
    places[row] = static_cast<std::uint32_t>(complete.size());
    complete.push_back(row);
  }
  const std::size_t count = places.empty() ? size : complete.size();
  const auto [first, stride] = instance_->prepare(count);
  for (std::size_t i = 0; i < parts.size() && count > 0; ++i)
    parameters_[i].fill_all(places.empty() ? *arguments[i] : *gather(*arguments[i], complete), first + parts[i].offset, stride);
  return places;
}

Vector NativeCall::results() {
  instance_->list_results(results_);
  Vector column(call_->signature.result);
  append_record_column({{}, 0, function_.result}, results_, column);
  return column;
}

void NativeCall::fail() const {
  const Error error = current_exception_error().with_context("the function " + call_->function.name + " failed: ");
  try {
    throw;
  } catch (const PermanentFailure&) {
    throw PermanentFailure(error);
  } catch (...) {
    throw Failure(error);
  }
}

Vector NativeCall::evaluate(const Vectors& arguments, std::size_t size) {
  const RowNumbers places = pass(arguments, size);
  try {
    instance_->evaluate();
  } catch (...) {
    fail();
  }
  if (places.empty()) return results();
  Vector with_nulls(call_->signature.result);
  with_nulls.append(results(), places);
  return with_nulls;
}

NativeCall::Applied NativeCall::apply(std::vector<AccumulatorStep> steps, const Vectors& arguments, std::span<const std::string> loaded) {
  if (const RowNumbers places = pass(arguments, static_cast<std::size_t>(std::ranges::count_if(steps, consumes_row))); !places.empty()) {
    auto place = places.begin();
    for (const AccumulatorStep& step : std::exchange(steps, {})) {
      if (!consumes_row(step) || *place++ != kNoRow) steps.push_back(step);
    }
  }
  try {
    std::vector<std::string> saved = instance_->apply(steps, loaded);
    return {results(), std::move(saved)};
  } catch (...) {
    fail();
  }
}

}  // namespace weir::rows
