package io.balsa.cluster.platforms;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.cluster.BalsaJar;
import io.balsa.cluster.ClientPort;
import io.balsa.cluster.Command;
import io.balsa.cluster.Servers;
import io.balsa.cluster.Signals;
import io.balsa.kit.Await;
import io.balsa.kit.Ports;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * In each {@link Environment}, the launcher founds a cluster, every command and client is used, and
 * all members restart. Commands go through shell scripts, because this JVM may be unable to pass on
 * what is not ASCII. {@code -Denvironments=IPV6|ARABIC} chooses some.
 */
@Tag("slow")
@Tag("packaged")
class EnvironmentsTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  // Beside another suite on two cores, "balsa archive" can take more than two minutes.
  private static final Duration ARCHIVE_LIMIT = Duration.ofMinutes(5);
  private static final String KEY = "TITLE/größe";

  @RegisterExtension final Servers servers = new Servers();

  private Environment environment;
  private Path directory;
  private int scripts;
  private String endpoints = "";
  private String notifySocket = "";

  /** A shell script that runs. */
  private record Job(String line, Process process, Path log) implements AutoCloseable {
    String output() {
      try {
        return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    String succeeded() {
      int code = Signals.awaitExit(process, LIMIT);
      assertThat(code).as("%s:%n%s", line, output()).isZero();
      assertThat(output().codePoints().filter(c -> Character.isDigit(c) && c > '9'))
          .as("digits of a locale in %s", output())
          .isEmpty();
      return output();
    }

    void stop() {
      Signals.send(process, "TERM");
      succeeded();
    }

    @Override
    public void close() {
      process.destroyForcibly();
      Signals.awaitExit(process, LIMIT);
    }
  }

  private record Member(String name, String clientUrl, String peerUrl, List<Integer> spare) {}

  @ParameterizedTest
  @EnumSource
  void everyCommandAndClientWorks(Environment in) throws IOException {
    assumeTrue(in.name().matches(System.getProperty("environments", ".*")), "not chosen");
    environment = in;
    directory = servers.directory().resolveSibling(in.name());
    Servers.deleteAll(directory);
    Files.createDirectories(directory);
    // This JVM may be unable to name these files.
    servers.closeLater(
        () -> Command.run(List.of("sh", "-c", "rm -rf \"$0\"/*/", directory.toString())));
    Path jar = BalsaJar.jar();
    run("cp '" + jar + "' '" + jar.resolveSibling("balsa") + "' .");
    Job archive = start("./balsa archive");
    Signals.awaitExit(archive.process(), ARCHIVE_LIMIT);
    archive.succeeded();

    List<Member> members = IntStream.of(1, 2, 3).mapToObj(i -> member("n" + i)).toList();
    endpoints = members.stream().map(Member::clientUrl).collect(Collectors.joining(","));
    List<Job> running =
        in == Environment.ETCD_UNIT ? serveAndAwaitNotices(members) : serve(members, "data");
    useKeysAndLeases();
    useTheClusterCommands(members);
    useTheJavaClients(members.get(0));
    copyToARestoredCluster();

    running.forEach(Job::stop);
    assertThat(run("./balsa doctor data/n1")).contains("healthy");
    run("./balsa wal verify data/n1 && ./balsa wal inspect data/n1");
    running = serve(members, "data");
    assertThat(run("./balsa get " + KEY)).contains("été");
    running.forEach(Job::stop);

    run("./balsa recover data/n1 --yes");
    useDev();
  }

  private void useKeysAndLeases() {
    assertThat(run("./balsa version && ./balsa --help && ./balsa completion")).contains("doctor");
    assertThat(run("./balsa put " + KEY + " été")).contains("revision 2");
    assertThat(run("./balsa get --prefix TITLE/")).contains(KEY, "été");
    assertThat(run("./balsa watch " + KEY + " --from 2 --events 1")).contains("été");
    run("./balsa put gone 1 && ./balsa del gone");
    String lease = new JsonObject(run("./balsa lease grant 600 --json")).getString("id");
    assertThat(run("./balsa lease keep-alive --once " + lease)).contains("600");
    assertThat(run("./balsa lease list")).contains(lease);
    run("./balsa lease ttl " + lease + " && ./balsa lease revoke " + lease);
  }

  private void useTheClusterCommands(List<Member> members) {
    assertThat(run("./balsa status")).contains("leader", "follower");
    assertThat(run("./balsa member list")).contains(members.get(2).peerUrl());
    assertThat(run("./balsa doctor")).contains("healthy");
    run("./balsa member add n4 '" + url() + "' && ./balsa member remove n4");
    run("./balsa bench put --seconds 1 --warm-up 0 --keys 10 --in-flight 4");
  }

  private void useTheJavaClients(Member member) {
    Path classes = Path.of("target", "test-classes").toAbsolutePath();
    String java = "\"$JAVA_HOME/bin/java\" $JAVA_OPTS -cp 'balsa.jar:%s' %s '%s' '%s' '%s'";
    assertThat(
            run(
                java.formatted(
                    classes, EveryClient.class.getName(), member.clientUrl(), url(), url())))
        .contains("http value=1 changes=1", "embedded value=1 changes=1", "bus value=1 changes=1");
  }

  private void copyToARestoredCluster() {
    Member copy = member("copy");
    run("./balsa snapshot save backup.db && ./balsa snapshot status backup.db");
    run(configured("snapshot restore backup.db", settings(copy, List.of(copy), "restored")));
    Job restored = serve(List.of(copy), "restored").get(0);
    run("./balsa put later 1");
    String stores = " --from '" + endpoints + "' --to '" + copy.clientUrl() + "'";
    run("./balsa import" + stores + " && ./balsa compare" + stores);
    assertThat(run("./balsa get later --endpoints '" + copy.clientUrl() + "'")).contains("1");
    restored.stop();
  }

  private void useDev() {
    List<Integer> ports = IntStream.range(0, 3).mapToObj(i -> Ports.freeWithNext()).toList();
    String list = ports.stream().map(String::valueOf).collect(Collectors.joining(","));
    Job dev = start("exec ./balsa dev --data-dir dev --ports " + list);
    await(dev, () -> dev.output().contains("Ctrl-C stops them")); // Its last line.
    assertThat(dev.output()).contains("three members serve", ":" + ports.get(0));
    dev.stop();
  }

  /** Listens as systemd does. */
  private List<Job> serveAndAwaitNotices(List<Member> members) throws IOException {
    Epoll.ensureAvailability();
    Socket systemd = Socket.newSocketDomainDgram();
    servers.closeLater(systemd::close);
    String name = "balsa-unit-" + ProcessHandle.current().pid();
    systemd.bind(new DomainSocketAddress('\0' + name));
    notifySocket = "@" + name;
    List<Job> jobs = serve(members, "data");
    for (Member member : members) {
      assertThat(Await.value("a notice of " + member.name(), LIMIT, () -> receive(systemd)))
          .isEqualTo("READY=1");
    }
    notifySocket = "";
    return jobs;
  }

  private static Optional<String> receive(Socket socket) {
    try {
      ByteBuffer datagram = ByteBuffer.allocateDirect(64);
      datagram.limit(Math.max(0, socket.recv(datagram, 0, 64)));
      return Optional.of(StandardCharsets.US_ASCII.decode(datagram).toString())
          .filter(text -> !text.isEmpty());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<Job> serve(List<Member> members, String folder) {
    List<Job> jobs = new ArrayList<>();
    for (Member member : members) {
      List<String> settings = new ArrayList<>(settings(member, members, folder));
      settings.add("listen-client-urls=" + member.clientUrl());
      settings.add("advertise-client-urls=" + member.clientUrl());
      settings.add("listen-peer-urls=" + member.peerUrl());
      String options = environment.serverOptions(member.spare());
      jobs.add(
          start("JAVA_OPTS=\"$JAVA_OPTS " + options + "\"\n" + configured("server", settings)));
    }
    for (int i = 0; i < members.size(); i++) {
      // Only the members know the name with underscores.
      String url =
          members.get(i).clientUrl().replace(Environment.UNDERSCORE_IN_HOST.host(), "127.0.0.1");
      ClientPort port = new ClientPort(URI.create(url));
      await(jobs.get(i), () -> port.get("/readyz").status() == 200);
    }
    return jobs;
  }

  private static List<String> settings(Member member, List<Member> founders, String folder) {
    return List.of(
        "name=" + member.name(),
        "data-dir=$PWD/" + folder + "/" + member.name(),
        "initial-advertise-peer-urls=" + member.peerUrl(),
        "initial-cluster="
            + founders.stream()
                .map(each -> each.name() + "=" + each.peerUrl())
                .collect(Collectors.joining(",")));
  }

  private String configured(String command, List<String> settings) {
    StringBuilder variables = new StringBuilder();
    StringBuilder flags = new StringBuilder();
    for (String setting : settings) {
      String[] parts = setting.split("=", 2);
      if (environment == Environment.ETCD_UNIT) {
        String name = parts[0].toUpperCase(Locale.ROOT).replace('-', '_');
        variables.append("export ETCD_" + name + "=\"" + parts[1] + "\"\n");
      } else {
        flags.append(" \"--" + setting + "\"");
      }
    }
    return variables + "exec ./balsa " + command + flags;
  }

  private static void await(Job job, BooleanSupplier isReady) {
    until(
        job.line() + " is ready",
        LIMIT,
        () -> {
          assertThat(job.process().isAlive()).as("%s:%n%s", job.line(), job.output()).isTrue();
          return isReady.getAsBoolean();
        });
  }

  private Member member(String name) {
    return new Member(name, url(), url(), List.of(Ports.free(), Ports.free()));
  }

  private String url() {
    return "http://" + environment.host() + ":" + Ports.free();
  }

  private String run(String line) {
    return start(line).succeeded();
  }

  private Job start(String line) {
    String text =
        """
        set -e
        export LC_ALL=C.UTF-8 JAVA_HOME='%s' BALSA_ENDPOINTS='%s' NOTIFY_SOCKET='%s'
        export JAVA_OPTS='-Xmx256m -XX:TieredStopAtLevel=1'
        mkdir -p "%s" && cd "%4$s"
        %s
        %s
        """
            .formatted(
                System.getProperty("java.home"),
                endpoints,
                notifySocket,
                environment.home(),
                environment.setUp(),
                line);
    try {
      Path script = Files.writeString(directory.resolve(++scripts + ".sh"), text);
      Path log = directory.resolve(scripts + ".log");
      Process process =
          new ProcessBuilder("sh", script.toString())
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      return servers.closeLater(new Job(line, process, log));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
