#include <weir/kafka/record_batch.hpp>

#include <algorithm>
#include <set>

#include <lz4frame.h>
#include <zstd.h>

#include <weir/encoding/varint.hpp>
#include <weir/kafka/crc32c.hpp>
#include <weir/kafka/library.hpp>
#include <weir/kafka/prefetch_ahead.hpp>

namespace weir::kafka {
namespace {

// Where a batch has its fields, in bytes.
constexpr std::size_t kLengthAt = 8;
constexpr std::size_t kCountedFrom = 12;
constexpr std::size_t kVersionAt = 16;
constexpr std::size_t kCrcAt = 17;
constexpr std::size_t kAttributesAt = 21;
constexpr std::size_t kLastDeltaAt = 23;
constexpr std::size_t kFirstTimeAt = 27;
constexpr std::size_t kLatestTimeAt = 35;
constexpr std::size_t kProducerAt = 43;
constexpr std::size_t kRecordsAt = 61;

constexpr unsigned kCodecBits = 0x07;
constexpr unsigned kBrokersTime = 0x08;
constexpr unsigned kTransactional = 0x10;
constexpr unsigned kControl = 0x20;

constexpr std::size_t kMostPlainBytes = 128 << 20;  // of a batch; a larger one is left to librdkafka
constexpr std::size_t kLz4BlockBytes = 64 << 10;    // with less room LZ4 goes through a buffer of its own
constexpr std::size_t kOpenBatchBytes = 256 << 10;  // so many are still in the cache when they are compressed
constexpr int kZstdLevel = 3;                       // as Kafka's clients have it

[[noreturn]] void refuse(const char* what) { throw Failure(std::string("a Kafka record batch ") + what); }

std::int64_t wrapping_sum(std::int64_t one, std::int64_t other) {
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(one) + static_cast<std::uint64_t>(other));
}

[[gnu::always_inline]] inline std::int64_t take_varint(std::string_view& bytes) {
  if (const auto bits = read_varint(bytes)) return from_zigzag(*bits);
  refuse("has a malformed number");
}

inline messaging::Bytes take_field(std::string_view& bytes) {
  const std::int64_t length = take_varint(bytes);
  if (length == -1) return std::nullopt;
  if (static_cast<std::uint64_t>(length) > bytes.size()) refuse("ends within a message");
  const std::string_view field = bytes.substr(0, static_cast<std::size_t>(length));
  bytes.remove_prefix(field.size());
  return field;
}

std::size_t varint_bytes(std::int64_t number) { return varint_size(to_zigzag(number)); }
std::size_t field_bytes(messaging::Bytes field) { return field ? varint_bytes(std::ssize(*field)) + field->size() : 1; }

char* put_varint(char* out, std::int64_t number) { return write_varint(out, to_zigzag(number)); }

char* put_field(char* out, messaging::Bytes field) {
  return field ? std::copy(field->begin(), field->end(), put_varint(out, std::ssize(*field))) : put_varint(out, -1);
}

/// Keeps the `used` bytes.
void make_room(Block& block, std::size_t used, std::size_t more) {
  if (block.size - used >= more) return;
  Block larger(std::max(2 * block.size, used + more));
  std::copy_n(block.data.get(), used, larger.data.get());
  block = std::move(larger);
}

/// What a codec has made of some bytes.
struct Step {
  std::size_t read = 0;
  std::size_t written = 0;
  bool ended = false;  // a frame
};

template <class TakeStep>
std::string_view decompress_by(std::string_view packed, Block& plain, TakeStep take_step) {
  for (std::size_t used = 0; used <= kMostPlainBytes;) {
    make_room(plain, used, kLz4BlockBytes + packed.size());
    const Step step = take_step(packed, std::span(plain.data.get() + used, plain.size - used));
    packed.remove_prefix(step.read);
    used += step.written;
    if (step.ended && packed.empty()) return plain.view().substr(0, used);
    if (step.read + step.written == 0) refuse("ends within its compressed messages");
  }
  refuse("is too large");
}

std::string_view decompress(Codec codec, std::string_view packed, Block& plain) {
  if (codec == Codec::None) return packed;
  if (codec == Codec::Lz4) {
    LZ4F_dctx* made = nullptr;
    if (LZ4F_isError(LZ4F_createDecompressionContext(&made, LZ4F_VERSION)) != 0) refuse("cannot be decompressed: out of memory");
    const std::unique_ptr<LZ4F_dctx, Destroyer<LZ4F_freeDecompressionContext>> context(made);
    return decompress_by(packed, plain, [&](std::string_view in, std::span<char> out) {
      Step step{in.size(), out.size()};
      const std::size_t wanted = LZ4F_decompress(context.get(), out.data(), &step.written, in.data(), &step.read, nullptr);
      if (LZ4F_isError(wanted) != 0) refuse("has malformed LZ4");
      step.ended = wanted == 0;
      return step;
    });
  }
  if (codec != Codec::Zstd) refuse("has an unsupported compression type");
  const std::unique_ptr<ZSTD_DCtx, Destroyer<ZSTD_freeDCtx>> context(ZSTD_createDCtx());
  if (!context) refuse("cannot be decompressed: out of memory");
  return decompress_by(packed, plain, [&](std::string_view in, std::span<char> out) {
    ZSTD_inBuffer from{in.data(), in.size(), 0};
    ZSTD_outBuffer to{out.data(), out.size(), 0};
    const std::size_t wanted = ZSTD_decompressStream(context.get(), &to, &from);
    if (ZSTD_isError(wanted) != 0) refuse("has malformed zstd");
    return Step{from.pos, to.pos, wanted == 0};
  });
}

/// Nothing unless that is shorter.
std::optional<std::string_view> compress(Codec codec, std::string_view plain, Block& packed) {
  std::size_t size = SIZE_MAX;  // the errors of both are sizes near this one
  if (codec == Codec::Lz4) {
    LZ4F_preferences_t preferences{};
    preferences.frameInfo.blockMode = LZ4F_blockIndependent;  // Kafka reads no others
    packed = Block(LZ4F_compressFrameBound(plain.size(), &preferences));
    size = LZ4F_compressFrame(packed.data.get(), packed.size, plain.data(), plain.size(), &preferences);
  } else if (codec == Codec::Zstd) {
    packed = Block(ZSTD_compressBound(plain.size()));
    size = ZSTD_compress(packed.data.get(), packed.size, plain.data(), plain.size(), kZstdLevel);
  }
  return size < plain.size() ? std::optional(packed.view().substr(0, size)) : std::nullopt;
}

/// Compaction may have left a control batch empty.
bool marks_abort(std::string_view batch) {
  constexpr std::string_view kAbortKey("\0\0\0\0", 4);  // version 0, type 0
  BatchReader reader;
  reader.open(batch);
  return !reader.empty() && reader.next().key == kAbortKey;
}

}  // namespace

