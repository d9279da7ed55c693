#include <weir/state/chunk_packs.hpp>

#include <algorithm>
#include <tuple>

#include <weir/base/bytes.hpp>
#include <weir/base/process_memory.hpp>
#include <weir/state/chunk_lease.hpp>
#include <weir/state/object_body.hpp>
#include <weir/state/object_fields.hpp>
#include <weir/state/packed_chunk_writer.hpp>
#include <weir/state/request_window.hpp>
#include <weir/state/store_layout.hpp>

namespace weir {
namespace {

constexpr std::uint64_t kPackBytes = 8 << 20;        // its transfer takes longer than the latency of a request
constexpr std::uint64_t kLargePackBytes = 32 << 20;  // saves requests once all connections are busy, if it takes no memory
constexpr std::uint64_t kPackSlackBytes = 1 << 20;   // for the chunk that fills a pack
constexpr std::uint64_t kPackReadBytes = 4 << 20;    // so that a piece of a restore is read by several requests
constexpr std::uint64_t kPackGapBytes = 256 << 10;   // of garbage, which is cheaper to read than another request

using PackedChunk = const PackedChunks::value_type*;

/// Reads chunks of one pack, ordered by offset, with one request.
std::vector<Chunk> read_neighbours(RemoteFolder& folder, std::span<const PackedChunk> wanted) {
  const PackRange& first = wanted.front()->second;
  const PackRange& last = wanted.back()->second;
  const std::optional<std::string> bytes = folder.read(first.pack, {first.offset, last.offset + last.bytes - first.offset});
  if (!bytes) throw PermanentFailure("the object " + first.pack + " is missing");
  std::vector<Chunk> chunks;
  for (const PackedChunk one : wanted) {
    const auto& [id, range] = *one;
    const std::string_view content = std::string_view(*bytes).substr(std::min(range.offset - first.offset, bytes->size()), range.bytes);
    if (chunk_checksum(id, content) != range.checksum)
      throw PermanentFailure("the object " + range.pack + " is corrupt: the checksum of chunk " + to_text(id) + " does not match");
    const auto span = as_span(content);
    chunks.push_back({id, {span.begin(), span.end()}});
  }
  return chunks;
}

struct OutgoingPack {
  std::uint64_t size() const { return body.size() + bytes.size(); }

  void add(const ChunkId& id, const ChunkLease::Content& content) {
    chunks[id] = {.pack = name, .offset = size(), .bytes = content.bytes.size(), .checksum = content.checksum};
    if (writer != nullptr) body.append(content.bytes, content.range);
    else bytes += content.bytes;
  }

  void confirm_leases() const {
    for (const ChunkLeasePtr& lease : leases) lease->confirm().or_throw();
  }

  PackedChunks upload(RemoteFolder& folder) {
    try {
      if (writer != nullptr) writer->write_body(name, body);
      else folder.write(name, bytes);
    } catch (const Failure&) {
      confirm_leases();  // a revocation explains a wrong checksum
      throw;
    }
    confirm_leases();
    for (auto& [id, range] : chunks) range.pack_bytes = size();
    return std::move(chunks);
  }

