package weir.host;

import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.table.functions.UserDefinedFunction;
import org.apache.flink.table.functions.UserDefinedFunctionHelper;
import org.apache.flink.util.ChildFirstClassLoader;

/** Copies the user's jars into a directory, and loads functions from them. Thread-safe. */
final class UserClasses {
  /** As in Flink, a jar's own version of any other library takes precedence. */
  private static final String[] PARENT_FIRST = {"java.", "javax.annotation.", "javax.xml.", "org.xml.", "org.w3c.", "org.apache.flink.",
      "com.esotericsoftware.kryo.", "org.slf4j.", "org.apache.logging."};

  private final ClassLoader loader;
  private final List<String> jars = new ArrayList<>();
  private final StringBuilder missing = new StringBuilder();

  /** The format of `setup` is in runtime/shell/code/script_code.hpp. */
  UserClasses(MessageReader setup, Path directory) throws IOException {
    List<URL> urls = new ArrayList<>();
    setup.take();
    while (!setup.atEnd()) {
      String use = setup.text();
      String path = setup.text();
      if (use.equals("missing")) {
        missing.append("; ").append(setup.text());
      } else {
        urls.add(store(setup.message(), directory.resolve(urls.size() + ".jar")).toUri().toURL());
        jars.add(path);
      }
    }
    loader = new ChildFirstClassLoader(urls.toArray(new URL[0]), getClass().getClassLoader(), PARENT_FIRST, error -> {});
  }

  /** Stores a jar or a directory of classes as `root`. */
  private static Path store(MessageReader tree, Path root) throws IOException {
    while (!tree.atEnd()) {
      Path file = root.resolve(tree.text().replaceFirst("^[^/]*/?", "")).normalize();
      if (!file.startsWith(root)) throw new IOException("the job's bundle is damaged");
      Files.createDirectories(file.getParent());
      Files.write(file, tree.bytes());
    }
    return root;
  }

  ClassLoader loader() { return loader; }

  UserDefinedFunction instantiate(String name) {
    try {
      Class<?> found = Class.forName(name, true, loader);
      if (!UserDefinedFunction.class.isAssignableFrom(found)) {
        throw new Refusal(
            "the class '" + name + "' does not extend ScalarFunction, TableFunction or AggregateFunction of Flink's Table API");
      }
      return UserDefinedFunctionHelper.instantiateFunction(found);
    } catch (ClassNotFoundException error) {
      String where = jars.isEmpty() ? "" : " in " + String.join(", ", jars);
      throw new Refusal(
          "there is no class '" + name + "'" + where + (missing.isEmpty() ? "; name its jar with ADD JAR or USING JAR" : missing));
    }
  }

  String advice(LinkageError error) {
    if (error instanceof UnsupportedClassVersionError) return "; set JAVA_HOME to a newer Java runtime";
    return "; add the libraries that it needs with ADD JAR, and check that it compiles against Flink 2" + missing;
  }
}
