package weir.host;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.conversion.DataStructureConverter;
import org.apache.flink.table.functions.TableFunction;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.util.Collector;

/** Runs a scalar or a table function, which may be asynchronous. The rows that a table function emits for one input row form a list. */
final class EvalRunner implements BatchRunner, Collector<Object> {
  // Flink's defaults for asynchronous functions.
  private static final int CONCURRENT_CALLS = 10;
  private static final int TIMEOUT_MINUTES = 3;

  private final ResolvedCall call;
  private final Arguments arguments;
  private final DataStructureConverter<Object, Object> converter;
  private final ColumnWriter results;
  private final boolean wrapsResults;

  @SuppressWarnings("unchecked")
  EvalRunner(ResolvedCall call, Arguments arguments) {
    this.call = call;
    this.arguments = arguments;
    converter = Types.converter(call.result);
    results = new ColumnWriter(call.isTable ? new ArrayType(call.resultOrRow()) : call.resultOrRow());
    wrapsResults = call.wrapsResults();
    if (call.function instanceof TableFunction) ((TableFunction<Object>) call.function).setCollector(this);
  }

  @Override
  public void run(int rows, MessageReader rest) throws Throwable {
    results.clear();
    if (call.isAsync) {
      runConcurrently(rows);
      return;
    }
    for (int row = 0; row < rows; row++) endRow(arguments.call(call.method, null, row));
  }

  private void runConcurrently(int rows) throws Throwable {
    Deque<CompletableFuture<Object>> pending = new ArrayDeque<>();
    for (int row = 0; row < rows || !pending.isEmpty();) {
      if (row < rows && pending.size() < CONCURRENT_CALLS) {
        pending.add(new CompletableFuture<>());
        arguments.call(call.method, pending.getLast(), row++);
        continue;
      }
      Object result = pending.remove().get(TIMEOUT_MINUTES, TimeUnit.MINUTES);
      if (call.isTable && result != null) ((Collection<?>) result).forEach(this::collect);
      endRow(result);
    }
  }

  private void endRow(Object result) {
    if (call.isTable) results.endList();
    else results.add(converter.toInternalOrNull(result));
  }

  @Override
  public void collect(Object row) {
    Object internal = converter.toInternalOrNull(row);
    if (wrapsResults) results.elements().add(GenericRowData.of(internal));
    else if (internal != null) results.elements().add(internal);
  }

  @Override
  public void close() {}

  @Override
  public void writeResults(MessageWriter answer) {
    results.writeTo(answer);
  }
}
