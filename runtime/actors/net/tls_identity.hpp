// Certificates end, and are replaced on disk while the process runs, one file after the other. Connections that begin then use the new
// ones as soon as all files are there and go together, and the old ones until then; so they do for as long as the new ones are bad,
// of which one warning tells.
// A resource; one thread at a time.
#pragma once

#include <array>
#include <functional>
#include <memory>
#include <string>

#include <sys/stat.h>

#include <weir/actors/tls_context.hpp>

namespace weir {

class TlsIdentity {
 public:
  using Warn = std::function<void(const std::string&)>;

  /// Fails as TlsContext::open does.
  static Result<std::unique_ptr<TlsIdentity>> open(TlsContextOptions files, Warn warn);

  /// For a connection that begins. Asks for the state of the files each time, and reads them when that has changed.
  const TlsContext& now();

 private:
  /// Of a file that was replaced, at least one differs.
  struct Version {
    ino_t file = 0;
    off_t bytes = 0;
    std::int64_t changed_ns = 0;
    friend bool operator==(const Version&, const Version&) = default;
  };
  using Versions = std::array<Version, 3>;

  TlsIdentity(TlsContextOptions files, Warn warn) : files_(std::move(files)), warn_(std::move(warn)), versions_(versions()) {}
  Versions versions() const;

  TlsContextOptions files_;
  Warn warn_;
  Versions versions_;  // that were read
  std::unique_ptr<TlsContext> context_;
  bool warned_ = false;
};

}  // namespace weir
