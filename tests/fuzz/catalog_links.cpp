// Clients can write the links in a bundle by hand, and every node parses them when it applies the log.
#include <doctest/doctest.h>

#include <algorithm>
#include <random>
#include <tuple>

#include <weir/graph/catalog_links.hpp>

#include "support/effort.hpp"

using namespace weir;

namespace catalog_links_fuzz {

std::string random_text(std::mt19937_64& random) {
  constexpr std::string_view kOften = ",;%\n+ DU09aF-";
  std::string text(random() % 6, '\0');
  for (char& c : text) c = random() % 4 == 0 ? static_cast<char>(random()) : kOften[random() % kOften.size()];
  return text;
}

CatalogLinks random_links(std::mt19937_64& random) {
  const auto text = [&] { return random_text(random); };
  CatalogLinks links{random() | 1, text()};
  while (random() % 3 != 0) {
    CatalogObject object{static_cast<CatalogObject::Kind>(random() % 5), text(), text(), random(), text()};
    while (random() % 2 != 0) object.columns.push_back({text(), text()});
    (random() % 2 == 0 ? links.defines : links.uses).push_back(object);
  }
  return links;
}

bool are_equal(const CatalogLinks& one, const CatalogLinks& other) {
  const auto fields = [](const CatalogObject& o) { return std::tie(o.kind, o.name, o.owner, o.job, o.definition, o.columns); };
  return one.job == other.job && std::ranges::equal(one.defines, other.defines, {}, fields, fields) &&
         std::ranges::equal(one.uses, other.uses, {}, fields, fields) && (one.job == 0 || one.job_name == other.job_name);
}

}  // namespace catalog_links_fuzz

TEST_CASE("catalog links keep any bytes, and damaged ones are refused or can be written again") {
  using namespace catalog_links_fuzz;
  for (std::uint64_t seed = 1; seed <= weir::testing::effort(5000, 200'000); ++seed) {
    CAPTURE(seed);
    std::mt19937_64 random(seed);
    const std::vector<CatalogLinks> written = {random_links(random), random_links(random)};
    std::string text = links_text(written);
    REQUIRE(std::ranges::equal(parse_links_list(text).or_throw(), written, are_equal));

    const std::size_t at = random() % text.size();
    const std::size_t length = random() % 8 == 0 ? text.size() : random() % 4;
    text.replace(at, length, random_text(random));
    const std::vector<char> exact(text.begin(), text.end());  // so that a sanitizer sees a read beyond the end
    if (const auto read = parse_links_list({exact.data(), exact.size()}))
      REQUIRE(std::ranges::equal(parse_links_list(links_text(*read)).or_throw(), *read, are_equal));
  }
}
