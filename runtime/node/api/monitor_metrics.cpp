#include <weir/node/monitor_metrics.hpp>

#include <deque>
#include <map>
#include <optional>
#include <string>

#include <weir/node/monitor_view.hpp>

namespace weir {
namespace {

using Labels = MetricsText::Labels;
using Sampled = std::optional<double>;

Labels with_label(Labels labels, std::string_view name, std::string_view value) {
  labels.emplace_back(name, value);
  return labels;
}

template <class Number>
Sampled sampled(const std::optional<Number>& number, double unit = 1) {
  return number ? Sampled(static_cast<double>(*number) * unit) : std::nullopt;
}

constexpr double kMillisecond = 1e-3;
double seconds_of_ns(std::uint64_t ns) { return static_cast<double>(ns) / 1e9; }

/// A set of labelled objects of one type, from which metric families are written.
template <class Thing>
class Measured {
 public:
  explicit Measured(MetricsText& text) : text_(text) {}

  /// The object and the label strings must outlive this set.
  void add(Labels labels, const Thing& thing) { all_.emplace_back(std::move(labels), &thing); }

  /// Writes a family; names that end in _total are counters. `write(labels, thing)` writes the samples of one object.
  template <class Write>
  void each(std::string_view name, std::string_view help, Write write) const {
    text_.family(name, name.ends_with("_total") ? MetricsText::Type::Counter : MetricsText::Type::Gauge, help);
    for (const auto& [labels, thing] : all_) write(labels, *thing);
  }
  /// Writes a family with one sample for each object for which `value` returns one.
  template <class Value>
  void one(std::string_view name, std::string_view help, Value value) const {
    each(name, help, [&](const Labels& labels, const Thing& thing) {
      if (const Sampled found = value(thing)) text_.sample(labels, *found);
    });
  }

