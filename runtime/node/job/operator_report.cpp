#include <weir/node/operator_report.hpp>

#include <cmath>
#include <sstream>

namespace weir {
namespace {

/// JSON has no others.
std::optional<double> finite(double value) { return std::isfinite(value) ? std::optional(value) : std::nullopt; }

api::MetricInfo metric_info(const MetricFigures& metric) {
  api::MetricInfo info;
  info.name = metric.name;
  info.kind = name_of(metric.kind);
  info.task = metric.task;
  if (metric.kind == MetricKind::Gauge) info.value = finite(metric.value);
  else info.count = metric.count;
  if (metric.kind != MetricKind::Histogram) return info;
  info.sum = finite(metric.value);
  info.buckets.emplace();
  for (std::size_t i = 0; i < metric.buckets.size(); ++i) {
    info.buckets->push_back({i < metric.bounds.size() ? std::optional(metric.bounds[i]) : std::nullopt, metric.buckets[i]});
  }
  return info;
}

std::string text_of(const api::MetricInfo& metric) {
  std::ostringstream text;
  text << metric.name << ' ';
  if (metric.kind == "gauge") {
    if (metric.value) text << *metric.value;
    else text << "not a number";
    if (metric.task) text << " in task " << *metric.task;
    return text.str();
  }
  text << metric.count.value_or(0);
  if (metric.kind == "histogram") text << (metric.count == 1U ? " value" : " values");
  if (metric.sum && metric.count.value_or(0) > 0) text << " with a mean of " << *metric.sum / static_cast<double>(*metric.count);
  return text.str();
}

}  // namespace

std::vector<api::OperatorFiguresInfo> operator_list(const std::vector<OperatorFigures>& operators) {
  std::vector<api::OperatorFiguresInfo> list;
  for (const OperatorFigures& one : operators) {
    list.push_back({one.name, one.late, {}});
    for (const MetricFigures& metric : one.metrics) list.back().metrics.push_back(metric_info(metric));
  }
  return list;
}

std::vector<std::string> late_lines(const std::vector<api::OperatorFiguresInfo>& operators, JobLanguage language) {
  const std::string in_cpp = "read its .late, or wait longer, with a window's .allowed_lateness or event_time's .out_of_orderness";
  const std::string in_sql = "to wait longer, subtract a greater INTERVAL in the table's WATERMARK";
  const std::string advice = language == JobLanguage::Cpp   ? in_cpp
                             : language == JobLanguage::Sql ? in_sql
                                                            : "in SQL, " + in_sql + "; in C++, " + in_cpp;
  std::vector<std::string> lines;
  for (const api::OperatorFiguresInfo& one : operators) {
    const std::uint64_t late = one.records_late.value_or(0);
    if (late == 0) continue;
    lines.push_back(std::to_string(late) + (late == 1 ? " late record of '" : " late records of '") + one.name +
                    (late == 1 ? "' was" : "' were") + " dropped: " + advice);
  }
  return lines;
}

std::vector<std::string> metric_lines(const std::vector<api::OperatorFiguresInfo>& operators) {
  std::vector<std::string> lines;
  for (const api::OperatorFiguresInfo& one : operators) {
    std::string line;
    for (const api::MetricInfo& metric : one.metrics) line += (line.empty() ? one.name + ": " : ", ") + text_of(metric);
    if (!line.empty()) lines.push_back(std::move(line));
  }
  return lines;
}

}  // namespace weir
