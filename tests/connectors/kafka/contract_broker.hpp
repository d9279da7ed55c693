// A broker for the contract test. Jobs log in by SASL on a listener that is advertised with the relay's address.
// It has no state of being full: a broker whose disk is full ends, which the contract tests as a crash.
#pragma once

#include "contract/contract.hpp"
#include "kafka/broker.hpp"
#include "kafka/cluster_setup.hpp"
#include "kafka/topic.hpp"
#include "kafka/topic_events.hpp"
#include "support/loopback_port.hpp"

namespace weir::testing {

class ContractBroker final : public ContractServer {
 public:
  /// `will_crash` matters in the first call: such a broker needs a second JVM for its controller.
  static ContractBroker& shared(bool will_crash = true) {
    static ContractBroker running(will_crash);
    return running;
  }
  static ContractTerms terms() {
    return {.job = "kafka_contract", .password = kBrokerPassword, .keeps_order = true, .can_start_now = true, .refused_bytes = 60'000};
  }

  Relay& relay() override { return relay_; }
  void kill() override { broker_.kill(); }
  void start() override { broker_.start(); }
  void create(const std::string& place) override { broker_.create(place, kPartitions); }
  void put(const std::string& place, const std::vector<ContractRow>& rows) override {
    std::vector<TestMessage> messages;
    for (const ContractRow& row : rows) messages.push_back({.value = json_of(row), .partition = static_cast<int>(row.key % kPartitions)});
    write_topic(broker_.address(), place, messages);
  }
  void refuse_long_texts(const std::string& place) override { configure_topic(broker_, place, {{"max.message.bytes", "20000"}}); }
  bool put_bad_row(const std::string& place) override {
    write_topic(broker_.address(), place, {{.value = "no JSON"}});
    return true;
  }
  bool replace(const std::string& place) override {
    delete_topic(broker_, place);
    create(place);
    return true;
  }
  std::vector<ContractRow> get(const std::string& place) override {
    std::vector<ContractRow> rows;
    for (const TestMessage& message : read_topic(broker_.address(), place)) rows.push_back(row_of_json(message.value.value()));
    return rows;
  }

 private:
  static constexpr int kPartitions = 3;

  explicit ContractBroker(bool will_crash)
      : broker_(BrokerOptions{.login = LoginListener{"SASL_PLAINTEXT", port_, relay_.port()}, .controller_apart = will_crash}) {}

  std::uint16_t port_ = free_port();
  Relay relay_{port_};
  Broker broker_;
};

}  // namespace weir::testing
