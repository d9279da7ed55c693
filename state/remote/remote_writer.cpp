#include <weir/state/remote_writer.hpp>

#include <algorithm>
#include <deque>
#include <ranges>
#include <set>

#include <weir/base/mapped.hpp>
#include <weir/state/deletion_delay.hpp>
#include <weir/state/index_builder.hpp>
#include <weir/state/part_list.hpp>
#include <weir/state/request_window.hpp>
#include <weir/state/writer_claim.hpp>

namespace weir {
namespace {

constexpr int kCommitsPerListing = 100;  // a listing takes a request for every thousand packs

/// Deletes the objects, and erases them from `existing`.
void remove_objects(RemoteFolder& folder, std::span<const std::string> names, std::set<std::string>& existing) {
  constexpr std::size_t kMostPerThread = 64;  // starting a thread costs about as much as a request
  const std::size_t per_thread = std::clamp<std::size_t>(names.size() / kParallelStoreRequests, 1, kMostPerThread);
  RequestWindow<std::span<const std::string>> requests([&](std::span<const std::string> removed) {
    for (const std::string& name : removed) existing.erase(name);
  });
  for (std::size_t first = 0; first < names.size(); first += per_thread) {
    requests.start([&folder, some = names.subspan(first, std::min(per_thread, names.size() - first))] {
      for (const std::string& name : some) folder.remove(name);
      return some;
    });
  }
  requests.finish();
}

}  // namespace

struct RemoteWriter::State {
  struct Retained {
    std::string name;
    EncodedPages pages;
  };

  State(RemoteFolder& remote, RemoteWriterOptions given) : folder(remote), options(std::move(given)), claim(folder, options) {}

  std::string stamp(std::uint64_t number) const { return object_number(claim.epoch()) + "-" + object_number(number); }
  std::string pack_prefix() const { return "data/" + stamp(round) + "-"; }

  /// Copies the newest index into this epoch, and finds the older ones to retain.
  void adopt() {
    std::vector<std::string> names = list_numbered_objects(folder, "index/");
    if (names.empty() || options.claim == RemoteWriterOptions::Claim::StartOver) return publish({});
    const std::optional<std::string> content = read_sealed_object(folder, names.back());
    if (!content) throw Failure("another writer has deleted " + names.back());
    if (content->empty()) return publish({});
    const IndexOutline outline = decode_index_outline(*content);
    publish({outline, read_pages(outline, &locations)});
    remember_newest_pages();
    names.pop_back();
    retain_older(names, *content);
  }

  void retain_older(const std::vector<std::string>& names, std::string newer) {
    for (const std::string& name : std::views::reverse(names)) {
      if (retained.size() >= options.retained) return;
      try {
        std::string content = read_sealed_object(folder, name).value_or("");
        if (content.empty()) return;
        if (content != newer) retained.push_back({name, read_pages(decode_index_outline(content), nullptr)});
        newer = std::move(content);
      } catch (const PermanentFailure&) {
        continue;  // a corrupt checkpoint is not worth retaining
      }
    }
  }

  /// Downloads only the pages that the newest index does not share.
  EncodedPages read_pages(IndexOutline outline, ChunkLocations* into) {
    const PackedChunks stored = outline.page_locations();
    EncodedPages pages;
    std::erase_if(outline.pages, [&](const IndexPage& page) {
      const auto shared = earlier_pages.find(page.id);
      if (shared == earlier_pages.end() || !stored.contains(page.id) || shared->second->stored.range() != stored.at(page.id)) return false;
      pages.push_back(shared->second);
      return true;
    });
    read_chunk_locations(folder, outline, [&](const ChunkId& id, const PackedChunks& chunks) {
      EncodedPage& page = *pages.emplace_back(std::make_shared<EncodedPage>(EncodedPage{id}));
      if (stored.contains(id)) page.stored = packs.locate(stored.at(id));
      for (const auto& [chunk, range] : chunks) {
        PackLocation location = packs.locate(range);
        if (page.packs.empty() || page.packs.back() != location.pack) page.packs.push_back(location.pack);
        if (into != nullptr) into->add(chunk, std::move(location));
      }
    });
    return pages;
  }

  void remember_newest_pages() {
    for (const EncodedPagePtr& page : retained.front().pages) {
      if (page->stored.pack) earlier_pages.try_emplace(page->id, page);
    }
  }

