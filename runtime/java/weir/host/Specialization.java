package weir.host;

import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.expressions.Expression;
import org.apache.flink.table.functions.BuiltInFunctionDefinition;
import org.apache.flink.table.functions.SpecializedFunction.ExpressionEvaluator;
import org.apache.flink.table.functions.SpecializedFunction.SpecializedContext;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.inference.CallContext;

/** The argument of SpecializedFunction.specialize(). */
record Specialization(CallContext call) implements SpecializedContext {
  private static final String NO_EVALUATOR = "Weir does not support createEvaluator(); pass the expression's value as an argument";

  @Override
  public CallContext getCallContext() {
    return call;
  }

  @Override
  public ReadableConfig getConfiguration() {
    return new Configuration();
  }

  @Override
  public ClassLoader getBuiltInClassLoader() {
    return getClass().getClassLoader();
  }

  @Override
  public ExpressionEvaluator createEvaluator(Expression expression, DataType result, DataTypes.Field... arguments) {
    throw new Refusal(NO_EVALUATOR);
  }

  @Override
  public ExpressionEvaluator createEvaluator(String sql, DataType result, DataTypes.Field... arguments) {
    throw new Refusal(NO_EVALUATOR);
  }

  @Override
  public ExpressionEvaluator createEvaluator(BuiltInFunctionDefinition function, DataType result, DataType... arguments) {
    throw new Refusal(NO_EVALUATOR);
  }
}
