package io.balsa.raft.conformance;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs the test data of a checkout of <a href="https://github.com/etcd-io/raft">etcd-io/raft</a>,
 * given with {@code -Dconformance.dir=DIR}. Each file in {@code testdata}, {@code quorum/testdata}
 * and {@code confchange/testdata} is one test. DIR may also hold copies of such files in the
 * subfolders {@code interaction}, {@code quorum} and {@code confchange}.
 *
 * <p>The tests are skipped without that property. With it, a folder that is missing or holds no
 * dialogue is a failure.
 */
@Tag("extended")
class ConformanceTest {
  @TestFactory
  Stream<DynamicTest> interaction() throws IOException {
    return files("interaction", "testdata", InteractionDriver::new);
  }

  @TestFactory
  Stream<DynamicTest> quorum() throws IOException {
    return files("quorum", "quorum/testdata", seed -> new QuorumDriver());
  }

  @TestFactory
  Stream<DynamicTest> confchange() throws IOException {
    return files("confchange", "confchange/testdata", seed -> new ConfChangeDriver());
  }

  private static Stream<DynamicTest> files(
      String name, String inCheckout, LongFunction<Driver> drivers) throws IOException {
    String folder = System.getProperty("conformance.dir", "");
    if (folder.isEmpty()) {
      // Surefire does not report an aborted factory as skipped, only an aborted test.
      String reason = "needs a checkout of etcd-io/raft: -Dconformance.dir=DIR";
      return Stream.of(DynamicTest.dynamicTest(name, () -> abort(reason)));
    }
    Path root = Path.of(folder).toAbsolutePath().normalize();
    boolean holdsCopies = Files.isDirectory(root.resolve("interaction"));
    return FileTests.of(root.resolve(holdsCopies ? name : inCheckout), drivers);
  }
}
