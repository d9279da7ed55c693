#pragma once

#include <cstdint>

namespace weir {

/// What keeps a task from going on.
enum class TaskWait : std::uint8_t {
  Nothing,   // it runs, or waits only for a thread
  Input,     // it has nothing to do
  Credit,    // a slower task downstream holds it back
  Operator,  // its first operator refuses input or cannot finish yet: an asynchronous step or a sink that is full
};

}  // namespace weir
