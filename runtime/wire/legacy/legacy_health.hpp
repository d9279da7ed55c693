// Releases before 0.22 describe the health and the events of a job in text alone. This adapter recovers the newer fields. Pure.
#pragma once

#include <string>

#include <weir/coordination/health_records.hpp>

namespace weir::wire::legacy {

/// Whether the sentence already has the job's message. The text is searched only if the leader does not say.
bool is_message_in_sentence(const api::HealthInfo& health, const std::string& message);

/// Returns the description of a change or an event up to the first value of an option, or an empty string if it has no such value.
std::string without_option_values(const std::string& text);

/// Returns what any user may see of an event. The text is searched only if the event has no public text.
std::string public_text_of(const api::EventInfo& event);

}  // namespace weir::wire::legacy