 private:
  MetricsText& text_;
  std::vector<std::pair<Labels, const Thing*>> all_;
};

void write_cause(MetricsText& text, const Labels& labels, const api::HealthInfo& health) {
  const std::string cause = health.cause.value_or("");
  text.sample(with_label(with_label(labels, "level", health.level), "cause", cause), 1);
}

void write_latency(MetricsText& text, const Labels& labels, const std::optional<api::LatencyInfo>& latency_ms) {
  if (!latency_ms) return;
  text.sample(with_label(labels, "quantile", "0.5"), latency_ms->p50 * kMillisecond);
  text.sample(with_label(labels, "quantile", "0.99"), latency_ms->p99 * kMillisecond);
  text.sample(with_label(labels, "quantile", "0.999"), latency_ms->p999 * kMillisecond);
}

struct JobReadings {
  const JobRecord& record;
  const LiveJob* live;  // null once it has ended
  const WatchedJob* watched;
  api::HealthInfo health;
  api::JobRates rates = {};
  api::FlowInfo flow = {};
};

void write_job_health(MetricsText& text, const Measured<JobReadings>& jobs) {
  using Job = const JobReadings&;
  jobs.each("weir_job_health", "The job's diagnosis; always 1.",
            [&](const Labels& labels, Job job) { write_cause(text, labels, job.health); });
  jobs.one("weir_job_health_since_timestamp_seconds", "Start time of the diagnosed problem, in seconds since 1970.",
           [](Job job) { return sampled(job.health.since_ms, kMillisecond); });
  jobs.one("weir_job_headroom_ratio", "Ratio of sustainable to current load of a healthy job.",
           [](Job job) { return job.health.headroom; });
  jobs.one("weir_job_lag_records", "Records that the job's sources have yet to read.",
           [](Job job) { return sampled(job.rates.lag.value_or(api::LagInfo{}).records); });
  jobs.one("weir_job_lag_seconds", "How long the oldest unread record has been waiting.",
           [](Job job) { return job.rates.lag.value_or(api::LagInfo{}).seconds; });
  jobs.each("weir_job_latency_seconds", "Recent latency from the reading of a record to its arrival at a sink.",
            [&](const Labels& labels, Job job) { write_latency(text, labels, job.rates.latency_ms); });
  jobs.each("weir_vertex_hot_key_ratio", "Fraction of a vertex's records that have its most frequent key.",
            [&](const Labels& labels, Job job) {
              for (const api::VertexFlow& vertex : job.flow.vertices) {
                if (vertex.hot_key) text.sample(with_label(labels, "vertex", vertex.name), vertex.hot_key->share);
              }
            });
}

void write_job_checkpoints(const Measured<JobReadings>& jobs, std::int64_t now_ms) {
  using Job = const JobReadings&;
  const auto journal = [](Job job) { return job.live != nullptr && job.watched != nullptr ? job.live->journal.get() : nullptr; };
  jobs.one("weir_job_checkpoint_failures_total", "Checkpoints that failed under the current leader.",
           [&](Job job) { return journal(job) ? Sampled(journal(job)->failed_checkpoints()) : std::nullopt; });
  jobs.one("weir_job_checkpoint_in_progress_seconds", "The age of the checkpoint that is in progress.", [&](Job job) -> Sampled {
    if (journal(job) == nullptr || !journal(job)->open()) return {};
    return static_cast<double>(now_ms - job.watched->observed()->wall_ms_of(journal(job)->open()->triggered)) * kMillisecond;
  });
  jobs.one("weir_job_checkpoint_interval_seconds", "The longest time between two checkpoints, unless the job is idle.",
           [](Job job) -> Sampled {
             if (job.record.ended() || !job.record.plan.checkpoint_interval) return {};
             return std::chrono::duration<double>(*job.record.plan.checkpoint_interval).count();
           });
}

void write_workers(const Measured<WorkerSight>& workers) {
  workers.one("weir_worker_memory_bytes", "Memory that the job's process on a node has allocated.",
              [](const WorkerSight& worker) { return Sampled(worker.memory_bytes); });
  workers.one("weir_worker_memory_limit_bytes", "Memory limit of the job's process on a node; allocations beyond it fail.",
              [](const WorkerSight& worker) { return worker.memory_limit_bytes != 0 ? Sampled(worker.memory_limit_bytes) : std::nullopt; });
}

template <class Edge>
Sampled bytes_of_edges(const std::vector<Edge>& edges) {
  Sampled sum;
  for (const Edge& edge : edges) {
    if (edge.bytes) sum = sum.value_or(0) + static_cast<double>(*edge.bytes);
  }
  return sum;
}

void write_task_totals(const Measured<wire::TaskFigures>& tasks, std::int64_t now_ms) {
  using Figures = wire::TaskFigures;
  const auto number = [&](std::string_view name, std::string_view help, std::uint64_t Figures::* member) {
    tasks.one(name, help, [member](const Figures& task) { return Sampled(task.*member); });
  };
  const auto seconds = [&](std::string_view name, std::string_view help, std::uint64_t Figures::* ns) {
    tasks.one(name, help, [ns](const Figures& task) { return Sampled(seconds_of_ns(task.*ns)); });
  };
  number("weir_task_records_in_total", "Records that the task received from other tasks.", &Figures::records_in);
  number("weir_task_records_out_total", "Records that the task sent to other tasks.", &Figures::records_out);
  number("weir_task_records_read_total", "Records that the task's source read.", &Figures::records_read);
  number("weir_task_records_written_total", "Records that the task's sinks wrote.", &Figures::records_written);
  number("weir_task_records_dropped_total", "Records that were dropped on unconsumed outputs of the task, excluding late records.",
         &Figures::records_dropped);
  seconds("weir_task_busy_seconds_total", "Time that the task was busy.", &Figures::busy_ns);
  seconds("weir_task_held_back_seconds_total", "Time that the task was backpressured.", &Figures::held_back_ns);
  seconds("weir_task_idle_seconds_total", "Time that the task waited for input.", &Figures::idle_ns);
  seconds("weir_task_full_seconds_total", "Time that the task accepted no input because its asynchronous operator or its sink was full.",
          &Figures::refusing_ns);
  seconds("weir_task_async_used_seconds_total", "Time weighted by the fraction of capacity that the task's asynchronous operator used.",
          &Figures::capacity_used_ns);
  seconds("weir_task_longest_pause_seconds", "The longest single step of a snapshot, in this attempt.", &Figures::longest_pause_ns);
  tasks.one("weir_task_blocked", "Whether the task is backpressured.", [](const Figures& task) { return Sampled(task.blocked ? 1 : 0); });
  number("weir_task_state_bytes", "Size of the task's state.", &Figures::state_bytes);
  tasks.one("weir_task_watermark_lag_seconds",
            "How far the task's watermark is behind the clock; absent while it has none and after the end.",
            [now_ms](const Figures& task) -> Sampled {
              if (task.watermark_ms == EventTime::min().ms || task.watermark_ms == EventTime::max().ms) return {};
              return (static_cast<double>(now_ms) - static_cast<double>(task.watermark_ms)) / 1e3;
            });
}

void write_task_flow(MetricsText& text, const Measured<wire::TaskFigures>& tasks) {
  using Task = const wire::TaskFigures&;
  tasks.each("weir_task_time_seconds_total", "The task's time, broken down by activity.", [&](const Labels& labels, Task task) {
    const StateTimes& time = task.time;
    if (time.total_ns() == 0) return;
    const auto write = [&](std::string_view state, std::uint64_t ns) {
      text.sample(with_label(labels, "state", state), seconds_of_ns(ns));
    };
    write("busy", time.busy_ns);
    write("cpu_wait", time.core_ns);
    write("backpressured", time.backpressured_ns);
    write("disk", time.disk_ns);
    write("external", time.blocking_ns + time.server_ns);
    write("idle", time.idle_ns);
  });
  tasks.one("weir_task_bytes_in_total", "An estimate of the bytes that the task received.",
            [](Task task) { return bytes_of_edges(task.inputs); });
  tasks.one("weir_task_bytes_out_total", "An estimate of the bytes that the task sent.",
            [](Task task) { return bytes_of_edges(task.outputs); });
  tasks.one("weir_task_queued_batches", "Batches that are queued for the task.", [](Task task) {
    Sampled sum;
    for (const wire::InputFigures& input : task.inputs) sum = sum.value_or(0) + input.queued_batches;
    return sum;
  });
}

void write_task_rates(MetricsText& text, const Measured<api::TaskFlow>& tasks) {
  using Task = const api::TaskFlow&;
  tasks.each("weir_task_latency_seconds", "Recent latency from the reading of a record to its arrival at a sink of the task.",
             [&](const Labels& labels, Task task) { write_latency(text, labels, task.latency_ms); });
  tasks.each("weir_task_watermark_holder", "The split or upstream task that holds back the task's watermark; always 1.",
             [&](const Labels& labels, Task task) {
               if (task.watermark_holder) text.sample(with_label(labels, "holder", *task.watermark_holder), 1);
             });
  tasks.one("weir_task_hot_key_ratio", "Fraction of the task's output records that have its most frequent key.",
            [](Task task) { return task.hot_key ? Sampled(task.hot_key->share) : std::nullopt; });
  tasks.each("weir_task_checkpoint_seconds", "Duration of each phase of the last checkpoint that the task stored.",
             [&](const Labels& labels, Task task) {
               if (!task.checkpoint) return;
               text.sample(with_label(labels, "phase", "align"), task.checkpoint->align_ms * kMillisecond);
               text.sample(with_label(labels, "phase", "write"), task.checkpoint->write_ms * kMillisecond);
               text.sample(with_label(labels, "phase", "store"), task.checkpoint->store_ms * kMillisecond);
             });
  tasks.one("weir_task_checkpoint_bytes", "Bytes that the task wrote for its last checkpoint.",
            [](Task task) { return task.checkpoint ? Sampled(task.checkpoint->bytes) : std::nullopt; });
}

void write_operator_flow(const Measured<OperatorProfile>& operators) {
  using One = const OperatorProfile&;
  operators.one("weir_operator_records_in_total", "Records that the operator received.", [](One one) { return Sampled(one.records_in); });
  operators.one("weir_operator_records_out_total", "Records that the operator emitted.", [](One one) { return Sampled(one.records_out); });
  operators.one("weir_operator_time_seconds_total", "The operator's share of its task's time, estimated by sampling.",
                [](One one) { return Sampled(seconds_of_ns(one.time.total_ns())); });
  operators.one("weir_operator_state_bytes", "Size of the operator's state.", [](One one) { return Sampled(one.state_bytes); });
  operators.one("weir_operator_lag_records", "Records that the source has yet to read in this task.",
                [](One one) { return one.lag ? sampled(one.lag->records) : std::nullopt; });
  operators.one("weir_operator_lag_bytes", "Bytes that the source has yet to read, or the sink to write, in this task.", [](One one) {
    if (one.unwritten) return Sampled(one.unwritten->bytes);
    return one.lag ? sampled(one.lag->bytes) : std::nullopt;
  });
  operators.one("weir_operator_lag_seconds", "How long the oldest unread record of a source, or unwritten one of a sink, has been waiting.",
                [](One one) {
                  if (one.unwritten) return Sampled(one.unwritten->seconds);
                  return one.lag ? one.lag->seconds : std::nullopt;
                });
  operators.one("weir_operator_calls_total", "Asynchronous calls that have completed.",
                [](One one) { return one.calls ? Sampled(one.calls->times.count) : std::nullopt; });
  operators.one("weir_operator_call_seconds_total", "Total duration of the completed asynchronous calls.",
                [](One one) { return one.calls ? Sampled(one.calls->times.sum_ns / 1e9) : std::nullopt; });
  operators.one("weir_operator_calls_in_flight", "Asynchronous calls that are in flight.",
                [](One one) { return one.calls ? Sampled(one.calls->under_way) : std::nullopt; });
}

/// The metrics that job code defines: one family for all of a kind and name.
using OwnMetrics = std::map<std::pair<MetricKind, std::string>, std::vector<std::pair<Labels, const MetricFigures*>>>;

/// The kind is part of the family's name, since two jobs may each give the same name to another kind.
void write_own_metrics(MetricsText& text, const OwnMetrics& families) {
  using Type = MetricsText::Type;
  for (const auto& [family, samples] : families) {
    const auto& [kind, name] = family;
    const std::string help = "The " + std::string(name_of(kind)) + " '" + name + "', which is defined by job code.";
    switch (kind) {
      case MetricKind::Counter: text.family("weir_counter_" + name + "_total", Type::Counter, help); break;
      case MetricKind::Gauge: text.family("weir_gauge_" + name, Type::Gauge, help); break;
      case MetricKind::Histogram: text.family("weir_histogram_" + name, Type::Histogram, help); break;
    }
    for (const auto& [labels, metric] : samples) {
      if (kind == MetricKind::Histogram) text.sample(labels, {metric->bounds, metric->buckets, metric->value});
      else text.sample(labels, kind == MetricKind::Gauge ? metric->value : static_cast<double>(metric->count));
    }
  }
}

/// The jobs, workers, tasks and operators that have samples, and the storage for their labels.
struct MeasuredJobs {
  explicit MeasuredJobs(MetricsText& text) : jobs(text), workers(text), tasks(text), task_rates(text), operators(text), late(text) {}

