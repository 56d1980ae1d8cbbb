package io.balsa.cli;

import io.balsa.client.ManagedMember;
import io.balsa.client.MemberInfo;
import io.balsa.client.MemberStatus;
import io.balsa.client.spi.StatusFacts;
import io.balsa.data.Endpoint;
import io.balsa.data.Text;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Shows a cluster: the members as the first endpoint that answers knows them, and what each says of
 * itself at its client URLs. Behind a forwarded port, the endpoints relay those requests. Fails
 * when one of them does not answer. The stopped and absent learners of a managed cluster are not
 * asked.
 */
@Command(
    name = "status",
    description = "Show the members of a cluster, their roles and their progress.",
    sortOptions = false)
final class StatusCommand implements Callable<Integer> {
  private static final int UNAVAILABLE = 503;

  @Spec private CommandSpec spec;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  private final ClusterOptions options;

  /**
   * A connection between two members.
   *
   * @param from the ID of the member that reports it
   * @param downSinceMillis since when there is none; 0 if there is one, or if it is unknown
   * @param nowMillis by the same clock, that of the member that reports it
   * @param roundTripMicros 0 if it is unknown
   */
  private record Link(
      String from,
      boolean isConnected,
      long downSinceMillis,
      long nowMillis,
      long roundTripMicros) {}

  /** The JSON of {@code /v1/members}, and the endpoint that returned it. */
  private record MemberList(Endpoint contact, JsonObject json) {}

