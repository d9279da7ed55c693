// Queries that look at one bid at a time: q0, q1, q2, q14, q21, q22.
#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <string_view>
#include <utility>

#include "../calendar.hpp"
#include "../plain_bid.hpp"
#include "../queries.hpp"
#include "../results.hpp"

namespace nexmark {
namespace {

constexpr auto price = [](const Bid& bid) { return AuctionPrice{bid.auction, bid.price}; };

/// Thousandths of a cent: prices times 0.908, without the errors of floating point.
constexpr std::int64_t converted(std::int64_t price) { return price * 908; }

weir::Text decimal(std::int64_t thousandths) {
  std::array<char, 24> text;
  char* const point = std::to_chars(text.begin(), text.end(), thousandths / 1000).ptr;
  point[0] = '.';
  for (auto [digit, rest] = std::pair(3, thousandths % 1000); digit > 0; --digit, rest /= 10)
    point[digit] = static_cast<char>('0' + rest % 10);
  return std::string_view(text.begin(), point + 4);
}

const char* time_type(weir::EventTime time) {
  const std::int64_t hour = nexmark::hour(time);
  if (hour >= 8 && hour <= 18) return "dayTime";
  if (hour <= 6 || hour >= 20) return "nightTime";
  return "otherTime";
}

bool same_letters(std::string_view a, std::string_view b) {
  const auto same = [](unsigned char x, unsigned char y) { return std::tolower(x) == std::tolower(y); };
  return std::equal(a.begin(), a.end(), b.begin(), b.end(), same);
}

/// The channels that everybody knows have short ids; others are told by the url. Empty if there is none.
std::string_view channel_id(const Bid& bid) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 4> known = {
      {{"apple", "0"}, {"google", "1"}, {"facebook", "2"}, {"baidu", "3"}}};
  for (const auto& [channel, id] : known) {
    if (same_letters(channel, bid.channel)) return id;
  }
  constexpr std::string_view parameter = "&channel_id=";
  const std::string_view url = bid.url;
  const std::size_t at = url.find(parameter);
  if (at == std::string_view::npos) return {};
  const std::size_t begin = at + parameter.size();
  return url.substr(begin, url.find('&', begin) - begin);
}

/// The parts 3, 4 and 5 of a url: https://host/3/4/5/…; empty where there are fewer.
std::array<std::string_view, 3> directories(std::string_view url) {
  std::array<std::string_view, 3> found;
  std::size_t part = 0;
  for (std::size_t begin = 0; begin <= url.size() && part <= 5; ++part) {
    const std::size_t end = std::min(url.find('/', begin), url.size());
    if (part >= 3) found[part - 3] = url.substr(begin, end - begin);
    begin = end + 1;
  }
  return found;
}

}  // namespace

/// Every bid: what the engine costs by itself.
void q0(const Site& site, const Output& output) { output.append(site.bids(plain)); }

/// Prices in another currency.
void q1(const Site& site, const Output& output) {
  output.append(site.bids([](const Bid& bid) {
    return ConvertedBid{bid.auction, bid.bidder, weir::Decimal<18, 3>::from_units(converted(bid.price)), bid.date_time.ms, bid.extra};
  }));
}

/// The bids for a few auctions.
void q2(const Site& site, const Output& output) {
  output.append(site.bids(price).filter([](const AuctionPrice& bid) { return bid.auction % 123 == 0; }));
}

/// The bids in a range of prices, classified by the time of day; and how many c's their extra has.
void q14(const Site& site, const Output& output) {
  output.append(
      site.bids(plain)
          .filter([](const PlainBid& bid) { return converted(bid.price) > 1'000'000'000 && converted(bid.price) < 50'000'000'000; })
          .map([](const PlainBid& bid) {
            return ClassifiedBid{bid.auction,
                                 bid.bidder,
                                 decimal(converted(bid.price)),
                                 time_type({bid.date_time}),
                                 bid.date_time,
                                 bid.extra,
                                 std::count(bid.extra.begin(), bid.extra.end(), 'c')};
          }));
}

/// The id of each bid's channel; bids without one are dropped.
void q21(const Site& site, const Output& output) {
  output.append(site.bids([](const Bid& bid) {
                      return ChannelBid{bid.auction, bid.bidder, bid.price, bid.channel, channel_id(bid)};
                    })
                    .filter([](const ChannelBid& bid) { return !bid.channel_id.empty(); }));
}

/// The directories of each bid's url.
void q22(const Site& site, const Output& output) {
  output.append(site.bids([](const Bid& bid) {
    const auto [dir1, dir2, dir3] = directories(bid.url);
    return UrlBid{bid.auction, bid.bidder, bid.price, bid.channel, dir1, dir2, dir3};
  }));
}

}  // namespace nexmark
