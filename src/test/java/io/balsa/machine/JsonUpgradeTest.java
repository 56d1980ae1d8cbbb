package io.balsa.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that two versions of a state machine can read each other's JSON. */
class JsonUpgradeTest {
  private final Codec codec = Codec.json();

  interface Old {
    record Job(String id) {}

    enum Level {
      HIGH
    }

    sealed interface Command {}

    record Expire(String id, Map<Old.Level, Old.Level> levels) implements Old.Command {}
  }

  interface New {
    record Job(List<Map<String, Long>> fees, String id, String tenant, long priority) {}

    enum Level {
      @EncodedAs("HIGH")
      URGENT
    }

    sealed interface Command {}

    @EncodedAs("Expire")
    record TimeOut(@EncodedAs("id") String job, Map<New.Level, New.Level> levels)
        implements New.Command {}
  }

  record Swapped(@EncodedAs("b") int a, @EncodedAs("a") int b) {}

  @Test
  void valuesAndResultsAreReadInBothDirectionsAfterAComponentIsAdded() {
    New.Job extended = new New.Job(List.of(Map.of("id", 1L)), "a", "acme", 7);

    assertThat(codec.decode(codec.encodeValue(extended), Old.Job.class))
        .isEqualTo(new Old.Job("a"));
    assertThat(codec.decode(codec.encodeValue(new Old.Job("a")), New.Job.class))
        .isEqualTo(new New.Job(List.of(), "a", null, 0));
  }

  @ParameterizedTest
  @ValueSource(strings = {"null", "0", "-0.00", "0E-8", "false", "\"\"", "[]", "{ }"})
  void aCommandMayHaveAnUnknownComponentThatIsUnset(String value) {
    byte[] command = ("{\"tenant\":" + value + ",\"id\":\"a\"}").getBytes(UTF_8);

    assertThat(codec.decodeCommand(command, Old.Job.class)).isEqualTo(new Old.Job("a"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "0.01", "1e-999", "true", "\"0\"", "[[]]", "[null]", "{\"a\":0}"})
  void aCommandIsRefusedIfItSetsAnUnknownComponent(String value) {
    byte[] command = ("{\"tenant\":" + value + ",\"id\":\"a\"}").getBytes(UTF_8);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> codec.decodeCommand(command, Old.Job.class))
        .withMessageContaining("found 'tenant', expected one of [id]");
  }

  @Test
  void aRenameChangesNoBytes() {
    byte[] timer = codec.encodeValue(new Old.Expire("a", Map.of(Old.Level.HIGH, Old.Level.HIGH)));
    New.TimeOut renamed = new New.TimeOut("a", Map.of(New.Level.URGENT, New.Level.URGENT));

    assertThat(codec.decode(timer, New.Command.class)).isEqualTo(renamed);
    assertThat(codec.decode(timer, New.TimeOut.class)).isEqualTo(renamed);
    assertThat(codec.encodeValue(renamed)).isEqualTo(timer);
    assertThat(codec.encode(renamed)).isEqualTo(timer);
  }

  @Test
  void theNewNamesAreReadToo() {
    byte[] command =
        "{\"TimeOut\":{\"job\":\"a\",\"levels\":{\"URGENT\":\"URGENT\"}}}".getBytes(UTF_8);

    assertThat(codec.decodeCommand(command, New.Command.class))
        .isEqualTo(new New.TimeOut("a", Map.of(New.Level.URGENT, New.Level.URGENT)));
  }

  @Test
  void aComponentUnderBothNamesIsRefused() {
    byte[] command = "{\"Expire\":{\"job\":\"a\",\"id\":\"b\"}}".getBytes(UTF_8);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> codec.decodeCommand(command, New.Command.class))
        .withMessageContaining("found 'id', expected only one of the component's two names");
  }

  @Test
  void anEncodedNameTakesPrecedenceOverAJavaName() {
    assertThat(codec.decode("{\"a\":1,\"b\":2}".getBytes(UTF_8), Swapped.class))
        .isEqualTo(new Swapped(2, 1));
  }
}
