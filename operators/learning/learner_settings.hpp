// The checks of settings that all learners share. Each throws PermanentFailure with the setting's name.
// A learner lists as kFixedOptions the options that give its state a shape. The others may change when a job is resumed or upgraded.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace weir::learning {

/// The version of the learners' stored forms. Fields may be added without raising it; it rises when a field changes its meaning.
inline constexpr std::uint8_t kStoredVersion = 1;

/// The shortest text that reads back as the number.
std::string setting_text(double value);

void require_between(const char* setting, double value, double least, double most);
/// For a probability, which is neither 0 nor 1.
void require_chance(const char* setting, double value);
void require_known_version(std::uint8_t stored);

}  // namespace weir::learning
