#include <weir/rows/row_segments.hpp>

#include <algorithm>
#include <array>
#include <bit>
#include <climits>
#include <utility>

#include <weir/rows/row_keys.hpp>
#include <weir/rows/spill_policy.hpp>
#include <weir/rows/vector_codec.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kSegmentBytes = std::size_t{256} << 10;  // large enough for efficient I/O, small enough for a checkpoint's chunk
constexpr unsigned kBitsPerSplit = 6;
constexpr unsigned kMostSplits = 3;  // 262,144 partitions; what is still too large then is a single key
constexpr unsigned kSegmentNumberBits = 32;

unsigned bits_of_partition(HashPartition partition) { return static_cast<unsigned>(std::bit_width(partition)) - 1; }

/// Returns the memory of the entries from `first` on.
std::size_t bytes_of_entries(const Vector& vector, std::size_t first) {
  std::size_t bytes = vector.size() - first;
  if (vector.storage() == Storage::List) return bytes * sizeof(std::uint32_t) + bytes_of_entries(vector.child(), vector.begin_of(first));
  if (vector.storage() == Storage::Row) {
    for (const VectorPtr& field : vector.children()) bytes += bytes_of_entries(*field, first);
    return bytes;
  }
  bytes *= with_entries(vector.storage(), []<class T>(std::type_identity<T>) { return sizeof(T); });
  if (vector.storage() != Storage::Text) return bytes;
  for (const Text& text : vector.values<Text>().subspan(first)) bytes += text.size() > Text::kInside ? text.size() + sizeof(Text) : 0;
  return bytes;
}

/// Copies the strings from `first` on out of the buffers that they share with rows which are not kept.
void keep_strings(Vector& vector, std::size_t first) {
  if (vector.storage() == Storage::Text) {
    for (Text& text : vector.edit<Text>().subspan(first)) text.keep();
  }
  for (std::size_t i = 0; i < vector.children().size(); ++i)
    keep_strings(vector.edit_child(i), vector.storage() == Storage::List ? vector.begin_of(first) : first);
}

MarkedRows selected_rows(const MarkedRows& rows, std::span<const std::uint32_t> numbers) {
  MarkedRows selected{gather(rows.columns, numbers), numbers.size(), {}};
  for (const std::uint32_t row : numbers) selected.marks.push_back(rows.marks[row]);
  return selected;
}

std::vector<std::uint8_t> unless_all_zero(std::vector<std::uint8_t> marks) {
  return std::ranges::count(marks, 1) == 0 ? std::vector<std::uint8_t>() : std::move(marks);
}

std::string bits_of_marks(std::span<const std::uint8_t> marks) {
  std::string bits;
  for (std::size_t row = 0; row < marks.size(); ++row) {
    if (marks[row] == 0) continue;
    bits.resize(row / CHAR_BIT + 1);
    bits.back() = static_cast<char>(bits.back() | 1 << row % CHAR_BIT);
  }
  return bits;
}

std::vector<std::uint8_t> marks_of_bits(std::string_view bits, std::size_t size) {
  std::vector<std::uint8_t> marks(size);
  for (std::size_t row = 0; row < std::min(size, bits.size() * CHAR_BIT); ++row) marks[row] = bits[row / CHAR_BIT] >> row % CHAR_BIT & 1;
  return marks;
}

}  // namespace

RowSegments& RowSegments::declare(OperatorState& state, Options options) {
  const std::string name = options.name;
  std::vector<Listed>& listed = state.list<Listed>(name + ", segments", ChunkKind::Union);
  return state.declare(name, std::unique_ptr<RowSegments>(new RowSegments(state.scope(), std::move(options), listed)));
}

RowSegments::RowSegments(const StateScope& scope, Options options, std::vector<Listed>& listed)
    : scope_(scope),
      options_(std::move(options)),
      format_{options_.name, options_.fields},
      spilled_schema_(format_.schema().fields.back().second),
      listed_(listed),
      open_(vectors_for(options_.fields)),
      next_id_(std::uint64_t{scope.task} << kSegmentNumberBits) {}

void RowSegments::add(const Vectors& columns, std::size_t size) {
  add_restored_rows();
  append({columns, size, {}});
}

bool RowSegments::has_spilled() {
  add_restored_rows();
  return file_ != nullptr;
}

/// `rows.marks` may be empty.
void RowSegments::append(const MarkedRows& rows) {
  const std::size_t first = open_marks_.size();
  for (std::size_t i = 0; i < open_.size(); ++i) {
    open_[i].append(*rows.columns[i]);
    keep_strings(open_[i], first);
    open_bytes_ += bytes_of_entries(open_[i], first);
  }
  open_marks_.insert(open_marks_.end(), rows.marks.begin(), rows.marks.end());
  open_marks_.resize(first + rows.size);
  open_bytes_ += rows.size;
  if (open_bytes_ < std::min(kSegmentBytes, spill_buffer_bytes(scope_))) return;
  close_open_segment();
  if (!options_.may_spill) return;
  const std::size_t bytes = bytes_of(kAllHashes);
  if (has_spilled() ? bytes > spill_buffer_bytes(scope_) : !fits_in_memory(scope_, bytes)) split(kAllHashes);
}

