package io.balsa.doctor;

import io.balsa.doctor.ClusterFacts.Link;
import io.balsa.doctor.ClusterFacts.Member;
import io.balsa.doctor.ClusterFacts.NotReady;
import io.balsa.doctor.ClusterFacts.Progress;
import io.balsa.doctor.ClusterFacts.Report;
import io.balsa.doctor.ClusterFacts.Silence;
import io.balsa.doctor.ClusterFacts.Warning;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Facts of a cluster of three that n1 leads: healthy until a test changes them. */
final class SickCluster {
  private static final List<Map.Entry<String, Trouble>> CAUSES =
      List.of(
          Map.entry("cluster id mismatch", Trouble.FOREIGN),
          Map.entry("certificate has expired", Trouble.CERTIFICATE),
          Map.entry("closed without a response", Trouble.HUNG_UP),
          Map.entry("another cluster secret", Trouble.TLS),
          Map.entry("cannot connect", Trouble.NOBODY),
          Map.entry("Connection refused", Trouble.NOBODY),
          Map.entry("timed out", Trouble.HANGS));

  final List<Member> members = new ArrayList<>();
  final Map<String, Process> processes = new LinkedHashMap<>();
  final List<Silence> silences = new ArrayList<>();

  SickCluster() {
    for (String name : List.of("n1", "n2", "n3")) {
      members.add(member(name, List.of("http://" + name + ":2379")));
      processes.put(name, new Process(name));
    }
    processes.get("n1").progress =
        List.of(new Progress("n2id", 500, true), new Progress("n3id", 499, true));
  }

  static Member member(String name, List<String> clientUrls) {
    return new Member(name + "id", name, List.of("http://" + name + ":2380"), clientUrls, false);
  }

  /** A warning without a kind or further fields. */
  static Warning warning(String name, String detail) {
    return warning(name, "", detail);
  }

  static Warning warning(String name, String kind, String detail) {
    return new Warning(name, detail, kind, detail, List.of(), "");
  }

  static Link link(String id, String url, String trouble) {
    return new Link(id, url, trouble, causeOf(trouble));
  }

  /** In these tests, the usual words for a failure stand for its code. */
  private static Trouble causeOf(String reason) {
    return CAUSES.stream()
        .filter(cause -> reason.contains(cause.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(Trouble.OTHER);
  }

  /** What one process says. */
  static final class Process {
    final String id;
    String name;
    String url;
    String clusterId = "c1";
    String version = "0.2.0";
    String listenPeerUrl;
    String leader = "n1id";
    long commitIndex = 500;
    long appliedIndex = 500;
    Optional<Long> clockAheadMillis = Optional.of(-300L);
    List<Progress> progress = List.of();
    List<Link> links = List.of();
    OptionalInt failuresTolerated = OptionalInt.empty();
    Optional<Integer> instancesMin = Optional.empty();
    List<ClusterFacts.Silent> silent = List.of();
    List<ClusterFacts.Foreign> foreign = List.of();
    ClusterFacts.Hashes hashes = ClusterFacts.Hashes.EQUAL;
    List<String> backups = List.of();
    List<Warning> warnings = List.of();
    List<NotReady> notReady = List.of();

    Process(String name) {
      this.id = name + "id";
      this.name = name;
      this.url = "http://" + name + ":2379";
      this.listenPeerUrl = "http://" + name + ":2380";
    }

    private Report report() {
      return new Report(
          url,
          clusterId,
          clusterId,
          id,
          name,
          version,
          "/data/" + url.replaceAll(".*/|:.*", ""),
          listenPeerUrl,
          1,
          clockAheadMillis,
          leader,
          commitIndex,
          appliedIndex,
          42,
          1 << 20,
          progress,
          links,
          failuresTolerated,
          instancesMin,
          silent,
          foreign,
          hashes,
          backups,
          warnings,
          notReady);
    }
  }

  Process process(String name) {
    return processes.get(name);
  }

  SickCluster silent(String name, String reason) {
    return silent(name, reason, causeOf(reason));
  }

  SickCluster silent(String name, String reason, Trouble cause) {
    processes.remove(name);
    silences.add(new Silence("http://" + name + ":2379", reason, cause));
    return this;
  }

  /** All members so far run in managed mode. */
  SickCluster managed() {
    members.replaceAll(
        each ->
            new Member(
                each.id(),
                each.name(),
                each.peerUrls(),
                each.clientUrls(),
                false,
                false,
                true,
                false));
    return this;
  }

  /** Adds a managed learner, which does not answer unless it gets a process. */
  SickCluster withLearner(String name, boolean isGone) {
    Member voter = member(name, List.of("http://" + name + ":2379"));
    members.add(
        new Member(
            voter.id(), name, voter.peerUrls(), voter.clientUrls(), false, true, true, isGone));
    return this;
  }

  /** The leader has received no message from this member for so long. */
  SickCluster missed(String name, long millis) {
    Process leader = process("n1");
    String id = name + "id";
    leader.progress =
        leader.progress.stream()
            .map(each -> each.id().equals(id) ? new Progress(id, each.match(), false) : each)
            .toList();
    leader.silent = List.of(new ClusterFacts.Silent(id, 0, millis));
    return this;
  }

  SickCluster withoutLeader() {
    processes.values().forEach(process -> process.leader = "");
    processes.values().forEach(process -> process.progress = List.of()); // Only a leader has any.
    return this;
  }

  /** No other member can connect to this one. */
  SickCluster cutOff(String name, String trouble) {
    Link link = link(name + "id", "http://" + name + ":2380", trouble);
    processes.values().stream()
        .filter(process -> !process.name.equals(name))
        .forEach(process -> process.links = List.of(link));
    return this;
  }

  /** The member was removed. */
  SickCluster without(String name) {
    processes.remove(name);
    members.removeIf(member -> member.name().equals(name));
    return this;
  }

  ClusterFacts facts(Process... more) {
    return new ClusterFacts(
        members,
        Stream.concat(processes.values().stream(), Stream.of(more)).map(Process::report).toList(),
        silences);
  }

  List<Finding> findings(Process... more) {
    return ClusterDoctor.judge(
        facts(more),
        new Commands("java -jar balsa.jar", "http://n1:2379", List.of("--cacert", "my ca.pem")));
  }

  /** As the JDK API gives them. */
  List<Finding> findingsForJava() {
    return ClusterDoctor.judge(facts(), JavaCalls.JDK);
  }

  /** Only its peers can tell of this member, and they cannot connect. */
  SickCluster unreached(String name, String trouble) {
    processes.remove(name);
    Link link = link(name + "id", "http://" + name + ":2380", trouble);
    processes
        .values()
        .forEach(
            process ->
                process.links = Stream.concat(process.links.stream(), Stream.of(link)).toList());
    return this;
  }

  /** The worst finding in one line. */
  String worst(Process... more) {
    Finding worst = findings(more).get(0);
    return worst.severity() + " " + worst.name() + ": " + worst.text();
  }
}
