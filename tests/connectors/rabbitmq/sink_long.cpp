#include <doctest/doctest.h>

#include "contract/contract_run.hpp"
#include "rabbitmq/server.hpp"

namespace weir::testing {

TEST_CASE("the RabbitMQ sink keeps the contract at length") {
  TestRabbit& broker = TestRabbit::shared("classic");
  check_sink_contract(broker, at_length(broker.sink_terms()));
}

TEST_CASE("the sink says why a broker blocks it and sends nothing twice") {
  TestRabbit& broker = TestRabbit::shared("classic");
  ContractTerms terms = broker.sink_terms();
  terms.delivery = Delivery::ExactlyOnce;
  ContractRun run(broker, terms, "write");
  broker.control({"set_vm_memory_high_watermark", "0"});
  run.feed(5'000);
  run.resume(1);
  run.await("the cause", [&] { return run.printed().find("blocks publishers: low on memory") != std::string::npos; });
  broker.control({"set_vm_memory_high_watermark", "0.4"});
  run.await_all();
  run.stop();
  run.check();
}

}  // namespace weir::testing
