package io.balsa.engine;

import static io.balsa.engine.MachineCluster.NAME;
import static io.balsa.engine.MachineCluster.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.engine.machine.MachineCode;
import io.balsa.engine.request.Request;
import io.balsa.machine.Codec;
import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.machine.State;
import io.balsa.storage.file.StorageException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests timers whose command has a record component that the leader's version of the code lacks.
 */
class TimerComponentsTest {
  private final MachineCluster cluster = new MachineCluster();
  private final EngineCluster engines = cluster.engines;

  record Whole(int order) {}

  record Partial(int order, int only) {}

  record Explained(int order, String reason) {}

  record Batch<T>(List<T> refunds) {}

  record OfWhole(Batch<Whole> batch) {}

  record OfPartial(Batch<Partial> batch) {}

  /** Schedules a client's command, and stores it when it fires. */
  private record Refunds<C>(MachineType<C, String> type) implements Machine<C, String> {
    @Override
    public String apply(C command, State state) {
      if (state.timer().isPresent()) {
        state.put("fired", command);
      } else {
        state.schedule("t", Duration.ofSeconds(30), command);
      }
      return "done";
    }
  }

  private void deploy(Class<?> commands) throws StorageException {
    deploy(MachineType.of(NAME, commands, String.class));
  }

  private void deploy(MachineType<?, String> type) throws StorageException {
    for (long id = 1; id <= 3; id++) {
      engines.machines.put(id, new MachineCode(List.of(new Refunds<>(type)), Set.of()));
    }
    if (engines.members.isEmpty()) {
      cluster.start();
    } else {
      for (long id = 1; id <= 3; id++) {
        cluster.restart(id);
      }
    }
    engines.ticks(60);
  }

  private void schedule(String json) throws StorageException {
    result(cluster.call(new Request.MachineCommand(NAME, Bytes.utf8(json), null)));
  }

  private String whenDue(String key) throws StorageException {
    engines.ticks(300);
    return engines.value(engines.leader(), "balsa/machine/scripted/" + key, false);
  }

  @Test
  void oldCodeParksATimerThatSetsANewComponentUntilTheNewCodeIsBack() throws StorageException {
    deploy(Whole.class);
    deploy(Partial.class);
    schedule("{\"order\":1,\"only\":5}");
    deploy(Whole.class);
    Request retry = new Request.MachineUnpark(NAME, Bytes.utf8("t"), true);

    assertThat(whenDue("parked/t")).contains("cannot be decoded", "'only'");
    cluster.call(retry);
    assertThat(whenDue("parked/t")).contains("'only'");

    deploy(Partial.class);
    cluster.call(retry);
    assertThat(whenDue("keys/fired")).isEqualTo("{\"order\":1,\"only\":5}");
    cluster.assertMembersAgree();
  }

  @Test
  void aNewComponentOfANestedRecordCountsToo() throws StorageException {
    deploy(OfWhole.class);
    deploy(OfPartial.class);
    schedule("{\"batch\":{\"refunds\":[{\"order\":1,\"only\":5}]}}");
    deploy(OfWhole.class);

    assertThat(whenDue("parked/t")).contains("'only'");
  }

  @Test
  void oldCodeFiresATimerThatLeavesTheNewComponentUnset() throws StorageException {
    deploy(Whole.class);
    deploy(Partial.class);
    schedule("{\"order\":1}");
    deploy(Whole.class);

    assertThat(whenDue("keys/fired")).isEqualTo("{\"order\":1}");
  }

  @Test
  void newCodeFiresATimerWhoseComponentItHasRemovedEvenIfTheyTookTurns() throws StorageException {
    deploy(Partial.class);
    deploy(Whole.class);
    deploy(Partial.class);
    schedule("{\"order\":1,\"only\":5}");
    deploy(Whole.class);

    assertThat(whenDue("keys/fired")).isEqualTo("{\"order\":1}");
  }

  @Test
  void aRollbackFiresTheTimersFromBeforeTheDeployment() throws StorageException {
    deploy(Partial.class);
    schedule("{\"order\":1,\"only\":5}");
    deploy(Whole.class);
    deploy(Explained.class);
    deploy(Whole.class);

    assertThat(whenDue("keys/fired")).isEqualTo("{\"order\":1}");
  }

  /**
   * A leader with a custom codec leaves no record of its code, like the leaders of release 0.4.0.
   */
  @Test
  void aTimerOfUnrecordedCodeFires() throws StorageException {
    Codec delegating =
        new Codec() {
          @Override
          public byte[] encode(Object value) {
            return Codec.json().encode(value);
          }

          @Override
          public <T> T decode(byte[] bytes, Class<T> type) {
            return Codec.json().decode(bytes, type);
          }
        };
    deploy(new MachineType<>(NAME, Partial.class, String.class, delegating));
    schedule("{\"order\":1,\"only\":5}");
    deploy(Whole.class);

    assertThat(whenDue("keys/fired")).isEqualTo("{\"order\":1}");
  }

  @Test
  void codeIsRecordedOnceAndNotCountedAsACommand() throws StorageException {
    deploy(Whole.class);
    assertThat(cluster.listed(engines.leader()).use().commands()).isZero();
    long index = engines.leader().replica.appliedIndex();
    engines.ticks(30);
    assertThat(engines.leader().replica.appliedIndex()).isEqualTo(index);

    deploy(Whole.class);
    assertThat(cluster.status(engines.leader()).store().keys()).as("version and code").isEqualTo(2);
  }
}
