#include <weir/state/entry_position.hpp>

#include <weir/state/big_endian.hpp>

namespace weir {

void detail::append_ordered_integer(std::string& bytes, Int128 number) {
  int count = 0;
  for (Int128 rest = number < 0 ? ~number : number; rest != 0; rest >>= 8) ++count;
  bytes += static_cast<char>(number < 0 ? 0x7f - count : 0x80 + count);
  while (count-- > 0) bytes += static_cast<char>(number >> (8 * count) & 0xff);
}

void detail::append_ordered_real(std::string& bytes, double number) {
  constexpr std::uint64_t kSignBit = std::uint64_t{1} << 63U;
  const std::uint64_t bits = key_bits(number);
  append_big_endian(bytes, (bits & kSignBit) != 0 ? ~bits : bits | kSignBit);
}

void detail::append_ordered_text(std::string& bytes, std::string_view text) {
  for (std::size_t zero = text.find('\0'); zero != std::string_view::npos; zero = text.find('\0')) {
    bytes.append(text.substr(0, zero + 1)).push_back('\xff');
    text.remove_prefix(zero + 1);
  }
  bytes.append(text).append(2, '\0');
}

/// Appends the integer part, and the fraction at the largest scale.
void detail::append_ordered_decimal(std::string& bytes, Scaled number) {
  constexpr int kLargestScale = 38;
  Int128 one = 1;
  for (int digit = 0; digit < number.scale; ++digit) one *= 10;
  Int128 fraction = number.units % one;
  for (int digit = number.scale; digit < kLargestScale; ++digit) fraction *= 10;
  append_ordered_integer(bytes, number.units / one);
  append_ordered_integer(bytes, fraction);
}

std::uint64_t number_at(std::string_view position) {
  std::uint64_t number = 0;
  for (const char byte : position.substr(1)) number = number << 8U | static_cast<unsigned char>(byte);
  return number;
}

}  // namespace weir
