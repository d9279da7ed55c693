#include <weir/coordination/drift_rules.hpp>

#include <array>
#include <map>

#include <weir/coordination/phrases.hpp>
#include <weir/dataflow/drift_gauges.hpp>

namespace weir::diagnosis {
namespace {

struct DriftRule {
  std::string_view gauge;
  Cause cause;
  std::string_view noun;  // of what the gauge counts
  std::string_view before;
  std::string_view after;
  std::string_view advice;
};

constexpr std::array<DriftRule, 4> kDriftRules{{
    {drift::kHeldTables, Cause::HeldTables, "table", " holds back the changes of ", "",
     "`weir mirror JOB` lists the tables with the reasons, and resumes, copies or skips them."},
    {drift::kDeadLetters, Cause::DifferingRows, "row", " has set aside ", " that the target refuses",
     "The target has the rows and the errors in a table whose name begins with weir_mirror_dead_letters."},
    {drift::kDifferingRows, Cause::DifferingRows, "row", " found a difference between source and target in ", "",
     "`weir verify JOB --repair` lists the rows and repairs them."},
    {drift::kTablesWithStaleRows, Cause::DifferingRows, "table", " has missed a removal of rows from ",
     ", so the results differ from the source", "The job's log and its changes name the tables, and say how to read them again."},
}};

std::map<std::string, double> gauge_by_operator(const JobPicture& picture, std::uint32_t vertex, std::string_view gauge) {
  std::map<std::string, double> sums;
  for (const std::uint32_t task : picture.vertices[vertex].tasks) {
    for (const OperatorFigures& op : picture.tasks[task]->now->operators) {
      for (const MetricFigures& metric : op.metrics) {
        if (metric.name == gauge && metric.value > 0) sums[op.name] += metric.value;
      }
    }
  }
  return sums;
}

}  // namespace

void find_drift(const JobPicture& picture, Findings& findings) {
  for (const DriftRule& rule : kDriftRules) {
    for (std::uint32_t vertex = 0; vertex < picture.vertices.size(); ++vertex) {
      for (const auto& [name, value] : gauge_by_operator(picture, vertex, rule.gauge)) {
        Finding finding{rule.cause, Level::Warning,
                        phrase::name(name).append(rule.before).append(phrase::count(value, rule.noun)).append(rule.after),
                        std::string(rule.advice)};
        finding.place = {.vertex = vertex, .operator_name = name, .mark = "differs from its source"};
        finding.hold = finding.linger = Duration(0);  // a gauge is exact
        findings.push_back(std::move(finding));
      }
    }
  }
}

}  // namespace weir::diagnosis
