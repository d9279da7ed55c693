#include <weir/connectors/stretch_reader.hpp>

#include <array>
#include <utility>

#include <weir/connectors/input_file.hpp>

namespace weir {

StretchReader::StretchReader(const Open& open, const RecordType& type)
    : type_(type),
      reader_(open([this](TextRows::Start& start) {
        start.errors = {};
        start.on_bad_row = [this](const FilePosition& begin) { bad_row_ = begin; };
        start.may_warn = [this](const std::string&) {
          has_warned_ = true;
          return false;
        };
      })),
      file_(reader_.rows->shareable_file()),
      file_bytes_(file_ != nullptr ? file_->size() : 0) {
  reader_.batches->read_any(*type_.make(), 0);  // the header's warnings
}

bool StretchReader::reads(const InputFile& file) const {
  return file_ != nullptr && file_->status().st_dev == file.status().st_dev && file_->status().st_ino == file.status().st_ino;
}

std::deque<FilePiece> StretchReader::read(const Stretch& stretch) {
  constexpr std::size_t kMostReads = 64;  // so that neither many bad rows nor small batches cost much
  std::deque<FilePiece> pieces;
  FilePosition at{line_from(stretch.begin, stretch.end)};
  reader_.rows->go_to(at);
  for (std::size_t reads = 0; at.offset < stretch.end && reads < kMostReads; ++reads) {
    reader_.rows->stop_at(stretch.end);
    FilePiece piece = read_piece(at, stretch.batch_records);
    const std::optional<FilePosition> bad_row = std::exchange(bad_row_, std::nullopt);
    if (bad_row && piece.batch) {  // once more, since a part of the bad row may be in the batch
      reader_.rows->go_to(at);
      reader_.rows->stop_at(bad_row->offset);
      piece = read_piece(at, stretch.batch_records);
      if (std::exchange(bad_row_, std::nullopt) && piece.batch) piece.end = at;
    }
    at = bad_row ? FilePosition{line_from(bad_row->offset + 1, stretch.end)} : piece.end;
    // A last row without its line end may be continued.
    if (!piece.batch || (piece.end.offset > piece.begin.offset && piece.end.offset < file_bytes_)) pieces.push_back(std::move(piece));
    else if (!bad_row) break;
    if (bad_row) reader_.rows->go_to(at);
  }
  return pieces;
}

FilePiece StretchReader::read_piece(const FilePosition& begin, std::size_t records) {
  has_warned_ = false;
  BatchPtr batch = type_.make();
  batch->origin.position = static_cast<std::int64_t>(begin.line);
  reader_.batches->read_any(*batch, records);
  spent_.hold(*batch);
  const SplitPosition end = reader_.batches->position();
  return {
      begin, {static_cast<std::uint64_t>(end.offset), static_cast<std::uint64_t>(end.record)}, has_warned_ ? nullptr : std::move(batch)};
}

std::uint64_t StretchReader::line_from(std::uint64_t offset, std::uint64_t end) const {
  std::array<char, 2 << 10> block;
  for (std::uint64_t from = offset - 1; from < end; from += block.size()) {
    const std::size_t feed = std::string_view(block.data(), file_->read(from, block)).find('\n');
    if (feed != std::string_view::npos) return from + feed + 1;
  }
  return end;
}

}  // namespace weir
