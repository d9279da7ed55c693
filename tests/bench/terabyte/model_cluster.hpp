// The real JobLeader and ClusterState, with their real messages, among model nodes that answer at once. It counts the leader's costs.
#pragma once

#include <ctime>
#include <deque>

#include <weir/actors/job_leader.hpp>
#include <weir/actors/part_names.hpp>
#include <weir/coordination/protocol.hpp>
#include <weir/state/part_list.hpp>
#include <weir/wire/cluster_state_codec.hpp>
#include <weir/wire/job_shape_codec.hpp>

#include "model_job.hpp"

namespace weir::bench {

inline double cpu_ms(clockid_t clock) {
  timespec time{};
  clock_gettime(clock, &time);
  return static_cast<double>(time.tv_sec) * 1e3 + static_cast<double>(time.tv_nsec) / 1e6;
}

struct Cost {
  double cpu_ms = 0;
  std::uint64_t in_bytes = 0;
  std::uint64_t out_bytes = 0;
  std::uint64_t written_bytes = 0;  // to the log, or to the bucket
};

class ModelCluster final : public LeaderSurroundings {
 public:
  explicit ModelCluster(ModelJob& job) : job_(job) {
    for (ClusterNodeId id = 2; id <= kNodes; ++id) members_.emplace_back().node = announcement(id);
    elect();
    JobSpec spec{.name = "large", .bundle = std::string(64, 'a'), .parallelism = kTasks, .key_groups = kKeyGroups};
    spec.checkpoint_interval = kInterval;
    propose(command::Submit{spec}, [](const Logged&) {});
    run();
  }

  void depose() { leader_.reset(); }
  void elect() {
    as_leader([&] { leader_.emplace(*this, LeaderOptions{}); });
    run();
  }
  void lose_node() {
    const membership::NodeLeft left{members_.back().node.node};
    members_.pop_back();
    job_.restart();
    as_leader([&] { leader_->on_members({left}); });
    run();
  }
  void checkpoint() {
    for (const CheckpointId before = record().newest_checkpoint(); record().newest_checkpoint() == before; run()) {
      now_ = now_ + kInterval;
      as_leader([&] { leader_->tick(); });
    }
  }
  void run() {
    for (; !events_.empty(); events_.pop_front()) events_.front()();
  }
  const JobRecord& record() const { return *state_.job(1); }

  const ClusterState& state() const override { return state_; }
  const NodeAnnouncement& self() const override { return self_; }
  const std::vector<ClusterMember>& members() const override { return members_; }
  ProcessingTime now() const override { return now_; }
  std::int64_t wall_clock_ms() const override { return now_.ms; }
  bool vote_is_needed(const NodeAnnouncement&) const override { return false; }
  void last_seen(JobId, const LiveJob&) override {}
  void log(NodeServices::Level, const std::string& text) override { last_line = text; }
  void send(ClusterNodeId node, message::Packet packet) override {
    cost.out_bytes += packet.kind.size() + packet.bytes.size();
    events_.emplace_back([this, node, packet = std::move(packet)] { on_node(node, packet); });
  }
  void propose(ClusterCommand command, ClusterControl::Done done) override {
    events_.emplace_back([this, entry = wire::encode(command), done = std::move(done)] {
      cost.written_bytes += entry.size();
      as_leader([&] {
        const ClusterCommand logged = wire::decode_command(entry).or_throw();
        const Result<Applied> applied = state_.apply(logged);
        done(to_logged(applied));
        leader_->on_applied(logged, *applied);
      });
    });
  }

  Cost cost;
  std::string last_line;
  std::function<void(ClusterNodeId, const message::Packet&)> on_other_packet;

 private:
  static constexpr Duration kInterval{10'000};

  static NodeAnnouncement announcement(ClusterNodeId id) {
    const std::string name = "node" + std::to_string(id);
    return {{id, name, name + ":7070", name + ":7071"}, 1, kTasks / kNodes + 1, "bench", 0, kProtocols};
  }

  void as_leader(const std::function<void()>& act) {
    const double began = cpu_ms(CLOCK_THREAD_CPUTIME_ID);
    act();
    leader_->settle();
    cost.cpu_ms += cpu_ms(CLOCK_THREAD_CPUTIME_ID) - began;
  }

  void on_node(ClusterNodeId node, const message::Packet& packet) {
    const auto reply = [&](const auto& content) {
      const message::Packet answer = message::make_packet(1, packet.attempt, content);
      cost.in_bytes += answer.kind.size() + answer.bytes.size();
      as_leader([&] { leader_->on_packet(node, answer); });
    };
    const auto each_task = [&](const auto& content_of) {
      for (std::uint32_t task = 0; task < kTasks; ++task) {
        if (leader_->live(1)->node_of_task[task] == node) reply(content_of(task));
      }
    };
    using message::on;
    on<wire::StartWorker>(packet, [&](const auto&) { reply(wire::WorkerUp{"node" + std::to_string(node), wire::encode(job_.shape)}); });
    on<wire::KillWorker>(packet, [&](const auto&) { reply(wire::WorkerGone{"killed", {}, true, false}); });
    on<wire::ReportWorker>(packet, [&](const auto&) { reply(wire::WorkerReport{true, wire::encode(job_.shape)}); });
    on<wire::Deploy>(packet, [&](const auto&) { each_task([](auto task) { return wire::TaskReady{task}; }); });
    on<wire::TriggerWithLists>(packet, [&](const auto& told) { each_task([&](auto task) { return job_.store(task, told); }); });
    on<wire::Complete>(packet, [&](const auto& told) { each_task([&](auto task) { return wire::TaskPublished{task, told.checkpoint}; }); });
    on<wire::CountParts>(packet, [&](const wire::CountParts& count) {
      const Manifest manifest = decode_manifest(as_span(count.manifest)).or_throw();
      wire::PartsCounted counted{count.round};
      for (const ChunkId& chunk : chunks_of({&manifest, 1})) counted.held += job_.holds(node, chunk) ? '1' : '0';
      reply(counted);
    });
    on<wire::CopyParts>(packet, [&](const wire::CopyParts& copy) {
      wire::ListsCopied copied{copy.round};
      for (const wire::PartName& part : copy.parts) {
        const ChunkId chunk = id_of_part(part);
        job_.copies.emplace(node, chunk);
        if (is_part_list(chunk)) copied.lists.push_back(part_of_chunk({chunk, job_.lists.at(chunk)}));
      }
      copied.lists.empty() ? reply(wire::PartsCopied{copy.round}) : reply(copied);
    });
    if (on_other_packet) on_other_packet(node, packet);
  }

  ModelJob& job_;
  NodeAnnouncement self_ = announcement(1);
  std::vector<ClusterMember> members_;
  ClusterState state_;
  ProcessingTime now_;
  std::deque<std::function<void()>> events_;
  std::optional<JobLeader> leader_;
};

}  // namespace weir::bench
