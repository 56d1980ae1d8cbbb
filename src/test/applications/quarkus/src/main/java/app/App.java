package app;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.MemberSettings;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.QuarkusApplication;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.annotations.QuarkusMain;
import io.smallrye.common.annotation.NonBlocking;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.ConfigProvider;

/** One managed member of three; the other two run beside the application. */
@QuarkusMain
@Singleton
public class App implements QuarkusApplication {
  private static volatile boolean hasStoppedEarly;

  @Inject BalsaMember balsa;
  private List<BalsaMember> peers;

  public static void main(String[] args) {
    // The default exit handler calls System.exit, which would hide a thread that is left running.
    Quarkus.run(
        App.class,
        (status, failure) -> {
          if (status == 0 && hasStoppedEarly) {
            Checks.passed();
          }
        },
        args);
  }

  @Override
  public int run(String... args) throws Exception {
    String url =
        "http://127.0.0.1:" + ConfigProvider.getConfig().getValue("quarkus.http.port", int.class);
    Checks.expect(statusOf(url + "/q/health/ready"), "503");
    Checks.expect(statusOf(url + "/q/health/live"), "200");
    startPeers();
    Checks.await(() -> statusOf(url + "/q/health/ready"), "200");

    Checks.member(balsa);
    Checks.expect(Checks.get(url + "/async"), "^revision \\d+$");
    Checks.expect(Checks.get(url + "/worker"), "^served$");
    Checks.expect(Checks.get(url + "/blocking"), "would stall the event loop");

    peers.forEach(BalsaMember::close);
    Checks.await(() -> balsa.status().notReadyReasons(), "leader");
    Checks.expect(statusOf(url + "/q/health/ready"), "200");
    startPeers();
    Checks.await(() -> balsa.status().failuresTolerated(), "\\[1]");
    return 0;
  }

  /** Follows the announcement, and precedes the member's close. */
  void checkEarlyStop(@Observes ShutdownEvent event) throws Exception {
    Checks.await(
        () ->
            peers.get(0).status().roster().stream()
                .filter(member -> member.name().equals("first"))
                .toList(),
        "stopp");
    peers.forEach(BalsaMember::close);
    hasStoppedEarly = true;
  }

  private void startPeers() {
    peers =
        Stream.of("127.0.0.2", "127.0.0.3")
            .map(host -> settings(host).name(host).listenClientUrls("none"))
            .map(BalsaMember::startAsync)
            .toList()
            .stream()
            .map(start -> start.toCompletableFuture().join())
            .toList();
  }

  static MemberSettings settings(String host) {
    String url = System.getProperty("peer.url");
    return Checks.settings()
        .managed(url, url.replace("0.0.1", "0.0.2"), url.replace("0.0.1", "0.0.3"))
        .listenPeerUrl(url.replace("127.0.0.1", host))
        .name("first")
        .set("data-dir", host)
        .set("found", "local");
  }

  private static int statusOf(String url) throws IOException {
    return ((HttpURLConnection) URI.create(url).toURL().openConnection()).getResponseCode();
  }

  @Path("/")
  public static class Endpoints {
    @Inject BalsaMember balsa;

    @GET
    @Path("async")
    public CompletionStage<String> async() {
      return balsa.putAsync("visited", "yes").thenApply(revision -> "revision " + revision);
    }

    @GET
    @Path("worker")
    public String worker() {
      return Checks.blockingCall(balsa);
    }

    @GET
    @Path("blocking")
    @NonBlocking
    public String blocking() {
      return Checks.blockingCall(balsa);
    }
  }
}
