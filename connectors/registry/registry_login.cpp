#include <weir/registry/registry_login.hpp>

#include <utility>

#include <nlohmann/json.hpp>

#include <weir/connectors/format.hpp>
#include <weir/encoding/base64.hpp>

namespace weir {

StoreRequest RegistryLogin::signed_request(StoreRequest request) {
  for (const auto& [name, value] : options_.headers) request.headers.push_back(std::string(name).append(": ").append(value));
  if (!options_.token_endpoint.empty()) {
    if (provided_.empty()) provided_ = ask_provider();
    request.headers.push_back("Authorization: Bearer " + provided_);
  } else if (!options_.token.empty()) {
    request.headers.push_back("Authorization: Bearer " + options_.token.read("the token for the schema registry"));
  } else if (!options_.user.empty()) {
    request.headers.push_back(basic_header());
  }
  request.certificate = {options_.certificate, options_.key};
  if (!options_.key_password.empty()) request.certificate.password = options_.key_password.read("the password of " + options_.key);
  return request;
}

bool RegistryLogin::renew() { return !std::exchange(provided_, {}).empty(); }

std::string RegistryLogin::basic_header() const {
  std::string header = "Authorization: Basic ";
  append_base64(header, options_.user + ":" + options_.password.read("the password for the schema registry"));
  return header;
}

std::string RegistryLogin::ask_provider() const {
  const std::string title = "the schema registry's token endpoint";
  const std::string body = "grant_type=client_credentials" + (options_.scope.empty() ? "" : "&scope=" + percent_encoded(options_.scope));
  const StoreRequest request{.method = "POST",
                             .url = options_.token_endpoint,
                             .headers = {basic_header(), "Content-Type: application/x-www-form-urlencoded"},
                             .body = body,
                             .limit = kFirstRequestLimit};
  const StoreAnswer answer = StoreHttpClient(title, options_.authorities, stop_).send(request);
  const auto reply = nlohmann::json::parse(answer.body, nullptr, false);
  const auto text_of = [&](const char* name) {
    return reply.contains(name) && reply.at(name).is_string() ? reply.at(name).get<std::string>() : "";
  };
  if (std::string token = text_of("access_token"); answer.status == 200 && !token.empty()) return token;
  throw Failure(title + " answers " + std::to_string(answer.status) + " without a token: " + quoted_excerpt(text_of("error")));
}

}  // namespace weir
