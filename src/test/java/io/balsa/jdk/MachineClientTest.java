package io.balsa.jdk;

import static io.balsa.jdk.Stores.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.RefusedException;
import io.balsa.examples.Stock;
import io.balsa.kit.Echo;
import io.balsa.kit.Shelf;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MachineClientTest {
  @Test
  void typedCallsReturnTheDeclaredClassAndTheStoreTellsTheActiveVersion(@TempDir Path directory) {
    try (BalsaMember member =
        BalsaMember.start(Stores.settings(directory).addMachine(new Shelf()))) {
      MachineClient<Shelf.Call, Object> shelf = member.machine(Shelf.TYPE);

      assertThat(shelf.submitTyped(new Shelf.Store("a", "one")).length()).isEqualTo(3);
      assertThat(done(shelf.submitTypedAsync(new Shelf.Store("b", "four"))).name()).isEqualTo("b");
      assertThat(shelf.queryTyped(new Shelf.Length("a"))).isEqualTo(3L);
      assertThat(done(shelf.queryTypedAsync(new Shelf.Length("b")))).isEqualTo(4L);
      assertThat(member.machineVersions()).isEqualTo(Map.of("shelf", 1));
      assertThat(done(member.machineVersionsAsync())).isEqualTo(Map.of("shelf", 1));
    }
  }

  @Test
  void aMemberAndItsRemoteClientSubmitAndQuery(@TempDir Path directory) {
    Echo echo = new Echo("echo");
    MemberSettings settings = Stores.settings(directory).addMachine(new Stock()).addMachine(echo);
    try (BalsaMember member = BalsaMember.start(settings);
        BalsaStore remote = BalsaStore.connect(Stores.url(member))) {
      MachineClient<Stock.Command, Integer> stock = remote.machine(Stock.TYPE);

      assertThat(member.machine(Stock.TYPE).submit(new Stock.Deliver("nails", 5))).isEqualTo(5);
      assertThat(done(stock.submitAsync(new Stock.Deliver("nails", 2)))).isEqualTo(7);
      assertThat(stock.query(new Stock.Available("nails"))).isEqualTo(7);
      assertThat(done(stock.queryAsync(new Stock.Available("screws")))).isZero();
      assertThatThrownBy(() -> stock.submit(new Stock.Confirm("none")))
          .isInstanceOf(RefusedException.class)
          .hasMessage("order none has no reservation");

      byte[] reused = {1};
      CompletionStage<byte[]> echoed = remote.machine(echo.type()).submitAsync(reused);
      reused[0] = 2;
      assertThat(done(echoed)).containsExactly(1);
    }
  }
}
