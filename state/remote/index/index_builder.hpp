// Builds one index from a layout. It encodes only the pages that are new, or whose packs are no longer reusable, and uploads them in
// bounded memory. Blocks, and throws as RemoteFolder does.
#pragma once

#include <weir/state/index_layout.hpp>
#include <weir/state/remote_index.hpp>

namespace weir {

using EncodedPages = std::vector<EncodedPagePtr>;
using EncodedPagesById = std::map<ChunkId, EncodedPagePtr>;

/// An index with its pages, which keep its packs referenced.
struct ReferencedIndex {
  std::optional<IndexOutline> outline = {};  // empty: the folder has no checkpoint
  EncodedPages pages = {};
};

class IndexBuilder {
 public:
  struct Inputs {
    RemoteFolder& folder;
    PackTable& packs;
    const ChunkLocations& locations;
    IndexLayout& layout;              // without outdated encodings
    const EncodedPagesById& earlier;  // pages in the folder that the layout does not know
    std::string prefix;               // of new packs
  };

  explicit IndexBuilder(Inputs inputs) : in_(std::move(inputs)) {}

  /// Throws Failure if a chunk is not uploaded.
  ReferencedIndex build(CheckpointAttachments attachments) &&;

 private:
  struct NewPage {
    EncodedPagePtr page;
    std::string content;
  };

  void encode_page(IndexLayout::Page& page);
  void compact_page_packs();
  void upload_new_pages();

  Inputs in_;
  std::map<ChunkId, NewPage> new_pages_;
  std::vector<ChunkId> new_order_;  // as in the index, which then names each pack fewer times
  std::size_t new_bytes_ = 0;
};

}  // namespace weir
