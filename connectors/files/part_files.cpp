#include <weir/connectors/part_files.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/moved_paths.hpp>
#include <weir/base/operator_warning.hpp>
#include <weir/base/text_input.hpp>
#include <weir/connectors/input_file.hpp>
#include <weir/connectors/number_text.hpp>
#include <weir/connectors/partition_name.hpp>
#include <weir/dataflow/fencing_token.hpp>
#include <weir/dataflow/operator_clock.hpp>
#include <weir/dataflow/task_services.hpp>
#include <weir/encoding/ascii.hpp>

namespace weir {
namespace {

constexpr std::string_view kHiddenSuffix = ".inprogress";

/// Takes a number without sign and superfluous zeros from the front of a text.
template <class Number>
std::optional<Number> take_index(std::string_view& text) {
  const bool has_leading_zero = text.size() > 1 && text[0] == '0' && ascii::is_digit(text[1]);
  return has_leading_zero ? std::nullopt : take_number<Number>(text);
}

/// Takes "." job "." attempt from the end of a text.
std::optional<AttemptId> take_attempt(std::string_view& text) {
  AttemptId id;
  for (std::uint64_t* number : {&id.attempt, &id.job}) {
    const std::size_t dot = text.rfind('.');
    if (dot == std::string_view::npos) return std::nullopt;
    std::string_view digits = text.substr(dot + 1);
    const auto taken = take_index<std::uint64_t>(digits);
    if (!taken || !digits.empty()) return std::nullopt;
    *number = *taken;
    text = text.substr(0, dot);
  }
  return id;
}

/// Returns the suffix of this sink with which a name ends, including the extension of the compression.
std::optional<std::string> matching_part_suffix(const PartOptions& options, std::string_view name) {
  const std::string extension(extension_of(options.compression));
  if (name.ends_with(options.suffix + extension)) return options.suffix + extension;
  for (const std::string& suffix : options.other_suffixes) {
    if (name.ends_with(suffix + extension)) return suffix + extension;
  }
  return std::nullopt;
}

bool is_of_own_run(const PartOptions& options, std::uint64_t job, const std::filesystem::path& hidden, const AttemptId& writer) {
  if (!options.has_runs || (job != 0 && writer.job == job)) return true;  // each worker of a new job has its own run
  const std::string name = hidden.filename().string();
  const auto has_run = [&](const std::string& suffix) { return name.find(suffix.substr(0, suffix.find('.', 1))) != std::string::npos; };
  return has_run(options.suffix) || std::ranges::any_of(options.other_suffixes, has_run);
}

/// Such a job cannot be resumed, and needs hidden parts only between a checkpoint and their publication.
bool flushes_parts(const OperatorContext& context) { return context.task_services().flushes(); }

}  // namespace

PartFiles::PartFiles(PartOptions options, FileSystem& files)
    : options_(std::move(options)), suffix_(options_.suffix + std::string(extension_of(options_.compression))), files_(files) {
  if (options_.directory.empty()) throw Failure("a sink of part files has no directory; name one");
  if (options_.prefix.empty() || options_.prefix.front() == '.' ||
      options_.prefix.find('/') != std::string::npos) {
    throw Failure(
        "'" + options_.prefix +
        "' cannot be the prefix of part files: it must be a name that does not begin with a dot");
  }
  if (options_.max_open_parts == 0) throw Failure("max_open_parts must be at least 1");
  options_.directory = std::filesystem::absolute(options_.directory / "").lexically_normal();
}

void PartFiles::open(OperatorContext& context) {
  use_monotonic_clock(context);
  context_ = &context;
  context.task_services().declare_commits(SinkCommits::Batched);
  job_ = context.attempt().job;
  const std::filesystem::path lasting = std::filesystem::absolute(options_.lasting_directory.value_or(options_.directory));
  check_.emplace(lasting, options_.prefix, files_, context);
  for (std::filesystem::path made = options_.directory;
       !files_.size(made) && made.has_relative_path(); made = directory_of(made)) {
    unsynced_directories_.insert(directory_of(made));
  }
  files_.make_directories(options_.directory);
  unsynced_directories_.insert(options_.directory);
  claim_.open(context, {WrittenFiles::Kind::Parts, (options_.directory / options_.prefix).string()});
  take_lanes();
  if (!check_->record() && !finds_newest_part()) {
    warn(context.name(), lasting.string() +
                             " is not the directory that the job wrote to before; unless that is intended, check the mounts. The earlier "
                             "rows are in the other directory, and the last ones may still be in its hidden files");
  }
  remove_leftovers();
  probe();
  // Not before: those of a savepoint are published by now.
  if (!context.checkpointed() || flushes_parts(context)) disposable_ = {context.attempt(), context.task()};
}

PartFiles::~PartFiles() {
  if (!disposable_) return;
  try {
    open_.clear();
    for (const auto& path : files_.list(options_.directory, FileSystem::Depth::Recursive)) {
      const auto part = parse(path.filename().string());
      if (!part || part->hidden_by != disposable_->first || part->lane != disposable_->second) continue;
      if (is_of_own_run(options_, job_, path, disposable_->first)) files_.remove(path);
    }
  } catch (...) {
    // They stay, and the next run removes them.
  }
}

/// Publishes what the state holds for this task's lanes. Lanes of tasks that are no more keep their next number, for a time
/// when there are as many tasks again.
void PartFiles::take_lanes() {
  lanes_ = &context_->state().list<PartLane>("parts", ChunkKind::Union);
  begin_ = lanes_->empty() ? Begin::Fresh : Begin::Restored;
  std::erase_if(*lanes_, [&](const PartLane& lane) { return !mine(lane.lane); });
  for (PartLane& lane : *lanes_) {
    if (lane.directory == options_.directory) continue;
    if (!files_.size(lane.directory)) {  // it was moved
      lane.directory = options_.directory.string();
      continue;
    }
    for (const auto& path : files_.list(options_.directory, FileSystem::Depth::Recursive)) {
      const auto part = parse(path.filename().string());
      if (!part || part->hidden_by || part->lane != lane.lane || part->number >= lane.next_number) continue;
      throw PermanentFailure(
          "the job's rows so far are in " + lane.directory + ", but " + path.string() +
          " also exists; continue in the first directory, name an empty directory, or, if this is a copy of the first, pass --moved " +
          move_between((std::filesystem::path(lane.directory) / "").parent_path(), (options_.directory / "").parent_path()));
    }
  }
  for (PartLane& lane : *lanes_) {
    for (const StoredPart& part : std::exchange(lane.rolled, {})) recover_rolled(lane, part);
    for (const StoredPart& part : std::exchange(lane.open, {})) recover_open(lane, part);
  }
  std::erase_if(*lanes_,
                [&](const PartLane& lane) { return lane.directory != options_.directory; });
  const auto own = std::ranges::find(*lanes_, context_->task(), &PartLane::lane);
  if (own == lanes_->end()) {
    lanes_->insert(lanes_->begin(), {context_->task(), options_.directory.string(), 0, {}, {}, 0});
  } else {
    std::iter_swap(own, lanes_->begin());
  }
}

/// True in a copy of the directory that the checkpoint was taken with.
bool PartFiles::finds_newest_part() const {
  return std::ranges::any_of(files_.list(options_.directory, FileSystem::Depth::Recursive), [&](const std::filesystem::path& path) {
    const auto part = parse(path.filename().string());
    const auto is_newest = [&](const PartLane& lane) { return lane.lane == part->lane && lane.next_number == part->number + 1; };
    return part && std::ranges::any_of(*lanes_, is_newest);
  });
}

void PartFiles::recover_rolled(const PartLane& lane, const StoredPart& part) {
  const std::filesystem::path to = visible(lane, part);
  const std::filesystem::path from = hidden(lane, part);
  unsynced_directories_.insert(directory_of(to));
  if (files_.size(from)) files_.rename(from, to);
}

void PartFiles::recover_open(const PartLane& lane, const StoredPart& part) {
  const std::filesystem::path to = visible(lane, part);
  const std::filesystem::path from = hidden(lane, part);
  unsynced_directories_.insert(directory_of(to));
  if (files_.size(from)) {
    if (context_->attempt().job == 0) {  // nobody else can be writing to it
      files_.open(from, part.bytes)->sync();
      files_.rename(from, to);
    } else {
      publish_copy(from, lane, part);
      files_.remove(from);
    }
  } else if (const auto size = files_.size(to)) {
    if (*size != part.bytes) files_.open(to, part.bytes)->sync();
  } else {
    throw PermanentFailure("rows are lost: " + from.string() + " is missing, and the checkpoint covers its first " +
                           std::to_string(part.bytes) + " bytes; restore it or start over, or give its new location with --moved OLD=NEW");
  }
}

/// What the checkpoint covers of a part, by way of a hidden file of this attempt.
void PartFiles::publish_copy(const std::filesystem::path& from, const PartLane& lane, const StoredPart& part) {
  const std::filesystem::path copy = hidden(lane, mine(part.bucket, part.number, part.bytes));
  const InputFile rows(from.string());
  const auto file = files_.open(copy, 0);
  append_and_sync(*file, rows, part.bytes);
  files_.rename(copy, visible(lane, part));
}

/// The hidden parts of an earlier generation were published or removed in open(). A worker that outlived its lease can add others.
bool PartFiles::is_unpublished(const std::filesystem::path& file) const {
  const auto part = parse(file.filename().string());
  if (!part || !part->hidden_by || !is_of_own_run(options_, job_, file, *part->hidden_by)) return false;
  return part->hidden_by->job != job_ || part->hidden_by->attempt >= job_generation(*context_).number;
}

void PartFiles::remove_leftovers() {
  bool has_warned = false;
  for (const auto& path : files_.list(options_.directory, FileSystem::Depth::Recursive)) {
    const auto part = parse(path.filename().string());
    if (!part || !mine(part->lane)) continue;
    const bool is_hidden = part->hidden_by.has_value();
    if (is_hidden && !is_of_own_run(options_, job_, path, *part->hidden_by)) {
      if (!std::exchange(has_warned, true))
        warn(context_->name(), "another run has left unpublished files; resume its job, or else delete them: " + path.string());
      continue;
    }
    const AttemptId self = context_->attempt();
    if (is_hidden && self.job != 0 && *part->hidden_by > self) continue;  // this task belongs to an attempt that is over
    const auto lane = std::ranges::find(*lanes_, part->lane, &PartLane::lane);
    const bool known = lane != lanes_->end();
    if (begin_ == Begin::Fresh && !is_hidden) {
      outdated_.push_back(path);
      if (known) lane->next_number = std::max(lane->next_number, part->number + 1);
    } else if (is_hidden || !known || part->number >= lane->next_number || part->number < lane->first_number) {
      // If this worker was frozen, a published part may be its successor's. The leader's next message proves that there is none.
      if (!is_hidden && self.job != 0) outdated_.push_back(path);
      else remove(path);
    }
  }
  if (begin_ == Begin::Fresh) own_lane().first_number = own_lane().next_number;
}

void PartFiles::remove(const std::filesystem::path& part) {
  files_.remove(part);
  unsynced_directories_.insert(directory_of(part));
}

/// A directory that cannot be written is found out before there are rows.
void PartFiles::probe() {
  const auto path = hidden(own_lane(), mine("", own_lane().next_number, 0));
  files_.open(path, 0);
  files_.remove(path);
}

std::filesystem::path PartFiles::visible(const PartLane& lane, const StoredPart& part) const {
  const std::string name =
      options_.prefix + "-" + std::to_string(lane.lane) + "-" + std::to_string(part.number) + part.suffix.value_or(options_.suffix);
  return std::filesystem::path(lane.directory) / part.bucket / name;
}

std::filesystem::path PartFiles::hidden(const PartLane& lane, const StoredPart& part) const {
  const std::filesystem::path shown = visible(lane, part);
  return shown.parent_path() / ("." + shown.filename().string() + "." + std::to_string(part.job) + "." + std::to_string(part.attempt) +
                                std::string(kHiddenSuffix));
}

/// A part that this attempt writes.
StoredPart PartFiles::mine(const std::string& bucket, std::uint64_t number, std::uint64_t bytes) const {
  const AttemptId id = context_->attempt();
  return {bucket, number, bytes, 0, id.job, id.attempt, suffix_};
}

std::optional<PartFiles::PartName> PartFiles::parse(std::string_view name) const {
  PartName part;
  if (name.starts_with('.') && name.ends_with(kHiddenSuffix)) {
    name.remove_prefix(1);
    name.remove_suffix(kHiddenSuffix.size());
    part.hidden_by = take_attempt(name);
    if (!part.hidden_by) return std::nullopt;
  }
  TextInput in{name};
  if (!in.take(options_.prefix + "-")) return std::nullopt;
  // A hidden part is this sink's whatever format it had then. Another visible one may be a user's, who has compressed a part.
  if (part.hidden_by) in.rest = in.rest.substr(0, in.rest.find('.'));
  else if (const auto suffix = matching_part_suffix(options_, in.rest)) in.rest.remove_suffix(suffix->size());
  else return std::nullopt;
  const auto lane = take_index<std::uint32_t>(in.rest);
  const auto number = lane && in.take('-') ? take_index<std::uint64_t>(in.rest) : std::nullopt;
  return number && in.rest.empty() ? std::optional(PartName{*lane, *number, part.hidden_by}) : std::nullopt;
}

void PartFiles::write(const std::string& bucket, std::string_view rows) {
  if (rows.empty()) return;
  const auto at = part_for(partition_path(bucket));
  OpenPart& part = at->second;
  part.synced = false;
  if (options_.compression == Compression::None) {
    append(part, rows);
  } else {
    part.uncompressed += rows;
    held_bytes_ += rows.size();
    if (part.uncompressed.size() >= std::min<std::uint64_t>(kCompressedPieceBytes, options_.roll_bytes)) compress_rows(part);
  }
  if (part.bytes >= options_.roll_bytes) roll(at);
  if (held_bytes_ >= kHeldBytes) write_held();
}

void PartFiles::append(OpenPart& part, std::string_view bytes) {
  part.bytes += bytes.size();
  if (part.file) {
    part.file->append(bytes);
  } else {
    part.held += bytes;
    held_bytes_ += bytes.size();
  }
}

void PartFiles::compress_rows(OpenPart& part) {
  if (part.uncompressed.empty()) return;
  held_bytes_ -= part.uncompressed.size();
  append(part, compressed(options_.compression, std::exchange(part.uncompressed, std::string())));
}

PartFiles::OpenParts::iterator PartFiles::part_for(const std::string& bucket) {
  const auto found = open_.find(bucket);
  if (found != open_.end()) return found;
  make_bucket(bucket);
  context_->wake_at(context_->now() + options_.roll_after);
  const auto added = open_.emplace(bucket, OpenPart{own_lane().next_number++, 0, context_->now()}).first;
  if (options_.compression == Compression::None) append(added->second, options_.header);
  if (open_files_ < options_.max_open_parts) file_of(*added);
  if (options_.compression != Compression::None) held_bytes_ += added->second.uncompressed.assign(options_.header).size();
  return added;
}

void PartFiles::make_bucket(const std::string& bucket) {
  if (bucket.empty()) return;
  files_.make_directories(options_.directory / bucket);
  for (std::filesystem::path path = bucket; !path.empty(); path = path.parent_path()) {
    unsynced_directories_.insert(directory_of(options_.directory / path));
  }
}

OutputFile& PartFiles::file_of(OpenParts::value_type& entry) {
  auto& [bucket, part] = entry;
  compress_rows(part);
  if (part.file) return *part.file;
  const auto path = hidden(own_lane(), mine(bucket, part.number, 0));
  const std::uint64_t written = part.bytes - part.held.size();
  part.file = files_.open(path, written);
  ++open_files_;
  if (written == 0) unsynced_directories_.insert(directory_of(path));
  if (!part.held.empty()) part.file->append(part.held);
  held_bytes_ -= std::exchange(part.held, std::string()).size();
  return *part.file;
}

/// Closes the file unless it may stay open.
void PartFiles::close_surplus(OpenPart& part) {
  if (open_files_ <= options_.max_open_parts) return;
  part.file.reset();
  --open_files_;
}

void PartFiles::write_held() {
  for (auto& part : open_) {
    if (part.second.held.empty() && part.second.uncompressed.empty()) continue;
    file_of(part);
    close_surplus(part.second);
  }
}

void PartFiles::roll(OpenParts::iterator part) {
  file_of(*part).sync();
  context_->task_services().note_change();
  own_lane().rolled.push_back(mine(part->first, part->second.number, part->second.bytes));
  open_.erase(part);
  --open_files_;
}

void PartFiles::on_processing_time(ProcessingTime now) {
  std::optional<ProcessingTime> next;
  for (auto part = open_.begin(); part != open_.end();) {
    const auto current = part++;
    const ProcessingTime due = current->second.since + options_.roll_after;
    if (due <= now) roll(current);
    else next = earliest({next, due});
  }
  if (next) context_->wake_at(*next);
}

void PartFiles::before_snapshot(CheckpointId checkpoint) {
  claim_.before_snapshot(checkpoint);
  check_->before_snapshot(checkpoint);
  if (context_->checkpointed()) disposable_.reset();
  if (begin_ == Begin::Restored) {  // this checkpoint may use their numbers again
    for (const auto& part : std::exchange(outdated_, {})) remove(part);
  }
  const TaskServices& task = context_->task_services();
  if (context_->last_snapshot() || task.is_savepoint() || task.flushes()) finish();
  PartLane& lane = own_lane();
  for (StoredPart& part : lane.rolled) {
    if (part.checkpoint == 0) part.checkpoint = checkpoint;
  }
  lane.open.clear();
  for (auto& entry : open_) {
    auto& [bucket, part] = entry;
    if (!std::exchange(part.synced, true)) {
      file_of(entry).sync();
      close_surplus(part);
    }
    lane.open.push_back(mine(bucket, part.number, part.bytes));
  }
  sync_names();
}

void PartFiles::on_complete(CheckpointId checkpoint) {
  PartLane& lane = own_lane();
  const auto covered = [&](const StoredPart& part) {
    return part.checkpoint != 0 && part.checkpoint <= checkpoint;
  };
  if (!outdated_.empty()) {
    for (const auto& part : std::exchange(outdated_, {})) remove(part);
    sync_names();
  }
  std::set<std::filesystem::path> directories;
  for (const StoredPart& part : lane.rolled) {
    if (!covered(part)) continue;
    const std::filesystem::path to = visible(lane, part);
    files_.rename(hidden(lane, part), to);
    directories.insert(directory_of(to));
  }
  for (const auto& directory : directories) files_.sync_directory(directory);
  std::erase_if(lane.rolled, covered);
  if (flushes_parts(*context_) && std::ranges::all_of(lane.rolled, [](const StoredPart& part) { return part.checkpoint == 0; }))
    disposable_ = {context_->attempt(), context_->task()};
  check_->on_complete(checkpoint);
  claim_.on_complete(checkpoint);
}

void PartFiles::finish() {
  while (!open_.empty()) roll(open_.begin());
}

void PartFiles::sync_names() {
  for (const auto& directory : unsynced_directories_) files_.sync_directory(directory);
  unsynced_directories_.clear();
}

}  // namespace weir
