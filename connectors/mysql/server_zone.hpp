// MySQL shows a TIMESTAMP in the server's time zone, whereas Weir converts it in its own session's unless an option names another zone. If
// the two differ, the job's times are not those that the application sees.
#pragma once

#include <weir/mysql/connection.hpp>

namespace weir::mysql {

struct ZoneMismatch {
  std::string text;  // "MySQL at db:3306 has the time zone '+08:00', which ..."
  bool is_server_utc = false;
};

/// Compares the offsets in all seasons of the past year. `to_local` is as in ValueRules.
std::optional<ZoneMismatch> find_zone_mismatch(Connection& server, const std::function<std::int64_t(std::int64_t)>& to_local);

/// For a jdbc table that converts `column` between an instant and a local time.
std::string zone_warning(const ZoneMismatch& mismatch, std::string_view column);

}  // namespace weir::mysql
