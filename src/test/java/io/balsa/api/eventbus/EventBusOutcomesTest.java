package io.balsa.api.eventbus;

import static io.balsa.api.eventbus.RawBus.failure;
import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.eventbus.RawBus.Failure;
import io.balsa.bus.Addresses;
import io.balsa.bus.PassThroughCodec;
import io.balsa.data.ApiMemoryUsage;
import io.balsa.data.Refusal;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.request.Answers;
import io.balsa.engine.request.Call;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.TempVertx;
import io.balsa.mvcc.command.OpResult;
import io.balsa.protocol.RefusalCodes;
import io.balsa.verticle.EventBusApiVerticle;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How refusals of a replica, here the test, reach somebody without a client. */
class EventBusOutcomesTest {
  private static final Addresses ADDRESSES = Addresses.of(9);
  private static final Reply DONE = new Reply.Done(5, new OpResult.Put(5, 1, null));
  private static final JsonObject PUT = new JsonObject().put("key", "k").put("value", "v");

  @TempVertx private Vertx vertx;
  private RawBus bus;
  private volatile Reply reply; // Null for none.
  private final Queue<Runnable> unanswered = new ConcurrentLinkedQueue<>();
  private final List<Long> clients = new CopyOnWriteArrayList<>();
  private volatile long timeoutMillis;
  private String api;

  @BeforeEach
  void start() throws Exception {
    bus = new RawBus(vertx);
    PassThroughCodec.register(vertx);
    vertx
        .eventBus()
        .<ReplicaInput>localConsumer(
            ADDRESSES.replica(),
            message -> {
              if (message.body() instanceof ReplicaInput.Calls calls) {
                calls.calls().forEach(call -> answer(calls.answerTo(), call));
              }
            });
    EventBusOptions options =
        EventBusOptions.of(false, 1_000, 7_000).withLimits(10, 15_120, 10, 10_000, 100);
    api =
        await(
            vertx.deployVerticle(
                new EventBusApiVerticle(
                    new EventBusApi(vertx, options, ADDRESSES, new ApiMemoryUsage()))));
  }

  private void answer(String address, Call call) {
    if (call.request() instanceof Request.Write) {
      timeoutMillis = call.timeoutMillis();
      clients.add(call.client());
      if (reply != null) {
        send(address, call, reply);
      } else {
        unanswered.add(() -> send(address, call, DONE));
      }
    }
  }

  private void send(String address, Call call, Reply answer) {
    Addresses.send(
        vertx,
        address,
        new Answers(
            new Answers.Header(1, 1, 1, 1),
            List.of(new Answers.Answer(call.number(), answer)),
            List.of()));
  }

  @ParameterizedTest
  @EnumSource
  void eachRefusalHasItsCodeAndItsOutcome(Refusal refusal) throws Exception {
    for (boolean unknown : new boolean[] {false, true}) {
      reply = new Reply.Refused(refusal, unknown, "found this, expected that");
      assertThat(bus.refused("put", PUT))
          .isEqualTo(
              new Failure(
                  RefusalCodes.of(refusal).http(),
                  RefusalCodes.of(refusal).kind(),
                  "found this, expected that",
                  unknown ? "unknown" : "refused"));
    }
  }

  @Test
  void aRequestWaitsAsLongAsItSaysAndNoLongerThanTheMemberDoes() throws Exception {
    reply = new Reply.Refused(Refusal.NO_LEADER, false, "none");
    bus.refused("put", PUT, "timeoutMs", "123");
    assertThat(timeoutMillis).isEqualTo(123);
    bus.refused("put", PUT, "timeoutMs", "30000");
    assertThat(timeoutMillis).isEqualTo(7_000);
    bus.refused("put", PUT);
    assertThat(timeoutMillis).isEqualTo(7_000);
  }

  @Test
  void whatIsInFlightWhenTheMemberHasWaitedLongEnoughHasAnUnknownOutcome() throws Exception {
    Future<JsonObject> asked = bus.request("balsa.kv", "put", PUT);
    await(vertx.undeploy(api));
    assertThat(failure(asked))
        .isEqualTo(new Failure(503, "stopping", "the member is stopping", "unknown"));
  }

  @Test
  void moreThanTheMemberTakesOnIsRefusedAtOnceAndNothingIsLeftOfIt() throws Exception {
    assertRefusedAfter(10, PUT, "10 requests are in flight, the limit is 10");
    JsonObject large = PUT.copy().put("value", "x".repeat(999));
    assertRefusedAfter(
        5,
        large,
        "requests take 15120 bytes, the limit for all clients is 15120, wanted 3024;"
            + " try again later, or raise the member's memory budget");
    assertRefusedAfter(10, PUT, "10 requests are in flight, the limit is 10");
  }

  @Test
  void theReplicaCanTellSendersApartByTheirNames() throws Exception {
    reply = DONE;
    for (String name : List.of("a", "b", "a")) {
      bus.kv("put", PUT, "client", name);
    }
    bus.kv("put", PUT);

    assertThat(clients.get(0)).isEqualTo(clients.get(2));
    assertThat(clients.subList(1, 4)).doesNotHaveDuplicates();
  }

  @Test
  void oneSenderLeavesRoomForOthers() throws Exception {
    for (int round = 0; round < 2; round++) {
      List<Future<JsonObject>> taken = new ArrayList<>();
      for (int i = 0; i < 5; i++) {
        taken.add(bus.request("balsa.kv", "put", PUT, "client", "bulk"));
      }

      assertThat(bus.refused("put", PUT, "client", "bulk").code()).isEqualTo(429);
      taken.add(bus.request("balsa.kv", "put", PUT, "client", "light"));

      until("requests at the replica", () -> unanswered.size() == 6);
      unanswered.forEach(Runnable::run);
      unanswered.clear();
      await(Future.all(taken));
    }
  }

  private void assertRefusedAfter(int taken, JsonObject put, String detail) throws Exception {
    List<Future<JsonObject>> asked = new ArrayList<>();
    for (int i = 0; i < taken; i++) {
      asked.add(bus.request("balsa.kv", "put", put, "client", "client" + i));
    }
    assertThat(bus.refused("put", put))
        .isEqualTo(new Failure(429, "too-many-requests", detail, "refused"));
    // The replica has them all: the refusal came behind them, but on another way.
    until("requests at the replica", () -> unanswered.size() == taken);
    unanswered.forEach(Runnable::run);
    unanswered.clear();
    for (Future<JsonObject> each : asked) {
      assertThat(await(each).getLong("revision")).isEqualTo(5);
    }
  }
}
