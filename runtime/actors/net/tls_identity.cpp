#include <weir/actors/tls_identity.hpp>

namespace weir {

Result<std::unique_ptr<TlsIdentity>> TlsIdentity::open(TlsContextOptions files, Warn warn) {
  std::unique_ptr<TlsIdentity> identity(new TlsIdentity(std::move(files), std::move(warn)));
  auto context = TlsContext::open(identity->files_);
  if (!context) return context.error();
  identity->context_ = std::move(*context);
  return identity;
}

const TlsContext& TlsIdentity::now() {
  const Versions found = versions();
  if (found == versions_) return *context_;
  auto context = TlsContext::open(files_);
  if (context) {
    context_ = std::move(*context);
    versions_ = found;
    warned_ = false;
  } else if (!std::exchange(warned_, true)) {
    warn_(context.error().message + "; new connections keep using the previous certificate");
  }
  return *context_;
}

TlsIdentity::Versions TlsIdentity::versions() const {
  Versions versions{};
  Version* version = versions.data();
  for (const auto* path : {&files_.certificate, &files_.key, &files_.ca}) {
    struct stat found {};
    if (::stat(path->c_str(), &found) == 0)
      *version = {found.st_ino, found.st_size, found.st_ctim.tv_sec * 1'000'000'000 + found.st_ctim.tv_nsec};
    ++version;
  }
  return versions;
}

}  // namespace weir
