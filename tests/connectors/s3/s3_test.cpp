// One file, so that the server starts once.
#include <doctest/doctest.h>

#include <weir/s3/s3.hpp>

#include "contract/object_checks.hpp"
#include "contract/unplugged.hpp"
#include "s3/server.hpp"

namespace weir::testing {

TEST_CASE("the S3 sink keeps the contract") {
  if (TestS3::is_missing()) return;
  Unplugged server(TestS3::shared());
  check_sink_contract(server, TestS3::terms());
}

TEST_CASE("the S3 source keeps the contract") {
  if (TestS3::is_missing()) return;
  Unplugged server(TestS3::shared());
  check_source_contract(server, TestS3::terms());
}

TEST_CASE("S3 is read and written like any object store") {
  if (TestS3::is_missing()) return;
  check_objects(TestS3::shared(), [](const std::string& place) { return S3Files{.server = TestS3::shared().by_tls(place)}; });
}

TEST_CASE("a listing of several pages has all objects under its prefix") {
  if (TestS3::is_missing()) return;
  TestS3& s3 = TestS3::shared();
  s3.create("many");
  for (int n = 0; n < 1'010; ++n) s3.put_object("many", (n < 5 ? "a+b/other" : "a+b/c d") + std::to_string(n), "");
  const StopSignal never;
  CHECK(object_server(s3.by_tls("many")).open(never)->list("a+b/c ").size() == 1'005);
}

TEST_CASE("keys that do not fit together while they are replaced are a passing failure") {
  if (TestS3::is_missing()) return;
  TestS3::shared().create("rotated");
  const ServerFolder secrets;
  S3Server server = TestS3::shared().by_tls("rotated");
  server.secret_key = Secret::file(secrets.write("secret", kServerPassword));
  const StopSignal never;
  const auto store = object_server(server).open(never);
  store->check("");
  secrets.write("secret", "the next one");
  CHECK_THROWS_WITH_AS(object_server(server).open(never)->check(""), doctest::Contains("SignatureDoesNotMatch"), PermanentFailure);
  const auto check_passing = [&] {
    try {
      store->check("");
    } catch (const PermanentFailure&) {
      FAIL("the job would end");
    }
  };
  CHECK_THROWS_AS(check_passing(), Failure);
  secrets.write("secret", kServerPassword);
  CHECK_NOTHROW(store->check(""));
}

TEST_CASE("settings that could send keys elsewhere or add a header are refused") {
  if (TestS3::is_missing()) return;
  const ServerFolder stranger;
  const auto read_with = [](auto member, const auto& value) {
    S3<std::string> source{TestS3::shared().by_tls("any")};
    source.server.*member = value;
    DrivenSource(source).read();
  };
  WEIR_CHECK_REFUSED("certificate", read_with(&S3Server::authorities, stranger / "certificate.pem"));
  WEIR_CHECK_REFUSED("need names of letters", read_with(&S3Server::bucket, "a/b?c"));
  WEIR_CHECK_REFUSED("without a user", read_with(&S3Server::endpoint, "http://user:word@" + TestS3::shared().relay().address()));
  WEIR_CHECK_REFUSED("control character", read_with(&S3Server::session_token, Secret::file(stranger.write("token", "a\r\nb: c"))));
  WEIR_CHECK_REFUSED("WEIR_NO_KEY is not set", read_with(&S3Server::secret_key, Secret::environment("WEIR_NO_KEY")));
}

}  // namespace weir::testing
