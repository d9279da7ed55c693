// From push to callback through a keyed count, beside the same work in two plain CAF actors. usage: push_bench [ROUNDS]
//
// The CAF actors have no backpressure, replay or checkpoints. The producer yields its core between pushes. If it spins instead, it competes
// with the job's threads for the cores, and the 99th percentile rises to milliseconds.
#include <cstdio>
#include <future>
#include <thread>
#include <unordered_map>

#include <caf/all.hpp>

#include <weir/embedding/embedding.hpp>

struct Tick {
  std::int64_t key = 0;
  std::int64_t pushed_ns = 0;
  std::int64_t count = 0;
};
WEIR_RECORD(Tick, key, pushed_ns, count);
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(std::vector<Tick>)

namespace {

constexpr std::int64_t kKeys = 10'000;

std::int64_t now_ns() { return std::chrono::steady_clock::now().time_since_epoch().count(); }

struct Load {
  std::size_t records;
  std::size_t batch;
  std::int64_t interval_ns;  // between records; 0: as fast as possible
};

double quantile_us(std::vector<std::int64_t>& nanos, double share) {
  std::ranges::sort(nanos);
  return static_cast<double>(nanos[static_cast<std::size_t>(share * static_cast<double>(nanos.size()))]) / 1e3;
}

class Trial {
 public:
  explicit Trial(Load load) : load_(load), latencies_(load.interval_ns == 0 ? 0 : load.records), delays_(latencies_) {}

  void receive(const Tick& tick) {
    if (load_.interval_ns != 0) latencies_[received_] = now_ns() - tick.pushed_ns;
    if (++received_ == load_.records) done_.set_value();
  }

  /// A stalled producer would hide latency, so it is also counted from when each record was due.
  template <class Push>
  void run(const char* name, const Push& push) {
    std::vector<Tick> batch(load_.batch);
    const std::int64_t began = now_ns();
    const std::clock_t cpu = std::clock();
    for (std::int64_t sent = 0; std::cmp_less(sent, load_.records);) {
      const std::int64_t due = began + sent * load_.interval_ns;
      std::int64_t now = now_ns();
      for (; now < due; now = now_ns()) std::this_thread::yield();
      if (load_.interval_ns != 0) delays_[static_cast<std::size_t>(sent)] = now - due;
      for (Tick& tick : batch) tick = {sent++ % kKeys, now};
      push(batch);
    }
    done_.get_future().wait();
    const auto records = static_cast<double>(load_.records);
    if (load_.interval_ns == 0) {
      std::printf("%-22s batches of %4zu: %5.1f million records/s, %.0f ns of CPU each\n", name, load_.batch,
                  1e3 * records / static_cast<double>(now_ns() - began), 1e3 * static_cast<double>(std::clock() - cpu) / records);
      return;
    }
    std::ranges::transform(delays_, latencies_, delays_.begin(), std::plus());
    std::printf("%-22s 100,000 records/s: p50 %.0f us, p99 %.0f us, p99 from the due time %.0f us\n", name, quantile_us(latencies_, 0.5),
                quantile_us(latencies_, 0.99), quantile_us(delays_, 0.99));
  }

 private:
  const Load load_;
  std::vector<std::int64_t> latencies_;
  std::vector<std::int64_t> delays_;  // of the producer
  alignas(64) std::size_t received_ = 0;
  std::promise<void> done_;
};

struct CountTicks {
  using Out = Tick;
  weir::Value<std::int64_t> count;
  void open(weir::KeyedState& state) { count = state.value<std::int64_t>("count"); }
  void process(Tick tick, auto& context) {
    count.set(tick.count = count ? *count + 1 : 1);
    context.emit(tick);
  }
};

void run_weir(const char* name, Load load, std::uint32_t threads) {
  Trial trial(load);
  const weir::Inlet<Tick> inlet;
  const auto build = [&](weir::Pipeline& pipeline, const weir::Options&) {
    const weir::Callback receive([&](const Tick& tick) { trial.receive(tick); });
    pipeline.source("ticks", inlet).key_by(&Tick::key).process("count", CountTicks{}).sink("out", receive);
  };
  const auto job = weir::Admin::start("bench", build, {.threads = threads, .checkpoint_interval = std::chrono::seconds(1)});
  inlet.position();
  trial.run(name, [&](const std::vector<Tick>& batch) { inlet.push_all(batch); });
}

/// Has no backpressure, no replay and no checkpoints.
void run_caf(const char* name, Load load, std::size_t threads) {
  Trial trial(load);
  caf::actor_system_config config;
  config.set("scheduler.max-threads", threads).set("scheduler.policy", caf::atom("sharing"));
  caf::actor_system system(config);
  const auto count = [](caf::event_based_actor*, Trial* results) -> caf::behavior {
    return {[results, counts = std::unordered_map<std::int64_t, std::int64_t>()](const std::vector<Tick>& batch) mutable {
      for (const Tick& tick : batch) results->receive({tick.key, tick.pushed_ns, ++counts[tick.key]});
    }};
  };
  const auto forward = [](caf::event_based_actor* self, const caf::actor& next) -> caf::behavior {
    return {[self, next](std::vector<Tick>& batch) { self->send(next, std::move(batch)); }};
  };
  const caf::actor source = system.spawn(forward, system.spawn(count, &trial));
  trial.run(name, [&](const std::vector<Tick>& batch) { caf::anon_send(source, batch); });
}

}  // namespace

int main(int argc, char** argv) {
  for (int round = argc > 1 ? std::stoi(argv[1]) : 5; round > 0; --round) {
    for (const Load load : {Load{300'000, 1, 10'000}, Load{30'000'000, 1000, 0}, Load{2'000'000, 1, 0}}) {
      run_weir("Weir, 1 thread", load, 1);
      run_caf("CAF, 1 thread", load, 1);
      run_weir("Weir, 2 threads", load, 2);
      run_caf("CAF, 2 threads", load, 2);
    }
  }
}
