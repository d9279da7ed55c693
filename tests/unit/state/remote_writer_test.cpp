#include <weir/state/remote_writer.hpp>

#include <algorithm>
#include <mutex>
#include <random>
#include <set>
#include <thread>

#include <doctest/doctest.h>

#include <weir/base/bytes.hpp>
#include <weir/base/mapped.hpp>
#include <weir/state/newest_index.hpp>
#include <weir/state/part_list.hpp>
#include <weir/state/remote_index.hpp>

#include <support/checkpoint_samples.hpp>
#include <support/seeds.hpp>

using namespace weir;
using namespace weir::testing;

namespace {

using Claim = RemoteWriterOptions::Claim;

/// Every request passes through `deliver`, which may drop it, delay it or lose its response.
struct MemoryFolder final : RemoteFolder {
  void write(const std::string& name, std::string_view bytes) override {
    if (name.starts_with("index/")) last_index = name;
    request([this, name, content = std::string(bytes)] { written_bytes += (objects[name] = content).size(); });
  }
  bool create(const std::string& name, std::string_view bytes) override {
    const auto created = std::make_shared<bool>();  // owned with a delayed request
    request([this, name, created, content = std::string(bytes)] { *created = objects.emplace(name, content).second; });
    return *created;
  }
  std::optional<std::string> read(const std::string& name, RemoteRange range) override {
    request([] {});
    if (!objects.contains(name)) return std::nullopt;
    const std::string& bytes = objects.at(name);
    return range.bytes == 0 ? bytes : bytes.substr(std::min(range.offset, bytes.size()), range.bytes);
  }
  std::vector<std::string> list(const std::string& folder) override {
    request([] {});
    std::vector<std::string> names;
    for (const auto& [name, bytes] : objects) {
      if (name.starts_with(folder)) names.push_back(name);
    }
    return names;
  }
  void remove(const std::string& name) override {
    request([this, name] { objects.erase(name); });
  }
  void interrupt() override {}

  void request(const std::function<void()>& effect) {
    deliver([this, effect] {
      const std::lock_guard lock(mutex);
      effect();
    });
  }
  std::size_t data_bytes() {
    std::size_t bytes = 0;
    for (const std::string& name : list("data/")) bytes += objects.at(name).size();
    return bytes;
  }

