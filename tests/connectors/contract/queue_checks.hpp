// At least once would also hold for a source that never acknowledges, so the contract does not show when one does.
#pragma once

#include <doctest/doctest.h>

#include <weir/queues/queue_input.hpp>

#include "contract/contract_run.hpp"
#include "contract/driven.hpp"

namespace weir::testing {

/// `source` reads `place`.
void check_acknowledgements(ContractServer& server, const std::string& place, const auto& source) {
  server.create(place);
  server.put(place, contract_rows(0, 100));
  {
    DrivenSource without_checkpoint(source);
    CHECK(without_checkpoint.read(100) == contract_rows(0, 100));
    without_checkpoint.snapshot();
    without_checkpoint.snapshot();
    std::this_thread::sleep_for(3 * kReceiveLimit);
  }
  // Nothing tells when acknowledgements have arrived, so each round gives them a little time. No row from 60 on is ever covered.
  int round = 0;
  eventually("the acknowledgements", [&] {
    DrivenSource reader(source);
    const std::int64_t first = reader.read(1)[0].n;
    REQUIRE(first <= (round++ == 0 ? 0 : 60));
    if (first == 60) return true;
    reader.read(static_cast<std::size_t>(59 - first));
    reader.snapshot();
    CHECK(reader.read(40) == contract_rows(60, 100));
    reader.snapshot(SnapshotMode::Delta);
    std::this_thread::sleep_for(3 * kReceiveLimit);
    return false;
  });
}

/// A job reads more messages than may be unacknowledged, each once as long as nothing fails.
inline void check_long_queue(ContractServer& server, ContractTerms terms) {
  terms.delivery = Delivery::ExactlyOnce;
  ContractRun run(server, terms, "read");
  for (int fed = 0; fed <= 2 * kMostUnacknowledged; fed += 10'000) run.feed(10'000);
  run.resume(2);
  run.await_all();
  run.stop();
  run.check();
}

}  // namespace weir::testing
