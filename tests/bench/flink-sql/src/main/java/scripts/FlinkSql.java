package scripts;

import com.sun.management.OperatingSystemMXBean;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.table.api.ResultKind;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.TableResult;

/** Runs SQL scripts on Flink within this process, one after the other, each with its own catalog. */
public final class FlinkSql {
  private static final String USAGE =
      """
      usage: flink-sql SCRIPT.sql... [--NAME VALUE]... [--parallelism 1] [--set KEY=VALUE]... [--keep-going]
        -             as a script: runs the scripts that standard input names, one a line;
                      "weigh SCRIPT.sql" also tells the memory in use, which takes processor time;
                      "within SECONDS SCRIPT.sql" cancels its job after that much processor time
        --NAME        what ${NAME} in the scripts stands for
        --set         an option of Flink
        --keep-going  goes on with the next statement of a script after one has failed""";

  private static final String WEIGH = "weigh ";
  private static final Pattern WITHIN = Pattern.compile("within (\\S+) (.*)");
  private static final OperatingSystemMXBean SYSTEM =
      (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
  private static final Pattern SET = Pattern.compile("(?is)SET\\s+'?(.*?)'?\\s*=\\s*'?(.*?)'?");
  private static final Pattern WRITES = Pattern.compile("(?is)(INSERT|EXECUTE|CREATE)\\b.*");

  private final Map<String, String> placeholders = new HashMap<>();
  private final Map<String, String> options =
      new HashMap<>(
          Map.of(
              "parallelism.default", "1",
              "restart-strategy.type", "none",
              "table.display.max-column-width", "200",
              "rest.address", "127.0.0.1",
              "rest.bind-address", "127.0.0.1",
              "jobmanager.rpc.address", "127.0.0.1",
              "jobmanager.bind-host", "127.0.0.1",
              "taskmanager.host", "127.0.0.1",
              "taskmanager.bind-host", "127.0.0.1"));
  private boolean keepGoing;
  private double cancelAtNanos = Double.POSITIVE_INFINITY; // of the process's processor time

  public static void main(String[] arguments) throws Exception {
    TimeZone.setDefault(TimeZone.getTimeZone("UTC")); // rows must not depend on the machine
    FlinkSql flink = new FlinkSql();
    boolean allRan = true;
    for (Path script : flink.read(arguments)) {
      allRan &= script.toString().equals("-") ? flink.measureAsked() : flink.measure(script);
    }
    System.exit(allRan ? 0 : 1);
  }

  private List<Path> read(String[] arguments) {
    List<Path> scripts = new ArrayList<>();
    for (int i = 0; i < arguments.length; i++) {
      String word = arguments[i];
      if (!word.startsWith("--")) scripts.add(Path.of(word));
      else if (word.equals("--keep-going")) keepGoing = true;
      else if (++i == arguments.length) exitWithUsage();
      else if (word.equals("--parallelism")) options.put("parallelism.default", arguments[i]);
      else if (word.equals("--set")) set(arguments[i].split("=", 2));
      else placeholders.put("${" + word.substring(2) + "}", arguments[i]);
    }
    if (scripts.isEmpty()) exitWithUsage();
    return scripts;
  }

  private void set(String[] keyAndValue) {
    if (keyAndValue.length != 2) exitWithUsage();
    options.put(keyAndValue[0], keyAndValue[1]);
  }

  private static void exitWithUsage() {
    System.err.println(USAGE);
    System.exit(2);
  }

  private boolean measureAsked() throws Exception {
    var lines = new BufferedReader(new InputStreamReader(System.in));
    boolean allRan = true;
    for (String line; (line = lines.readLine()) != null; ) {
      System.gc(); // no script pays for the garbage of the one before
      Matcher within = WITHIN.matcher(line);
      cancelAtNanos = Double.POSITIVE_INFINITY;
      if (within.matches()) {
        cancelAtNanos = SYSTEM.getProcessCpuTime() + Double.parseDouble(within.group(1)) * 1e9;
        line = within.group(2);
      }
      boolean weighs = line.startsWith(WEIGH);
      allRan &= weighs ? weigh(Path.of(line.substring(WEIGH.length()))) : measure(Path.of(line));
    }
    return allRan;
  }

  private boolean weigh(Path script) throws Exception {
    long wall = System.nanoTime();
    LiveMemory memory = new LiveMemory();
    boolean ran = run(script);
    String found = memory.stop();
    System.out.printf(
        "%s: %s wall_s=%.3f %s%n",
        script, ran ? "ok" : "failed", (System.nanoTime() - wall) / 1e9, found);
    return ran;
  }

  /** Processor time is that of the whole process meanwhile. */
  private boolean measure(Path script) throws Exception {
    long cpu = SYSTEM.getProcessCpuTime();
    long wall = System.nanoTime();
    boolean ran = run(script);
    System.out.printf(
        "%s: %s wall_s=%.3f cpu_s=%.3f%n",
        script,
        ran ? "ok" : "failed",
        (System.nanoTime() - wall) / 1e9,
        (SYSTEM.getProcessCpuTime() - cpu) / 1e9);
    return ran;
  }

  private boolean run(Path script) throws Exception {
    String text = Files.readString(script);
    for (var entry : placeholders.entrySet()) text = text.replace(entry.getKey(), entry.getValue());
    Configuration configuration = Configuration.fromMap(options);
    TableEnvironment tables = null; // made late, since a SET may choose the runtime mode
    boolean ran = true;
    for (String statement : Statements.of(text)) {
      try {
        Matcher set = SET.matcher(statement);
        if (!set.matches()) {
          if (tables == null) tables = TableEnvironment.create(configuration);
          execute(tables, statement);
        } else if (tables == null) {
          configuration.setString(set.group(1), set.group(2));
        } else {
          tables.getConfig().set(set.group(1), set.group(2));
        }
      } catch (Exception | AssertionError failure) {
        System.out.printf("%s: error in \"%s\": %s%n", script, line(statement, 80), cause(failure));
        ran = false;
        if (!keepGoing) break;
      }
    }
    return ran;
  }

  private void execute(TableEnvironment tables, String statement) throws Exception {
    TableResult result = tables.executeSql(statement);
    if (WRITES.matcher(statement).matches()) await(result);
    else if (result.getResultKind() == ResultKind.SUCCESS_WITH_CONTENT) result.print();
  }

  private void await(TableResult result) throws Exception {
    JobClient job = result.getJobClient().orElse(null);
    if (job != null && Double.isFinite(cancelAtNanos)) {
      var ended = job.getJobExecutionResult().handle((value, failure) -> null);
      while (!ended.isDone() && SYSTEM.getProcessCpuTime() < cancelAtNanos) Thread.sleep(100);
      if (!ended.isDone()) {
        job.cancel();
        ended.get();
        return;
      }
    }
    result.await();
  }

  private static String cause(Throwable failure) {
    while (failure.getCause() != null) failure = failure.getCause();
    return line(failure.getClass().getSimpleName() + ": " + failure.getMessage(), 300);
  }

  private static String line(String text, int most) {
    String line = text.replaceAll("\\s+", " ");
    return line.length() <= most ? line : line.substring(0, most) + "...";
  }
}
