package io.balsa.cli;

import io.balsa.data.Bytes;
import io.balsa.data.Text;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code balsa member}. */
@Command(name = "member", description = "List, add, promote, update and remove members.")
final class MemberCommand {
  private static final String MEMBERS = "/v1/members";
  private static final String MEMBER = "MEMBER";
  private static final String MEMBER_HELP = "Name or id of the member.";
  private static final String URLS = "URLS";
  private static final String URLS_HELP =
      "URLs by which the other members reach it, separated by commas.";
  private static final String JSON = "--json";
  private static final String JSON_HELP = "Print JSON.";
  private static final long ASK_AGAIN_MILLIS = 500;

  @Spec private CommandSpec spec;

  private final ClusterOptions options;
  private final Streams streams;

  private MemberCommand(ClusterOptions options, Streams streams) {
    this.options = options;
    this.streams = streams;
  }

  static CommandLine line(Map<String, String> environment, Streams streams) {
    ClusterOptions options = ClusterOptions.of(environment);
    return ClusterCommands.line(new MemberCommand(options, streams), options);
  }

  @Command(description = "Show the members. See also: balsa status")
  int list(@Option(names = JSON, description = JSON_HELP) boolean json) throws Exception {
    JsonObject cluster = client().read(MEMBERS);
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(cluster.encode());
    } else {
      table(cluster).forEach(out::println);
    }
    return BalsaCommand.OK;
  }

  @Command(
      description = {
        "Add a member, which then has to be started. It receives everything,",
        "and does not vote before it is promoted."
      },
      footer = {"", Outcomes.HELP})
  int add(
      @Parameters(paramLabel = "NAME", description = "Name of the new member.") String name,
      @Parameters(paramLabel = URLS, description = URLS_HELP) String urls,
      @Option(names = "--voter", description = "Let it vote at once.") boolean voter,
      @Option(names = JSON, description = JSON_HELP) boolean json)
      throws Exception {
    JsonObject member =
        new JsonObject().put("name", name).put("peerUrls", list(urls)).put("learner", !voter);
    JsonObject cluster =
        client()
            .write("POST", MEMBERS, BodyPublishers.ofString(member.encode()), Outcomes.JSON_BODY);
    if (!json) {
      spec.commandLine().getOut().println("Start it with: " + start(cluster, name, urls));
    }
    Outcomes.print(
        spec,
        json,
        cluster,
        Text.format("member %s added, id %s", name, cluster.getString("changed")));
    return BalsaCommand.OK;
  }

  @Command(
      description = "Let a member vote that has received all data.",
      footer = {"", Outcomes.HELP})
  int promote(
      @Parameters(paramLabel = MEMBER, description = MEMBER_HELP) String member,
      @Option(names = "--wait", description = "Wait until the member has caught up.") boolean wait,
      @Option(names = ProgressLines.OPTION, description = ProgressLines.HELP) boolean progress,
      @Option(names = JSON, description = JSON_HELP) boolean json)
      throws Exception {
    ClusterClient client = client();
    ProgressLines lines = new ProgressLines(spec, streams, progress, "waiting");
    String path = path(member) + "/promote";
    Attempts.run(
        () -> {
          try {
            JsonObject cluster = client.write("POST", path, BodyPublishers.noBody());
            Outcomes.print(spec, json, cluster, "member " + SafeText.line(member) + " votes");
            return Attempts.DONE;
          } catch (CommandException e) {
            boolean isBehind = e.is("conflict") || e.is("no-leader");
            if (!wait || !isBehind || !find(client.read(MEMBERS), member).getBoolean("learner")) {
              throw e;
            }
            lines.reached(e.getMessage());
            return ASK_AGAIN_MILLIS;
          }
        });
    return BalsaCommand.OK;
  }

  @Command(
      description = "Change the URLs by which the other members reach a member.",
      footer = {"", Outcomes.HELP})
  int update(
      @Parameters(paramLabel = MEMBER, description = MEMBER_HELP) String member,
      @Parameters(paramLabel = URLS, description = URLS_HELP) String urls,
      @Option(names = JSON, description = JSON_HELP) boolean json)
      throws Exception {
    ClusterClient client = client();
    String id = find(client.read(MEMBERS), member).getString("id");
    JsonObject change =
        new JsonObject()
            .put("ID", Long.toUnsignedString(Long.parseUnsignedLong(id, 16)))
            .put("peerURLs", list(urls));
    client.write(
        "POST",
        "/v3/cluster/member/update",
        BodyPublishers.ofString(change.encode()),
        Outcomes.JSON_BODY);
    Outcomes.print(
        spec,
        json,
        client.read(MEMBERS),
        Text.format("member %s is reached at %s", SafeText.line(member), SafeText.line(urls)));
    return BalsaCommand.OK;
  }

  @Command(
      description = "Remove a member. Its process ends with exit code 0.",
      footer = {"", Outcomes.HELP})
  int remove(
      @Parameters(paramLabel = MEMBER, description = MEMBER_HELP) String member,
      @Option(
              names = "--force",
              description = "Remove it even if the others then have no majority.")
          boolean force,
      @Option(names = JSON, description = JSON_HELP) boolean json)
      throws Exception {
    JsonObject cluster =
        client()
            .write("DELETE", path(member) + (force ? "?force=true" : ""), BodyPublishers.noBody());
    Outcomes.print(spec, json, cluster, "member " + SafeText.line(member) + " removed");
    return BalsaCommand.OK;
  }

  private ClusterClient client() throws Exception {
    return ClusterCommands.client(spec, options);
  }

  private static String path(String member) {
    return MEMBERS + "/" + KeyPath.escaped(Bytes.utf8(member));
  }

  private static JsonArray list(String urls) {
    return new JsonArray(List.of(urls.split(",")));
  }

  private static List<JsonObject> members(JsonObject cluster) {
    return cluster.getJsonArray("members").stream().map(JsonObject.class::cast).toList();
  }

  private static JsonObject find(JsonObject cluster, String member) throws CommandException {
    return members(cluster).stream()
        .filter(
            each -> member.equals(each.getString("name")) || member.equals(each.getString("id")))
        .findFirst()
        .orElseThrow(
            () ->
                CommandException.refused(
                    "no member has the name or id " + SafeText.line(member), "member-not-found"));
  }

  /** The command that starts the new member: it needs the addresses of all, also its own. */
  private static String start(JsonObject cluster, String name, String urls) {
    return Text.format(
        "%s server --name %s --listen-peer-urls %s --initial-cluster-state existing --initial-cluster %s",
        ThisProgram.command(),
        name,
        urls,
        members(cluster).stream()
            .map(
                member ->
                    member.getString("name") + "=" + member.getJsonArray("peerUrls").getString(0))
            .collect(Collectors.joining(",")));
  }

  private static List<String> table(JsonObject cluster) {
    Table table = new Table("NAME", "ID", "ROLE", "PEER URLS", "CLIENT URLS");
    for (JsonObject member : StatusCommand.byName(cluster)) {
      table.row(
          member.getString("name"),
          member.getString("id"),
          StatusCommand.role(member, cluster.getString("leader")),
          joined(member.getJsonArray("peerUrls")),
          joined(member.getJsonArray("clientUrls")));
    }
    return table.lines();
  }

  private static String joined(JsonArray urls) {
    return urls.isEmpty()
        ? "-"
        : urls.stream().map(String::valueOf).collect(Collectors.joining(","));
  }
}
