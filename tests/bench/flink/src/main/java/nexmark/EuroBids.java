package nexmark;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.AbstractDeserializationSchema;
import org.apache.flink.api.common.serialization.SerializationSchema;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.KafkaSourceBuilder;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Weir's auction_bids --in-euros: copies bids to another topic, exactly once. */
final class EuroBids {
  private static final JsonFactory JSON = new JsonFactory();

  private EuroBids() {}

  static KafkaSourceBuilder<Bid> source(String brokers, String topic) {
    return KafkaBids.source(brokers, topic, new WholeBid());
  }

  static void copy(
      StreamExecutionEnvironment environment,
      KafkaSource<Bid> source,
      String brokers,
      String topic) {
    KafkaSink<Bid> sink =
        KafkaSink.<Bid>builder()
            .setBootstrapServers(brokers)
            .setRecordSerializer(new KeyedJson(topic))
            .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
            .setTransactionalIdPrefix("flink-" + topic)
            // As Weir's sink has them.
            .setProperty("transaction.timeout.ms", "60000")
            .setProperty("compression.type", "lz4")
            .setProperty("batch.size", "1000000")
            .setProperty("linger.ms", "5")
            .setProperty("retry.backoff.ms", "20")
            .build();
    environment
        .fromSource(source, WatermarkStrategy.noWatermarks(), "bids")
        .map(EuroBids::inEuros)
        .sinkTo(sink);
  }

  private static Bid inEuros(Bid bid) {
    return new Bid(
        bid.auction(),
        bid.bidder(),
        bid.price() * 908 / 1000,
        bid.channel(),
        bid.url(),
        bid.dateTime(),
        bid.extra());
  }

  private static final class WholeBid extends AbstractDeserializationSchema<Bid> {
    @Override
    public Bid deserialize(byte[] message) throws IOException {
      try (JsonParser in = JSON.createParser(message)) {
        in.nextToken();
        return JsonTokens.bid(in);
      }
    }
  }

  /** Writes tokens, without data binding, by one generator into one buffer. */
  private static final class KeyedJson implements KafkaRecordSerializationSchema<Bid> {
    private final String topic;
    private transient ByteArrayOutputStream bytes;
    private transient JsonGenerator out;

    KeyedJson(String topic) {
      this.topic = topic;
    }

    @Override
    public void open(SerializationSchema.InitializationContext context, KafkaSinkContext sink)
        throws IOException {
      bytes = new ByteArrayOutputStream();
      out = JSON.createGenerator(bytes).setRootValueSeparator(null);
    }

    @Override
    public ProducerRecord<byte[], byte[]> serialize(Bid bid, KafkaSinkContext sink, Long time) {
      bytes.reset();
      try {
        out.writeStartObject();
        out.writeNumberField("auction", bid.auction());
        out.writeNumberField("bidder", bid.bidder());
        out.writeNumberField("price", bid.price());
        out.writeStringField("channel", bid.channel());
        out.writeStringField("url", bid.url());
        out.writeNumberField("date_time", bid.dateTime());
        out.writeStringField("extra", bid.extra());
        out.writeEndObject();
        out.flush();
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
      byte[] key = Long.toString(bid.auction()).getBytes(StandardCharsets.US_ASCII);
      return new ProducerRecord<>(topic, key, bytes.toByteArray());
    }
  }
}
