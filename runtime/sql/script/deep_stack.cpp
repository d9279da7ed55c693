#include <weir/sql/deep_stack.hpp>

#include <cstring>
#include <exception>

#include <pthread.h>

#include <weir/base/result.hpp>

namespace weir::sql {
namespace {

// 100 KiB for each nested subquery that a statement may have. Only the pages that are used take memory, but RLIMIT_DATA counts all.
#ifdef __SANITIZE_ADDRESS__
constexpr std::size_t kDeepStackBytes = std::size_t{256} << 20;  // its frames are several times larger
#else
constexpr std::size_t kDeepStackBytes = std::size_t{64} << 20;
#endif

struct DeepWork {
  const std::function<void()>& work;
  std::exception_ptr thrown = {};
};

void* do_deep_work(void* argument) {
  auto& deep = *static_cast<DeepWork*>(argument);
  try {
    deep.work();
  } catch (...) {
    deep.thrown = std::current_exception();
  }
  return nullptr;
}

}  // namespace

void run_on_deep_stack(const std::function<void()>& work) {
  DeepWork deep{work};
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  pthread_attr_setstacksize(&attributes, kDeepStackBytes);
  pthread_t thread{};
  const int error = pthread_create(&thread, &attributes, do_deep_work, &deep);
  pthread_attr_destroy(&attributes);
  if (error != 0) throw Failure("cannot start a thread to plan the script: " + std::string(std::strerror(error)));
  pthread_join(thread, nullptr);
  if (deep.thrown) std::rethrow_exception(deep.thrown);
}

}  // namespace weir::sql
