#include <weir/actors/backup_cipher.hpp>

#include <memory>

#include <openssl/evp.h>
#include <openssl/rand.h>

#include <weir/base/hex.hpp>
#include <weir/base/result.hpp>

namespace weir {
namespace {

constexpr int kCipherKeyBytes = 32;
constexpr int kFingerprintBytes = 4;
constexpr int kNonceBytes = 12;
constexpr int kTagBytes = 16;
constexpr int kKeyIterations = 200'000;  // slows down guessing; a node derives the key once
constexpr std::string_view kKeySalt = "weir cluster backup";

using CipherContext = std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)>;

const unsigned char* cipher_input(std::string_view text) { return reinterpret_cast<const unsigned char*>(text.data()); }
unsigned char* cipher_output(std::string& text) { return reinterpret_cast<unsigned char*>(text.data()); }

void check_cipher(int status) {
  if (status != 1) throw Failure("OpenSSL cannot encrypt or decrypt the backup");
}

}  // namespace

BackupCipher::BackupCipher(const std::string& passphrase) {
  if (passphrase.empty()) return;
  std::string derived(kCipherKeyBytes + kFingerprintBytes, '\0');
  check_cipher(PKCS5_PBKDF2_HMAC(passphrase.data(), static_cast<int>(passphrase.size()), cipher_input(kKeySalt), kKeySalt.size(),
                                 kKeyIterations, EVP_sha256(), kCipherKeyBytes + kFingerprintBytes, cipher_output(derived)));
  key_ = derived.substr(0, kCipherKeyBytes);
  fingerprint_ = "-" + hex_text(derived.substr(kCipherKeyBytes));
}

std::string BackupCipher::seal(std::string_view content) const {
  if (!encrypts()) return std::string("P").append(content);
  std::string object(1 + kNonceBytes + content.size() + kTagBytes, 'E');
  unsigned char* const nonce = cipher_output(object) + 1;
  unsigned char* const tag = nonce + kNonceBytes + content.size();
  const CipherContext context(EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free);
  int written = 0;
  check_cipher(RAND_bytes(nonce, kNonceBytes));
  check_cipher(EVP_EncryptInit_ex(context.get(), EVP_aes_256_gcm(), nullptr, cipher_input(key_), nonce));
  check_cipher(EVP_EncryptUpdate(context.get(), nonce + kNonceBytes, &written, cipher_input(content), static_cast<int>(content.size())));
  check_cipher(EVP_EncryptFinal_ex(context.get(), tag, &written));
  check_cipher(EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_GCM_GET_TAG, kTagBytes, tag));
  return object;
}

std::string BackupCipher::open(std::string_view object) const {
  if (object.starts_with('P')) return std::string(object.substr(1));
  if (!object.starts_with('E') || object.size() < 1 + kNonceBytes + kTagBytes) throw PermanentFailure("an object of the backup is corrupt");
  if (!encrypts()) throw PermanentFailure("the backup is encrypted; start the nodes with its --checkpoint-key-file");
  const unsigned char* const nonce = cipher_input(object) + 1;
  std::string tag(object.substr(object.size() - kTagBytes));
  std::string content(object.size() - 1 - kNonceBytes - kTagBytes, '\0');
  const CipherContext context(EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free);
  int written = 0;
  check_cipher(EVP_DecryptInit_ex(context.get(), EVP_aes_256_gcm(), nullptr, cipher_input(key_), nonce));
  check_cipher(EVP_DecryptUpdate(context.get(), cipher_output(content), &written, nonce + kNonceBytes, static_cast<int>(content.size())));
  check_cipher(EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_GCM_SET_TAG, kTagBytes, tag.data()));
  if (EVP_DecryptFinal_ex(context.get(), cipher_output(tag), &written) != 1)
    throw PermanentFailure("the backup is encrypted with another key; start the nodes with its --checkpoint-key-file");
  return content;
}

}  // namespace weir