  std::function<void(const std::function<void()>&)> deliver = [](const auto& effect) { effect(); };
  std::mutex mutex;
  std::map<std::string, std::string> objects;
  std::string last_index;
  std::size_t written_bytes = 0;
};

RemoteIndex index_named(RemoteFolder& folder, const std::string& name) {
  return decode_index(folder, read_sealed_object(folder, name).value());
}

/// The folder has one claim, and exactly the packs that its indexes name.
void check_no_garbage(MemoryFolder& folder, std::size_t retained) {
  std::set<std::string> needed;
  for (const std::string& name : folder.list("index/")) {
    const RemoteIndex index = index_named(folder, name);
    for (const PackedChunks& chunks : {index.stored_pages, index.checkpoint.value_or(RemoteCheckpoint{}).chunks}) {
      for (const auto& [id, range] : chunks) needed.insert(range.pack);
    }
  }
  REQUIRE(std::ranges::equal(folder.list("data/"), needed));
  REQUIRE(folder.list("index/").size() <= retained);
  REQUIRE(folder.list("writers/").size() == 1);
}

struct LocalState {
  /// Takes a checkpoint that drops the oldest parts or lists, and adds new parts.
  void advance(std::size_t dropped, std::size_t added, std::mt19937_64& random) {
    ++checkpoint;
    lists_written = 0;
    roots.erase(roots.begin(), roots.begin() + static_cast<std::ptrdiff_t>(std::min(dropped, roots.size())));
    for (std::uint32_t i = 0; i < added; ++i) add({checkpoint, 2, 0, i}, sample_bytes({random()}, 100));
  }
  void add(const ChunkId& id, std::vector<std::byte> bytes) {
    roots.push_back(part_of(id, bytes.size()));
    roots.back().table += std::to_string(id.sequence / 5 % 2);
    chunks[id] = std::move(bytes);
  }
  /// Replaces some neighbouring roots by a list.
  void wrap(std::ptrdiff_t first, std::ptrdiff_t count) {
    const std::span members(roots.begin() + first, roots.begin() + std::min(first + count, std::ssize(roots)));
    PartReference list = part_of({checkpoint, 2, 0, kPartListBit | lists_written++}, 0);
    list.rows = static_cast<std::uint32_t>(count_parts(members));
    chunks[list.chunk] = encode_part_list(members);
    roots.insert(roots.erase(roots.begin() + first, roots.begin() + first + std::ssize(members)), list);
  }
  /// Takes an incremental or a full checkpoint, in which lists are written, dissolved, dropped and inherited.
  void advance_randomly(std::mt19937_64& random) {
    const std::size_t dropped = random() % 20 == 0 ? roots.size() : random() % (roots.size() / 4 + 1);
    advance(dropped, random() % 15 == 0 ? 400 : random() % 8, random);
    for (std::size_t left = random() % (4 + roots.size() / 8); left > 0 && !roots.empty(); --left) {
      const auto at = roots.begin() + static_cast<std::ptrdiff_t>(random() % roots.size());
      const std::uint64_t choice = random() % 8;
      if (choice == 0) {
        roots.erase(at);
      } else if (choice == 1 && count_parts(roots) < 1000) {
        at->is_inherited = true;
        roots.insert(at, PartReference(*at))->groups.first = static_cast<KeyGroup>(random() % 3);
      } else if (choice < 5 && is_part_list(at->chunk)) {
        const std::vector<PartReference> members = decode_part_list(at->chunk, chunks.at(at->chunk)).value();
        roots.insert(roots.erase(at), members.begin(), members.end());
      } else {
        wrap(at - roots.begin(), static_cast<std::ptrdiff_t>(1 + random() % 12));
      }
    }
    const Manifest all = expanded();
    std::erase_if(chunks, [live = chunks_of({&all, 1})](const auto& chunk) { return !std::ranges::binary_search(live, chunk.first); });
  }

  Manifest manifest() const {
    Manifest manifest = sample_manifest(checkpoint, roots);
    manifest.operators.insert(manifest.operators.begin(), {.name = "stateless", .parts = {}});
    return manifest;
  }
  /// What a reader of the index must find.
  Manifest expanded() const {
    std::set<ChunkId> lists;
    Manifest flat = expand_part_lists(manifest(), [&](const ChunkId& list) { return chunks.at(*lists.insert(list).first); }).value();
    if (!lists.empty()) flat.operators.emplace_back();
    for (const ChunkId& list : lists) {
      PartReference& part = flat.operators.back().parts.emplace_back();
      part.chunk = list;
      part.bytes = chunks.at(list).size();
    }
    return flat;
  }
  std::set<ChunkId> below(const ChunkId& root) const {
    const auto reference = std::ranges::find(roots, root, &PartReference::chunk);
    REQUIRE(reference != roots.end());
    std::set<ChunkId> found;
    const auto read = [&](const ChunkId& list) { return chunks.at(list); };
    walk_parts({reference, 1}, read, [&](const PartReference& part) { return found.insert(part.chunk).second; }).or_throw();
    return found;
  }

