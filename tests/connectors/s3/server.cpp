#include "s3/server.hpp"

#include <algorithm>
#include <fstream>
#include <iomanip>

#include "support/build_paths.hpp"
#include "support/skip.hpp"

namespace weir::testing {
namespace {

const std::string& program() {
  static const std::string found = output_of({"bash", source_dir() + "/tests/connectors/s3/seaweedfs.sh"});
  return found;
}

std::string bucket_of(std::string place) {
  std::erase(place, '_');
  return place;
}

}  // namespace

bool TestS3::is_missing() {
  if (program().empty()) weir::testing::report_skip("there is no micromamba, which fetches the S3 server SeaweedFS");
  return program().empty();
}

TestS3& TestS3::shared() {
  static TestS3 running;
  return running;
}

ContractTerms TestS3::terms() {
  return {.job = "s3_contract", .options = {"--key-file", shared().folder_ / "key"}, .password = kServerPassword};
}

S3Server TestS3::by_tls(const std::string& bucket) const {
  return {.bucket = bucket,
          .endpoint = "https://" + loopback(tls_port_),
          .access_key = Secret::file(folder_ / "key"),
          .secret_key = Secret::file(folder_ / "password"),
          .authorities = folder_ / "certificate.pem"};
}

std::vector<std::string> TestS3::command() const {
  folder_.write("key", "weir");
  std::ofstream(folder_ / "users.json") << R"({"identities": [{"name": "anonymous", "actions": ["Admin"]}, {"name": "weir", )"
                                        << R"("actions": ["Read", "Write", "List"], "credentials": [{"accessKey": "weir", "secretKey": )"
                                        << std::quoted(kServerPassword) << "}]}]}";
  // Telemetry must stay off: it reports to the makers of SeaweedFS.
  std::vector<std::string> words{"--chdir=" + folder_ / "", "WEED_MASTER_VOLUME_GROWTH_COPY_1=1", program(), "-logtostderr", "server",
                                 "-master.telemetry=false"};
  words.insert(words.end(), {"-dir=.", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-volume.max=500", "-master.volumeSizeLimitMB=1000"});
  words.insert(words.end(), {"-master.electionTimeout=300ms", "-master.heartbeatInterval=100ms", "-filer.localSocket=filer.socket"});
  words.insert(words.end(),
               {"-s3", "-s3.config=users.json", "-s3.cert.file=certificate.pem", "-s3.key.file=key.pem", "-s3.localSocket=s3.socket"});
  const auto listen = [&](const std::string& option, std::uint16_t port) { words.push_back(option + "=" + std::to_string(port)); };
  listen("-s3.port", port_);
  listen("-s3.port.https", tls_port_);
  listen("-s3.port.iceberg", 0);
  listen("-master.port", master_port_);
  listen("-master.port.grpc", master_grpc_port_);
  for (const char* option : {"-volume.port", "-volume.port.grpc", "-filer.port", "-filer.port.grpc", "-s3.port.grpc"})
    listen(option, new_port());
  return words;
}

void TestS3::start() {
  // It answers as S3 before it has a place for objects.
  process_.start([&] {
    return is_open(port_) && is_open(tls_port_) && http_.send({.url = "http://" + loopback(master_port_) + "/dir/assign"}).status == 200;
  });
}

std::string TestS3::ask(const char* method, const std::string& place, const std::string& rest, std::string_view body) {
  StoreAnswer answer =
      http_.send({method, "http://" + loopback(port_) + "/" + bucket_of(place) + rest, {"Content-Type: application/octet-stream"}, body});
  if (answer.status / 100 != 2) throw Failure("SeaweedFS answers " + answer.body);
  return std::move(answer.body);
}

void TestS3::put_object(const std::string& place, const std::string& name, const std::string& bytes) {
  ask("PUT", place, "/" + percent_encoded(name, "/"), bytes);
}

std::string TestS3::get_object(const std::string& place, const std::string& name) {
  return ask("GET", place, "/" + percent_encoded(name, "/"));
}

std::vector<std::string> TestS3::visible_names(const std::string& place) {
  std::vector<std::string> names = texts_in(ask("GET", place, "?max-keys=10000"), "<Key>", '<');
  std::ranges::sort(names);
  return names;
}

void TestS3::configure(const std::string& place, const std::string& option) const {
  output_of({"TMPDIR=" + folder_ / "", program(), "shell", "-master=" + loopback(master_port_) + "." + std::to_string(master_grpc_port_)},
            "fs.configure -locationPrefix=/buckets/" + bucket_of(place) + "/ " + option + " -apply\n");
}

/// This is what SeaweedFS does to a bucket that is over its quota.
bool TestS3::fill(const std::string& place) {
  configure(place, "-readOnly");
  eventually("a full bucket", [&] {
    return http_.send({"PUT", "http://" + loopback(port_) + "/" + bucket_of(place) + "/probe", {}, ""}).status != 200;
  });
  return true;
}

void TestS3::make_room(const std::string& place) { configure(place, "-delete"); }

}  // namespace weir::testing
