#include <weir/state/remote_index.hpp>

#include <algorithm>

#include <weir/base/bytes.hpp>
#include <weir/base/hash.hpp>
#include <weir/state/object_fields.hpp>

namespace weir {
namespace {

constexpr std::uint64_t kAveragePageParts = 64;  // 8 KiB to rewrite for a change, and two bytes of each index for a part
constexpr std::size_t kObjectNumberDigits = 10;

bool ends_index_page(const ChunkId& id) {
  return hash_join(hash_join(hash_integer(id.checkpoint), id.task), id.sequence) % kAveragePageParts == 0;
}

ChunkId index_page_id(std::uint64_t hash, std::uint64_t bytes) {
  return {.checkpoint = hash, .sequence = static_cast<std::uint32_t>(bytes)};
}

template <class T>
T from_index(Result<T> decoded) {
  if (!decoded) throw PermanentFailure("the index of an uploaded checkpoint is corrupt: " + decoded.error().message);
  return std::move(decoded).value();
}

Manifest index_head(Manifest manifest) {
  for (OperatorParts& op : manifest.operators) op.parts.clear();
  return manifest;
}

void add_index_page(RemoteCheckpoint& checkpoint, std::uint64_t position, std::string_view content) {
  ObjectFieldReader in{content};
  Manifest page = from_index(decode_manifest(as_span(in.text())));
  if (position >= checkpoint.manifest.operators.size() || page.operators.size() != 1)
    throw PermanentFailure("the index of an uploaded checkpoint is corrupt: a page belongs to no operator");
  std::ranges::move(page.operators.front().parts, std::back_inserter(checkpoint.manifest.operators[position].parts));
  checkpoint.chunks.merge(from_index(decode_packed_chunks(in.text())));
}

}  // namespace

std::vector<IndexPage> index_pages(const RemoteCheckpoint& checkpoint) {
  std::vector<IndexPage> pages;
  Manifest page;
  std::vector<PartReference>& collected = page.operators.emplace_back().parts;
  for (std::size_t position = 0; position < checkpoint.manifest.operators.size(); ++position) {
    const std::vector<PartReference>& parts = checkpoint.manifest.operators[position].parts;
    for (const PartReference& part : parts) {
      collected.push_back(part);
      if (!ends_index_page(part.chunk) && &part != &parts.back()) continue;
      ObjectFieldWriter out;
      out.text(as_text(encode(page)));
      out.text(encode_packed_chunks(checkpoint.chunks_for(page)));
      pages.push_back({position, index_page_id(hash_bytes(out.bytes), out.bytes.size()), std::move(out.bytes)});
      collected.clear();
    }
  }
  return pages;
}

std::string encode_index(const RemoteCheckpoint& checkpoint, const std::vector<IndexPage>& pages, const PackedChunks& stored_pages) {
  ObjectFieldWriter out;
  out.text(as_text(encode(index_head(checkpoint.manifest))));
  out.number(checkpoint.attachments.size());
  for (const auto& [key, value] : checkpoint.attachments) {
    out.text(key);
    out.text(value);
  }
  out.text(encode_packed_chunks(stored_pages));
  for (const IndexPage& page : pages) {
    out.number(page.operator_position);
    out.number(page.id.checkpoint);
    out.number(page.id.sequence);
    out.text(stored_pages.contains(page.id) ? std::string_view() : page.content);
  }
  return std::move(out.bytes);
}

RemoteIndex decode_index(RemoteFolder& folder, std::string_view content) {
  if (content.empty()) return {};
  ObjectFieldReader in{content};
  RemoteCheckpoint checkpoint{from_index(decode_manifest(as_span(in.text())))};
  for (std::uint64_t left = in.number(); left > 0; --left) {
    const std::string key(in.text());
    checkpoint.attachments[key] = in.text();
  }
  PackedChunks stored_pages = from_index(decode_packed_chunks(in.text()));
  auto downloaded = download_all_chunks(folder, stored_pages);
  while (!in.rest.empty()) {
    const std::uint64_t position = in.number();
    const std::uint64_t hash = in.number();
    const ChunkId id = index_page_id(hash, in.number());
    const std::string_view included = in.text();
    add_index_page(checkpoint, position, included.empty() ? as_text(downloaded[id]) : included);
  }
  return {std::move(checkpoint), std::move(stored_pages)};
}

std::string object_number(std::uint64_t number) {
  const std::string digits = std::to_string(number);
  WEIR_CHECK(digits.size() <= kObjectNumberDigits, "an object's number is too large", number);
  return std::string(kObjectNumberDigits - digits.size(), '0') + digits;
}

std::vector<std::string> list_numbered_objects(RemoteFolder& folder, const std::string& subfolder) {
  std::vector<std::string> names = folder.list(subfolder);
  std::erase_if(names, [&](const std::string& name) {
    return epoch_of_object(name) == 0 || name.find_first_not_of("0123456789abcdef-", subfolder.size()) != std::string::npos;
  });
  return names;
}

std::uint64_t epoch_of_object(std::string_view name) {
  name.remove_prefix(name.find('/') + 1);
  const std::string_view digits = name.substr(0, name.find('-'));
  return digits.size() == kObjectNumberDigits ? parse_whole<std::uint64_t>(digits).value_or(0) : 0;
}

}  // namespace weir
