// An interval join must give what a nested loop over all records gives, key by key in the same order, whatever the interval, the
// order of records, the size of batches and the parallelism, and wherever it is interrupted and restored.
#include <doctest/doctest.h>

#include <map>
#include <random>
#include <sstream>

#include <weir/operators/interval_join.hpp>
#include <weir/operators/operators.hpp>

#include "support/effort.hpp"
#include "support/operator_driver.hpp"
#include "support/task_harness.hpp"

namespace weir::testing {
namespace {

struct Event {
  std::int64_t key = 0;
  std::int64_t number = 0;  // the first is 1
  friend auto operator<=>(const Event&, const Event&) = default;
};
WEIR_RECORD(Event, key, number);

/// The numbers of a left and a right event; 0 where there is none.
struct Pair {
  std::int64_t key = 0;
  std::int64_t left = 0;
  std::int64_t right = 0;
  friend auto operator<=>(const Pair&, const Pair&) = default;
};
WEIR_RECORD(Pair, key, left, right);

Pair pair_of(const Event* left, const Event* right) {
  return {left ? left->key : right->key, left ? left->number : 0, right ? right->number : 0};
}

struct Output {
  std::map<std::int64_t, Rows<Pair>> results;  // by key, in order
  Rows<Event> late[2];

  void add(const Pair& pair, EventTime time) { results[pair.key].push_back({pair, time.ms}); }

  friend bool operator==(const Output& a, const Output& b) {
    return a.results == b.results && sorted(a.late[0]) == sorted(b.late[0]) && sorted(a.late[1]) == sorted(b.late[1]);
  }
  friend std::ostream& operator<<(std::ostream& out, const Output& output) {
    for (const auto& [key, results] : output.results) out << results << ' ';
    return out << "late: " << sorted(output.late[0]) << ' ' << sorted(output.late[1]);
  }
};

/// Joins by definition: forgets nothing and looks at everything.
class Reference {
 public:
  Reference(const Interval& interval, JoinKind kind)
      : sides_{{interval.lower, interval.upper, keeps_left(kind), {}}, {-interval.upper, -interval.lower, keeps_right(kind), {}}} {}

  void add(int side, const Event& event, EventTime time, Output& out) {
    if (time <= watermark_) return out.late[side].push_back({event, time.ms});
    Side& own = sides_[side];
    own.kept.push_back({event, time});
    for (Kept* partner : sides_[1 - side].in_order()) {
      if (partner->event.key != event.key || partner->time < time + own.from || partner->time > time + own.to) continue;
      partner->settled = own.kept.back().settled = true;
      out.add(side == 0 ? pair_of(&event, &partner->event) : pair_of(&partner->event, &event), std::max(time, partner->time));
    }
    tell_alone(out);
  }

  void advance(EventTime watermark, Output& out) {
    watermark_ = watermark;
    tell_alone(out);
  }

 private:
  struct Kept {
    Event event;
    EventTime time;
    bool settled = false;  // has had a partner, or has been told of as one without
  };
  struct Side {
    Duration from;  // partners are later by this
    Duration to;    // up to this
    bool keeps;
    std::vector<Kept> kept;

    std::vector<Kept*> in_order() {
      std::vector<Kept*> all;
      for (Kept& one : kept) all.push_back(&one);
      std::stable_sort(all.begin(), all.end(), [](const Kept* a, const Kept* b) { return a->time < b->time; });
      return all;
    }
  };

  void tell_alone(Output& out) {
    struct Alone {
      EventTime due;
      EventTime time;
      Pair pair;
    };
    std::vector<Alone> alone;
    for (Side& side : sides_) {
      for (Kept* one : side.in_order()) {
        const EventTime due = one->time + side.to;
        if (one->settled || due > watermark_) continue;
        one->settled = true;
        const bool left = &side == &sides_[0];
        if (side.keeps) alone.push_back({due, one->time, pair_of(left ? &one->event : nullptr, left ? nullptr : &one->event)});
      }
    }
    std::stable_sort(alone.begin(), alone.end(), [](const Alone& a, const Alone& b) { return a.due < b.due; });
    for (const Alone& one : alone) out.add(one.pair, std::max(one.time, one.due));
  }

  Side sides_[2];
  EventTime watermark_ = EventTime::min();
};

/// The join at some parallelism, interrupted at random.
class Job {
 public:
  Job(OperatorFactory make, std::mt19937_64& random) : make_(std::move(make)), random_(random) { start(1, {}); }

  void process(const Rows<Event>& events, std::uint32_t side) {
    const auto tasks = static_cast<std::uint32_t>(drivers_.size());
    std::vector<std::unique_ptr<Batch<Event>>> batches(tasks);
    for (const auto& [event, time] : events) {
      const std::uint32_t task = task_of_group(key_group_of(hash_of(event.key), kDefaultKeyGroups), tasks, kDefaultKeyGroups);
      if (!batches[task]) batches[task] = std::make_unique<Batch<Event>>();
      batches[task]->push(event, EventTime{time});
    }
    for (std::uint32_t task = 0; task < tasks; ++task) {
      if (batches[task]) drivers_[task]->process(std::move(batches[task]), side);
    }
    if (random_() % 4 == 0) interrupt();
  }

