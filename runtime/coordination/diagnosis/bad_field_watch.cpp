#include <weir/coordination/bad_field_watch.hpp>

#include <algorithm>

#include <weir/coordination/phrases.hpp>

namespace weir::diagnosis {
namespace {

/// Returns the number of bad fields per column, summed over the tasks of an operator.
std::map<std::string, std::uint64_t> bad_fields_of(const JobPicture& picture, std::uint32_t vertex, const std::string& operator_name) {
  constexpr std::string_view kPrefix = "bad_fields_in_";
  std::map<std::string, std::uint64_t> counts;
  for (const std::uint32_t task : picture.vertices[vertex].tasks) {
    for (const OperatorFigures& op : picture.tasks[task]->now->operators) {
      if (op.name != operator_name) continue;
      for (const MetricFigures& metric : op.metrics) {
        if (metric.name.starts_with(kPrefix)) counts[metric.name.substr(kPrefix.size())] += metric.count;
      }
    }
  }
  return counts;
}

void add_bad_fields_of(const JobPicture& picture, std::uint32_t vertex, std::vector<std::string>& facts) {
  for (const ShapeOperator& op : picture.shape.vertices[vertex].operators) {
    for (const auto& [column, count] : bad_fields_of(picture, vertex, op.name)) {
      facts.push_back(operator_text(op) + " has read " + phrase::count(static_cast<double>(count), "bad field") + " of column " +
                      phrase::name(column) + " as NULL");
    }
  }
}

}  // namespace

void BadFieldWatch::find(const JobPicture& picture, Findings& findings) {
  constexpr std::int64_t kBetweenSamplesMs = 3000;
  constexpr std::uint64_t kLeastRows = 5;  // between two samples, so that one bad field in a quiet source is no finding
  constexpr double kMostRows = 0.5;
  for (std::uint32_t id = 0; id < picture.vertices.size(); ++id) {
    if (!picture.is_source(id) || !picture.vertices[id].whole) continue;
    const ShapeOperator& source = picture.head(id);
    const std::uint64_t rows = picture.vertices[id].operators.front().records_out;
    Sample& last = samples_[id];
    if (picture.job.now_ms - last.at_ms >= kBetweenSamplesMs && rise(last.rows, rows) >= kLeastRows) {
      Sample next{picture.job.now_ms, rows, bad_fields_of(picture, id, source.name)};
      for (const auto& [column, count] : next.bad_fields) {
        const double share = static_cast<double>(rise(last.bad_fields[column], count)) / static_cast<double>(rows - last.rows);
        next.worst = std::max(next.worst, {std::min(share, 1.0), column});
      }
      last = std::move(next);
    }
    const auto& [share, column] = last.worst;
    if (share < kMostRows) continue;
    Finding finding{Cause::BadRows, Level::Warning,
                    operator_text(source) + " reads column " + phrase::name(column) + " as NULL in " + phrase::percent(share) +
                        " of its recent rows: it cannot parse the values",
                    "The job's log shows the first such value. Compare the column's type with what the producer writes."};
    add_bad_fields_of(picture, id, finding.facts);
    finding.place = {.vertex = id, .operator_name = source.name, .mark = "reads bad fields as NULL"};
    findings.push_back(std::move(finding));
  }
}

void add_bad_fields(const JobPicture& picture, std::vector<std::string>& facts) {
  for (std::uint32_t id = 0; id < picture.vertices.size(); ++id) add_bad_fields_of(picture, id, facts);
}

}  // namespace weir::diagnosis
