#include <weir/state/remote_writer.hpp>

#include <algorithm>
#include <deque>
#include <ranges>
#include <set>
#include <unordered_map>

#include <weir/state/remote_index.hpp>
#include <weir/state/request_window.hpp>
#include <weir/state/writer_claim.hpp>

namespace weir {
namespace {

constexpr std::size_t kIncludedPageBytes = 32 << 10;  // of new pages; fewer are not worth a request of their own
constexpr int kCommitsPerListing = 100;               // a listing takes a request for every thousand packs

/// The locations of the wanted chunks, except in packs that they fill less than half. So packs take at most twice the space of their live
/// chunks, and compaction uploads fewer bytes than it frees.
PackedChunks worth_keeping(PackedChunks uploaded, const std::vector<ChunkId>& sorted_wanted) {
  std::unordered_map<std::string, std::uint64_t> live_bytes;
  auto wanted = sorted_wanted.begin();
  for (auto chunk = uploaded.begin(); chunk != uploaded.end();) {
    while (wanted != sorted_wanted.end() && *wanted < chunk->first) ++wanted;
    const bool is_wanted = wanted != sorted_wanted.end() && *wanted == chunk->first;
    if (is_wanted) live_bytes[chunk->second.pack] += chunk->second.bytes;
    chunk = is_wanted ? std::next(chunk) : uploaded.erase(chunk);
  }
  std::erase_if(uploaded, [&](const auto& chunk) { return 2 * live_bytes.at(chunk.second.pack) < chunk.second.pack_bytes; });
  return uploaded;
}

std::set<std::string> objects_of_index(const std::string& name, const RemoteIndex& index) {
  std::set<std::string> objects{name};
  if (!index.checkpoint) return objects;
  for (const PackedChunks* chunks : {&index.checkpoint->chunks, &index.stored_pages}) {
    std::string_view previous;  // consecutive chunks usually share a pack
    for (const auto& [id, range] : *chunks) {
      if (std::exchange(previous, range.pack) != range.pack) objects.insert(range.pack);
    }
  }
  return objects;
}

}  // namespace

struct RemoteWriter::State {
  State(RemoteFolder& remote, RemoteWriterOptions given) : folder(remote), options(std::move(given)), claim(folder, options) {}

  std::string stamp(std::uint64_t number) const { return object_number(claim.epoch()) + "-" + object_number(number); }
  std::string pack_prefix() const { return "data/" + stamp(round) + "-"; }

  /// Copies the newest index into this epoch, and finds the older ones to retain.
  void adopt() {
    std::vector<std::string> names = list_numbered_objects(folder, "index/");
    if (names.empty() || options.claim == RemoteWriterOptions::Claim::StartOver) return publish("", {});
    const std::optional<std::string> content = read_sealed_object(folder, names.back());
    if (!content) throw Failure("another writer has deleted " + names.back());
    publish(*content, decode_index(folder, *content));
    names.pop_back();
    if (newest.checkpoint) retain_older(names, *content);
  }

  void retain_older(const std::vector<std::string>& names, std::string newer) {
    for (const std::string& name : std::views::reverse(names)) {
      if (retained.size() >= options.retained) return;
      try {
        std::string content = read_sealed_object(folder, name).value_or("");
        if (content.empty()) return;
        if (content != newer) retained.push_back(objects_of_index(name, decode_index(folder, content)));
        newer = std::move(content);
      } catch (const PermanentFailure&) {
        continue;  // a corrupt checkpoint is not worth retaining
      }
    }
  }

  /// Each try has its own name, because the write of a failed one may still arrive.
  void publish(std::string_view content, RemoteIndex index) {
    const std::string name = "index/" + stamp(++sequence);
    existing.insert(name);
    folder.write(name, seal_object(content));
    if (!claim.confirm()) {
      forget_packs_if([](const std::string&) { return true; });
      throw Failure("the checkpoint directory was deleted; all state will be uploaded again");
    }
    const bool is_same = index.checkpoint && newest.checkpoint && index.checkpoint->manifest == newest.checkpoint->manifest;
    if (is_same) retained.pop_front();
    retained.push_front(objects_of_index(name, index));
    retained.resize(index.checkpoint ? std::min(retained.size(), std::max<std::size_t>(options.retained, 1)) : 1);
    existing.insert(retained.front().begin(), retained.front().end());
    newest = std::move(index);
    newest_name = name;
    ++round;
    first_open_pack = pack_prefix();
    --commits_until_listing;
    has_open_plan = false;
  }

  /// Returns the locations of the pages that the index need not include.
  PackedChunks store_pages(const std::vector<IndexPage>& pages) const {
    std::map<ChunkId, std::string_view> contents;
    for (const IndexPage& page : pages) contents.emplace(page.id, page.content);
    UploadPlan plan{pack_prefix(), {}};
    std::ranges::copy(std::views::keys(contents), std::back_inserter(plan.chunks));
    PackedChunks stored = worth_keeping(newest.stored_pages, plan.chunks);
    std::erase_if(plan.chunks, [&](const ChunkId& id) { return stored.contains(id); });
    std::size_t new_bytes = 0;
    for (const ChunkId& id : plan.chunks) new_bytes += contents.at(id).size();
    if (new_bytes <= kIncludedPageBytes) return stored;
    const auto append = [&](const ChunkId& id, std::string& pack) {
      pack += contents.at(id);
      return chunk_checksum(id, contents.at(id));
    };
    upload_chunks(folder, plan, append, [&](const PackedChunks& packed) { stored.insert(packed.begin(), packed.end()); });
    return stored;
  }

