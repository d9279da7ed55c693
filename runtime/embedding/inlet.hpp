// A source to which a service pushes records from its own threads:
//
//   weir::Inlet<Trade> trades;
//   const auto job = weir::Admin::start("trades", [=](weir::Pipeline& pipeline, const weir::Options&) {
//     pipeline.source("trades", trades)…;
//   }, {.state_dir = "state"});
//   trades.await_durable(trades.push(trade));
//
// Accepted records stay in memory until a checkpoint covers them, and are replayed if the job restarts. Those that are not durable are lost
// with the process. Records are numbered, so that position() tells the next process where to continue.
//
// Copies refer to the same inlet. Thread-safe, but the job's own functions and callbacks must not call the functions that wait.
#pragma once

#include <deque>
#include <span>

#include <weir/embedding/inlet_source.hpp>
#include <weir/state/heap_bytes.hpp>

namespace weir {

template <class T>
class Inlet {
 public:
  Inlet() : Inlet(InletOptions()) {}
  explicit Inlet(InletOptions options) : queue_(std::make_shared<Queue>(std::move(options))) {}

  /// Waits until the job has started and has room, and returns the record's number. Throws Failure if the job is stopping or has ended.
  std::uint64_t push(const T& record) const { return push_all({&record, 1}); }
  /// Accepts all records at once, and returns the number of the last one.
  std::uint64_t push_all(std::span<const T> records) const { return queue_->push(records, Queue::IfFull::Wait).value(); }
  /// These two accept nothing if they would have to wait, or while the job is stopping.
  [[nodiscard]] std::optional<std::uint64_t> try_push(const T& record) const { return try_push_all({&record, 1}); }
  [[nodiscard]] std::optional<std::uint64_t> try_push_all(std::span<const T> records) const {
    return queue_->push(records, Queue::IfFull::Return);
  }

  /// The number of the last accepted record, counting those in the restored state. Waits until the job has started.
  std::uint64_t position() const { return queue_->position(); }
  /// The number of the last record that a complete checkpoint covers.
  std::uint64_t durable() const { return queue_->status().durable; }
  /// Requests a checkpoint and waits for it. Throws Failure if the job ends first.
  void await_durable(std::uint64_t number) const { queue_->await_durable(number); }
  /// Ends the input for good, which fires all windows. To continue later, stop the job instead.
  void close() const { queue_->close(); }

  // For Pipeline::source().
  using Record = T;
  static constexpr bool has_event_time = false;
  std::unique_ptr<Source<T>> make() const { return std::make_unique<InletSource<T>>(queue_); }
  std::shared_ptr<InletQueue> job_listener() const { return queue_; }

 private:
  class Queue final : public InletQueue {
   public:
    using InletQueue::IfFull;
    using InletQueue::InletQueue;

    std::optional<std::uint64_t> push(std::span<const T> records, IfFull if_full) {
      const Lock lock = admit(if_full);
      if (!lock) return std::nullopt;
      records_.insert(records_.end(), records.begin(), records.end());
      return accept(records.size(), bytes_of(records_.size() - records.size(), records.size()));
    }

   private:
    auto at(std::size_t index) const { return records_.begin() + static_cast<std::ptrdiff_t>(index); }

    std::size_t bytes_of(std::size_t first, std::size_t count) const {
      std::size_t bytes = count * sizeof(T);
      if constexpr (!std::is_trivially_copyable_v<T>)
        std::for_each_n(at(first), count, [&](const T& record) { bytes += heap_bytes(record); });
      return bytes;
    }
    void copy_records(std::size_t first, std::size_t count, AnyBatch& batch) override {
      static_cast<Batch<T>&>(batch).records.own().assign(at(first), at(first + count));
    }
    std::size_t drop_records(std::size_t count) override {
      const std::size_t bytes = bytes_of(0, count);
      for (; count > 0; --count) records_.pop_front();
      return bytes;
    }

    std::deque<T> records_;
  };

  std::shared_ptr<Queue> queue_;  // shared by the copies, and with the job
};

}  // namespace weir
