package io.balsa.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.JsonFormat;
import io.balsa.api.etcd.proto.etcdserverpb.RangeRequest;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Beside grpc-java, an application has protobuf 3.25. The build copies it to target/oldest. */
class OldestProtobufTest {
  @Test
  void messagesAreBuiltAndPrintedAsJson() throws Exception {
    List<URL> path = new ArrayList<>();
    try (Stream<Path> oldest = Files.list(Path.of("target/oldest"))) {
      path.add(
          oldest
              .filter(f -> f.toString().endsWith(".jar"))
              .findAny()
              .orElseThrow()
              .toUri()
              .toURL());
    }
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      if (!entry.matches(".*protobuf-java-\\d.*")) {
        path.add(Path.of(entry).toUri().toURL());
      }
    }
    try (URLClassLoader loader =
        new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      Object json = loader.loadClass(Program.class.getName()).getMethod("run").invoke(null);

      assertThat(json).isEqualTo("{\"limit\":\"7\",\"sortOrder\":\"DESCEND\"}");
    }
  }

  /** Runs with that protobuf. */
  public static final class Program {
    /** Sends a request through JSON and back. An enum, because newer printers differ there. */
    public static String run() throws Exception {
      RangeRequest.Builder request = RangeRequest.newBuilder();
      JsonFormat.parser().merge("{\"limit\":7,\"sort_order\":\"DESCEND\"}", request);
      return JsonFormat.printer().omittingInsignificantWhitespace().print(request.build());
    }
  }
}
