// Job definitions, code and the catalog may contain credentials, so a cluster with a key encrypts them before they leave it. A value.
//
//   object := "P" content | "E" nonce:12 ciphertext tag:16        AES-256-GCM; the key is derived with PBKDF2-HMAC-SHA256
#pragma once

#include <string>
#include <string_view>

namespace weir {

class BackupCipher {
 public:
  /// With an empty passphrase, nothing is encrypted.
  explicit BackupCipher(const std::string& passphrase);

  bool encrypts() const { return !key_.empty(); }
  /// Tells keys apart in the names of objects. Empty without a key.
  const std::string& fingerprint() const { return fingerprint_; }

  std::string seal(std::string_view content) const;
  /// Throws PermanentFailure if the object needs another key.
  std::string open(std::string_view object) const;

 private:
  std::string key_;
  std::string fingerprint_;
};

}  // namespace weir
