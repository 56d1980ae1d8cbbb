package io.balsa.engine;

import static io.balsa.engine.MachineCluster.NAME;
import static io.balsa.engine.MachineCluster.SESSION;
import static io.balsa.engine.MachineCluster.add;
import static io.balsa.engine.MachineCluster.assertRefused;
import static io.balsa.engine.MachineCluster.command;
import static io.balsa.engine.MachineCluster.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.Bytes;
import io.balsa.data.InvariantException;
import io.balsa.data.Refusal;
import io.balsa.engine.machine.Lane;
import io.balsa.engine.machine.MachineCode;
import io.balsa.engine.machine.MissingMachineException;
import io.balsa.engine.replica.SoloReplica;
import io.balsa.engine.replica.store.MachineDesk;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.LogLines;
import io.balsa.mvcc.command.Once;
import io.balsa.raft.message.Message;
import io.balsa.storage.file.StorageException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Timers, versions, and the ways out of trouble, on three whole engines. */
class MachineLifeTest {
  private final MachineCluster cluster = new MachineCluster();
  private final EngineCluster engines = cluster.engines;

  private void schedule(String name, int seconds, String command) throws StorageException {
    result(
        cluster.run(
            state -> {
              state.schedule(name, Duration.ofSeconds(seconds), command);
              return null;
            }));
  }

  private String count() throws StorageException {
    return cluster.read(view -> view.get("n", Long.class).orElse(0L));
  }

  private long keys() throws StorageException {
    return cluster.status(engines.leader()).store().keys();
  }

  @Test
  void aTimerFiresOnceAndNotEarlyThroughElectionsAndRestarts() throws StorageException {
    cluster.start();
    schedule("t", 20, "add");
    long dueMillis = engines.nowMillis() + 20_000;
    for (long id = 1; id <= 3; id++) {
      cluster.restart(id);
    }
    engines.until("nearly due", () -> engines.nowMillis() >= dueMillis - 100);
    assertThat(count()).isEqualTo("0");

    // The leader proposes it again and again, while none of its entries commits.
    engines.loses = message -> message instanceof Message.AppendResponse;
    engines.ticks(60);
    engines.loses = message -> false;
    cluster.restart(engines.leader().id);
    engines.ticks(60);

    assertThat(count()).isEqualTo("1");
    assertThat(keys()).as("version, clock and n").isEqualTo(3);
    cluster.assertMembersAgree();
  }

  @Test
  void timersAreReplacedCancelledAndRepeatedByThemselves() throws StorageException {
    cluster.start();
    cluster.define(
        "again",
        state -> {
          if (add(state, "n") < 3) {
            state.schedule("chain", Duration.ZERO, "again");
          }
          return null;
        });
    schedule("cancelled", 1, "add");
    schedule("chain", 1, "add");
    schedule("chain", 3, "again");
    cluster.run(
        state -> {
          state.cancel("cancelled");
          state.cancel("unknown");
          return null;
        });

    engines.ticks(25);
    assertThat(count()).isEqualTo("0");
    engines.ticks(25);
    assertThat(count()).isEqualTo("3");
    assertThat(keys()).isEqualTo(3);
  }

  @Test
  void aTimerThatThrowsIsLoggedAndGone() throws StorageException {
    cluster.start();
    cluster.define(
        "fail",
        state -> {
          throw new IllegalStateException("too late for " + add(state, "n"));
        });
    try (LogLines log = LogLines.of(MachineDesk.class.getPackage())) {
      schedule("t", 0, "fail");
      engines.ticks(50);
      assertThat(log.count("WARN", "timer t", "too late for 1")).isEqualTo(1);
    }
    assertThat(keys()).as("version and clock").isEqualTo(2);
  }

