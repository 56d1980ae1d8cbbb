package io.balsa.spring;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.boot.actuate.endpoint.SecurityContext.NONE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.balsa.client.core.ClientErrors;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.ClientSettings;
import io.balsa.jdk.Item;
import io.balsa.jdk.Job;
import io.balsa.jdk.JobHandle;
import io.balsa.jdk.JobRun;
import io.balsa.jdk.MemberSettings;
import io.balsa.jdk.Routine;
import io.balsa.jdk.StatusAccess;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.core.env.StandardEnvironment;

/** Tests the endpoint's operations. {@code ApplicationsTest} calls them over HTTP. */
@Tag("extended")
class BalsaEndpointTest {
  private static final String COMMANDS = "management.endpoint.balsa.access=unrestricted";
  private static final String SHOW = "management.endpoint.balsa.show-values=always";
  private static final String SECRET = "card 4711";
  private static final Duration YEAR = Duration.ofDays(365);

  private static BalsaMember member;

  @TempVertx private Vertx vertx;
  @TempDir private Path directory;

  @BeforeAll
  static void start() {
    member = BalsaMember.startTemporary();
  }

  @AfterAll
  static void stop() {
    member.close();
  }

  private static BalsaEndpoint endpoint(BalsaStore store, String... properties) {
    StandardEnvironment environment = new StandardEnvironment();
    TestPropertyValues.of(properties).applyTo(environment);
    return new BalsaEndpoint(
        () -> store, new EndpointAccess(environment, BalsaEndpointTest.class.getClassLoader()));
  }

  private static WebEndpointResponse<Map<String, Object>> send(String job, String command) {
    return endpoint(member, COMMANDS).command(NONE, "jobs", job, command, null);
  }

  private static JsonNode json(Map<String, Object> body) {
    return new ObjectMapper().valueToTree(body);
  }

  private static JsonNode shown(String job, String... properties) {
    return json(endpoint(member, properties).job(NONE, "jobs", job).getBody());
  }

  private static void assertRefused(
      WebEndpointResponse<Map<String, Object>> response, int status, String kind) {
    assertThat(response.getBody()).containsEntry("outcome", "refused").containsEntry("kind", kind);
    assertThat(response.getStatus()).isEqualTo(status);
  }

  private static Job doneJob(String name) {
    Job job = member.job(name, YEAR);
    job.runIfDue(run -> {});
    return job;
  }

  @Test
  void pausesAndResumesAJob() {
    Job job = doneJob("pause");

    assertThat(send("pause", "pause").getBody()).isEqualTo(Map.of("outcome", "applied"));
    assertThat(shown("pause").get("paused").asBoolean()).isTrue();
    assertThat(shown("pause").get("wasScheduled").asBoolean()).isTrue();
    assertThat(Instant.parse(shown("pause").get("pausedAt").asText()))
        .isEqualTo(job.info().pausedAt().orElseThrow());
    assertRefused(send("pause", "run-again"), 409, "conflict");

    send("pause", "resume");
    assertThat(job.info().isPaused()).isFalse();
    assertThat(shown("pause").has("pausedAt")).isFalse();
  }

  @Test
  void showsAJobThatHasOnlyCommandsAsNeverScheduled() {
    member.job("future").pause();

    assertThat(shown("future").get("wasScheduled").asBoolean()).isFalse();
    assertThat(send("future", "resume").getStatus()).isEqualTo(200);
  }

  @Test
  void repeatsADonePeriodOnlyWithRunAgain() {
    Job job = doneJob("repeat");
    List<JobRun> runs = new CopyOnWriteArrayList<>();

    WebEndpointResponse<Map<String, Object>> refusal = send("repeat", "run");
    assertRefused(refusal, 409, "conflict");
    assertThat(json(refusal.getBody()).get("message").asText())
        .contains("is done already; to repeat it", "command run-again");
    assertThat(job.runIfDue(runs::add)).isFalse();

    endpoint(member, COMMANDS)
        .command(NONE, "jobs", "repeat", "run-again", "2020-01-01T01:00:00+01:00");
    assertThat(job.runIfDue(runs::add)).isTrue();
    assertThat(runs.get(0).lastDone()).hasValue(Instant.parse("2020-01-01T00:00:00Z"));
  }