  void upload(MemoryFolder& folder, RemoteWriter& writer, const CheckpointAttachments& attachments = {}) {
    const ListedUploadPlan listed = writer.plan(manifest(), [&](const WantedLists& lists) {
      folder.request([] {});
      lists_read += lists.size();
      ChunkContents contents;
      for (const auto& [list, root] : lists) contents[list] = chunks.at(list);
      return contents;
    });
    std::set<ChunkId> planned;
    for (const auto& [root, sizes] : listed.roots) {
      REQUIRE(std::ranges::includes(below(root), map_keys(sizes)));
      for (const auto& [id, bytes] : sizes) REQUIRE(chunks.at(*planned.insert(id).first).size() == bytes);
    }
    send(folder, writer, {listed.prefix, {planned.begin(), planned.end()}});
    writer.commit(manifest(), attachments);
  }
  /// As a standalone job does, and as the leader of release 0.20 did.
  void upload_expanded(MemoryFolder& folder, RemoteWriter& writer, const CheckpointAttachments& attachments = {}) const {
    send(folder, writer, writer.plan(expanded()));
    writer.commit(expanded(), attachments);
  }
  void send(RemoteFolder& folder, RemoteWriter& writer, const UploadPlan& plan) const {
    const auto append = [&](const ChunkId& id, std::string& pack) {
      pack += as_text(chunks.at(id));
      return chunk_checksum(id, as_text(chunks.at(id)));
    };
    upload_chunks(folder, plan, append, [&](const PackedChunks& packed) { writer.add(packed); });
  }
  bool equals(RemoteFolder& folder, const RemoteCheckpoint& found) const {
    const ChunkContents downloaded = download_all_chunks(folder, found.chunks);
    return found.manifest == expanded() && map_keys(downloaded) == chunks_of({&found.manifest, 1}) &&
           std::ranges::all_of(downloaded, [&](const auto& chunk) { return chunks.at(chunk.first) == chunk.second; });
  }

  std::uint64_t checkpoint = 0;
  std::vector<PartReference> roots;
  ChunkContents chunks;
  std::uint32_t lists_written = 0;
  std::size_t lists_read = 0;
};

/// Three processes use one folder. Any request may fail before or after its effect, or take effect much later, and another process may
/// run between two requests. Parallel requests share one fate, so that their order does not affect the run.
class Simulation {
 public:
  explicit Simulation(std::uint64_t seed) : random_(seed) {
    folder_.deliver = [this](const std::function<void()>& effect) { deliver(effect); };
  }

  void step() {
    Process& process = processes_.at(chance(4) ? random_() % processes_.size() : latest_);
    if (std::exchange(process.is_running, true)) return;
    try {
      if (!process.writer || chance(15)) restart(process);
      else upload(process);
    } catch (const WriterFenced&) {
      process.writer.reset();
      ++fenced;
    } catch (const Failure& failure) {
      REQUIRE(std::string_view(failure.what()).find("is not uploaded") == std::string_view::npos);
      ++failures;
      if (process.writer && chance(2)) collect_after_failure(*process.writer);
    }
    process.is_running = false;
    if (chance(4)) deliver_delayed();
    check_indexes();
  }

  /// When the failures end, the current writer deletes all that it and the others have left.
  void finish() {
    deliver_delayed();
    folder_.deliver = [](const auto& effect) { effect(); };
    Process& process = processes_.at(latest_);
    try {
      if (process.writer) process.state.upload(folder_, *process.writer, next_version(process));
    } catch (const WriterFenced&) {
      process.writer.reset();
    }
    if (!process.writer) restart(process);
    for (int i = 0; i < 100 && process.version != 0; ++i) process.writer->recommit({{"version", std::to_string(process.version)}});
    process.writer->collect_garbage();
    check_indexes();
    check_no_garbage(folder_, 3);

    RemoteWriter writer(folder_, {.holder = "last", .claim = Claim::StartOver});
    writer.collect_garbage();
    CHECK(folder_.objects.size() == 2);
  }

  int fenced = 0;
  int failures = 0;
  int commits = 0;

 private:
  enum class Fate : std::uint8_t { Delivered, Dropped, Unanswered, Delayed };
  struct Process {
    std::unique_ptr<RemoteWriter> writer;
    LocalState state;
    std::size_t version = 0;
    bool is_running = false;
    bool expands_lists = false;
  };
  struct Version {
    LocalState state;
    std::size_t parent = 0;
  };

  bool chance(unsigned one_in) { return random_() % one_in == 0; }
  Fate draw_fate() { return chance(12) ? static_cast<Fate>(1 + random_() % 3) : Fate::Delivered; }
  static std::size_t version_of(const std::optional<RemoteCheckpoint>& found) {
    return found ? std::stoul(found->attachments.at("version")) : 0;
  }

