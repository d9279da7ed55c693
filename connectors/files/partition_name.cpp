#include <weir/connectors/partition_name.hpp>

#include <algorithm>

#include <weir/base/hash.hpp>
#include <weir/encoding/percent.hpp>
#include <weir/encoding/utf8.hpp>

namespace weir {
namespace {

constexpr std::size_t kMostNameBytes = 255;       // of file systems and HDFS
constexpr std::size_t kMostPartitionBytes = 768;  // a key of S3 has up to 1024, with directory and file

/// Truncates a long name between two characters or escapes, and appends its hash.
std::string shortened(std::string name, std::size_t most) {
  if (name.size() <= most) return name;
  const std::string hash = "~" + std::to_string(hash_bytes(name));
  std::size_t end = truncated_utf8(name, most - hash.size()).size();
  if (const std::size_t escape = name.rfind('%', end - 1); escape != std::string::npos && escape + 3 > end) end = escape;
  name.resize(end);
  return name + hash;
}

std::string folder_name(std::string_view text, const FolderRules& rules) {
  if (text.empty()) return "%empty";
  const bool is_text = is_utf8(text);
  std::string name;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    const auto byte = static_cast<unsigned char>(c);
    const bool hides = (i == 0 && (c == '.' || rules.not_first.find(c) != std::string_view::npos)) || text.substr(i) == "._COPYING_";
    const bool is_unfit = byte < 0x20 || byte == 0x7f || (byte >= 0x80 && !is_text) || rules.nowhere.find(c) != std::string_view::npos;
    if (hides || is_unfit) append_percent_escape(name, c);
    else name += c;
  }
  return shortened(std::move(name), kMostNameBytes);
}

}  // namespace

std::string partition_name(std::string_view text) { return folder_name(text, {.not_first = "_", .nowhere = "/\\%:*?[]="}); }

std::string partition_path(std::string_view partition, const FolderRules& rules) {
  if (partition.empty()) return {};
  std::string path;
  for (std::size_t begin = 0; begin <= partition.size();) {
    const std::size_t end = std::min(partition.find('/', begin), partition.size());
    path.append(begin == 0 ? "" : "/").append(folder_name(partition.substr(begin, end - begin), rules));
    begin = end + 1;
  }
  if (path.size() <= kMostPartitionBytes) return path;
  path = shortened(std::move(path), kMostPartitionBytes);
  const std::size_t last = path.rfind('/') + 1;
  return path.substr(0, last) + shortened(path.substr(last), kMostNameBytes);
}

}  // namespace weir
