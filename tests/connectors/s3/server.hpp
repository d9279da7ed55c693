// A real SeaweedFS on loopback, which checks signatures and keeps its objects on disk. The test's own requests are plain HTTP without a
// signature. A place is a bucket, whose name lacks the underscores.
#pragma once

#include <weir/http_client/http_client.hpp>
#include <weir/s3/server.hpp>

#include "contract/object_server.hpp"
#include "contract/server_process.hpp"

namespace weir::testing {

class TestS3 final : public ObjectContractServer {
 public:
  /// Whether this machine cannot have the server, which ctest then shows as skipped.
  static bool is_missing();
  static TestS3& shared();
  static ContractTerms terms();

  S3Server by_tls(const std::string& bucket) const;

  Relay& relay() override { return relay_; }
  void kill() override { process_.kill(); }
  void start() override;
  void create(const std::string& place) override { ask("PUT", place, ""); }
  void put_object(const std::string& place, const std::string& name, const std::string& bytes) override;
  std::string get_object(const std::string& place, const std::string& name) override;
  void remove_object(const std::string& place, const std::string& name) override { ask("DELETE", place, "/" + percent_encoded(name, "/")); }
  std::vector<std::string> visible_names(const std::string& place) override;
  bool fill(const std::string& place) override;
  void make_room(const std::string& place) override;

 private:
  TestS3() { start(); }
  std::vector<std::string> command() const;
  std::string ask(const char* method, const std::string& place, const std::string& rest, std::string_view body = {});
  void configure(const std::string& place, const std::string& option) const;

  ServerFolder folder_;
  std::uint16_t port_ = new_port();
  std::uint16_t tls_port_ = new_port();
  std::uint16_t master_port_ = new_port();
  std::uint16_t master_grpc_port_ = new_port();
  Relay relay_{port_};
  StopSignal never_;
  StoreHttpClient http_{"SeaweedFS", "", never_};
  ServerProcess process_{command(), folder_ / "log"};
};

}  // namespace weir::testing