  void deliver(const std::function<void()>& effect) {
    Fate fate = parallel_fate_;
    if (std::this_thread::get_id() == thread_) {
      const std::string own_index = folder_.last_index;
      if (chance(4)) step();
      folder_.last_index = own_index;
      fate = draw_fate();
      parallel_fate_ = draw_fate();
    }
    if (fate == Fate::Delivered || fate == Fate::Unanswered) effect();
    if (const std::lock_guard lock(folder_.mutex); fate == Fate::Delayed) delayed_.push_back(effect);
    if (fate != Fate::Delivered) throw Failure("timeout");
  }
  void deliver_delayed() {
    for (const auto& effect : std::exchange(delayed_, {})) effect();
  }

  void collect_after_failure(RemoteWriter& writer) try { writer.collect_garbage(); } catch (const Failure&) {
    ++failures;
  }

  void restart(Process& process) {
    process.writer.reset();
    process.writer = std::make_unique<RemoteWriter>(
        folder_, RemoteWriterOptions{.holder = std::to_string(random_()), .claim = Claim::TakeOver, .retained = 1 + random_() % 3});
    process.version = version_of(process.writer->newest_head());
    process.state = versions_.at(process.version).state;
    process.writer->reuse([](const ChunkId&, std::uint64_t) { return true; });
    process.expands_lists = chance(3);
    latest_ = static_cast<std::size_t>(&process - processes_.data());
    acknowledge(process);
  }

  CheckpointAttachments next_version(Process& process) {
    versions_.push_back({process.state, process.version});
    process.version = versions_.size() - 1;
    return {{"version", std::to_string(process.version)}};
  }
  void acknowledge(const Process& process) {
    durable_.push_back(process.version);
    if (process.version != 0) acknowledged_[folder_.last_index] = process.version;
  }

  void upload(Process& process) {
    parallel_fate_ = draw_fate();
    const bool goes_back = chance(10);
    if (goes_back) {  // so that chunk ids get other contents
      process.state = versions_.at(versions_.at(process.version).parent).state;
      const ChunkContents& own = process.state.chunks;
      process.writer->reuse(
          [&](const ChunkId& id, std::uint64_t sum) { return own.contains(id) && chunk_checksum(id, as_text(own.at(id))) == sum; });
    }
    const bool is_repeated = !goes_back && chance(6);
    if (!is_repeated) process.state.advance_randomly(random_);
    const CheckpointAttachments attachments = next_version(process);
    const bool recommits = is_repeated && process.writer->can_recommit(process.state.checkpoint);
    if (recommits) process.writer->recommit(attachments);
    else if (process.expands_lists) process.state.upload_expanded(folder_, *process.writer, attachments);
    else process.state.upload(folder_, *process.writer, attachments);
    acknowledge(process);
    ++commits;
    if (chance(3)) step();
    process.writer->collect_garbage();
  }

  /// The newest checkpoint is intact, and continues every checkpoint that was acknowledged or restored. Those are intact too,
  /// for as long as their indexes exist.
  void check_indexes() {
    MemoryFolder copy;
    copy.objects = folder_.objects;
    std::optional<RemoteCheckpoint> found;
    REQUIRE_NOTHROW(found = read_newest_checkpoint(copy));
    REQUIRE((!found || versions_.at(version_of(found)).state.equals(copy, *found)));
    const auto is_ancestor = [&](std::size_t durable) {
      std::size_t version = version_of(found);
      while (version > durable) version = versions_.at(version).parent;
      return version == durable;
    };
    REQUIRE(std::ranges::all_of(durable_, is_ancestor));
    for (const auto& [name, version] : acknowledged_) {
      if (copy.objects.contains(name)) REQUIRE(versions_.at(version).state.equals(copy, index_named(copy, name).checkpoint.value()));
    }
  }

