#include <weir/connectors/skipped_rows.hpp>

#include <doctest/doctest.h>

#include <weir/operators/typed_operator.hpp>
#include "support/operator_driver.hpp"
#include "support/printed_errors.hpp"

namespace weir::testing {
namespace {

struct SkipsNothing final : ContextOperator {
  void process(BatchPtr, std::uint32_t) override {}
};

TEST_CASE("skipped rows are counted at once, and told after a second and then ever more rarely") {
  OperatorDriver context([] { return std::make_unique<SkipsNothing>(); }, {});
  const PrintedErrors printed;
  {
    SkippedRows skipped("bids/2", context);
    for (int second = 0; second < 40; ++second) {
      context.step_clock(second * 1'000);
      skipped.skip("row " + std::to_string(second));
      skipped.tell_if_due();
    }
  }
  CHECK(context.metrics()->figures().metrics.at(0).count == 40);
  CHECK(printed.text() ==
        "operator: warning: 2 bad rows of bids/2 skipped; the first: row 0\n"
        "operator: warning: 10 more bad rows of bids/2 skipped; the first: row 2\n"
        "operator: warning: 20 more bad rows of bids/2 skipped; the first: row 12\n"
        "operator: warning: 8 more bad rows of bids/2 skipped; the first: row 32\n");
}

}  // namespace
}  // namespace weir::testing
