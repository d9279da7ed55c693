// Authenticates the requests to a REST catalog with a bearer token, OAuth2 client credentials, a password, or AWS Signature Version 4.
// Secrets are read whenever they are needed, so their files may be replaced while a job runs. One thread at a time.
#pragma once

#include <weir/lake/lake_address.hpp>
#include <weir/s3/key_chain.hpp>
#include <weir/s3/signature.hpp>

namespace weir::lake {

/// The time, in milliseconds since 1970, at which to renew a credential that was just received.
std::int64_t renewal_time(std::int64_t expires_ms);

class RestAuthenticator {
 public:
  /// The signal must outlive this object.
  RestAuthenticator(LakeProperties properties, const StopSignal& stop);

  /// Returns all headers of a request as "name: value". It may ask for a token, and throws as a catalog does.
  std::vector<std::string> headers(S3SignedParts request, std::string_view body);
  /// Discards the credentials that the catalog has rejected.
  void forget();
  /// Returns one line of a server's message, without the secrets that it may repeat.
  std::string redacted(std::string message) const;

 private:
  std::string read_secret(const std::string& key);
  std::map<std::string, std::string> custom_headers();
  std::string authorization();
  void fetch_token();

  const LakeProperties properties_;
  StoreHttpClient http_;
  std::optional<S3KeyChain> aws_keys_;
  std::map<std::string, std::string> sent_secrets_;
  std::string token_;
  std::int64_t renew_ms_ = 0;
  std::int64_t expires_ms_ = 0;
};

}  // namespace weir::lake
