package weir.host;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.MapData;
import org.apache.flink.table.data.RawValueData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RawType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/** Encodes Flink's internal data structures as a column; see ColumnReader. Values are copied at once, since functions reuse objects. */
final class ColumnWriter {
  private final LogicalType type;
  private final int precision; // of a decimal or a timestamp
  private final int width; // of an entry or an offset, in bytes; 0 for a ROW
  private final boolean isText;
  private final boolean isList;
  private final List<ColumnWriter> children = new ArrayList<>();
  private final List<RowData.FieldGetter> fields = new ArrayList<>();
  private final ArrayData.ElementGetter asElement;
  private final TypeSerializer<Object> serializer; // null unless the type is RAW
  private ByteBuffer nulls = MessageWriter.allocate(0);
  private ByteBuffer entries = MessageWriter.allocate(Integer.BYTES);
  private ByteBuffer bytes = MessageWriter.allocate(0);
  private boolean hasNulls;

  ColumnWriter(LogicalType type) {
    this.type = type;
    precision = type.is(LogicalTypeRoot.DECIMAL) || type.is(LogicalTypeFamily.TIMESTAMP) ? LogicalTypeChecks.getPrecision(type) : 0;
    isText = type.isAnyOf(LogicalTypeFamily.CHARACTER_STRING, LogicalTypeFamily.BINARY_STRING);
    isList = type.isAnyOf(LogicalTypeRoot.ARRAY, LogicalTypeRoot.MAP, LogicalTypeRoot.MULTISET);
    asElement = ArrayData.createElementGetter(type.copy(true));
    width = switch (type.getTypeRoot()) {
      case ROW, STRUCTURED_TYPE, RAW -> 0;
      case BOOLEAN -> 1;
      case BIGINT, INTERVAL_DAY_TIME, DOUBLE -> Long.BYTES;
      case DECIMAL -> DecimalData.isCompact(precision) ? Long.BYTES : ColumnReader.WIDE_BYTES;
      case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
        TimestampData.isCompact(precision) ? Long.BYTES : ColumnReader.WIDE_BYTES;
      default -> Integer.BYTES;
    };
    for (LogicalType child : isList && !type.is(LogicalTypeRoot.ARRAY) ? List.of(ColumnReader.entryOf(type)) : type.getChildren()) {
      fields.add(RowData.createFieldGetter(child.copy(true), children.size()));
      children.add(new ColumnWriter(child));
    }
    serializer = type instanceof RawType<?> raw ? RawValues.serializer(raw) : null;
    if (serializer != null) children.add(new ColumnWriter(RawValues.BYTES));
    clear();
  }

  void clear() {
    nulls.clear();
    entries.clear();
    bytes.clear();
    hasNulls = false;
    if (isText || isList) entries.putInt(0);
    for (ColumnWriter child : children) child.clear();
  }

  /** The message borrows the buffers until clear(). */
  void writeTo(MessageWriter message) {
    message.add(hasNulls ? nulls : nulls.clear());
    if (width > 0) message.add(entries);
    if (isText) message.add(bytes);
    for (ColumnWriter child : children) child.writeTo(message);
  }

  void add(Object given) {
    Object value = given instanceof DecimalData decimal ? rescaled(decimal) : given;
    if (value == null) {
      if (!type.isNullable()) throw new Refusal("it returned NULL for the type " + type);
      addNull();
      return;
    }
    begin(0);
    switch (type.getTypeRoot()) {
      case BOOLEAN -> entries.put((byte) ((Boolean) value ? 1 : 0));
      case BIGINT, INTERVAL_DAY_TIME -> entries.putLong(((Number) value).longValue());
      case FLOAT -> entries.putFloat(((Number) value).floatValue());
      case DOUBLE -> entries.putDouble(((Number) value).doubleValue());
      case DECIMAL -> putInteger(((DecimalData) value).toBigDecimal().unscaledValue());
      case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE -> putTimestamp((TimestampData) value);
      case CHAR, VARCHAR -> putBytes(((StringData) value).toBytes());
      case BINARY, VARBINARY -> putBytes((byte[]) value);
      case ROW, STRUCTURED_TYPE -> putRow((RowData) value);
      case RAW -> putRaw(value);
      case ARRAY -> putArray((ArrayData) value);
      case MAP, MULTISET -> putMap((MapData) value);
      default -> entries.putInt(((Number) value).intValue());
    }
  }

  /** A list can also be built by adding to elements(), followed by endList(). */
  ColumnWriter elements() { return children.get(0); }

  void endList() {
    begin(0);
    putOffset();
  }

  private DecimalData rescaled(DecimalData value) {
    return DecimalData.fromBigDecimal(value.toBigDecimal(), precision, ((DecimalType) type).getScale());
  }

  private static ByteBuffer withRoom(ByteBuffer buffer, int size) {
    return buffer.remaining() >= size ? buffer : MessageWriter.allocate(2L * buffer.position() + size).put(buffer.flip());
  }

  private void begin(int nullFlag) {
    nulls = withRoom(nulls, 1).put((byte) nullFlag);
    entries = withRoom(entries, width);
  }

  private void addNull() {
    begin(1);
    hasNulls = true;
    if (isText || isList) putOffset();
    else if (width > 0) entries.put(new byte[width]);
    else children.forEach(ColumnWriter::addNull);
  }

  private void putOffset() { entries.putInt(isText ? bytes.position() : elements().nulls.position()); }

  private void putInteger(BigInteger value) {
    entries.putLong(value.longValue());
    if (width > Long.BYTES) entries.putLong(value.shiftRight(Long.SIZE).longValue());
  }

  private void putTimestamp(TimestampData value) {
    long millis = value.getMillisecond();
    if (width == Long.BYTES) entries.putLong(millis);
    else
      putInteger(BigInteger.valueOf(millis).multiply(ColumnReader.NANOS_PER_MILLI).add(BigInteger.valueOf(value.getNanoOfMillisecond())));
  }

  private void putBytes(byte[] value) {
    bytes = withRoom(bytes, value.length).put(value);
    putOffset();
  }

  private void putRow(RowData row) {
    for (int i = 0; i < children.size(); i++) children.get(i).add(fields.get(i).getFieldOrNull(row));
  }

  @SuppressWarnings("unchecked")
  private void putRaw(Object value) {
    children.get(0).add(((RawValueData<Object>) value).toBytes(serializer));
  }

  private void putArray(ArrayData array) {
    elements().addAll(array);
    putOffset();
  }

  private void putMap(MapData map) {
    for (int i = 0; i < map.size(); i++) elements().begin(0);
    elements().children.get(0).addAll(map.keyArray());
    elements().children.get(1).addAll(map.valueArray());
    putOffset();
  }

  private void addAll(ArrayData array) {
    for (int i = 0; i < array.size(); i++) add(asElement.getElementOrNull(array, i));
  }
}
