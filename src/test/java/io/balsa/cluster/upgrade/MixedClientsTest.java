package io.balsa.cluster.upgrade;

import io.balsa.cluster.ServerProcess;
import io.balsa.cluster.Servers;
import io.balsa.cluster.TestCluster;
import io.balsa.cluster.artifacts.MavenProject;
import io.balsa.cluster.artifacts.Release;
import io.balsa.jdk.BalsaStore;
import io.balsa.kit.Await;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Clients of the last release and of this build share a semaphore, a read-write lock, an election
 * and latches. The cluster has a member of each release, and each member serves clients of both.
 */
@Tag("slow")
@Tag("upgrade")
class MixedClientsTest {
  private static final Duration LIMIT = Duration.ofMinutes(5);

  @RegisterExtension final Servers servers = new Servers();

  @Test
  void allCombinationsExcludeEachOtherAndMakeProgress() throws IOException {
    Path released = Release.newest().jar();
    TestCluster cluster =
        servers.closeLater(TestCluster.prepare(2, servers.directory(), List.of(), List.of()));
    ServerProcess old = cluster.members().get(0);
    old.start(released);
    cluster.start();
    old.awaitReady();
    List<String> urls = cluster.members().stream().map(MixedClientsTest::url).toList();
    try (BalsaStore store = BalsaStore.connect(url(old))) {
      RecipeContender.latches().forEach(name -> store.latch(name).trySet(RecipeContender.CLIENTS));
    }

    String oldClassPath =
        released + File.pathSeparator + Path.of("target", "test-classes").toAbsolutePath();
    try (MavenProject.Program oldClients = contend("old", oldClassPath, urls);
        MavenProject.Program newClients =
            contend("new", System.getProperty("java.class.path"), urls)) {
      // If one process fails, the other waits for it forever. So check the first that ends.
      List<MavenProject.Program> both = List.of(oldClients, newClients);
      Await.value(
              "a process ends",
              LIMIT,
              () -> both.stream().filter(each -> !each.process().isAlive()).findAny())
          .output(0);
      both.forEach(each -> each.output(0));
    }
  }

  private static String url(ServerProcess member) {
    return "http://" + member.endpoint().base().getAuthority();
  }

  /** Starts a process with two clients for each member. */
  private MavenProject.Program contend(String name, String classPath, List<String> urls)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(MavenProject.QUICK_JVM);
    command.addAll(List.of("-cp", classPath, RecipeContender.class.getName()));
    command.addAll(urls);
    command.addAll(urls);
    return MavenProject.start(Files.createDirectories(servers.directory().resolve(name)), command);
  }
}
