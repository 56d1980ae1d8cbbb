package io.balsa.junit5;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.examples.Tally;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ExtensionWithMachinesTest {
  @RegisterExtension static final BalsaExtension BALSA = BalsaExtension.withMachines(new Tally());

  @Test
  void theStoreRunsThem(BalsaClient client) {
    assertThat(await(client.machine(Tally.TYPE).submit(3L))).isEqualTo(3);
  }
}