  std::mt19937_64 random_;
  const std::thread::id thread_ = std::this_thread::get_id();
  MemoryFolder folder_;
  Fate parallel_fate_ = Fate::Delivered;
  std::vector<std::function<void()>> delayed_;
  std::array<Process, 3> processes_;
  std::size_t latest_ = 0;
  std::vector<Version> versions_ = std::vector<Version>(1);
  std::vector<std::size_t> durable_;
  std::map<std::string, std::size_t> acknowledged_;  // the versions of indexes
};

struct OneWriter {
  void take_checkpoint(std::size_t dropped, std::size_t added) {
    state.advance(dropped, added, random);
    state.upload_expanded(folder, writer);
    writer.collect_garbage();
  }
  bool is_restorable() { return state.equals(folder, read_newest_checkpoint(folder).value()); }

  MemoryFolder folder;
  RemoteWriter writer{folder, {.holder = "first", .term = 5, .retained = 1}};
  LocalState state;
  std::mt19937_64 random{Seeds(1).first};
};

}  // namespace

TEST_CASE("no failure, late request or second writer loses an uploaded checkpoint") {
  const Seeds seeds(20);
  int eventful_runs = 0;
  for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    INFO("WEIR_SEED=", seed);
    Simulation simulation(seed);
    for (int step = 0; step < 60; ++step) simulation.step();
    simulation.finish();
    eventful_runs += simulation.fenced > 0 && simulation.failures > 0 && simulation.commits > 5 ? 1 : 0;
  }
  CHECK((seeds.replay || eventful_runs > 0));
}

TEST_CASE_FIXTURE(OneWriter, "a small change of a large checkpoint uploads few bytes, including its index") {
  take_checkpoint(0, 20'000);
  const std::size_t full_bytes = std::exchange(folder.written_bytes, 0);
  take_checkpoint(10, 10);
  CHECK(folder.written_bytes < full_bytes / 50);
  CHECK(is_restorable());
}

TEST_CASE("without failures, each commit leaves exactly the objects of the retained checkpoints, also across writers") {
  const Seeds seeds(5);
  for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    INFO("WEIR_SEED=", seed);
    std::mt19937_64 random(seed);
    MemoryFolder folder;
    std::optional<RemoteWriter> writer;
    std::vector<LocalState> states(1);
    for (int step = 0; step < 60; ++step) {
      if (!writer || random() % 10 == 0)
        writer.emplace(folder, RemoteWriterOptions{.holder = "a", .retained = 3}).reuse([](const ChunkId&, std::uint64_t) { return true; });
      states.emplace_back(states.back()).advance_randomly(random);
      states.back().upload(folder, *writer);
      writer->collect_garbage();
      check_no_garbage(folder, 3);
      const std::vector<std::string> names = folder.list("index/");
      for (std::size_t age = 1; age <= 3 && age < states.size(); ++age)
        REQUIRE(states[states.size() - age].equals(folder, index_named(folder, names.at(names.size() - age)).checkpoint.value()));
      REQUIRE(states.back().equals(folder, writer->newest().value()));
      ChunkContents restored;
      NewestChunks().download(folder, map_keys(states.back().chunks), [&](const std::vector<Chunk>& chunks) {
        for (const Chunk& chunk : chunks) restored[chunk.id] = chunk.bytes;
      });
      REQUIRE((restored == states.back().chunks));
    }
  }
}

