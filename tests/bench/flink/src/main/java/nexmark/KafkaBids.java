package nexmark;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.time.Duration;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.AbstractDeserializationSchema;
import org.apache.flink.api.common.serialization.DeserializationSchema;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.KafkaSourceBuilder;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.windowing.assigners.TumblingEventTimeWindows;

/** Weir's example auction_bids. */
final class KafkaBids {
  private KafkaBids() {}

  static <T> KafkaSourceBuilder<T> source(
      String brokers, String topic, DeserializationSchema<T> values) {
    return KafkaSource.<T>builder()
        .setBootstrapServers(brokers)
        .setTopics(topic)
        .setProperty("isolation.level", "read_committed")
        .setValueOnlyDeserializer(values);
  }

  /** The bids of a topic, counted per auction and ten seconds. */
  static DataStream<HotItems.BidCount> counts(
      StreamExecutionEnvironment environment, String brokers, String topic) {
    KafkaSource<Tuple2<Long, Long>> source =
        source(brokers, topic, new AuctionAndTime())
            .setBounded(OffsetsInitializer.latest())
            .build();
    WatermarkStrategy<Tuple2<Long, Long>> eventTime =
        WatermarkStrategy.<Tuple2<Long, Long>>forBoundedOutOfOrderness(Duration.ofSeconds(4))
            .withTimestampAssigner((bid, none) -> bid.f1);
    return environment
        .fromSource(source, eventTime, "bids")
        .map(bid -> bid.f0, Types.LONG)
        .keyBy(auction -> auction, Types.LONG)
        .window(TumblingEventTimeWindows.of(Duration.ofSeconds(10)))
        .aggregate(new Count<>(), new HotItems.CountOfWindow(), Types.LONG, HotItems.BidCount.TYPE);
  }

  /** Reads the two members that the job needs from the parser's tokens, and skips the others. */
  private static final class AuctionAndTime
      extends AbstractDeserializationSchema<Tuple2<Long, Long>> {
    private static final JsonFactory JSON = new JsonFactory();

    @Override
    public Tuple2<Long, Long> deserialize(byte[] message) throws IOException {
      Tuple2<Long, Long> bid = new Tuple2<>();
      try (JsonParser in = JSON.createParser(message)) {
        in.nextToken();
        for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
          switch (name) {
            case "auction" -> bid.f0 = in.nextLongValue(0);
            case "date_time" -> bid.f1 = in.nextLongValue(0);
            default -> {
              in.nextToken();
              in.skipChildren();
            }
          }
        }
      }
      return bid;
    }
  }
}
