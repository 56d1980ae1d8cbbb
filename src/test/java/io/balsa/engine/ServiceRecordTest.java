package io.balsa.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ServiceRecordTest {
  private static final RecoveryRequest VALUE = RecoveryRequest.parse("7-1-2-30").orElseThrow();

  private static ServiceRecord storedWith(Optional<RecoveryRequest> setting)
      throws MalformedException {
    return ServiceRecord.decode(
        new ServiceRecord(Optional.empty(), 5, ServiceRecord.recoveryOf(setting)).encode());
  }

  @Test
  void aRecoverValueIsNewOnlyIfTheRecordProvesIt() throws MalformedException {
    Bytes ofRelease6 = new ByteWriter(16).fixed64(5).bool(false).toBytes();

    assertThat(storedWith(Optional.empty()).lacks(VALUE)).isTrue();
    assertThat(storedWith(RecoveryRequest.parse("7-1-2-29")).lacks(VALUE)).isTrue();
    assertThat(storedWith(Optional.of(VALUE)).lacks(VALUE)).isFalse();
    assertThat(ServiceRecord.decode(ofRelease6).lacks(VALUE)).isFalse();
  }
}
