// The strings of plain_nexmark.cpp's q0 without any engine or parser: a batch of bids is made, copied, and cut down to its results.
//
//   string_loop      prints the processor time for a bid
#include <cstddef>
#include <cstdint>
#include <ctime>
#include <iostream>
#include <string>
#include <vector>

#include <weir/connectors/nexmark_generator.hpp>

namespace {

struct PlainBid {
  std::string channel;
  std::string url;
  std::string extra;
};

/// So few that their texts stay in the cache, as those of a block of a file do.
std::vector<weir::nexmark_events::Bid> some_bids() {
  constexpr std::uint64_t kEvents = 1100;  // about a batch of bids
  std::vector<weir::nexmark_events::Bid> bids;
  for (weir::nexmark_events::Generator site({.events = kEvents}); !site.done();) {
    if (const auto event = site.next(); event.bid) bids.push_back(*event.bid);
  }
  return bids;
}

}  // namespace

int main() try {
  constexpr std::size_t kBatches = 5000;
  const auto bids = some_bids();
  std::size_t bytes = 0;
  const std::clock_t begin = std::clock();
  for (std::size_t batch = 0; batch < kBatches; ++batch) {
    std::vector<PlainBid> read;
    read.reserve(bids.size());
    for (const auto& bid : bids) read.push_back({std::string(bid.channel), std::string(bid.url), std::string(bid.extra)});
    const std::vector<PlainBid> copied = read;
    read.clear();
    std::vector<std::string> results;
    results.reserve(copied.size());
    for (const PlainBid& bid : copied) results.push_back(bid.extra);
    bytes += results[batch % results.size()].size();
  }
  const double seconds = static_cast<double>(std::clock() - begin) / CLOCKS_PER_SEC;
  std::cout << seconds * 1e9 / static_cast<double>(kBatches * bids.size()) << " ns a bid; " << bytes << " bytes looked at\n";
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
