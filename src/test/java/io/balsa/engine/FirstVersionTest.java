package io.balsa.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.Op;
import io.balsa.storage.file.StorageException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the cluster version at which a new manual cluster takes its first write. */
class FirstVersionTest {
  private static final Request PUT =
      new Request.Write(Op.Put.of(Bytes.utf8("k"), Bytes.utf8("v"), 0));

  private final EngineCluster cluster = new EngineCluster(Seed.of(FirstVersionTest.class));

  private Reply.MemberStatus status(EngineMember member) throws StorageException {
    return ((Reply.Status) cluster.call(member, new Request.Status())).status();
  }

  private int versionAfterAWrite(long id) throws StorageException {
    EngineMember member = cluster.members.get(id);
    assertThat(cluster.call(member, PUT)).isInstanceOf(Reply.Done.class);
    return status(member).agreement().clusterVersion();
  }

  @ParameterizedTest
  @CsvSource({"7, 7, 7", "7, 6, 6", "6, 6, 6"})
  void itIsTheHighestThatAllFoundersSupport(int second, int third, int expected)
      throws StorageException {
    cluster.releases.put(2L, second);
    cluster.releases.put(3L, third);
    cluster.founders(3).leader();
    long electedMillis = cluster.nowMillis();

    assertThat(versionAfterAWrite(1)).isEqualTo(expected);
    assertThat(cluster.nowMillis()).as("no timer was needed").isEqualTo(electedMillis);
  }

  @Test
  void writesAndReadinessWaitBrieflyForAFounderThatIsMissing() throws StorageException {
    cluster.founders(3).cutOff(3);
    EngineMember leader = cluster.leader();
    long put = cluster.ask(leader, PUT, 7_000);

    cluster.ticks(20);
    assertThat(cluster.reply(put)).isNull();
    assertThat(status(leader).ready()).containsExactly("the cluster version is not raised yet");

    cluster.ticks(15);
    assertThat(cluster.reply(put)).isInstanceOf(Reply.Done.class);
    assertThat(status(leader).ready()).isEmpty();
    cluster.heal();
    assertThat(versionAfterAWrite(3)).isEqualTo(ClusterVersion.LATEST);
  }

  @Test
  void aFounderOfTheLastReleaseCountsAlsoIfAnotherIsMissing() throws StorageException {
    cluster.releases.put(2L, 6);
    cluster.founders(3).cutOff(3);

    assertThat(versionAfterAWrite(1)).isEqualTo(6);
  }

  @Test
  void theFirstLeaderMayFailBeforeTheVersionRises() throws StorageException {
    cluster.founders(3).cutOff(3);
    EngineMember first = cluster.leader();
    cluster.ticks(5);

    cluster.heal();
    first.crash(0);

    assertThat(versionAfterAWrite(cluster.leader().id)).isEqualTo(ClusterVersion.LATEST);
  }

  @Test
  void aClusterWithDataWaitsForEveryMember() throws StorageException {
    cluster.releases.put(1L, ClusterVersion.FIRST);
    cluster.founders(3);
    assertThat(versionAfterAWrite(1)).isEqualTo(ClusterVersion.FIRST);
    cluster.members.get(1L).crash(0);

    cluster.ticks(100);

    assertThat(versionAfterAWrite(2)).isEqualTo(ClusterVersion.FIRST);
  }
}