void RowSegments::close_open_segment() {
  add_restored_rows();
  if (open_marks_.empty()) return;
  Segment segment{.id = next_id_++, .size = open_marks_.size(), .bytes = std::exchange(open_bytes_, 0)};
  for (Vector& column : open_) {
    segment.columns.push_back(share(column.copy()));  // a copy has no spare capacity
    column = column.empty_copy();
    column.reserve(segment.size);
  }
  segment.marks = unless_all_zero(std::exchange(open_marks_, {}));
  insert(kAllHashes, std::move(segment));
}

void RowSegments::insert(HashPartition partition, Segment segment) {
  Partition& to = partitions_[partition];
  to.bytes += segment.bytes;
  to.segments.push_back(std::move(segment));
}

std::deque<RowSegments::Segment> RowSegments::take(HashPartition partition) {
  close_open_segment();
  auto node = partitions_.extract(partition);
  return node ? std::move(node.mapped().segments) : std::deque<Segment>();
}

bool RowSegments::can_split(HashPartition partition) { return bits_of_partition(partition) < kMostSplits * kBitsPerSplit; }

void RowSegments::split(HashPartition partition) {
  for (std::deque<Segment> rest = take(partition); !rest.empty();) {
    std::deque<Segment> some;
    for (std::size_t bytes = 0; !rest.empty() && bytes <= spill_buffer_bytes(scope_); rest.pop_front()) {
      bytes += rest.front().bytes;
      some.push_back(std::move(rest.front()));
    }
    write_parts(partition, concatenate(some));
  }
}

void RowSegments::write_parts(HashPartition partition, const MarkedRows& rows) {
  if (!file_) file_ = std::make_unique<SpillFile>();
  std::vector<std::uint64_t> hashes;
  hash_rows(items_at(rows.columns, options_.split_by.empty() ? options_.partitioned_by : options_.split_by), rows.size, hashes);
  // The upper half of a hash chooses the task, so the lower half chooses the partition.
  std::array<RowNumbers, 1U << kBitsPerSplit> parts;
  const unsigned used_bits = bits_of_partition(partition);
  const Vectors strict_keys = items_at(rows.columns, options_.strict_keys);
  for (std::uint32_t row = 0, null_keys = 0; row < rows.size; ++row) {
    const bool has_null = std::ranges::any_of(strict_keys, [row](const VectorPtr& key) { return key->is_null(row); });
    parts[(has_null ? null_keys++ : hashes[row] >> used_bits) % parts.size()].push_back(row);
  }

  std::size_t row_bytes = rows.size;
  for (const VectorPtr& column : rows.columns) row_bytes += bytes_of_entries(*column, 0);
  row_bytes /= rows.size;
  const std::size_t most = kSegmentBytes / row_bytes + 1;
  for (std::uint32_t part = 0; part < parts.size(); ++part) {
    for (std::span<const std::uint32_t> rest = parts[part]; !rest.empty(); rest = rest.subspan(std::min(most, rest.size()))) {
      MarkedRows some = selected_rows(rows, rest.first(std::min(most, rest.size())));
      Columns block(column_count(spilled_schema_));
      block.rows = static_cast<std::uint32_t>(some.size);
      write_vectors(some.columns, options_.fields, block, 0);
      const SpillFile::Extent extent = file_->append(block);
      insert(partition << kBitsPerSplit | part, {.id = next_id_++,
                                                 .size = some.size,
                                                 .bytes = std::max(extent.bytes, some.size * row_bytes),
                                                 .extent = extent,
                                                 .marks = unless_all_zero(std::move(some.marks))});
    }
  }
}

std::optional<HashPartition> RowSegments::any_partition() {
  add_restored_rows();
  if (!partitions_.empty()) return partitions_.rbegin()->first;
  return open_marks_.empty() ? std::nullopt : std::optional(kAllHashes);
}

std::size_t RowSegments::bytes_of(HashPartition partition) {
  add_restored_rows();
  const auto found = partitions_.find(partition);
  return found == partitions_.end() ? 0 : found->second.bytes;
}

void RowSegments::load_partition(HashPartition partition) { load(take(partition)); }

bool RowSegments::load_segment(HashPartition partition) {
  close_open_segment();
  const auto found = partitions_.find(partition);
  if (found == partitions_.end()) return false;
  std::deque<Segment> first;
  first.push_back(std::move(found->second.segments.front()));
  found->second.segments.pop_front();
  found->second.bytes -= first.front().bytes;
  if (found->second.segments.empty()) partitions_.erase(found);
  load(std::move(first));
  return true;
}

