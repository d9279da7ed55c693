package weir.host;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.table.catalog.DataTypeFactory;
import org.apache.flink.table.functions.FunctionDefinition;
import org.apache.flink.table.functions.UserDefinedFunction;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.inference.CallContext;
import org.apache.flink.table.types.logical.LogicalTypeRoot;

/** A call as the script has it, for Flink's type inference. `constants` has internal values, by the index of their argument. */
record WrittenCall(String name, UserDefinedFunction function, List<DataType> types, Map<Integer, Object> constants) implements CallContext {
  static WrittenCall read(String name, UserDefinedFunction function, MessageReader arguments) {
    List<DataType> types = new ArrayList<>();
    Map<Integer, Object> constants = new HashMap<>();
    while (!arguments.atEnd()) {
      DataType type = Types.parse(arguments.text());
      if (arguments.number() != 0) constants.put(types.size(), ColumnReader.internal(arguments, type.getLogicalType()).apply(0));
      types.add(type);
    }
    return new WrittenCall(name, function, types, constants);
  }

  WrittenCall withoutNulls() {
    List<DataType> strict = types.stream().map(type -> type.getLogicalType().is(LogicalTypeRoot.NULL) ? type : type.notNull()).toList();
    return new WrittenCall(name, function, strict, constants);
  }

  @Override
  public <T> Optional<T> getArgumentValue(int index, Class<T> wanted) {
    Object internal = constants.get(index);
    if (internal == null) return Optional.empty();
    DataType type = types.get(index);
    Object value =
        Types.converter(type.getLogicalType().supportsOutputConversion(wanted) ? type.bridgedTo(wanted) : type).toExternal(internal);
    if (value instanceof Number number && !wanted.isInstance(value)) value = converted(number, wanted);
    return Optional.of(value).filter(wanted::isInstance).map(wanted::cast);
  }

  private static Object converted(Number number, Class<?> wanted) {
    if (wanted == Byte.class) return number.byteValue();
    if (wanted == Short.class) return number.shortValue();
    if (wanted == Integer.class) return number.intValue();
    if (wanted == Long.class) return number.longValue();
    if (wanted == Float.class) return number.floatValue();
    if (wanted == Double.class) return number.doubleValue();
    return wanted == BigDecimal.class ? new BigDecimal(number.toString()) : number;
  }

  @Override
  public DataTypeFactory getDataTypeFactory() {
    return Types.FACTORY;
  }

  @Override
  public FunctionDefinition getFunctionDefinition() {
    return function;
  }

  @Override
  public boolean isArgumentLiteral(int index) {
    return constants.containsKey(index);
  }

  @Override
  public boolean isArgumentNull(int index) {
    return isArgumentLiteral(index) && constants.get(index) == null;
  }

  @Override
  public String getName() {
    return name;
  }

  @Override
  public List<DataType> getArgumentDataTypes() {
    return types;
  }

  @Override
  public Optional<DataType> getOutputDataType() {
    return Optional.empty();
  }

  @Override
  public boolean isGroupedAggregation() {
    return false;
  }
}