  void add(JobReadings read) {
    const JobReadings& job = readings.emplace_back(std::move(read));
    const Labels of_job{{"job", keep(std::to_string(job.record.id))}, {"job_name", job.record.spec.name}};
    jobs.add(of_job, job);
    if (job.live == nullptr || !job.live->shape) return;
    if (job.watched != nullptr) {
      for (const WorkerSight& worker : job.watched->workers()) workers.add(with_label(of_job, "node_name", worker.node), worker);
    }
    const JobShape& shape = *job.live->shape;
    for (const auto& [number, task] : job.live->figures) {
      if (number >= shape.tasks.size()) continue;
      Labels labels = with_label(of_job, "task", keep(std::to_string(number)));
      labels.emplace_back("vertex", keep(shape.vertex_name(shape.tasks[number].vertex)));
      labels.emplace_back("index", keep(std::to_string(shape.tasks[number].index)));
      tasks.add(labels, task);
      if (job.watched != nullptr) task_rates.add(labels, flows.emplace_back(job.watched->monitor().task(number)));
      for (const OperatorProfile& one : task.chain) operators.add(with_label(labels, "operator", one.name), one);
      for (const OperatorFigures& one : task.operators) {
        const Labels of_operator = with_label(labels, "operator", one.name);
        if (one.late) late.add(of_operator, *one.late);
        for (const MetricFigures& metric : one.metrics) own[{metric.kind, metric.name}].emplace_back(of_operator, &metric);
      }
    }
  }
  std::string_view keep(std::string text) { return texts.emplace_back(std::move(text)); }

