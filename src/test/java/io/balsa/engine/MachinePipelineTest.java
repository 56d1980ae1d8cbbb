package io.balsa.engine;

import static io.balsa.engine.MachineCluster.SESSION;
import static io.balsa.engine.MachineCluster.add;
import static io.balsa.engine.MachineCluster.assertRefused;
import static io.balsa.engine.MachineCluster.command;
import static io.balsa.engine.MachineCluster.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.engine.replica.SoloReplica;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.Op;
import io.balsa.raft.message.Message;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.wal.WalOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests how failures affect state machine commands that are in flight at the leader, on three
 * complete engines.
 */
class MachinePipelineTest {
  private final MachineCluster cluster = new MachineCluster();
  private final EngineCluster engines = cluster.engines;

  private EngineMember leader;

  @BeforeEach
  void start() throws StorageException {
    engines.walOptions = new WalOptions(64 << 10, 512 << 10);
    cluster.start().call(command("add", null));
    engines.ticks(1);
    leader = engines.leader();
  }

  private void holdCommits() {
    engines.loses = message -> message instanceof Message.AppendResponse;
  }

  private void releaseCommits() throws StorageException {
    engines.loses = message -> false;
    engines.ticks(5);
  }

  private long ask(EngineMember member, Request request) throws StorageException {
    long call = engines.ask(member, request, 60_000);
    engines.settle();
    return call;
  }

  private List<String> results(long... calls) {
    return LongStream.of(calls).mapToObj(call -> result(engines.reply(call))).toList();
  }

  @Test
  void commandsRunOnTheWritesInFlightAndAreAnsweredOnlyOnceThoseAreCommitted()
      throws StorageException {
    cluster.run(state -> add(state, "k1") + add(state, "k2") + add(state, "k4"));
    List<Object> seen = new ArrayList<>();
    holdCommits();

    long write =
        ask(
            leader,
            cluster.define(
                "write",
                state -> {
                  state.delete("k1");
                  return add(state, "k3") + add(state, "k4");
                }));
    long refusal =
        ask(
            engines.follower(),
            cluster.define(
                "look",
                state -> {
                  state.delete("k3");
                  seen.add(state.scan("k", "", 2, Long.class));
                  throw new IllegalStateException("no");
                }));

    assertThat(seen).hasToString("[{k2=1, k4=2}]");
    assertThat(engines.reply(write)).isNull();
    assertThat(engines.reply(refusal)).isNull();
    assertThat(cluster.read(view -> view.scan("k", Long.class))).isEqualTo("{k1=1, k2=1, k4=1}");
    releaseCommits();
    assertThat(results(write)).containsExactly("3");
    assertRefused(engines.reply(refusal), Refusal.COMMAND_REFUSED, "no");
  }

  @Test
  void anOutcomeWhoseSessionHasEndedVoidsThoseOnTopOfIt() throws StorageException {
    holdCommits();
    ask(leader, new Request.Change(new Command.LeaseRevoke(SESSION)));
    long lost = ask(leader, command("add", new Once(SESSION, 1)));
    long second = ask(engines.follower(), command("add", null));
    long third = ask(leader, command("add", null));

    releaseCommits();

    assertRefused(engines.reply(lost), Refusal.LEASE_NOT_FOUND, "session has ended");
    assertThat(results(second, third)).containsExactly("2", "3");
  }

  @Test
  void aRepetitionOfACommandInFlightGetsItsResult() throws StorageException {
    holdCommits();
    long first = ask(leader, command("add", new Once(SESSION, 1)));
    long again = ask(engines.follower(), command("add", new Once(SESSION, 1)));

    releaseCommits();

    assertThat(results(first, again)).containsExactly("2", "2");
    assertThat(cluster.count()).isEqualTo("2");
  }

  @Test
  void commandsOfALeaderThatIsCutOffRunAgainAtTheNextOne() throws StorageException {
    engines.loses = message -> message instanceof Message.AppendRequest;
    long own = ask(leader, command("add", null));
    long forwarded = ask(engines.follower(), command("add", null));
    engines.cutOff(leader.id);
    engines.loses = message -> false;
    engines.ticks(50);

    engines.heal();
    engines.ticks(20);

    assertThat(results(forwarded, own)).containsExactly("2", "3");
    assertThat(cluster.count()).isEqualTo("3");
  }

  @Test
  void aCommandThatTheNetworkLostIsSentAgainAndALateCopyIsIgnored() throws StorageException {
    EngineMember follower = engines.follower();
    List<Message> lost = new ArrayList<>();
    engines.loses = message -> message instanceof Message.Propose && lost.add(message);
    long first = ask(follower, command("add", null));
    engines.loses = message -> false;

    long second = ask(follower, command("add", null));
    leader.toRaft(new RaftInput.FromPeer(lost));
    engines.ticks(5);

    assertThat(results(second, first)).containsExactly("2", "3");
    assertThat(cluster.count()).isEqualTo("3");
  }

