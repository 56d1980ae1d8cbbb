package io.balsa.client.rx;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Output;
import io.balsa.kit.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the build's {@code RxRewriter} as Maven does, on a source with one match for each rule. */
class RxRewriterTest {
  private static final String GENERATED =
      """
      /** NOTE: This class has been automatically generated. */
      public class BalsaClient implements RxDelegate {
        return AsyncResultSingle.toSingle(lock(), __value -> io.balsa.rxjava3.client.of(__value));
        return AsyncResultSingle.toSingle(get(), __value -> __value);
        return AsyncResultCompletable.toCompletable(close());
        Completable ended() { return eager(); }
        Completable cancelled() { return eager(); }
        Completable synced() { return eager(); }
        return io.vertx.rxjava3.core.streams.ReadStream.newInstance(watch(), TypeArg.unknown());
        return FlowableHelper.toFlowable(this.getDelegate());
        return ObservableHelper.toObservable(this.getDelegate());
      }
      """;

  private Path source;

  @BeforeEach
  void createAFolderWithSpaces(@TempDir Path temporary) throws IOException {
    source = Files.createDirectory(temporary.resolve("with spaces")).resolve("BalsaClient.java");
  }

  @Test
  void aRuleThatNoLongerMatchesFailsAndChangesNoFile() throws IOException {
    String drifted = GENERATED.replace("__value -> io.balsa", "result -> io.balsa");
    Files.writeString(source, drifted);

    assertFailsFor("resources");

    assertThat(source).hasContent(drifted);
  }

  @Test
  void anIncrementalBuildTouchesNothingButStillChecksEachRule() throws IOException {
    Files.writeString(source, GENERATED);
    rewrite().ok();
    String rewritten = Files.readString(source);
    assertThat(rewritten).contains("RxCalls.toResource(lock()").doesNotContain("AsyncResult");
    FileTime longAgo = FileTime.fromMillis(0);
    Files.setLastModifiedTime(source, longAgo);

    rewrite().ok();
    assertThat(Files.getLastModifiedTime(source)).isEqualTo(longAgo);

    Files.writeString(source, rewritten.replace("RxStream.flowableOf", "Other.flowableOf"));
    assertFailsFor("flowables");
  }

  @Test
  void aRuleThatMissesOneOfItsPlacesFails() throws IOException {
    Files.writeString(
        source,
        GENERATED
            + """
            AsyncResultSingle.toSingle(lease(), it -> io.balsa.rxjava3.client.Lease.newInstance(it));
            AsyncResultSingle.of(get());
            AsyncResultCompletable.of(close());
            ReadStream.newInstance(scan(), TypeArg.of(type));
            FlowableHelper.of(delegate);
            ObservableHelper.toObservable(delegate);
            """);

    Output result = rewrite();

    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.out().lines().filter(line -> line.contains(" misses ")))
        .map(line -> line.replaceFirst("The rule '(.*?)'.*", "$1"))
        .containsExactly(
            "resources", "singles", "completables", "streams", "flowables", "observables");
  }

  private void assertFailsFor(String rule) {
    Output result = rewrite();
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.out()).containsOnlyOnce("matches nothing").contains("rule '" + rule + "'");
  }

  private Output rewrite() {
    return Subprocess.run(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1",
        "src/main/build/java/io/balsa/build/RxRewriter.java",
        source.getParent().toString());
  }
}