  /// Returns their number.
  std::size_t forget_packs_if(const std::function<bool(const std::string&)>& is_lost) {
    std::set<std::string> lost;
    for (PackedChunks* chunks : {&reusable, &newest.stored_pages}) {
      for (const auto& [id, range] : *chunks) {
        if (is_lost(range.pack)) lost.insert(range.pack);
      }
      std::erase_if(*chunks, [&](const auto& chunk) { return lost.contains(chunk.second.pack); });
    }
    return lost.size();
  }

  std::size_t list_objects() {
    std::set<std::string> listed;
    for (const char* subfolder : {"writers/", "index/", "data/"})
      std::ranges::move(list_numbered_objects(folder, subfolder), std::inserter(listed, listed.end()));
    existing = std::move(listed);
    commits_until_listing = kCommitsPerListing;
    return forget_packs_if([&](const std::string& pack) { return !existing.contains(pack); });
  }

  /// Names from `end` on belong to an upload in progress or to a later writer.
  void remove_unneeded(const std::string& subfolder, const std::string& end) {
    const std::vector<std::string> candidates(existing.lower_bound(subfolder), existing.lower_bound(end));
    RequestWindow<std::string> requests([&](const std::string& removed) { existing.erase(removed); });
    for (const std::string& name : candidates) {
      if (std::ranges::any_of(retained, [&](const auto& objects) { return objects.contains(name); })) continue;
      requests.start([this, name] {
        folder.remove(name);
        return name;
      });
    }
    requests.finish();
  }

  RemoteFolder& folder;
  const RemoteWriterOptions options;
  const WriterClaim claim;
  std::uint64_t sequence = 0;  // of the last index that was tried
  std::uint64_t round = 0;     // of the packs that are being uploaded
  RemoteIndex newest;
  std::string newest_name;
  std::string first_open_pack;                 // the prefix right after the last commit
  PackedChunks reusable;                       // of the newest checkpoint, and uploaded since
  std::deque<std::set<std::string>> retained;  // the objects of each checkpoint, newest first
  std::set<std::string> existing;              // as far as is known
  int commits_until_listing = 0;
  bool has_open_plan = false;
};

RemoteWriter::RemoteWriter(RemoteFolder& folder, RemoteWriterOptions options)
    : state_(std::make_unique<State>(folder, std::move(options))) {
  state_->adopt();
}

RemoteWriter::~RemoteWriter() = default;

const std::optional<RemoteCheckpoint>& RemoteWriter::newest() const { return state_->newest.checkpoint; }

void RemoteWriter::reuse(const std::function<bool(const ChunkId&, std::uint64_t)>& is_same) {
  ++state_->round;
  state_->commits_until_listing = 0;
  state_->reusable = newest() ? newest()->chunks : PackedChunks();
  std::erase_if(state_->reusable, [&](const auto& chunk) { return !is_same(chunk.first, chunk.second.checksum); });
}

UploadPlan RemoteWriter::plan(const Manifest& manifest) {
  if (std::exchange(state_->has_open_plan, true)) state_->commits_until_listing = 0;  // the failed upload may have left packs
  const std::vector<ChunkId> wanted = chunks_of({&manifest, 1});
  state_->reusable = worth_keeping(std::exchange(state_->reusable, {}), wanted);
  UploadPlan plan{state_->pack_prefix(), {}};
  std::ranges::set_difference(wanted, std::views::keys(state_->reusable), std::back_inserter(plan.chunks));
  return plan;
}

void RemoteWriter::add(const PackedChunks& uploaded) {
  const std::string prefix = state_->pack_prefix();
  for (const auto& chunk : uploaded) {
    state_->existing.insert(chunk.second.pack);
    if (chunk.second.pack.starts_with(prefix)) state_->reusable.insert(chunk);
  }
}

void RemoteWriter::commit(const Manifest& manifest, CheckpointAttachments attachments) {
  RemoteCheckpoint checkpoint{manifest, state_->reusable, std::move(attachments)};
  const bool is_as_planned = std::ranges::equal(std::views::keys(checkpoint.chunks), chunks_of({&manifest, 1}));
  if (!is_as_planned) checkpoint.chunks = checkpoint.chunks_for(manifest);
  const std::vector<IndexPage> pages = index_pages(checkpoint);
  PackedChunks stored_pages = state_->store_pages(pages);
  const std::string content = encode_index(checkpoint, pages, stored_pages);
  state_->publish(content, {std::move(checkpoint), std::move(stored_pages)});
  if (!is_as_planned) state_->reusable = newest()->chunks;
}

void RemoteWriter::clear() {
  state_->reusable.clear();
  state_->newest.stored_pages.clear();
  state_->publish("", {});
  state_->commits_until_listing = 0;
}

std::size_t RemoteWriter::collect_garbage() {
  const std::size_t lost = state_->commits_until_listing <= 0 ? state_->list_objects() : 0;
  state_->remove_unneeded("index/", state_->newest_name);  // first, so that no index outlives its packs
  state_->remove_unneeded("data/", state_->first_open_pack);
  state_->remove_unneeded("writers/", state_->claim.name());
  return lost;
}

}  // namespace weir
