#include <weir/state/remote_writer.hpp>

#include <algorithm>
#include <mutex>
#include <random>
#include <thread>

#include <doctest/doctest.h>

#include <weir/base/bytes.hpp>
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
  std::size_t written_bytes = 0;
};

struct LocalState {
  /// Takes a checkpoint that drops the oldest chunks and adds new ones.
  void advance(std::size_t dropped, std::size_t added, std::mt19937_64& random) {
    ++checkpoint;
    for (; dropped > 0 && !chunks.empty(); --dropped) chunks.erase(chunks.begin());
    for (std::uint32_t i = 0; i < added; ++i) chunks[{checkpoint, 2, 0, i}] = sample_bytes({random()}, 100);
  }
  Manifest manifest() const {
    std::vector<PartReference> parts;
    for (const auto& [id, bytes] : chunks) parts.push_back(part_of(id, bytes.size()));
    return sample_manifest(checkpoint, parts);
  }
  void upload(RemoteFolder& folder, RemoteWriter& writer, const CheckpointAttachments& attachments = {}) const {
    const auto append = [&](const ChunkId& id, std::string& pack) {
      pack += as_text(chunks.at(id));
      return chunk_checksum(id, as_text(chunks.at(id)));
    };
    upload_chunks(folder, writer.plan(manifest()), append, [&](const PackedChunks& packed) { writer.add(packed); });
    writer.commit(manifest(), attachments);
  }
  bool equals(RemoteFolder& folder, const RemoteCheckpoint& found) const {
    return found.manifest == manifest() && download_all_chunks(folder, found.chunks) == chunks;
  }

  std::uint64_t checkpoint = 0;
  ChunkContents chunks;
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
    } catch (const Failure&) {
      ++failures;
    }
    process.is_running = false;
    if (chance(4)) deliver_delayed();
    check_newest();
  }

  /// A healthy writer then deletes all that the others have left.
  void finish() {
    deliver_delayed();
    folder_.deliver = [](const auto& effect) { effect(); };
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
      if (chance(4)) step();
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

  void restart(Process& process) {
    process.writer.reset();
    process.writer = std::make_unique<RemoteWriter>(
        folder_, RemoteWriterOptions{.holder = std::to_string(random_()), .claim = Claim::TakeOver, .retained = 1 + random_() % 3});
    process.version = version_of(process.writer->newest());
    process.state = versions_.at(process.version).state;
    process.writer->reuse([](const ChunkId&, std::uint64_t) { return true; });
    latest_ = static_cast<std::size_t>(&process - processes_.data());
    durable_.push_back(process.version);
  }

  void upload(Process& process) {
    parallel_fate_ = draw_fate();
    if (chance(10)) {  // goes back, so that chunk ids get other contents
      process.state = versions_.at(versions_.at(process.version).parent).state;
      const ChunkContents& own = process.state.chunks;
      process.writer->reuse(
          [&](const ChunkId& id, std::uint64_t sum) { return own.contains(id) && chunk_checksum(id, as_text(own.at(id))) == sum; });
    }
    const std::size_t dropped = random_() % (process.state.chunks.size() + 1);
    process.state.advance(dropped, chance(30) ? 400 : random_() % 8, random_);
    versions_.push_back({process.state, process.version});
    process.version = versions_.size() - 1;
    process.state.upload(folder_, *process.writer, {{"version", std::to_string(process.version)}});
    durable_.push_back(process.version);
    ++commits;
    if (chance(3)) step();
    process.writer->collect_garbage();
  }

  /// The newest checkpoint is intact, and continues every checkpoint that was acknowledged or restored.
  void check_newest() {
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
};

struct OneWriter {
  void take_checkpoint(std::size_t dropped, std::size_t added) {
    state.advance(dropped, added, random);
    state.upload(folder, writer);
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

TEST_CASE_FIXTURE(OneWriter, "packs take at most twice the space of their live chunks") {
  take_checkpoint(0, 100);
  while (state.chunks.size() > 5) {
    take_checkpoint(5, 1);
    CHECK(folder.data_bytes() <= 200 * state.chunks.size());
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
  LocalState state{1, {}};
  for (std::uint32_t i = 0; i < 11; ++i) state.chunks[{1, 2, 0, i}].assign(5 << 20, static_cast<std::byte>(i));
  state.upload(folder, writer);
  CHECK(folder.list("data/").size() == 6);
  CHECK(state.equals(folder, *read_newest_checkpoint(folder)));
}
