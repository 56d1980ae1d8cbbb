package io.balsa.api.http;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.JobInfo;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.request.Answers;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.Http;
import io.balsa.kit.RawHttp;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestJobs;
import io.balsa.kit.TestMember;
import io.balsa.mvcc.command.OpResult;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.eventbus.DeliveryContext;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the HTTP resource {@code /v1/jobs} on one member. */
class JobsResourceTest {
  @TempMember private static TestMember member;
  private final TestJobs jobs = new TestJobs(member.client());
  private final RawHttp monitor = new RawHttp(member.port()); // A pool may add connections.

  @AfterEach
  void cleanUp() {
    monitor.close();
    jobs.deleteAll();
  }

  @Test
  void answersAsTheJavaClientDoes() {
    assertThat(page("").encode()).matches("\\{\"revision\":\\d+,\"nowMillis\":\\d+,\"jobs\":\\[]}");
    jobs.fail("billing", 3, "\"down\"\n\u0000 \ud83d\ude00");
    jobs.succeed("cleanup");
    put("balsa/job/broken/done", "yesterday");
    put("balsa/job/broken/record", "[");
    put("balsa/job/stray", "");

    assertThat(jobsOf(page(""))).hasSize(3).isEqualTo(await(member.client().jobs()));
  }

  @Test
  void pagesHaveWholeJobsOfOneRevision() {
    jobs.succeed("cleanup");
    jobs.copy("cleanup", 1_000);
    List<JobInfo> expected = await(member.client().jobs());

    JsonObject page = page("");
    List<JobInfo> listed = new ArrayList<>(jobsOf(page));
    assertThat(listed).hasSizeBetween(100, 500);
    jobs.deleteAll();
    while (page.containsKey("next")) {
      page = page("?after=" + page.getString("next"));
      listed.addAll(jobsOf(page));
    }

    assertThat(listed).isEqualTo(expected);
  }

  @Test
  void aJobWhoseKeysFillSeveralReadsIsWhole() {
    jobs.succeed("billing");
    put("balsa/job/billing/export-1", "x".repeat(100_000));
    put("balsa/job/billing/export-2", "x".repeat(200_000));
    put("balsa/job/billing/lock/1", "h".repeat(100_000));

    JsonObject page = page("");

    assertThat(page.fieldNames()).doesNotContain("next");
    assertThat(jobsOf(page))
        .singleElement()
        .satisfies(
            job -> {
              assertThat(job.lastDoneMillis()).isNotNull();
              assertThat(job.lastSuccess()).isNotNull();
              assertThat(job.holder()).hasSize(16_384);
            });
  }

  /** A page reserves memory for each of its reads, and again while it is sent in parts. */
  @Test
  void aLongPageReleasesAllItsReservedMemory() {
    jobs.succeed("cleanup");
    jobs.copy("cleanup", 1_000);
    put("balsa/job/billing/export-1", "x".repeat(100_000));
    put("balsa/job/billing/export-2", "x".repeat(200_000));

    for (JsonObject page = page(""); page.containsKey("next"); ) {
      page = page("?after=" + page.getString("next"));
    }

    until("no response is booked", () -> booked("answers") == 0);
  }

  @Test
  void aCallEndsIfItsClientLeavesDuringTheRead() {
    double requests = booked("requests");
    Promise<DeliveryContext<Object>> read = Promise.promise();
    Handler<DeliveryContext<Object>> gate =
        delivery -> {
          if (!hasRead(delivery.body()) || !read.tryComplete(delivery)) {
            delivery.next();
          }
        };
    member.vertx().eventBus().addOutboundInterceptor(gate);
    double connections;
    try (RawHttp client = new RawHttp(member.port())) {
      client.write("GET", "/v1/jobs", null);
      await(read.future());
      connections = booked("connections");
    } finally {
      member.vertx().eventBus().removeOutboundInterceptor(gate);
    }
    until("the member sees that the client has left", () -> booked("connections") < connections);

    await(read.future()).next();

    until("the call is no longer booked", () -> booked("requests") <= requests);
  }

