package weir.host;

import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RawType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeDuplicator;

/**
 * The engine has no RAW type. It carries such a value as a ROW with one field of BYTES, whose name identifies the type:
 *
 * <pre>name := "RAW:" class | "RAW:" Flink's full spelling of the type, if it has its own serializer</pre>
 */
final class RawValues {
  static final LogicalType BYTES = DataTypes.BYTES().getLogicalType();
  private static final String PREFIX = "RAW:";

  private RawValues() {}

  static RowType carrier(RawType<?> type) {
    LogicalType nullable = type.copy(true);
    boolean usesKryo = nullable.equals(Types.FACTORY.createRawDataType(type.getOriginatingClass()).getLogicalType());
    String name = PREFIX + (usesKryo ? type.getOriginatingClass().getName() : nullable.asSerializableString());
    return RowType.of(type.isNullable(), new LogicalType[] {BYTES}, new String[] {name});
  }

  /** Replaces the carriers within a type by their RAW types. */
  static LogicalType restored(LogicalType type) {
    return type.accept(new LogicalTypeDuplicator() {
      @Override
      public LogicalType visit(RowType row) {
        if (row.getFieldCount() != 1 || !row.getFieldNames().get(0).startsWith(PREFIX)) return super.visit(row);
        return named(row.getFieldNames().get(0).substring(PREFIX.length())).copy(row.isNullable());
      }
    });
  }

  private static LogicalType named(String name) {
    if (name.startsWith("RAW(")) return Types.FACTORY.createLogicalType(name);
    try {
      return Types.FACTORY.createRawDataType(Class.forName(name, false, Types.FACTORY.getClassLoader())).getLogicalType();
    } catch (ClassNotFoundException error) {
      throw new Refusal("an argument has the class '" + name + "', which is not in this function's jars; name its jar with ADD JAR");
    }
  }

  @SuppressWarnings("unchecked")
  static TypeSerializer<Object> serializer(RawType<?> type) {
    return (TypeSerializer<Object>) type.getTypeSerializer().duplicate();
  }
}
