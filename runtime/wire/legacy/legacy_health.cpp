#include <weir/wire/legacy_health.hpp>

namespace weir::wire::legacy {

bool is_message_in_sentence(const api::HealthInfo& health, const std::string& message) {
  return health.message_in ? health.message_in == "sentence" : health.sentence.find(message) != std::string::npos;
}

std::string without_option_values(const std::string& text) {
  const std::size_t value = text.find('=');
  return value == std::string::npos ? "" : text.substr(0, value + 1) + "…";
}

std::string public_text_of(const api::EventInfo& event) {
  const std::string shortened = event.public_text ? *event.public_text : without_option_values(event.text);
  return shortened.empty() ? event.text : shortened;
}

}  // namespace weir::wire::legacy
