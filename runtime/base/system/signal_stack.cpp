#include <weir/base/signal_stack.hpp>

#include <csignal>
#include <cstddef>

#include <sys/mman.h>

namespace weir {
namespace {

constexpr std::size_t kBytes = 64 << 10;  // a backtrace needs some, and the processor's registers lie there, too

class SignalStack {
 public:
  SignalStack() noexcept {
    stack_t present{};
    if (::sigaltstack(nullptr, &present) != 0 || (present.ss_flags & SS_DISABLE) == 0) return;  // a sanitizer's, or the job's own
    void* memory = ::mmap(nullptr, kBytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (memory == MAP_FAILED) return;
    memory_ = memory;
    const stack_t own{.ss_sp = memory, .ss_flags = 0, .ss_size = kBytes};
    ::sigaltstack(&own, nullptr);
  }
  ~SignalStack() {
    if (memory_ == nullptr) return;
    const stack_t none{.ss_sp = nullptr, .ss_flags = SS_DISABLE, .ss_size = 0};
    ::sigaltstack(&none, nullptr);
    ::munmap(memory_, kBytes);
  }
  SignalStack(const SignalStack&) = delete;
  SignalStack& operator=(const SignalStack&) = delete;

 private:
  void* memory_ = nullptr;
};

}  // namespace

void give_signal_stack() noexcept { thread_local const SignalStack stack; }

}  // namespace weir