  @Test
  void aLongPageReturnsItsMemoryIfItsClientLeavesAsTheKeysArrive() {
    jobs.succeed("cleanup");
    jobs.copy("cleanup", 30); // The page is long enough to reserve memory, but is sent in one part.
    double ended = pagesWithStatus(200) + pagesWithStatus(499);
    RawHttp client = new RawHttp(member.port());
    Handler<DeliveryContext<Object>> leave =
        delivery -> {
          if (hasKeys(delivery.body())) {
            client.close();
          }
          delivery.next();
        };
    member.vertx().eventBus().addInboundInterceptor(leave);
    try (client) {
      client.write("GET", "/v1/jobs", null);
      until("the call ends", () -> pagesWithStatus(200) + pagesWithStatus(499) > ended);
    } finally {
      member.vertx().eventBus().removeInboundInterceptor(leave);
    }

    until("no response is booked", () -> booked("answers") == 0);
  }

  @Test
  void aLonePageHasRoomInTheSmallestShare(@TempDir Path directory) {
    TestMember small =
        TestMember.start(
            member.vertx(),
            TestMember.options(directory)
                .setMaxRequestBytes(100_000)
                .setMemoryBudgetBytes(16 << 20));
    try {
      small.awaitReady();
      TestJobs many = new TestJobs(small.client());
      many.succeed("cleanup");
      many.copy("cleanup", 1_000);

      HttpResponse<String> answer = Http.get(small.port(), "/v1/jobs");

      assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
      assertThat(jobsOf(new JsonObject(answer.body()))).hasSizeGreaterThan(100);
    } finally {
      small.stop();
    }
  }

  @Test
  void pausesResumesAndRepeatsAJob() {
    jobs.succeed("a+b");

    assertThat(post("pause?name=a%2Bb")).isEqualTo(200);
    assertThat(page("").encode())
        .containsPattern("\"paused\":true,\"pausedAtMillis\":\\d{13},\"wasScheduled\":true");
    assertThat(post("resume?name=a%2Bb")).isEqualTo(200);
    assertThat(post("run?name=a%2Bb")).isEqualTo(409);
    assertThat(post("run?name=other")).isEqualTo(404);
    assertThat(
            List.of(
                "run", "run?name=a/b", "run?name=a%2Bb&lastDone=x", "pause?name=a%2Bb&again=true"))
        .allMatch(path -> post(path) == 400);
    assertThat(post("run?name=a%2Bb&again=true&lastDone=1970-01-01T00:01:00Z")).isEqualTo(200);

    assertThat(jobs.begin("a+b").scope().lastDoneMillis()).isEqualTo(60_000);
    put("balsa/job/a+b/lock/!", "a waiter whose key sorts before the holder's");
    assertThat(post("run?name=a%2Bb&again=true")).as("during the run").isEqualTo(409);
  }

  private static int post(String path) {
    return Http.send("POST", member.url() + "/v1/jobs/" + path, "").statusCode();
  }

  @Test
  void refusesUnknownParametersAndTokens() {
    assertThat(Http.get(member.port(), "/v1/jobs?name=x").statusCode()).isEqualTo(400);
    assertThat(Http.get(member.port(), "/v1/jobs?after=x").statusCode()).isEqualTo(400);
  }

  private static boolean hasRead(Object message) {
    return message instanceof ReplicaInput.Calls batch
        && batch.calls().stream().anyMatch(call -> call.request() instanceof Request.Read);
  }

  private static boolean hasKeys(Object message) {
    return message instanceof Answers batch
        && batch.answers().stream()
            .anyMatch(
                answer ->
                    answer.reply() instanceof Reply.Done done
                        && done.result() instanceof OpResult.Ranged);
  }

  private double booked(String share) {
    return metric("balsa_memory_share_used_bytes{share=\"" + share + "\"}").orElseThrow();
  }

  private double pagesWithStatus(int status) {
    String labels = "method=\"GET\",route=\"/v1/jobs\",status=\"" + status + "\"";
    return metric("balsa_http_requests_seconds_count{" + labels + "}").orElse(0);
  }

  private OptionalDouble metric(String name) {
    return monitor
        .send("GET", "/metrics")
        .text()
        .lines()
        .filter(line -> line.startsWith(name))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
        .findFirst();
  }

  private static void put(String key, String value) {
    await(member.client().put(key, value));
  }

  private static JsonObject page(String query) {
    HttpResponse<String> answer = Http.get(member.port(), "/v1/jobs" + query);
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    return new JsonObject(answer.body());
  }

  private static List<JobInfo> jobsOf(JsonObject page) {
    return page.getJsonArray("jobs").stream().map(job -> new JobInfo((JsonObject) job)).toList();
  }
}
