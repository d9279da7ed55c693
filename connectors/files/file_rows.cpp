#include <weir/connectors/file_rows.hpp>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <limits>

#include <weir/connectors/followed_files.hpp>
#include <weir/connectors/text_scan.hpp>
#include <weir/connectors/warning.hpp>

namespace weir {

void require_usable(const FileOptions& options) {
  if (options.side_by_side == 0) throw Failure("a file source must read at least 1 file side by side");
  if (!(options.rows_per_second >= 0) || !std::isfinite(options.rows_per_second))
    throw Failure("rows_per_second must be 0, for as many as it can, or more, and finite");
}

std::string absolute_name(const std::string& file) { return std::filesystem::absolute(file).lexically_normal().string(); }

FileRows::FileRows(const std::string& path, const SplitPosition& from, std::unique_ptr<AnyScanner> scanner,
                   std::unique_ptr<RowParser> parser, const FileOptions& options, OperatorContext& context, std::set<std::string>& warned)
    : context_(context),
      warned_(warned),
      rows_per_second_(options.rows_per_second),
      followed_(options.follow == Follow::NewFiles),
      began_(context.now()),
      text_(path, options.encoding),
      scanner_(std::move(scanner)),
      parser_(std::move(parser)),
      bad_rows_(path, options.errors, context) {
  if (parser_->expects_header()) bind_header();
  if (from.offset == 0) return;
  const auto offset = static_cast<std::uint64_t>(from.offset);
  if (text_.size() < offset) {
    throw PermanentFailure(path + " was changed: it has " + std::to_string(text_.size()) + " bytes, and reading continues at byte " +
                           std::to_string(offset) + "; restore it or start over");
  }
  start_at({offset, static_cast<std::uint64_t>(from.record)});
}

ReadResult FileRows::read(AnyBatch& batch, const ValueType& type, void* records, std::size_t max_records) {
  max_records = std::min(max_records, rows_due());
  if (max_records == 0) return ReadResult::wait_for(std::max(Duration(1), Duration(static_cast<std::int64_t>(1000 / rows_per_second_))));
  bool first = batch.size() == 0;
  for (std::size_t rows = 0; rows < max_records; ++rows) {
    const std::optional<Row> row = next_row();
    if (!row) {
      finish_read();
      return ReadResult::end();
    }
    ++rows_read_;
    if (const auto error = parser_->parse(*row, type, records)) [[unlikely]] {
      if (!error->empty) leave_out(*row, *error);
    } else if (std::exchange(first, false)) {
      batch.origin.position = static_cast<std::int64_t>(row->begin.line);
    }
  }
  finish_read();
  return ReadResult::more();
}

void FileRows::finish_read() {
  bad_rows_.flush();
  const std::string warning = parser_->take_warning();
  if (!warning.empty() && warned_.insert(text_.path()).second) warn(context_.name(), warning);
}

SplitPosition FileRows::position() const {
  const FilePosition at = scanner_->position();
  return {static_cast<std::int64_t>(text_.file_offset(at.offset)), static_cast<std::int64_t>(at.line)};
}

std::size_t FileRows::rows_due() const {
  if (rows_per_second_ <= 0) return std::numeric_limits<std::size_t>::max();
  const double due = static_cast<double>((context_.now() - began_).count()) * rows_per_second_ / 1000;
  return due > static_cast<double>(rows_read_) ? static_cast<std::size_t>(due) - rows_read_ : 0;
}

void FileRows::bind_header() {
  std::optional<FormatError> refusal;  // of the first row; an empty file has neither header nor rows
  for (std::size_t rows = 0; rows < kRowsToHeader; ++rows) {
    const std::optional<Row> row = next_row();
    if (!row && refusal && followed_ && may_grow(text_.status())) return scanner_->start_at({});  // the header is still to come
    if (!row) break;
    auto error = parser_->bind(*row);
    if (!error) return;
    if (!refusal) refusal = std::move(error);
  }
  if (refusal) throw PermanentFailure(refusal->message);
}

void FileRows::leave_out(Row row, const FormatError& error) {
  const FilePosition begin = row.begin;
  const std::size_t line_end = error.swallows_lines ? row.text.find('\n') : std::string_view::npos;
  row.text = row.text.substr(0, line_end);
  bad_rows_.handle(row, error);
  if (line_end != std::string_view::npos) start_at({text_.file_offset(begin.offset + line_end + 1), begin.line + 1});
}

void FileRows::start_at(const FilePosition& position) {
  scanner_->start_at(position);
  text_.start_at(position.offset);
  at_end_ = false;
}

std::optional<Row> FileRows::next_row() {
  while (true) {
    if (auto row = scanner_->next()) {
      if (!ascii_) row->not_utf8 = !is_utf8(row->text);
      return row;
    }
    if (at_end_) return std::nullopt;
    block_bytes_ = block_bytes_ == 0 ? kFirstBlockBytes : std::min(4 * block_bytes_, kBlockBytes);
    const std::string_view text = text_.next(block_bytes_);
    if (!parser_->checks_utf8()) ascii_ = ascii_ && is_ascii(text);
    at_end_ = text.empty();
    if (!at_end_) scanner_->feed(text);
    else if (!followed_ || !may_grow(text_.status())) scanner_->finish();  // otherwise half a row waits for its end
  }
}

}  // namespace weir