  /// Each try has its own name, because the write of a failed one may still arrive.
  void publish(ReferencedIndex index) {
    const std::string name = "index/" + stamp(++sequence);
    indexes.insert(name);
    folder.write(name, seal_object(index.outline ? encode_index_outline(*index.outline) : ""));
    if (!claim.confirm()) {
      find_lost_packs({});
      commits_until_listing = 0;
      throw Failure("the checkpoint directory was deleted; all state will be uploaded again");
    }
    if (index.outline && newest && index.outline->head.manifest == newest->head.manifest) retained.pop_front();
    retained.push_front({name, std::move(index.pages)});
    retained.resize(index.outline ? std::min(retained.size(), std::max<std::size_t>(options.retained, 1)) : 1);
    newest = std::move(index.outline);
    expanded.reset();
    ++round;
    first_open_pack = pack_prefix();
    --commits_until_listing;
    has_open_plan = false;
    is_settled = true;
  }

  /// Forgets all lists, since their ids may repeat too.
  void begin_history(const ChunkLocations::Filter& keeps) {
    laid_out.reset();
    layout.emplace(locations);
    locations.reset(keeps);
  }

  /// Call it before anything is uploaded or forgotten.
  void begin_upload() {
    if (!layout) begin_history([](const ChunkId&, const PackLocation&) { return false; });
    is_settled = false;
  }

  void lay_out(const Manifest& manifest, const ReadPartLists& read) {
    laid_out.reset();
    layout->update(manifest, read);
    laid_out = manifest;
  }

  std::size_t list_objects() {
    const auto list = [&](const char* subfolder) {
      const std::vector<std::string> names = list_numbered_objects(folder, subfolder);
      return std::set(names.begin(), names.end());
    };
    claims = list("writers/");
    indexes = list("index/");
    const std::size_t lost = find_lost_packs(list_numbered_objects(folder, "data/"));
    commits_until_listing = kCommitsPerListing;
    return lost;
  }

  /// Returns the number of missing packs that the newest checkpoint needs.
  std::size_t find_lost_packs(const std::vector<std::string>& existing) {
    std::set<PackPtr> lost = packs.on_listed(existing);
    if (lost.empty() || retained.empty()) return 0;
    if (layout) layout->drop_outdated_encodings();
    std::size_t needed = 0;
    for (const EncodedPagePtr& page : retained.front().pages) {
      needed += lost.erase(page->stored.pack);
      for (const PackPtr& pack : page->packs) needed += lost.erase(pack);
    }
    if (needed > 0) is_settled = false;
    return needed;
  }

  /// Names from `end` on belong to an upload in progress or to a later writer.
  std::vector<std::string> unneeded(const std::set<std::string>& existing, const std::string& end) const {
    std::vector<std::string> names(existing.begin(), existing.lower_bound(end));
    for (const Retained& index : retained) std::erase(names, index.name);
    return names;
  }

  RemoteFolder& folder;
  const RemoteWriterOptions options;
  const WriterClaim claim;
  std::uint64_t sequence = 0;   // of the last index that was tried
  std::uint64_t round = 0;      // of the packs that are being uploaded
  std::string first_open_pack;  // the prefix right after the last commit
  int commits_until_listing = 0;
  bool has_open_plan = false;
  bool is_settled = false;  // no upload has begun since the last commit, and none of that commit's packs is lost

  // The objects in the folder, as far as they are known.
  std::set<std::string> claims;
  std::set<std::string> indexes;
  DeletionDelay replaced;
  PackTable packs;  // outlives the members below

  std::deque<Retained> retained;  // newest first
  std::optional<IndexOutline> newest;
  std::optional<RemoteCheckpoint> expanded;  // the newest, on demand

