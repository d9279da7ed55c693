package weir.host;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.flink.api.common.serialization.SerializerConfigImpl;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.java.typeutils.runtime.kryo.KryoSerializer;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.catalog.DataTypeFactory;
import org.apache.flink.table.catalog.UnresolvedIdentifier;
import org.apache.flink.table.data.conversion.DataStructureConverter;
import org.apache.flink.table.data.conversion.DataStructureConverters;
import org.apache.flink.table.types.AbstractDataType;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.UnresolvedDataType;
import org.apache.flink.table.types.extraction.DataTypeExtractor;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RawType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;
import org.apache.flink.table.types.utils.TypeInfoDataTypeConverter;

/** Creates types for Flink's type extraction, and converts them to and from the engine's SQL. Uses the thread's class loader. */
final class Types implements DataTypeFactory {
  static final Types FACTORY = new Types();

  static DataType parse(String sql) {
    String declarable = sql.replaceAll("(VAR)?(CHAR|BINARY)\\(0\\)", "VAR$2(1)"); // the type of '' cannot be declared
    LogicalType type = FACTORY.createLogicalType(declarable);
    return DataTypes.of(type.is(LogicalTypeRoot.NULL) ? type : RawValues.restored(type));
  }

  static DataStructureConverter<Object, Object> converter(DataType type) {
    if (type.getLogicalType().is(LogicalTypeRoot.NULL)) return converter(DataTypes.BOOLEAN());
    DataStructureConverter<Object, Object> converter = DataStructureConverters.getConverter(type);
    converter.open(FACTORY.getClassLoader());
    return converter;
  }

  /** Returns the type of an argument or a result. */
  static String transferable(LogicalType type) { return sql(type, raw -> transferable(RawValues.carrier(raw).copy(true))); }

  /** Returns the type of an accumulator. A RAW type lists the fields of its class, on which its serialized form depends. */
  static String stored(LogicalType type) { return sql(type, raw -> "RAW(" + layout(raw.getDefaultConversion(), new HashSet<>()) + ")"); }

  /** Adds the name and the layout of each RAW type within a type. */
  static void describeRawTypes(LogicalType type, MessageWriter answer) {
    if (type instanceof RawType<?> raw) answer.add(RawValues.carrier(raw).getFieldNames().get(0)).add(stored(raw.copy(true)));
    for (LogicalType part : type.getChildren()) describeRawTypes(part, answer);
  }

  /** A structured type becomes a ROW. */
  private static String sql(LogicalType type, Function<RawType<?>, String> rawSql) {
    List<String> parts = type.getChildren().stream().map(part -> sql(part, rawSql)).toList();
    String text = switch (type.getTypeRoot()) {
      case ROW, STRUCTURED_TYPE -> row(LogicalTypeChecks.getFieldNames(type), parts);
      case ARRAY, MAP, MULTISET -> type.getTypeRoot() + "<" + String.join(", ", parts) + ">";
      case INTERVAL_DAY_TIME -> "INTERVAL SECOND";
      case INTERVAL_YEAR_MONTH -> "INTERVAL MONTH";
      case RAW -> rawSql.apply((RawType<?>) type);
      default -> type.copy(true).asSummaryString();
    };
    return type.isNullable() ? text : text + " NOT NULL";
  }

  private static String row(List<String> names, List<String> types) {
    var fields = new StringJoiner(", ", "ROW<", ">");
    for (int i = 0; i < names.size(); i++) fields.add("`" + names.get(i).replace("`", "``") + "` " + types.get(i));
    return fields.toString();
  }

  private static String layout(Type type, Set<Class<?>> seen) {
    if (type instanceof ParameterizedType generic) {
      return layout(generic.getRawType(), seen) + Stream.of(generic.getActualTypeArguments()).map(part -> layout(part, seen)).toList();
    }
    if (!(type instanceof Class<?> own) || own.getClassLoader() != FACTORY.getClassLoader() || !seen.add(own)) return type.getTypeName();
    if (own.isArray()) return layout(own.getComponentType(), seen) + "[]";
    if (own.isEnum()) return own.getName() + Arrays.toString(own.getEnumConstants());
    Map<String, Field> fields = new TreeMap<>();
    for (Class<?> level = own; level != null && level.getClassLoader() != null; level = level.getSuperclass()) {
      for (Field field : level.getDeclaredFields()) {
        if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0) fields.put(field.getName(), field);
      }
    }
    return own.getName() + fields.values().stream().map(field -> field.getName() + " " + layout(field.getGenericType(), seen)).toList();
  }

  @Override
  public ClassLoader getClassLoader() {
    return Thread.currentThread().getContextClassLoader();
  }

  @Override
  public DataType createDataType(AbstractDataType<?> type) {
    return type instanceof UnresolvedDataType unresolved ? unresolved.toDataType(this) : (DataType) type;
  }

  @Override
  public DataType createDataType(String text) {
    return DataTypes.of(createLogicalType(text));
  }

  @Override
  public DataType createDataType(UnresolvedIdentifier name) {
    return DataTypes.of(createLogicalType(name));
  }

  @Override
  public <T> DataType createDataType(Class<T> type) {
    return DataTypeExtractor.extractFromType(this, type);
  }

  @Override
  public <T> DataType createDataType(TypeInformation<T> type) {
    return TypeInfoDataTypeConverter.toDataType(this, type);
  }

  @Override
  public <T> DataType createRawDataType(Class<T> type) {
    return DataTypes.RAW(type, new KryoSerializer<>(type, new SerializerConfigImpl()));
  }

  @Override
  public <T> DataType createRawDataType(TypeInformation<T> type) {
    return DataTypes.RAW(type.getTypeClass(), type.createSerializer(new SerializerConfigImpl()));
  }

  @Override
  public LogicalType createLogicalType(String text) {
    return LogicalTypeParser.parse(text, getClassLoader());
  }

  @Override
  public LogicalType createLogicalType(UnresolvedIdentifier name) {
    throw new Refusal("there is no type " + name);
  }
}
