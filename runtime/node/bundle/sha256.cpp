#include <weir/node/sha256.hpp>

#include <array>
#include <span>

#include <openssl/evp.h>

#include <weir/base/check.hpp>
#include <weir/base/hex.hpp>

namespace weir {

Sha256::Sha256() : context_(EVP_MD_CTX_new()) {
  WEIR_CHECK(context_ != nullptr && EVP_DigestInit_ex(context_, EVP_sha256(), nullptr) == 1, "OpenSSL has no SHA-256");
}

Sha256::~Sha256() { EVP_MD_CTX_free(context_); }

void Sha256::add(std::string_view piece) {
  WEIR_CHECK(EVP_DigestUpdate(context_, piece.data(), piece.size()) == 1, "a hash that is finished takes no more");
}

std::string Sha256::text() {
  std::array<unsigned char, EVP_MAX_MD_SIZE> bytes{};
  unsigned int size = 0;
  WEIR_CHECK(EVP_DigestFinal_ex(context_, bytes.data(), &size) == 1, "a hash is finished once");
  return hex_text(std::span(bytes.data(), size));
}

bool is_sha256(std::string_view text) { return text.size() == 64 && text.find_first_not_of(kHexDigits) == std::string_view::npos; }

}  // namespace weir
