package io.balsa.doctor;

import io.balsa.doctor.ClusterFacts.Member;
import io.balsa.doctor.Finding.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Writes commands that can be pasted into a shell.
 *
 * @param balsa how this program is started there
 * @param urlOption the option that takes the URL
 * @param url the URL of a member that answers
 * @param access options for users and certificates; empty for none
 */
public record Commands(String balsa, String urlOption, String url, List<String> access)
    implements Tools {
  private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_./:@%+,=-]+");
  // Data that were kept before stay too.
  private static final String KEEP = "mv -T --backup=numbered ";

  public Commands {
    access = List.copyOf(access);
  }

  /** With a client URL. */
  public Commands(String balsa, String url, List<String> access) {
    this(balsa, "--endpoints", url, access);
  }

  /** The text as one word of a shell command. */
  public static String word(String text) {
    return PLAIN.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
  }

  @Override
  public Tools at(String otherUrl) {
    return new Commands(balsa, urlOption, otherUrl, access);
  }

  @Override
  public Step remove(Member member) {
    return member("remove", member.reference());
  }

  @Override
  public Step addLearner(Member member) {
    return member("add", member.name(), String.join(",", member.peerUrls()));
  }

  @Override
  public Step promote(Member member) {
    return member("promote --wait", member.name());
  }

  @Override
  public Step moveAside(String dataDir) {
    return Step.run(KEEP + word(dataDir + "/member") + " " + word(dataDir + "/member.old"));
  }

  @Override
  public Optional<Step> recover(String dataDir) {
    return Optional.of(
        Step.run(balsa + " recover " + (dataDir.isEmpty() ? "DATA-DIR" : word(dataDir))));
  }

  @Override
  public Step explainFailedStart() {
    return Step.todo("If it exits again, check its data directory: " + balsa + " doctor DATA-DIR");
  }

  @Override
  public List<Step> unpark(List<String> machines) {
    List<Step> steps = new ArrayList<>();
    machines.forEach(machine -> steps.add(client("machine parked", machine)));
    steps.add(
        Step.todo(
            "Fix the cause, then retry the timers. Discard those that must not run with balsa machine drop"));
    machines.forEach(machine -> steps.add(client("machine retry --all", machine)));
    return steps;
  }

  @Override
  public String machineRemoval() {
    return "balsa machine remove";
  }

  /** Shows the record of a job. */
  public Step showJob(String name) {
    return client("job list", name);
  }

  private Step member(String command, String name, String... more) {
    return client("member " + command, name, more);
  }

  private Step client(String command, String name, String... more) {
    List<String> words = new ArrayList<>(List.of(balsa, command, urlOption));
    Stream.concat(Stream.of(url), access.stream()).map(Commands::word).forEach(words::add);
    if (name.startsWith("-")) {
      words.add("--"); // No option follows.
    }
    Stream.concat(Stream.of(name), Stream.of(more)).map(Commands::word).forEach(words::add);
    return Step.run(String.join(" ", words));
  }
}