  void advance(EventTime watermark) {
    watermark_ = watermark;
    if (random_() % 2 == 0) {
      // Some tasks have got on with it when the snapshot is taken.
      for (auto& driver : drivers_) {
        for (auto steps = random_() % 6; steps > 0 && driver->step_watermark(watermark) == Progress::More; --steps) {}
      }
      interrupt();
    }
    for (auto& driver : drivers_) finish_watermark(*driver);
  }

  Output take() {
    collect();
    return std::exchange(output_, {});
  }

 private:
  void finish_watermark(OperatorDriver& driver) {
    while (driver.step_watermark(watermark_) == Progress::More) {}
  }

  void collect() {
    for (auto& driver : drivers_) {
      for (const auto& [pair, time] : driver->take<Pair>(0)) output_.add(pair, time);
      for (std::uint32_t side : {0, 1}) {
        for (const auto& [event, time] : driver->take<Event>(side + 1)) output_.late[side].push_back({event, time.ms});
      }
    }
  }

  /// Takes a snapshot, and every other time goes on from it with as many or other tasks.
  void interrupt() {
    const auto mode = stored_.empty() || random_() % 3 == 0 ? SnapshotMode::Full : SnapshotMode::Delta;
    if (mode == SnapshotMode::Full) stored_.clear();
    for (auto& driver : drivers_) stored_.push_back(driver->snapshot(mode));
    if (random_() % 2 == 0) return;
    collect();
    start(1 + static_cast<std::uint32_t>(random_() % 3), std::exchange(stored_, {}));
  }

  void start(std::uint32_t tasks, const std::vector<TaskSnapshot>& stored) {
    drivers_.clear();
    const std::uint64_t backend = random_() % 4;
    for (std::uint32_t task = 0; task < tasks; ++task) {
      DriverOptions options{task, tasks, random_(), watermark_, 0};
      if (options.disk && backend == 0) options.disk = nullptr;  // either backend restores the other's checkpoints
      if (options.disk && backend == 1) options.disk = memory_disk(1 << 30);
      drivers_.push_back(std::make_unique<OperatorDriver>(make_, options, stored));
      if (watermark_ != EventTime::min()) finish_watermark(*drivers_.back());  // as a task does
    }
  }

  OperatorFactory make_;
  std::mt19937_64& random_;
  EventTime watermark_ = EventTime::min();
  std::vector<std::unique_ptr<OperatorDriver>> drivers_;
  std::vector<TaskSnapshot> stored_;
  Output output_;
};

void check_case(JoinKind kind, std::uint64_t seed) {
  std::mt19937_64 random(seed);
  const auto below = [&](std::int64_t bound) { return static_cast<std::int64_t>(random() % static_cast<std::uint64_t>(bound)); };
  const std::int64_t scale = std::int64_t{1} << below(14);  // milliseconds: records lie some of these apart
  Interval interval{.lower = Duration((below(40) - 20) * scale)};
  interval.upper = interval.lower + Duration(below(30) * scale);
  const bool many = seed % 8 == 0;
  const std::int64_t keys = many ? 1 + below(2) : 1 + below(12);
  const std::int64_t disorder = (1 + below(40)) * scale;
  CAPTURE(seed);
  CAPTURE(interval.lower.count());
  CAPTURE(interval.upper.count());

  Reference reference(interval, kind);
  Job job(operator_of<Event, Event>([&](auto left, auto right) {
            return left.key_by(&Event::key).interval_join("join", right.key_by(&Event::key), interval, kind, pair_of);
          }),
          random);
  std::int64_t now = below(1000) - 500;
  std::int64_t watermark = now - disorder;
  std::int64_t number = 0;
  for (int step = 0; step < 40; ++step) {
    Output expected;
    std::ostringstream what;
    if (random() % 3 != 0) {
      const int side = static_cast<int>(random() % 2);
      Rows<Event> events(static_cast<std::size_t>(below(many ? 100 : 20)));
      for (auto& [event, time] : events) {
        event = {below(keys), ++number};
        time = now - below(disorder) + below(3);
        reference.add(side, event, {time}, expected);
      }
      what << "side " << side << ": " << events;
      job.process(events, static_cast<std::uint32_t>(side));
    } else {
      watermark = std::max(watermark, now - below(disorder));
      if (step == 39) watermark = EventTime::max().ms;
      what << "watermark " << watermark;
      reference.advance({watermark}, expected);
      job.advance({watermark});
    }
    const std::string input = what.str();
    CAPTURE(step);
    CAPTURE(input);
    const Output found = job.take();
    REQUIRE(found == expected);
    now += random() % 16 == 0 ? below(100) * 1'000'000'000'000 : below(12) * scale;  // at times thousands of years
  }
}

void check(JoinKind kind) {
  for (std::uint64_t seed = 1; seed <= effort(70, 200); ++seed) check_case(kind, seed);
}

}  // namespace

TEST_CASE("inner interval joins are what a nested loop gives") { check(JoinKind::Inner); }
TEST_CASE("left interval joins are what a nested loop gives") { check(JoinKind::Left); }
TEST_CASE("right interval joins are what a nested loop gives") { check(JoinKind::Right); }
TEST_CASE("full interval joins are what a nested loop gives") { check(JoinKind::Full); }

}  // namespace weir::testing
