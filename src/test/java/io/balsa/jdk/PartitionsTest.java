package io.balsa.jdk;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.RefusedException;
import io.balsa.client.scope.Scopes;
import io.balsa.kit.Await;
import io.balsa.kit.LogLines;
import io.balsa.kit.TestUsers;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the aspects of partitions that need the JDK API: threads, interrupts and suspension. */
class PartitionsTest {
  private final BalsaMember balsa =
      BalsaMember.startTemporary(new MemberSettings().listenClientUrls("http://127.0.0.1:0"));
  private final Map<Integer, Thread> workers = new ConcurrentHashMap<>();

  @AfterEach
  void stop() {
    balsa.close();
  }

  private void workUntilInterrupted(PartitionScope scope) throws InterruptedException {
    workers.put(scope.partition(), Thread.currentThread());
    try {
      Thread.currentThread().join();
    } finally {
      workers.remove(scope.partition());
    }
  }

  @Test
  @Tag("extended")
  void aPermissionErrorNamesAPrefixThatIsSufficient() {
    TestUsers users = new TestUsers(Stores.url(balsa)).enable();
    try (BalsaStore store = Stores.as("u", Await.LIMIT, users.url());
        LogLines log = LogLines.of(Scopes.class.getPackage())) {
      store.partitions("feed", 4).whileOwning(this::workUntilInterrupted);
      until(() -> log.count("WARN", "the prefix balsa/partitions/feed/\"") > 0);

      users.permit(
          users.token("root"), "READWRITE", "balsa/partitions/feed/", "balsa/partitions/feed0");

      until(() -> workers.size() == 4);
    }
  }

  @Test
  void eachPartitionHasAThreadWhichIsInterruptedWhenThePartitionMoves() {
    Routine routine = balsa.partitions("feed", 4).whileOwning(this::workUntilInterrupted);
    until(() -> workers.size() == 4);
    assertThat(workers.values()).doesNotHaveDuplicates();
    assertThat(balsa.unworkedPartitions()).isEqualTo(Map.of("feed", OptionalInt.of(0)));
    assertThatThrownBy(() -> balsa.partitions("feed", 4).whileOwning(scope -> {}))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("already have a routine");

    try (BalsaStore other = BalsaStore.connect(Stores.url(balsa))) {
      other.partitions("feed", 4).whileOwning(Scope::awaitCancellation);
      until(() -> workers.size() == 2);
      until(() -> balsa.ownedPartitions().equals(Map.of("feed", 2)));
    }
    until(() -> workers.size() == 4);

    routine.close();
    assertThat(workers).isEmpty();
    assertThat(balsa.list("balsa/partitions/feed/owner/")).isEmpty();
    assertThat(balsa.unworkedPartitions()).isEmpty();
    assertThat(balsa.ownedPartitions()).isEmpty();
  }

  @Test
  void aSuspendedInstanceGivesUpItsShareUntilItResumes() {
    RoutineGroup group = new RoutineGroup();
    group.addAll(balsa);
    balsa.partitions("feed", 3).whileOwning(this::workUntilInterrupted);
    until(() -> workers.size() == 3);

    group.suspend();

    assertThat(workers).isEmpty();
    until(() -> balsa.list("balsa/partitions/feed/group/3/").isEmpty());
    group.resume();
    until(() -> workers.size() == 3);
  }

  @Test
  void workThatSuspendsItsRoutineStopsOnlyTheOtherPartitions() {
    RoutineGroup group = new RoutineGroup();
    group.addAll(balsa);
    List<String> seen = new CopyOnWriteArrayList<>();

    balsa
        .partitions("feed", 3)
        .whileOwning(
            scope -> {
              if (scope.partition() > 0) {
                workUntilInterrupted(scope);
              }
              until(() -> workers.size() == 2);
              group.suspend();
              seen.add(workers.size() + " others, cancelled: " + scope.isCancelled());
            });

    until(() -> !seen.isEmpty());
    assertThat(seen).containsExactly("0 others, cancelled: false");
  }
}
