package weir.host;

import java.util.StringJoiner;
import org.apache.flink.table.api.ValidationException;

/** A failure that a restart of the job cannot mend. Its message is shown without a stack trace. */
final class Refusal extends RuntimeException {
  private static final long serialVersionUID = 1;

  Refusal(String message) { super(message); }

  /** Joins the messages of an exception and its causes into one line. */
  static String reasons(Throwable error) {
    var reasons = new StringJoiner(" ");
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      reasons.add(cause instanceof ValidationException ? cause.getMessage() : cause.toString());
    }
    return reasons.toString().replaceAll("\\s+", " ");
  }
}
