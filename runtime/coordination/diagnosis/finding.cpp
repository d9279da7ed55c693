#include <weir/coordination/finding.hpp>

#include <algorithm>
#include <array>

#include <weir/base/error_codes.hpp>
#include <weir/coordination/phrases.hpp>

namespace weir::diagnosis {
namespace {

constexpr std::array<std::string_view, 4> kLevelWords{"failed", "stuck", "slow", "warning"};
constexpr std::array<std::string_view, static_cast<std::size_t>(Cause::LateData) + 1> kCauseWords{
    "full_disk",     "lost_node",   "quarantine",          "memory_limit",    "failed",           "no_slots",        "silent_worker",
    "server_away",   "restarts",    "failing_checkpoints", "failing_uploads", "silent_partition", "slow_event_time", "exploding_join",
    "hot_key",       "skew",        "slow_calls",          "slow_sink",       "slow_disk",        "blocking_code",   "heavy_code",
    "no_free_cores", "slow_source", "backpressure",        "slow_checkpoint", "suspended_view",   "held_tables",     "differing_rows",
    "bad_rows",      "late_data"};

}  // namespace

std::string_view word_of(Level level) { return kLevelWords[static_cast<std::size_t>(level)]; }

std::string_view word_of(Cause cause) { return kCauseWords[static_cast<std::size_t>(cause)]; }

std::optional<Cause> cause_named(std::string_view word) {
  const auto* const found = std::ranges::find(kCauseWords, word);
  return found == kCauseWords.end() ? std::nullopt : std::optional(static_cast<Cause>(found - kCauseWords.begin()));
}

void Place::put_into(api::HealthInfo& health) const {
  health.vertex = vertex;
  health.task = task;
  if (!operator_name.empty()) health.operator_name = operator_name;
  if (!node.empty()) health.node = node;
  if (!mark.empty()) health.mark = mark;
}

std::string QuotedMessages::place_of(const std::string& message) const {
  if (phrase::line(message) != message) return "none";  // a quotation would be abridged
  return message == in_sentence ? "sentence" : std::ranges::count(in_facts, message) > 0 ? "facts" : "none";
}

api::HealthInfo Finding::shown() const {
  api::HealthInfo health{std::string(word_of(level)), std::string(word_of(cause)), sentence, began_ms, facts};
  if (!advice.empty()) health.advice = advice;
  place.put_into(health);
  return health;
}

bool is_full_disk(const SharedErrorDetails& failure) { return failure.is(error_codes::kDiskFull) || failure.is(error_codes::kStoreFull); }

std::string full_disk_text(const std::string& node, const SharedErrorDetails& failure) {
  return (failure.is(error_codes::kStoreFull) ? "the checkpoint store on the disk of " : "the disk of ") + phrase::node(node);
}

}  // namespace weir::diagnosis
