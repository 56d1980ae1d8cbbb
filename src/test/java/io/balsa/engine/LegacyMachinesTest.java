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
import io.balsa.engine.legacy.LoggedCommands;
import io.balsa.engine.legacy.MissingMachineException;
import io.balsa.engine.machine.MachineCode;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.LogLines;
import io.balsa.machine.State;
import io.balsa.mvcc.Footprint;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.Op;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryType;
import io.balsa.storage.file.StorageException;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Tests logs of cluster version 3, whose commands every member runs, and the upgrade from that
 * version. No member writes such entries, so the test puts them into the log.
 */
class LegacyMachinesTest {
  private static final long OLD_MEMBER = 99;

  private final MachineCluster cluster = new MachineCluster();
  private final EngineCluster engines = cluster.engines;

  private long proposals;

  record Appointment(LocalDateTime time) {}

  private void startAtVersion3() throws StorageException {
    LongStream.rangeClosed(1, 3).forEach(id -> engines.releases.put(id, 3));
    cluster.start();
    log(new MachineEntry.Activation(NAME, 1));
  }

  private void log(MachineEntry entry) throws StorageException {
    EngineMember leader = engines.leader();
    Bytes sealed = Envelope.seal(OLD_MEMBER, ++proposals, Envelope.encode(entry));
    leader.toRaft(
        new RaftInput.Propose(
            leader.view.term(), List.of(Entry.proposal(EntryType.NORMAL, sealed)), Map.of()));
    engines.settle();
  }

  private void log(Request.MachineCommand command) throws StorageException {
    log(command, engines.nowMillis());
  }

  private void log(Request.MachineCommand command, long clockMillis) throws StorageException {
    MachineEntry.Stamp stamp =
        new MachineEntry.Stamp(
            clockMillis, engines.random.nextLong(), new Footprint(1 << 30, 1 << 30));
    log(new MachineEntry.Call(NAME, command.command(), command.once(), Credentials.NOBODY, stamp));
  }

  private Request.MachineCommand schedule(String timer, int seconds) {
    return cluster.define(
        "schedule " + timer,
        state -> {
          state.schedule(timer, Duration.ofSeconds(seconds), "add");
          return null;
        });
  }

  private String stored(String key) throws StorageException {
    return engines.value(engines.leader(), "balsa/machine/scripted/" + key, false);
  }

  private void upgrade() throws StorageException {
    for (long id = 1; id <= 3; id++) {
      engines.releases.remove(id);
      cluster.restart(id);
    }
    engines.ticks(50);
    assertThat(cluster.status(engines.leader()).agreement().clusterVersion())
        .isEqualTo(ClusterVersion.LATEST);
  }

  @Test
  void afterTheSwitchOnlyTheLeaderRunsCodeAndNoStartNeedsAny() throws StorageException {
    startAtVersion3();
    AtomicInteger runs = new AtomicInteger();
    cluster.define("counted", state -> runs.incrementAndGet() * 0L + add(state, "n"));
    Request.MachineCommand first = command("counted", new Once(SESSION, 1));
    log(first);
    log(schedule("due", 0));
    log(schedule("across", 60));
    engines.ticks(5);
    assertThat(runs).hasValue(3);
    assertThat(stored("keys/n")).as("timers wait for the upgrade").isEqualTo("1");

    upgrade();
    runs.set(0);

    assertThat(result(cluster.call(first))).isEqualTo("1");
    assertThat(result(cluster.call(command("counted", null)))).isEqualTo("3");
    engines.ticks(600);
    assertThat(cluster.count()).isEqualTo("4");
    for (long id = 1; id <= 3; id++) {
      cluster.install(id);
      cluster.restart(id);
    }
    cluster.assertMembersAgree();
    assertThat(runs).hasValue(1);
  }

  @Test
  void whatNeedsANewerVersionIsRefusedWithTheReason() throws StorageException {
    startAtVersion3();
    engines.releases.keySet().retainAll(Set.of(3L));
    cluster.restart(1);
    cluster.restart(2);
    engines.ticks(50);
    String reason =
        " needs cluster version 4, but the cluster is at version 3: start m3 (3) on this release";

    assertRefused(
        cluster.call(command("add", null)), Refusal.MACHINE_INACTIVE, "machine scripted" + reason);
    Request addition = new Request.Write(Op.Put.adding(Bytes.utf8("k"), 1, false));
    assertRefused(cluster.call(addition), Refusal.CONFLICT, "adding to a number" + reason);

    upgrade();
    assertThat(result(cluster.call(command("add", null)))).isEqualTo("1");
    assertThat(cluster.call(addition)).isInstanceOf(Reply.Done.class);
  }

  @Test
  void aTimerIsDueByTheMachinesTime() throws StorageException {
    startAtVersion3();
    long ahead = engines.nowMillis() + 7_200_000;
    log(cluster.define("now", State::now), ahead);

    log(schedule("t", 2));

    assertThat(stored("timers/t")).isEqualTo(Long.toString(ahead + 2_000));
  }

