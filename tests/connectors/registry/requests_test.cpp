// The registry's client: refusals, several URLs, contexts, references and logins.
#include <doctest/doctest.h>

#include <fstream>

#include <weir/registry/schema_registry.hpp>

#include "registry/stand_in.hpp"
#include "support/loopback_port.hpp"
#include "support/process.hpp"
#include "support/temporary_directory.hpp"

using namespace weir;
using namespace weir::testing;

namespace {

/// The text of schema 1 behind those that it imports, or what is wrong.
std::string fetched(const SchemaOptions& options, const std::string& subject = "bids-value") {
  try {
    const StopSignal never;
    const Result<RegisteredSchema> schema = SchemaRegistry(options, never).fetch(SchemaKey{subject, 1});
    if (!schema) return schema.error().message;
    std::string texts;
    for (const ImportedSchema& imported : schema->imports) texts += imported.name + "=" + imported.text + " ";
    return texts + schema->text;
  } catch (const Failure& failure) {
    return std::string("thrown: ") + failure.what();
  }
}

}  // namespace

TEST_CASE("a registry that is busy is asked again, and one that refuses the login does not lack the schema") {
  RegistryStandIn registry;
  registry.on("/schemas/ids/1", R"({"schema":"one"})");
  for (const int status : {408, 429, 500, 503}) {
    registry.refuse_once(status, status);
    CHECK(fetched({registry.url()}) == "one");
  }
  registry.refuse_once(401, 40101);
  CHECK(fetched({registry.url()}) == "thrown: the schema registry at " + registry.url() + " answers 401: 'not now'");
  registry.on("/schemas/ids/1", "<html>\r\n<head><title>401 Authorization Required</title></head>\r\n</html>", 401);
  CHECK(fetched({registry.url()}).ends_with("answers 401: '401 Authorization Required'"));
}

TEST_CASE("of several URLs those are passed over that are away, are busy or lack the schema") {
  RegistryStandIn busy;
  RegistryStandIn behind;
  RegistryStandIn good;
  busy.on("/schemas/ids/1", "", 503);
  good.on("/schemas/ids/1", R"({"schema":"one"})");
  const std::string away = "http://127.0.0.1:" + std::to_string(free_port());
  CHECK(fetched({away + "," + busy.url() + ", " + behind.url() + "/," + good.url()}) == "one");
  CHECK(fetched({behind.url() + "," + away}).ends_with("has no schema 1"));
  CHECK(fetched({away + ",registry:8081"}).starts_with("thrown: .registry must be like"));
}

TEST_CASE("an id is asked for with its subject, and without it only outside of a context") {
  RegistryStandIn registry;
  registry.on("/schemas/ids/1", R"({"schema":"of the default context"})");
  registry.on("/schemas/ids/1?subject=bids-value", R"({"schema":"of the subject"})");
  registry.on("/schemas/ids/1?subject=asks-value", R"({"error_code":40403})", 404);
  registry.on("/schemas/ids/1?subject=%3A.test%3Abids", R"({"error_code":40403})", 404);
  CHECK(fetched({registry.url()}) == "of the subject");
  CHECK(fetched({registry.url()}, "asks-value") == "of the default context");
  CHECK(fetched({registry.url()}, ":.test:bids").ends_with("has no schema 1"));
}

TEST_CASE("references are fetched once each, and come behind those that they refer to") {
  RegistryStandIn registry;
  const std::string to_a = R"({"name":"a","subject":"A","version":2})";
  const std::string to_b = R"({"name":"b","subject":"B","version":1})";
  registry.on("/schemas/ids/1", R"({"schema":"top","references":[)" + to_a + "," + to_b + "]}");
  registry.on("/subjects/A/versions/2", R"({"schema":"middle","references":[)" + to_b + "]}");
  CHECK(fetched({registry.url()}).ends_with("has no version 1 of subject 'B', which the schema refers to"));
  registry.on("/subjects/B/versions/1", R"({"schema":"bottom","references":[)" + to_a + "]}");
  CHECK(fetched({registry.url()}) == "b=bottom a=middle top");
}

TEST_CASE("a registry gets a password, a token that is renewed, or one of a provider") {
  const TemporaryDirectory files;
  std::ofstream(files / "secret") << "sesame\n";
  const Secret secret = Secret::file(files / "secret");
  RegistryStandIn registry;
  registry.on("/schemas/ids/1", R"({"schema":"one"})");
  const auto header = [&](const SchemaOptions& options, const char* name) {
    CHECK(fetched(options) == "one");
    return registry.take_requests().back().get_header_value(name);
  };
  CHECK(header({registry.url(), "weir", secret}, "Authorization") == "Basic d2VpcjpzZXNhbWU=");
  CHECK(header({.registry = registry.url(), .token = secret}, "Authorization") == "Bearer sesame");
  CHECK(header({.registry = registry.url(), .headers = {{"target-sr-cluster", "lsrc-1"}}}, "target-sr-cluster") == "lsrc-1");

  RegistryStandIn provider;
  provider.on("/token", R"({"access_token":"granted","token_type":"Bearer"})");
  const SchemaOptions oauth{
      .registry = registry.url(), .user = "weir", .password = secret, .token_endpoint = provider.url() + "/token", .scope = "schemas read"};
  registry.refuse_once(401, 40101);  // as for a token that has expired
  CHECK(header(oauth, "Authorization") == "Bearer granted");
  const auto asked = provider.take_requests();
  REQUIRE(asked.size() == 2);
  CHECK(asked[0].body == "grant_type=client_credentials&scope=schemas%20read");
  CHECK(asked[0].get_header_value("Authorization") == "Basic d2VpcjpzZXNhbWU=");
  provider.on("/token", R"({"error":"invalid_client"})", 401);
  CHECK(fetched(oauth) == "thrown: the schema registry's token endpoint answers 401 without a token: 'invalid_client'");
}

TEST_CASE("a registry that asks for a client certificate gets it") {
  const TemporaryDirectory files;
  const std::string certificate = files / "certificate";
  const std::string key = files / "key";
  testing::Process openssl("/usr/bin/env",
                           {"openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-subj",
                            "/CN=127.0.0.1", "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", certificate},
                           files / "said");
  REQUIRE(openssl.wait_for(std::chrono::minutes(2)) == 0);
  RegistryStandIn registry(std::make_unique<httplib::SSLServer>(certificate.c_str(), key.c_str(), certificate.c_str()));
  registry.on("/schemas/ids/1", R"({"schema":"one"})");
  CHECK(fetched({.registry = registry.url("https"), .authorities = certificate, .certificate = certificate, .key = key}) == "one");
  CHECK(fetched({.registry = registry.url("https"), .authorities = certificate}).starts_with("thrown: cannot reach"));
}