  @Test
  void aCommandThatDoesNotReturnIsRefusedAtItsDeadlineAndHoldsUpNoWrite() throws StorageException {
    leader.hangs = true;
    long stuck = ask(engines.follower(), command("add", new Once(SESSION, 1)));
    leader.hangs = false;
    long behind = ask(leader, command("add", null));
    long put = ask(engines.follower(), SoloReplica.write("k", "v"));
    assertThat(engines.reply(put)).isInstanceOf(Reply.Done.class);

    engines.ticks(49);
    assertThat(engines.reply(stuck)).isNull();
    engines.ticks(2);

    assertRefused(engines.reply(stuck), Refusal.COMMAND_LIMIT, "has not returned within 5000 ms");
    assertThat(results(behind)).containsExactly("2");
    assertThat(cluster.status(leader).warnings())
        .extracting(Reply.Warning::name)
        .containsExactly("machine-stuck");

    leader.hanging.remove(0).execute(leader); // The stuck command finally returns.
    engines.ticks(1);
    assertThat(cluster.count()).isEqualTo("2");
    assertThat(cluster.status(leader).warnings()).isEmpty();
    assertRefused(
        cluster.call(command("add", new Once(SESSION, 1))), Refusal.COMMAND_LIMIT, "5000");
  }

  @Test
  void aLeaderWithFourStuckThreadsHandsOver() throws StorageException {
    leader.hangs = true;
    for (int i = 0; i < 4; i++) {
      assertRefused(engines.call(leader, command("add", null)), Refusal.COMMAND_LIMIT, "5000 ms");
    }

    assertThat(result(engines.call(leader, command("add", null)))).isEqualTo("2");
    assertThat(leader.hanging).hasSize(4);
    assertThat(engines.leader()).isNotSameAs(leader);
  }

  @Test
  void aQueryThatDoesNotReturnIsRefusedAtItsDeadlineAndTheNextRuns() throws StorageException {
    EngineMember member = engines.follower();
    member.hangs = true;
    assertRefused(
        engines.call(member, cluster.query(view -> 0)), Refusal.COMMAND_LIMIT, "query has not");
    member.hangs = false;

    assertThat(cluster.count()).isEqualTo("1");
    assertThat(cluster.status(member).ready()).isEmpty();
  }

  @Test
  void slowCodeGivesUpCompactedHistoryWhenTheIndexIsFull() throws StorageException {
    engines.budget = new MemoryBudget(2 << 20, 16 << 10);
    for (long id = 1; id <= 3; id++) {
      cluster.restart(id);
    }
    engines.ticks(50);
    leader = engines.leader();
    EngineMember writer = engines.follower();
    leader.hangs = true;
    long command = ask(leader, command("add", null));
    long query = ask(leader, cluster.query(view -> 0));
    leader.hangs = false;

    // Fewer ticks than the deadline has. The writer's own index has room.
    for (int tick = 0; tick < 40 && engines.reply(command) == null; tick++) {
      for (int i = 0; i < 20; i++) {
        String key = tick + "/" + i + "k".repeat(2_000);
        ask(writer, SoloReplica.write(key, "v"));
        ask(writer, new Request.Write(new Op.DeleteRange(KeyRange.of(Bytes.utf8(key)), false)));
      }
      engines.ticks(1);
    }

    assertRefused(engines.reply(command), Refusal.TOO_MANY_REQUESTS, "compacted history");
    assertRefused(engines.reply(query), Refusal.TOO_MANY_REQUESTS, "compacted history");
    List.copyOf(leader.hanging).forEach(run -> run.execute(leader));
    engines.ticks(5);
    assertThat(result(cluster.call(command("add", null)))).isEqualTo("2");
  }

  @Test
  void waitingForTheDiskDoesNotCountTowardsTheDeadline() throws StorageException {
    engines.ticks(5);
    leader.stalled = EngineMember.Part.VALUES;
    long call = ask(leader, command("add", null));
    engines.ticks(80);
    assertThat(engines.reply(call)).isNull();

    leader.stalled = null;
    engines.ticks(5);

    assertThat(results(call)).containsExactly("2");
  }

  @Test
  void aFullDiskRefusesGrowthAndTakesACommandThatFreesSpace() throws StorageException {
    cluster.run(
        state -> {
          state.put("large", "x".repeat(50_000));
          return null;
        });
    Request grow = cluster.define("grow", state -> add(state, "new"));
    Request free =
        cluster.define(
            "free",
            state -> {
              state.delete("large");
              return add(state, "n");
            });
    engines
        .members
        .values()
        .forEach(each -> each.files.capacity(each.files.usedBytes() + (400 << 10)));
    engines.until("a full disk", () -> leader.view.diskFull());
    engines.ticks(40);
    leader = engines.leader();
    leader.stalled = EngineMember.Part.RAFT; // So that both are in flight.
    long growing = ask(leader, grow);
    long freeing = ask(leader, free);

    leader.stalled = null;
    engines.until(
        "answers", () -> engines.reply(growing) != null && engines.reply(freeing) != null);

    assertRefused(engines.reply(growing), Refusal.DISK_FULL, "disk is full");
    assertThat(results(freeing)).containsExactly("2");
  }
}
