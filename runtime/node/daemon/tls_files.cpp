#include <weir/node/tls_files.hpp>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <ctime>
#include <fstream>
#include <iterator>

#include <openssl/x509_vfy.h>

#include <weir/base/time.hpp>
#include <weir/node/openssl.hpp>

namespace weir {
namespace {

using openssl::Certificate;

constexpr std::uintmax_t kMaxPemBytes = 1 << 20;  // of a PEM file
constexpr std::size_t kLeastToken = 16;         // characters

Result<std::string> content(const std::filesystem::path& file, const std::string& what) {
  const auto failed = [&](const std::string& why) { return Error{"cannot read the " + what + " " + file.string() + ": " + why}; };
  std::error_code error;
  const auto status = std::filesystem::status(file, error);
  if (!std::filesystem::exists(status)) return failed(error && error != std::errc::no_such_file_or_directory ? error.message() : "it does not exist");
  if (!std::filesystem::is_regular_file(status)) return failed("it is not a file");
  if (std::filesystem::file_size(file, error) > kMaxPemBytes) return failed("it is larger than 1 MiB");
  std::ifstream in(file, std::ios::binary);
  if (!in) return failed(std::strerror(errno));
  return std::string(std::istreambuf_iterator<char>(in), {});
}

std::chrono::system_clock::time_point time_of(const ASN1_TIME* time) {
  std::tm parts{};
  ASN1_TIME_to_tm(time, &parts);
  return std::chrono::system_clock::from_time_t(timegm(&parts));
}

std::string text_of(std::chrono::system_clock::time_point time) {
  return to_text(EventTime{std::chrono::duration_cast<std::chrono::milliseconds>(time.time_since_epoch()).count()});
}

Result<void> check_time(const Certificate& certificate, const std::filesystem::path& file, const std::string& what) {
  const auto begins = time_of(X509_get0_notBefore(certificate.get()));
  const auto ends = time_of(X509_get0_notAfter(certificate.get()));
  const auto now = std::chrono::system_clock::now();
  if (now >= ends) return Error{"the " + what + " " + file.string() + " expired at " + text_of(ends)};
  if (now < begins) return Error{"the " + what + " " + file.string() + " is not valid before " + text_of(begins) + "; is this machine's clock right?"};
  return {};
}

/// What OpenSSL has against a certificate, with its chain behind it, of one of these authorities; nothing when it is fine.
std::string refusal(const std::string& certificate, const std::filesystem::path& authorities) {
  const openssl::Store store(X509_STORE_new());
  const openssl::StoreContext context(X509_STORE_CTX_new());
  const openssl::Chain chain = openssl::read_chain(certificate);
  if (!store || !context || X509_STORE_load_file(store.get(), authorities.c_str()) != 1 ||
      X509_STORE_CTX_init(context.get(), store.get(), sk_X509_value(chain.get(), 0), chain.get()) != 1) {
    return openssl::last_error();
  }
  if (X509_verify_cert(context.get()) == 1) return "";
  return X509_verify_cert_error_string(X509_STORE_CTX_get_error(context.get()));
}

}  // namespace

Result<TlsFiles> read_tls_files(const TlsOptions& options) {
  for (const auto& [name, path] : {std::pair{"certificate", &options.certificate}, std::pair{"key", &options.key}, std::pair{"ca", &options.ca}}) {
    if (path->empty()) return Error{std::string("TLS needs a certificate, its key and the CA certificate; --tls-") + name + " is missing"};
  }
  auto certificate_text = content(options.certificate, "certificate");
  if (!certificate_text) return certificate_text.error();
  auto key_text = content(options.key, "key");
  if (!key_text) return key_text.error();
  auto ca_text = content(options.ca, "CA certificate");
  if (!ca_text) return ca_text.error();

  const Certificate certificate = openssl::read_certificate(*certificate_text);
  if (!certificate) return Error{"the certificate " + options.certificate.string() + " contains no certificate in PEM format"};
  const openssl::Key key = openssl::read_key(*key_text);
  if (!key) return Error{"the key " + options.key.string() + " contains no key in PEM format, or is protected by a password"};
  const Certificate ca = openssl::read_certificate(*ca_text);
  if (!ca) return Error{"the CA certificate " + options.ca.string() + " contains no certificate in PEM format"};

  if (X509_check_private_key(certificate.get(), key.get()) != 1) {
    return Error{"the key " + options.key.string() + " does not match the certificate " + options.certificate.string()};
  }
  if (auto valid = check_time(certificate, options.certificate, "certificate"); !valid) return valid.error();
  if (const std::string why = refusal(*certificate_text, options.ca); !why.empty()) {
    if (auto valid = check_time(ca, options.ca, "CA certificate"); !valid) return valid.error();
    return Error{"the certificate " + options.certificate.string() + " is not signed by the CA " + options.ca.string() + ": " + why};
  }
  return TlsFiles{std::move(*certificate_text), std::move(*key_text), std::move(*ca_text), time_of(X509_get0_notAfter(certificate.get()))};
}

Result<std::string> read_token(const std::filesystem::path& file) {
  const auto text = content(file, "token file");
  if (!text) return text.error();
  std::string token = text->substr(0, text->find('\n'));
  token.erase(0, token.find_first_not_of(" \t"));
  token.erase(token.find_last_not_of(" \t\r") + 1);
  if (token.size() < kLeastToken) {
    return Error{"the token in " + file.string() + " has " + std::to_string(token.size()) + " characters; at least " +
                 std::to_string(kLeastToken) + " are required; generate a token with 'openssl rand -hex 16'"};
  }
  if (!std::all_of(token.begin(), token.end(), [](char c) { return c > ' ' && c <= '~'; })) {
    return Error{"the token in " + file.string() + " contains characters that are not allowed in an HTTP header; use letters and digits"};
  }
  return token;
}

}  // namespace weir