  StatusCommand(ClusterOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws Exception {
    JsonObject report;
    VertxNodes nodes;
    try (Cluster cluster = options.open(spec)) {
      report = cluster.await(() -> read(cluster));
      nodes = cluster.await(() -> VertxNodes.read(cluster));
    }
    if (json) {
      spec.commandLine()
          .getOut()
          .println(report.put("vertxNodes", nodes.toJson()).encodePrettily());
    } else {
      print(report, nodes);
    }
    boolean allAnswer = byName(report).stream().noneMatch(member -> member.containsKey("error"));
    return allAnswer ? BalsaCommand.OK : BalsaCommand.FAILED;
  }

  /** Returns the member list, with the status or the error of each member. */
  private static Future<JsonObject> read(Cluster cluster) {
    return Cluster.first(
            cluster.endpoints(),
            url ->
                ask(cluster, url, "/v1/members", "members", JsonArray.class)
                    .map(json -> new MemberList(url, json)))
        .compose(
            list ->
                cluster
                    .commands()
                    .advertisedUrlsApply(list.contact(), list.json(), cluster.hasSeeds())
                    .compose(
                        urlsApply ->
                            Future.all(
                                byName(list.json()).stream()
                                    .map(member -> addStatus(cluster, member, urlsApply))
                                    .toList()))
                    .map(list.json()));
  }

  /** Adds to a member the status that it reports itself, or the error. */
  private static Future<JsonObject> addStatus(
      Cluster cluster, JsonObject member, boolean urlsApply) {
    List<Endpoint> urls =
        member
            .getJsonArray(cluster.hasSeeds() ? "peerUrls" : "clientUrls", new JsonArray())
            .stream()
            .flatMap(url -> Endpoint.parse(String.valueOf(url)).stream())
            .toList();
    if (!hasStarted(member)) {
      return Future.succeededFuture(member.put("error", "not started yet"));
    }
    // Without a usable URL, its peers can ask it.
    boolean isRelayed = urls.isEmpty() || !urlsApply;
    String path = isRelayed ? "/v1/status?member=" + member.getString("id") : "/v1/status";
    return Cluster.first(
            isRelayed ? cluster.endpoints() : urls,
            url -> ask(cluster, url, path, "self", JsonObject.class))
        .map(
            status -> {
              String found = new MemberStatus(status).id();
              return member.getString("id").equals(found)
                  ? member.put("status", status)
                  : member.put(
                      "error",
                      StatusFacts.waitingFor(status)
                          .map(reason -> "the process at its URL is waiting: " + reason)
                          .orElse("member " + found + " answers at its URL"));
            })
        .otherwise(
            failure ->
                member.put(
                    "error",
                    (urlsApply ? "" : "does not respond to the contacted member: ")
                        + failure.getMessage()));
  }

  /** Asks for JSON with this field. Other servers may listen at the URL, and answer without it. */
  private static Future<JsonObject> ask(
      Cluster cluster, Endpoint url, String path, String field, Class<?> type) {
    return cluster
        .get(url, path)
        .compose(
            answer -> {
              if (!answer.isOk()) {
                // A managed member that waits says why.
                String detail =
                    Cluster.json(answer)
                        .map(problem -> problem.getValue("detail"))
                        .filter(reason -> answer.status() == UNAVAILABLE)
                        .map(reason -> ": " + UsageText.oneLine(reason.toString()))
                        .orElse("");
                return Cluster.failed(Cluster.status(url + path, answer) + detail);
              }
              JsonObject document = Cluster.json(answer).orElse(null);
              if (document == null) {
                return Cluster.failed(Cluster.notBalsa(url + path));
              }
              return type.isInstance(document.getValue(field))
                  ? Future.succeededFuture(document)
                  : Cluster.failed(url + path + " does not respond with " + field);
            });
  }

  private void print(JsonObject cluster, VertxNodes nodes) {
    String leader = cluster.getString("leader");
    Table table =
        new Table(
            "NAME",
            "ID",
            "CLIENT URL",
            "ROLE",
            "PRIORITY",
            "TERM",
            "COMMIT",
            "APPLIED",
            "REVISION",
            "KEYS",
            "BYTES",
            "IN USE",
            "INDEX",
            "VERSION");
    List<String> troubles = new ArrayList<>();
    List<JsonObject> members = byName(cluster);
    boolean hasRoster = members.stream().anyMatch(member -> RosterText.of(member).isPresent());
    if (hasRoster) {
      table = table.with("STATE", "ZONE");
    }
    table = table.with("RTT");
    for (JsonObject member : members) {
      List<Link> links = links(members, member);
      JsonObject status = member.getJsonObject("status", new JsonObject());
      JsonObject store = status.getJsonObject("store", new JsonObject());
      table.row(
          member.getString("name"),
          member.getString("id"),
          member.getJsonArray("clientUrls").stream().findFirst().orElse("-"),
          isSilent(member) ? silence(links) : role(new MemberInfo(member), leader),
          status.getValue("leaderPriority", "-"),
          status.getValue("term", "-"),
          status.getValue("commitIndex", "-"),
          status.getValue("appliedIndex", "-"),
          status.getValue("revision", "-"),
          store.getValue("keys", "-"),
          size(store.getLong("bytes")),
          size(store.getLong("inUseBytes")),
          indexUse(status),
          status.getValue("version", "-"));
      if (hasRoster) {
        table.extendRow(RosterText.cells(RosterText.of(member)));
      }
      table.extendRow(List.of(roundTrip(links, leader)));
      if (member.containsKey("error")) {
        troubles.add(
            label(members, member)
                + ": "
                + (isSilent(member) ? downSince(links) : "")
                + member.getString("error"));
      }
      for (Object warning : status.getJsonArray("warnings", new JsonArray())) {
        troubles.add(label(members, member) + ": " + ((JsonObject) warning).getString("detail"));
      }
    }
    var out = spec.commandLine().getOut();
    List<MemberStatus> reports = reports(members);
    out.println("cluster " + cluster.getString("clusterId") + mode(reports));
    table.lines().forEach(out::println);
    int gone = cluster.getJsonArray("members").size() - members.size();
    if (gone > 0) {
      out.println(RosterText.hiddenLearners(gone));
    }
    troubles.forEach(trouble -> out.println(UsageText.oneLine(trouble)));
    failuresTolerated(reports, leader).ifPresent(failures -> out.println(tolerance(failures)));
    List<String> steps =
        reports.stream()
            .filter(report -> !report.steps().isEmpty())
            .max(Comparator.comparingLong(MemberStatus::appliedIndex))
            .map(RosterText::steps)
            .orElse(List.of());
    if (!steps.isEmpty()) {
      out.println();
      steps.forEach(out::println);
    }
    JsonArray machines = machines(members, leader);
    if (!machines.isEmpty()) {
      out.println();
      MachineTable.lines(machines).forEach(out::println);
    }
    nodes.lines().forEach(out::println);
    out.flush();
  }

  private static List<MemberStatus> reports(List<JsonObject> members) {
    return members.stream()
        .filter(member -> member.containsKey("status"))
        .map(member -> new MemberStatus(member.getJsonObject("status")))
        .toList();
  }

  private static String mode(List<MemberStatus> reports) {
    return (reports.stream().anyMatch(MemberStatus::isManaged) ? ", managed" : "")
        + (reports.stream().anyMatch(MemberStatus::foundsAlways)
            ? ", starts empty after a total loss (found=always or local)"
            : "");
  }

  /** The name, and the ID if another member of a managed cluster has that name too. */
  private static String label(List<JsonObject> members, JsonObject member) {
    String name = member.getString("name");
    long namesakes = members.stream().filter(each -> name.equals(each.getString("name"))).count();
    return namesakes == 1 || name.isEmpty() ? name : name + " (" + member.getString("id") + ")";
  }

  /** The leader's figure, or else the best one; empty while no member is silent. */
  private static OptionalInt failuresTolerated(List<MemberStatus> reports, String leader) {
    if (reports.stream().allMatch(report -> report.silentMembers().isEmpty())) {
      return OptionalInt.empty();
    }
    return reports.stream()
        .filter(report -> report.id().equals(leader))
        .map(MemberStatus::failuresTolerated)
        .filter(OptionalInt::isPresent)
        .findFirst()
        .orElseGet(
            () -> reports.stream().flatMapToInt(each -> each.failuresTolerated().stream()).max());
  }

  /** The failures that a cluster tolerates, in words. */
  static String tolerance(int failures) {
    if (failures < 0) {
      return "no member that responds reaches a quorum";
    }
    return failures == 0
        ? "one more failure loses the quorum"
        : Text.format(
            "the cluster tolerates %d more failure%s", failures, failures == 1 ? "" : "s");
  }

  /**
   * Counts begin at a member's start, so they come from one member: the leader, or else the first
   * that reports machines.
   */
  private static JsonArray machines(List<JsonObject> members, String leader) {
    return members.stream()
        .sorted(Comparator.comparing(member -> !member.getString("id").equals(leader)))
        .map(member -> member.getJsonObject("status", new JsonObject()))
        .map(status -> status.getJsonArray("machines", new JsonArray()))
        .filter(machines -> !machines.isEmpty())
        .findFirst()
        .orElseGet(JsonArray::new);
  }

  /** The members of a cluster that should run, in the order of their names. */
  private static List<JsonObject> byName(JsonObject cluster) {
    return cluster.getJsonArray("members").stream()
        .map(JsonObject.class::cast)
        .filter(member -> RosterText.of(member).filter(ManagedMember::isGone).isEmpty())
        .sorted(Comparator.comparing(member -> member.getString("name", "")))
        .toList();
  }

  /** Whether a member that has run before does not answer. */
  private static boolean isSilent(JsonObject member) {
    return member.containsKey("error") && hasStarted(member);
  }

  private static boolean hasStarted(JsonObject member) {
    return !member.getJsonArray("clientUrls", new JsonArray()).isEmpty()
        || StatusFacts.lacksClientPort(member)
        || RosterText.of(member).isPresent();
  }

  /** What the members that answer say of their connections to this one. */
  private static List<Link> links(List<JsonObject> members, JsonObject to) {
    List<Link> links = new ArrayList<>();
    for (JsonObject member : members) {
      JsonObject status = member.getJsonObject("status", new JsonObject());
      for (Object each : status.getJsonArray("links", new JsonArray())) {
        if (each instanceof JsonObject link && to.getString("id").equals(link.getString("id"))) {
          links.add(
              new Link(
                  member.getString("id"),
                  link.getBoolean("connected", false),
                  link.getLong("downSinceMillis", 0L),
                  status.getLong("clockMillis", 0L),
                  link.getLong("roundTripMicros", 0L)));
        }
      }
    }
    return links;
  }

  /** Formats the round-trip time from the leader. */
  private static String roundTrip(List<Link> links, String leader) {
    return links.stream()
        .filter(link -> link.from().equals(leader) && link.roundTripMicros() > 0)
        .findFirst()
        .map(link -> Text.format("%.1f ms", link.roundTripMicros() / 1_000.0))
        .orElse("-");
  }

  /** A member that others are connected to runs, though it does not answer this command. */
  private static String silence(List<Link> links) {
    return links.stream().anyMatch(Link::isConnected) ? "unreachable" : "down";
  }

  /** Counts from the longest outage of a link: a member that has restarted knows less. */
  private static String downSince(List<Link> links) {
    if (links.stream().anyMatch(Link::isConnected)) {
      return "";
    }
    return links.stream()
        .filter(link -> link.downSinceMillis() > 0)
        .min(Comparator.comparingLong(Link::downSinceMillis))
        .map(
            link ->
                Text.format(
                    "down since %tF %<tT (%s): ",
                    link.downSinceMillis(),
                    age(Duration.ofMillis(link.nowMillis() - link.downSinceMillis()))))
        .orElse("");
  }

  private static String age(Duration time) {
    if (time.toMinutes() < 2) {
      return time.toSeconds() + " s";
    }
    if (time.toHours() < 2) {
      return time.toMinutes() + " min";
    }
    return time.toDays() < 2 ? time.toHours() + " h" : time.toDays() + " days";
  }

  private static String size(Long bytes) {
    if (bytes == null || bytes < 1024) {
      return bytes == null ? "-" : bytes + " B";
    }
    int power = (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / 10;
    return Text.format("%.1f %ciB", bytes / Math.pow(1024, power), "KMGTPE".charAt(power - 1));
  }

  /** How much of its memory limit the index uses. */
  private static String indexUse(JsonObject status) {
    JsonObject memory = status.getJsonObject("memory", new JsonObject());
    long limitBytes = memory.getLong("indexLimitBytes", 0L);
    return limitBytes == 0
        ? "-"
        : memory.getJsonObject("shares").getJsonObject("index").getLong("usedBytes")
                * 100
                / limitBytes
            + "%";
  }

  static String role(MemberInfo member, String leader) {
    if (member.id().equals(leader)) {
      return "leader";
    }
    return member.learner() ? "learner" : "follower";
  }
}
