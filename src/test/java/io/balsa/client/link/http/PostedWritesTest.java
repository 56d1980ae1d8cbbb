package io.balsa.client.link.http;

import static io.balsa.client.link.http.TestServer.failure;
import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClientOptions;
import io.balsa.client.DeleteOptions;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.PutOptions;
import io.balsa.client.PutResult;
import io.balsa.client.RefusedException;
import io.balsa.client.link.ClientLimits;
import io.balsa.client.link.Effect;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.link.OnceKey;
import io.balsa.kit.RecordingProxy;
import io.balsa.kit.RecordingProxy.Relayed;
import io.balsa.kit.TempMember;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.balsa.net.Http2Client;
import io.balsa.protocol.RequestKind;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a write outside a batch is also sent as a POST, so that a proxy does not repeat it.
 */
class PostedWritesTest {
  private static final Buffer VALUE = Buffer.buffer(new byte[50_000]); // Too long for a batch.

  @TempVertx private static Vertx vertx;

  @TempMember(small = true)
  private static TestMember member;

  private final List<HttpLink> links = new ArrayList<>();
  private RecordingProxy proxy;

  @BeforeEach
  void start() {
    member.awaitReady();
    proxy = new RecordingProxy(vertx, member.port());
  }

  @AfterEach
  void stop() {
    links.forEach(link -> await(link.close()));
    proxy.close();
  }

  private HttpLink link(String url, boolean usesBatches) {
    HttpLink link =
        new HttpLink(
            vertx,
            new BalsaClientOptions().setEndpoints(List.of(url)),
            ClientLimits.DEFAULT,
            Http2Client.options(null, null),
            usesBatches);
    links.add(link);
    return link;
  }

  private static Future<PutResult> create(HttpLink link, String key) {
    return link.send(LinkCalls.put(Buffer.buffer(key), VALUE, new PutOptions().setIfExists(false)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void eachWriteIsAppliedOnceAndGetsItsOwnAnswer(boolean usesBatches) {
    HttpLink link = link(proxy.repeating().url(), usesBatches);
    String prefix = "once-" + usesBatches + "/";
    await(member.client().put(prefix + "a", "v"));

    assertThat(
            await(link.send(LinkCalls.delete(Buffer.buffer(prefix + "a"), new DeleteOptions())))
                .deleted())
        .isEqualTo(1);
    assertThat(await(create(link, prefix + "b")).version()).isEqualTo(1);
    assertThat(failure(create(link, prefix + "b")).kind()).isEqualTo("precondition-failed");
    assertThat(await(link.send(LinkCalls.deletePrefix(Buffer.buffer(prefix)))).deleted())
        .isEqualTo(1);
    await(link.send(LinkCalls.revokeLease(await(link.send(LinkCalls.grantLease(60))).info().id())));

    assertThat(proxy.relayed("/")).extracting(Relayed::method).containsOnly("POST");
  }

  static Stream<RequestKind> deletions() {
    return Stream.of(RequestKind.values()).filter(kind -> kind.method().equals("DELETE"));
  }

  @ParameterizedTest
  @MethodSource("deletions")
  void aMemberAnswersThePostAsItAnswersTheDeletion(RequestKind kind) {
    JsonObject missing =
        switch (kind) {
          case DELETE -> JsonObject.of("key", "missing");
          case DELETE_PREFIX -> JsonObject.of("prefix", "missing");
          case TIMER_DROP -> JsonObject.of("machine", "missing", "timer", "t");
          case MACHINE_REMOVE -> JsonObject.of("machine", "missing");
          default -> JsonObject.of("id", "7a");
        };
    HttpLink link = link(proxy.url(), false);

    String posted = outcome(link, kind, missing);
    assertThat(proxy.relayed("/v1")).extracting(Relayed::method).containsExactly("POST");
    proxy.droppingMethodHeader();

    assertThat(outcome(link, kind, missing)).isEqualTo(posted);
    assertThat(proxy.relayed("/v1"))
        .extracting(Relayed::method)
        .containsExactly("POST", "POST", "DELETE");
  }

  private static String outcome(HttpLink link, RequestKind kind, JsonObject document) {
    return await(
        link.send(LinkCalls.document(kind, document, Effect.WRITE))
            .map(result -> "deleted " + result.getLong("deleted"))
            .otherwise(Throwable::toString));
  }

  @Test
  void behindAProxyThatDropsTheHeaderTheMemberGetsThePutWithItsValueAndCondition() {
    HttpLink link = link(proxy.droppingMethodHeader().url(), true);

    assertThat(await(create(link, "old")).version()).isEqualTo(1);
    assertThat(failure(create(link, "old")).kind()).isEqualTo("precondition-failed");

    assertThat(await(member.client().get("old")).value()).isEqualTo(VALUE);
    assertThat(proxy.relayed("/v1/kv"))
        .map(each -> each.method() + " " + each.status())
        .containsExactly("POST 405", "PUT 200", "POST 405", "PUT 412");
  }

  @Test
  void aProxyThatForbidsThePostGetsThePutWithItsIdempotencyKey() {
    try (TestServer server =
        new TestServer(
            vertx,
            request -> request.response().setStatusCode(403).end("<html>forbidden</html>"),
            TestServer.WRITTEN)) {
      await(
          link(server.url(), false)
              .send(
                  LinkCalls.put(Buffer.buffer("k"), VALUE, new PutOptions())
                      .once(new OnceKey("7a", 5))));

      assertThat(server.requests)
          .map(each -> each.method() + " " + each.getHeader("idempotency-key"))
          .containsExactly("POST \"7a-5\"", "PUT \"7a-5\"");
    }
  }

  @Test
  void aMembersDenialIsFinal() {
    try (TestServer server =
        new TestServer(vertx, TestServer.problem(403, "permission-denied", "refused"))) {
      assertThat(failure(create(link(server.url(), false), "k")).kind())
          .isEqualTo("permission-denied");
      assertThat(server.requests).hasSize(1);
    }
  }

  @Test
  void thePutIsSentOnceWhateverBecomesOfIt() {
    try (TestServer refusing =
            new TestServer(vertx, TestServer.problem(405, "method-not-allowed", "refused"));
        TestServer dying =
            new TestServer(
                vertx,
                TestServer.problem(405, "method-not-allowed", "refused"),
                TestServer.CLOSES)) {
      assertThat(failure(create(link(refusing.url(), false), "k")))
          .isInstanceOf(RefusedException.class);
      assertThat(failure(create(link(dying.url(), false), "k")))
          .isInstanceOf(OutcomeUnknownException.class);

      assertThat(refusing.requests).hasSize(2);
      assertThat(dying.requests).hasSize(2);
    }
  }
}