  // The next index. It names only packs of the newest one, and packs from first_open_pack on.
  ChunkLocations locations;
  std::optional<IndexLayout> layout;  // empty until it is decided which chunks are reused
  std::optional<Manifest> laid_out;
  EncodedPagesById earlier_pages;  // the stored pages of the newest index, unless the layout has them
};

RemoteWriter::RemoteWriter(RemoteFolder& folder, RemoteWriterOptions options)
    : state_(std::make_unique<State>(folder, std::move(options))) {
  state_->adopt();
}

RemoteWriter::~RemoteWriter() = default;

std::int64_t RemoteWriter::claimed_ms() const { return state_->claim.time_ms(); }

const std::optional<RemoteCheckpoint>& RemoteWriter::newest() const {
  if (state_->newest && !state_->expanded) state_->expanded = expand_index(state_->folder, *state_->newest).checkpoint;
  return state_->expanded;
}

std::optional<RemoteCheckpoint> RemoteWriter::newest_head() const {
  return state_->newest ? std::optional(state_->newest->head) : std::nullopt;
}

std::optional<PackRange> RemoteWriter::locate(const ChunkId& id) const {
  const PackLocation* location = state_->layout ? state_->locations.find(id) : nullptr;
  return location != nullptr ? std::optional(location->range()) : std::nullopt;
}

void RemoteWriter::reuse(const std::function<bool(const ChunkId&, std::uint64_t)>& is_same) {
  ++state_->round;
  state_->commits_until_listing = 0;
  state_->remember_newest_pages();
  state_->begin_history([&](const ChunkId& id, const PackLocation& location) {
    const bool keeps = location.pack->name < state_->first_open_pack && is_same(id, location.checksum);
    if (!keeps) state_->is_settled = false;
    return keeps;
  });
}

UploadPlan RemoteWriter::plan(const Manifest& manifest) {
  const ListedUploadPlan listed = plan(manifest, nullptr);
  return {listed.prefix, map_keys(listed.roots)};
}

ListedUploadPlan RemoteWriter::plan(const Manifest& manifest, const ReadPartLists& read) {
  State& state = *state_;
  if (std::exchange(state.has_open_plan, true)) state.commits_until_listing = 0;  // the failed upload may have left packs
  state.begin_upload();
  state.lay_out(manifest, read);
  state.locations.forget_unreferenced();
  state.locations.retire_sparse_packs();
  state.layout->drop_outdated_encodings();
  ListedUploadPlan plan{state.pack_prefix()};
  for (const auto& [position, page] : state.layout->pages()) {
    if (!page->encoded) state.layout->add_missing(*page, plan);
  }
  return plan;
}

void RemoteWriter::add(const PackedChunks& uploaded) {
  const std::string prefix = state_->pack_prefix();
  for (const auto& [id, range] : uploaded) {
    PackLocation location = state_->packs.locate(range);  // an ignored pack thus becomes known as garbage
    if (range.pack.starts_with(prefix)) state_->locations.add(id, std::move(location));
  }
}

void RemoteWriter::commit(const Manifest& manifest, CheckpointAttachments attachments) {
  State& state = *state_;
  state.begin_upload();
  if (state.laid_out != manifest) {
    WEIR_CHECK(!has_part_lists(manifest), "a manifest with part lists is committed without a plan", manifest.checkpoint);
    state.lay_out(manifest, nullptr);
  }
  state.locations.forget_unreferenced();
  IndexBuilder builder({state.folder, state.packs, state.locations, *state.layout, state.earlier_pages, state.pack_prefix()});
  state.publish(std::move(builder).build(std::move(attachments)));
  state.earlier_pages.clear();
}

bool RemoteWriter::can_recommit(std::uint64_t checkpoint) const {
  return state_->is_settled && state_->newest && state_->newest->head.manifest.checkpoint == checkpoint;
}

void RemoteWriter::recommit(CheckpointAttachments attachments) {
  WEIR_CHECK(state_->is_settled && state_->newest, "the newest checkpoint cannot be committed again");
  ReferencedIndex index{state_->newest, state_->retained.front().pages};
  index.outline->head.attachments = std::move(attachments);
  state_->publish(std::move(index));
}

void RemoteWriter::clear() {
  state_->layout.reset();
  state_->begin_upload();
  state_->earlier_pages.clear();
  state_->publish({});
  state_->commits_until_listing = 0;
}

std::size_t RemoteWriter::collect_garbage(std::chrono::milliseconds delay) {
  State& state = *state_;
  const std::size_t lost = state.commits_until_listing <= 0 ? state.list_objects() : 0;
  std::vector<std::string> garbage = state.unneeded(state.packs.unreferenced(), state.first_open_pack);
  std::ranges::move(state.unneeded(state.indexes, state.retained.front().name), std::back_inserter(garbage));
  garbage = state.replaced.expired(std::move(garbage), delay);
  const auto first_index = std::ranges::find_if(garbage, [](const std::string& name) { return name.starts_with("index/"); });
  remove_objects(state.folder, {first_index, garbage.end()}, state.indexes);  // first, so that no index outlives its packs
  remove_objects(state.folder, {garbage.begin(), first_index}, state.packs.unreferenced());
  remove_objects(state.folder, state.unneeded(state.claims, state.claim.name()), state.claims);
  return lost;
}

}  // namespace weir
