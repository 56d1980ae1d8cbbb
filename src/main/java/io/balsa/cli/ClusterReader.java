package io.balsa.cli;

import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.client.ManagedMember;
import io.balsa.client.MemberStatus;
import io.balsa.data.Endpoint;
import io.balsa.doctor.ClusterFacts;
import io.balsa.doctor.ClusterFacts.Foreign;
import io.balsa.doctor.ClusterFacts.Hashes;
import io.balsa.doctor.ClusterFacts.Link;
import io.balsa.doctor.ClusterFacts.Member;
import io.balsa.doctor.ClusterFacts.Progress;
import io.balsa.doctor.ClusterFacts.Report;
import io.balsa.doctor.ClusterFacts.Silence;
import io.balsa.doctor.ClusterFacts.Silent;
import io.balsa.doctor.ClusterFacts.Waiting;
import io.balsa.doctor.ClusterFacts.Warning;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Asks all members of a cluster how they are, those that the endpoints name and those they know.
 */
final class ClusterReader {
  private static final int UNAUTHORIZED = 401;

  private final Cluster cluster;
  private final Map<String, Answer> answers = new LinkedHashMap<>(); // By URL.
  private final Map<String, String> silences = new LinkedHashMap<>();
  private final Map<String, Waiting> waiting = new LinkedHashMap<>();

  ClusterReader(Cluster cluster) {
    this.cluster = cluster;
  }

  /** What a URL answered. */
  private record Answer(Report report, List<Member> members) {}

  /**
   * Gathers the facts.
   *
   * @throws CommandException if the members want a user
   */
  ClusterFacts read() throws CommandException, InterruptedException {
    askAll(cluster.endpoints().stream().map(Endpoint::toString).toList());
    askAll(clientUrlsOfEachCluster());
    List<Member> members =
        members(answers.values()).stream().sorted(Comparator.comparing(Member::name)).toList();
    // One process may answer at several URLs. Two may have started in the same hundredth of a
    // second.
    Map<List<Object>, Report> processes = new LinkedHashMap<>();
    for (Answer answer : answers.values()) {
      Report report = answer.report();
      processes.putIfAbsent(
          List.of(report.id(), report.startedMillis(), report.dataDir(), report.listenPeerUrl()),
          report);
    }
    for (Member member : members) {
      for (String url : member.clientUrls()) {
        Answer answer = answers.get(url);
        if (answer != null && !answer.report().id().equals(member.id())) {
          silences.put(
              url,
              "is answered by member "
                  + answer.report().name()
                  + (answer.report().name().equals(member.name())
                      ? " (" + answer.report().id() + ")"
                      : ""));
        } else if (waiting.containsKey(url)) {
          silences.put(url, "is answered by a process that waits to join");
        }
      }
    }
    return new ClusterFacts(
        members,
        List.copyOf(processes.values()),
        silences.entrySet().stream()
            .map(each -> new Silence(each.getKey(), each.getValue()))
            .toList(),
        List.copyOf(waiting.values()));
  }

  /** Why the managed process with this status is no member yet; empty if it is one. */
  static Optional<String> waitingFor(JsonObject status) {
    return waitingFor(warnings(status));
  }

  private static Optional<String> waitingFor(List<Warning> warnings) {
    return warnings.stream()
        .filter(warning -> warning.name().equals(Waiting.NAME))
        .map(Warning::detail)
        .findFirst();
  }

  private static List<Warning> warnings(JsonObject status) {
    return list(
        status, "warnings", each -> new Warning(each.getString("name"), each.getString("detail")));
  }

  private List<String> clientUrlsOfEachCluster() {
    Map<String, List<Answer>> clusters = new LinkedHashMap<>();
    for (Answer answer : answers.values()) {
      clusters
          .computeIfAbsent(answer.report().peerClusterId(), id -> new ArrayList<>())
          .add(answer);
    }
    return clusters.values().stream()
        .flatMap(ofOne -> members(ofOne).stream())
        .filter(member -> !member.isGone())
        .flatMap(member -> member.clientUrls().stream())
        .toList();
  }

  /** As the member knows them that has applied most. */
  private static List<Member> members(Collection<Answer> answers) {
    return answers.stream()
        .max(Comparator.comparingLong(answer -> answer.report().appliedIndex()))
        .map(Answer::members)
        .orElse(List.of());
  }

  private void askAll(Collection<String> urls) throws CommandException, InterruptedException {
    Set<String> fresh = new LinkedHashSet<>(urls);
    fresh.removeAll(answers.keySet());
    fresh.removeAll(silences.keySet());
    fresh.removeAll(waiting.keySet());
    Map<String, Future<Answer>> asked = new LinkedHashMap<>();
    cluster.await(
        () -> {
          fresh.forEach(url -> Endpoint.parse(url).ifPresent(at -> asked.put(url, answer(at))));
          return Future.join(List.copyOf(asked.values())).otherwiseEmpty();
        });
    for (String url : asked.keySet()) {
      Future<Answer> answer = asked.get(url);
      if (answer.succeeded()) {
        Report report = answer.result().report();
        // It has neither an ID nor a cluster to compare with the others.
        waitingFor(report.warnings())
            .ifPresentOrElse(
                reason -> waiting.put(url, new Waiting(url, report.name(), reason)),
                () -> answers.put(url, answer.result()));
      } else if (isAboutUser(answer.cause())) {
        throw new CommandException(answer.cause().getMessage());
      } else {
        silences.put(url, answer.cause().getMessage().replace(url + " ", ""));
      }
    }
  }

