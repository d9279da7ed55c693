package nexmark;

import com.sun.management.OperatingSystemMXBean;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import org.apache.flink.api.common.JobExecutionResult;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.accumulators.LongCounter;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.functions.RichFlatMapFunction;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.source.Source;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.JobManagerOptions;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.configuration.RestOptions;
import org.apache.flink.configuration.StateBackendOptions;
import org.apache.flink.configuration.TaskManagerOptions;
import org.apache.flink.connector.kafka.source.KafkaSourceBuilder;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.core.execution.CheckpointingMode;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.util.Collector;
import org.apache.flink.util.ParameterTool;

/**
 * Runs a query of the Nexmark benchmark on a Flink cluster within this process, again and again, so
 * that the virtual machine is warm when it counts.
 */
public final class Nexmark {
  private static final String USAGE =
      """
      usage: nexmark --query Q [--events generated|memory|json] [--parallelism 1]
                     [--state-dir DIR [--checkpoint-interval-ms 1000]] [--output FILE]
      Runs the query for each line of standard input, which has a number of events, or with json the
      files to read, with commas between them. Says after each what it gave and took.
        --state-dir  takes checkpoints, to there
        --output     writes the result as CSV; of rows that replace each other the last
        --brokers    instead of a query, each line names a job and topics of Kafka:
                     count TOPIC, copy FROM TO, or follow FROM TO INTERVAL_MS until the next line
      queries: %s""";

  private static final WatermarkStrategy<Event> EVENT_TIME =
      WatermarkStrategy.<Event>forBoundedOutOfOrderness(Duration.ofSeconds(4))
          .withTimestampAssigner((event, none) -> event.dateTime());

  private Nexmark() {}

