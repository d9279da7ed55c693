#include <weir/connectors/file_rows.hpp>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <limits>
#include <thread>

#include <weir/connectors/file_text.hpp>
#include <weir/connectors/read_ahead.hpp>
#include <weir/connectors/standard_input.hpp>

namespace weir {

void require_usable(const FileOptions& options) {
  if (options.side_by_side == 0) throw Failure("a file source must read at least 1 file at a time (side_by_side)");
  if (!(options.rows_per_second >= 0) || !std::isfinite(options.rows_per_second))
    throw Failure("rows_per_second must be a finite number that is not negative; 0 means no limit");
}

std::string absolute_name(const std::string& file) { return std::filesystem::absolute(file).lexically_normal().string(); }

FileRows::~FileRows() = default;

FileRows::FileRows(FileOptions options)
    : FollowedFiles(options.path), options_(std::move(options)), parked_(std::make_shared<ParkedTexts>()) {
  require_usable(options_);
}

std::vector<std::string> FileRows::splits() {
  if (options_.path == kStandardInputPath) return {std::string(kStandardInputName)};
  all_bytes_ = 0;
  return unmeasured_ = files(options_.follow);
}

std::string FileRows::own_name_of(std::string split) const { return split == kStandardInputName ? std::move(split) : absolute_name(split); }

std::optional<Duration> FileRows::look_every() const {
  return options_.follow == Follow::NewFiles && options_.path != kStandardInputPath ? std::optional(options_.look_every) : std::nullopt;
}

SplitLag FileRows::unread_bytes(const std::string& split, const SplitPosition& at) const {
  if (options_.path == kStandardInputPath) return {};
  std::error_code gone;
  const std::uint64_t size = std::filesystem::file_size(split, gone);
  if (gone) return {};
  return {.bytes = size - std::min(size, static_cast<std::uint64_t>(at.offset)), .bounded = !look_every()};
}

struct FileRows::Opening {
  std::string split;
  SplitPosition from;
  RowReading rows;
  std::function<void(TextRows::Start&)> adjust = {};
};

std::unique_ptr<UntypedReader> FileRows::open_rows(const std::string& split, const SplitPosition& from, RowReading rows,
                                                   OperatorContext& context) {
  return open_rows({split, from, std::move(rows)}, context);
}

std::unique_ptr<AnySplitReader> FileRows::open_reader(const std::string& split, const SplitPosition& from, MakeReader make,
                                                      OperatorContext& context) {
  if (context.parallelism() == 1 || options_.path == kStandardInputPath || look_every())
    return make([&](RowReading rows) { return open_rows(split, from, std::move(rows), context); });
  const auto open = [this, split, make = std::move(make), &context](const SplitPosition& at, const auto& adjust) {
    RowsReader reader;
    reader.batches = make([&](RowReading rows) {
      std::unique_ptr<UntypedReader> opened = open_rows({split, at, std::move(rows), adjust}, context);
      reader.rows = static_cast<TextRows*>(opened.get());
      return opened;
    });
    return reader;
  };
  return std::make_unique<ReadAhead>(
      open(from, nullptr),
      ReadAhead::Options{.open = [open](const auto& adjust) { return open({}, adjust); },
                         .threads = [this, &context](std::uint64_t bytes) { return threads_for(bytes, context.parallelism()); }});
}

std::size_t FileRows::threads_for(std::uint64_t file_bytes, std::uint32_t parallelism) {
  for (const std::string& file : std::exchange(unmeasured_, {})) {
    std::error_code gone;
    const std::uint64_t bytes = std::filesystem::file_size(file, gone);
    all_bytes_ += gone ? 0 : bytes;
  }
  const double share = static_cast<double>(file_bytes) / static_cast<double>(std::max(all_bytes_, file_bytes));
  return std::min<std::size_t>(static_cast<std::size_t>(std::lround(share * parallelism)), std::thread::hardware_concurrency());
}

std::unique_ptr<UntypedReader> FileRows::open_rows(Opening opening, OperatorContext& context) {
  const std::string& split = opening.split;
  const SplitPosition& from = opening.from;
  RowReading& rows = opening.rows;
  TextRows::Start start{.name = split,
                        .from = from,
                        .text = nullptr,
                        .scanner = std::move(rows.scanner),
                        .parser = std::move(rows.parser),
                        .errors = options_.errors,
                        .max_row_bytes = options_.max_row_bytes.value_or(std::numeric_limits<std::uint64_t>::max()),
                        .rows_per_second = options_.rows_per_second,
                        .may_warn = [this, split](const std::string& cause) { return warned_.insert(split + cause).second; }};
  if (opening.adjust) opening.adjust(start);
  if (options_.path == kStandardInputPath) {
    if (context.attempt().job != 0) throw PermanentFailure("a job in a cluster has no standard input; name a file in place of '-'");
    return StandardInput::of_process().open(std::move(start), options_.encoding, context);
  }
  start.text = open_file_text({.origin = {split, options_.encoding, options_.max_row_bytes.value_or(kMaxRowBytes), start.parser->content()},
                               .from_byte = static_cast<std::uint64_t>(from.offset),
                               .last_rows = look_every() ? last_rows() : nullptr,
                               .parked = parked_},
                              context);
  return std::make_unique<TextRows>(std::move(start), context);
}

}  // namespace weir
