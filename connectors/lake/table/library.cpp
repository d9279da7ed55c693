#include <weir/lake/library.hpp>

#include <unistd.h>

#include <array>

#include <weir/base/clock.hpp>
#include <weir/base/hex.hpp>
#include <weir/connectors/number_text.hpp>

namespace weir::lake {
namespace {

std::int64_t positive_number_or(std::string_view text, std::int64_t fallback) {
  const std::int64_t number = take_number<std::int64_t>(text).value_or(0);
  return number > 0 ? number : fallback;
}

}  // namespace

const Json& member(const Json& object, std::string_view key) {
  static const Json kNull;
  const auto found = object.find(key);
  return found == object.end() ? kNull : *found;
}

std::int64_t number_setting(const Json& settings, const std::string& key, std::int64_t fallback) {
  const Json& value = member(settings, key);
  return value.is_string() ? positive_number_or(value.get_ref<const std::string&>(), fallback) : fallback;
}

std::int64_t number_property(const Properties& properties, const std::string& key, std::int64_t fallback) {
  const auto found = properties.find(key);
  return found == properties.end() ? fallback : positive_number_or(found->second, fallback);
}

std::string random_uuid() {
  std::array<unsigned char, 30> random{};  // std::random_device is slow in virtual machines
  if (::getentropy(random.data(), random.size()) != 0) throw Failure("the system provides no random numbers");
  std::string text = "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx";
  for (std::size_t next = 0; char& digit : text) {
    if (digit == 'x') digit = kHexDigits[random[next++] % kHexDigits.size()];
  }
  return text;
}

std::int64_t now_ms() { return SystemClock().now().ms; }

std::string required_file(TableFolder& folder, const std::string& name) {
  auto bytes = folder.read(name);
  if (!bytes) throw MissingFile("its file " + name + " is missing");
  return std::move(*bytes);
}

void refuse_corrupt(const std::string& name) { throw PermanentFailure("its file " + name + " is truncated or corrupt"); }

}  // namespace weir::lake
