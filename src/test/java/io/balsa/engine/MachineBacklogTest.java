package io.balsa.engine;

import static io.balsa.engine.MachineCluster.add;
import static io.balsa.engine.MachineCluster.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.storage.file.StorageException;
import org.junit.jupiter.api.Test;

/** Tests state machine commands that are queued behind a command that hangs. */
class MachineBacklogTest {
  private final MachineCluster cluster = new MachineCluster();
  private final EngineCluster engines = cluster.engines;
  private final Request command = cluster.define("count", state -> add(state, "n"));

  /** Returns the call that waits. */
  private long askBehindAnother(EngineMember member) throws StorageException {
    engines.members.values().forEach(each -> each.hangs = true);
    engines.ask(member, command, 20_000);
    return engines.ask(member, command, 4_500);
  }

  private void assertRefusedAsBusy(long call) throws StorageException {
    engines.until("it is answered", () -> engines.reply(call) != null);
    assertRefused(engines.reply(call), Refusal.TOO_MANY_REQUESTS, "could not run the command");
    assertThat(((Reply.Refused) engines.reply(call)).unknown()).isFalse();
  }

  @Test
  void theLeaderRefusesItBeforeItsMemberStopsWaitingAndWarns() throws StorageException {
    cluster.start();

    assertRefusedAsBusy(askBehindAnother(engines.follower()));

    assertThat(cluster.status(engines.leader()).warnings())
        .extracting(Reply.Warning::name)
        .contains("machine-overloaded");
  }

  @Test
  void theNextLeaderKnowsHowMuchOfItsTimeIsLeft() throws StorageException {
    cluster.start();
    long call = askBehindAnother(engines.follower());
    engines.ticks(5);

    engines.cutOff(engines.leader().id);

    assertRefusedAsBusy(call);
  }
}
