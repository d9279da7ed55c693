package weir.host;

import java.lang.invoke.MethodHandle;
import java.nio.IntBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.table.data.conversion.DataStructureConverter;
import org.apache.flink.table.functions.AggregateFunction;

/** Holds the accumulators of an aggregate function; see operators/rows/user_functions/hosted_accumulators.hpp. */
final class AggregateRunner implements BatchRunner {
  private enum Operation { CREATE, LOAD, ADD, RETRACT, MERGE, RESULT, SAVE, DROP }

  private static final Operation[] OPERATIONS = Operation.values();

  private final AggregateFunction<Object, Object> function;
  private final Arguments arguments;
  private final MethodHandle accumulate;
  private final MethodHandle retract;
  private final MethodHandle merge;
  private final DataStructureConverter<Object, Object> converter;
  private final AccumulatorSerializer serializer;
  private final List<Object> accumulators = new ArrayList<>(); // by handle
  private final ColumnWriter results;
  private final List<byte[]> saved = new ArrayList<>();

  @SuppressWarnings("unchecked")
  AggregateRunner(ResolvedCall call, Arguments arguments) {
    this.arguments = arguments;
    function = (AggregateFunction<Object, Object>) call.function;
    accumulate = call.method;
    retract = call.retract();
    merge = call.merge();
    converter = Types.converter(call.result);
    serializer = new AccumulatorSerializer(call.accumulator);
    results = new ColumnWriter(call.result.getLogicalType().copy(true));
  }

  @Override
  public void run(int rows, MessageReader rest) throws Throwable {
    results.clear();
    saved.clear();
    int row = 0;
    for (IntBuffer steps = rest.take().asIntBuffer(); steps.hasRemaining();) {
      Operation operation = OPERATIONS[steps.get()];
      int handle = steps.get();
      int other = steps.get();
      if (handle == accumulators.size()) accumulators.add(null);
      Object accumulator = accumulators.get(handle);
      switch (operation) {
        case CREATE -> accumulators.set(handle, function.createAccumulator());
        case LOAD -> accumulators.set(handle, serializer.load(rest.bytes()));
        case ADD -> arguments.call(accumulate, accumulator, row++);
        case RETRACT -> arguments.call(retract, accumulator, row++);
        case MERGE -> mergeCopy(accumulator, accumulators.get(other));
        case RESULT -> results.add(converter.toInternalOrNull(function.getValue(accumulator)));
        case SAVE -> saved.add(serializer.save(accumulator));
        default -> accumulators.set(handle, null);
      }
    }
  }

  /** merge() may keep or modify parts of its source, which other windows still need. */
  private void mergeCopy(Object target, Object source) throws Throwable {
    merge.invoke(new Object[] {target, List.of(serializer.load(serializer.save(source)))});
  }

  @Override
  public void writeResults(MessageWriter answer) {
    results.writeTo(answer);
    saved.forEach(answer::add);
  }
}
