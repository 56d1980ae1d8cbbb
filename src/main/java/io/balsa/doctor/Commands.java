package io.balsa.doctor;

import io.balsa.data.Text;
import io.balsa.doctor.ClusterFacts.Member;
import io.balsa.doctor.ClusterFacts.Report;
import io.balsa.doctor.Finding.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Writes commands that can be pasted into a shell.
 *
 * @param balsa how this program is started there
 * @param url the client URL of a member that answers
 * @param access options for users and certificates; empty for none
 * @param isManaged whether the cluster manages its own members, and refuses to add or promote one
 */
public record Commands(String balsa, String url, List<String> access, boolean isManaged) {
  private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_./:@%+,=-]+");
  // Data that were kept before stay too.
  private static final String KEEP = "mv -T --backup=numbered ";

  public Commands {
    access = List.copyOf(access);
  }

  /** For a cluster in manual mode. */
  public Commands(String balsa, String url, List<String> access) {
    this(balsa, url, access, false);
  }

  /** The same commands for the mode of this cluster. */
  Commands suiting(ClusterFacts facts) {
    return new Commands(balsa, url, access, facts.isManaged());
  }

  /** The same commands for a member that answers and is not this one, best the leader. */
  Commands besides(ClusterFacts facts, String member) {
    Comparator<Report> isLeader =
        Comparator.comparing(report -> report.leader().equals(report.id()));
    return facts.reports().stream()
        .filter(report -> !report.id().equals(member) && !report.url().isEmpty())
        .max(isLeader)
        .map(report -> at(report.url()))
        .orElse(this);
  }

  /** The same commands for the member at this URL. */
  Commands at(String otherUrl) {
    return new Commands(balsa, otherUrl, access, isManaged);
  }

  /** The text as one word of a shell command. */
  public static String word(String text) {
    return PLAIN.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
  }

  Step remove(Member member) {
    return member("remove", member.reference());
  }

  /**
   * How a member gets its data from the others after it lost its own: under a new id, because it
   * would vote without what it has forgotten.
   *
   * @param dataDirs where it had them, with the member stopped; they are kept under another name
   */
  List<Step> replace(Member member, List<String> dataDirs) {
    List<Step> steps = new ArrayList<>();
    steps.add(remove(member));
    steps.addAll(join(member, dataDirs));
    return steps;
  }

  /** How a member that is not in the cluster any more joins it anew. */
  List<Step> join(Member member, List<String> dataDirs) {
    List<Step> steps = new ArrayList<>();
    for (String dataDir : dataDirs) {
      steps.add(Step.run(KEEP + word(dataDir + "/member") + " " + word(dataDir + "/member.old")));
    }
    if (isManaged) {
      steps.add(
          Step.todo(Text.format("Start %s: it joins as a new member by itself", member.name())));
      return steps;
    }
    steps.add(member("add", member.name(), String.join(",", member.peerUrls())));
    steps.add(
        Step.todo(Text.format("Start %s with --initial-cluster-state existing", member.label())));
    steps.add(member("promote --wait", member.name()));
    return steps;
  }

  /** How the data of a stopped survivor become a cluster of their own. */
  Step recover(String dataDir) {
    return Step.run(balsa + " recover " + (dataDir.isEmpty() ? "DATA-DIR" : word(dataDir)));
  }

  /** A subcommand of {@code balsa machine}, with its options. */
  Step machine(String command, String name) {
    return client("machine " + command, name);
  }

  private Step member(String command, String name, String... more) {
    return client("member " + command, name, more);
  }

  private Step client(String command, String name, String... more) {
    List<String> words = new ArrayList<>(List.of(balsa, command, "--endpoints"));
    Stream.concat(Stream.of(url), access.stream()).map(Commands::word).forEach(words::add);
    if (name.startsWith("-")) {
      words.add("--"); // No option follows.
    }
    Stream.concat(Stream.of(name), Stream.of(more)).map(Commands::word).forEach(words::add);
    return Step.run(String.join(" ", words));
  }
}
