package io.balsa.engine;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.Bytes;
import io.balsa.engine.disk.MembershipFiles;
import io.balsa.engine.request.Request;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.Op;
import io.balsa.storage.DataDir;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.SimulatedFileSystem;
import io.balsa.storage.file.StorageException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A member that is started from an old copy of its data directory. */
class OldCopyTest {
  private final long seed = Seed.of(OldCopyTest.class);

  @Test
  void endsWithTheCauseAndRemembersIt() throws StorageException {
    EngineCluster cluster = EngineCluster.of(3, seed);
    EngineMember member = cluster.follower();
    cluster.ticks(3);
    SimulatedFileSystem copy = member.files.copy();
    cluster.call(member, new Request.Write(Op.Put.of(Bytes.utf8("key"), Bytes.utf8("value"), 0)));
    cluster.ticks(3);

    member.crash(1);
    copy.killProcess();
    copy.restart(1);
    MemberInfo self = new MemberInfo(member.id, "m" + member.id, List.of("http://m"), List.of());
    EngineMember restored = new EngineMember(cluster, self, copy, List.of());
    cluster.members.put(member.id, restored);
    restored.start();

    assertThatThrownBy(() -> cluster.ticks(30), "seed %d", seed)
        .hasMessageContaining("its data directory is an old copy")
        .isInstanceOf(DamagedException.class);

    copy.restart(0); // The power fails, and the next start meets no leader.
    try (DataDir directory = DataDir.open(copy, EngineMember.DIRECTORY)) {
      assertThatThrownBy(new MembershipFiles(directory)::checkQualified)
          .hasMessageContaining("must never vote again: this member has acknowledged entry");
    }
  }
}
