// Who looks at a running job: people by a tap, a shadow of new code, the autoscaler. Workers' figures, twice a second, are their clock.
#include <weir/actors/job_run.hpp>

#include <algorithm>
#include <utility>

namespace weir {
namespace {

constexpr Duration kTapLease{3000};        // many times as long as between two looks of `weir tap`
constexpr std::size_t kTappedRows = 2000;  // kept of a stream: two seconds at the highest rate

}  // namespace

void JobRun::tap(const std::string& stream, double rate) {
  LiveTap& tap = live_.taps[stream];
  tap.until = environment_.now() + kTapLease;
  if (std::exchange(tap.rate, rate) != rate) steer();
}

void JobRun::on_seen(const SeenRows& rows) {
  if (prepared_ && prepared_->trial) prepared_->trial->add(ShadowTrial::Side::Old, rows, environment_.now());
  for (const SeenRow& row : rows.tapped) {
    const auto found = live_.taps.find(row.name);
    if (found == live_.taps.end()) continue;
    LiveTap& tap = found->second;
    tap.rows.push_back(row.json);
    ++tap.next;
    if (tap.rows.size() > kTappedRows) tap.rows.pop_front();
  }
}

void JobRun::on_figures() {
  if (supervisor_.phase() != JobSupervisor::Phase::Running) return;
  if (std::erase_if(live_.taps, [&](const auto& tap) { return tap.second.until < environment_.now(); }) > 0) steer();
  judge_shadow();
  autoscale();
  if (prepared_ && prepared_->handover.hold() != 0) pursue_change();  // a sink may have begun to wait for its server
}

/// The job holds at the checkpoint from which the shadow begins, so both are sampled from the same row on.
void JobRun::start_shadow() {
  live_.changing = "shadowing";
  prepared_->trial.emplace();
  steer();
  release();
  deploy_prepared(Deploying::ForGood);
}

void JobRun::take_from_shadow(ClusterNodeId from, const message::Packet& packet) {
  message::on<wire::ReadyToOpen>(
      packet, [&](const auto&) { environment_.send(from, message::make_packet(job_, prepared_->attempt, wire::Open{})); });
  message::on<wire::TaskReady>(packet, [&](const auto&) {
    if (--prepared_->unready > 0 || !has_change_due()) return;
    supervisor_.set_followed(CheckpointCoordinator::Followed::No);
    steer();
    tell_prepared(wire::Go{});
    prepared_->trial->begin(environment_.now(), record().pending.front().step.shadow.value_or(Duration(0)));
  });
  message::on<SeenRows>(packet, [&](const SeenRows& rows) { prepared_->trial->add(ShadowTrial::Side::New, rows, environment_.now()); });
}

void JobRun::judge_shadow() {
  const auto verdict = prepared_ && prepared_->trial ? prepared_->trial->verdict(environment_.now()) : std::nullopt;
  if (!verdict) return;
  if (!verdict->equal) return end_change(pursued_.change, verdict->text);
  environment_.inform(job_, verdict->text);
  pursued_.compared = true;
  drop_prepared();
  pursue_change();
}

void JobRun::autoscale() {
  const JobRecord& job = record();
  if (!job.pending.empty()) return autoscaler_.restart();  // copying and settling are not the job's load
  if (environment_.now() < autoscale_at_ || live_.figures.size() < live_.shape->tasks.size()) return;
  autoscale_at_ = environment_.now() + Autoscaler::kWindow;
  std::uint32_t room = 0;
  for (const PlacementNode& node : environment_.placement_nodes(job_)) room += node.slots - std::min(node.slots, node.taken);
  const std::uint32_t most = std::min({room, job.spec.key_groups, job.plan.autoscale == 0 ? room : job.plan.autoscale});
  Autoscaler::Look look{*live_.shape, job.plan, {}, live_.key_loads(), std::max(1U, most)};
  for (const auto& [number, task] : live_.figures) look.tasks.push_back({task.ran_ns, task.busy_ns, task.records_in + task.records_read});
  auto change = autoscaler_.observe(look);
  live_.advice = autoscaler_.advice();
  if (!change || job.plan.autoscale == 0) return;
  autoscaler_.acted();
  command::ChangeJob command{
      .job = job_, .what = "autoscale: " + change->what, .step = std::move(change->step), .asked_ms = environment_.wall_clock_ms()};
  command.behind = command::ChangeJob::Behind::Nobody;
  environment_.propose(std::move(command), [](const Logged&) {});
}

}  // namespace weir
