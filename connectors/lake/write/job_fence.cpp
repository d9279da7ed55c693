#include <weir/lake/job_fence.hpp>

#include <weir/lake/commit_markers.hpp>

namespace weir::lake {

Markers pass_fence(const FencingToken& token, const SinkOptions& options, const TableDescription& table) {
  if (token.job.empty()) return {};
  const std::string name = kEpochMarkers + token.job;
  const auto stored = table.markers.find(name);
  if (stored == table.markers.end() || stored->second <= token.epoch) return token.epoch == 0 ? Markers() : Markers{{name, token.epoch}};
  if (keyword_property(options.configured(table).properties, "weir.fencing.enabled") == "false") return {};
  throw PermanentFailure(
      "this job was restored elsewhere from its uploaded checkpoints, and that run has committed to the table; to continue here instead, "
      "stop that run and set 'table-properties.weir.fencing.enabled' = 'false'");
}

}  // namespace weir::lake
