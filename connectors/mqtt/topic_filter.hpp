// Topic filters, and the identifiers under which Weir subscribes to them. Pure.
//
//   filter := ["$share/" group "/"] level ("/" level)*      "+" matches one level, and a final "#" any number of them
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace weir::mqtt {

/// Removes the prefix that makes subscribers compete for messages, also the "$queue/" and "$exclusive/" of some brokers.
std::string_view without_sharing(std::string_view filter);
bool filter_matches(std::string_view filter, std::string_view topic);

/// A checksum of the filter, never 0. Brokers store it in sessions, so it must not change between releases.
std::uint32_t subscription_id_of(std::string_view filter);
/// MQTT cannot list the subscriptions of a session. This finds one from a message, by trying the filters that match its topic.
std::optional<std::string> find_filter(std::uint32_t subscription_id, std::string_view topic);

}  // namespace weir::mqtt
