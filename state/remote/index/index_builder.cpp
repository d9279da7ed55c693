#include <weir/state/index_builder.hpp>

#include <algorithm>

#include <weir/state/packed_chunk_writer.hpp>

namespace weir {
namespace {

constexpr std::size_t kIncludedPageBytes = 32 << 10;  // of new pages; fewer are not worth a request of their own
constexpr std::size_t kBufferedPageBytes = 32 << 20;  // a pack for each parallel request

}  // namespace

ReferencedIndex IndexBuilder::build(CheckpointAttachments attachments) && {
  for (const auto& [position, page] : in_.layout.pages()) {
    if (!page->encoded || !page->encoded->stored.is_reusable()) encode_page(*page);
  }
  compact_page_packs();
  if (new_bytes_ > kIncludedPageBytes) upload_new_pages();

  ReferencedIndex built;
  PackedChunkWriter stored_pages;
  std::vector<IndexPage> entries;
  built.pages.reserve(in_.layout.pages().size());
  entries.reserve(in_.layout.pages().size());
  for (const auto& [position, page] : in_.layout.pages()) {
    const auto& [id, packs, stored] = *built.pages.emplace_back(page->encoded);
    if (stored.pack) stored_pages.add(id, stored, stored.pack->name, stored.pack->bytes);
    entries.push_back({position, id, stored.pack ? "" : new_pages_.at(id).content});
  }
  built.outline = IndexOutline{{in_.layout.head(), {}, std::move(attachments)}, std::move(stored_pages).finish(), std::move(entries)};
  return built;
}

void IndexBuilder::encode_page(IndexLayout::Page& page) {
  const Manifest& parts = in_.layout.parts_of(page);
  std::vector<PackPtr> packs;
  PackedChunkWriter packed;
  for (const PartReference& part : parts.operators.front().parts) {
    const PackLocation* location = in_.locations.find(part.chunk);
    if (location == nullptr)
      throw Failure("chunk " + to_text(part.chunk) + " of checkpoint " + std::to_string(in_.layout.head().checkpoint) + " is not uploaded");
    packed.add(part.chunk, *location, location->pack->name, location->pack->bytes);
    if (packs.empty() || packs.back() != location->pack) packs.push_back(location->pack);
  }
  IndexPage encoded = encode_index_page(parts, std::move(packed).finish());
  if (const auto earlier = in_.earlier.find(encoded.id); earlier != in_.earlier.end() && earlier->second->is_reusable()) {
    page.encoded = earlier->second;
    return;
  }
  NewPage& added = new_pages_[encoded.id];
  if (!added.page) {
    new_order_.push_back(encoded.id);
    new_bytes_ += encoded.content.size();
    added = {std::make_shared<EncodedPage>(EncodedPage{encoded.id, std::move(packs)}), std::move(encoded.content)};
  }
  page.encoded = added.page;
  if (new_bytes_ >= kBufferedPageBytes) upload_new_pages();
}

void IndexBuilder::compact_page_packs() {
  std::unordered_map<StoredPack*, std::uint64_t> live_bytes;
  for (const auto& [position, page] : in_.layout.pages()) {
    if (const PackLocation& stored = page->encoded->stored; stored.pack) live_bytes[stored.pack.get()] += stored.bytes;
  }
  std::erase_if(live_bytes, [](const auto& pack) { return !pack.first->is_sparse_with(pack.second); });
  if (live_bytes.empty()) return;
  // NOLINTNEXTLINE(bugprone-nondeterministic-pointer-iteration-order): the order has no effect
  for (const auto& [pack, bytes] : live_bytes) pack->is_reusable = false;
  for (const auto& [position, page] : in_.layout.pages()) {
    if (const PackLocation& stored = page->encoded->stored; stored.pack && !stored.is_reusable()) encode_page(*page);
  }
}

void IndexBuilder::upload_new_pages() {
  const auto append = [&](const ChunkId& id, std::string& pack) {
    pack += new_pages_.at(id).content;
    return chunk_checksum(id, new_pages_.at(id).content);
  };
  upload_chunks(in_.folder, {in_.prefix, std::exchange(new_order_, {})}, append, [&](const PackedChunks& packed) {
    for (const auto& [id, range] : packed) new_pages_.at(id).page->stored = in_.packs.locate(range);
  });
  new_pages_.clear();
  new_bytes_ = 0;
}

}  // namespace weir
