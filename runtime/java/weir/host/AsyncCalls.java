package weir.host;

import java.lang.invoke.MethodHandle;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Overlaps and retries the calls of an asynchronous function. As in Flink, eval() is always called on the same thread. */
final class AsyncCalls {
  private record Outcome(int row, long retries, Object result, Throwable error) {}

  private final MethodHandle method;
  private final Arguments arguments;
  private final String kind;
  private final long concurrency;
  private final long timeoutMillis; // for all attempts of a row
  private final long mostRetries;
  private final Executor afterRetryDelay;
  private final BlockingQueue<Outcome> outcomes = new LinkedBlockingQueue<>();

  /** The limits are described in runtime/sql/user_functions/code_settings.hpp. */
  AsyncCalls(ResolvedCall call, Arguments arguments, TaskContext context) {
    method = call.method;
    this.arguments = arguments;
    kind = call.isTable ? "async-table" : "async-scalar";
    String[] limits = context.getJobParameter("weir." + kind, "").split(" ");
    concurrency = Long.parseLong(limits[0]);
    timeoutMillis = Long.parseLong(limits[1]);
    mostRetries = Long.parseLong(limits[2]);
    afterRetryDelay = CompletableFuture.delayedExecutor(Long.parseLong(limits[3]), TimeUnit.MILLISECONDS, Runnable::run);
  }

  /** Returns the results in the order of the rows. */
  Object[] run(int rows) throws Throwable {
    var results = new Object[rows];
    Map<Integer, Long> startNanos = new LinkedHashMap<>(); // of the rows in progress, the oldest first
    for (int next = 0; next < rows || !startNanos.isEmpty();) {
      if (next < rows && startNanos.size() < concurrency) {
        startNanos.put(next, System.nanoTime());
        start(next++, 0);
        continue;
      }
      Outcome outcome = await(startNanos.entrySet().iterator().next());
      if (outcome.error() == null) {
        results[outcome.row()] = outcome.result();
        startNanos.remove(outcome.row());
      } else if (outcome.retries() < mostRetries) {
        start(outcome.row(), outcome.retries() + 1);
      } else {
        arguments.markFailed(outcome.row());
        throw outcome.error();
      }
    }
    return results;
  }

  private void start(int row, long retries) throws Throwable {
    var future = new CompletableFuture<Object>();
    future.whenComplete((result, error) -> {
      Executor executor = error == null || retries == mostRetries ? Runnable::run : afterRetryDelay;
      executor.execute(() -> outcomes.add(new Outcome(row, retries, result, error)));
    });
    try {
      arguments.call(method, future, row);
    } catch (Exception error) {
      future.completeExceptionally(error);
    }
  }

  private Outcome await(Map.Entry<Integer, Long> oldest) throws InterruptedException, TimeoutException {
    long leftNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis) - (System.nanoTime() - oldest.getValue());
    Outcome outcome = timeoutMillis == 0 ? outcomes.take() : outcomes.poll(leftNanos, TimeUnit.NANOSECONDS);
    if (outcome != null) return outcome;
    arguments.markFailed(oldest.getKey());
    throw new TimeoutException("the call has no result within 'table.exec." + kind + ".timeout', which is " + timeoutMillis + " ms");
  }
}
