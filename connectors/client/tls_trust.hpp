// Which servers a client trusts. It is inline, since only the connectors that include it link OpenSSL.
#pragma once

#include <string>

#include <openssl/ssl.h>

#include <weir/base/address.hpp>
#include <weir/base/result.hpp>

namespace weir {

/// Has OpenSSL refuse a server whose certificate is not for `host`, or is not signed by the `authorities`: a file, or empty for the system's.
inline void require_trust(SSL_CTX& context, const std::string& host, const std::string& authorities) {
  SSL_CTX_set_min_proto_version(&context, TLS1_2_VERSION);
  SSL_CTX_set_verify(&context, SSL_VERIFY_PEER, nullptr);
  if (authorities.empty()) SSL_CTX_set_default_verify_paths(&context);
  else if (SSL_CTX_load_verify_file(&context, authorities.c_str()) != 1)
    throw PermanentFailure("cannot read certificates from " + authorities);
  X509_VERIFY_PARAM* wanted = SSL_CTX_get0_param(&context);
  const int named = is_ip_address(host) ? X509_VERIFY_PARAM_set1_ip_asc(wanted, host.c_str())
                                        : X509_VERIFY_PARAM_set1_host(wanted, host.data(), host.size());
  if (named != 1) throw PermanentFailure("no certificate can be for the host " + host);
}

}  // namespace weir