  @Test
  void theCodecRefusesWhatThatOfItsReleaseDid() throws StorageException {
    startAtVersion3();
    Request put =
        cluster.define(
            "put",
            state -> {
              state.put("k", new Appointment(LocalDateTime.MIN));
              return "stored";
            });

    Request.MachineCommand logged = command("put", new Once(SESSION, 1));
    log(logged);
    upgrade();

    assertRefused(cluster.call(logged), Refusal.COMMAND_REFUSED, "LocalDateTime is not supported");
    assertThat(result(cluster.call(put))).isEqualTo("stored");
  }

  @Test
  void aMemberWithoutTheActiveVersionDoesNotStart() throws StorageException {
    startAtVersion3();
    log(command("add", null));
    engines.ticks(10);
    cluster.install(1, 2);

    assertThatThrownBy(() -> cluster.restart(1))
        .isInstanceOf(MissingMachineException.class)
        .hasMessageContaining("version 1 of machine scripted, but the installed versions are [2]");
  }

  @Test
  void aSnapshotReplacesTheStateUnderACommandThatIsRunning() throws StorageException {
    engines.snapshotEntries = 10;
    engines.catchUpEntries = 1;
    engines.catchUpBytes = 200;
    startAtVersion3();
    log(command("add", null));
    engines.ticks(5);
    EngineMember slow = engines.follower();
    slow.stalled = EngineMember.Part.VALUES; // Its command waits for a value.
    log(command("add", null));
    engines.ticks(2);
    engines.cutOff(slow.id);
    for (int i = 0; i < 60; i++) {
      log(command("add", null));
    }
    engines.ticks(30);

    engines.heal();
    engines.ticks(30);
    slow.stalled = null;
    log(command("add", null));
    engines.ticks(5);

    assertThat(engines.value(slow, "balsa/machine/scripted/keys/n", true)).isEqualTo("63");
    assertThat(cluster.status(slow).counters().snapshotsInstalled()).isPositive();
    cluster.assertMembersAgree();
  }

  @Test
  void aCommandThatNeverReturnsIsNamedAndCanBeSkipped() throws StorageException {
    startAtVersion3();
    log(command("add", null));
    engines.ticks(1);
    EngineMember leader = engines.leader();
    long term = leader.view.term();
    engines.members.values().forEach(member -> member.hangs = true);
    Request.MachineCommand hanging = command("add", new Once(SESSION, 1));

    try (LogLines log = LogLines.of(LoggedCommands.class.getPackage())) {
      log(hanging);
      engines.ticks(71);
      assertThat(log.count("ERROR", "machine is stuck", "skip-commands=")).isEqualTo(3);
    }
    Reply.MemberStatus status = cluster.status(leader);
    Reply.Warning warning = status.warnings().get(0);
    Matcher id = Pattern.compile("skip-commands=(\\w+)").matcher(warning.detail());
    assertThat(id.find()).isTrue();
    assertThat(warning.name()).isEqualTo("machine-stuck");
    assertThat(warning.detail())
        .contains(" of machine scripted has not returned for 7 s")
        .doesNotContain("\"add\"");
    assertThat(warning.kind()).isEqualTo("command");
    assertThat(warning.command()).isEqualTo(id.group(1));
    assertThat(warning.condition()).endsWith("for 7 s");
    assertThat(status.notReady())
        .contains(Reply.NotReady.Code.MACHINE_STUCK.because("a machine's command does not return"));
    assertThat(status.term()).isEqualTo(term);

    Set<Long> skipped = Set.of(HexFormat.fromHexDigitsToLong(id.group(1)));
    for (EngineMember member : engines.members.values()) {
      engines.machines.put(member.id, new MachineCode(List.of(cluster.new Scripted(1)), skipped));
      member.hangs = false;
      cluster.restart(member.id);
    }
    assertThat(stored("keys/n")).isEqualTo("1");

    engines.ticks(10);
    for (long member = 1; member <= 3; member++) { // The setting is not needed for ever.
      cluster.install(member, 1);
      cluster.restart(member);
    }
    upgrade();
    assertRefused(cluster.call(hanging), Refusal.COMMAND_REFUSED, "skipped");
    assertThat(result(cluster.call(command("add", null)))).isEqualTo("2");
    cluster.assertMembersAgree();
  }

  @Test
  void aMissingClassStopsTheMemberInsteadOfRefusingTheCommand() throws StorageException {
    startAtVersion3();
    AtomicInteger runs = new AtomicInteger();
    Request.MachineCommand command =
        cluster.define(
            "link",
            state -> {
              if (runs.incrementAndGet() == 1) {
                throw new NoClassDefFoundError("Prices");
              }
              return null;
            });

    assertThatThrownBy(() -> log(command))
        .isInstanceOf(InvariantException.class)
        .hasMessageContainingAll("of machine scripted", "failed with", "Prices", "skip-commands=");
  }
}
