#include <weir/coordination/phrases.hpp>

#include <algorithm>
#include <cmath>
#include <cstdint>

#include <weir/base/text.hpp>

namespace weir::phrase {
namespace {

constexpr double kGreatest = 1e18;  // the largest value that is formatted; it fits an integer
constexpr std::size_t kMostNameCharacters = 80;

double within_bounds(double value) { return value > 0 ? std::min(value, kGreatest) : 0; }

/// Returns the bytes of the first character of `text`. A byte that is not valid UTF-8 counts as one character.
std::string_view first_character(std::string_view text) {
  std::size_t size = 1;
  const auto follows = [&] {
    return size < std::min<std::size_t>(text.size(), 4) && (static_cast<unsigned char>(text[size]) & 0xC0U) == 0x80;
  };
  while (static_cast<unsigned char>(text.front()) >= 0xC0 && follows()) ++size;
  return text.substr(0, size);
}

bool is_control(std::string_view character) {
  const auto first = static_cast<unsigned char>(character.front());
  if (character.size() == 1) return first < 0x20 || first >= 0x7F;
  return first == 0xC2 && static_cast<unsigned char>(character[1]) < 0xA0;
}

}  // namespace

std::string line(std::string_view text, std::size_t most) {
  std::string shown;
  for (; !text.empty() && most > 0; --most) {
    const std::string_view character = first_character(text);
    text.remove_prefix(character.size());
    if (character == "\n" || character == "\t") shown += ' ';
    else shown += is_control(character) ? "\uFFFD" : character;
  }
  return text.empty() ? shown : shown + "…";
}

std::string name(std::string_view text) { return "'" + line(text, kMostNameCharacters) + "'"; }

std::string key(std::string_view text) { return line(text, kMostNameCharacters + 2); }

std::string peer(std::string_view text, std::string_view otherwise) { return line(text.empty() ? otherwise : text, kMostNameCharacters); }

std::string node(const std::string& node_name) { return node_name.empty() ? "this machine" : "node " + name(node_name); }

std::string percent(double share) {
  const double hundredths = 100 * std::min(1.0, within_bounds(share));
  return number(hundredths < 1 ? hundredths : std::round(hundredths)) + " %";
}

std::string number(double value) {
  value = within_bounds(value);
  if (const long long tenths = std::llround(10 * std::min(value, 10.0)); tenths < 100) {
    return std::to_string(tenths / 10) + (tenths % 10 == 0 ? "" : "." + std::to_string(tenths % 10));
  }
  long long unit = 1;
  while (value / static_cast<double>(unit) >= 1000) unit *= 10;
  std::string digits = std::to_string(std::llround(value / static_cast<double>(unit)) * unit);
  for (std::size_t end = digits.size(); end > 3; end -= 3) digits.insert(end - 3, ",");
  return digits;
}

std::string count(double value, std::string_view noun) {
  const std::string digits = number(value);
  return digits + " " + std::string(noun) + (digits == "1" ? "" : "s");
}

std::string time(double seconds) {
  seconds = within_bounds(seconds);
  const auto rounded = [](double value) { return number(value < 10 ? value : std::round(value)); };
  if (seconds == 0) return "0 s";
  if (seconds < 0.0009995) return rounded(1e6 * seconds) + " µs";
  if (seconds < 0.9995) return rounded(1e3 * seconds) + " ms";
  if (seconds < 99.5) return rounded(seconds) + " s";
  const long long minutes = std::llround(seconds / 60);
  if (minutes < 60) return std::to_string(minutes) + " min";
  if (minutes >= 48 * 60) return count(std::round(seconds / 86'400), "day");
  return std::to_string(minutes / 60) + " h" + (minutes % 60 == 0 ? "" : " " + std::to_string(minutes % 60) + " min");
}

std::string rough_time(double seconds) { return time(std::max(1.0, std::round(seconds))); }

std::string bytes(double amount) {
  amount = within_bounds(amount);
  double unit = 1;
  while (amount >= 1024 * unit) unit *= 1024;
  return bytes_text(static_cast<std::uint64_t>(amount >= 10 * unit ? std::round(amount / unit) * unit : amount));
}

}  // namespace weir::phrase