  public static void main(String[] arguments) throws Exception {
    ParameterTool options = ParameterTool.fromArgs(arguments);
    Query query = Query.ALL.get(options.get("query", ""));
    if (query == null && !options.has("brokers")) {
      System.err.println(USAGE.formatted(String.join(" ", Query.ALL.keySet())));
      System.exit(2);
    }
    int parallelism = options.getInt("parallelism", 1);
    Configuration configuration = configuration(options);
    MiniClusterConfiguration cluster =
        new MiniClusterConfiguration.Builder()
            .setConfiguration(configuration)
            .setNumSlotsPerTaskManager(parallelism)
            .withRandomPorts()
            .build();
    BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
    try (MiniCluster flink = new MiniCluster(cluster)) {
      flink.start();
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        StreamExecutionEnvironment environment =
            StreamExecutionEnvironment.createLocalEnvironment(parallelism, configuration);
        if (options.has("brokers")) {
          String brokers = options.get("brokers");
          String[] words = line.split(" ");
          if (words[0].equals("count")) {
            count(KafkaBids.counts(environment, brokers, words[1]));
          } else {
            KafkaSourceBuilder<Bid> bids = EuroBids.source(brokers, words[1]);
            if (words[0].equals("copy")) bids.setBounded(OffsetsInitializer.latest());
            EuroBids.copy(environment, bids.build(), brokers, words[2]);
          }
          if (words[0].equals("follow")) {
            environment.enableCheckpointing(Long.parseLong(words[3]));
            JobID job = flink.submitJob(environment.getStreamGraph().getJobGraph()).get().getJobID();
            lines.readLine();
            flink.cancelJob(job).get();
            flink.requestJobResult(job).get();
            System.out.println("{}");
          } else {
            System.out.println(run(environment, flink));
          }
          continue;
        }
        Source<Event, ?, ?> source = source(options.get("events", "generated"), line, parallelism);
        DataStream<Event> events = environment.fromSource(source, EVENT_TIME, "events");
        DataStream<? extends Record> rows = query.rows().apply(new Site(events));
        if (options.has("output")) write(rows, query.keyColumns(), options.get("output"));
        else count(rows);
        System.out.println(run(environment, flink));
      }
    }
  }

  private static Source<Event, ?, ?> source(String kind, String line, int readers) {
    if (!kind.equals("json")) {
      return new EventSource(Integer.parseInt(line), kind.equals("memory"), readers);
    }
    return JsonFile.source(
        Arrays.stream(line.split(","))
            .map(org.apache.flink.core.fs.Path::new)
            .toArray(org.apache.flink.core.fs.Path[]::new));
  }

  private static Configuration configuration(ParameterTool options) {
    Configuration configuration = new Configuration();
    configuration.set(PipelineOptions.OBJECT_REUSE, true);
    configuration.set(PipelineOptions.GENERIC_TYPES, false); // Kryo would be slow: refuse it
    configuration.set(StateBackendOptions.STATE_BACKEND, "hashmap");
    configuration.set(RestOptions.BIND_ADDRESS, "localhost");
    configuration.set(JobManagerOptions.BIND_HOST, "localhost");
    configuration.set(TaskManagerOptions.BIND_HOST, "localhost");
    if (options.has("state-dir")) {
      Path directory = Path.of(options.get("state-dir")).toAbsolutePath();
      configuration.set(CheckpointingOptions.CHECKPOINT_STORAGE, "filesystem");
      configuration.set(CheckpointingOptions.CHECKPOINTS_DIRECTORY, directory.toUri().toString());
      configuration.set(
          CheckpointingOptions.CHECKPOINTING_CONSISTENCY_MODE, CheckpointingMode.EXACTLY_ONCE);
      configuration.set(
          CheckpointingOptions.CHECKPOINTING_INTERVAL,
          Duration.ofMillis(options.getLong("checkpoint-interval-ms", 1000)));
    }
    return configuration;
  }

  /** Processor time is that of the whole process meanwhile, with compiler and garbage collector. */
  private static String run(StreamExecutionEnvironment environment, MiniCluster flink)
      throws Exception {
    OperatingSystemMXBean system =
        (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    System.gc(); // what others left behind
    long cpuBefore = system.getProcessCpuTime();
    JobExecutionResult result =
        flink.executeJobBlocking(environment.getStreamGraph().getJobGraph());
    double cpuSeconds = (system.getProcessCpuTime() - cpuBefore) / 1e9;
    Long rows = result.getAccumulatorResult(CountRows.NAME);
    return "{\"rows\": %d, \"seconds\": %.3f, \"cpu_seconds\": %.3f}"
        .formatted(rows, result.getNetRuntime() / 1e3, cpuSeconds);
  }

  private static <R> void count(DataStream<R> rows) {
    rows.flatMap(new CountRows<>()).returns(Types.VOID).sinkTo(new DiscardingSink<>());
  }

  /** Counts rows and drops them. */
  private static final class CountRows<R> extends RichFlatMapFunction<R, Void> {
    static final String NAME = "rows";

    private final LongCounter count = new LongCounter();

    @Override
    public void open(OpenContext context) {
      getRuntimeContext().addAccumulator(NAME, count);
    }

    @Override
    public void flatMap(R row, Collector<Void> out) {
      count.add(1L);
    }
  }

  private static void write(DataStream<? extends Record> rows, int keyColumns, String file) {
    CsvFile csv = new CsvFile(file, header(rows.getType().getTypeClass()), keyColumns);
    rows.map(Nexmark::columns, Types.OBJECT_ARRAY(Types.STRING)).sinkTo(csv).setParallelism(1);
  }

  private static String header(Class<?> row) {
    return String.join(
        ",",
        Arrays.stream(row.getRecordComponents())
            .map(RecordComponent::getName)
            .map(name -> name.replaceAll("([A-Z])", "_$1").toLowerCase())
            .toList());
  }

  private static String[] columns(Record row) throws ReflectiveOperationException {
    Method[] accessors = ACCESSORS.get(row.getClass());
    String[] columns = new String[accessors.length];
    for (int i = 0; i < columns.length; i++) {
      columns[i] = String.valueOf(accessors[i].invoke(row));
    }
    return columns;
  }

  /** Looked up once: this is slower than everything else. */
  private static final ClassValue<Method[]> ACCESSORS =
      new ClassValue<>() {
        @Override
        protected Method[] computeValue(Class<?> row) {
          return Arrays.stream(row.getRecordComponents())
              .map(RecordComponent::getAccessor)
              .toArray(Method[]::new);
        }
      };
}
