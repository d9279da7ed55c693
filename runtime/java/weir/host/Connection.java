package weir.host;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.api.common.functions.util.ListCollector;
import org.apache.flink.table.functions.AggregateFunction;
import org.apache.flink.table.functions.TableFunction;
import org.apache.flink.table.functions.UserDefinedFunction;

/** Serves one instance of a function. The protocol is in operators/rows/user_functions/user_channel.hpp. */
final class Connection implements Runnable {
  private enum Request { DESCRIBE, BIND, OPEN, EVALUATE, AGGREGATE, FINISH }

  private final SocketChannel channel;
  private final UserClasses classes;
  private UserDefinedFunction function;
  private TaskContext context; // null until the function is opened
  private Arguments arguments;
  private BatchRunner runner;

  Connection(SocketChannel channel, UserClasses classes) {
    this.channel = channel;
    this.classes = classes;
  }

  @Override
  public void run() {
    try (channel) {
      try {
        while (true) guardedAnswer(MessageReader.receive(channel)).send(channel);
      } finally {
        close();
      }
    } catch (IOException disconnected) {
      // This is how every connection ends.
    }
  }

  private void close() {
    try {
      if (context != null) function.close();
    } catch (Exception error) { // no operator is left to fail
      warn("close() threw " + stackTrace(error));
    }
  }

  /** Prints a warning. In a worker, the mark tells the node its level; see base/log_mark.hpp. */
  static void warn(String text) { System.err.println(System.getenv().getOrDefault("WEIR_WARNING_MARK", "") + "weir: warning: " + text); }

  /** The one catch site for user code. */
  private MessageWriter guardedAnswer(MessageReader request) {
    try {
      return answer(request);
    } catch (Refusal refusal) {
      return new MessageWriter().add("refused").add(refusal.getMessage());
    } catch (NoClassDefFoundError | IncompatibleClassChangeError | UnsupportedClassVersionError error) {
      return new MessageWriter().add("refused").add(error + classes.advice(error));
    } catch (OutOfMemoryError error) {
      runner = null;
      return new MessageWriter().add("raised").add("Java is out of memory; raise its limit, as in WEIR_JAVA_OPTIONS=-Xmx8g: " + error);
    } catch (Throwable error) {
      if (context == null) return new MessageWriter().add("refused").add(Refusal.reasons(error));
      return new MessageWriter().add("raised").add("Java threw an exception" + arguments.failedCall() + ":\n" + stackTrace(error) + "\n");
    } finally {
      Thread.interrupted(); // a flag that the function has left set would close the channel
    }
  }

  /** Omits the host's own frames. */
  private static String stackTrace(Throwable error) {
    final int mostLines = 60;
    var text = new StringWriter();
    error.printStackTrace(new PrintWriter(text));
    Stream<String> lines =
        text.toString().lines().filter(line -> !line.contains("at weir.host.") && !line.contains("java.lang.Thread.run"));
    return lines.limit(mostLines).collect(Collectors.joining("\n")).replace("\t", "  ");
  }

  private MessageWriter answer(MessageReader request) throws Throwable {
    MessageWriter answer = new MessageWriter().add("ok");
    if (function == null) {
      request.take();
      function = classes.instantiate(request.text());
      return answer;
    }
    switch (Request.values()[request.number()]) {
      case DESCRIBE -> ResolvedCall.describeFunction(function, answer);
      case BIND -> bind(request, answer);
      case OPEN -> open(request);
      case FINISH -> finish(answer);
      default -> {
        runner.run(arguments.read(request), request);
        context.writeMetrics(answer);
        runner.writeResults(answer);
      }
    }
    return answer;
  }

  private void bind(MessageReader request, MessageWriter answer) {
    String name = request.text();
    request.take();
    new ResolvedCall(WrittenCall.read(name, function, request.message())).describe(answer);
  }

  private void open(MessageReader request) throws Exception {
    String name = request.text();
    Thread.currentThread().setName(name);
    var call = new ResolvedCall(WrittenCall.read(name, function, request.message()));
    skipFields(request);
    var task = new TaskContext(name, request);
    function = call.function;
    arguments = new Arguments(call);
    runner = function instanceof AggregateFunction ? new AggregateRunner(call, arguments) : new EvalRunner(call, arguments, task);
    context = task;
    function.open(context);
  }

  /** Flink joins the rows of finish() with the task's last input row, which the engine does not keep. */
  @SuppressWarnings("unchecked")
  private void finish(MessageWriter answer) throws Exception {
    var table = (TableFunction<Object>) function;
    var rows = new ArrayList<Object>();
    table.setCollector(new ListCollector<>(rows));
    table.finish();
    if (!rows.isEmpty())
      throw new Refusal("finish() has emitted rows, which Weir does not support; emit them in eval(), or use an aggregate");
    context.writeMetrics(answer);
  }

  /** The types are already known from the call. */
  private static void skipFields(MessageReader request) {
    final int partsOfField = 4;
    for (int count = request.number(); count > 0; count--) {
      for (int part = 0; part < partsOfField; part++) request.take();
      skipFields(request);
    }
  }
}
