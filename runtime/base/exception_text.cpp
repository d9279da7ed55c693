#include <weir/base/exception_text.hpp>

#include <cstdlib>
#include <filesystem>
#include <memory>
#include <system_error>
#include <typeinfo>

#include <cxxabi.h>

#include <weir/base/error_codes.hpp>
#include <weir/base/process_memory.hpp>
#include <weir/base/result.hpp>

namespace weir {
namespace {

std::string name_of(const std::type_info& type) {
  int status = 0;
  const std::unique_ptr<char, decltype(&std::free)> name(abi::__cxa_demangle(type.name(), nullptr, nullptr, &status), std::free);
  return status == 0 ? name.get() : type.name();
}

/// A thread cannot start when there is no room for its stack.
bool is_at_memory_limit(const std::exception& exception) {
  const auto* system = dynamic_cast<const std::system_error*>(&exception);
  const bool lacks_thread = system != nullptr && system->code() == std::errc::resource_unavailable_try_again;
  return memory_limit_bytes() != 0 && (lacks_thread || dynamic_cast<const std::bad_alloc*>(&exception) != nullptr);
}

SharedErrorDetails details_of_exception(const std::exception& exception) {
  if (const auto* failure = dynamic_cast<const Failure*>(&exception)) return failure->details();
  if (dynamic_cast<const std::bad_alloc*>(&exception) != nullptr || is_at_memory_limit(exception)) return error_codes::kOutOfMemory;
  const auto* system = dynamic_cast<const std::system_error*>(&exception);
  if (system == nullptr || system->code().default_error_condition().category() != std::generic_category()) return {};
  const auto* file = dynamic_cast<const std::filesystem::filesystem_error*>(system);
  return system_error_details(system->code().value(), file != nullptr ? file->path1().string() : "");
}

}  // namespace

std::string exception_text(const std::exception& exception) {
  const bool own = dynamic_cast<const Failure*>(&exception) != nullptr || dynamic_cast<const Bug*>(&exception) != nullptr;
  if (own) return exception.what();
  const std::string type = name_of(typeid(exception));
  return type + (type == exception.what() ? "" : std::string(": ") + exception.what()) +
         (is_at_memory_limit(exception) ? " (at the process's memory limit, --worker-memory)" : "");
}

Error exception_error(const std::exception& exception) { return {exception_text(exception), details_of_exception(exception)}; }

std::string current_exception_text() { return current_exception_error().message; }

Error current_exception_error() {
  try {
    throw;
  } catch (const std::exception& exception) {
    return exception_error(exception);
  } catch (...) {
    const std::type_info* type = abi::__cxa_current_exception_type();
    return {type != nullptr ? "an exception of type " + name_of(*type) : "an exception of unknown type"};
  }
}

}  // namespace weir
