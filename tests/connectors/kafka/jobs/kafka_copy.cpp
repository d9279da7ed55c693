// Reads numbered events from a topic, counts them by key, and writes each of them to a file, so that a test can see what was read how often.
#include <weir/kafka/kafka.hpp>
#include <weir/weir.hpp>

struct Event {
  std::int64_t n = 0;
  weir::EventTime at;
};
WEIR_RECORD(Event, n, at);

struct Seen {
  std::int64_t n = 0;
  std::int64_t count = 0;  // of its key, so far
};
WEIR_RECORD(Seen, n, count);

struct CountOfKey {
  using Out = Seen;
  weir::Value<std::int64_t> count;

  void open(weir::KeyedState& state) { count = state.value<std::int64_t>("count"); }
  void process(const Event& event, auto& context) {
    count.set((count ? *count : 0) + 1);
    context.emit({event.n, *count});
  }
};

WEIR_JOB(kafka_copy) {
  weir::Kafka<Event> events{.brokers = options.get("brokers"), .topic = options.get("topic")};
  events.look_every = std::chrono::seconds(1);
  if (options.get("until", {.fallback = "stopped", .choices = {"stopped", "now"}}) == "now") events.end = weir::KafkaEnd::Now;
  if (options.get("from", {.fallback = "beginning", .choices = {"beginning", "end"}}) == "end") events.start = weir::KafkaStart::end();

  pipeline.source("events", events)
      .key_by([](const Event& event) { return event.n % 10; })
      .process("count", CountOfKey{})
      .global()
      .sink("file", weir::CsvFile{.path = options.get("output")}, {.parallelism = 1});
}
