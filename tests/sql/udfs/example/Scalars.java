package example;

import java.math.BigDecimal;
import java.sql.Timestamp;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.metrics.Counter;
import org.apache.flink.table.annotation.ArgumentHint;
import org.apache.flink.table.annotation.DataTypeHint;
import org.apache.flink.table.annotation.FunctionHint;
import org.apache.flink.table.annotation.InputGroup;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.catalog.DataTypeFactory;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.functions.AsyncScalarFunction;
import org.apache.flink.table.functions.FunctionContext;
import org.apache.flink.table.functions.ScalarFunction;
import org.apache.flink.table.functions.SpecializedFunction;
import org.apache.flink.table.types.inference.TypeInference;
import org.apache.flink.types.Row;
import org.slf4j.LoggerFactory;

/** Scalar functions. They compile against Flink 1.20 and 2. */
@SuppressWarnings("serial")
public class Scalars {
  public static class Shout extends ScalarFunction {
    public String eval(String text) { return text == null ? "?" : text.toUpperCase(Locale.ROOT) + "¡😀"; }
  }

  public static class Overloaded extends ScalarFunction {
    public String eval(Integer x) { return "int " + x; }
    public String eval(Long x) { return "long " + x; }
    public String eval(Double x) { return "double " + x; }
    public String eval(String x) { return "string " + x; }
    public int eval(int a, int b) { return a * b; }
    public String eval() { return "nothing"; }
  }

  public static class JoinAll extends ScalarFunction {
    public String eval(String separator, Integer... parts) {
      return Stream.of(parts).map(String::valueOf).collect(Collectors.joining(separator));
    }
  }

  public static class ShowAny extends ScalarFunction {
    public String eval(@DataTypeHint(inputGroup = InputGroup.ANY) Object... values) {
      return Stream.of(values).map(x -> x == null ? "null" : x.getClass().getSimpleName()).toList() + Arrays.deepToString(values);
    }
  }

  public static class Gross extends ScalarFunction {
    @DataTypeHint("DECIMAL(25, 3)")
    public BigDecimal eval(@DataTypeHint("DECIMAL(12, 2)") BigDecimal net) {
      return net == null ? null : net.multiply(new BigDecimal("-1.19"));
    }
  }

  @FunctionHint(input = @DataTypeHint("INT"), output = @DataTypeHint("INT"))
  @FunctionHint(input = @DataTypeHint("STRING"), output = @DataTypeHint("STRING"))
  public static class Twice extends ScalarFunction {
    public Object eval(Object x) {
      if (x instanceof Integer number) return 2 * number;
      return x == null ? null : x + "" + x;
    }
  }

  public static class Same extends ScalarFunction {
    public Object eval(Object x) { return x; }

    @Override
    public TypeInference getTypeInference(DataTypeFactory types) {
      return TypeInference.newBuilder().outputTypeStrategy(call -> Optional.of(call.getArgumentDataTypes().get(0))).build();
    }
  }

  public static class ParseAs extends ScalarFunction {
    public Object eval(String text, String type) { return type.equals("INT") ? Integer.valueOf(text) : text; }

    @Override
    @SuppressWarnings("deprecation")
    public TypeInference getTypeInference(DataTypeFactory types) {
      return TypeInference.newBuilder()
          .typedArguments(DataTypes.STRING(), DataTypes.STRING())
          .outputTypeStrategy(call -> call.getArgumentValue(1, String.class).map(types::createDataType))
          .build();
    }
  }

  public static class Line {
    public String item;
    public int letters;
    public List<Integer> sizes;
  }

  public static class MakeLine extends ScalarFunction {
    private transient Line reused;

    public Line eval(String item, Integer size) {
      if (item == null || size == null) return null;
      if (reused == null) reused = new Line();
      reused.item = item;
      reused.letters = item.length();
      reused.sizes = Arrays.asList(size, null);
      return reused;
    }
  }

