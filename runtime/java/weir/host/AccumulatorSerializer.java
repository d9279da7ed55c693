package weir.host;

import java.io.IOException;
import java.math.BigDecimal;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.core.memory.DataInputDeserializer;
import org.apache.flink.core.memory.DataOutputSerializer;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.runtime.dataview.DataViewUtils;
import org.apache.flink.table.runtime.typeutils.ExternalSerializer;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.apache.flink.table.types.utils.DataTypeUtils;

/**
 * Flink's serializer rounds decimals and times to their declared types, and turns a decimal that is too large into NULL, so a restore would
 * change the result. An accumulator with such fields is therefore also written in an exact form, in which they are RAW:
 *
 * <pre>accumulator := Flink's form, [exact form]</pre>
 *
 * Release 0.21 writes and reads only the first part. Not thread-safe.
 */
final class AccumulatorSerializer {
  private static final Set<Class<?>> ALWAYS_ROUNDED = Set.of(BigDecimal.class, LocalTime.class, Duration.class);
  private static final Set<Class<?>> TIMESTAMPS = Set.of(LocalDateTime.class, Instant.class, Timestamp.class);

  private final TypeSerializer<Object> declared;
  private final TypeSerializer<Object> exact; // null if nothing is rounded
  private final DataOutputSerializer output = new DataOutputSerializer(1);

  AccumulatorSerializer(DataType type) {
    declared = serializerOf(type);
    Set<DataType> rounded = Collections.newSetFromMap(new IdentityHashMap<>());
    addRoundedParts(type, rounded);
    exact = rounded.isEmpty() ? null : serializerOf(DataTypeUtils.transform(type, part -> rounded.contains(part) ? asRaw(part) : part));
  }

  private static TypeSerializer<Object> serializerOf(DataType type) {
    return ExternalSerializer.of(DataViewUtils.adjustDataViews(type, false));
  }

  private static DataType asRaw(DataType type) { return Types.FACTORY.createRawDataType(TypeInformation.of(type.getConversionClass())); }

  /** The values within an internal data structure, such as RowData, have their declared types already. */
  private static void addRoundedParts(DataType type, Set<DataType> rounded) {
    if (DataTypeUtils.isInternal(type) || type.getLogicalType().is(LogicalTypeRoot.RAW)) return;
    boolean keepsOnlyMillis = type.getLogicalType().is(LogicalTypeFamily.TIMESTAMP)
        && TimestampData.isCompact(LogicalTypeChecks.getPrecision(type.getLogicalType()));
    if ((keepsOnlyMillis ? TIMESTAMPS : ALWAYS_ROUNDED).contains(type.getConversionClass())) rounded.add(type);
    for (DataType part : type.getChildren()) addRoundedParts(part, rounded);
  }

  byte[] save(Object accumulator) throws IOException {
    output.clear();
    try {
      declared.serialize(accumulator, output);
    } catch (NullPointerException error) {
      if (exact == null) throw error;
      throw new Refusal("an accumulator cannot be stored; declare more digits if a decimal in a list or a map is too large: " + error);
    }
    if (exact != null) exact.serialize(accumulator, output);
    return output.getCopyOfBuffer();
  }

  Object load(byte[] bytes) {
    try {
      var input = new DataInputDeserializer(bytes);
      Object accumulator = declared.deserialize(input);
      return exact != null && input.available() > 0 ? exact.deserialize(input) : accumulator;
    } catch (IOException | RuntimeException error) {
      throw new Refusal("a stored accumulator cannot be read; if its class has changed, use the earlier jar, or start without this state: "
          + Refusal.reasons(error));
    }
  }
}
