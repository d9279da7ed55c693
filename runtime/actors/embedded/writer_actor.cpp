#include <weir/actors/writer_actor.hpp>

#include <map>

#include <caf/all.hpp>

#include <weir/actors/messages.hpp>
#include <weir/actors/stored_state.hpp>
#include <weir/base/exception_text.hpp>
#include <weir/base/process_memory.hpp>
#include <weir/state/savepoint_storage.hpp>

namespace weir {
namespace {

constexpr std::size_t kTransactionBytes = 8 << 20;  // each costs a sync; larger ones leave the cache between their copies

class Writer {
 public:
  Writer(caf::event_based_actor* self, WriterOptions options) : self_(self), options_(std::move(options)) {}

  void begin(const message::Begin& begin) {
    job_ = caf::actor_cast<caf::actor>(self_->current_sender());
    attempt_ = begin.attempt;
    start(0);
    if (begin.plan) options_.plan = (plan_ = begin.plan).get();
    auto state = begin.rest ? load(*options_.store, *begin.rest) : load_newest(*options_.store, begin.reading);
    if (!state) return fail(state.error());
    // What came after the checkpoint restored from belongs to a history that is given up.
    if (auto dropped = drop_after(state->manifest ? state->manifest->checkpoint : 0); !dropped) return fail(dropped.error());
    if (options_.uploader != nullptr && state->manifest) options_.uploader->request();
    self_->send(job_, message::NewestRead{attempt_, std::make_shared<StoredState>(std::move(state).or_throw())});
  }

  void read(const message::ReadPiece& read) {
    const auto lock = lock_store();
    self_->send(job_, message::PieceRead{read.attempt, std::make_shared<Result<StoredState>>(load(*options_.store, read.piece))});
  }

  void add(const message::StoreChunk& store) {
    if (!accept(store.attempt, store.checkpoint)) return;
    const TaskWiring& wiring = options_.plan->tasks[store.task];
    const StateChunk& chunk = *store.chunk;
    auto bytes = pack(chunk.block);
    if (!bytes) return fail(bytes.error().with_context("table '" + chunk.table + "' of " + options_.plan->task_name(store.task) + ": "));
    PartReference part;
    part.chunk = {checkpoint_, store.node, wiring.index, sequence_++};
    part.table = chunk.table;
    part.kind = chunk.kind;
    part.schema = chunk.schema;
    part.rows = chunk.block.rows;
    part.groups = options_.plan->groups_of(store.task);
    part.bytes = bytes->size();
    waiting_bytes_ += bytes->size();
    waiting_.push_back({part.chunk, std::move(bytes).or_throw()});
    parts_[store.task].parts[store.node].push_back(std::move(part));
    if (waiting_bytes_ >= transaction_bytes_) flush();
  }

  /// Says that the chunk waits no more, whatever became of it.
  void release(const message::StoreChunk& store) {
    self_->send(caf::actor_cast<caf::actor>(self_->current_sender()), message::Taken{store.chunk->block.size_bytes()});
  }

  void done(const message::SnapshotDone& done) {
    if (!accept(done.attempt, done.checkpoint)) return;
    parts_[done.task].mode = done.mode;
    done_.push_back(done.task);
    // One transaction for all tasks: the job commits only when the last one is stored.
    if (++done_count_ == options_.plan->tasks.size()) flush();
  }

  void commit(const message::Commit& commit) {
    const Manifest& manifest = *commit.manifest;
    if (manifest.attempt != attempt_) return;
    if (auto result = options_.store->commit(manifest); !result) return fail(result.error());
    self_->send(job_, message::Committed{attempt_, manifest.checkpoint});
    if (options_.uploader != nullptr && !commit.is_early) options_.uploader->request();
    // What cannot be dropped now is dropped next time.
    (void)options_.store->retain(options_.retained);
  }

  /// Makes room again, so that a full disk may have enough of it for the next checkpoint.
  void give_up(const message::GiveUp& given_up) {
    if (given_up.attempt != attempt_ || given_up.checkpoint < checkpoint_) return;
    start(given_up.checkpoint);
    failed_ = true;  // some of its chunks may still be on their way
    const auto complete = options_.store->checkpoints();
    // What cannot be dropped now is dropped when the next one is complete.
    (void)drop_after(complete.empty() ? 0 : complete.front());
  }