void RowSegments::load(std::deque<Segment> segments) {
  WEIR_CHECK(loaded_segments_.empty(), "rows are loaded twice:", options_.name);
  loaded_ = concatenate(segments);
  if (loaded_.size >= kNoRow) throw PermanentFailure("a task has too many rows in memory; raise the parallelism, or set --worker-memory");
  std::size_t first = 0;
  for (Segment& segment : segments) {
    segment.columns = loaded_.columns;
    segment.first = first;
    segment.extent.reset();
    first += segment.size;
  }
  loaded_segments_ = std::move(segments);
}

void RowSegments::drop_loaded() {
  loaded_segments_.clear();
  loaded_ = {};
}

MarkedRows RowSegments::concatenate(std::deque<Segment>& segments) const {
  MarkedRows rows;
  for (const Segment& segment : segments) rows.size += segment.size;
  rows.marks.resize(rows.size);
  std::vector<Vector> columns = vectors_for(options_.fields);
  for (Vector& column : columns) column.reserve(segments.size() > 1 ? rows.size : 0);
  auto next_mark = rows.marks.begin();
  for (Segment& segment : segments) {
    rows.columns = columns_of(segment);
    for (std::size_t i = 0; segments.size() > 1 && i < columns.size(); ++i) columns[i].append(*rows.columns[i]);
    std::ranges::copy(segment.marks, next_mark);
    next_mark += static_cast<std::ptrdiff_t>(segment.size);
    segment.columns = {};
    segment.marks = {};
  }
  if (segments.size() != 1) rows.columns = share(std::move(columns));
  return rows;
}

Vectors RowSegments::columns_of(const Segment& segment) const {
  if (segment.extent) {
    const Columns block = file_->read(*segment.extent);
    Cursors in(block, bind(spilled_schema_, spilled_schema_).or_throw());
    return read_vectors(options_.fields, segment.size, in, 0);
  }
  return mapped(segment.columns, [&](const VectorPtr& column) {
    if (column->size() == segment.size) return column;
    Vector part = column->empty_copy();
    part.append(*column, segment.first, segment.size);
    return share(std::move(part));
  });
}

void RowSegments::before_snapshot() {
  close_open_segment();
  listed_.clear();
  const auto [first, end] = scope_.ownership.range;
  for (const Segment& segment : loaded_segments_)
    listed_.emplace_back(segment.id, first, end, bits_of_marks(std::span(loaded_.marks).subspan(segment.first, segment.size)));
  // The parts of a partition have older rows than the partition itself.
  for (auto partition = partitions_.rbegin(); partition != partitions_.rend(); ++partition) {
    for (const Segment& segment : partition->second.segments) listed_.emplace_back(segment.id, first, end, bits_of_marks(segment.marks));
  }
}

void RowSegments::freeze(SnapshotMode mode) {
  const auto is_missing = [&](const Segment& segment) { return mode == SnapshotMode::Full || segment.id >= first_unstored_; };
  std::ranges::copy_if(loaded_segments_, std::back_inserter(unwritten_), is_missing);
  for (const auto& [number, partition] : partitions_) std::ranges::copy_if(partition.segments, std::back_inserter(unwritten_), is_missing);
  first_unstored_ = next_id_;
}

bool RowSegments::write_some(std::size_t /*budget*/, const ChunkSink& sink) {
  if (unwritten_.empty()) return true;
  const Segment& segment = unwritten_.front();
  sink(format_.encode(segment.id, columns_of(segment), segment.size));
  unwritten_.pop_front();
  return unwritten_.empty();
}

void RowSegments::restore(const StateChunk& chunk) {
  if (!restored_) restored_ = std::make_unique<StagedChunks>(scope_);
  restored_->add(format_.id_of(chunk), chunk);
}

void RowSegments::add_restored_rows() {
  const std::unique_ptr<StagedChunks> restored = std::move(restored_);
  if (!restored) return;
  std::vector<std::uint64_t> hashes;
  for (const auto& [id, first, end, marks] : std::exchange(listed_, {})) {
    if (end <= scope_.ownership.range.first || first >= scope_.ownership.range.end) continue;
    const std::optional<StateChunk> chunk = restored->take(id);
    if (!chunk) throw PermanentFailure("state '" + options_.name + "' cannot be restored: some of its rows are missing");
    const std::size_t size = chunk->block.rows;
    const MarkedRows rows{format_.decode(*chunk), size, marks_of_bits(marks, size)};
    hash_rows(items_at(rows.columns, options_.partitioned_by), size, hashes);
    RowNumbers own;
    for (std::uint32_t row = 0; row < size; ++row) {
      if (scope_.ownership.owns(hashes[row]) && (options_.restores_marked || rows.marks[row] == 0)) own.push_back(row);
    }
    append(selected_rows(rows, own));
  }
}

std::size_t RowSegments::memory_bytes() const {
  std::size_t bytes = open_bytes_ + (partitions_.contains(kAllHashes) ? partitions_.at(kAllHashes).bytes : 0);
  for (const Segment& segment : loaded_segments_) bytes += segment.bytes;
  return bytes;
}

}  // namespace weir::rows