  /** {@code ApplicationsTest} checks the effect, in applications that leave out empty values. */
  @Test
  void everyBodyIsWrittenByActuatorsOwnJsonMapper() {
    doneJob("mapper");
    BalsaEndpoint endpoint = endpoint(member);

    assertThat(
            List.of(
                endpoint.overview(NONE),
                endpoint.jobs(NONE, "jobs").getBody(),
                endpoint.job(NONE, "jobs", "mapper").getBody(),
                send("mapper", "pause").getBody(),
                send("mapper", "stop").getBody()))
        .allSatisfy(body -> assertThat(body).isInstanceOf(OperationResponseBody.class));
  }

  @Test
  void namesTheLeaderIfTheStatusHasItsName() {
    assertThat(json(endpoint(member).overview(NONE)).at("/status/leaderName").asText())
        .isEqualTo(member.status().name());
    assertThat(statusOfFollower("b2")).containsEntry("leaderName", "second");
    assertThat(statusOfFollower("c3"))
        .containsEntry("leaderId", "c3")
        .doesNotContainKey("leaderName");
  }

  /** Returns the endpoint's status of a follower whose roster has the members a1 and b2. */
  private static Map<String, Object> statusOfFollower(String leaderId) {
    JsonObject status =
        new JsonObject(
            """
            {"self": {"id": "a1", "name": "first"}, "version": "1", "term": 2, "revision": 7,
             "store": {"liveBytes": 0, "quotaBytes": 0}, "roster": [
              {"id": "a1", "name": "first", "learner": false, "state": "active", "zone": ""},
              {"id": "b2", "name": "second", "learner": false, "state": "active", "zone": ""}]}
            """);
    EndpointAccess access =
        new EndpointAccess(new StandardEnvironment(), BalsaEndpointTest.class.getClassLoader());
    return new EndpointJson(access.failureTexts(NONE))
        .status(StatusAccess.of(status.put("leader", JsonObject.of("id", leaderId))));
  }

  @Test
  void refusesACommandThatIsNotAllowed() {
    Job job = doneJob("guarded");

    assertRefused(
        endpoint(member).command(NONE, "jobs", "guarded", "pause", null), 403, "commands-disabled");
    assertThat(job.info().isPaused()).isFalse();
  }

  @Test
  void anUnknownJobIsNotFoundAndNotCreated() {
    doneJob("typos");

    for (String command : List.of("run", "run-again", "pause", "resume")) {
      assertRefused(send("typo", command), 404, "job-not-found");
    }
    assertRefused(endpoint(member).job(NONE, "jobs", "typo"), 404, "job-not-found");
    assertRefused(send("no name", "pause"), 404, "job-not-found");
    assertRefused(endpoint(member).jobs(NONE, "keys"), 404, "route-not-found");
    assertThat(member.list("balsa/job/typo/")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    ",",
    "stop,",
    "pause,     2020-01-01T00:00:00Z",
    "run-again, 2020-01-01",
    "run-again, +999999999-01-01T00:00:00Z"
  })
  void refusesAnInvalidBody(String command, String lastDone) {
    doneJob("invalid");

    assertRefused(
        endpoint(member, COMMANDS).command(NONE, "jobs", "invalid", command, lastDone),
        400,
        "invalid");
  }

  @Test
  void saysIfACommandMayHaveBeenApplied() {
    doneJob("unknown");
    BalsaStore timingOut =
        new BalsaStore() {
          @Override
          public List<Item> list(String prefix) {
            return member.list(prefix);
          }

          @Override
          public JobHandle job(String name) {
            throw ClientErrors.unknown(503, "timeout", "the write may still be applied");
          }
        };

    WebEndpointResponse<Map<String, Object>> response =
        endpoint(timingOut, COMMANDS).command(NONE, "jobs", "unknown", "pause", null);

    assertThat(response.getStatus()).isEqualTo(504);
    assertThat(response.getBody()).containsEntry("outcome", "unknown");
  }