CommittedBatches committed_batches(std::string_view bytes, std::int64_t from, AbortedTransactions aborted) {
  CommittedBatches found{.batches = {}, .next = from};
  std::set<std::int64_t> aborting;  // producers whose present transaction is an aborted one
  while (bytes.size() > kVersionAt) {
    const std::size_t size = kCountedFrom + big_endian_at<std::uint32_t>(bytes, kLengthAt);
    if (bytes[kVersionAt] != 2 || size < kRecordsAt || size > kMostPlainBytes) refuse("has an unsupported format version");
    if (size > bytes.size()) break;
    const std::string_view batch = bytes.substr(0, size);
    bytes.remove_prefix(size);
    if (crc32c(batch.substr(kAttributesAt)) != big_endian_at<std::uint32_t>(batch, kCrcAt)) refuse("has a wrong checksum");
    const auto first = big_endian_at<std::int64_t>(batch, 0);
    if (first < 0 || first > INT64_MAX / 2) refuse("has an invalid offset");
    const std::int64_t last = first + big_endian_at<std::int32_t>(batch, kLastDeltaAt);
    const auto attributes = big_endian_at<std::uint16_t>(batch, kAttributesAt);
    const auto producer = big_endian_at<std::int64_t>(batch, kProducerAt);
    for (; !aborted.empty() && aborted.begin()->first <= last; aborted.erase(aborted.begin())) aborting.insert(aborted.begin()->second);
    if ((attributes & kControl) != 0) {
      if (marks_abort(batch)) aborting.erase(producer);
    } else if (last >= found.next && ((attributes & kTransactional) == 0 || !aborting.contains(producer))) {
      found.batches.push_back(batch);
    }
    found.next = std::max(found.next, last + 1);
  }
  return found;
}

bool is_compressed(std::string_view batch) { return (big_endian_at<std::uint16_t>(batch, kAttributesAt) & kCodecBits) != 0; }

void BatchReader::open(std::string_view batch) {
  const auto attributes = big_endian_at<std::uint16_t>(batch, kAttributesAt);
  first_offset_ = big_endian_at<std::int64_t>(batch, 0);
  time_ = {big_endian_at<std::int64_t>(batch, kFirstTimeAt), messaging::Timestamp::Clock::Writer};
  if ((attributes & kBrokersTime) != 0) time_ = {big_endian_at<std::int64_t>(batch, kLatestTimeAt), messaging::Timestamp::Clock::Broker};
  records_ = {};  // in case that this throws
  records_ = decompress(static_cast<Codec>(attributes & kCodecBits), batch.substr(kRecordsAt), plain_);
}

