package weir.host;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.flink.util.FileUtils;

/** The process that runs a job's Java functions. The other end is runtime/shell/code/java_host.hpp. */
public final class Host {
  private static final long CLOSE_MILLIS = 8000; // the engine kills the process after ten seconds
  private static final Set<Thread> CONNECTIONS = ConcurrentHashMap.newKeySet();

  private Host() {}

  public static void main(String[] arguments) throws InterruptedException {
    var requests = new FileInputStream(FileDescriptor.in);
    System.setIn(InputStream.nullInputStream());
    System.setOut(System.err); // standard output has the job's results
    System.getProperties().putIfAbsent("org.slf4j.simpleLogger.log.org.apache.flink.api", "warn");
    Path directory = null;
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      var answer = new MessageWriter();
      MessageReader setup = MessageReader.receive(requests.getChannel()).message();
      try {
        directory = Files.createTempDirectory("weir-java-" + System.getenv().getOrDefault("WEIR_WORKER_TAG", "")).toAbsolutePath();
        listen(server.bind(UnixDomainSocketAddress.of(directory.resolve("socket"))), new UserClasses(setup, directory));
        answer.add("ok").add(directory.toString());
      } catch (IOException error) {
        answer.add("refused").add("Java cannot use its temporary directory; set WEIR_JAVA_OPTIONS=-Djava.io.tmpdir=DIR: " + error);
      }
      setup = null; // frees the contents of the jars
      answer.send(new FileOutputStream(FileDescriptor.in).getChannel());
      requests.read(); // returns when the engine has ended
      long deadline = System.nanoTime() / 1_000_000 + CLOSE_MILLIS;
      for (Thread connection : CONNECTIONS) connection.join(Math.max(1, deadline - System.nanoTime() / 1_000_000));
    } catch (IOException engineIsGone) {
      // Nobody is left to tell.
    } finally {
      if (directory != null) FileUtils.deleteDirectoryQuietly(directory.toFile());
    }
    System.exit(0); // functions may have started threads
  }

  private static void listen(ServerSocketChannel server, UserClasses classes) {
    var acceptor = new Thread(() -> accept(server, classes), "acceptor");
    acceptor.setDaemon(true);
    acceptor.start();
  }

  private static void accept(ServerSocketChannel server, UserClasses classes) {
    try {
      while (true) {
        var connection = new Thread(new Connection(server.accept(), classes), "function");
        connection.setContextClassLoader(classes.loader());
        CONNECTIONS.removeIf(other -> !other.isAlive());
        CONNECTIONS.add(connection);
        connection.start();
      }
    } catch (IOException | OutOfMemoryError error) {
      if (!server.isOpen()) return;
      error.printStackTrace();
      Runtime.getRuntime().halt(1); // or the engine would wait for an answer forever
    }
  }
}
