// Between n senders and n receivers there are n * n channels. Each needs its own watermarks, barriers and credit, and gets a few records of
// a batch. A combiner acts as one sender in place of a group of senders in one process: it takes their whole batches, divides many of them
// at once, and passes on one watermark and one barrier for the group. graph/wiring.hpp decides where there are combiners.
//
//   sender --(RoutedBatch)--> combiner --> each receiver
//
// Credit. A combiner grants credit until it holds a window of full batches for each sender. It divides them after a pause, or when it is
// full, but not while an earlier fragment waits for credit.
//
// Checkpoints. A combiner has no state. When all senders have brought a barrier or ended, it sends all that it holds, even without credit,
// so a barrier never waits here. The receivers align or overtake as usual. Those records count as held until that debt is repaid.
//
// Pure, and not thread-safe.
#pragma once

#include <weir/dataflow/input_gate.hpp>
#include <weir/dataflow/job_settings.hpp>
#include <weir/dataflow/output_edge.hpp>

namespace weir {

struct CombinerShape {
  std::uint32_t senders = 1;
  std::uint32_t receivers = 1;
  bool idle_together = false;    // the senders, as in Vertex
  std::uint32_t per_thread = 1;  // combiners in this process, weighted by the cost of their channels
};

class Combiner {
 public:
  struct Effects {
    OutputEdge::Send send;
    std::function<void(std::uint32_t sender, const Grant&)> grant;
  };

  Combiner(const CombinerShape& shape, const JobSettings& settings, Effects effects);

  void on_element(std::uint32_t sender, Element element) { gate_.enqueue(sender, std::move(element)); }
  void on_grant(std::uint32_t receiver, const Grant& grant) { output_.grant(receiver, grant); }
  void on_abandoned(CheckpointId checkpoint) { gate_.abandon(checkpoint); }

  /// Call it after any of the above, with a steady clock. Returns the time at which it must be called again.
  std::optional<std::int64_t> run(std::int64_t now_ns);
  std::optional<std::uint32_t> blocking_receiver() const;

 private:
  struct Sender {
    CreditWindow window;
    std::uint32_t unpaid = 0;  // batches for which it has not got credit yet
  };

  void take(GateEvent event);
  void hold(const Watermark& watermark);
  std::int64_t pause_ns(std::int64_t now_ns) const;
  bool is_full() const;
  void send_held();
  void grant_credit(std::int64_t spent_ns);

  Effects effects_;
  InputGate gate_;
  OutputEdge output_;
  std::vector<Sender> senders_;
  std::vector<BatchPtr> held_;          // each a RoutedBatch
  std::optional<Watermark> watermark_;  // follows them
  EventTime time_ = EventTime::min();   // of the latest watermark
  std::size_t records_ = 0;             // in this pause
  std::uint32_t batch_records_;         // the size that the receivers of the latest records want
  std::size_t sent_ = 0;                // elements since the last pause ended
  std::int64_t pause_per_element_ns_;
  std::int64_t sent_at_ns_ = 0;
  std::optional<std::int64_t> pause_until_ns_;
  std::optional<std::int64_t> blocked_since_ns_;
  bool may_isolate_;
  bool is_idle_ = false;
};

}  // namespace weir
