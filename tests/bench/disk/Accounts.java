// accounts.cpp for Flink. Arguments: keys, updates, count, bytes, a directory, the MiB of managed memory.
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Locale;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.source.lib.NumberSequenceSource;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.KeyedProcessFunction;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.util.Collector;

public class Accounts {
  static long mixed(long number) {
    number += 0x9e3779b97f4a7c15L;
    number = (number ^ number >>> 30) * 0xbf58476d1ce4e5b9L;
    number = (number ^ number >>> 27) * 0x94d049bb133111ebL;
    return number ^ number >>> 31;
  }

  static long keyOf(long number, long keys, long updates) {
    double chance = (mixed(number) >>> 11) * 0x1p-53;
    long phase = number < keys ? 0 : 1 + (number - keys) / updates;
    double rank = chance * keys / 100;
    if (phase == 0) rank = number;
    if (phase == 1 || phase == 4) rank = chance * keys;
    if (phase == 2 || phase == 3) rank = Math.pow((Math.pow(keys, 0.01) - 1) * chance + 1, 100) - 1;
    return mixed((long) rank) >>> 1;
  }

  /** An account is its visits and its history in one array, which spares Flink a serializer of fields. */
  static class Visiting extends KeyedProcessFunction<Long, Long, Long> {
    final long keys;
    final long updates;
    final int bytes;
    transient ValueState<byte[]> accounts;

    Visiting(long keys, long updates, int bytes) {
      this.keys = keys;
      this.updates = updates;
      this.bytes = bytes;
    }

    @Override
    public void open(OpenContext context) {
      accounts = getRuntimeContext().getState(new ValueStateDescriptor<>("account", byte[].class));
    }

    @Override
    public void processElement(Long number, Context context, Collector<Long> out) throws Exception {
      long key = context.getCurrentKey();
      byte[] stored = accounts.value();
      ByteBuffer account = stored != null ? ByteBuffer.wrap(stored) : ByteBuffer.allocate(8 + bytes).putLong(0);
      for (long word = key; stored == null && account.hasRemaining(); ) account.putLong(word = mixed(word));
      long visits = account.getLong(0) + 1;
      accounts.update(account.putLong(0, visits).array());
      if (key % 1024 == 0) out.collect(visits);
      if (number >= keys && (number - keys) % (updates / 10) == 0) {
        var system = (com.sun.management.OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        System.out.printf(Locale.ROOT, "mark %d %.3f %.3f%n", number, System.currentTimeMillis() / 1e3, system.getProcessCpuTime() / 1e9);
      }
    }
  }

  public static void main(String[] arguments) throws Exception {
    long keys = Long.parseLong(arguments[0]);
    long updates = Long.parseLong(arguments[1]);
    Configuration settings = new Configuration();
    settings.setString("state.backend.type", "rocksdb");
    settings.setString("state.backend.rocksdb.use-bloom-filter", "true");
    settings.setString("state.backend.rocksdb.memory.partitioned-index-filters", "true");
    settings.setString("state.backend.rocksdb.localdir", arguments[4] + "/rocksdb");
    settings.setString("taskmanager.memory.managed.size", arguments[5] + "m");
    settings.setString("execution.checkpointing.incremental", "true");
    settings.setString("execution.checkpointing.interval", "10s");
    settings.setString("execution.checkpointing.dir", "file://" + arguments[4] + "/checkpoints");
    var environment = StreamExecutionEnvironment.createLocalEnvironment(1, settings);
    environment
        .fromSource(new NumberSequenceSource(0, Long.parseLong(arguments[2]) - 1), WatermarkStrategy.noWatermarks(), "numbers")
        .keyBy(number -> keyOf(number, keys, updates), Types.LONG)
        .process(new Visiting(keys, updates, Integer.parseInt(arguments[3])))
        .sinkTo(new DiscardingSink<>());
    environment.execute();
  }
}
