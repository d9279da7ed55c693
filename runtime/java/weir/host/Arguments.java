package weir.host;

import java.lang.invoke.MethodHandle;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import org.apache.flink.table.data.conversion.DataStructureConverter;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;

/** The argument columns of the current request, converted to the classes that the function takes. */
final class Arguments {
  private static final int LONGEST_SHOWN = 500; // characters

  private final List<DataType> types;
  private final List<DataStructureConverter<Object, Object>> converters;
  private final List<IntFunction<Object>> columns = new ArrayList<>();
  private final Object[] values;
  private final int first; // 1 if an accumulator or a future precedes the arguments
  private boolean isCalling;

  Arguments(ResolvedCall call) {
    types = call.parameters;
    converters = types.stream().map(Types::converter).toList();
    values = new Object[call.classes.size()];
    first = values.length - types.size();
  }

  /** Returns the number of rows. */
  int read(MessageReader request) {
    int rows = request.number();
    columns.clear();
    for (int i = 0; i < types.size(); i++) columns.add(column(request, types.get(i), converters.get(i)));
    return rows;
  }

  private static IntFunction<Object> column(MessageReader request, DataType type, DataStructureConverter<Object, Object> converter) {
    if (type.getConversionClass() == String.class && type.getLogicalType().is(LogicalTypeFamily.CHARACTER_STRING))
      return ColumnReader.strings(request);
    IntFunction<Object> internal = ColumnReader.internal(request, type.getLogicalType());
    if (converter.isIdentityConversion()) return internal;
    return row -> converter.toExternalOrNull(internal.apply(row));
  }

  /** `leading` is the accumulator or the future, if the method takes one. */
  Object call(MethodHandle method, Object leading, int row) throws Throwable {
    if (first > 0) values[0] = leading;
    for (int i = 0; i < columns.size(); i++) {
      values[first + i] = columns.get(i).apply(row);
      if (values[first + i] == null && !types.get(i).getLogicalType().isNullable()) {
        throw new Refusal("argument " + (i + 1) + " is NULL, but its parameter is " + types.get(i) + "; use a boxed class, or COALESCE");
      }
    }
    isCalling = true;
    Object result = method.invokeExact(values);
    isCalling = false;
    return result;
  }

  /** For a failure that an asynchronous call reports after it has returned. */
  void markFailed(int row) {
    for (int i = 0; i < columns.size(); i++) values[first + i] = columns.get(i).apply(row);
    isCalling = true;
  }

  /** Describes the call that has thrown, if there is one. */
  String failedCall() {
    if (!isCalling) return "";
    String shown = Arrays.deepToString(Arrays.copyOfRange(values, first, values.length));
    return " for the arguments " + (shown.length() > LONGEST_SHOWN ? shown.substring(0, LONGEST_SHOWN) + "..." : shown);
  }
}
