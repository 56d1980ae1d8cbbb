package io.balsa.cli;

import io.balsa.client.Admin;
import io.balsa.client.ManagedMember;
import io.balsa.client.MemberInfo;
import io.balsa.client.MemberStatus;
import io.balsa.client.Membership;
import io.balsa.data.Text;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code balsa member}. */
@Command(name = "member", description = "List, add, promote, demote, update and remove members.")
final class MemberCommand {

  private static final String MEMBER = "MEMBER";
  private static final String MEMBER_HELP = "Member name or ID.";
  private static final String URLS = "URLS";
  private static final String URLS_HELP = "Peer URLs, separated by commas.";
  private static final String JSON = "--json";
  private static final String JSON_HELP = "Print JSON.";
  private static final long ASK_AGAIN_MILLIS = 500;

  @Spec private CommandSpec spec;

  private final ClusterOptions options;
  private final Streams streams;

  MemberCommand(ClusterOptions options, Streams streams) {
    this.options = options;
    this.streams = streams;
  }

  @Command(description = "List the members. See also: balsa status")
  int list(
      @Option(
              names = "--all",
              description =
                  "Include the stopped and absent learners of a managed cluster. JSON always does.")
          boolean all,
      @Option(names = JSON, description = JSON_HELP) boolean json)
      throws Exception {
    try (Cluster cluster = options.open(spec)) {
      Membership members = cluster.read(cluster.client().admin()::members);
      Map<String, ManagedMember> roster = new HashMap<>();
      status(cluster)
          .ifPresent(status -> status.roster().forEach(each -> roster.put(each.id(), each)));
      List<String> lines =
          json ? List.of(toJson(members, roster).encode()) : table(members, roster, all);
      lines.forEach(spec.commandLine().getOut()::println);
    }
    return BalsaCommand.OK;
  }

  @Command(
      description = {
        "Add a member as a learner; start it afterwards. A learner replicates all data,",
        "but does not vote until it is promoted."
      },
      footer = {"", Outcomes.HELP})
  int add(
      @Parameters(paramLabel = "NAME", description = "Name of the new member.") String name,
      @Parameters(paramLabel = URLS, description = URLS_HELP) String urls,
      @Option(names = "--voter", description = "Add it as a voter instead of a learner.")
          boolean voter,
      @Option(names = JSON, description = JSON_HELP) boolean json)
      throws Exception {
    Membership members = change(admin -> admin.addMember(name, list(urls), !voter));
    if (!json) {
      spec.commandLine().getOut().println("Start it with: " + start(members, name, urls));
    }
    Outcomes.print(
        spec,
        json,
        members.toJson(),
        Text.format("member %s added, id %s", name, members.changedId()));
    return BalsaCommand.OK;
  }

  @Command(
      description = "Promote a learner that has caught up to a voter.",
      footer = {"", Outcomes.HELP})
  int promote(
      @Parameters(paramLabel = MEMBER, description = MEMBER_HELP) String member,
      @Option(names = "--wait", description = "Wait until the member has caught up.") boolean wait,
      @Option(names = ProgressLines.OPTION, description = ProgressLines.HELP) boolean progress,
      @Option(names = JSON, description = JSON_HELP) boolean json)
      throws Exception {
    ProgressLines lines = new ProgressLines(spec, streams, progress, "waiting");
    try (Cluster cluster = options.open(spec)) {
      Membership members =
          wait
              ? promoteWhenCaughtUp(cluster, member, lines)
              : cluster.write(() -> cluster.client().admin().promoteMember(member));
      Outcomes.print(spec, json, members.toJson(), "member " + SafeText.line(member) + " votes");
      return BalsaCommand.OK;
    }
  }

  /**
   * Repeats a promotion while the member is a learner. The leader holds such a request while the
   * learner is behind, so an attempt can also time out with an unknown outcome.
   */
  private static Membership promoteWhenCaughtUp(Cluster cluster, String member, ProgressLines lines)
      throws Exception {
    Admin admin = cluster.client().admin();
    CommandException unknown = null; // An attempt that may still take effect.
    while (true) {
      try {
        return cluster.write(() -> admin.promoteMember(member));
      } catch (CommandException e) {
        unknown = e.exitCode() == BalsaCommand.UNKNOWN ? e : unknown;
        CommandException failure = unknown == null ? e : unknown;
        boolean isBehind = e.is("conflict") || e.is("no-leader") || e.equals(unknown);
        // A managed cluster refuses for good.
        if (!isBehind || status(cluster).filter(MemberStatus::isManaged).isPresent()) {
          throw failure;
        }
        Membership members = cluster.await(() -> admin.members().otherwiseEmpty());
        MemberInfo found = members == null ? null : members.find(member).orElse(null);
        if (found == null || (!found.learner() && unknown == null)) {
          throw failure;
        }
        if (!found.learner()) { // The attempt with the unknown outcome has taken effect.
          return members;
        }
        lines.reached(e.getMessage());
        cluster.pause(ASK_AGAIN_MILLIS);
      }
    }
  }

