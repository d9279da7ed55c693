// The upload of a manifest with part lists (part_list.hpp). A root is a part or a list that the manifest names itself. A list is on the
// same nodes as its members, so the root of a chunk tells where to find it. Values.
#pragma once

#include <weir/state/chunk_packs.hpp>

namespace weir {

/// Part lists, each with its root.
using WantedLists = std::map<ChunkId, ChunkId>;
/// Returns the chunks of all these lists, or throws. They have a few MiB at most.
using ReadPartLists = std::function<ChunkContents(const WantedLists&)>;

struct ListedUploadPlan {
  using Sizes = std::map<ChunkId, std::uint64_t>;

  std::string prefix;                   // of the packs' names
  std::map<ChunkId, Sizes> roots = {};  // the chunks to upload, by root
};

}  // namespace weir
