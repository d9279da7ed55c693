#include <weir/s3/signature.hpp>

#include <array>

#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/sha.h>

#include <weir/base/clock.hpp>
#include <weir/base/hex.hpp>
#include <weir/connectors/file_sink.hpp>

namespace weir {
namespace {

using Digest = std::array<unsigned char, SHA256_DIGEST_LENGTH>;

Digest keyed_hash(const auto& key, std::string_view text) {
  Digest digest{};
  HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), reinterpret_cast<const unsigned char*>(text.data()), text.size(),
       digest.data(), nullptr);
  return digest;
}

}  // namespace

std::string s3_content_hash(std::string_view bytes) {
  Digest digest{};
  SHA256(reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(), digest.data());
  return hex_text(digest);
}

std::string s3_content_md5(std::string_view bytes) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned size = 0;
  if (EVP_Digest(bytes.data(), bytes.size(), digest.data(), &size, EVP_md5(), nullptr) != 1) {
    ERR_clear_error();
    return {};
  }
  std::array<unsigned char, 2 * EVP_MAX_MD_SIZE> text{};
  return {text.begin(), text.begin() + EVP_EncodeBlock(text.data(), digest.data(), static_cast<int>(size))};
}

std::string s3_time_of_request() { return utc_text(EventTime{SystemClock().now().ms}, "%Y%m%dT%H%M%SZ"); }

std::string s3_authorization(const S3Signer& signer, const S3SignedParts& request) {
  std::string names;
  std::string canonical = request.method + "\n" + request.path + "\n" + request.query + "\n";
  for (const auto& [name, value] : request.headers) {
    names.append(names.empty() ? "" : ";").append(name);
    canonical.append(name).append(":").append(value).append("\n");
  }
  canonical += "\n" + names + "\n" + request.headers.at("x-amz-content-sha256");

  const std::string& time = request.headers.at("x-amz-date");
  const std::string day = time.substr(0, time.find('T'));
  const std::string scope = day + "/" + signer.region + "/" + signer.service + "/aws4_request";
  Digest key = keyed_hash("AWS4" + signer.secret_key, day);
  for (const char* part : {signer.region.c_str(), signer.service.c_str(), "aws4_request"}) key = keyed_hash(key, part);
  const Digest signature = keyed_hash(key, "AWS4-HMAC-SHA256\n" + time + "\n" + scope + "\n" + s3_content_hash(canonical));
  return "AWS4-HMAC-SHA256 Credential=" + signer.access_key + "/" + scope + ",SignedHeaders=" + names + ",Signature=" + hex_text(signature);
}

std::vector<std::string> s3_signed_headers(const S3Signer& signer, S3SignedParts request, std::string_view body) {
  if (!signer.access_key.empty()) {
    request.headers["x-amz-date"] = s3_time_of_request();
    if (std::string& hash = request.headers["x-amz-content-sha256"]; hash.empty()) hash = s3_content_hash(body);
    if (!signer.session_token.empty()) request.headers["x-amz-security-token"] = signer.session_token;
    request.headers.emplace("authorization", s3_authorization(signer, request));
  }
  std::vector<std::string> lines;
  for (const auto& [name, value] : request.headers) lines.emplace_back(name).append(": ").append(value);
  return lines;
}

}  // namespace weir
