// An at-least-once sink sends messages that no checkpoint covers, so those of an old attempt could arrive after its successor's and
// overwrite the last value of a key. A fenced sink sends them in short transactions instead, and the successor takes the old transactional
// IDs, after which the brokers reject what is sent with them. It finds these IDs as claims in the topic of markers:
//
//   claim            := key: scope "/" member, value: the sink's name
//   scope            := "fence-" a hash of the job and the sink
//   member           := generation "-" task                     see dataflow/job_generation.hpp
//   transactional ID := prefix scope "-" member
//
// A task takes its own ID, writes its claim and reads all claims, in this order and before it sends anything. An old task thus either sees
// its successor's claim and ends, or has taken its ID before the successor does. No task takes the ID of a later generation.
// A live change keeps the generation, so the tasks that it has removed are recognized by their numbers.
//
// Used on the sink's thread. The functions block, and throw as a Publisher does.
#pragma once

#include <weir/kafka/topic_publisher.hpp>

namespace weir::kafka {

class ProducerFence {
 public:
  using TakeId = std::function<void(const std::string& name)>;

  /// Borrows both.
  ProducerFence(const KafkaWriting& writing, const PublisherContext& context);

  /// The task's transactional ID, without the prefix.
  std::string name() const { return scope_ + "-" + own_.member(); }
  /// Call it each time that the task has taken its ID. Throws Superseded, or calls `take` with the names of earlier tasks.
  void enter(const TakeId& take);
  /// After a failure: true if no task of this sink has ever written a claim. False if an outage prevents finding that out.
  bool has_never_worked() const;

 private:
  struct Claim {
    std::uint64_t generation = 0;
    std::uint32_t task = 0;

    std::string member() const { return std::to_string(generation) + "-" + std::to_string(task); }
  };

  std::vector<Claim> older_claims() const;
  void revoke(const std::vector<Claim>& claims, const TakeId& take) const;
  void write(const std::vector<Claim>& claims, std::optional<std::string_view> value) const;

  const KafkaWriting& writing_;
  const PublisherContext& context_;
  const std::string scope_;
  const Claim own_;
};

}  // namespace weir::kafka
