#include <weir/rows/match_formulas.hpp>

#include <algorithm>
#include <utility>

#include <weir/rows/packed_emitter.hpp>

namespace weir::rows {

MatchFormulas::MatchFormulas(const RowPattern& pattern, std::optional<std::uint32_t> variable, const Fields& input)
    : pattern_(pattern),
      variable_(variable),
      formula_(variable ? pattern.variables[*variable].condition : pattern.measures),
      input_(input),
      evaluator_(formula_.expressions) {
  for (std::uint32_t before = 0; before < variable.value_or(0); ++before)
    running_from_ += pattern.variables[before].condition.values.size();
  for (const MatchValue& value : formula_.values) {
    const bool is_aggregate = value.kind == MatchValue::Kind::Aggregate;
    functions_.push_back(is_aggregate ? std::make_unique<Accumulators>(std::vector{value.aggregate}, input, RowType::Signs::None)
                                      : nullptr);
  }
  clear();
}

void MatchFormulas::open(const OperatorContext& context) {
  context_ = &context;
  evaluator_.open(context);
}

void MatchFormulas::clear() {
  values_.clear();
  for (const MatchValue& value : formula_.values) values_.emplace_back(value.type);
  size_ = 0;
}

bool MatchFormulas::looks_back() const {
  return !formula_.expressions.front().is_deterministic() || std::ranges::any_of(formula_.values, [&](const MatchValue& value) {
    return value.kind != MatchValue::Kind::Column || value.variable.value_or(*variable_) != variable_ || value.from_first ||
           value.offset != 0 || value.back != 0;
  });
}

bool MatchFormulas::is_eager() const { return !looks_back() && !formula_.expressions.front().is_guarded(); }

Vectors MatchFormulas::of_rows(const RowBatch& batch) {
  Vectors columns;
  for (const MatchValue& value : formula_.values) columns.push_back(batch.columns[value.column]);
  return evaluator_.evaluate(columns, batch.size());
}

Vectors MatchFormulas::evaluate() {
  Vectors results = evaluator_.evaluate(share(std::move(values_)), size_);
  clear();
  return results;
}

void MatchFormulas::add(PartialMatch& match, const MatchedRows& rows) {
  for (std::size_t index = 0; index < values_.size(); ++index) {
    const MatchValue& value = formula_.values[index];
    switch (value.kind) {
      case MatchValue::Kind::Column: add_column(value, rows_named(value, match), rows, values_[index]); break;
      case MatchValue::Kind::Aggregate: add_aggregate(index, match, rows); break;
      case MatchValue::Kind::Classifier: values_[index].push(Text(pattern_.variables[last_variable(match)].name)); break;
      case MatchValue::Kind::Time: values_[index].push(rows.time); break;
      case MatchValue::Kind::Clock: values_[index].push(context_->now().ms); break;
    }
  }
  ++size_;
}

MatchFormulas::Numbers MatchFormulas::rows_named(const MatchValue& value, const PartialMatch& match) const {
  const std::int64_t tried = variable_ && value.variable.value_or(*variable_) == variable_ ? 1 : 0;
  if (!value.variable) return {match.start(), match.bounds.back() + tried};
  return {match.bounds[*value.variable], match.bounds[*value.variable + 1] + tried};
}

void MatchFormulas::add_column(const MatchValue& value, Numbers numbers, const MatchedRows& rows, Vector& out) const {
  if (value.offset >= numbers.end - numbers.first) return out.push_null();
  const std::int64_t number = (value.from_first ? numbers.first + value.offset : numbers.end - 1 - value.offset) - value.back;
  if (number < 0) return out.push_null();
  if (number == rows.number) return out.append(rows.batch->column(value.column), rows.row, 1);
  std::string_view bytes = rows.recent.at(rows.partition, number).bytes;
  for (std::uint32_t column = 0; column < value.column; ++column) take_value(bytes, input_[column].type);
  unpack_value(bytes, out);
}

void MatchFormulas::add_aggregate(std::size_t index, PartialMatch& match, const MatchedRows& rows) {
  const auto [first, end] = rows_named(formula_.values[index], match);
  Accumulators& functions = *functions_[index];
  std::shared_ptr<RunningAggregate> once;
  if (variable_ && match.running.size() <= running_from_ + index) match.running.resize(running_from_ + index + 1);
  std::shared_ptr<RunningAggregate>& running = variable_ ? match.running[running_from_ + index] : once;
  if (!running || running->first != first || running->end > end) {
    running = std::make_shared<RunningAggregate>(RunningAggregate{first, first, functions.make()});
  }
  std::vector<std::string_view> earlier;
  for (; running->end < end && running->end != rows.number; ++running->end)
    earlier.push_back(rows.recent.at(rows.partition, running->end).bytes);
  if (const std::size_t count = earlier.size(); count > 0) functions.add(running->sums, unpacked_columns(input_, earlier), 0, count);
  if (running->end < end) functions.add(running->sums, rows.batch->columns, rows.row);
  running->end = end;
  functions.append_results(running->sums, std::span(&values_[index], 1));
}

std::uint32_t MatchFormulas::last_variable(const PartialMatch& match) const {
  if (variable_) return *variable_;
  return static_cast<std::uint32_t>(std::ranges::find(match.bounds, match.bounds.back()) - match.bounds.begin() - 1);
}

}  // namespace weir::rows
