// Credit bounds what is in flight on a channel. The sender spends one credit per batch; the receiver grants
// credit when it consumes (I2), and sizes the windows of its channels so that all that is in flight takes about a target time
// to drain: a fast task gets many batches, a slow one few and small ones.
//
// A channel starts slowly, since its receiver may be slow: with the smallest window and batches of a few records. Both at most double with
// each batch that is consumed, so a fast channel is at its full size after eight.
//
//   outstanding + queued <= window    (I3)
#pragma once

#include <algorithm>
#include <cstdint>

#include <weir/base/time.hpp>

namespace weir {

/// What a receiver tells a sender.
struct Grant {
  std::uint32_t credits = 0;
  std::uint32_t batch_records = 0;  // how large a batch should be at the most
};

/// A window that never closes: the credit of channels that close a loop, where waiting for credit could wait for itself.
constexpr std::uint32_t kUnlimitedWindow = 1u << 30;

struct CreditOptions {
  std::uint32_t window = 8;           // batches; fewer stall a local hop, more only add latency
  std::uint32_t remote_window = 32;   // of all channels of a task that come from other processes, whose hops take longer
  std::uint32_t smallest_window = 2;  // one being consumed while the next is under way
  std::uint32_t batch_records = 1024;
  std::uint32_t first_batch = 4;     // records, before the receiver has measured anything: it may be slow
  std::uint32_t smallest_batch = 8;  // records, of a task whose time goes into a sink, which may take as long for one as for many
  Duration in_flight{200};           // how long the windows of a task should take to drain
  Duration turn{10};                 // how long one step of a task should take at the most; 0: any time

  std::uint32_t initial_batch() const { return std::min(first_batch, batch_records); }
  std::uint32_t initial_window() const { return window == kUnlimitedWindow ? window : std::min(smallest_window, window); }
};

/// The sizes of batch that suit a task's operators, in records.
struct TurnSize {
  std::size_t least = 1;
  std::size_t most = SIZE_MAX;  // that it takes in one step
};

/// The receiver's side of one channel. Starts with the window that the sender has from the beginning, and makes it no larger than
/// `largest`. So many `channels` share the task's time in flight.
class CreditWindow {
 public:
  explicit CreditWindow(const CreditOptions& options) : CreditWindow(options, options.window) {}
  CreditWindow(const CreditOptions& options, std::uint32_t largest, std::uint32_t channels = 1);

  /// A batch was consumed in `spent` nanoseconds of the task's time, which includes the time for which the task was held back. Tells what
  /// to grant: nothing until it is half the window, since a message costs as much as many records and wakes a sender that then sends one
  /// batch.
  Grant consumed(std::size_t records, std::int64_t spent_ns, TurnSize turn = {});

  /// Credits the sender holds plus batches not consumed.
  std::uint32_t issued() const { return issued_; }
  std::uint32_t window() const { return window_; }

 private:
  void adapt(std::size_t records, std::int64_t spent_ns, TurnSize turn);

  CreditOptions options_;
  std::uint32_t largest_;
  double share_;  // of the task's time in flight
  std::uint32_t window_;
  std::uint32_t issued_;
  std::uint32_t batch_;
  double record_ns_ = 0;  // time per record, exponentially smoothed
};

}  // namespace weir
