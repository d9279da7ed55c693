#include <weir/node/sha256.hpp>

#include <array>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <span>
#include <vector>

#include <openssl/evp.h>

#include <weir/base/hex.hpp>

namespace weir {
namespace {

constexpr std::size_t kPieceBytes = 256 << 10;

}  // namespace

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

Result<std::string> sha256_of(const std::filesystem::path& file) {
  std::ifstream in(file, std::ios::binary);
  std::error_code error;
  if (!in || std::filesystem::is_directory(file, error)) {
    return Error{"cannot read " + file.string() + ": " + (in ? "it is a directory" : std::strerror(errno))};
  }
  Sha256 hash;
  std::vector<char> piece(kPieceBytes);
  while (in) {
    in.read(piece.data(), static_cast<std::streamsize>(piece.size()));
    hash.add({piece.data(), static_cast<std::size_t>(in.gcount())});
  }
  if (in.bad()) return Error{"cannot read " + file.string() + ": " + std::strerror(errno)};
  return hash.text();
}

bool is_sha256(std::string_view text) { return text.size() == 64 && text.find_first_not_of(kHexDigits) == std::string_view::npos; }

}  // namespace weir
