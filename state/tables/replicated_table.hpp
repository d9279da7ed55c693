// A replicated table is a keyed table of which every task holds all entries, because its input is broadcast. Barriers never overtake
// broadcast records, so all copies are equal at a checkpoint. Each task therefore writes only the entries of its own key groups, as
// incrementally as for any keyed table, and a restore gives every task the parts of all. The table is always in memory.
#pragma once

#include <string>
#include <string_view>

namespace weir {

inline constexpr std::string_view kReplicatedPrefix = "~replicated ";

inline std::string replicated_name(const std::string& table) { return std::string(kReplicatedPrefix) + table; }
inline bool is_replicated(const std::string& table) { return table.starts_with(kReplicatedPrefix); }

}  // namespace weir
