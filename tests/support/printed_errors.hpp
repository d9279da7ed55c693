// Warnings go to standard error. While a PrintedErrors lives, that of the test's own process goes to a file, from all threads.
#pragma once

#include <string>

#include <fcntl.h>
#include <unistd.h>

#include <weir/base/descriptor.hpp>

#include "support/process.hpp"
#include "support/temporary_directory.hpp"

namespace weir::testing {

class PrintedErrors {
 public:
  PrintedErrors() {
    ::dup2(Descriptor(::open((directory_ / "errors").c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600)).get(), STDERR_FILENO);
  }
  ~PrintedErrors() { ::dup2(before_.get(), STDERR_FILENO); }
  PrintedErrors(const PrintedErrors&) = delete;
  PrintedErrors& operator=(const PrintedErrors&) = delete;

  std::string text() const { return content_of(directory_ / "errors"); }
  bool has(const std::string& part) const { return text().find(part) != std::string::npos; }

 private:
  TemporaryDirectory directory_;
  Descriptor before_{::fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0)};
};

}  // namespace weir::testing