  std::string name;
  ObjectBodyWriter* writer = nullptr;
  ObjectBody body = {};    // with a writer
  std::string bytes = {};  // without one
  PackedChunks chunks = {};
  std::vector<ChunkLeasePtr> leases = {};
};

void upload_in_packs(RemoteFolder& folder, const UploadPlan& plan, const std::function<void(const ChunkId&, OutgoingPack&)>& add,
                     const std::function<void(const PackedChunks&)>& uploaded) {
  auto* writer = dynamic_cast<ObjectBodyWriter*>(&folder);
  if (writer != nullptr && !writer->accepts_bodies()) writer = nullptr;
  const std::uint64_t memory_bytes = within_memory_limit(kPackBytes);
  RequestWindow<PackedChunks> requests(uploaded);
  std::size_t number = 0;
  for (auto next = plan.chunks.begin(); next != plan.chunks.end(); ++number) {
    const std::uint64_t full_bytes = writer != nullptr && number >= kParallelStoreRequests ? kLargePackBytes : memory_bytes;
    OutgoingPack pack{plan.prefix + random_object_id(), writer};
    if (writer == nullptr) pack.bytes.reserve(full_bytes + kPackSlackBytes);
    while (next != plan.chunks.end() && pack.size() < full_bytes && pack.body.bytes_in_memory() < memory_bytes) add(*next++, pack);
    if (!pack.chunks.empty()) requests.start([&folder, full = std::move(pack)]() mutable { return full.upload(folder); });
  }
  requests.finish();
}

}  // namespace

std::string encode_packed_chunks(const PackedChunks& chunks) {
  PackedChunkWriter out;
  for (const auto& [id, range] : chunks) out.add(id, range, range.pack, range.pack_bytes);
  return std::move(out).finish();
}

Result<PackedChunks> decode_packed_chunks(std::string_view bytes) try {
  PackedChunks chunks;
  std::string_view pack;
  for (ObjectFieldReader in{bytes}; !in.rest.empty();) {
    ChunkId id{in.number()};
    for (std::uint32_t* number : {&id.operator_index, &id.task, &id.sequence}) *number = static_cast<std::uint32_t>(in.number());
    PackRange& range = chunks[id];
    for (std::uint64_t* number : {&range.offset, &range.bytes, &range.checksum, &range.pack_bytes}) *number = in.number();
    if (const std::string_view name = in.text(); !name.empty()) pack = name;
    range.pack = pack;
    const bool is_in_folder = pack.starts_with("data/") && pack.find("..") == std::string_view::npos;
    if (!is_in_folder || range.offset > range.pack_bytes || range.bytes > range.pack_bytes - range.offset)
      return Error{"the location of the uploaded chunk " + to_text(id) + " is invalid"};
  }
  return chunks;
} catch (const Failure& truncated) {
  return Error{truncated.what()};
}

std::uint64_t chunk_checksum(const ChunkId& id, std::string_view bytes) { return checksum(key_of(id), as_span(bytes)); }

void upload_chunks(RemoteFolder& folder, const UploadPlan& plan, const AppendChunk& append,
                   const std::function<void(const PackedChunks&)>& uploaded) {
  std::string buffer;
  const auto add = [&](const ChunkId& id, OutgoingPack& pack) {
    buffer.clear();
    const std::uint64_t sum = append(id, buffer);
    pack.add(id, {buffer, sum});
  };
  upload_in_packs(folder, plan, add, uploaded);
}

void upload_stored_chunks(RemoteFolder& folder, const UploadPlan& plan, const StoredChunks& stored,
                          const std::function<void(const PackedChunks&)>& uploaded) {
  std::string buffer;  // holds one chunk, so that both checksums find it in the processor's cache
  const auto add = [&](const ChunkId& id, OutgoingPack& pack) {
    const Result<ChunkLeasePtr> lease = stored.lease(id);
    const Result<ChunkLease::Content> content = lease ? (*lease)->read(buffer) : lease.error();
    if (lease) (*lease)->confirm().or_throw();  // a replaced chunk is not lost, so it must not be skipped
    if (!content && stored.unreadable == StoredChunks::Unreadable::Skip) return;
    if (!content) throw Failure(content.error().message);
    pack.add(id, *content);
    if (content->range && pack.writer != nullptr) pack.leases.push_back(*lease);
  };
  upload_in_packs(folder, plan, add, uploaded);
}

void download_chunks(RemoteFolder& folder, const PackedChunks& chunks, const std::function<void(std::vector<Chunk>)>& take) {
  std::vector<PackedChunk> ordered;
  ordered.reserve(chunks.size());
  for (const auto& chunk : chunks) ordered.push_back(&chunk);
  std::ranges::sort(ordered, {}, [](PackedChunk one) { return std::tie(one->second.pack, one->second.offset, one->second.bytes); });
  const std::uint64_t most_bytes = within_memory_limit(kPackReadBytes);
  RequestWindow<std::vector<Chunk>> requests(take);
  for (auto first = ordered.begin(); first != ordered.end();) {
    const auto needs_own_request = [&](PackedChunk previous, PackedChunk next) {
      const PackRange& range = next->second;
      return range.pack != previous->second.pack || range.offset > previous->second.offset + previous->second.bytes + kPackGapBytes ||
             range.offset - (*first)->second.offset >= most_bytes;
    };
    auto end = std::adjacent_find(first, ordered.end(), needs_own_request);
    if (end != ordered.end()) ++end;
    requests.start([&folder, first, end] { return read_neighbours(folder, {first, end}); });
    first = end;
  }
  requests.finish();
}

ChunkContents download_all_chunks(RemoteFolder& folder, const PackedChunks& chunks) {
  ChunkContents contents;
  download_chunks(folder, chunks, [&](std::vector<Chunk> some) {
    for (Chunk& chunk : some) contents[chunk.id] = std::move(chunk.bytes);
  });
  return contents;
}

}  // namespace weir
