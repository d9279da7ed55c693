#include <weir/base/hex.hpp>

#include <array>
#include <cstdint>

namespace weir {
namespace {

constexpr std::uint8_t kNotHexDigit = 0xff;
constexpr auto kHexDigitValues = [] {
  std::array<std::uint8_t, 256> values{};
  values.fill(kNotHexDigit);
  for (const std::string_view digits : {kHexDigits, kUpperHexDigits}) {
    for (std::uint8_t value = 0; value < 16; ++value) values[static_cast<unsigned char>(digits[value])] = value;
  }
  return values;
}();

}  // namespace

std::optional<std::string> parse_hex(std::string_view text) {
  if (text.size() % 2 != 0) return std::nullopt;
  std::string bytes(text.size() / 2, '\0');
  const auto* digit = text.begin();
  for (char& byte : bytes) {
    const unsigned high = kHexDigitValues[static_cast<unsigned char>(*digit++)];
    const unsigned low = kHexDigitValues[static_cast<unsigned char>(*digit++)];
    if ((high | low) == kNotHexDigit) return std::nullopt;
    byte = static_cast<char>(high << 4U | low);
  }
  return bytes;
}

}  // namespace weir
