import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.TableEnvironment;

/** Runs SQL jobs on Flink for flink.py. It answers each line of commands with one line, which begins with "ok" or "failed". */
public final class Jobs {
  private final Map<String, JobClient> jobs = new HashMap<>();

  public static void main(String[] arguments) throws Exception {
    PrintStream answers = System.out;
    System.setOut(System.err);
    Jobs jobs = new Jobs();
    BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
    for (String line = commands.readLine(); line != null; line = commands.readLine()) {
      try {
        answers.println("ok " + jobs.run(line.split("\t")));
      } catch (Exception failure) {
        failure.printStackTrace();
        Throwable cause = failure;
        while (cause.getCause() != null) cause = cause.getCause();
        answers.println("failed " + cause.toString().replace('\n', ' '));
      }
    }
    Runtime.getRuntime().halt(0);
  }

  private Object run(String[] words) throws Exception {
    JobClient job = jobs.get(words[1]);
    switch (words[0]) {
      case "start": return start(words);
      case "stop": return job.stopWithSavepoint(Boolean.parseBoolean(words[3]), words[2], SavepointFormatType.CANONICAL).get();
      case "cancel": return job.cancel().get();
      default: throw new IllegalArgumentException("unknown command " + words[0]);
    }
  }

  /** The words are a file of statements, which are separated by NUL, and settings as KEY=VALUE. */
  private String start(String[] words) throws Exception {
    Configuration settings = new Configuration();
    for (int i = 2; i < words.length; i++) settings.setString(words[i].split("=", 2)[0], words[i].split("=", 2)[1]);
    TableEnvironment tables = TableEnvironment.create(EnvironmentSettings.newInstance().withConfiguration(settings).build());
    JobClient job = null;
    for (String statement : Files.readString(Path.of(words[1])).split("\0")) job = tables.executeSql(statement).getJobClient().orElse(job);
    jobs.put(job.getJobID().toString(), job);
    return job.getJobID().toString();
  }
}
