import com.github.nexmark.flink.udf.CountChar;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.file.src.FileSource;
import org.apache.flink.connector.file.src.reader.TextLineInputFormat;
import org.apache.flink.core.fs.Path;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.core.JsonFactory;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.core.JsonParser;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;
import org.apache.flink.table.functions.ScalarFunction;

/** The jobs of bridge_bench.cpp on Flink, from the JSON that it wrote. Arguments: DIRECTORY ROUNDS. */
public final class FlinkBridge {
  private static final String Q1 =
      "SELECT auction, bidder, price * 908 / 1000 AS price, ts, extra FROM bids";
  private static final String Q5 =
      """
      WITH counts AS (SELECT window_start, window_end, auction, COUNT(*) AS num
        FROM HOP(TABLE bids, DESCRIPTOR(ts), INTERVAL '2' SECOND, INTERVAL '10' SECOND)
        GROUP BY window_start, window_end, auction)
      SELECT c.auction, 0 AS bidder, c.num AS price, c.window_end AS ts, '' AS extra
      FROM counts c JOIN (
        SELECT window_start, window_end, MAX(num) AS num FROM counts GROUP BY window_start, window_end) m
      ON c.window_start = m.window_start AND c.window_end = m.window_end AND c.num >= m.num""";
  private static final String Q14 =
      """
      SELECT auction, bidder, count_char(extra, 'c') AS price, ts, extra FROM bids
      WHERE price * 0.908 > 1000000 AND price * 0.908 < 50000000""";
  private static final Map<String, String> OPTIONS =
      Map.of(
          "parallelism.default", "1",
          "pipeline.object-reuse", "true",
          "rest.bind-address", "127.0.0.1",
          "jobmanager.bind-host", "127.0.0.1",
          "taskmanager.bind-host", "127.0.0.1");

  private static long rows;
  private static long checksum;

  public static final class Bid {
    public Long auction;
    public Long bidder;
    public Long price;
    public LocalDateTime ts;
    public String extra;
  }

  public static final class Euros extends ScalarFunction {
    public Long eval(Long price) {
      return price * 908 / 1000;
    }
  }

  public static final class ParseBid implements MapFunction<String, Bid> {
    private static final JsonFactory JSON = new JsonFactory();

    @Override
    public Bid map(String line) throws Exception {
      Bid bid = new Bid();
      try (JsonParser parser = JSON.createParser(line)) {
        parser.nextToken();
        for (String name; (name = parser.nextFieldName()) != null; ) {
          switch (name) {
            case "auction" -> bid.auction = parser.nextLongValue(0);
            case "bidder" -> bid.bidder = parser.nextLongValue(0);
            case "price" -> bid.price = parser.nextLongValue(0);
            case "ts" -> bid.ts = LocalDateTime.parse(parser.nextTextValue().replace(' ', 'T'));
            default -> bid.extra = parser.nextTextValue();
          }
        }
      }
      return bid;
    }
  }

  private final StreamExecutionEnvironment streams =
      StreamExecutionEnvironment.getExecutionEnvironment(Configuration.fromMap(OPTIONS));
  private final StreamTableEnvironment tables = StreamTableEnvironment.create(streams);
  private final String file;

  private FlinkBridge(String file) {
    this.file = file;
    tables.createTemporaryFunction("euros", Euros.class);
    tables.createTemporaryFunction("count_char", CountChar.class);
  }

  private Void inSql(String query) throws Exception {
    tables.executeSql(
        """
        CREATE TABLE bids (auction BIGINT, bidder BIGINT, price BIGINT, ts TIMESTAMP(3), extra STRING,
          WATERMARK FOR ts AS ts - INTERVAL '4' SECOND)
        WITH ('connector' = 'filesystem', 'format' = 'json', 'path' = '%s')"""
            .formatted(file));
    tables.executeSql("CREATE TABLE results WITH ('connector' = 'blackhole') AS " + query).await();
    return null;
  }

  private Void acrossBridge(String query) throws Exception {
    var lines = FileSource.forRecordStreamFormat(new TextLineInputFormat(), new Path(file)).build();
    var bids = streams.fromSource(lines, WatermarkStrategy.noWatermarks(), "json").map(new ParseBid());
    var schema =
        Schema.newBuilder()
            .column("auction", "BIGINT")
            .column("bidder", "BIGINT")
            .column("price", "BIGINT")
            .column("ts", "TIMESTAMP(3)")
            .column("extra", "STRING")
            .watermark("ts", "ts - INTERVAL '4' SECOND");
    tables.createTemporaryView("bids", bids, schema.build());
    rows = checksum = 0;
    tables
        .toDataStream(tables.sqlQuery(query), Bid.class)
        .filter(FlinkBridge::addToChecksum)
        .sinkTo(new DiscardingSink<>());
    streams.execute();
    return null;
  }

  private static boolean addToChecksum(Bid bid) {
    long time = bid.ts.toInstant(ZoneOffset.UTC).toEpochMilli();
    rows++;
    checksum += bid.auction * (bid.bidder + time) * (bid.price + 1) + bid.extra.length();
    return false;
  }

  private static double cpuSeconds() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis() / 1e3;
  }

  private static void measure(String name, int rounds, Callable<Void> job) throws Exception {
    job.call(); // warms up the JVM
    double[] seconds = new double[rounds];
    for (int i = 0; i < rounds; i++) {
      System.gc();
      double began = cpuSeconds();
      job.call();
      seconds[i] = cpuSeconds() - began;
    }
    Arrays.sort(seconds);
    System.out.printf(
        "%-24s %.2f s (%.2f to %.2f)%n", name, seconds[rounds / 2], seconds[0], seconds[rounds - 1]);
  }

  public static void main(String[] arguments) throws Exception {
    String file = java.nio.file.Path.of(arguments[0], "bids").toAbsolutePath().toString();
    int rounds = Integer.parseInt(arguments[1]);
    String q1Call = Q1.replace("price * 908 / 1000", "euros(price)");
    for (String query : new String[] {Q1, Q5, q1Call, Q14}) {
      new FlinkBridge(file).acrossBridge(query);
      System.out.printf("%d rows, checksum %x%n", rows, checksum);
    }
    measure("q1 across the bridge", rounds, () -> new FlinkBridge(file).acrossBridge(Q1));
    measure("q5 across the bridge", rounds, () -> new FlinkBridge(file).acrossBridge(Q5));
    measure("q1 with a function", rounds, () -> new FlinkBridge(file).inSql(q1Call));
    measure("q14 with a function", rounds, () -> new FlinkBridge(file).inSql(Q14));
    System.exit(0);
  }
}
