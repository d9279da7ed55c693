// Publishes staged commands by a script, which runs them together with their marker.
//
//   rows    := command*                      HDEL and PEXPIRE belong to the row of the command before them
//   command := word:field+ absent:field      see staged_fields.hpp
//
// The hash "weir:markers" has these fields:
//
//   LANE        the marker
//   LANE/AFTER  a note of refused rows; see refusals.hpp
//   LANE@AFTER  how many bytes of a parcel were run before a command failed. Redis cannot take them back, so the next try begins there
#pragma once

#include <weir/connectors/publisher.hpp>
#include <weir/redis/connection.hpp>

namespace weir::redis {

inline constexpr std::string_view kMarkers = "weir:markers";

/// `stream`: a key that must be one, if any.
std::unique_ptr<Publisher> connect_by_script(const Database& database, const std::string& stream, const PublisherContext& context);

/// The words of the first command, as a JSON list.
std::string describe_command(std::string_view rows);

}  // namespace weir::redis
