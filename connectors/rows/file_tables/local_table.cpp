#include <weir/tables/local_table.hpp>

#include <algorithm>
#include <random>
#include <set>

#include <sys/stat.h>

#include <weir/base/hash.hpp>
#include <weir/base/hex.hpp>
#include <weir/base/operator_warning.hpp>
#include <weir/connectors/file_rows.hpp>
#include <weir/connectors/partition_name.hpp>
#include <weir/dataflow/task_services.hpp>

namespace weir::rows {
namespace {

bool contains_working_directory(const std::filesystem::path& path) {
  std::error_code error;
  const std::string directory = (std::filesystem::canonical(path, error) / "").string();
  return !error && (std::filesystem::current_path(error) / "").string().starts_with(directory);
}

}  // namespace

std::string eight_hex_digits(std::uint64_t number) {
  std::string digits;
  for (int shift = 0; shift < 32; shift += 8) append_hex(digits, static_cast<char>(number >> shift));
  return digits;
}

std::string local_path(const TableOptions& options) {
  std::string path = options.required("path");
  if (path.starts_with("file:")) path.erase(0, path.starts_with("file://") ? 7 : 5);
  if (path.empty()) options.refuse("path", "must name a file or a folder");
  return path;
}

void check_local_trial(const TableOptions& options) {
  if (std::error_code unknown; std::filesystem::is_other(local_path(options), unknown))
    refuse_trial("its path is a pipe or a device, which reading would consume", "path");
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
      pattern_(path_pattern(scan.table().spec().options)) {
  if (!scan.table().monitor_interval()) excluded_ = excluded_files(*local_table_directory(folder_));
}

bool LocalScan::reads(const std::string& name) {
  const std::string path = absolute_name(name);
  const std::string below = path.starts_with(folder_) ? path.substr(folder_.size()) : "";
  return (!pattern_ || pattern_->find(path)) && !excluded_.contains(below) && scan_.reads(path, below);
}

LocalWriting local_writing(const FileTable& table, const WritePlan& plan) {
  if (plan.overwrites && table.spec().partition_keys.empty() && contains_working_directory(local_path(table.spec().options)))
    table.spec().options.refuse(
        "path", "contains the working directory, whose files INSERT OVERWRITE would delete; give the table its own directory");
  const PartOptions parts{.directory = local_path(table.spec().options),
                          .prefix = "part-" + eight_hex_digits(hash_bytes(plan.name)),
                          .roll_bytes = table.rolling().bytes,
                          .roll_after = table.rolling().age,
                          .compression = table.compression()};
  return {parts,
          eight_hex_digits(std::random_device()()),
          table.rolling().at_checkpoints,
          SuccessFiles::of(table),
          TableOverwrite::of(table, plan),
          table.spec().options.has("sink.parallelism")};
}

GraphNode LocalWriting::describe(GraphNode node) const {
  if (overwrite) node.parallelism = node.most_parallelism = 1;
  else node.writes = {WrittenFiles::Kind::Parts, parts.directory / parts.prefix};
  // A task knows only its own watermark. That of a single task is the minimum of all its inputs.
  if (success && success->goes_by_watermark() && !has_own_parallelism) node.parallelism = 1;
  return node;
}

void LocalParts::open(OperatorContext& context) {
  PartOptions options = writing_.parts;
  if (writing_.overwrite) {
    writing_.overwrite->open(context, *local_table_directory(options.directory));
    writing_.success.reset();  // the commit writes them
    options.lasting_directory = options.directory;
    options.directory /= writing_.overwrite->staging_folder();
    options.prefix = writing_.overwrite->part_prefix();
  } else {
    std::vector<std::string>& runs = context.state().list<std::string>("run", ChunkKind::Union);
    if (runs.empty()) runs = {writing_.run};
    std::set<std::string> distinct(runs.begin(), runs.end());  // each worker of a new job draws its own
    runs = {distinct.extract(distinct.begin()).value()};
    for (const std::string& run : distinct) options.other_suffixes.push_back("." + run + options.suffix);
    options.suffix.insert(0, "." + runs.front());
    options.has_runs = true;
  }
  parts_.emplace(options).open(context);
  if (writing_.success) writing_.success->open(context);
  if (writing_.success && writing_.success->goes_by_watermark() && context.parallelism() > 1 && context.task() == 0)
    warn(context.name(), "a task that lags behind may add files to a partition after its success file; set 'sink.parallelism' = '1'");
  if (writing_.success || writing_.overwrite)
    context.task_services().declare_commits(SinkCommits::Periodic);  // they can become due without rows
  commit_overwrite(0);
}

void LocalParts::write(const std::string& folder, std::string_view bytes) {
  if (writing_.overwrite && writing_.overwrite->has_all_rows()) return;
  parts_->write(folder, bytes);
  if (writing_.success) writing_.success->on_rows(folder);
}

void LocalParts::on_processing_time(ProcessingTime now) {
  if (parts_) parts_->on_processing_time(now);
}

void LocalParts::before_snapshot(CheckpointId checkpoint) {
  if (!parts_) return;
  const bool is_due = writing_.success && writing_.success->before_snapshot(checkpoint);
  if (is_due || writing_.rolls_at_checkpoints) parts_->finish();
  parts_->before_snapshot(checkpoint);
  if (writing_.overwrite) writing_.overwrite->before_snapshot(checkpoint);
}

void LocalParts::on_complete(CheckpointId checkpoint) {
  if (!parts_) return;
  parts_->on_complete(checkpoint);
  commit_overwrite(checkpoint);
  if (!writing_.success) return;
  for (const std::string& folder : writing_.success->due(checkpoint)) write_success_file(folder);
  writing_.success->on_written(checkpoint);
}

void LocalParts::finish() {
  if (parts_) parts_->finish();
  if (writing_.success) writing_.success->finish();
  if (writing_.overwrite) writing_.overwrite->finish();
}

/// Does nothing while the folder has hidden parts of this sink: the task that publishes the last ones writes the file.
void LocalParts::write_success_file(const std::string& folder) const {
  FileSystem& files = real_file_system();
  const std::filesystem::path directory = writing_.parts.directory / partition_path(folder);
  const auto is_hidden_part = [&](const std::filesystem::path& file) { return parts_->is_unpublished(file); };
  if (!files.size(directory) || std::ranges::any_of(files.list(directory, FileSystem::Depth::Recursive), is_hidden_part)) return;
  files.open(directory / writing_.success->name(), 0)->sync();
  files.sync_directory(directory);
}

void LocalParts::commit_overwrite(CheckpointId checkpoint) {
  if (!writing_.overwrite || !writing_.overwrite->is_due(checkpoint)) return;
  parts_.reset();
  writing_.overwrite->commit(*local_table_directory(writing_.parts.directory));
}

}  // namespace weir::rows
