#include <weir/operators/model_comparison.hpp>

#include <algorithm>
#include <cmath>

namespace weir {
namespace {

/// A row of a column.
struct ScoredRow {
  const ModelValues& values;
  std::size_t row;
};

bool reals_agree(double served, double shadow, ModelComparison& comparison) {
  if (!std::isfinite(served) || !std::isfinite(shadow)) return served == shadow || (std::isnan(served) && std::isnan(shadow));
  const double difference = std::abs(served - shadow);
  comparison.largest_difference = std::max(comparison.largest_difference, difference);
  return difference <= comparison.tolerance * std::max(1.0, std::abs(served));
}

bool rows_agree(const ScoredRow& served, const ScoredRow& shadow, ModelComparison& comparison) {
  const ModelValues& a = served.values;
  const ModelValues& b = shadow.values;
  const std::size_t count = a.end_of(served.row) - a.begin_of(served.row);
  if (count != b.end_of(shadow.row) - b.begin_of(shadow.row) || a.classes != b.classes) return false;
  bool agree = true;
  for (std::size_t i = a.begin_of(served.row), j = b.begin_of(shadow.row); i < a.end_of(served.row); ++i, ++j) {
    if (!a.reals.empty()) agree = reals_agree(a.reals[i], b.reals[j], comparison) && agree;
    else agree = agree && (a.texts.empty() ? a.integers[i] == b.integers[j] : a.texts[i] == b.texts[j]);
  }
  return agree;
}

}  // namespace

void ModelComparison::add(const ModelScores& served, const ModelScores& shadow) {
  std::size_t of_both = 0;
  std::size_t agreeing = 0;
  for (std::size_t i = 0, j = 0; i < served.rows.size(); ++i) {
    while (j < shadow.rows.size() && shadow.rows[j] < served.rows[i]) ++j;
    if (j == shadow.rows.size() || shadow.rows[j] != served.rows[i]) continue;
    bool agree = true;
    for (std::size_t column = 0; column < served.columns.size(); ++column)
      agree = rows_agree({served.columns[column], i}, {shadow.columns[column], j}, *this) && agree;
    ++of_both;
    agreeing += agree ? 1 : 0;
  }
  const std::size_t of_either = served.rows.size() + shadow.rows.size() - of_both;
  rows += of_either;
  disagreements += of_either - agreeing;
}

}  // namespace weir
