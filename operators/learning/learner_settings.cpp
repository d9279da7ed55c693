#include <weir/operators/learner_settings.hpp>

#include <charconv>
#include <cmath>

#include <weir/base/result.hpp>

namespace weir::learning {

std::string setting_text(double value) {
  std::array<char, 32> room{};
  const bool is_whole = std::abs(value) < 1e15 && value == std::floor(value);
  return {room.data(),
          std::to_chars(room.begin(), room.end(), value, is_whole ? std::chars_format::fixed : std::chars_format::general).ptr};
}

void require_between(const char* setting, double value, double least, double most) {
  if (value >= least && value <= most) return;
  throw PermanentFailure(std::string(setting) + " must be from " + setting_text(least) + " to " + setting_text(most) + "; found " +
                         setting_text(value));
}

void require_chance(const char* setting, double value) {
  if (value > 0 && value < 1) return;
  throw PermanentFailure(std::string(setting) + " must be above 0 and below 1; found " + setting_text(value));
}

void require_known_version(std::uint8_t stored) {
  if (stored <= kStoredVersion) return;
  throw PermanentFailure("a learner was stored by a newer release of Weir; its version is " + std::to_string(stored));
}

}  // namespace weir::learning
