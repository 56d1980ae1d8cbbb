package io.balsa;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.bus.StopSteps;
import io.balsa.client.BalsaClient;
import io.balsa.client.link.Link;
import io.balsa.client.link.bus.EventBusLink;
import io.balsa.client.spi.InternalClient;
import io.balsa.kit.Await;
import io.balsa.kit.LogLines;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.deployment.DeploymentContext;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A step that fails while Vert.x closes is logged, and the later steps still run. */
@Tag("extended")
class FailedStopStepTest {
  private final Vertx closing = Vertx.vertx();
  private final LogLines log = LogLines.warningsOf(StopSteps.class.getName());
  @TempVertx private Vertx next;
  @TempDir private Path directory;

  @AfterEach
  void close() {
    await(closing.close());
    log.close();
  }

  private BalsaOptions options() {
    return TestMember.small(directory.resolve("data"))
        .setMembership("managed")
        .setMinInstances(1)
        .setFound("always")
        .setBackupDir(directory.resolve("backups").toString());
  }

  private BalsaClient startMember() {
    TestMember member = TestMember.start(closing, options());
    member.awaitReady();
    Await.until(
        "the first backup exists", () -> backups().stream().anyMatch(name -> name.endsWith(".db")));
    await(member.client().put("k", "v"));
    return member.client();
  }

  private List<String> backups() {
    Path folder = directory.resolve("backups");
    if (!Files.exists(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(Path::toString).toList();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private void assertHasStoppedInOrder() {
    assertThat(backups()).as("the mark of a shutdown backup").anyMatch(n -> n.endsWith(".last"));
    assertThat(await(TestMember.start(next, options()).client().get("k")).text()).isEqualTo("v");
  }

  @Test
  void anOrdinaryCloseLogsNoFailure() {
    await(startMember().lease(10));
    await(BalsaClient.onEventBus(closing, Await.LIMIT.toMillis()).lease(10));

    await(closing.close());

    assertThat(log.find("WARN")).isEmpty();
    assertHasStoppedInOrder();
  }

  @Test
  void everyVerticleOfTheMemberThatFailsToStopIsLogged() {
    startMember();
    DeploymentContext failing =
        proxy(
            DeploymentContext.class,
            (self, method, arguments) ->
                method.getName().equals("undeploy")
                    ? Future.failedFuture("a planted failure")
                    : method.invoke(this, arguments));
    List<DeploymentContext> deployments =
        List.copyOf(((VertxInternal) closing).deploymentManager().deployments());
    deployments.forEach(deployment -> deployment.addChild(failing));

    await(closing.close().otherwiseEmpty());

    assertThat(log.count("WARN", "a step of the stop has failed")).isEqualTo(deployments.size());
    assertHasStoppedInOrder();
  }

  @Test
  void aLinkageErrorInAClientsCloseIsLogged() {
    startMember();
    BalsaClient client =
        InternalClient.ofCaller(
            closing,
            () -> {
              Link link = new EventBusLink(closing, Await.LIMIT.toMillis());
              return proxy(
                  Link.class,
                  (self, method, arguments) -> {
                    if (method.getName().equals("close")) {
                      throw new NoSuchMethodError("a planted error");
                    }
                    return method.invoke(link, arguments);
                  });
            });
    await(client.lease(10)); // An idle client could be garbage collected.

    await(closing.close());

    assertThat(log.find("WARN", "close a client's connections")).hasSize(1);
    assertHasStoppedInOrder();
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
