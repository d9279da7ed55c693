#include <weir/mysql/server_zone.hpp>

#include <weir/base/parse_whole.hpp>

namespace weir::mysql {

std::optional<ZoneMismatch> find_zone_mismatch(Connection& server, const std::function<std::int64_t(std::int64_t)>& to_local) {
  const std::vector<Tuple> samples = server.run(
      "SELECT TIMESTAMPDIFF(SECOND, '1970-01-01', t), TIMESTAMPDIFF(SECOND, t, CONVERT_TZ(t, '+00:00', @@global.time_zone)), "
      "@@global.time_zone, @@system_time_zone FROM (SELECT UTC_TIMESTAMP() - INTERVAL n MONTH AS t "
      "FROM (SELECT 0 AS n UNION SELECT 3 UNION SELECT 6 UNION SELECT 9) months) samples");
  bool differs = false;
  bool is_utc = true;
  for (const Tuple& sample : samples) {
    const auto ms_at = [&](std::size_t column) { return 1000 * parse_whole<std::int64_t>(sample.at(column).value_or("")).value_or(0); };
    differs = differs || ms_at(1) != (to_local ? to_local(ms_at(0)) - ms_at(0) : 0);
    is_utc = is_utc && ms_at(1) == 0;
  }
  if (!differs) return std::nullopt;
  const std::string zone = samples.front().at(samples.front().at(2) == "SYSTEM" ? 3 : 2).value_or("");
  return ZoneMismatch{server.title() + " has the time zone '" + zone + "', which differs from 'table.local-time-zone'", is_utc};
}

std::string zone_warning(const ZoneMismatch& mismatch, std::string_view column) {
  return mismatch.text + ", so other clients see other times in the column '" + std::string(column) +
         "'; add serverTimezone to the URL to choose the zone";
}

}  // namespace weir::mysql
