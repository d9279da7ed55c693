#include <weir/connectors/read_ahead.hpp>

#include <algorithm>

#include <weir/connectors/input_file.hpp>

namespace weir {

ReadAhead::ReadAhead(RowsReader own, Options options)
    : own_(std::move(own)),
      options_(std::move(options)),
      position_(own_.batches->position()),
      start_offset_(offset() + options_.alone_bytes) {}

ReadResult ReadAhead::read_any(AnyBatch& batch, std::size_t max_records) {
  catch_up(max_records);
  if (!ahead_.pieces.empty() && ahead_.pieces.front().begin.offset == offset()) {
    FilePiece piece = std::move(ahead_.pieces.front());
    ahead_.pieces.pop_front();
    if (piece.batch && piece.batch->size() <= max_records) {
      take(piece, batch);
      return ReadResult::more();
    }
  }
  const std::uint64_t before = offset();
  const ReadResult result = read_own(batch, max_records);
  if (start_offset_ && offset() >= *start_offset_) start(batch.type(), offset() - before, max_records);
  return result;
}

void ReadAhead::start(const RecordType& type, std::uint64_t batch_bytes, std::size_t max_records) {
  constexpr std::uint64_t kBatchesPerStretch = 8;  // so that short rows which make large records take little memory
  start_offset_.reset();
  const InputFile* const file = own_.rows->shareable_file();
  const std::uint64_t bytes = file != nullptr ? file->size() : 0;
  const std::size_t threads = bytes >= offset() + options_.alone_bytes ? options_.threads(bytes) : 1;
  if (threads < 2) return;
  std::vector<std::unique_ptr<StretchReader>> readers;
  try {
    while (readers.size() < threads) {
      if (!readers.emplace_back(std::make_unique<StretchReader>(options_.open, type))->reads(*file)) return;
    }
  } catch (const Failure&) {
    return;  // the file was renamed or descriptors ran out; the main reader continues alone
  }
  const std::uint64_t stretch_bytes = std::clamp(kBatchesPerStretch * batch_bytes, options_.stretch_bytes / 8, options_.stretch_bytes);
  pool_ = std::make_unique<StretchPool>(std::move(readers), Stretch{offset(), bytes, max_records}, stretch_bytes);
}

void ReadAhead::catch_up(std::size_t max_records) {
  while (pool_) {
    bool has_lost_warning = false;  // in a dropped piece; its reader would not repeat the warning
    for (; !ahead_.pieces.empty() && ahead_.pieces.front().begin.offset < offset(); ahead_.pieces.pop_front())
      has_lost_warning = has_lost_warning || !ahead_.pieces.front().batch;
    if (!has_lost_warning && (!ahead_.pieces.empty() || offset() < ahead_.end)) return;
    std::optional<StretchPool::Pieces> next = has_lost_warning ? std::nullopt : pool_->next(max_records);
    if (!next) pool_.reset();
    ahead_ = std::move(next).value_or(StretchPool::Pieces{});
  }
}

void ReadAhead::take(FilePiece& piece, AnyBatch& batch) {
  const std::int64_t lines_before = position_.record - static_cast<std::int64_t>(piece.begin.line);
  batch.origin.position = lines_before + piece.batch->origin.position;
  batch.type().append(*piece.batch, batch);
  position_ = {static_cast<std::int64_t>(piece.end.offset), lines_before + static_cast<std::int64_t>(piece.end.line)};
}

ReadResult ReadAhead::read_own(AnyBatch& batch, std::size_t max_records) {
  if (own_.batches->position() != position_) own_.rows->go_to({offset(), static_cast<std::uint64_t>(position_.record)});
  if (pool_) own_.rows->stop_at(ahead_.pieces.empty() ? ahead_.end : ahead_.pieces.front().begin.offset);
  else own_.rows->stop_at(TextRows::kNoStop);
  const ReadResult result = own_.batches->read_any(batch, max_records);
  position_ = own_.batches->position();
  return result;
}

}  // namespace weir
