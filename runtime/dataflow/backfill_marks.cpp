#include <weir/dataflow/backfill_marks.hpp>

#include <sstream>

#include <weir/dataflow/backfill_names.hpp>

namespace weir::backfill {

std::string ProgressMark::table() const {
  return std::string(kProgressMark) + (ready ? "ready " : "behind ") + std::to_string(done_rows) + " " + std::to_string(total_rows) + " " +
         input;
}

std::optional<ProgressMark> ProgressMark::of_table(std::string_view table) {
  if (!table.starts_with(kProgressMark)) return std::nullopt;
  std::istringstream words(std::string(table.substr(kProgressMark.size())));
  ProgressMark mark;
  std::string status;
  std::getline(words >> status >> mark.done_rows >> mark.total_rows >> std::ws, mark.input);
  mark.ready = status == "ready";
  return mark;
}

std::string WatermarkMark::table() const {
  return std::string(kWatermarkMark) + std::to_string(group) + " " + std::to_string(watermark_ms);
}

std::optional<WatermarkMark> WatermarkMark::of_table(std::string_view table) {
  if (!table.starts_with(kWatermarkMark)) return std::nullopt;
  std::istringstream words(std::string(table.substr(kWatermarkMark.size())));
  WatermarkMark mark;
  words >> mark.group >> mark.watermark_ms;
  return mark;
}

}  // namespace weir::backfill