  @Test
  void hidesWhatAJobOrItsCalendarHasThrown() {
    AtomicBoolean isBroken = new AtomicBoolean();
    Job failing = member.job("failing", YEAR).maxAttempts(1);
    // Without a stack trace, the stored text lacks the exception's class.
    RuntimeException failure = new IllegalStateException(SECRET);
    failure.setStackTrace(new StackTraceElement[0]);
    Job blocked =
        member.job(
            "blocked",
            (LocalDateTime time) -> {
              if (isBroken.get()) {
                throw failure;
              }
              return time.withNano(0).plusSeconds(1);
            });
    Routine first =
        failing.schedule(
            run -> {
              throw failure;
            });
    Routine second = blocked.schedule(run -> isBroken.set(true));
    try (first;
        second) {
      until(() -> failing.info().warnings().containsKey("failing"));
      until(() -> blocked.info().warnings().containsKey("blocked"));
    }

    assertThat(shown("failing", SHOW).at("/lastFailure/message").asText()).isEqualTo(SECRET);
    assertThat(shown("failing", SHOW).at("/warnings/failing").asText()).contains(SECRET);
    assertThat(shown("blocked", SHOW).at("/warnings/blocked").asText()).contains(SECRET);
    assertThat(shown("failing").at("/warnings/failing").asText())
        .endsWith("has no attempt left of 1; the last failure: ******");
    for (Map<String, Object> body :
        List.of(endpoint(member).overview(NONE), endpoint(member).jobs(NONE, "jobs").getBody())) {
      assertThat(json(body).toString()).contains("failing", "blocked").doesNotContain(SECRET);
    }
  }

  @Test
  void namesAWarningAndHidesOnlyTheExceptionThatItQuotes() throws IOException {
    Path notADirectory = Files.createFile(directory.resolve("file"));
    MemberSettings settings =
        new MemberSettings()
            .dataDir(directory.resolve("data"))
            .listenClientUrls("none")
            .listenPeerUrl(Ports.freeUrl())
            .set("backup-dir", notADirectory.resolve("hush"));
    try (BalsaMember own = BalsaMember.start(settings)) {
      until(() -> own.status().warnings().toString().contains("hush"));

      JsonNode all = json(endpoint(own, SHOW).overview(NONE));
      JsonNode hidden = json(endpoint(own).overview(NONE));

      assertThat(hidden.at("/status/warningNames").toString()).contains("backup-overdue");
      for (String part : List.of("status", "findings")) {
        assertThat(all.get(part).toString()).contains("Exception");
        assertThat(hidden.get(part).toString())
            .containsSubsequence("there is no backup yet: ", "cannot back up to", "hush: ******")
            .doesNotContain("Exception");
      }
    }
  }

  @Test
  void aClientShowsStatusAndDiagnosisWithoutAQuorum() {
    List<TestMember> members =
        TestMember.start(vertx, TestMember.cluster(2, directory, TestMember::small));
    ClientSettings settings =
        new ClientSettings().endpoints(members.get(0).url()).requestTimeout(Duration.ofSeconds(2));
    try (BalsaStore client = BalsaStore.connect(settings)) {
      BalsaEndpoint endpoint = endpoint(client, COMMANDS);
      until(() -> json(endpoint.overview(NONE)).get("errors").isEmpty());

      members.get(1).stop();
      until(() -> client.status().leaderId().isEmpty());
      until(() -> client.status().failuresTolerated().orElseThrow() < 0);
      JsonNode overview = json(endpoint.overview(NONE));

      assertThat(overview.at("/status/failuresTolerated").asInt()).isEqualTo(-1);
      assertThat(overview.at("/findings/0/severity").asText()).isEqualTo("critical");
      assertThat(overview.has("jobs")).isFalse();
      assertThat(overview.get("errors").fieldNames()).toIterable().containsExactly("jobs");
      WebEndpointResponse<Map<String, Object>> pause =
          endpoint.command(NONE, "jobs", "any", "pause", null);
      assertThat(pause.getStatus()).isEqualTo(503);
      assertThat(pause.getBody()).containsEntry("outcome", "refused");
    }
  }

  @Test
  void aStoppedMemberIsUnavailableAndHidesItsReason() {
    BalsaMember stopped = BalsaMember.startTemporary();
    stopped.close();

    assertRefused(endpoint(stopped).jobs(NONE, "jobs"), 503, "client-closed");
    assertThat(json(endpoint(stopped).overview(NONE)).at("/errors/status/message").asText())
        .isEqualTo("the member or client has stopped: ******");
  }
}
