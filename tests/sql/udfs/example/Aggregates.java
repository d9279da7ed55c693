package example;

import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.table.annotation.DataTypeHint;
import org.apache.flink.table.annotation.FunctionHint;
import org.apache.flink.table.api.dataview.ListView;
import org.apache.flink.table.api.dataview.MapView;
import org.apache.flink.table.functions.AggregateFunction;

/** Aggregate functions, one for each kind of accumulator. */
@SuppressWarnings("serial")
public class Aggregates {
  public static class Sums {
    public long total;
    public int weights;
  }

  public static class WeightedAvg extends AggregateFunction<Long, Sums> {
    @Override
    public Sums createAccumulator() {
      return new Sums();
    }

    public void accumulate(Sums sums, Long value, Integer weight) {
      if (weight == null) return;
      sums.total += value * weight;
      sums.weights += weight;
    }

    public void retract(Sums sums, Long value, Integer weight) {
      if (weight != null) accumulate(sums, value, -weight);
    }

    public void merge(Sums sums, Iterable<Sums> others) {
      for (Sums other : others) {
        sums.total += other.total;
        sums.weights += other.weights;
      }
    }

    @Override
    public Long getValue(Sums sums) {
      return sums.weights == 0 ? null : sums.total / sums.weights;
    }
  }

  /** Has neither retract() nor merge(). */
  public static class Spread extends AggregateFunction<Long, Tuple2<Long, Long>> {
    @Override
    public Tuple2<Long, Long> createAccumulator() {
      return Tuple2.of(Long.MAX_VALUE, 0L);
    }

    public void accumulate(Tuple2<Long, Long> ends, Long value) { ends.setFields(Math.min(ends.f0, value), Math.max(ends.f1, value)); }

    @Override
    public Long getValue(Tuple2<Long, Long> ends) {
      return Math.max(-1, ends.f1 - ends.f0);
    }
  }

  public static class Values {
    public ListView<Long> list = new ListView<>();
  }

  public static class SortedList extends AggregateFunction<List<Long>, Values> {
    @Override
    public Values createAccumulator() {
      return new Values();
    }

    public void accumulate(Values values, Long value) throws Exception { values.list.add(value == null ? -1 : value); }

    public void retract(Values values, Long value) throws Exception { values.list.remove(value == null ? -1 : value); }

    public void merge(Values values, Iterable<Values> others) throws Exception {
      for (Values other : others) values.list.addAll(other.list.getList());
    }

    @Override
    public List<Long> getValue(Values values) {
      return values.list.getList().stream().sorted().toList();
    }
  }

  public static class Counts {
    public MapView<String, Integer> map = new MapView<>();
  }

  public static class Tally extends AggregateFunction<Map<String, Integer>, Counts> {
    @Override
    public Counts createAccumulator() {
      return new Counts();
    }

    private static void add(Counts counts, String word, int more) throws Exception {
      if (word == null) return;
      counts.map.put(word, more + (counts.map.contains(word) ? counts.map.get(word) : 0));
      if (counts.map.get(word) == 0) counts.map.remove(word);
    }

    public void accumulate(Counts counts, String word) throws Exception { add(counts, word, 1); }

    public void retract(Counts counts, String word) throws Exception { add(counts, word, -1); }

    public void merge(Counts counts, Iterable<Counts> others) throws Exception {
      for (Counts other : others) {
        for (var entry : other.map.entries()) add(counts, entry.getKey(), entry.getValue());
      }
    }

    @Override
    public Map<String, Integer> getValue(Counts counts) {
      return counts.map.getMap();
    }
  }

  public static class Opaque {
    private final TreeSet<Long> seen = new TreeSet<>();
  }

  @FunctionHint(accumulator = @DataTypeHint(value = "RAW", bridgedTo = Opaque.class), output = @DataTypeHint("BIGINT"))
  public static class RunnerUp extends AggregateFunction<Long, Opaque> {
    @Override
    public Opaque createAccumulator() {
      return new Opaque();
    }

    public void accumulate(Opaque values, Long value) { values.seen.add(value); }

    public void merge(Opaque values, Iterable<Opaque> others) { others.forEach(other -> values.seen.addAll(other.seen)); }

    @Override
    public Long getValue(Opaque values) {
      return values.seen.isEmpty() ? null : values.seen.lower(values.seen.last());
    }
  }

  public static class RowCount extends AggregateFunction<Long, long[]> {
    @Override
    public long[] createAccumulator() {
      return new long[1];
    }

    public void accumulate(long[] count) { count[0]++; }

    @Override
    public Long getValue(long[] count) {
      return count[0];
    }
  }
}
