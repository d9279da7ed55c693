// Option checks that all learners share. Each throws PermanentFailure with the option's name. A learner's kFixedOptions lists the options
// that determine the layout of its state. The others may change when a job is resumed or upgraded.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace weir::learning {

/// The version of the learners' stored forms. Fields may be added without raising it; it rises when a field changes its meaning.
inline constexpr std::uint8_t kStoredVersion = 1;

/// Returns the shortest text that parses back to the same number.
std::string setting_text(double value);

void require_between(const char* setting, double value, double least, double most);
/// Requires a probability strictly between 0 and 1.
void require_chance(const char* setting, double value);
void require_known_version(std::uint8_t stored);

}  // namespace weir::learning
