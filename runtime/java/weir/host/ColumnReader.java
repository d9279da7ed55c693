package weir.host;

import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericMapData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RawValueData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RawType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.apache.flink.table.types.logical.utils.LogicalTypeUtils;

/** Decodes the columns of a message (operators/rows/python/python_columns.hpp). A column is a function from a row to a new value. */
final class ColumnReader {
  static final int WIDE_BYTES = 16;
  static final BigInteger NANOS_PER_MILLI = BigInteger.valueOf(1_000_000);

  private ColumnReader() {}

  /** Gives Flink's internal data structures. */
  static IntFunction<Object> internal(MessageReader message, LogicalType type) { return withNulls(message.take(), values(message, type)); }

  /** The fast path for the most common conversion. */
  static IntFunction<Object> strings(MessageReader message) {
    ByteBuffer nulls = message.take();
    IntBuffer offsets = message.take().asIntBuffer();
    ByteBuffer bytes = message.take();
    return withNulls(nulls, row -> {
      int begin = offsets.get(row);
      return new String(bytes.array(), bytes.arrayOffset() + begin, offsets.get(row + 1) - begin, StandardCharsets.UTF_8);
    });
  }

  private static IntFunction<Object> withNulls(ByteBuffer nulls, IntFunction<Object> values) {
    if (nulls.limit() == 0) return values;
    return row -> nulls.get(row) != 0 ? null : values.apply(row);
  }

  private static IntFunction<Object> values(MessageReader message, LogicalType type) {
    if (LogicalTypeChecks.isCompositeType(type)) return rows(message, type);
    if (type instanceof RawType) return rawValues(internal(message, RawValues.BYTES));
    ByteBuffer data = message.take();
    return switch (type.getTypeRoot()) {
      case NULL, BOOLEAN -> row -> data.get(row) != 0;
      case TINYINT -> row -> data.get(row * Integer.BYTES);
      case SMALLINT -> row -> data.getShort(row * Integer.BYTES);
      case INTEGER, DATE, TIME_WITHOUT_TIME_ZONE, INTERVAL_YEAR_MONTH -> row -> data.getInt(row * Integer.BYTES);
      case BIGINT, INTERVAL_DAY_TIME -> row -> data.getLong(row * Long.BYTES);
      case FLOAT -> row -> data.getFloat(row * Float.BYTES);
      case DOUBLE -> row -> data.getDouble(row * Double.BYTES);
      case DECIMAL -> decimals(data, LogicalTypeChecks.getPrecision(type), LogicalTypeChecks.getScale(type));
      case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE -> timestamps(data, LogicalTypeChecks.getPrecision(type));
      case CHAR, VARCHAR, BINARY, VARBINARY -> texts(data.asIntBuffer(), message.take(), type);
      case ARRAY -> arrays(data.asIntBuffer(), message, type.getChildren().get(0));
      case MAP, MULTISET -> maps(data.asIntBuffer(), internal(message, entryOf(type)));
      default -> throw new Refusal("Weir does not support the type " + type);
    };
  }

  static RowType entryOf(LogicalType map) {
    return RowType.of(map.getChildren().get(0), map.is(LogicalTypeRoot.MAP) ? map.getChildren().get(1) : new IntType(false));
  }

  private static BigInteger wide(ByteBuffer data, int row) {
    int at = row * WIDE_BYTES;
    return new BigInteger(ByteBuffer.allocate(WIDE_BYTES).putLong(data.getLong(at + Long.BYTES)).putLong(data.getLong(at)).array());
  }

  private static IntFunction<Object> decimals(ByteBuffer data, int precision, int scale) {
    if (DecimalData.isCompact(precision)) return row -> DecimalData.fromUnscaledLong(data.getLong(row * Long.BYTES), precision, scale);
    return row -> DecimalData.fromBigDecimal(new BigDecimal(wide(data, row), scale), precision, scale);
  }

  private static IntFunction<Object> timestamps(ByteBuffer data, int precision) {
    if (TimestampData.isCompact(precision)) return row -> TimestampData.fromEpochMillis(data.getLong(row * Long.BYTES));
    return row -> {
      BigInteger nanos = wide(data, row);
      BigInteger fraction = nanos.mod(NANOS_PER_MILLI);
      return TimestampData.fromEpochMillis(nanos.subtract(fraction).divide(NANOS_PER_MILLI).longValue(), fraction.intValue());
    };
  }

  private static IntFunction<Object> texts(IntBuffer offsets, ByteBuffer bytes, LogicalType type) {
    boolean isString = type.is(LogicalTypeFamily.CHARACTER_STRING);
    return row -> {
      byte[] value = Arrays.copyOfRange(bytes.array(), bytes.arrayOffset() + offsets.get(row), bytes.arrayOffset() + offsets.get(row + 1));
      return isString ? StringData.fromBytes(value) : value;
    };
  }

  private static IntFunction<Object> rawValues(IntFunction<Object> serialized) {
    return row -> serialized.apply(row) instanceof byte[] bytes ? RawValueData.fromBytes(bytes) : null;
  }

  private static IntFunction<Object> rows(MessageReader message, LogicalType type) {
    List<IntFunction<Object>> fields = new ArrayList<>();
    for (LogicalType field : type.getChildren()) fields.add(internal(message, field));
    return row -> {
      var value = new GenericRowData(fields.size());
      for (int i = 0; i < fields.size(); i++) value.setField(i, fields.get(i).apply(row));
      return value;
    };
  }

  private static IntFunction<Object> arrays(IntBuffer offsets, MessageReader message, LogicalType element) {
    IntFunction<Object> elements = internal(message, element);
    Class<?> elementClass = LogicalTypeUtils.toInternalConversionClass(element);
    return row -> {
      var value = (Object[]) Array.newInstance(elementClass, offsets.get(row + 1) - offsets.get(row));
      for (int i = 0; i < value.length; i++) value[i] = elements.apply(offsets.get(row) + i);
      return new GenericArrayData(value);
    };
  }

  private static IntFunction<Object> maps(IntBuffer offsets, IntFunction<Object> entries) {
    return row -> {
      Map<Object, Object> value = new LinkedHashMap<>();
      for (int i = offsets.get(row); i < offsets.get(row + 1); i++) {
        var entry = (GenericRowData) entries.apply(i);
        value.put(entry.getField(0), entry.getField(1));
      }
      return new GenericMapData(value);
    };
  }
}
