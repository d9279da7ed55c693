package weir.host;

import java.lang.invoke.MethodHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.functions.AggregateFunction;
import org.apache.flink.table.functions.FunctionKind;
import org.apache.flink.table.functions.SpecializedFunction;
import org.apache.flink.table.functions.TableFunction;
import org.apache.flink.table.functions.UserDefinedFunction;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.inference.CallContext;
import org.apache.flink.table.types.inference.StateTypeStrategy;
import org.apache.flink.table.types.inference.StaticArgument;
import org.apache.flink.table.types.inference.TypeInference;
import org.apache.flink.table.types.inference.TypeInferenceUtil;
import org.apache.flink.table.types.inference.utils.CastCallContext;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/** The types and methods that Flink's type inference chooses for a call. The properties are listed in sql/user_functions.hpp. */
final class ResolvedCall {
  final UserDefinedFunction function;
  final List<DataType> parameters;
  final DataType result;
  final DataType accumulator; // null unless it is an aggregate function
  final boolean isTable;
  final boolean isAsync;
  /** Of eval() or accumulate(). An accumulator or a future precedes the parameters. */
  final List<Class<?>> classes = new ArrayList<>();
  final MethodHandle method;

  ResolvedCall(WrittenCall written) {
    TypeInference inference = written.function().getTypeInference(Types.FACTORY);
    CallContext cast = castArguments(inference, written);
    parameters = cast.getArgumentDataTypes();
    result = TypeInferenceUtil.inferOutputType(cast, inference.getOutputTypeStrategy());
    function = specialized(written);
    isTable = kindOf(function).equals("table");
    isAsync = function.getKind() == FunctionKind.ASYNC_SCALAR || function.getKind() == FunctionKind.ASYNC_TABLE;
    accumulator = function instanceof AggregateFunction ? accumulatorType(inference, cast) : null;
    if (accumulator != null) classes.add(accumulator.getConversionClass());
    if (isAsync) classes.add(CompletableFuture.class);
    for (DataType parameter : parameters) classes.add(parameter.getConversionClass());
    String name = accumulator != null ? "accumulate" : "eval";
    method = Overloads.find(function, name, classes);
    if (method == null)
      throw new Refusal("it has no public method " + name + " that takes " + classes.stream().map(Class::getTypeName).toList());
  }

  /** Some expressions are nullable in Weir but not in Flink, so a nullable argument may go to a NOT NULL parameter; see Arguments. */
  private static CallContext castArguments(TypeInference inference, WrittenCall written) {
    ValidationException mismatch = null;
    for (WrittenCall call : List.of(written, written.withoutNulls())) {
      try {
        return TypeInferenceUtil.castArguments(inference, call, null);
      } catch (ValidationException error) {
        if (mismatch == null) mismatch = error;
      }
    }
    String signatures = TypeInferenceUtil.generateSignature(inference, written.name(), written.function()).replace("\n", " or ");
    throw new Refusal("the arguments " + written.types() + " do not match " + signatures + ". " + Refusal.reasons(mismatch));
  }

  private UserDefinedFunction specialized(WrittenCall written) {
    if (!(written.function() instanceof SpecializedFunction generic)) return written.function();
    var call = new CastCallContext(written, result);
    call.setExpectedArguments(parameters);
    return generic.specialize(new Specialization(call));
  }

  private DataType accumulatorType(TypeInference inference, CallContext call) {
    for (StateTypeStrategy strategy : inference.getStateTypeStrategies().values()) return strategy.inferType(call).orElse(result);
    return result;
  }

  private static String kindOf(UserDefinedFunction function) {
    return switch (function.getKind()) {
      case SCALAR, ASYNC_SCALAR -> "scalar";
      case TABLE, ASYNC_TABLE -> "table";
      case AGGREGATE -> "aggregate";
      default -> throw new Refusal("Weir supports scalar, table and aggregate functions, but this one has the kind " + function.getKind());
    };
  }

  /** These two return null if the function lacks the method. */
  MethodHandle retract() { return Overloads.find(function, "retract", classes); }

  MethodHandle merge() { return Overloads.find(function, "merge", List.of(classes.get(0), Iterable.class)); }

  /** A table function that emits plain values has a single column. */
  boolean wrapsResults() { return isTable && !LogicalTypeChecks.isCompositeType(result.getLogicalType()); }

  LogicalType resultOrRow() {
    return wrapsResults() ? RowType.of(new LogicalType[] {result.getLogicalType()}, new String[] {"EXPR$0"}) : result.getLogicalType();
  }

  static void describeFunction(UserDefinedFunction function, MessageWriter answer) throws NoSuchMethodException {
    if (function instanceof TableFunction && function.getClass().getMethod("finish").getDeclaringClass() != TableFunction.class) {
      Connection.warn("finish() is called only at the end of the input, and must not emit rows: " + function.getClass());
      answer.add("finishes").add("true");
    }
    answer.add("kind").add(kindOf(function));
    List<StaticArgument> named = function.getTypeInference(Types.FACTORY).getStaticArguments().orElse(List.of());
    for (int i = 0; i < named.size(); i++) {
      answer.add("name " + i).add(named.get(i).getName());
      if (named.get(i).isOptional()) answer.add("optional " + i).add("true");
    }
  }

  void describe(MessageWriter answer) {
    answer.add("returns").add(Types.transferable(resultOrRow())).add("deterministic").add(String.valueOf(function.isDeterministic()));
    if (!parameters.isEmpty())
      answer.add("takes").add(Types.transferable(DataTypes.ROW(parameters.toArray(new DataType[0])).getLogicalType()));
    Types.describeRawTypes(result.getLogicalType(), answer);
    if (accumulator == null) return;
    answer.add("accumulator").add(Types.stored(accumulator.getLogicalType()));
    answer.add("retracts").add(String.valueOf(retract() != null)).add("merges").add(String.valueOf(merge() != null));
  }
}
