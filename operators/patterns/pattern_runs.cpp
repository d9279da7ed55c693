#include <weir/operators/pattern_runs.hpp>

namespace weir::patterns {

std::vector<std::uint32_t> Runs::compact() {
  std::vector<std::uint32_t> moved_to(links.size(), kNoLink);
  for (const auto* runs : {&open, &complete}) {
    for (const Run& run : *runs) {
      for (std::uint32_t at = run.link; at != kNoLink && moved_to[at] == kNoLink; at = links[at].before) moved_to[at] = 0;
    }
  }
  // Links are in the order of their records, so each comes after the link that it points to.
  std::vector<std::uint32_t> records;
  std::vector<std::uint32_t> first_records;  // by new link
  live_links = 0;
  for (std::size_t at = 0; at < links.size(); ++at) {
    if (moved_to[at] == kNoLink) continue;
    Link link = links[at];
    if (records.empty() || records.back() != link.record) records.push_back(link.record);
    link.record = static_cast<std::uint32_t>(records.size() - 1);
    if (link.before != kNoLink) link.before = moved_to[link.before];
    first_records.push_back(link.before == kNoLink ? link.record : first_records[link.before]);
    moved_to[at] = live_links;
    links[live_links++] = link;
  }
  links.resize(live_links);
  tried = 0;
  stretches.clear();
  for (auto* runs : {&open, &complete}) {
    for (Run& run : *runs) {
      run.link = moved_to[run.link];
      run.first_record = first_records[run.link];
    }
  }
  return records;
}

}  // namespace weir::patterns
