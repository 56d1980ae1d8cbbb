package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.core.ClientErrors;
import io.balsa.client.link.Fault;
import io.balsa.data.Refusal;
import io.balsa.manual.Page;
import io.balsa.protocol.RefusalCodes;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ErrorKindsTest {
  private static List<String> constants() throws IllegalAccessException {
    List<String> kinds = new ArrayList<>();
    for (Field field : ErrorKinds.class.getFields()) {
      kinds.add((String) field.get(null));
    }
    return kinds;
  }

  @Test
  void theManualListsExactlyTheConstants() throws Exception {
    List<String> listed =
        Pattern.compile("(?m)^\\| `([a-z-]+)` \\|")
            .matcher(Files.readString(Path.of("docs", "errors.md")))
            .results()
            .map(row -> row.group(1))
            .toList();

    assertThat(listed).containsExactlyInAnyOrderElementsOf(constants());
  }

  @Test
  void theManualHasTheStatusOfEachRefusal() {
    assertThat(Page.of("docs/errors.md").table("kind").stream().map(row -> row.subList(0, 2)))
        .containsAll(
            Stream.of(Refusal.values())
                .map(RefusalCodes::of)
                .map(codes -> List.of("`" + codes.kind() + "`", Integer.toString(codes.http())))
                .toList());
  }

  @Test
  void onlyTheRefusalsThatPassByThemselvesAreTemporary() {
    assertThat(
            Stream.of(Refusal.values())
                .map(RefusalCodes::of)
                .map(codes -> new RefusedException(codes.http(), codes.kind(), "", null))
                .filter(BalsaException::isTemporary)
                .map(BalsaException::kind))
        .containsOnly(
            "too-many-requests",
            "no-leader",
            "stopping",
            "diverged",
            "value-corrupt",
            "machine-inactive",
            "timeout");
  }

  @Test
  void anOutageIsTemporaryButAClosedClientOrALostResultIsNot() {
    assertThat(
            List.of(
                Fault.notSent("").asRefused(),
                Fault.noMember("").asRefused(),
                Fault.badAnswer("").asRefused(),
                ClientErrors.refused(408, ErrorKinds.REQUEST_TIMEOUT, ""),
                ClientErrors.unanswered("")))
        .allMatch(BalsaException::isTemporary);
    assertThat(
            List.of(
                ClientErrors.closed(),
                ClientErrors.lockBusy(),
                ClientErrors.cancelledWork(ClientErrors.closed()),
                ClientErrors.badResultOfCommand(""),
                ClientErrors.unknown(409, ErrorKinds.ANSWER_LOST, "")))
        .noneMatch(BalsaException::isTemporary);
  }

  @Test
  void eachRefusalOfAMemberHasAConstant() throws Exception {
    assertThat(Stream.of(Refusal.values()).map(refusal -> RefusalCodes.of(refusal).kind()))
        .isSubsetOf(constants());
  }
}
