package io.balsa.doctor;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What was seen of a cluster at one moment.
 *
 * @param members as the most recent report lists them; empty if nobody answers
 * @param reports of the processes that answered, each once
 * @param silences of the URLs that did not
 * @param waiting the managed processes that answered, but are no members yet
 */
public record ClusterFacts(
    List<Member> members, List<Report> reports, List<Silence> silences, List<Waiting> waiting) {
  public ClusterFacts {
    members = List.copyOf(members);
    reports = List.copyOf(reports);
    silences = List.copyOf(silences);
    waiting = List.copyOf(waiting);
  }

  /** No process waits. */
  public ClusterFacts(List<Member> members, List<Report> reports, List<Silence> silences) {
    this(members, reports, silences, List.of());
  }

  /**
   * A managed process that waits to found or join a cluster, and why.
   *
   * @param url empty if it is the reader's own process
   */
  public record Waiting(String url, String name, String reason) {
    /** Of the warning that it gives, and of the finding. */
    public static final String NAME = "waiting";
  }

  /**
   * A member as the log knows it.
   *
   * @param clientUrls empty if it has never started, or has no client port
   * @param lacksClientPort whether it has started without one
   * @param isManaged whether it runs, or last ran, in managed mode; its name may then repeat
   * @param isGone whether it is a stopped or absent learner, which is normal
   */
  public record Member(
      String id,
      String name,
      List<String> peerUrls,
      List<String> clientUrls,
      boolean lacksClientPort,
      boolean learner,
      boolean isManaged,
      boolean isGone) {
    public Member {
      peerUrls = List.copyOf(peerUrls);
      clientUrls = List.copyOf(clientUrls);
    }

    /** A member in manual mode. */
    public Member(
        String id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner) {
      this(id, name, peerUrls, clientUrls, false, learner, false, false);
    }

    boolean hasStarted() {
      return lacksClientPort || !clientUrls.isEmpty();
    }

    /** How people call it. */
    String label() {
      return name.isEmpty() ? id : isManaged ? name + " (" + id + ")" : name;
    }

    /** How commands call it. */
    String reference() {
      return name.isEmpty() || isManaged ? id : name;
    }
  }

  /**
   * What a process says of itself.
   *
   * @param url a client URL at which it answers; empty if it was asked in its own process, or
   *     through a peer
   * @param startedMillis when the process started; 0 if unknown
   * @param clockAheadMillis how far its clock is ahead of ours; empty if unknown
   * @param leader the id of the leader that it follows; empty for none
   * @param failuresTolerated -1 if it reaches no quorum
   * @param instancesMin its setting {@code min-instances}; empty if it does not report one
   * @param backups the file names of the newest backups that it knows of
   * @param notReady why it should get no traffic
   */
  public record Report(
      String url,
      String clusterId,
      String peerClusterId,
      String id,
      String name,
      String version,
      String dataDir,
      String listenPeerUrl,
      long startedMillis,
      Optional<Long> clockAheadMillis,
      String leader,
      long commitIndex,
      long appliedIndex,
      long revision,
      long quotaBytes,
      List<Progress> progress,
      List<Link> links,
      OptionalInt failuresTolerated,
      Optional<Integer> instancesMin,
      List<Silent> silent,
      List<Foreign> foreign,
      Hashes hashes,
      List<String> backups,
      List<Warning> warnings,
      List<NotReady> notReady) {
    public Report {
      progress = List.copyOf(progress);
      links = List.copyOf(links);
      silent = List.copyOf(silent);
      foreign = List.copyOf(foreign);
      backups = List.copyOf(backups);
      warnings = List.copyOf(warnings);
      notReady = List.copyOf(notReady);
    }

    /** Whether the reporting member has failed to connect to the given member. */
    boolean isCutOffFrom(Member member) {
      return links.stream()
          .anyMatch(link -> link.id().equals(member.id()) && !link.trouble().isEmpty());
    }
  }

  /** A member as its leader sees it. */
  public record Progress(String id, long match, boolean recentActive) {}

  /**
   * A connection from the reporting member to another one.
   *
   * @param trouble why it is not connected; empty if it is
   * @param cause the kind of that failure
   */
  public record Link(String id, String url, String trouble, Trouble cause) {}

  /**
   * A reason why a member should get no traffic, with a code for programs and a text for people.
   */
  public record NotReady(String code, String text) {
    public static final String NOT_VOTER = "not-voter";
    public static final String NO_LEADER = "no-leader";
    public static final String MACHINE_STUCK = "machine-stuck";
  }

  /**
   * A member that the reporting one does not reach.
   *
   * @param sinceMillis when the silence began, by the reporting member's clock; 0 if unknown
   * @param durationMillis how long the silence had lasted at the time of the report; 0 if unknown
   */
  public record Silent(String id, long sinceMillis, long durationMillis) {}

  /** A member of another cluster that was recently in contact with the reporting one. */
  public record Foreign(String peerClusterId, String name) {}

  /**
   * What a member knows from the comparison of state hashes.
   *
   * @param diverged the index since which a member differs from the majority, by its id
   * @param undecided whether hashes differ and no majority agrees on one
   */
  public record Hashes(Map<String, Long> diverged, boolean undecided) {
    /** No difference is known. */
    public static final Hashes EQUAL = new Hashes(Map.of(), false);

    public Hashes {
      diverged = Map.copyOf(diverged);
    }
  }

  /**
   * A problem that a member sees itself.
   *
   * @param kind tells the cases of one name apart; empty if the name has only one
   * @param condition the detail without the member's advice, if the member separates the two
   * @param machines the state machines that the warning is about
   * @param command the ID of a command that does not return; otherwise empty
   */
  public record Warning(
      String name,
      String detail,
      String kind,
      String condition,
      List<String> machines,
      String command) {
    public Warning {
      machines = List.copyOf(machines);
    }
  }

  /**
   * A URL that did not answer as a member does.
   *
   * @param reason a phrase that follows the URL in a sentence
   */
  public record Silence(String url, String reason, Trouble cause) {}

  /**
   * How many more voters may fail; -1 without a quorum. It is the leader's figure, or else the best
   * one. Empty if no member reports one, or if those that answer are not of one cluster.
   */
  public OptionalInt failuresTolerated() {
    if (ForeignChecks.clusters(reports).size() > 1) {
      return OptionalInt.empty();
    }
    return leader()
        .map(Report::failuresTolerated)
        .filter(OptionalInt::isPresent)
        .orElseGet(
            () -> reports.stream().flatMapToInt(each -> each.failuresTolerated().stream()).max());
  }

  /** The members that should run. */
  public List<Member> expected() {
    return members.stream().filter(member -> !member.isGone()).toList();
  }

  /** Names the members that advertise a client URL, but whose status did not come from a URL. */
  public List<String> relayedMembers() {
    return expected().stream()
        .filter(member -> !member.clientUrls().isEmpty())
        .flatMap(member -> report(member).stream())
        .filter(report -> report.url().isEmpty())
        .map(this::label)
        .toList();
  }

  /** Whether the cluster manages its own members. */
  boolean isManaged() {
    return !members.isEmpty()
        && members.stream().allMatch(member -> member.learner() || member.isManaged());
  }

  /** What the member says of itself, if it answers. */
  Optional<Report> report(Member member) {
    return reports.stream().filter(report -> report.id().equals(member.id())).findFirst();
  }

  /** The members that should run, and do not answer. */
  List<Member> silent() {
    return expected().stream().filter(member -> report(member).isEmpty()).toList();
  }

  /** Why a member does not answer; empty if it was not asked. */
  String silence(Member member) {
    return silenceOf(member).map(Silence::reason).orElse("");
  }

  /** Returns the kind of the member's {@link #silence}, which is {@code OTHER} if there is none. */
  Trouble trouble(Member member) {
    return silenceOf(member).map(Silence::cause).orElse(Trouble.OTHER);
  }

  private Optional<Silence> silenceOf(Member member) {
    return silences.stream()
        .filter(silence -> member.clientUrls().contains(silence.url()))
        .findFirst();
  }

  /** Whether only its peers could tell of this member, because no client URL of it was asked. */
  boolean isUnasked(Member member) {
    return report(member).isEmpty() && silence(member).isEmpty();
  }

  /** Whether a member has not answered in time, though its peers show a sign of its life. */
  public boolean hasLiveMemberWithoutAnswer() {
    return members.stream().anyMatch(member -> Liveness.of(this, member) == Liveness.SLOW);
  }

  /**
   * The members that were asked directly, if none of them can connect to this member, and so none
   * can fetch its status. Otherwise the result is empty.
   */
  List<Report> relaysCutOffFrom(Member member) {
    List<Report> relays =
        reports.stream()
            // The first report never comes through a peer, but has no URL in an embedded member.
            .filter(report -> !report.url().isEmpty() || report.equals(reports.get(0)))
            .toList();
    return relays.stream().allMatch(relay -> relay.isCutOffFrom(member)) ? relays : List.of();
  }

  /** The links of the reporting members to this one. */
  List<Link> linksTo(String id) {
    return reports.stream()
        .flatMap(report -> report.links().stream())
        .filter(link -> link.id().equals(id))
        .toList();
  }

  /** The name of a process, with its id if another member has that name too. */
  String label(Report report) {
    boolean isAmbiguous =
        Stream.concat(
                members.stream().filter(each -> each.name().equals(report.name())).map(Member::id),
                reports.stream().filter(each -> each.name().equals(report.name())).map(Report::id))
            .anyMatch(id -> !id.equals(report.id()));
    return isAmbiguous ? report.name() + " (" + report.id() + ")" : report.name();
  }

  String labels(List<Report> processes) {
    return processes.stream().map(this::label).collect(Collectors.joining(" and "));
  }

  /** The member that leads by its own word. */
  Optional<Report> leader() {
    return reports.stream().filter(report -> report.leader().equals(report.id())).findFirst();
  }

  /** Whether writes have somebody to go to. */
  boolean serves() {
    return reports.stream().anyMatch(report -> !report.leader().isEmpty());
  }
}
