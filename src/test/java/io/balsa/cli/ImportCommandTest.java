package io.balsa.cli;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.balsa.kit.TestUsers;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code import} says what it does not copy. */
@Tag("extended")
class ImportCommandTest {
  private static final String OPEN = "the source requires a login and the destination does not";

  @TempMember private TestMember source;

  @TempMember(small = true)
  private TestMember destination;

  @BeforeEach
  void awaitMembers() {
    source.awaitReady();
    destination.awaitReady();
  }

  private Console runImport(String options) {
    return Console.run(
        ("import --from=" + source.url() + " --to=" + destination.url() + options).split(" "));
  }

  @Test
  void endsWithTheStepsOfASafeSwitch() {
    await(source.client().put("k", "v"));

    Console console = runImport("");

    assertThat(console.exitCode()).isZero();
    assertThat(console.out()).endsWith("; 1 were missing, 0 different, 0 extra\n");
    assertThat(console.err())
        .contains("revisions start anew", "1. stop all clients", "4. restart the clients")
        .doesNotContain(OPEN);
  }

  @Test
  void warnsWhileOnlyTheSourceRequiresALogin() {
    new TestUsers(source.url()).enable();

    assertThat(runImport(" --from-user=root:rootpw").err()).contains("warning: " + OPEN);
    assertThat(runImport(" --from-user=root:rootpw --to-user=root:rootpw").err()).contains(OPEN);

    new TestUsers(destination.url()).enable();
    Console console = runImport(" --from-user=root:rootpw --to-user=root:rootpw");
    assertThat(console.exitCode()).isZero();
    assertThat(console.err()).doesNotContain(OPEN);
  }

  @ParameterizedTest
  @ValueSource(ints = {100_001, 1_400_000}) // The second exceeds the limit on gRPC messages too.
  void namesTheKeyAndTheSettingIfAValueIsTooLarge(int bytes) {
    await(source.client().put("a", "v"));
    await(source.client().put("large", "x".repeat(bytes)));

    Console console = runImport("");

    assertThat(console.exitCode()).isEqualTo(1);
    assertThat(console.err())
        .contains("the key large with its value of " + bytes + " bytes", "max-request-bytes");
  }

  @Test
  void copiesKeysThatFitOnlyInSmallerTransactions() {
    for (int i = 0; i < 30; i++) {
      await(source.client().put("k" + i, "x".repeat(i < 3 ? 90_000 : 1)));
    }

    assertThat(runImport("").exitCode()).isZero();

    assertThat(Console.run("compare", "--from=" + source.url(), "--to=" + destination.url()).out())
        .startsWith("equal: 30 keys");
  }
}
