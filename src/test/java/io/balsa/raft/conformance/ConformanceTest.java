package io.balsa.raft.conformance;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs external dialogues: each file in the subfolders {@code interaction}, {@code quorum} and
 * {@code confchange} of {@code -Dconformance.dir=DIR} is one test. Skipped without that property;
 * with it, a subfolder that is missing or holds no dialogue is a failure.
 */
@Tag("extended")
class ConformanceTest {
  @TestFactory
  Stream<DynamicTest> interaction() throws IOException {
    return files("interaction", InteractionDriver::new);
  }

  @TestFactory
  Stream<DynamicTest> quorum() throws IOException {
    return files("quorum", seed -> new QuorumDriver());
  }

  @TestFactory
  Stream<DynamicTest> confchange() throws IOException {
    return files("confchange", seed -> new ConfChangeDriver());
  }

  private static Stream<DynamicTest> files(String name, LongFunction<Driver> drivers)
      throws IOException {
    String folder = System.getProperty("conformance.dir", "");
    if (folder.isEmpty()) {
      // Surefire does not report an aborted factory as skipped, only an aborted test.
      String reason = "needs external Raft dialogues: -Dconformance.dir=DIR";
      return Stream.of(DynamicTest.dynamicTest(name, () -> abort(reason)));
    }
    return FileTests.of(Path.of(folder, name).toAbsolutePath().normalize(), drivers);
  }
}
