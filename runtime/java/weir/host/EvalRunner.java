package weir.host;

import java.util.Collection;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.conversion.DataStructureConverter;
import org.apache.flink.table.functions.TableFunction;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.util.Collector;

/** Runs a scalar or a table function, which may be asynchronous. The rows that a table function emits for one input row form a list. */
final class EvalRunner implements BatchRunner, Collector<Object> {
  private final ResolvedCall call;
  private final Arguments arguments;
  private final DataStructureConverter<Object, Object> converter;
  private final ColumnWriter results;
  private final boolean wrapsResults;
  private final AsyncCalls asyncCalls; // null for a synchronous function

  @SuppressWarnings("unchecked")
  EvalRunner(ResolvedCall call, Arguments arguments, TaskContext context) {
    this.call = call;
    this.arguments = arguments;
    converter = Types.converter(call.result);
    results = new ColumnWriter(call.isTable ? new ArrayType(call.resultOrRow()) : call.resultOrRow());
    wrapsResults = call.wrapsResults();
    asyncCalls = call.isAsync ? new AsyncCalls(call, arguments, context) : null;
    if (call.function instanceof TableFunction) ((TableFunction<Object>) call.function).setCollector(this);
  }

  @Override
  public void run(int rows, MessageReader rest) throws Throwable {
    results.clear();
    if (asyncCalls == null) {
      for (int row = 0; row < rows; row++) endRow(arguments.call(call.method, null, row));
      return;
    }
    for (Object result : asyncCalls.run(rows)) {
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
