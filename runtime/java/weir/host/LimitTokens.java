package weir.host;

import com.knuddels.jtokkit.Encodings;
import com.knuddels.jtokkit.api.Encoding;
import com.knuddels.jtokkit.api.EncodingRegistry;
import com.knuddels.jtokkit.api.IntArrayList;
import org.apache.flink.table.functions.ScalarFunction;
import org.apache.flink.table.functions.SpecializedFunction;
import org.apache.flink.table.functions.UserDefinedFunction;
import org.slf4j.LoggerFactory;

/** Applies a remote model's 'max-context-size', with the tokenizer that Flink uses. runtime/sql/table_functions/remote_model.cpp calls it. */
public final class LimitTokens extends ScalarFunction implements SpecializedFunction {
  private static final long serialVersionUID = 1;
  private static final EncodingRegistry TOKENIZERS = Encodings.newLazyEncodingRegistry();

  private transient Encoding tokenizer;

  @Override
  public UserDefinedFunction specialize(SpecializedContext context) {
    String model = context.getCallContext().getArgumentValue(1, String.class).orElse("");
    tokenizer = TOKENIZERS.getEncodingForModel(model).orElse(null);
    if (tokenizer != null) return this;
    throw new Refusal("there is no tokenizer for the model '" + model + "'; shorten the text instead, as in DESCRIPTOR(LEFT(text, 2000))");
  }

  /** `action` is the value of 'context-overflow-action'. Returns null for a text that is skipped. */
  public String eval(String text, String model, int limit, String action) {
    if (text == null) return null;
    IntArrayList tokens = tokenizer.encodeOrdinary(text);
    if (tokens.size() <= limit) return text;
    if (action.endsWith("-log"))
      LoggerFactory.getLogger(model).info("{}: an input has {} tokens, and 'max-context-size' is {}", action, tokens.size(), limit);
    if (action.startsWith("skipped")) return null;
    if (action.startsWith("truncated-tail")) return tokenizer.decode(tokenizer.encodeOrdinary(text, limit).getTokens());
    var tail = new IntArrayList(limit);
    for (int i = tokens.size() - limit; i < tokens.size(); i++) tail.add(tokens.get(i));
    return tokenizer.decode(tail);
  }
}
