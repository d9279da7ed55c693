#include <weir/tables/text_statistics.hpp>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include <weir/connectors/file_set.hpp>
#include <weir/tables/local_table.hpp>
#include <weir/tables/table_statistics.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kMostMeasuredFiles = 1000;  // the others are assumed to be like these
constexpr std::size_t kMostSampledFiles = 8;
constexpr std::size_t kSampledBytes = 32 << 10;
constexpr double kCompressedLineBytes = 25;  // a line of 100 bytes at the usual ratio of gzip and zstd

/// Returns the mean length of the lines at the start of a file.
double sampled_line_bytes(const std::string& file) {
  std::string sample(kSampledBytes, '\0');
  std::ifstream in(file, std::ios::binary);
  in.read(sample.data(), static_cast<std::streamsize>(sample.size()));
  sample.resize(static_cast<std::size_t>(in.gcount()));
  if (sample.starts_with("\x1f\x8b") || sample.starts_with("\x28\xb5\x2f\xfd")) return kCompressedLineBytes;
  return std::max(1.0, static_cast<double>(sample.size()) / std::max(1.0, static_cast<double>(std::ranges::count(sample, '\n'))));
}

std::vector<std::string> files_of_text_table(const TableSpec& table) {
  try {
    if (local_path(table.options) == "-") return {};
    std::vector<std::string> files = list_files(files_pattern(table.options)).files;
    if (std::optional<Regex> pattern = path_pattern(table.options))
      std::erase_if(files, [&](const std::string& file) { return !pattern->find(scanned_file(file).path); });
    return files;
  } catch (const Failure&) {  // the source reports it
    return {};
  }
}

}  // namespace

std::shared_ptr<const TableStatistics> statistics_of_text_files(const TableSpec& table) {
  const std::vector<std::string> files = files_of_text_table(table);
  const std::size_t stride = files.size() / kMostMeasuredFiles + 1;
  std::vector<std::pair<double, std::string>> sized;
  for (std::size_t i = 0; i < files.size(); i += stride) {
    std::error_code not_regular;
    const std::uintmax_t bytes = std::filesystem::file_size(files[i], not_regular);
    if (!not_regular) sized.emplace_back(static_cast<double>(bytes), files[i]);
  }
  if (sized.empty()) return nullptr;

  std::ranges::sort(sized, std::greater());
  double all_bytes = 0;
  double sampled_bytes = 0;
  double sampled_rows = 0;
  for (std::size_t i = 0; i < sized.size(); ++i) {
    const auto& [bytes, file] = sized[i];
    all_bytes += bytes * static_cast<double>(stride);
    if (i >= kMostSampledFiles) continue;
    sampled_bytes += bytes;
    sampled_rows += bytes / sampled_line_bytes(file);
  }
  return std::make_shared<TableStatistics>(TableStatistics{sampled_bytes > 0 ? all_bytes * sampled_rows / sampled_bytes : 0});
}

}  // namespace weir::rows