  public static class ReadLine extends ScalarFunction {
    public String eval(Line line) { return line == null ? null : line.item + line.letters + line.sizes; }
  }

  public static class Swap extends ScalarFunction {
    @DataTypeHint("ROW<b INT, a STRING>")
    public Row eval(@DataTypeHint("ROW<a STRING, b INT>") Row row) {
      return Row.of(row.getField("b"), row.getField(0));
    }
  }

  public static class Lengths extends ScalarFunction {
    public Map<String, int[]> eval(String[] words) {
      Map<String, int[]> lengths = new TreeMap<>();
      for (String word : words) {
        if (word != null) lengths.put(word, new int[] {word.length()});
      }
      return lengths;
    }
  }

  public static class Later extends ScalarFunction {
    public LocalDateTime eval(Timestamp time, Long nanos) { return time.toLocalDateTime().plusNanos(nanos); }
  }

  public static class ByteLength extends ScalarFunction {
    public long eval(@DataTypeHint("STRING") StringData text) { return text == null ? -1 : text.toBytes().length; }
  }

  public static class Padded extends ScalarFunction {
    public String eval(@ArgumentHint(name = "word", type = @DataTypeHint("STRING")) String word,
        @ArgumentHint(name = "mark", type = @DataTypeHint("STRING"), isOptional = true) String mark) {
      return word + (mark == null ? "." : mark);
    }
  }

  public static class Greet extends ScalarFunction {
    private transient String greeting;
    private transient Counter calls;

    @Override
    public void open(FunctionContext context) {
      greeting = context.getJobParameter("greeting", "none") + context.getJobParameter("absent", " ");
      calls = context.getMetricGroup().addGroup("own").counter("calls");
    }

    public String eval(String name) {
      calls.inc();
      return greeting + name;
    }

    @Override
    public void close() {
      LoggerFactory.getLogger(Greet.class).info("closed after {} calls", calls.getCount());
    }
  }

  public static class Inverse extends ScalarFunction {
    public Integer eval(Integer x) { return 100 / x; }
  }

  public static class Ticket extends ScalarFunction {
    private long next;

    public long eval() { return ++next; }

    @Override
    public boolean isDeterministic() {
      return false;
    }
  }

  public static class Remote extends AsyncScalarFunction {
    public void eval(CompletableFuture<Long> result, Long x) { result.completeAsync(() -> x + 1000); }
  }

  /** Fails as often for each key as its second argument says, and never completes if that is negative. */
  public static class Flaky extends AsyncScalarFunction {
    private final TreeMap<Long, Integer> attempts = new TreeMap<>();

    public void eval(CompletableFuture<Integer> result, Long key, Integer failures) {
      int attempt = attempts.merge(key, 1, Integer::sum);
      if (attempt <= failures) result.completeExceptionally(new IllegalStateException("attempt " + attempt));
      else if (failures >= 0) result.complete(attempt);
    }
  }

  public static class ToBits extends ScalarFunction {
    @DataTypeHint(value = "RAW", bridgedTo = BitSet.class)
    public BitSet eval(Integer x) {
      return x == null ? null : BitSet.valueOf(new long[] {x & 0xff});
    }
  }

  public static class CountBits extends ScalarFunction {
    public int eval(@DataTypeHint(value = "RAW", bridgedTo = BitSet.class) BitSet bits) { return bits == null ? -1 : bits.cardinality(); }
  }

  public static class TypeName extends ScalarFunction implements SpecializedFunction {
    private String name;

    @Override
    public TypeName specialize(SpecializedContext context) {
      var specialized = new TypeName();
      specialized.name = context.getCallContext().getArgumentDataTypes() + " to " + context.getCallContext().getOutputDataType().get();
      return specialized;
    }

    public String eval(@DataTypeHint(inputGroup = InputGroup.ANY) Object value) { return name; }
  }

  public static class Halt extends ScalarFunction {
    public int eval(int status) {
      Runtime.getRuntime().halt(status);
      return status;
    }
  }
}