  @Test
  void aMachineWaitsForEveryMemberAndAnUnknownOneIsRefusedAtOnce() throws StorageException {
    cluster.install(3);
    cluster.start();
    EngineMember first = engines.members.get(1L);

    assertRefused(
        engines.call(first, command("add", null)), Refusal.MACHINE_INACTIVE, "no report from m3");
    assertRefused(
        engines.call(first, new Request.MachineQuery("other", Bytes.EMPTY)),
        Refusal.MACHINE_NOT_FOUND,
        "other");

    cluster.install(3, 1);
    cluster.restart(3);
    assertThat(result(engines.call(first, command("add", null)))).isEqualTo("1");
  }

  @Test
  void theVersionRisesWhenAllMembersHaveItAndThenTheOldOneMayGo() throws StorageException {
    cluster.start().call(command("add", null));
    for (long id = 1; id <= 3; id++) {
      assertThat(result(cluster.call(command("version", null)))).isEqualTo("1");
      if (id == 3) {
        assertThat(engines.call(engines.members.get(1L), new Request.MachineList()))
            .isEqualTo(
                new Reply.Machines(
                    List.of(new Reply.Machine(NAME, 1, List.of(1, 2), List.of("m3")))));
      }
      cluster.install(id, 1, 2);
      cluster.restart(id);
      engines.ticks(80);
    }
    assertThat(result(cluster.call(command("version", null)))).isEqualTo("2");

    for (long id = 1; id <= 3; id++) {
      cluster.install(id, 2);
      cluster.restart(id);
    }
    assertThat(result(cluster.call(command("add", null)))).isEqualTo("2");
    cluster.install(1, 1);
    assertThatThrownBy(() -> cluster.restart(1))
        .isInstanceOf(MissingMachineException.class)
        .hasMessageContaining("version 2 of machine scripted, but the installed versions are [1]");
  }

  @Test
  void aMemberThatWasRolledBackHoldsTheVersionBack() throws StorageException {
    cluster.start().call(command("add", null));
    EngineMember leader = engines.leader();
    List<Long> followers = engines.members.keySet().stream().filter(id -> id != leader.id).toList();
    cluster.install(leader.id, 1, 2);
    cluster.restart(leader.id);
    engines.call(engines.leader(), new Request.TransferLeader("m" + leader.id));
    for (int[] versions : new int[][] {{1, 2}, {1}}) {
      cluster.install(followers.get(0), versions);
      cluster.restart(followers.get(0));
      engines.ticks(60);
    }

    cluster.install(followers.get(1), 1, 2);
    cluster.restart(followers.get(1));
    engines.ticks(60);

    assertThat(result(cluster.call(command("version", null)))).isEqualTo("1");
  }

  @Test
  void aNewMemberWithoutTheMachineStopsWithTheReason() throws StorageException {
    cluster.start().call(command("add", null));
    Reply.Members added =
        (Reply.Members) cluster.call(new Request.MemberAdd("m4", List.of("http://m4"), true));
    engines.join(added.changed(), "m4");

    assertThatThrownBy(() -> engines.ticks(100))
        .isInstanceOf(MissingMachineException.class)
        .hasMessageContaining("machine scripted, but it is not installed");
  }

  @Test
  void aSnapshotReplacesTheStateUnderACommandThatIsRunning() throws StorageException {
    engines.snapshotEntries = 10;
    engines.catchUpEntries = 1;
    engines.catchUpBytes = 200;
    cluster.start().call(command("add", null));
    engines.ticks(5);
    EngineMember slow = engines.follower();
    slow.stalled = EngineMember.Part.VALUES; // Its command waits for a value.
    cluster.call(command("add", null));
    engines.ticks(2);
    engines.cutOff(slow.id);
    for (int i = 0; i < 60; i++) {
      cluster.call(command("add", null));
    }
    engines.ticks(30);

    engines.heal();
    engines.ticks(30);
    slow.stalled = null;

    assertThat(result(engines.call(slow, command("add", null)))).isEqualTo("63");
    assertThat(cluster.status(slow).counters().snapshotsInstalled()).isPositive();
    cluster.assertMembersAgree();
  }