  void write_savepoint(const message::WriteSavepoint& wanted) {
    std::string error = "the store failed";
    guarded([&] {
      const auto manifest = options_.store->manifest(wanted.checkpoint);
      const Result<void> written =
          manifest ? store_savepoint(*options_.store, *manifest, {wanted.directory, options_.storage}) : manifest.error();
      error = written ? "" : written.error().message;
    });
    self_->send(job_, message::SavepointWritten{wanted.directory, std::move(error)});
  }

  /// An environment that fails, or a bug, costs a checkpoint and no more.
  template <class Act>
  void guarded(Act&& act) {
    try {
      const auto lock = lock_store();
      act();
    } catch (const std::exception& exception) {
      fail(exception_error(exception));
    }
  }

 private:
  std::unique_lock<std::mutex> lock_store() const {
    return options_.uploader != nullptr ? options_.uploader->lock_store() : std::unique_lock<std::mutex>();
  }

  void start(CheckpointId checkpoint) {
    checkpoint_ = checkpoint;
    sequence_ = 0;
    done_count_ = 0;
    failed_ = false;
    waiting_.clear();
    waiting_bytes_ = 0;
    parts_.clear();
    done_.clear();
  }

  /// Whether something belongs to the checkpoint being written, which it may begin, and not to one that was given up.
  bool accept(std::uint64_t attempt, CheckpointId checkpoint) {
    if (attempt != attempt_ || checkpoint < checkpoint_) return false;
    if (checkpoint != checkpoint_) start(checkpoint);
    return !failed_;
  }

  void flush() {
    auto result = options_.store->write(waiting_);
    waiting_.clear();
    waiting_bytes_ = 0;
    if (!result) return fail(result.error());
    for (const std::uint32_t task : std::exchange(done_, {})) {
      auto parts = std::make_shared<StoredParts>(std::move(parts_[task]));
      self_->send(job_, message::Stored{attempt_, task, checkpoint_, std::move(parts)});
    }
  }

  void fail(const Error& error) {
    failed_ = true;
    self_->send(job_, message::StoreFailed{attempt_, checkpoint_, error.message, error.details});
  }

  Result<void> drop_after(CheckpointId newest) {
    const auto complete = options_.store->checkpoints();
    if (options_.uploader != nullptr && !complete.empty() && complete.front() > newest) options_.uploader->on_rewound();
    return newest == 0 ? options_.store->clear() : options_.store->rewind_to(newest);
  }

  caf::event_based_actor* self_;
  WriterOptions options_;
  const std::size_t transaction_bytes_ = within_memory_limit(kTransactionBytes);
  std::shared_ptr<const Plan> plan_;  // of the attempt, whose tasks share it
  caf::actor job_;
  std::uint64_t attempt_ = 0;
  CheckpointId checkpoint_ = 0;  // being written
  std::uint32_t sequence_ = 0;
  std::size_t done_count_ = 0;
  bool failed_ = false;          // the rest of it is dropped
  std::vector<Chunk> waiting_;
  std::size_t waiting_bytes_ = 0;
  std::map<std::uint32_t, StoredParts> parts_;
  std::vector<std::uint32_t> done_;
};

}  // namespace

caf::behavior writer_actor(caf::event_based_actor* self, WriterOptions options) {
  // Owned by the behaviour's handlers; gone when the actor is.
  auto writer = std::make_shared<Writer>(self, std::move(options));
  return {
      [writer](const message::Begin& begin) { writer->guarded([&] { writer->begin(begin); }); },
      [writer](const message::ReadPiece& read) { writer->read(read); },
      [writer](const message::StoreChunk& store) {
        writer->guarded([&] { writer->add(store); });
        writer->release(store);
      },
      [writer](const message::SnapshotDone& done) { writer->guarded([&] { writer->done(done); }); },
      [writer](const message::Commit& commit) { writer->guarded([&] { writer->commit(commit); }); },
      [writer](const message::GiveUp& given_up) { writer->guarded([&] { writer->give_up(given_up); }); },
      [writer](const message::WriteSavepoint& wanted) { writer->write_savepoint(wanted); },
  };
}

}  // namespace weir
