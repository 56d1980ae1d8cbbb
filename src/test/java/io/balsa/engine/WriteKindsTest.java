package io.balsa.engine;

import static io.balsa.engine.MachineCluster.SESSION;
import static io.balsa.engine.MachineCluster.assertRefused;
import static io.balsa.engine.MachineCluster.command;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.engine.replica.store.SlowRequests;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.LogLines;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.Op;
import io.balsa.storage.file.StorageException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Tests that counter additions and state machine commands are never mistaken for each other,
 * although their results have the same type.
 */
class WriteKindsTest {
  private static final Once FIRST = new Once(SESSION, 1);
  private static final Once SECOND = new Once(SESSION, 2);

  private final MachineCluster cluster = new MachineCluster();
  private final EngineCluster engines = cluster.engines;

  private static Request addition(String key, Once once) {
    return new Request.Write(Op.Put.adding(Bytes.utf8(key), 1, false), once);
  }

  private void startAtVersion4() throws StorageException {
    LongStream.rangeClosed(1, 3).forEach(id -> engines.releases.put(id, 4));
    cluster.start().call(command("add", null));
  }

  private void assertReused(Request request) throws StorageException {
    assertRefused(cluster.call(request), Refusal.IDEMPOTENCY_KEY_REUSED, "already used");
  }

  @Test
  void anAnswerThatOnlyTheOtherKindCanHaveIsRefused() throws StorageException {
    startAtVersion4();
    cluster.call(command("add", FIRST));
    cluster.call(new Request.Write(Op.Put.of(Bytes.utf8("text"), Bytes.utf8("x"), 0)));
    assertRefused(cluster.call(addition("text", SECOND)), Refusal.NOT_A_NUMBER, "text");

    assertReused(addition("n", FIRST));
    assertReused(command("add", SECOND));
  }

  @Test
  void slowAdditionsAndCommandsAreLoggedAsSuch() throws StorageException {
    engines.slowRequestMillis = 1_000;
    cluster.start().call(command("add", null));
    EngineMember leader = engines.leader();
    engines.cutOff(leader.id);

    try (LogLines log = LogLines.of(SlowRequests.class.getPackage())) {
      engines.call(leader, addition("n", null));
      engines.call(leader, command("add", null));

      assertThat(log.count("WARN", "timed out", "kind=add ")).isEqualTo(1);
      assertThat(log.count("WARN", "timed out", "kind=command ")).isEqualTo(1);
    }
  }

  @Test
  void aNumberIsRepeatedOnlyForItsOwnCounterAlsoFromASnapshot() throws StorageException {
    engines.snapshotEntries = 5;
    cluster.start().call(command("add", null));
    Reply added = cluster.call(addition("n", FIRST));
    Reply ran = cluster.call(command("add", SECOND));
    for (int i = 0; i < 10; i++) {
      cluster.call(addition("other", null));
    }
    for (long id = 1; id <= 3; id++) {
      cluster.restart(id);
    }

    assertReused(command("add", FIRST));
    assertReused(addition("other", FIRST));
    assertReused(addition("n", SECOND));
    assertThat(cluster.call(addition("n", FIRST))).isInstanceOf(Reply.Done.class).isEqualTo(added);
    assertThat(cluster.call(command("add", SECOND))).isInstanceOf(Reply.Done.class).isEqualTo(ran);
    cluster.assertMembersAgree();
  }

  @Test
  void answersFromClusterVersion4AreRepeatedAfterTheUpgrade() throws StorageException {
    startAtVersion4();
    Reply added = cluster.call(addition("n", FIRST));
    Reply ran = cluster.call(command("add", SECOND));
    assertThat(cluster.call(addition("other", FIRST)))
        .as("as members of 0.4.0 apply it")
        .isEqualTo(added);

    engines.releases.clear();
    for (long id = 1; id <= 3; id++) {
      cluster.restart(id);
    }
    engines.ticks(50);

    assertThat(cluster.status(engines.leader()).agreement().clusterVersion())
        .isEqualTo(ClusterVersion.LATEST);
    assertThat(cluster.call(addition("n", FIRST))).isEqualTo(added);
    assertThat(cluster.call(command("add", SECOND))).isEqualTo(ran);
  }
}
