#include "scenario.hpp"

#include <doctest/doctest.h>

#include <weir/base/exception_text.hpp>

#include "daemon.hpp"
#include "referee.hpp"

namespace weir::testing::cluster {

namespace {

/// Most clusters are small, because the cost of heartbeats grows with the cube of the size.
WorldOptions draw_world(const Scenario& scenario) {
  std::mt19937_64 random(~scenario.seed);
  const auto between = [&](std::uint32_t least, std::uint32_t most) {
    return least + static_cast<std::uint32_t>(random() % (most - least + 1));
  };
  std::uint32_t nodes = scenario.seed % 100 == 0 ? between(8, 30) : between(3, 7);
  if (scenario.seed % 2000 == 0) nodes = 100;
  return {scenario.seed, nodes, std::min(nodes, between(3, 7)), 3 * between(0, 1), between(1, 4), scenario.flaw, scenario.trace};
}

class Run {
 public:
  explicit Run(const Scenario& scenario) : only_(scenario.only), world_(draw_world(scenario)) {}

  RunReport play() {
    const WorldOptions& options = world_.options;
    world_.journal.note(options.nodes, " nodes with ", options.slots, " slots, ", options.eligible, " eligible, ", options.zones, " zones");
    try {
      if (only_ || time_.one_in(2)) single_faults();
      else overlapping_faults();
    } catch (...) {
      world_.journal.violated(Invariant::Protocol, current_exception_text());
    }
    RunReport report{world_.journal.violation(), faults_.size(), 0, referee_.longest_stall()};
    for (const auto& [id, job] : world_.committed.jobs()) report.restarts += std::max<std::uint64_t>(job.attempt, 1) - 1;
    return report;
  }

 private:
  static constexpr Duration kCheckInterval{250};
  static constexpr Duration kDefaultInterval{10'000};  // of checkpoints

  bool is_over() const { return world_.journal.violation().has_value(); }

  void run_for(Duration span) {
    for (const ProcessingTime end = time_.now() + span; time_.now() < end && !is_over();) {
      for (const ProcessingTime next = std::min(end, time_.now() + kCheckInterval); time_.step(next);) {}
      referee_.check();
    }
  }

  void await_calm() {
    const ProcessingTime deadline = time_.now() + Duration(600'000);
    while (!is_over() && !referee_.is_calm()) {
      run_for(kCheckInterval);
      if (time_.now() > deadline) throw Failure("the cluster does not settle");
    }
  }

  /// The jobs leave at least one node's slots free.
  void submit_jobs(Duration checkpoint_interval) {
    run_for(Duration(4000));
    if (world_.leader() == nullptr) throw Failure("the cluster has not formed");
    const std::uint64_t nodes = world_.options.nodes;
    std::uint64_t room = (nodes - 1) * world_.options.slots;
    for (std::uint64_t jobs = 2 + time_.below(3) + nodes / 10; jobs > 0 && room > 0; --jobs) {
      JobSpec spec;
      spec.name = "rows";
      spec.bundle = std::string(64, 'a');
      spec.options[kPartBytesOption] = time_.one_in(3) ? "100000000" : "1000";
      if (time_.one_in(2)) spec.options[kStateOnDiskOption] = "";
      spec.parallelism = 1 + static_cast<std::uint32_t>(time_.below(std::min(room, 4 + nodes / 8)));
      spec.checkpoint_interval = checkpoint_interval;
      spec.replication_follows_quorum = true;
      room -= spec.parallelism;
      world_.leader()->coordinator().submit(command::Submit{spec, "", 0});
      run_for(time_.between(100, 1000));
    }
  }

  /// Races last milliseconds, so a fault at a random time rarely meets one. This stops just after the next line of the trace.
  void await_activity() {
    const std::uint64_t notes = world_.journal.notes();
    const ProcessingTime end = time_.now() + kDefaultInterval;
    while (world_.journal.notes() == notes && time_.now() < end) {
      const ProcessingTime next = time_.now() + kCheckInterval;
      while (world_.journal.notes() == notes && time_.step(next)) {}
      referee_.check();
    }
    run_for(time_.between(0, 25));
  }

  void begin_fault(Duration length) {
    for (std::uint64_t lines = time_.below(3); lines > 0 && !is_over(); --lines) await_activity();
    if (is_over()) return;
    const Fault& fault = faults_.emplace_back(inject(world_, only_.value_or(static_cast<Fault::Kind>(time_.below(Fault::kKinds)))));
    referee_.on_fault(fault);
    time_.after(length, [this, &fault] {
      heal(world_, fault);
      referee_.on_healed(fault);
    });
  }

  /// Short faults end while timeouts run. Long ones outlast the limit for progress, and some also the grace period of a voter.
  void single_faults() {
    submit_jobs(kDefaultInterval);
    if (!time_.one_in(4)) run_for(kDefaultInterval);
    for (std::uint64_t count = 1 + time_.below(2); count > 0; --count) {
      if (time_.one_in(2)) run_for(time_.between(0, 10'000));
      begin_fault(time_.one_in(2) ? time_.between(100, 16'000) : time_.between(31'000, time_.one_in(4) ? 90'000 : 35'000));
      await_calm();
    }
  }

  /// In a burst, each fault hits the recovery from the previous one.
  void overlapping_faults() {
    submit_jobs(time_.one_in(3) ? Duration(3000) : kDefaultInterval);
    const bool is_burst = time_.one_in(2);
    for (std::uint64_t count = 2 + time_.below(is_burst ? 16 : 6); count > 0; --count) {
      run_for(time_.between(0, is_burst ? 100 : 12'000));
      begin_fault(time_.one_in(20) ? time_.between(100'000, 140'000) : time_.between(10, is_burst && time_.one_in(2) ? 2000 : 25'000));
    }
    await_calm();
  }

  std::optional<Fault::Kind> only_;
  World world_;
  SimulatedTime& time_ = world_.time;
  Referee referee_{world_};
  std::deque<Fault> faults_;
};

}  // namespace

RunReport simulate(const Scenario& scenario) { return Run(scenario).play(); }

void check_seeds(const Seeds& seeds) {
  RunReport total;
  for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    INFO("WEIR_SEED=" << seed);
    const RunReport report = simulate({.seed = seed, .trace = seeds.replay ? &std::cout : nullptr});
    if (report.violation) FAIL_CHECK("WEIR_SEED=" << seed << ": " << report.violation->text);
    total.faults += report.faults;
    total.restarts += report.restarts;
    total.longest_stall = std::max(total.longest_stall, report.longest_stall);
  }
  std::cout << seeds.count << " seeds: " << total.faults << " faults, " << total.restarts
            << " restarts; the longest stall after a single fault was " << total.longest_stall.count() << " ms\n";
  if (!seeds.replay) CHECK(total.restarts > seeds.count / 2);
}

}  // namespace weir::testing::cluster
