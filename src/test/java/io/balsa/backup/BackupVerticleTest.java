package io.balsa.backup;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.http.SampleStatus;
import io.balsa.bus.Addresses;
import io.balsa.bus.PassThroughCodec;
import io.balsa.config.BackupConfig;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.request.Answers;
import io.balsa.engine.request.Call;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Reply.BackupState;
import io.balsa.engine.request.Request;
import io.balsa.kit.TempVertx;
import io.balsa.storage.file.LocalFileSystem;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests how the backup verticle reacts to its replica's status and its leader's responses. The test
 * scripts both.
 */
class BackupVerticleTest {
  @TempDir Path root;
  @TempVertx private Vertx vertx;
  private final Addresses addresses = Addresses.of(1);
  private final SampleStatus status = new SampleStatus();
  private final List<Request> requests = new CopyOnWriteArrayList<>();
  private final AtomicLong millis = new AtomicLong();
  private volatile BackupState state = BackupState.UNKNOWN;

  private void deploy() {
    PassThroughCodec.register(vertx);
    vertx.eventBus().localConsumer(addresses.replica(), message -> answer(message.body()));
    Path backups = root.resolve("backups");
    await(
        vertx.deployVerticle(
            new BackupVerticle(
                new BackupConfig(backups.toString(), 1_000, 1),
                new BackupDirectory(new LocalFileSystem(), backups, root),
                /* expectsPeers= */ true,
                addresses,
                () -> new ClockReading(millis.get(), millis.get()),
                fresh -> state = fresh)));
  }

  private void answer(Object input) {
    if (input instanceof ReplicaInput.Calls calls) {
      for (Call call : calls.calls()) {
        requests.add(call.request());
        Reply reply = status.answer(call.request());
        if (reply != null) {
          List<Answers.Answer> answers = List.of(new Answers.Answer(call.number(), reply));
          Answers.Header header = new Answers.Header(0, 0, 0, 0);
          Addresses.send(vertx, calls.answerTo(), new Answers(header, answers, List.of()));
        }
      }
    }
  }

  private void awaitOverdue(String reason) {
    until(
        "a backup is overdue: " + reason,
        () -> {
          millis.addAndGet(5_000);
          return state.overdue().contains(reason);
        });
  }

  @Test
  void aLeaderBeginsNoBackupBeforeTheHistory() {
    status.awaitsHistory = true;
    deploy();
    until(() -> requests.size() >= 2);
    assertThat(requests).allMatch(Request.Status.class::isInstance);

    status.awaitsHistory = false;

    until(() -> requests.stream().anyMatch(Request.MemberList.class::isInstance));
  }

  @Test
  void aFollowerSuspectsTheLeadersSettingsOnlyIfTheLeaderAnswers() {
    status.leader = new Reply.Member(0xa2, "n2", List.of(), List.of(), false);
    deploy();
    awaitOverdue("the leader n2 does not answer in time");

    vertx
        .eventBus()
        .localConsumer(
            addresses.peerStatus(),
            message -> message.reply(JsonObject.of("clusterId", "c1").toBuffer()));

    awaitOverdue("the leader n2 reports none: check that it has backup-dir");
  }
}
