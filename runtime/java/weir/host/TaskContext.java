package weir.host;

import java.io.File;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.flink.api.common.TaskInfo;
import org.apache.flink.api.common.TaskInfoImpl;
import org.apache.flink.metrics.Counter;
import org.apache.flink.metrics.Gauge;
import org.apache.flink.metrics.Histogram;
import org.apache.flink.metrics.Meter;
import org.apache.flink.metrics.MetricGroup;
import org.apache.flink.metrics.SimpleCounter;
import org.apache.flink.metrics.groups.UnregisteredMetricsGroup;
import org.apache.flink.table.functions.FunctionContext;

/** The argument of a function's open(). */
final class TaskContext extends FunctionContext {
  private record Metric(boolean isCounter, Supplier<Object> value) {}

  private static final int MOST_METRICS = 100; // the engine's limit for an operator

  private final TaskInfo task;
  private final Map<String, String> parameters = new HashMap<>();
  private final Map<String, Metric> metrics = new ConcurrentHashMap<>();

  TaskContext(String name, MessageReader open) {
    super(null, Thread.currentThread().getContextClassLoader(), null);
    int index = open.number();
    int parallelism = open.number();
    task = new TaskInfoImpl(name, parallelism, index, parallelism, Math.max(0, open.number() - 1));
    open.take(); // the time zone
    while (!open.atEnd()) parameters.put(open.text(), open.text());
  }

  @Override
  public TaskInfo getTaskInfo() {
    return task;
  }

  @Override
  public String getJobParameter(String key, String fallback) {
    return parameters.getOrDefault(key, fallback);
  }

  @Override
  public MetricGroup getMetricGroup() {
    return new Group("");
  }

  @Override
  public File getCachedFile(String name) {
    throw new Refusal("Weir has no distributed cache; put the file '" + name + "' into the jar as a resource");
  }

  void writeMetrics(MessageWriter answer) {
    Map<String, Double> values = new HashMap<>();
    metrics.forEach((name, metric) -> {
      if (valueOf(metric) instanceof Number number && Double.isFinite(number.doubleValue())) values.put(name, number.doubleValue());
    });
    answer.add(values.size());
    values.forEach((name, value) -> answer.add(name).add(metrics.get(name).isCounter() ? 1 : 0).add(Double.doubleToLongBits(value)));
  }

  private static Object valueOf(Metric metric) {
    try {
      return metric.value().get();
    } catch (RuntimeException error) { // as in Flink, a gauge cannot fail the job
      return null;
    }
  }

  /** Meters and histograms are reported by their counts. */
  private final class Group extends UnregisteredMetricsGroup {
    private final String prefix;

    Group(String prefix) { this.prefix = prefix; }

    private <M> M register(String name, M given, Metric metric) {
      if (metrics.size() < MOST_METRICS) metrics.putIfAbsent(prefix + name, metric);
      return given;
    }

    @Override
    public Counter counter(String name) {
      return counter(name, new SimpleCounter());
    }

    @Override
    public <C extends Counter> C counter(String name, C counter) {
      return register(name, counter, new Metric(true, counter::getCount));
    }

    @Override
    public <T, G extends Gauge<T>> G gauge(String name, G gauge) {
      return register(name, gauge, new Metric(false, gauge::getValue));
    }

    @Override
    public <M extends Meter> M meter(String name, M meter) {
      return register(name, meter, new Metric(true, meter::getCount));
    }

    @Override
    public <H extends Histogram> H histogram(String name, H histogram) {
      return register(name, histogram, new Metric(true, histogram::getCount));
    }

    @Override
    public MetricGroup addGroup(String name) {
      return new Group(prefix + name + "_");
    }

    @Override
    public MetricGroup addGroup(String key, String value) {
      return addGroup(key).addGroup(value);
    }
  }
}
