#include <weir/connectors/skipped_rows.hpp>

#include <doctest/doctest.h>

#include <fcntl.h>
#include <unistd.h>

#include <weir/base/descriptor.hpp>
#include <weir/operators/typed_operator.hpp>
#include "support/operator_driver.hpp"
#include "support/process.hpp"
#include "support/temporary_directory.hpp"

namespace weir::testing {
namespace {

struct SkipsNothing final : ContextOperator {
  void process(BatchPtr, std::uint32_t) override {}
};

TEST_CASE("skipped rows are counted at once, and told after a second and then ever more rarely") {
  const TemporaryDirectory directory;
  OperatorDriver context([] { return std::make_unique<SkipsNothing>(); }, {});
  const Descriptor before(::dup(STDERR_FILENO));
  const Descriptor file(::creat((directory / "printed").c_str(), 0600));
  ::dup2(file.get(), STDERR_FILENO);
  {
    SkippedRows skipped("bids/2", context);
    for (int second = 0; second < 40; ++second) {
      context.step_clock(second * 1'000);
      skipped.skip("row " + std::to_string(second));
      skipped.tell_if_due();
    }
  }
  ::dup2(before.get(), STDERR_FILENO);
  CHECK(context.metrics()->figures().metrics.at(0).count == 40);
  CHECK(content_of(directory / "printed") ==
        "operator: warning: 2 bad rows of bids/2 skipped; the first: row 0\n"
        "operator: warning: 10 more bad rows of bids/2 skipped; the first: row 2\n"
        "operator: warning: 20 more bad rows of bids/2 skipped; the first: row 12\n"
        "operator: warning: 8 more bad rows of bids/2 skipped; the first: row 32\n");
}

}  // namespace
}  // namespace weir::testing
