package example;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.table.annotation.DataTypeHint;
import org.apache.flink.table.annotation.FunctionHint;
import org.apache.flink.table.functions.AsyncTableFunction;
import org.apache.flink.table.functions.TableFunction;
import org.apache.flink.types.Row;

/** Table functions. */
@SuppressWarnings("serial")
public class Tables {
  @FunctionHint(output = @DataTypeHint("ROW<piece STRING, letters INT>"))
  public static class Pieces extends TableFunction<Row> {
    public void eval(String text, String separator) {
      if (text == null || !text.contains(separator)) return;
      for (String piece : text.split(separator, -1)) collect(Row.of(piece, piece.length()));
    }
  }

  public static class Upto extends TableFunction<Integer> {
    public void eval(Integer end) {
      if (end == null) collect(null);
      for (int i = 2; end != null && i <= end; i++) collect(i);
    }
  }

  public static class Divisors extends AsyncTableFunction<Long> {
    public void eval(CompletableFuture<Collection<Long>> result, Long x) {
      result.completeAsync(() -> LongStream.range(2, x).filter(each -> x % each == 0).boxed().toList());
    }
  }

  public static class Numbered extends TableFunction<Tuple2<Integer, String>> {
    public void eval(String... words) {
      var reused = new Tuple2<Integer, String>();
      for (int i = 0; i < words.length; i++) {
        reused.setFields(i, words[i]);
        collect(reused);
      }
    }
  }
}
