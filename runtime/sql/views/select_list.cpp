#include <weir/sql/select_list.hpp>

#include <algorithm>

#include <weir/rows/view_requests.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/job_relations.hpp>
#include <weir/sql/scan.hpp>

namespace weir::sql {

std::optional<SelectList> SelectList::of(const PlannedJob& job, const rows::Fields& view) {
  const Relation* relation = &job.relations->sinks.front()->input();
  Expressions results = relation->all_columns();
  for (; const auto* calc = dynamic_cast<const Calc*>(relation); relation = &relation->input()) {
    for (Expression& result : results) {
      std::optional<Expression> below = calc->below(result);
      if (!below || !below->is_deterministic() || !calc->condition().is_true()) return std::nullopt;
      result = *std::move(below);
    }
  }
  const auto* scan = dynamic_cast<const Scan*>(relation);
  if (scan == nullptr) return std::nullopt;
  SelectList list;
  for (std::uint32_t column = 0; column < scan->width(); ++column) {
    const rows::FieldPath* path = scan->path_of(column);
    if (path == nullptr || path->size() > 1) return std::nullopt;
    list.columns_.push_back(path->front());
  }
  if (list.columns_.empty()) list.columns_ = {0};
  list.fields_ = items_at(view, list.columns_);
  list.types_ = mapped(results, [](const Expression& result) { return result.type(); });
  list.evaluator_ = rows::Evaluator(results);
  return list;
}

std::string SelectList::evaluate(std::string_view page, ValueFormat format) {
  rows::PageEntries entries = rows::entries_of_page(page, fields_);
  const rows::Vectors results = evaluator_.evaluate(rows::columns_of_packed(fields_, entries.rows), entries.rows.size());
  std::string out;
  ResultValues values(out, format);
  for (std::size_t row = 0; row < entries.rows.size(); ++row) {
    for (std::int64_t copy = 0; copy < entries.counts[row]; ++copy) {
      for (std::size_t i = 0; i < results.size(); ++i) values.add(*results[i], row, types_[i]);
    }
  }
  return out;
}

}  // namespace weir::sql
