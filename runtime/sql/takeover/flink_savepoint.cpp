#include <weir/sql/flink_savepoint.hpp>

#include <cerrno>
#include <cstring>
#include <fstream>
#include <sstream>

#include <weir/base/check.hpp>
#include <weir/base/result.hpp>
#include <weir/connectors/block_codec.hpp>
#include <weir/state/big_endian.hpp>

namespace weir::sql {
namespace {

constexpr std::uint32_t kFlinkMagic = 0x4960672d;
constexpr std::int32_t kOldestMetadata = 3;
constexpr std::int32_t kNewestMetadata = 6;
constexpr std::string_view kSplitList = "SourceReaderState";
constexpr std::string_view kWatermarkList = "watermark";
constexpr std::string_view kWriterList = "writer_raw_states";
constexpr std::string_view kDefaultTransactionPrefix = "kafka-sink";

/// The first byte of a handle.
enum class FlinkHandle : std::uint8_t {
  None = 0,
  Bytes = 1,
  File = 2,
  KeyGroups = 3,
  Lists = 4,
  RelativeFile = 6,
  SavepointKeyGroups = 7,
  Incremental = 11,
  KeyGroupsWithId = 12,
};

/// Reads what Java's DataOutput has written.
struct JavaInput {
  std::string_view rest;

  std::string_view take(std::size_t size) {
    if (size > rest.size()) throw Failure("it is truncated or damaged");
    return std::exchange(rest, rest.substr(size)).substr(0, size);
  }
  template <class Number>
  Number number() {
    std::string_view bytes = take(sizeof(Number));
    return take_big_endian<Number>(bytes);
  }
  std::size_t count() { return number<std::uint32_t>(); }
  std::string_view text() { return take(number<std::uint16_t>()); }
  FlinkHandle handle() { return static_cast<FlinkHandle>(number<std::uint8_t>()); }
  std::size_t little_endian(std::size_t size) {
    std::size_t value = 0;
    const std::string_view bytes = take(size);
    std::memcpy(&value, bytes.data(), bytes.size());
    return value;
  }
};

[[noreturn]] void refuse_flink_handle(FlinkHandle handle) {
  throw Failure("it has a kind of state that only checkpoints and native savepoints have; take a canonical savepoint. The kind is " +
                std::to_string(static_cast<int>(handle)));
}

std::string savepoint_file(const std::filesystem::path& file) {
  const std::ifstream in(file, std::ios::binary);
  if (!in) throw Failure(file.filename().string() + " cannot be opened: " + std::strerror(errno));
  std::ostringstream bytes;
  bytes << in.rdbuf();
  return std::move(bytes).str();
}

/// With 'execution.checkpointing.snapshot-compression', each item begins a chunk of Snappy's framing format.
std::string first_snappy_chunk(JavaInput in) {
  const bool is_compressed = in.number<std::uint8_t>() == 0;
  JavaInput chunk{in.take(in.little_endian(3))};
  chunk.take(4);  // its checksum
  return is_compressed ? decompress_raw_snappy(chunk.rest) : std::string(chunk.rest);
}

/// split := size:4 version:4 size:4 topic partition:4 offset:8 end:8. The splits of other connectors have another length.
void add_kafka_split(JavaInput item, LogOffsets& offsets) {
  constexpr std::size_t kHeaderBytes = 4 + 4 + 2;
  constexpr std::size_t kNumberBytes = 4 + 8 + 8;
  const std::size_t size = item.count();
  if (size < kHeaderBytes + kNumberBytes || item.count() != 0 || item.count() != size - 8) return;
  if (JavaInput(item).number<std::uint16_t>() != size - kHeaderBytes - kNumberBytes) return;
  std::string name(item.text());
  name.append("/").append(std::to_string(item.number<std::int32_t>()));
  offsets[name] = item.number<std::int64_t>();
}

/// writer := size:4 version:4 size:4 prefix, and in version 2 at least four numbers more. The writers of other connectors do not fit.
void add_transaction_prefix(JavaInput item, std::set<std::string>& prefixes) {
  constexpr std::size_t kHeaderBytes = 4 + 4 + 2;
  constexpr std::size_t kNumberBytes = 4 + 4 + 4 + 4;
  const std::size_t size = item.count();
  if (size < kHeaderBytes) return;
  const std::size_t version = item.count();
  if (item.count() != size - 8) return;
  const std::size_t length = item.number<std::uint16_t>();
  const bool fits = version == 1 ? size == kHeaderBytes + length : version == 2 && size >= kHeaderBytes + length + kNumberBytes;
  if (!fits || length == 0 || length > item.rest.size()) return;
  if (const std::string_view prefix = item.take(length); prefix != kDefaultTransactionPrefix) prefixes.emplace(prefix);
}

class MetadataReader {
 public:
  explicit MetadataReader(const std::filesystem::path& file) : directory_(file.parent_path()), bytes_(savepoint_file(file)), in_{bytes_} {}