messaging::Message BatchReader::next() {
  std::string_view record = take_field(records_).value_or("");
  prefetch_ahead(records_, record.size());
  if (record.empty()) refuse("has an empty record");
  record.remove_prefix(1);
  const std::int64_t time_delta = take_varint(record);
  const std::int64_t offset_delta = take_varint(record);
  if (offset_delta < 0 || offset_delta > INT32_MAX) refuse("has an invalid offset");
  const messaging::Bytes key = take_field(record);
  const messaging::Bytes value = take_field(record);
  const std::int64_t time_ms = time_.clock == messaging::Timestamp::Clock::Writer ? wrapping_sum(time_.ms, time_delta) : time_.ms;
  const auto read_headers = [](const messaging::Headers& headers, const messaging::Headers::Visit& visit) {
    each_header_in({static_cast<const char*>(headers.encoded), headers.size}, visit);
  };
  return {.key = key,
          .value = value,
          .offset = first_offset_ + offset_delta,
          .time = {time_ms, time_.clock},
          .headers = {std::to_address(record.begin()), record.size(), read_headers},
          .padding = value ? record.size() + records_.size() : 0};
}

void each_header_in(std::string_view headers, const messaging::Headers::Visit& visit) {
  std::vector<messaging::Bytes> fields;
  try {
    for (std::int64_t left = take_varint(headers); left > 0; --left)
      fields.insert(fields.end(), {take_field(headers), take_field(headers)});
  } catch (const Failure&) {
    return;
  }
  for (std::size_t at = 0; at < fields.size(); at += 2) visit(fields[at].value_or(""), fields[at + 1]);
}

void BatchWriter::add(const StagedKafkaMessage& message, std::int64_t now_ms) {
  std::size_t content = field_bytes(message.key) + field_bytes(message.value);
  std::int64_t header_fields = 0;
  for (StagedFields fields(message.headers); !fields.empty(); ++header_fields) content += field_bytes(fields.optional_field());
  content += varint_bytes(header_fields / 2);
  const std::size_t most = content + 1 + 3 * kMaxVarintBytes;
  if (kRecordsAt + used_ + most > std::min(options_.batch_bytes, kOpenBatchBytes)) close();

  const std::int64_t time_ms = message.time_ms > 0 ? message.time_ms : now_ms;
  if (count_ == 0) first_ms_ = latest_ms_ = time_ms;
  latest_ms_ = std::max(latest_ms_, time_ms);
  make_room(records_, used_, most);
  char* out = records_.data.get() + used_;
  out = put_varint(out, static_cast<std::int64_t>(1 + varint_bytes(time_ms - first_ms_) + varint_bytes(count_) + content));
  *out++ = 0;
  out = put_varint(put_varint(out, time_ms - first_ms_), count_++);
  out = put_varint(put_field(put_field(out, message.key), message.value), header_fields / 2);
  for (StagedFields fields(message.headers); !fields.empty();) out = put_field(out, fields.optional_field());
  used_ = static_cast<std::size_t>(out - records_.data.get());
}

std::vector<Fields> BatchWriter::take() {
  close();
  records_ = {};  // a sink may write to thousands of partitions
  return std::exchange(closed_, {});
}

void BatchWriter::close() {
  if (count_ == 0) return;
  const std::string_view plain = records_.view().substr(0, std::exchange(used_, 0));
  Block room;
  const std::optional<std::string_view> packed = compress(options_.codec, plain, room);
  const std::string_view records = packed.value_or(plain);
  Fields& batch = closed_.emplace_back();
  batch.expect(kRecordsAt + records.size());
  batch.i64(0).i32(static_cast<std::int64_t>(kRecordsAt - kCountedFrom + records.size())).i32(-1).i8(2).i32(0);
  batch.i16((options_.is_transactional ? kTransactional : 0) | (packed ? static_cast<unsigned>(options_.codec) : 0));
  batch.i32(count_ - 1).i64(first_ms_).i64(latest_ms_);
  batch.i64(options_.producer.id).i16(options_.producer.epoch).i32(sequence_).i32(count_).raw(records);
  batch.patch(kCrcAt, Fields().i32(crc32c(batch.view().substr(kAttributesAt))));
  sequence_ = (sequence_ + std::exchange(count_, 0)) % (std::int64_t{INT32_MAX} + 1);
}

}  // namespace weir::kafka