TEST_CASE_FIXTURE(OneWriter, "each part list is read once, and the next writer shares the pages of the index") {
  state.advance(0, 20'000, random);
  for (std::ptrdiff_t first = 0; first < std::ssize(state.roots); ++first) state.wrap(first, 64);
  state.wrap(0, 1000);
  state.upload(folder, writer);
  const std::size_t full_bytes = folder.written_bytes;
  const auto add_few = [&](RemoteWriter& current) {
    folder.written_bytes = state.lists_read = 0;
    state.advance(0, 10, random);
    state.wrap(0, 11);
    state.upload(folder, current);
    CHECK(folder.written_bytes < full_bytes / 50);
  };
  add_few(writer);
  CHECK(state.lists_read == 1);
  RemoteWriter next(folder, {.holder = "first", .term = 6});
  next.reuse([](const ChunkId&, std::uint64_t) { return true; });
  add_few(next);
  CHECK(is_restorable());
}

TEST_CASE_FIXTURE(OneWriter, "any deleted pack of parts, lists or pages is found and replaced") {
  state.advance(0, 1000, random);
  state.wrap(0, 1000);
  state.upload(folder, writer);
  for (int round = 0; round < 4; ++round) {
    const RemoteIndex index = index_named(folder, folder.last_index);
    folder.objects.erase((round % 2 == 0 ? index.stored_pages : index.checkpoint->chunks).begin()->second.pack);
    CHECK_THROWS_WITH(read_head_and_check_packs(folder), doctest::Contains("is missing"));
    for (int i = 0; i < 100; ++i) writer.recommit({});
    CHECK(writer.collect_garbage() == 1);
    CHECK_FALSE(writer.can_recommit(state.checkpoint));
    if (round % 2 == 1) CHECK_THROWS_WITH(writer.commit(state.manifest()), doctest::Contains("is not uploaded"));
    state.upload(folder, writer);
    CHECK(is_restorable());
  }
}

TEST_CASE_FIXTURE(OneWriter, "packs take at most twice the space of their live chunks") {
  take_checkpoint(0, 100);
  while (state.roots.size() > 5) {
    take_checkpoint(5, 1);
    CHECK(folder.data_bytes() <= 200 * state.roots.size());
  }
  CHECK(is_restorable());
}

TEST_CASE_FIXTURE(OneWriter, "only a takeover or a later term fences a writer") {
  CHECK_THROWS_AS(RemoteWriter(folder, {.holder = "second", .term = 9}), WriterFenced);
  CHECK_THROWS_AS(RemoteWriter(folder, {.holder = "first", .term = 4}), WriterFenced);
  take_checkpoint(0, 1);
  const RemoteWriter next(folder, {.holder = "first", .term = 6});
  CHECK_THROWS_AS(take_checkpoint(0, 1), WriterFenced);
  CHECK(read_newest_checkpoint(folder).value().manifest.checkpoint == 1);
}

TEST_CASE_FIXTURE(OneWriter, "deleted packs are uploaded again, and foreign objects are left alone") {
  take_checkpoint(0, 10);
  folder.objects.erase(folder.list("data/").front());
  folder.objects["data/0.csv"] = "1";
  for (int i = 0; i < 101; ++i) take_checkpoint(0, 0);
  CHECK(is_restorable());
  CHECK(folder.objects.contains("data/0.csv"));
  folder.objects.clear();
  CHECK_THROWS_WITH(take_checkpoint(0, 1), doctest::Contains("was deleted"));
  take_checkpoint(0, 1);
  CHECK(is_restorable());
}

TEST_CASE_FIXTURE(OneWriter, "a flipped bit is detected, and a mutated index with a valid checksum is read safely") {
  take_checkpoint(0, 5);
  const std::string index = folder.list("index/").back();
  int refused = 0;
  for (int round = 0; round < 500; ++round) {
    std::string& object = folder.objects.at(round % 2 == 0 ? index : folder.list("data/").front());
    char& byte = object[random() % object.size()];
    byte ^= 4;
    CHECK_THROWS_AS(is_restorable(), PermanentFailure);
    byte ^= 4;
    std::string content = read_sealed_object(folder, index).value();
    content[random() % content.size()] ^= 0x41;
    try {
      read_chunk_locations(folder, decode_index_outline(content), [](const ChunkId&, const PackedChunks&) {});
      download_all_chunks(folder, decode_index(folder, content).checkpoint.value().chunks);
    } catch (const PermanentFailure&) {
      ++refused;
    }
  }
  CHECK(refused > 100);
}

TEST_CASE("an upload of more packs than parallel requests arrives intact") {
  MemoryFolder folder;
  RemoteWriter writer(folder, {.holder = "a"});
  LocalState state;
  for (std::uint32_t i = 0; i < 11; ++i) state.add({1, 2, 0, i}, std::vector(5 << 20, static_cast<std::byte>(i)));
  state.upload(folder, writer);
  CHECK(folder.list("data/").size() == 6);
  CHECK(state.equals(folder, *read_newest_checkpoint(folder)));
}
