package io.balsa.client.recipe;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.MachineClient;
import io.balsa.client.RefusedException;
import io.balsa.jdk.BalsaStore;
import io.balsa.kit.Shelf;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that every kind of caller receives the code with which a state machine refuses a call. */
class RefusalCodeTest {
  private static final Shelf.Refuse SOLD_OUT = new Shelf.Refuse("sold-out");

  @TempVertx private static Vertx vertx;
  @TempDir private static Path directory;
  private static TestMember member;

  @BeforeAll
  static void start() {
    member = TestMember.start(vertx, TestMember.small(directory).addMachine(new Shelf()));
    await(member.client().machine(Shelf.TYPE).submitTyped(new Shelf.Remove("none")));
  }

  @Test
  void commandsAndQueriesHaveItOnEveryLink() {
    BalsaClientOptions options = new BalsaClientOptions().setEndpoints(List.of(member.url()));
    for (BalsaClient client :
        List.of(
            member.client(),
            BalsaClient.create(vertx, options),
            BalsaClient.onEventBus(vertx, 7_000))) {
      MachineClient<Shelf.Call, Object> shelf = client.machine(Shelf.TYPE);

      assertThat(code(shelf.submit(SOLD_OUT))).contains("sold-out");
      assertThat(code(shelf.query(SOLD_OUT))).contains("sold-out");
      assertThat(code(shelf.submit(new Shelf.Refuse(null)))).isEmpty();
    }
  }

  @Test
  void rxJavaAndTheJdkApiHaveIt() {
    var rx = io.balsa.rxjava3.client.BalsaClient.newInstance(member.client()).machine(Shelf.TYPE);
    assertThat(code(catchThrowable(() -> assertThat(rx.submit(SOLD_OUT).blockingGet()).isNull())))
        .contains("sold-out");

    try (BalsaStore store = BalsaStore.connect(member.url())) {
      var shelf = store.machine(Shelf.TYPE);
      assertThat(code(catchThrowable(() -> shelf.submit(SOLD_OUT)))).contains("sold-out");
      assertThat(code(Future.fromCompletionStage(shelf.queryAsync(SOLD_OUT)))).contains("sold-out");
    }
  }

  @Test
  void aProblemHasTheFieldOnlyIfThereIsACode() throws Exception {
    assertThat(
            post("machines/shelf/commands", "{'Refuse':{'code':'sold-out'}}", "Accept", "*/*")
                .getString("code"))
        .isEqualTo("sold-out");
    assertThat(post("machines/shelf/commands", "{'Refuse':{}}", "Accept", "*/*").fieldNames())
        .containsExactly("type", "title", "status", "detail", "outcome");
  }

  @Test
  void aBatchHasIt() throws Exception {
    String call = "{'op':'command','machine':'shelf','command':{'Refuse':{'code':'sold-out'}}}";

    JsonObject line = post("batch", call, "Content-Type", "application/x-ndjson");

    assertThat(line.getJsonObject("problem").getString("code")).isEqualTo("sold-out");
  }

  @Test
  void aSessionRemembersIt() throws Exception {
    String key = await(member.client().lease(60)).id() + "-1";

    post("machines/shelf/commands", "{'Refuse':{'code':'first'}}", "Idempotency-Key", key);
    JsonObject again =
        post("machines/shelf/commands", "{'Refuse':{'code':'second'}}", "Idempotency-Key", key);

    assertThat(again.getString("code")).isEqualTo("first");
  }

  private static JsonObject post(String path, String body, String header, String value)
      throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(member.url() + "/v1/" + path))
            .version(HttpClient.Version.HTTP_1_1)
            .header(header, value)
            .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
            .build();
    return new JsonObject(
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString()).body());
  }

  private static Optional<String> code(Future<?> call) {
    return code(failure(call));
  }

  private static Optional<String> code(Throwable failure) {
    assertThat(failure).isInstanceOf(RefusedException.class).hasMessage("as asked");
    RefusedException refused = (RefusedException) failure;
    assertThat(refused.kind()).isEqualTo("command-refused");
    return refused.code();
  }
}
