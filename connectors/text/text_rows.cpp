#include <weir/connectors/text_rows.hpp>

#include <algorithm>
#include <limits>
#include <utility>

#include <weir/connectors/binary_scanner.hpp>
#include <weir/connectors/json_line_scanner.hpp>
#include <weir/connectors/warning.hpp>
#include <weir/dataflow/line_parts.hpp>
#include <weir/dataflow/operator_clock.hpp>
#include <weir/encoding/text_scan.hpp>

namespace weir {
namespace {

constexpr std::size_t kBytesAtATime = 4 << 20;     // of text: some milliseconds of work
constexpr std::size_t kEmptyStepBytes = 64 << 10;  // what a step without text counts as
constexpr std::size_t kRowsToHeader = 20;          // titles and dates of export may stand above it

FilePosition file_position(const SplitPosition& position) {
  if (position.offset == 0) return {};
  return {static_cast<std::uint64_t>(position.offset), static_cast<std::uint64_t>(record_number_of(position))};
}

}  // namespace

TextRows::TextRows(Start start, OperatorContext& context)
    : start_(std::move(start)),
      context_(context),
      from_(file_position(start_.from)),
      began_(context.now()),
      bad_rows_(start_.name, start_.errors, context),
      before_header_(start_.parser->expects_header()),
      allowed_bytes_(kBytesAtATime),
      arrays_(dynamic_cast<const JsonLineScanner*>(start_.scanner.get())),
      parts_to_skip_(from_.offset > 0 ? static_cast<std::uint64_t>(line_parts_of(start_.from)) : 0) {
  if (start_.rows_per_second > 0) use_monotonic_clock(context);
  const FilePosition first = before_header_ ? FilePosition{} : from_;
  start_.text->start_at(first);
  await_begin(first);
  if (before_header_) bind_header();
}

ReadResult TextRows::read(AnyBatch& batch, const ValueType& type, void* records, std::size_t max_records) {
  allowed_bytes_ = kBytesAtATime;
  if (before_header_ && !bind_header()) return finish_read(stop_);
  const std::size_t due = rows_due();
  max_records = std::min(max_records, due);
  if (due == 0)
    return finish_read(ReadResult::cannot_read(std::max(Duration(1), Duration(static_cast<std::int64_t>(1000 / start_.rows_per_second)))));
  RowParser& parser = *start_.parser;
  bool first = batch.size() == 0;
  for (std::size_t rows = 0; rows < max_records && start_.scanner->position().offset < stop_offset_; ++rows) {
    const std::optional<Row> row = next_row();
    if (!row) return finish_read(rows > 0 && stop_.state == ReadResult::State::Wait ? ReadResult::more() : stop_);
    ++rows_read_;
    if (const auto error = parser.parse(*row, type, records)) [[unlikely]] {
      if (start_.on_bad_row) {
        start_.on_bad_row(row->begin);
        break;
      }
      if (!error->empty) leave_out(*row, *error);
    } else if (std::exchange(first, false)) {
      batch.origin.position = static_cast<std::int64_t>(row->begin.line);
    }
    if (arrays_ != nullptr) rows = std::min(rows + arrays_->elements(), max_records) - 1;
    if (!first && parts_ == 0 && rows_read_ >= careful_until_) rows += read_fast_path_rows(type, records, max_records - rows - 1);
  }
  return finish_read(ReadResult::more());
}

std::size_t TextRows::read_fast_path_rows(const ValueType& type, void* records, std::size_t most) {
  constexpr std::size_t kWorthwhileRows = 4;
  constexpr std::size_t kMostCarefulRows = 1024;
  const FilePosition from = start_.scanner->position();
  const std::uint64_t unread = fed_up_to_ - from.offset;
  if (most < kWorthwhileRows || unread == 0 || unread > block_.size() || from.offset >= stop_offset_) return 0;
  const std::string_view rest = block_.substr(block_.size() - unread);
  const ParsedRows done = start_.parser->parse_usual_rows(rest.substr(0, stop_offset_ - from.offset), most, type, records);
  rows_read_ += done.rows;
  careful_rows_ = done.rows >= kWorthwhileRows ? 0 : std::min(2 * careful_rows_ + 1, kMostCarefulRows);
  careful_until_ = rows_read_ + careful_rows_;
  if (done.rows == 0) return 0;
  start_.scanner->start_at({from.offset + done.bytes, from.line + done.lines});
  start_.scanner->feed(rest.substr(done.bytes));
  return done.rows;
}

ReadResult TextRows::finish_read(ReadResult result) {
  bad_rows_.flush();
  while (const FormatWarning warning = start_.parser->next_warning()) {
    const std::string cause = warning.kind.empty() ? warning.reason : std::string(warning.kind);
    if (!start_.may_warn || start_.may_warn(cause)) warn(context_.name(), warning.text());
  }
  return result;
}

SplitPosition TextRows::position() const {
  const FilePosition at = before_header_ ? from_ : sought_ ? *sought_ : start_.text->stored(start_.scanner->position());
  const SplitPosition line{static_cast<std::int64_t>(at.offset), static_cast<std::int64_t>(at.line)};
  if (parts_to_skip_ == 0 && (parts_ == 0 || !start_.text->seeks_lines())) return line;
  // Offset 0 would mean unread.
  return {std::max<std::int64_t>(line.offset, 1), record_within_line(line.record, static_cast<std::int64_t>(parts_ + parts_to_skip_))};
}

const InputFile* TextRows::shareable_file() const {
  return !before_header_ && start_.rows_per_second <= 0 && start_.parser->reads_rows_apart() ? start_.text->plain_file() : nullptr;
}

void TextRows::go_to(const FilePosition& position) {
  start_.text->start_at(position);
  await_begin(position);
  careful_until_ = careful_rows_ = 0;
}

void TextRows::stop_at(std::uint64_t offset) {
  stop_offset_ = offset;
  if (offset != kNoStop) start_.text->expect_stop(offset);
}

std::size_t TextRows::rows_due() const {
  if (start_.rows_per_second <= 0) return std::numeric_limits<std::size_t>::max();
  const double due = static_cast<double>((context_.now() - began_).count()) * start_.rows_per_second / 1000;
  return due > static_cast<double>(rows_read_) ? static_cast<std::size_t>(due) - rows_read_ : 0;
}

bool TextRows::bind_header() {
  for (; rows_above_header_ < kRowsToHeader; ++rows_above_header_) {
    const std::optional<Row> row = next_row();
    if (!row && !(refusal_ && ending_ == Ending::Final)) return false;  // an empty file has neither header nor rows
    if (!row) break;
    auto error = start_.parser->bind(*row);
    if (error) {
      const std::optional<char> delimiter = start_.parser->bind_by_other_delimiter(*row);
      if (!delimiter) {
        if (!refusal_) refusal_ = std::move(error);
        continue;
      }
      start_.scanner->use_delimiter(*delimiter);
    }
    before_header_ = false;
    if (from_.offset > 0) {
      start_.text->start_at(from_);
      await_begin(from_);
    }
    return true;
  }
  start_.text->check_integrity();
  throw PermanentFailure(refusal_->message);
}

/// Of a row with a quote that is not closed only the first line is bad; see bad_rows.hpp.
void TextRows::leave_out(Row row, const FormatError& error) {
  const std::size_t line_end = error.swallows_lines ? row.text.find('\n') : std::string_view::npos;
  row.text = row.text.substr(0, line_end);
  if (start_.errors.rows == BadRows::Fail) start_.text->check_integrity();
  bad_rows_.handle(row, error);
  if (line_end == std::string_view::npos) return;
  const FilePosition next_line{row.begin.offset + line_end + 1, row.begin.line + 1};
  const FilePosition stored = start_.text->stored(next_line);
  start_.text->go_back(next_line);
  await_begin(stored);
}

void TextRows::await_begin(const FilePosition& position) {
  sought_ = position;
  start_.scanner->start_at(position);  // it forgets the rows that it has
  block_ = {};
  parts_ = 0;
  fed_up_to_ = position.offset;
  ending_ = Ending::None;
}

std::optional<Row> TextRows::next_row() {
  do {
    while (auto row = start_.scanner->next()) {
      if (arrays_ != nullptr) parts_ = arrays_->position().line == row->begin.line ? parts_ + 1 : 0;
      if (parts_to_skip_ > 0) {
        --parts_to_skip_;
        continue;
      }
      if (!start_.parser->checks_utf8()) row->not_utf8 = !is_utf8(row->text);
      return row;
    }
  } while (feed_scanner());
  return std::nullopt;
}

bool TextRows::feed_scanner() {
  if (ending_ == Ending::TooLong) {  // and nothing has refused the row
    throw PermanentFailure(before_header_ && refusal_ ? refusal_->message : start_.name + " has a row longer than max_row_bytes; raise it");
  }
  stop_ = ending_ == Ending::None ? ReadResult::more() : ReadResult::end();
  if (ending_ != Ending::None || allowed_bytes_ == 0) return false;
  const HeldRow held = held_row();
  // A row that fails the job need not be read to its end. The two bytes may be its CRLF.
  const bool is_hopeless = start_.errors.rows == BadRows::Fail && held.bytes > 2 && held.bytes - 2 > start_.max_row_bytes;
  const TextStep step = is_hopeless ? TextStep{TextStep::Kind::End} : start_.text->next(held);
  switch (step.kind) {
    case TextStep::Kind::Begin:
      sought_.reset();
      start_.scanner->start_at(step.begin);
      fed_up_to_ = step.begin.offset;
      break;
    case TextStep::Kind::Text:
      if (fed_up_to_ == 0 && step.text.starts_with(kAvroFileMagic) && dynamic_cast<const BinaryScanner*>(start_.scanner.get()) == nullptr)
        throw PermanentFailure("cannot read " + start_.name + ": it is an Avro file; read it in SQL or Python with 'format' = 'avro'");
      allowed_bytes_ -= std::min(allowed_bytes_, step.text.empty() ? kEmptyStepBytes : step.text.size());
      block_ = step.text;
      fed_up_to_ += step.text.size();
      start_.scanner->feed(step.text);
      break;
    case TextStep::Kind::Wait: stop_ = step.wait; return false;
    case TextStep::Kind::Pause: ending_ = Ending::ForNow; break;
    case TextStep::Kind::End:
      ending_ = is_hopeless ? Ending::TooLong : Ending::Final;
      start_.scanner->finish();
      break;
  }
  return true;
}

HeldRow TextRows::held_row() {
  const FilePosition begin = start_.scanner->position();
  const std::uint64_t bytes = fed_up_to_ - begin.offset;
  const std::string_view block = std::exchange(block_, {});
  if (bytes <= block.size()) held_line_ends_ = 0;
  const std::string_view newly_held = block.substr(block.size() - std::min<std::uint64_t>(bytes, block.size()));
  held_line_ends_ += static_cast<std::uint64_t>(std::ranges::count(newly_held, '\n'));
  return {begin, bytes, held_line_ends_};
}

}  // namespace weir
