// Divides the parts of successive manifests into the pages of an index (remote_index.hpp), without expanding their part lists again.
//
// A segment is a sequence of parts that are direct members of one list, or a piece of the manifest's own parts. Lists are immutable, so
// each is read once, and only new and dropped segments change the references in ChunkLocations. A page is a segment with the key groups
// that the manifest gives it, and keeps its encoding while the manifests have it. One thread at a time.
#pragma once

#include <forward_list>
#include <variant>

#include <weir/state/chunk_locations.hpp>
#include <weir/state/compact_parts.hpp>
#include <weir/state/listed_upload.hpp>

namespace weir {

struct EncodedPage {
  ChunkId id;
  std::vector<PackPtr> packs = {};  // of its chunks
  PackLocation stored = {};         // without a pack if the index includes the page

  /// Whether the page is stored, and a new index may name it as it is.
  bool is_reusable() const;
};

/// Owned by the layout, and by each retained index that has the page.
using EncodedPagePtr = std::shared_ptr<EncodedPage>;

class IndexLayout {
 public:
  /// The key groups and is_inherited of a list's reference, which apply to all its members.
  using Scope = std::optional<std::pair<KeyGroupRange, bool>>;

  struct Page {
    std::string_view parts;
    Scope scope;
    ChunkId root = {};  // with a scope: the list in the manifest
    std::uint64_t version = 0;
    EncodedPagePtr encoded = {};  // the caller's cache
  };
  struct PlacedPage {
    std::uint64_t operator_position = 0;
    Page* page = nullptr;
  };

  explicit IndexLayout(ChunkLocations& locations) : locations_(locations) {}
  IndexLayout(const IndexLayout&) = delete;
  IndexLayout& operator=(const IndexLayout&) = delete;

  /// Without `read`, lists count as ordinary parts. If reading fails, the pages stay as they were.
  void update(const Manifest& manifest, const ReadPartLists& read);

  /// The manifest without parts. With lists, it has an additional operator without a name, whose parts are the lists themselves.
  const Manifest& head() const { return head_; }
  const std::vector<PlacedPage>& pages() const { return pages_; }
  /// Call it whenever packs of chunks have stopped being reusable.
  void drop_outdated_encodings();
  /// The page's parts, as the only operator of a manifest. Valid until the next call, which reuses the memory.
  const Manifest& parts_of(const Page& page);
  /// Adds the page's chunks that are in no reusable pack.
  void add_missing(const Page& page, ListedUploadPlan& plan) const;

 private:
  using Segments = std::unordered_map<std::string, std::forward_list<Page>>;  // by their compact parts
  using Segment = Segments::value_type;
  struct List;
  using NamedList = std::pair<const ChunkId, List>;
  struct List {
    std::uint64_t parts = 0;  // as its reference says
    std::uint64_t bytes = 0;  // of its chunk; 0 until it is read
    std::vector<std::variant<Segment*, NamedList*>> members = {};
    ChunkId root = {};
    std::uint64_t version = 0;  // of the last layout that had it; if not 0, all lists below it are read
  };

  NamedList& list_of(const PartReference& reference);
  Segment& segment_of(const std::string& parts);
  void read_lists(const Manifest& manifest, const ReadPartLists& read);
  void add_members(NamedList& list, std::span<const std::byte> bytes);
  void place_list(List& list, const PartReference& root);
  void place_part(const PartReference& part);
  void end_segment();
  Page& place(Segment& segment, const Scope& scope);
  void place_list_chunks();
  void drop_unplaced_segments();

  ChunkLocations& locations_;
  CompactParts codec_;
  Segments segments_;
  std::map<ChunkId, List> lists_;
  std::uint64_t version_ = 0;
  Manifest head_;
  std::vector<PlacedPage> pages_;
  std::string open_segment_;
  Manifest page_parts_;
};

}  // namespace weir
