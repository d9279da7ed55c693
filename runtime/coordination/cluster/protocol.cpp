#include <weir/coordination/protocol.hpp>

#include <charconv>
#include <string_view>

#include <weir/base/release_series.hpp>

namespace weir {
namespace {

constexpr std::string_view kProtocolMark = "+protocol-";

/// Consumes a number and the character after it. Returns 0 if there is no number.
std::uint32_t take_release_number(std::string_view& text) {
  std::uint32_t number = 0;
  const char* const end = std::from_chars(text.data(), text.data() + text.size(), number).ptr;
  text.remove_prefix(std::min(text.size(), static_cast<std::size_t>(end - text.data()) + 1));
  return number;
}

/// True for 0.10 and 0.11, for example, and for the last 0.x series and 1.0.
bool is_next_series(std::string_view earlier, std::string_view later) {
  const std::uint32_t major = take_release_number(earlier);
  const std::uint32_t minor = take_release_number(earlier);
  const std::uint32_t later_major = take_release_number(later);
  const std::uint32_t later_minor = take_release_number(later);
  return (later_major == major && later_minor == minor + 1) || (later_major == major + 1 && later_minor == 0);
}

}  // namespace

std::uint32_t protocol_of_log(const StoredEntries& entries) {
  if (entries.find(kClusterEntries, kDataflowsEntry) != nullptr) return kProtocolOfDataflows;
  if (entries.find(kClusterEntries, kBackupEntry) != nullptr) return kProtocolOfUploads;
  if (entries.find(kClusterEntries, kPartListsEntry) != nullptr) return kProtocolOfPartLists;
  if (entries.find(kClusterEntries, kAtomicDropsEntry) != nullptr) return kProtocolOfDrops;
  return entries.revision > 0 ? kProtocolOfEntries : 0;
}

std::string announced_version(const NodeAnnouncement& node) {
  if (node.protocols.newest == 0) return node.version;
  return node.version + std::string(kProtocolMark) + std::to_string(node.protocols.oldest) + "-" + std::to_string(node.protocols.newest);
}

NodeAnnouncement with_announced_version(NodeAnnouncement node, const std::string& announced) {
  const std::size_t mark = announced.find(kProtocolMark);
  node.version = announced.substr(0, mark);
  std::string_view numbers =
      mark == std::string::npos ? std::string_view() : std::string_view(announced).substr(mark + kProtocolMark.size());
  node.protocols.oldest = take_release_number(numbers);
  node.protocols.newest = take_release_number(numbers);
  return node;
}

Result<void> check_releases(const NodeAnnouncement& other, const NodeAnnouncement& self) {
  if (series_of(other.version) == series_of(self.version)) return {};
  const std::string both =
      "node '" + other.node.name + "' runs Weir " + other.version + " and node '" + self.node.name + "' Weir " + self.version;
  if (other.protocols.newest == 0 || self.protocols.newest == 0)
    return Error{both + "; the versions of a cluster's nodes may differ only in their last number"};
  if (!is_next_series(other.version, self.version) && !is_next_series(self.version, other.version))
    return Error{both + "; only neighbouring releases form a cluster, so upgrade all nodes to those between them first"};
  if (other.protocols.newest < self.protocols.oldest || self.protocols.newest < other.protocols.oldest)
    return Error{both + ", which have no protocol in common; stop the jobs with a savepoint, and upgrade all nodes at once"};
  return {};
}

}  // namespace weir
