// The object that makes an uploaded checkpoint complete. A large checkpoint names millions of parts, most of them unchanged, so their list
// is divided into pages at boundaries that depend only on the parts. Pages are stored in packs like chunks, under the hash of their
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

std::vector<IndexPage> index_pages(const RemoteCheckpoint& checkpoint);
/// Includes the content of the pages that are not among `stored_pages`.
std::string encode_index(const RemoteCheckpoint& checkpoint, const std::vector<IndexPage>& pages, const PackedChunks& stored_pages);

struct RemoteIndex {
  std::optional<RemoteCheckpoint> checkpoint = {};
  PackedChunks stored_pages = {};
};

/// Downloads the pages.
RemoteIndex decode_index(RemoteFolder& folder, std::string_view content);

/// A number in an object's name. Its fixed width makes the names sort by it.
std::string object_number(std::uint64_t number);
/// Lists "writers/", "index/" or "data/", without the objects whose names do not belong to the layout.
std::vector<std::string> list_numbered_objects(RemoteFolder& folder, const std::string& subfolder);
std::uint64_t epoch_of_object(std::string_view name);

}  // namespace weir
