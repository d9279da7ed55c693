// A record whose fields have a Conversion, and one with their encodings. Formats and databases must treat the two alike.
#pragma once

#include <set>

#include <weir/weir.hpp>

namespace weir::testing {

struct Isin {
  std::string code;
  auto operator<=>(const Isin&) const = default;
};

}  // namespace weir::testing

template <>
struct weir::Conversion<weir::testing::Isin> {
  static std::string encode(const testing::Isin& isin) { return isin.code; }
  static testing::Isin decode(std::string code) { return {std::move(code)}; }
};

namespace weir::testing {

struct Holding {
  Isin isin;
  Isin parent;
  std::optional<Isin> hedge;
  std::set<Isin> peers;
  std::array<double, 2> bounds{};
  std::chrono::sys_seconds at;
  std::chrono::year_month_day day{};
  bool operator==(const Holding&) const = default;
};
WEIR_RECORD(Holding, isin, parent, hedge, peers, bounds, at, day);

struct EncodedHolding {
  std::string isin;
  std::string parent;
  std::optional<std::string> hedge;
  std::vector<std::string> peers;
  std::vector<double> bounds;
  EventTime at;
  Date day;
};
WEIR_RECORD(EncodedHolding, isin, parent, hedge, peers, bounds, at, day);

inline Holding holding(const std::string& isin) {
  return {{isin},
          {"P"},
          Isin{"H"},
          {{"X"}, {"Y"}, {"Z"}},
          {0.5, 2},
          std::chrono::sys_seconds(std::chrono::hours(25)),
          std::chrono::year(2024) / 2 / 29};
}

}  // namespace weir::testing
