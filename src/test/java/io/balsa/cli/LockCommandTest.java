package io.balsa.cli;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.BalsaLock;
import io.balsa.client.Leadership;
import io.balsa.client.LockOptions;
import io.balsa.kit.Holders;
import io.balsa.kit.TempMember;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the command {@code balsa lock} on one member. */
class LockCommandTest {
  @TempMember private static MemberCommands cluster;

  private static BalsaClient client() {
    return Holders.unawaited(
        BalsaClient.create(
            cluster.vertx, new BalsaClientOptions().setEndpoints(List.of(cluster.url))));
  }

  @Test
  void listsHoldersAndWaitersAndPassesALockOn() {
    BalsaClient first = client();
    BalsaClient second = client();
    BalsaLock held = await(first.lock("job", new LockOptions().setHolder("web-1")));
    BalsaLock other = await(first.lock("job2", new LockOptions().setHolder("web-1")));
    Future<BalsaLock> waiter = second.lock("job", new LockOptions().setHolder("web\u001b-2"));
    until(() -> cluster.run("lock", "list").out().lines().count() == 4);

    assertThat(cluster.run("lock", "list", "job").out().lines())
        .satisfiesExactly(
            head -> assertThat(head).matches("NAME +STATE +TOKEN +LEASE +VALUE"),
            holds ->
                assertThat(holds).matches("job +holds +" + held.fencingToken() + " +\\w+ +web-1"),
            waits -> assertThat(waits).matches("job +waits .+-2").doesNotContain("\u001b"));
    assertThat(cluster.run("lock", "break", "job").exitCode())
        .as("without confirmation")
        .isNotZero();
    assertThat(waiter.isComplete()).isFalse();

    assertThat(cluster.run("lock", "break", "job", "--yes").out())
        .isEqualTo("applied: job taken from web-1\n");

    assertThat(failure(held.ended())).hasMessageContaining("was deleted");
    await(waiter);
    assertThat(other.ended().isComplete()).isFalse();
    await(Future.all(first.close(), second.close()));
  }

  @Test
  void listsAllReadersAndPermitsAsHolders() {
    BalsaClient client = client();
    for (int i = 0; i < 2; i++) {
      await(client.readLock("table", new LockOptions()));
      await(client.permit("exports", 2, new LockOptions()));
    }
    client.lock("table");
    Future<BalsaLock> third = client.permit("exports", 2, new LockOptions());

    until(() -> states("table").equals(List.of("holds", "holds", "waits")));
    until(() -> states("--semaphore").equals(List.of("holds", "holds", "waits")));
    assertThat(cluster.run("lock", "list", "--semaphore", "--election").exitCode()).isEqualTo(2);
    assertThat(cluster.run("lock", "break", "--semaphore", "exports", "--yes").exitCode()).isZero();
    await(third);
    await(client.close());
  }

  @Test
  void acceptsANameAsTheApplicationSpellsItAndAsTheListPrintsIt() {
    BalsaClient client = client();
    for (String name : List.of("orders/42", "Nightly Report", "a\u200Bb", "long ".repeat(2_000))) {
      BalsaLock first = await(client.lock(name));
      assertThat(cluster.run("lock", "break", name, "--yes").exitCode()).isZero();
      assertThat(failure(first.ended())).hasMessageContaining("was deleted");

      BalsaLock second = await(client.lock(name));
      String row = cluster.run("lock", "list", name).out().lines().toList().get(1);
      assertThat(cluster.run("lock", "break", row.split(" ", 2)[0], "--yes").exitCode()).isZero();
      assertThat(failure(second.ended())).hasMessageContaining("was deleted");
      assertThat(cluster.run("lock", "break", name, "--yes").exitCode()).isEqualTo(4);
    }
    await(client.close());
  }

  @Test
  void breaksALockWhoseKeyHasAnUnescapedName() {
    BalsaClient client = client();
    await(client.put("balsa/lock/by hand/1", Buffer.buffer("script")));

    assertThat(cluster.run("lock", "break", "by hand", "--yes").out())
        .isEqualTo("applied: by hand taken from script\n");
    await(client.close());
  }

  @Test
  void aNameThatBeginsWithJobMeansAJobOnlyAmongLocks() {
    BalsaClient client = client();
    await(client.lock("job/x", new LockOptions().setHolder("web-1")));
    await(client.permit("job/x", 2, new LockOptions().setHolder("web-2")));

    await(client.put("balsa/job/x/lock/1", "web-3"));

    assertThat(cluster.run("lock", "list", "job/x").out()).contains("job%2Fx ", "job/x ");
    assertThat(cluster.run("lock", "list", "--job", "x").out()).hasLineCount(2).contains("web-3");
    String refusal = "write --job x for the job's lock, or job%2Fx for the lock of that name";
    assertThat(cluster.run("lock", "break", "job/x", "--yes").err()).contains(refusal);
    assertThat(cluster.run("lock", "break", "--job", "x", "--yes").out())
        .isEqualTo("applied: job/x taken from web-3\n");
    assertThat(cluster.run("lock", "break", "job/x", "--yes").err()).contains(refusal);
    assertThat(cluster.run("lock", "run", "job/x", "--", "true").err()).contains(refusal);
    assertThat(cluster.run("lock", "break", "job%2Fx", "--yes").out())
        .isEqualTo("applied: job%2Fx taken from web-1\n");
    assertThat(cluster.run("lock", "break", "--semaphore", "job/x", "--yes").out())
        .isEqualTo("applied: job%2Fx taken from web-2\n");
    await(client.close());
  }

  @Test
  void aListSaysWhichKindsItLeavesOut() {
    BalsaClient client = client();
    await(client.election("unlisted").campaign(Buffer.buffer("web-1")));

    assertThat(cluster.run("lock", "list", "unlisted").err())
        .isEqualTo("balsa: this list leaves out elections; add --election\n");
    assertThat(cluster.run("lock", "list", "unlisted", "--election").err()).isEmpty();
    await(client.close());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "name true",
        "name --",
        "-- true",
        "one two -- true",
        "name --job j -- true",
        "--job a/b -- true",
        "name --wait soon -- true",
        "name --ttl 0 -- true"
      })
  void runRefusesAMistakenCommandLine(String arguments) {
    Console refused = cluster.run(("lock run " + arguments).split(" "));

    assertThat(refused.exitCode()).as(refused.err()).isEqualTo(2);
    assertThat(refused.err()).containsPattern("expected|cannot be combined|must be");
  }

  private static List<String> states(String argument) {
    return cluster
        .run("lock", "list", argument)
        .out()
        .lines()
        .skip(1)
        .map(row -> row.split(" +", 3)[1])
        .toList();
  }

  @Test
  void deposesALeaderAndRefusesANameThatNobodyHolds() {
    BalsaClient client = client();
    Leadership led =
        await(client.election("boss").campaign(Buffer.buffer("me"), new LockOptions()));

    assertThat(cluster.run("lock", "break", "boss", "--yes"))
        .isEqualTo(new Console(4, "", "balsa: refused: nobody holds boss\n"));
    assertThat(cluster.run("lock", "list", "--election", "--json").out())
        .contains("\"name\":\"boss\"", "\"state\":\"holds\"");
    assertThat(cluster.run("lock", "break", "--election", "boss", "--yes").exitCode()).isZero();

    assertThat(failure(led.ended())).hasMessageContaining("was deleted");
    await(client.close());
  }
}
