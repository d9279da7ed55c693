#pragma once

#include <cstdint>

namespace weir {

/// What a task is waiting for.
enum class TaskWait : std::uint8_t {
  Nothing,   // it runs, or waits only for a thread
  Input,     // it has nothing to do
  Credit,    // it is backpressured by a slower task
  Operator,  // its first operator refuses input or cannot finish yet: an asynchronous step or a sink that is full
};

}  // namespace weir
