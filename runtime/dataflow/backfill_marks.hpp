// Marks are what the operators of a backfill report to the leader about one checkpoint. The leader reads manifests and no state, so a
// manifest stores a mark as the name of a table. Only this file knows that stored format, which earlier releases also read. Pure.
//
//   mark := kProgressMark ("ready" | "behind") " " done " " total " " input
//         | kWatermarkMark group " " time
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace weir::backfill {

struct ProgressMark {
  bool ready = false;
  std::int64_t done_rows = 0;
  std::int64_t total_rows = 0;  // 0 if it is not known
  std::string input = {};

  std::string table() const;
  /// Returns nothing for any other table.
  static std::optional<ProgressMark> of_table(std::string_view table);
};

/// The operators of a group must have the same watermark at the switch.
struct WatermarkMark {
  std::uint64_t group = 0;
  std::int64_t watermark_ms = 0;

  std::string table() const;
  static std::optional<WatermarkMark> of_table(std::string_view table);
};

}  // namespace weir::backfill