  @Command(
      description = "Demote a voter to a learner. It keeps running and replicating.",
      footer = {"", Outcomes.HELP})
  int demote(
      @Parameters(paramLabel = MEMBER, description = MEMBER_HELP) String member,
      @Option(
              names = "--successor",
              paramLabel = "LEARNER",
              description = "Promote this learner in the same change.")
          String successor,
      @Option(names = JSON, description = JSON_HELP) boolean json)
      throws Exception {
    Membership members =
        change(
            admin ->
                successor == null
                    ? admin.demoteMember(member)
                    : admin.swapMembers(member, successor));
    String promoted = successor == null ? "" : ", and " + SafeText.line(successor) + " votes";
    Outcomes.print(
        spec,
        json,
        members.toJson(),
        "member " + SafeText.line(member) + " is a learner" + promoted);
    return BalsaCommand.OK;
  }

  @Command(
      description = "Change a member's peer URLs.",
      footer = {"", Outcomes.HELP})
  int update(
      @Parameters(paramLabel = MEMBER, description = MEMBER_HELP) String member,
      @Parameters(paramLabel = URLS, description = URLS_HELP) String urls,
      @Option(names = JSON, description = JSON_HELP) boolean json)
      throws Exception {
    Membership members = change(admin -> admin.updateMember(member, list(urls)));
    Outcomes.print(
        spec,
        json,
        members.toJson(),
        Text.format("member %s is reached at %s", SafeText.line(member), SafeText.line(urls)));
    return BalsaCommand.OK;
  }

  @Command(
      description = "Remove a member. Its process exits with code 0.",
      footer = {"", Outcomes.HELP})
  int remove(
      @Parameters(paramLabel = MEMBER, description = MEMBER_HELP) String member,
      @Option(names = "--force", description = "Remove it even if the cluster would lose quorum.")
          boolean force,
      @Option(names = JSON, description = JSON_HELP) boolean json)
      throws Exception {
    Membership members = change(admin -> admin.removeMember(member, force));
    Outcomes.print(spec, json, members.toJson(), "member " + SafeText.line(member) + " removed");
    return BalsaCommand.OK;
  }

  /** Empty if it is refused: it only adds to what a command knows. */
  private static Optional<MemberStatus> status(Cluster cluster) throws Exception {
    return cluster.await(
        () -> cluster.client().admin().status().map(Optional::of).otherwise(Optional.empty()));
  }

  /** As in the HTTP API. */
  private static JsonObject toJson(Membership cluster, Map<String, ManagedMember> roster) {
    JsonArray members = new JsonArray();
    for (MemberInfo member : cluster.members()) {
      ManagedMember managed = roster.get(member.id());
      members.add(
          managed == null
              ? member.toJson()
              : member.toJson().put("state", managed.state()).put("zone", managed.zone()));
    }
    return cluster.toJson().put("members", members);
  }

  private Membership change(Function<Admin, Future<Membership>> change) throws Exception {
    try (Cluster cluster = options.open(spec)) {
      return cluster.write(() -> change.apply(cluster.client().admin()));
    }
  }

  private static List<String> list(String urls) {
    return List.of(urls.split(","));
  }

  /** The command that starts the new member: it needs the addresses of all, also its own. */
  private static String start(Membership cluster, String name, String urls) {
    return Text.format(
        "%s server --name %s --listen-peer-urls %s --initial-cluster-state existing --initial-cluster %s",
        ThisProgram.command(),
        name,
        urls,
        cluster.members().stream()
            .map(member -> member.name() + "=" + member.peerUrls().get(0))
            .collect(Collectors.joining(",")));
  }

  private static List<String> table(
      Membership cluster, Map<String, ManagedMember> roster, boolean all) {
    Table plain = new Table("NAME", "ID", "ROLE", "PEER URLS", "CLIENT URLS");
    Table table = roster.isEmpty() ? plain : plain.with("STATE", "ZONE");
    int hidden = 0;
    for (MemberInfo member :
        cluster.members().stream().sorted(Comparator.comparing(MemberInfo::name)).toList()) {
      Optional<ManagedMember> managed = Optional.ofNullable(roster.get(member.id()));
      if (!all && managed.filter(ManagedMember::isGone).isPresent()) {
        hidden++;
        continue;
      }
      table.row(
          member.name(),
          member.id(),
          StatusCommand.role(member, cluster.leaderId()),
          joined(member.peerUrls()),
          joined(member.clientUrls()));
      if (!roster.isEmpty()) {
        table.extendRow(RosterText.cells(managed));
      }
    }
    List<String> lines = new ArrayList<>(table.lines());
    if (hidden > 0) {
      lines.add(RosterText.hiddenLearners(hidden));
    }
    return lines;
  }

  private static String joined(List<String> urls) {
    return urls.isEmpty() ? "-" : String.join(",", urls);
  }
}