  @Test
  void aCommandThatNeverReturnsIsNamedAndCanBeSkipped() throws StorageException {
    cluster.start().call(command("add", null));
    engines.ticks(1);
    EngineMember leader = engines.leader();
    long term = leader.view.term();
    engines.members.values().forEach(member -> member.hangs = true);
    Request hanging = command("add", new Once(SESSION, 1));

    try (LogLines log = LogLines.of(Lane.class.getPackage())) {
      assertThat(((Reply.Refused) cluster.call(hanging)).unknown()).isTrue();
      assertThat(log.count("ERROR", "machine is stuck", "--skip-commands")).isEqualTo(3);
    }
    Reply.MemberStatus status = cluster.status(leader);
    Reply.Warning warning = status.warnings().get(0);
    Matcher id = Pattern.compile("--skip-commands (\\w+)").matcher(warning.detail());
    assertThat(id.find()).isTrue();
    assertThat(warning.name()).isEqualTo("machine-stuck");
    assertThat(warning.detail())
        .contains(" of machine scripted has not returned for 7 s")
        .doesNotContain("\"add\"");
    assertThat(status.ready()).contains("a machine's command does not return");
    assertThat(status.term()).isEqualTo(term);

    Set<Long> skipped = Set.of(HexFormat.fromHexDigitsToLong(id.group(1)));
    for (EngineMember member : engines.members.values()) {
      engines.machines.put(member.id, new MachineCode(List.of(cluster.new Scripted(1)), skipped));
      member.hangs = false;
      cluster.restart(member.id);
    }
    assertRefused(cluster.call(hanging), Refusal.COMMAND_REFUSED, "skipped");
    assertThat(count()).isEqualTo("1");

    engines.ticks(10);
    for (long member = 1; member <= 3; member++) { // The setting is not needed for ever.
      cluster.install(member, 1);
      cluster.restart(member);
    }
    assertThat(result(cluster.call(command("add", null)))).isEqualTo("2");
    cluster.assertMembersAgree();
  }

  @Test
  void aQueryThatNeverReturnsTimesOutAndHoldsUpNoWrite() throws StorageException {
    cluster.start().call(command("add", null));
    engines.ticks(1);
    EngineMember member = engines.follower();
    member.hangs = true;

    assertRefused(engines.call(member, cluster.query(view -> 0)), Refusal.TIMEOUT, "query");

    assertThat(cluster.status(member).warnings().get(0).detail()).contains("restart this member");
    assertThat(cluster.status(member).ready()).isEmpty();
    assertThat(engines.call(member, SoloReplica.write("k", "v"))).isInstanceOf(Reply.Done.class);
  }

  @Test
  void aMissingClassStopsTheMemberInsteadOfRefusingTheCommand() throws StorageException {
    cluster.start();
    AtomicInteger runs = new AtomicInteger();
    Request command =
        cluster.define(
            "link",
            state -> {
              if (runs.incrementAndGet() == 1) {
                throw new NoClassDefFoundError("Prices");
              }
              return null;
            });

    assertThatThrownBy(() -> cluster.call(command))
        .isInstanceOf(InvariantException.class)
        .hasMessageContainingAll("of machine scripted", "failed with", "Prices", "--skip-commands");

    engines.ticks(10); // A real member's replica gets some more turns before it has stopped.
    assertThat(
            engines.members.values().stream()
                .map(member -> member.replica.appliedIndex())
                .distinct())
        .as("it has not applied the entry")
        .hasSize(2);
  }

  @Test
  void aRemovedMachineLeavesNoKeysAndItsCodeMayGo() throws StorageException {
    cluster.start().call(command("add", null));
    schedule("t", 5, "add");

    assertThat(cluster.call(new Request.MachineRemove(NAME))).isInstanceOf(Reply.Done.class);
    engines.ticks(100);

    assertRefused(cluster.call(command("add", null)), Refusal.MACHINE_NOT_FOUND, NAME);
    assertRefused(cluster.call(new Request.MachineRemove(NAME)), Refusal.MACHINE_NOT_FOUND, NAME);
    for (long id = 1; id <= 3; id++) {
      cluster.install(id);
      cluster.restart(id);
    }
    cluster.assertMembersAgree();
    assertThat(keys()).isZero();
  }
}