  std::deque<std::string> texts;
  std::deque<JobReadings> readings;
  std::deque<api::TaskFlow> flows;
  Measured<JobReadings> jobs;
  Measured<WorkerSight> workers;
  Measured<wire::TaskFigures> tasks;
  Measured<api::TaskFlow> task_rates;
  Measured<OperatorProfile> operators;
  Measured<std::uint64_t> late;
  OwnMetrics own;
};

}  // namespace

void write_machine_metrics(MetricsText& text, const std::vector<api::NodeInfo>& nodes) {
  using Machine = api::MachineInfo;
  Measured<api::HealthInfo> problems(text);
  Measured<Machine> machines(text);
  for (const api::NodeInfo& node : nodes) {
    const Labels labels{{"node", node.id}, {"node_name", node.name}};
    if (node.problem) problems.add(labels, *node.problem);
    if (node.machine) machines.add(labels, *node.machine);
  }
  problems.each("weir_node_problem", "The node's diagnosed problem; always 1.",
                [&](const Labels& labels, const api::HealthInfo& problem) { write_cause(text, labels, problem); });
  const auto gauge = [&](std::string_view name, std::string_view help, auto member) {
    machines.one(name, help, [member](const Machine& machine) { return sampled(machine.*member); });
  };
  machines.one("weir_node_start_timestamp_seconds", "When the node started, in seconds since 1970.",
               [](const Machine& machine) { return Sampled(static_cast<double>(machine.up_since_ms) * kMillisecond); });
  gauge("weir_node_cores", "Cores that the node may use.", &Machine::cores);
  gauge("weir_node_cpu_ratio", "Fraction of the node's cores that is in use.", &Machine::cpu);
  gauge("weir_node_memory_used_bytes", "Memory in use, without caches.", &Machine::memory_used_bytes);
  gauge("weir_node_memory_bytes", "Memory of the machine, or the limit of the node's cgroup.", &Machine::memory_bytes);
  gauge("weir_node_disk_free_bytes", "Free space on the file system that holds the node's checkpoints.", &Machine::disk_free_bytes);
  gauge("weir_node_disk_bytes", "Size of the file system that holds the node's checkpoints.", &Machine::disk_bytes);
  gauge("weir_node_disk_write_bytes_per_second", "Write rate of the node's checkpoint device.", &Machine::disk_write_bytes_per_s);
  gauge("weir_node_network_in_bytes_per_second", "Bytes received per second, excluding loopback.", &Machine::network_in_bytes_per_s);
  gauge("weir_node_network_out_bytes_per_second", "Bytes sent per second, excluding loopback.", &Machine::network_out_bytes_per_s);
}

void write_monitor_metrics(MetricsText& text, const JobHost& host) {
  MeasuredJobs all(text);
  for (const JobRecord* record : host.records()) {
    const bool failed_lately = record->failed() && record->ended_ms + JobHistory::kSpan.count() > host.now_ms();
    if (record->ended() && !failed_lately) continue;
    const WatchedJob* watched = host.watched(record->id);
    JobReadings job{*record, record->ended() ? nullptr : host.live(record->id), watched, health_of(*record, watched)};
    if (watched != nullptr && !record->ended()) {
      job.rates = watched->monitor().rates();
      job.flow = watched->monitor().flow();
    }
    all.add(std::move(job));
  }
  write_task_totals(all.tasks, host.now_ms());
  write_job_health(text, all.jobs);
  write_job_checkpoints(all.jobs, host.now_ms());
  write_workers(all.workers);
  write_task_flow(text, all.tasks);
  write_task_rates(text, all.task_rates);
  write_operator_flow(all.operators);
  all.late.one("weir_operator_records_late_total", "Late records that the operator dropped because nothing reads them.",
               [](std::uint64_t records) { return Sampled(records); });
  write_own_metrics(text, all.own);
}

}  // namespace weir
