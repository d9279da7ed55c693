// The object that makes an uploaded checkpoint complete. A large checkpoint names millions of parts, most of them unchanged, so their list
// is divided into pages (index_layout.hpp; readers accept any division). Pages are stored in packs like chunks, under the hash of their
// content, and later indexes share them. A few new pages are stored in the index itself, which saves a request.
//
//   index := sealed(nothing)                                   the folder has no checkpoint
//          | sealed(head:text count {key:text value:text} stored:text {operator hash bytes page:text})
//   head  := Manifest without parts        stored := packed chunks, which locate the pages that are empty here
//   page  := Manifest:text packed:text     some parts of one operator, and their locations
//
// Fields: object_fields.hpp. The functions that read throw PermanentFailure if the index is corrupt.
#pragma once

#include <weir/state/remote_checkpoint.hpp>

namespace weir {

struct IndexPage {
  std::uint64_t operator_position = 0;
  ChunkId id;  // derived from the content
  std::string content;
};

/// Whether a page of parts that are in no list ends with this chunk. A change thus affects only its own page.
bool ends_index_page(const ChunkId& id);
/// `packed` locates the parts. Leaves the operator's position to the caller.
IndexPage encode_index_page(const Manifest& parts, std::string_view packed);

/// An index without the pages that are stored in packs.
struct IndexOutline {
  RemoteCheckpoint head;              // without parts and chunks
  std::string stored_pages = {};      // packed chunks
  std::vector<IndexPage> pages = {};  // without content if stored

  PackedChunks page_locations() const;
};

std::string encode_index_outline(const IndexOutline& outline);
/// The content must not be empty.
IndexOutline decode_index_outline(std::string_view content);
/// Empty if no checkpoint is complete.
std::optional<IndexOutline> read_newest_outline(RemoteFolder& folder);
/// Passes the locations of each page's chunks to `take`, in any order. Downloads the pages a few MiB at a time.
void read_chunk_locations(RemoteFolder& folder, const IndexOutline& outline,
                          const std::function<void(const ChunkId& page, const PackedChunks& chunks)>& take);

/// A whole index in memory, which takes gigabytes for a terabyte of state.
struct RemoteIndex {
  std::optional<RemoteCheckpoint> checkpoint = {};
  PackedChunks stored_pages = {};
};

// These download the pages.
RemoteIndex expand_index(RemoteFolder& folder, const IndexOutline& outline);
RemoteIndex decode_index(RemoteFolder& folder, std::string_view content);

/// A number in an object's name. Its fixed width makes the names sort by it.
std::string object_number(std::uint64_t number);
/// Lists "writers/", "index/" or "data/", without the objects whose names do not belong to the layout.
std::vector<std::string> list_numbered_objects(RemoteFolder& folder, const std::string& subfolder);
std::uint64_t epoch_of_object(std::string_view name);

}  // namespace weir