  FlinkSavepoint read() {
    if (bytes_.size() < 4 || in_.number<std::uint32_t>() != kFlinkMagic) throw Failure("its _metadata is not one of Flink's");
    version_ = in_.number<std::int32_t>();
    if (version_ < kOldestMetadata || version_ > kNewestMetadata)
      throw Failure("its format has the version " + std::to_string(version_) + ", and Weir reads those of Flink 1.15 to 2.3");
    in_.take(8);
    for (std::size_t hooks = in_.count(); hooks > 0; --hooks) {
      in_.take(4);
      in_.take(in_.count());
    }
    for (std::size_t operators = in_.count(); operators > 0; --operators) read_operator();
    // The properties are a serialized Java object, in which the action that followed the savepoint is a constant's name.
    if (in_.rest.find("SUSPEND") != std::string_view::npos) found_.ending = FlinkSavepoint::Ending::Stopped;
    if (in_.rest.find("TERMINATE") != std::string_view::npos) found_.ending = FlinkSavepoint::Ending::Drained;
    return found_;
  }

 private:
  struct Stream {
    std::string_view bytes = {};
    std::filesystem::path file = {};  // within the directory, since a savepoint may have been copied
  };

  void read_operator() {
    for (int texts = version_ >= 5 ? 2 : 0; texts > 0; --texts) in_.text();
    in_.take(16 + 4 + 4);
    read_stream();
    for (auto tasks = in_.number<std::int32_t>(); tasks > 0; --tasks) {
      if (in_.number<std::int32_t>() >= 0) read_task();  // otherwise it had finished
    }
    if (!offsets_.empty()) found_.kafka_sources.push_back(std::exchange(offsets_, {}));
    if (!watermarks_.empty()) found_.watermarks.push_back(std::exchange(watermarks_, {}));
  }

  void read_task() {
    for (int kinds = 2; kinds > 0; --kinds) {  // managed and raw
      if (in_.count() != 0) read_lists();
    }
    skip_keyed_state();
    skip_keyed_state();
    if (in_.count() != 0 || in_.count() != 0) throw Failure("it is an unaligned checkpoint, whose rows in flight would be lost");
  }

  Stream read_stream() {
    switch (const FlinkHandle handle = in_.handle()) {
      case FlinkHandle::None: return {};
      case FlinkHandle::Bytes: in_.text(); return {in_.take(in_.count())};
      case FlinkHandle::File: in_.take(8); return {{}, std::filesystem::path(in_.text()).filename()};
      case FlinkHandle::RelativeFile: {
        const std::filesystem::path file(in_.text());
        in_.take(8);
        return {{}, file.filename()};
      }
      default: refuse_flink_handle(handle);
    }
  }

  void read_lists() {
    const FlinkHandle handle = in_.handle();
    if (handle == FlinkHandle::None) return;
    if (handle != FlinkHandle::Lists) refuse_flink_handle(handle);
    std::vector<std::pair<std::string_view, std::size_t>> items;
    for (std::size_t lists = in_.count(); lists > 0; --lists) {
      const std::string_view name = in_.text();
      in_.take(1);
      for (std::size_t left = in_.count(); left > 0; --left) items.emplace_back(name, in_.number<std::uint64_t>());
    }
    std::erase_if(items,
                  [](const auto& item) { return item.first != kSplitList && item.first != kWatermarkList && item.first != kWriterList; });
    const Stream stream = read_stream();
    if (items.empty()) return;
    const std::string bytes = stream.file.empty() ? std::string(stream.bytes) : savepoint_file(directory_ / stream.file);
    JavaInput header{bytes};
    const bool is_compressed = header.count() >= 6 && header.number<std::uint8_t>() != 0;
    for (const auto& [list, offset] : items) {
      JavaInput item{bytes};
      item.take(offset);
      const std::string chunk = is_compressed ? first_snappy_chunk(item) : "";
      if (is_compressed) item.rest = chunk;
      if (list == kSplitList) add_kafka_split(item, offsets_);
      else if (list == kWriterList) add_transaction_prefix(item, found_.transaction_prefixes);
      else watermarks_.push_back({item.number<std::int64_t>()});
    }
  }

  void skip_keyed_state() {
    const FlinkHandle handle = in_.handle();
    if (handle == FlinkHandle::None) return;
    found_.has_keyed_state = true;
    if (handle == FlinkHandle::Incremental) {
      in_.take(8);
      in_.text();
      in_.take(4 + 4 + 8);
      read_stream();
      for (int kinds = 2; kinds > 0; --kinds) {  // shared and private files
        for (std::size_t files = in_.count(); files > 0; --files) {
          in_.text();
          read_stream();
        }
      }
    } else if (handle == FlinkHandle::KeyGroups || handle == FlinkHandle::SavepointKeyGroups || handle == FlinkHandle::KeyGroupsWithId) {
      in_.take(4);
      in_.take(8 * in_.count());
      read_stream();
    } else {
      refuse_flink_handle(handle);
    }
    if (handle == FlinkHandle::Incremental || handle == FlinkHandle::KeyGroupsWithId) in_.text();
  }

  const std::filesystem::path directory_;
  const std::string bytes_;
  JavaInput in_;
  std::int32_t version_ = 0;
  FlinkSavepoint found_;
  LogOffsets offsets_;  // these two are of the current operator
  std::vector<EventTime> watermarks_;
};

}  // namespace

FlinkSavepoint read_flink_savepoint(const std::filesystem::path& path) try {
  return MetadataReader(path.filename() == "_metadata" ? path : path / "_metadata").read();
} catch (const Failure& failure) {
  throw Failure("cannot read the Flink savepoint " + path.string() + ": " + failure.what());
}

}  // namespace weir::sql
