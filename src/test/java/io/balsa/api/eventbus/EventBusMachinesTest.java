package io.balsa.api.eventbus;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.examples.Stock;
import io.balsa.kit.Alarms;
import io.balsa.kit.Echo;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.machine.State;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventBusMachinesTest {
  @TempVertx private static Vertx vertx;
  @TempDir private static Path directory;
  private static RawBus bus;

  /** Its codec is not JSON, and its result is the byte 255. */
  private static final class Binary implements Machine<byte[], byte[]> {
    @Override
    public MachineType<byte[], byte[]> type() {
      return new Echo("binary").type();
    }

    @Override
    public byte[] apply(byte[] command, State state) {
      return new byte[] {-1};
    }
  }

  @BeforeAll
  static void start() {
    TestMember.start(
        vertx,
        TestMember.small(directory)
            .addMachine(new Stock())
            .addMachine(new Alarms("alarms"))
            .addMachine(new Echo("echo"))
            .addMachine(new Binary()));
    bus = new RawBus(vertx);
  }

  private static JsonObject json(String text) {
    return new JsonObject(text.replace('\'', '"'));
  }

  @Test
  void takesAndAnswersJsonValuesAndCountsACommandWithAKeyOnce() throws Exception {
    String key = bus.kv("leaseGrant", json("{'ttlSeconds':60}")).getString("id") + "-1";
    JsonObject deliver = json("{'machine':'stock','command':{'Deliver':{'item':'a','count':5}}}");

    JsonObject first = bus.kv("command", deliver, "Idempotency-Key", key);

    assertThat(first.fieldNames()).containsExactly("revision", "result");
    assertThat(bus.kv("command", deliver, "Idempotency-Key", key)).isEqualTo(first);
    assertThat(
            bus.kv("query", json("{'machine':'stock','query':{'Available':{'item':'a'}}}"))
                .getInteger("result"))
        .isEqualTo(5);
  }

  @Test
  void keepsEveryKindOfJsonValue() throws Exception {
    JsonArray values =
        JsonArray.of(
            "é\n", true, null, 0.5, new BigDecimal("1.50"), Long.MAX_VALUE, json("{'a':[]}"));

    JsonObject reply = bus.kv("query", JsonObject.of("machine", "echo", "query", values));

    assertThat(reply.getJsonArray("result").encode()).isEqualTo(values.encode());
    assertThat(bus.kv("query", json("{'machine':'echo','query':null}")).getMap())
        .containsEntry("result", null);
  }

  @Test
  void answersInBase64IfAskedSoOrIfTheResultIsNotJson() throws Exception {
    assertThat(bus.kv("command", json("{'machine':'echo','commandBase64':'MQ=='}")).getMap())
        .containsEntry("resultBase64", "MQ==");
    assertThat(bus.kv("command", json("{'machine':'binary','command':1}")).getMap())
        .containsEntry("resultBase64", "/w==");
  }

  @Test
  void retriesAndDropsAParkedTimer() throws Exception {
    JsonObject timer = json("{'machine':'alarms','timer':'a/b'}");
    bus.kv("command", json("{'machine':'alarms','command':'a/b'}"));
    until("it is parked", () -> alarms().getInteger("parkedTimers") == 1);

    assertThat(bus.kv("timerRetry", timer).fieldNames()).containsExactly("revision");
    until("it has failed again", () -> alarms().getInteger("refusals") == 2);
    bus.kv("timerDrop", timer);

    assertThat(alarms().getMap()).containsEntry("parkedTimers", 0L).containsEntry("dueTimers", 0L);
    assertThat(bus.refused("timerDrop", timer))
        .isEqualTo(new RawBus.Failure(404, "key-not-found", "no timer a/b is parked", "refused"));
  }

  private static JsonObject alarms() {
    return await(bus.request("balsa.kv", "machines", new JsonObject()))
        .getJsonArray("machines")
        .getJsonObject(0);
  }

  @Test
  void refusesBadInputWithTheReason() throws Exception {
    assertThat(
            bus.refused("command", json("{'machine':'stock','command':{'Confirm':{'order':'x'}}}")))
        .isEqualTo(
            new RawBus.Failure(422, "command-refused", "order x has no reservation", "refused"));
    assertThat(bus.refused("command", json("{'machine':'stock'}")).detail())
        .isEqualTo("command: missing");
    assertThat(bus.refused("query", json("{'machine':'a b','query':1}")).detail())
        .startsWith("machine: found 'a b', expected");
    assertThat(bus.refused("query", json("{'machine':'echo','query':1,'queryBase64':''}")).detail())
        .contains("both given");
    assertThat(
            bus.refused("command", json("{'machine':'echo'}").put("command", "x".repeat(1_000_000)))
                .detail())
        .isEqualTo("command: 1000002 bytes, expected at most 100000 in one request");
  }
}
