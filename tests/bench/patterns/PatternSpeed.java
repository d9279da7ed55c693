// Flink's side of patterns.py: PatternSpeed PATTERN RECORDS. It prints the number of matches.
import java.time.Duration;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.cep.CEP;
import org.apache.flink.cep.PatternSelectFunction;
import org.apache.flink.cep.nfa.aftermatch.AfterMatchSkipStrategy;
import org.apache.flink.cep.pattern.Pattern;
import org.apache.flink.cep.pattern.conditions.*;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;

public class PatternSpeed {
  public static class Reading {
    public long key, value, at;
    @Override public boolean equals(Object other) { return other instanceof Reading reading && reading.at == at; }
    @Override public int hashCode() { return Long.hashCode(at); }
  }

  static Reading readingOf(long n) {
    long draw = n * 0x9e3779b97f4a7c15L;
    draw = (draw ^ draw >>> 32) * 0x9e3779b97f4a7c15L;
    Reading reading = new Reading();
    reading.key = (draw >>> 44) % 1000;
    reading.value = (draw >>> 24 & 0xfffff) % 100;
    reading.at = n + 1;
    return reading;
  }

  static class Rises extends IterativeCondition<Reading> {
    @Override public boolean filter(Reading reading, Context<Reading> match) throws Exception {
      long last = match.getEventsForPattern("a").iterator().next().value;
      for (Reading taken : match.getEventsForPattern("b")) last = taken.value;
      return reading.value > last;
    }
  }

  static Pattern<Reading, Reading> patternCalled(String name) {
    var skip = name.equals("rise") ? AfterMatchSkipStrategy.skipPastLastEvent() : AfterMatchSkipStrategy.noSkip();
    var first = Pattern.<Reading>begin("a", skip).where(SimpleCondition.of(reading -> reading.value < 10));
    var last = switch (name) {
      case "pair" -> first.followedBy("z");
      case "absence" -> first.notFollowedBy("b").where(SimpleCondition.of(reading -> reading.value / 10 == 5)).followedByAny("z");
      default -> first.followedBy("b").where(new Rises()).timesOrMore(2).followedBy("z");
    };
    return last.where(SimpleCondition.of(reading -> reading.value >= 90)).within(Duration.ofSeconds(10));
  }

  static long matches = 0;

  public static void main(String[] arguments) throws Exception {
    var environment = StreamExecutionEnvironment.createLocalEnvironment(1);
    environment.getConfig().enableObjectReuse();
    var readings = environment.fromSequence(0, Long.parseLong(arguments[1]) - 1).map(PatternSpeed::readingOf).returns(Reading.class)
        .assignTimestampsAndWatermarks(WatermarkStrategy.<Reading>forMonotonousTimestamps().withTimestampAssigner((r, time) -> r.at));
    PatternSelectFunction<Reading, Long> select = match -> {
      matches++;
      return match.get("z").get(0).value;
    };
    CEP.pattern(readings.keyBy(reading -> reading.key, Types.LONG), patternCalled(arguments[0])).select(select, Types.LONG)
        .sinkTo(new DiscardingSink<>());
    environment.execute();
    System.out.println(matches);
    System.exit(0);
  }
}
