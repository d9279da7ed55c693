#include <weir/state/remote_index.hpp>

#include <algorithm>

#include <weir/base/bytes.hpp>
#include <weir/base/hash.hpp>
#include <weir/state/object_fields.hpp>

namespace weir {
namespace {

constexpr std::uint64_t kAveragePageParts = 64;  // 8 KiB to rewrite for a change, and two bytes of each index for a part
constexpr std::size_t kObjectNumberDigits = 10;

ChunkId index_page_id(std::uint64_t hash, std::uint64_t bytes) {
  return {.checkpoint = hash, .sequence = static_cast<std::uint32_t>(bytes)};
}

template <class T>
T from_index(Result<T> decoded) {
  if (!decoded) throw PermanentFailure("the index of an uploaded checkpoint is corrupt: " + decoded.error().message);
  return std::move(decoded).value();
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

bool ends_index_page(const ChunkId& id) {
  return hash_join(hash_join(hash_integer(id.checkpoint), id.task), id.sequence) % kAveragePageParts == 0;
}

IndexPage encode_index_page(const Manifest& parts, std::string_view packed) {
  ObjectFieldWriter out;
  out.text(as_text(encode(parts)));
  out.text(packed);
  return {0, index_page_id(hash_bytes(out.bytes), out.bytes.size()), std::move(out.bytes)};
}

PackedChunks IndexOutline::page_locations() const { return from_index(decode_packed_chunks(stored_pages)); }

std::string encode_index_outline(const IndexOutline& outline) {
  ObjectFieldWriter out;
  out.text(as_text(encode(outline.head.manifest)));
  out.number(outline.head.attachments.size());
  for (const auto& [key, value] : outline.head.attachments) {
    out.text(key);
    out.text(value);
  }
  out.bytes.reserve(out.bytes.size() + 2 * outline.stored_pages.size());
  out.text(outline.stored_pages);
  for (const IndexPage& page : outline.pages) {
    out.number(page.operator_position);
    out.number(page.id.checkpoint);
    out.number(page.id.sequence);
    out.text(page.content);
  }
  return std::move(out.bytes);
}

IndexOutline decode_index_outline(std::string_view content) {
  ObjectFieldReader in{content};
  IndexOutline outline{{from_index(decode_manifest(as_span(in.text())))}};
  for (std::uint64_t left = in.number(); left > 0; --left) {
    const std::string key(in.text());
    outline.head.attachments[key] = in.text();
  }
  outline.stored_pages = in.text();
  while (!in.rest.empty()) {
    const std::uint64_t position = in.number();
    const std::uint64_t hash = in.number();
    const ChunkId id = index_page_id(hash, in.number());
    outline.pages.push_back({position, id, std::string(in.text())});
  }
  return outline;
}

std::optional<IndexOutline> read_newest_outline(RemoteFolder& folder) {
  for (std::string missing;;) {  // a running writer deletes an index only after it has written a newer one
    const std::vector<std::string> names = list_numbered_objects(folder, "index/");
    if (names.empty()) return std::nullopt;
    if (const auto content = read_sealed_object(folder, names.back()))
      return content->empty() ? std::nullopt : std::optional(decode_index_outline(*content));
    if (std::exchange(missing, names.back()) == names.back()) throw Failure("the object " + missing + " is listed but cannot be read");
  }
}

void read_chunk_locations(RemoteFolder& folder, const IndexOutline& outline,
                          const std::function<void(const ChunkId&, const PackedChunks&)>& take) {
  const auto decode = [&](const ChunkId& page, std::string_view content) {
    ObjectFieldReader in{content};
    in.text();  // the parts
    take(page, from_index(decode_packed_chunks(in.text())));
  };
  const PackedChunks stored = outline.page_locations();
  PackedChunks wanted;
  for (const IndexPage& page : outline.pages) {
    if (const auto found = stored.find(page.id); found != stored.end()) wanted.insert(*found);
    else decode(page.id, page.content);
  }
  download_chunks(folder, wanted, [&](const std::vector<Chunk>& pages) {
    for (const Chunk& page : pages) decode(page.id, as_text(page.bytes));
  });
}

RemoteIndex decode_index(RemoteFolder& folder, std::string_view content) {
  return content.empty() ? RemoteIndex() : expand_index(folder, decode_index_outline(content));
}

RemoteIndex expand_index(RemoteFolder& folder, const IndexOutline& outline) {
  RemoteIndex index{outline.head, outline.page_locations()};
  auto downloaded = download_all_chunks(folder, index.stored_pages);
  for (const IndexPage& page : outline.pages)
    add_index_page(*index.checkpoint, page.operator_position, page.content.empty() ? as_text(downloaded[page.id]) : page.content);
  return index;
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
