package io.balsa.engine;

import static io.balsa.engine.MachineCluster.NAME;
import static io.balsa.engine.MachineCluster.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.engine.machine.MachineCode;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.machine.State;
import io.balsa.storage.file.StorageException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests commands of old code on a value in which newer code has stored another component. */
class StoredComponentsTest {
  private final MachineCluster cluster = new MachineCluster();

  record OldAccount(int balance) {}

  record NewAccount(int balance, boolean frozen) {}

  /** Holds the commands of both releases, so that the test needs no deployment. */
  private record Bank(MachineType<String, String> type) implements Machine<String, String> {
    @Override
    public String apply(String command, State state) {
      switch (command) {
        case "freeze" -> state.put("a", new NewAccount(5, true));
        case "reset" -> state.put("a", new OldAccount(0));
        case "deposit" -> state.put("a", new OldAccount(balance(state) + 1));
        default -> {
          state.put("b", new OldAccount(balance(state)));
          state.delete("a");
        }
      }
      return "done";
    }

    private static int balance(State state) {
      return state.scan("a", OldAccount.class).get("a").balance();
    }
  }

  @BeforeEach
  void storeWithTheNewCode() throws StorageException {
    Bank bank = new Bank(MachineType.of(NAME, String.class, String.class));
    for (long id = 1; id <= 3; id++) {
      cluster.engines.machines.put(id, new MachineCode(List.of(bank), Set.of()));
    }
    cluster.start();
    result(submit("freeze"));
  }

  private Reply submit(String command) throws StorageException {
    return cluster.call(new Request.MachineCommand(NAME, Bytes.utf8('"' + command + '"'), null));
  }

  private String stored() throws StorageException {
    return cluster.engines.value(cluster.engines.leader(), "balsa/machine/scripted/keys/a", false);
  }

  @Test
  void aChangeKeepsTheComponent() throws StorageException {
    result(submit("deposit"));

    assertThat(stored()).isEqualTo("{\"balance\":6,\"frozen\":true}");
  }

  @Test
  void aCommandThatWouldLoseItChangesNothing() throws StorageException {
    assertThat(submit("rename").toString()).contains("COMMAND_REFUSED", "'frozen'");
    assertThat(stored()).isEqualTo("{\"balance\":5,\"frozen\":true}");
  }

  @Test
  void aWriteWithoutAReadReplacesTheValueWhole() throws StorageException {
    result(submit("reset"));

    assertThat(stored()).isEqualTo("{\"balance\":0}");
  }
}
