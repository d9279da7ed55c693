// How a task's gate (input_gate.hpp) treats one of its channels. A value.
#pragma once

#include <cstdint>
#include <optional>

namespace weir {

struct InputChannel {
  std::uint32_t input = 0;  // of the operator at the head of the task
  enum class Kind : std::uint8_t {
    Ordinary,
    Copies,    // broadcast: every receiver has its own progress, so its barriers are never overtaken
    Table,     // copies of rows that the other input is looked up in, and whose event times mean nothing to it
    Feedback,  // closes a loop
  };
  Kind kind = Kind::Ordinary;
  /// Channels of the same number come from tasks that hear the same of event time: where one is no longer idle, the others soon are not.
  std::optional<std::uint32_t> together = {};
  /// Whether its records in flight can be repartitioned among the operator's tasks without changing the order of any key.
  bool dealable = true;
  /// Whether the sender has no other channel on this edge. The task then passes its listings on, since it cannot compare them with those
  /// of the sender's sibling tasks.
  bool one_to_one = false;
  /// A stream may reach a task both directly from its source tasks, which become idle one by one, and through a shuffle. Either branch may
  /// become active first, so the direct branch as a whole counts as one member of the shuffled branch's group. For a channel of the direct
  /// branch, this is the `together` of that group.
  std::optional<std::uint32_t> shuffled_group = {};

  bool copies() const { return kind == Kind::Copies || kind == Kind::Table; }
  /// Whether the task's event time follows this channel's.
  bool keeps_time() const { return kind != Kind::Feedback && kind != Kind::Table; }
};

}  // namespace weir