  /** Whether the member answers, and wants another user or password. */
  private static boolean isAboutUser(Throwable failure) {
    return failure instanceof CommandException own
        ? own.is(ErrorKinds.NO_CREDENTIALS)
        : failure instanceof BalsaException refusal && refusal.status() == UNAUTHORIZED;
  }

  private Future<Answer> answer(Endpoint url) {
    return ask(url, "/v1/status")
        .compose(
            status -> {
              long receivedMillis = System.currentTimeMillis();
              Future<JsonObject> members = ask(url, "/v1/members");
              Future<JsonObject> ready = ask(url, "/readyz");
              return Future.all(members, ready)
                  .map(
                      both ->
                          new Answer(
                              report(url, status, texts(ready.result(), "reasons"), receivedMillis),
                              list(members.result(), "members", ClusterReader::member)));
            })
        .recover(
            failure ->
                failure instanceof ClassCastException || failure instanceof NullPointerException
                    ? Cluster.failed(Cluster.notBalsa(url))
                    : unlessStuck(url, failure));
  }

  /** A stuck command blocks logins too. Only the readiness probe can tell that without a user. */
  private Future<Answer> unlessStuck(Endpoint url, Throwable failure) {
    return cluster
        .readiness(url)
        .map(ready -> Cluster.json(ready).orElseThrow())
        .map(ready -> texts(ready, "reasons").contains(Silence.STUCK))
        .otherwise(false)
        .compose(isStuck -> isStuck ? Cluster.failed(Silence.STUCK) : Future.failedFuture(failure));
  }

  private Future<JsonObject> ask(Endpoint url, String path) {
    return cluster
        .get(url, path)
        .compose(
            answer ->
                answer.status() == UNAUTHORIZED
                    ? Future.failedFuture(
                        new CommandException(
                            Cluster.status(url + path, answer), ErrorKinds.NO_CREDENTIALS))
                    : Cluster.json(answer)
                        .map(Future::succeededFuture)
                        .orElseGet(() -> Cluster.failed(Cluster.notBalsa(url))));
  }

  private static Report report(
      Endpoint url, JsonObject status, List<String> notReady, long receivedMillis) {
    JsonObject self = status.getJsonObject("self");
    JsonObject leader = status.getJsonObject("leader");
    long clockMillis = status.getLong("clockMillis", 0L);
    return new Report(
        url.toString(),
        status.getString("clusterId"),
        status.getString("peerClusterId", status.getString("clusterId")),
        self.getString("id"),
        self.getString("name"),
        status.getString("version"),
        status.getString("dataDir", ""),
        status.getString("listenPeerUrl", ""),
        status.getLong("startedMillis", 0L),
        clockMillis == 0 ? Optional.empty() : Optional.of(clockMillis - receivedMillis),
        leader == null ? "" : leader.getString("id"),
        status.getLong("commitIndex"),
        status.getLong("appliedIndex"),
        status.getLong("revision", 0L),
        status.getJsonObject("store").getLong("quotaBytes", 0L),
        list(
            status,
            "members",
            each ->
                new Progress(
                    each.getString("id"), each.getLong("match"), each.getBoolean("recentActive"))),
        list(
            status,
            "links",
            each ->
                new Link(each.getString("id"), each.getString("url"), each.getString("trouble"))),
        new MemberStatus(status).failuresTolerated(),
        list(
            status,
            "silentMembers",
            each -> new Silent(each.getString("id"), each.getLong("sinceMillis"))),
        list(
            status,
            "foreignMembers",
            each -> new Foreign(each.getString("peerClusterId"), each.getString("name"))),
        hashes(status.getJsonObject("hashes")),
        warnings(status),
        notReady);
  }

  private static Hashes hashes(JsonObject hashes) {
    if (hashes == null) { // Of a release that does not compare them.
      return Hashes.EQUAL;
    }
    Map<String, Long> diverged = new LinkedHashMap<>();
    for (JsonObject each : list(hashes, "diverged", each -> each)) {
      diverged.put(each.getString("id"), each.getLong("sinceIndex"));
    }
    return new Hashes(diverged, hashes.getBoolean("undecided"));
  }

  private static Member member(JsonObject member) {
    return new Member(
        member.getString("id"),
        member.getString("name"),
        texts(member, "peerUrls"),
        texts(member, "clientUrls"),
        member.getBoolean("learner"),
        RosterText.of(member).isPresent(),
        RosterText.of(member).filter(ManagedMember::isGone).isPresent());
  }

  private static List<String> texts(JsonObject object, String field) {
    return object.getJsonArray(field).stream().map(String.class::cast).toList();
  }

  /** Empty where a member of an earlier release has no such field. */
  private static <T> List<T> list(JsonObject object, String field, Function<JsonObject, T> read) {
    List<T> list = new ArrayList<>();
    for (Object item : object.getJsonArray(field, new JsonArray())) {
      list.add(read.apply((JsonObject) item));
    }
    return list;
  }
}
