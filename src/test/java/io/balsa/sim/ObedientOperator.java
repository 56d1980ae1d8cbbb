package io.balsa.sim;

import io.balsa.engine.RecoveryRequest;
import io.balsa.engine.RestoreRequest;
import io.balsa.engine.request.Reply.Warning;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Simulates an operator who reads one instance's messages and follows their advice to the letter.
 * The operator assumes that any condition in the advice holds, such as "if they are lost for good".
 * Given a choice, the operator picks the newest backup and the newest cluster.
 */
final class ObedientOperator {
  private static final int RESTORES_MAX = 3;

  private record Rule(Pattern advice, BiConsumer<SimHost, Matcher> action) {}

  private final ManagedWorld world;
  private final List<Rule> rules;

  ObedientOperator(ManagedWorld world) {
    this.world = world;
    this.rules =
        List.of(
            rule("give this instance their settings", (host, found) -> shareSecret()),
            rule("to join a cluster, set seeds", (host, found) -> reconfigure(host)),
            rule("give this instance restore-from=(\\S+)@(\\S+)", this::orderOne),
            rule("move the contents of its data directory", (host, found) -> setAside(host)),
            rule("stop all instances of the other", (host, found) -> keepNewest()),
            rule("give all instances recover=([^,]+),", (host, found) -> recover(found.group(1))),
            rule("to cancel the recovery", (host, found) -> cancelRecovery()),
            rule(
                "start them with restore-from=(\\S+)@([0-9-]+)",
                (host, found) -> restoreOverAll(parse(found))),
            rule("move the folder member out of", (host, found) -> setAside(host)),
            rule("move the contents of every data directory", (host, found) -> setAllAside()),
            rule("restore-from=(/\\S+)@([0-9-]+)", (host, found) -> restore(parse(found))),
            rule(
                "to begin a new, empty cluster, set found=([0-9-]+)",
                (host, found) -> found(found.group(1))),
            rule(
                "\\b(empty|delete) (the|every|their) data director",
                (host, found) -> {
                  throw new Violation(host.name + " advises to destroy data");
                }));
  }

  private static Rule rule(String advice, BiConsumer<SimHost, Matcher> action) {
    return new Rule(Pattern.compile(advice), action);
  }

  /** Returns a restore request dated {@code days} days from today. */
  static Optional<RestoreRequest> orderFor(ManagedWorld world, String path, int days) {
    String date = RestoreRequest.dayOf(world.wallMillis()).plusDays(days).toString();
    return Optional.of(new RestoreRequest(path, endOf(date), true));
  }

  static long endOf(String date) {
    return date.equals("always")
        ? RestoreRequest.ALWAYS
        : (LocalDate.parse(date).toEpochDay() + 1) * ManagedWorld.DAY_MILLIS;
  }

  static RestoreRequest parse(Matcher found) {
    return new RestoreRequest(found.group(1), endOf(found.group(2)), true);
  }

  /** Returns the instance's warnings, or else its reason for waiting. */
  static String says(SimHost host) {
    if (host.process == null) {
      return "";
    }
    return host.engine() == null || !host.engine().isRunning()
        ? host.process.waitingFor
        : Stream.of(Warning.NO_QUORUM, Warning.FOREIGN_CLUSTER)
            .flatMap(name -> Statuses.warning(host.engine().status(), name).stream())
            .findFirst()
            .orElse("");
  }

  /** Does what the instance advises, if anything. */
  void obey(SimHost host) {
    String text = says(host);
    for (Rule rule : rules) {
      Matcher found = rule.advice().matcher(text);
      if (found.find()) {
        world.note("a person follows %s: %s".formatted(host.name, text));
        world.count("advice followed");
        rule.action().accept(host, found);
        return;
      }
    }
  }

  /** Replaces the instances that have no data, and leaves the others as they run. */
  void rollOut() {
    world.reconfigure(world.hosts);
    List<SimHost> empty = world.wanted().stream().filter(host -> host.disk.clusterId == 0).toList();
    (empty.isEmpty() ? world.wanted() : empty)
        .forEach(host -> host.restartInOrder(world.millis(3_000)));
  }

  void restore(RestoreRequest order) {
    world.restore = Optional.of(order);
    rollOut();
  }

  private void recover(String order) {
    world.recovery = RecoveryRequest.parse(order);
    world.rescues.judgeAdvice(world.recovery.orElseThrow());
    rollOut();
  }

  private void found(String date) {
    world.foundsUntilMillis = endOf(date);
    rollOut();
  }

  private void orderOne(SimHost host, Matcher found) {
    world.restore = Optional.of(parse(found));
    reconfigure(host);
  }

  private void reconfigure(SimHost host) {
    world.reconfigure(List.of(host));
    host.isSeed = true;
    host.restartInOrder(0);
  }

  private void shareSecret() {
    for (SimHost host : world.wanted()) {
      if (!host.secret.isEmpty()) {
        host.secret = "";
        host.restartInOrder(0);
      }
    }
  }

  private void setAside(SimHost host) {
    world.wipe(host);
  }

  private void setAllAside() {
    restoreOverAll(orderFor(world, SimBackups.DIRECTORY, 1).orElseThrow());
  }

  private void restoreOverAll(RestoreRequest order) {
    world.wanted().forEach(this::setAside);
    restore(order);
  }

  private void cancelRecovery() {
    world.recovery = Optional.empty();
    world.reconfigure(world.hosts);
    world.wanted().forEach(host -> host.restartInOrder(world.millis(3_000)));
  }

  /** Chooses the older of two clusters, and takes only the steps that its member names. */
  void keepClusterOf(SimHost member) {
    String advice = says(member);
    long kept = member.disk.clusterId;
    List<SimHost> others =
        world.wanted().stream().filter(host -> host.disk.clusterId != kept).toList();
    long otherRevision = revisionOf(others.get(0));
    int writeGapMillis = world.writeGapMillis;
    world.writeGapMillis = 0;
    others.forEach(SimHost::stop);
    Matcher file = Pattern.compile("delete the file (\\S+)").matcher(advice);
    if (file.find()) {
      world.wanted().forEach(host -> restartWithout(host, file.group(1)));
    }
    world.wanted().forEach(world::awaitReady);
    others.forEach(this::setAside);
    for (int round = 0;
        round < RESTORES_MAX
            && advice.contains("save a fresh backup")
            && revisionOf(member) <= otherRevision;
        round++) {
      SimBackups.Taken fresh = world.volume.take(member).orElseThrow();
      world.volume.shared.add(fresh);
      restoreOverAll(orderFor(world, fresh.facts().path(), 1).orElseThrow());
      world.settle();
    }
    world.writeGapMillis = writeGapMillis;
  }

  private static long revisionOf(SimHost host) {
    return host.engine().state().store().revision();
  }

  private static void restartWithout(SimHost host, String file) {
    host.restart();
    try {
      host.disk.files.delete(SimDisk.DIRECTORY.resolve(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void keepNewest() {
    world.wanted().stream()
        .filter(host -> host.disk.clusterId != 0 && host.disk.clusterId != world.clusterId())
        .forEach(this::setAside);
  }
}
