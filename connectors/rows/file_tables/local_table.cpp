#include <weir/tables/local_table.hpp>

#include <algorithm>
#include <random>

#include <sys/stat.h>

#include <weir/base/hash.hpp>
#include <weir/base/hex.hpp>
#include <weir/connectors/file_rows.hpp>

namespace weir::rows {
namespace {

std::string eight_hex_digits(std::uint64_t number) {
  std::string digits;
  for (int shift = 0; shift < 32; shift += 8) append_hex(digits, static_cast<char>(number >> shift));
  return digits;
}

}  // namespace

std::string local_path(const TableOptions& options) {
  std::string path = options.required("path");
  if (path.starts_with("file:")) path.erase(0, path.starts_with("file://") ? 7 : 5);
  if (path.empty()) options.refuse("path", "must name a file or a folder");
  return path;
}

std::optional<Regex> path_pattern(const TableOptions& options) {
  const auto text = options.text("source.path.regex-pattern");
  if (!text) return std::nullopt;
  Regex whole("\\A(?:" + *text + ")\\z");
  if (!whole.is_valid()) options.refuse("source.path.regex-pattern", "is not a valid regular expression");
  return whole;
}

std::string files_pattern(const TableOptions& options) {
  std::string path = local_path(options);
  if (std::error_code ignored; std::filesystem::is_directory(path, ignored)) {
    for (std::size_t at = 0; (at = path.find_first_of("*?[\\", at)) != std::string::npos; at += 2) path.insert(at, 1, '\\');
    path += path.ends_with('/') ? "**" : "/**";
  }
  return path;
}

bool may_be_empty(const TableSpec& table) {
  std::error_code ignored;
  return !table.partition_keys.empty() || std::filesystem::is_directory(local_path(table.options), ignored);
}

ScannedFile scanned_file(const std::string& name) {
  struct stat status{};
  ::stat(name.c_str(), &status);  // standard input has no size and no time
  return {name, absolute_name(name), status.st_size, status.st_mtim.tv_sec * 1000 + status.st_mtim.tv_nsec / 1'000'000};
}

LocalScan::LocalScan(const FileScan& scan)
    : scan_(scan),
      folder_(absolute_name(local_path(scan.table().spec().options) + "/")),
      pattern_(path_pattern(scan.table().spec().options)) {}

bool LocalScan::reads(const std::string& name) {
  const std::string path = absolute_name(name);
  return (!pattern_ || pattern_->find(path)) && scan_.reads(path, path.starts_with(folder_) ? path.substr(folder_.size()) : "");
}

LocalWriting local_writing(const FileTable& table, const std::string& sink) {
  const PartOptions parts{.directory = local_path(table.spec().options),
                          .prefix = "part-" + eight_hex_digits(hash_bytes(sink)),
                          .roll_bytes = table.rolling().bytes,
                          .roll_after = table.rolling().age,
                          .compression = table.compression()};
  return {parts, eight_hex_digits(std::random_device()()), table.rolling().at_checkpoints, SuccessFiles::of(table)};
}

void LocalParts::open(OperatorContext& context) {
  std::vector<std::string>& runs = context.state().list<std::string>("run", ChunkKind::Union);
  runs = {runs.empty() ? writing_.run : std::ranges::min(runs)};
  PartOptions options = writing_.parts;
  options.suffix.insert(0, "." + runs.front());
  parts_.emplace(options).open(context);
  if (writing_.success) writing_.success->open(context, options.directory / options.prefix);
}

void LocalParts::write(const std::string& folder, std::string_view bytes) {
  parts_->write(folder, bytes);
  if (writing_.success) writing_.success->on_rows(folder);
}

void LocalParts::before_snapshot(CheckpointId checkpoint) {
  const bool is_due = writing_.success && writing_.success->before_snapshot(checkpoint);
  if (is_due || writing_.rolls_at_checkpoints) parts_->finish();
  parts_->before_snapshot(checkpoint);
}

void LocalParts::on_complete(CheckpointId checkpoint) {
  parts_->on_complete(checkpoint);
  if (writing_.success) writing_.success->on_complete(checkpoint);
}

void LocalParts::finish() {
  parts_->finish();
  if (writing_.success) writing_.success->finish();
}

}  // namespace weir::rows
