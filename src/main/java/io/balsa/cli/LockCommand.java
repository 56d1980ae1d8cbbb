package io.balsa.cli;

import io.balsa.client.Condition;
import io.balsa.client.ErrorKinds;
import io.balsa.client.KeyValue;
import io.balsa.client.Operation;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.client.lock.Holders;
import io.balsa.client.recipe.RecipeKeys;
import io.balsa.data.Names;
import io.balsa.data.Text;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code balsa lock}, which lists the holders and waiters of locks, semaphores and
 * elections, and can force their release.
 */
@Command(
    name = "lock",
    description = "List and break the locks, semaphores and elections of Java clients.")
final class LockCommand {
  private static final String NAME = "NAME";
  private static final String JSON = "--json";
  private static final String JSON_HELP = "Print JSON.";
  private static final String ELECTION = "--election";
  private static final String SEMAPHORE = "--semaphore";
  // The prefix of a job's lock. The lock named job/x is listed as job%2Fx, so the two differ.
  private static final String JOB = "job/";
  private static final String JOB_LOCK = "lock/";

  @Spec private CommandSpec spec;
  private final ClusterOptions options;
  private final Streams streams;

  LockCommand(ClusterOptions options, Streams streams) {
    this.options = options;
    this.streams = streams;
  }

  @Command(
      description = {
        "List the holders and waiters of all locks, or of one.",
        "Names are listed as they are stored: the lock orders/42 as orders%%2F42.",
        "A job's lock is listed as job/NAME, if the user may read it."
      })
  int list(
      @Parameters(paramLabel = NAME, arity = "0..1", description = "Name of a lock or a job.")
          String name,
      @Option(names = ELECTION, description = "List elections instead.") boolean isElection,
      @Option(names = SEMAPHORE, description = "List semaphores instead.") boolean isSemaphore,
      @Option(names = JSON, description = JSON_HELP) boolean json)
      throws Exception {
    Table table = new Table(NAME, "STATE", "TOKEN", "LEASE", "VALUE");
    JsonArray rows = new JsonArray();
    String root = root(isElection, isSemaphore);
    try (Cluster cluster = options.open(spec)) {
      locks(cluster, root, name)
          .forEach(
              (lock, keys) -> {
                int holders = new Holders(keys).count();
                for (int i = 0; i < keys.size(); i++) {
                  KeyValue key = keys.get(i);
                  String state = i < holders ? "holds" : "waits";
                  rows.add(describe(lock, key).put("state", state));
                  table.row(
                      SafeText.line(lock),
                      state,
                      Long.toString(key.createRevision()),
                      Objects.toString(key.leaseId(), "-"),
                      SafeText.line(key.text()));
                }
              });
    }
    PrintWriter out = spec.commandLine().getOut();
    (json ? List.of(JsonObject.of("keys", rows).encode()) : table.lines()).forEach(out::println);
    return BalsaCommand.OK;
  }

  @Command(
      name = "break",
      description = {
        "Take a lock from its holder, and notify the holder. Asks for confirmation.",
        "A job's lock is job/NAME, or just NAME if nobody holds a lock of that name."
      },
      footer = {"", Outcomes.HELP})
  int breakLock(
      @Parameters(paramLabel = NAME, description = "Name of the lock.") String name,
      @Option(names = ELECTION, description = "Depose an election's leader.") boolean isElection,
      @Option(names = SEMAPHORE, description = "Take the oldest permit.") boolean isSemaphore,
      @Option(names = Confirmation.OPTION, description = Confirmation.HELP) boolean yes,
      @Option(names = JSON, description = JSON_HELP) boolean json)
      throws Exception {
    String root = root(isElection, isSemaphore);
    try (Cluster cluster = options.open(spec)) {
      Map<String, List<KeyValue>> found = locks(cluster, root, name);
      String lock =
          found.keySet().stream()
              .min(Comparator.comparing(each -> each.startsWith(JOB))) // A job's lock comes last.
              .orElseThrow(() -> CommandException.unmet("nobody holds " + SafeText.line(name)));
      String shown = SafeText.line(lock);
      KeyValue holder = found.get(lock).get(0);
      String who = SafeText.line(holder.text());
      if (!yes) {
        PrintWriter prompt = spec.commandLine().getErr(); // Standard output may be JSON.
        prompt.println(
            Text.format("%s holds %s, and may go on working beside its successor.", who, shown));
        Confirmation.require(streams, prompt);
      }
      Txn txn =
          new Txn()
              .when(Condition.createRevisionIs(holder.keyText(), holder.createRevision()))
              .then(Operation.delete(holder.keyText()));
      TxnResult done = cluster.write(() -> cluster.client().txn(txn));
      if (!done.succeeded()) {
        throw CommandException.unmet(Text.format("%s no longer holds %s", who, shown));
      }
      Outcomes.print(
          spec, json, describe(lock, holder), Text.format("%s taken from %s", shown, who));
    }
    return BalsaCommand.OK;
  }

  private String root(boolean isElection, boolean isSemaphore) {
    if (isElection && isSemaphore) {
      throw new ParameterException(
          spec.commandLine(), ELECTION + " cannot be combined with " + SEMAPHORE);
    }
    return isElection
        ? RecipeKeys.ELECTIONS
        : isSemaphore ? RecipeKeys.SEMAPHORES : RecipeKeys.LOCKS;
  }

  private static JsonObject describe(String name, KeyValue key) {
    return JsonObject.of(
        "name", name, "token", key.createRevision(), "lease", key.leaseId(), "value", key.text());
  }

  /**
   * Returns the keys of each lock, oldest first. Job locks are included with the plain locks.
   *
   * @param name the lock's name, or null for all locks
   */
  private static Map<String, List<KeyValue>> locks(Cluster cluster, String root, String name)
      throws Exception {
    boolean hasJobs = root.equals(RecipeKeys.LOCKS);
    if (hasJobs && name != null && name.startsWith(JOB)) {
      return jobLocks(cluster, name.substring(JOB.length()));
    }
    String stored = name == null ? null : RecipeKeys.storedName(name);
    Map<String, List<KeyValue>> locks = plainLocks(cluster, root, stored);
    if (name != null && locks.isEmpty() && (!name.equals(stored) || name.contains("\\"))) {
      // The list also prints names that the mapping does not find: SafeText escapes invisible
      // characters, and an HTTP client may have put an unescaped name into its key.
      locks.putAll(ifPermitted(() -> plainLocks(cluster, root, null)));
      locks.keySet().removeIf(lock -> !lock.equals(name) && !SafeText.line(lock).equals(name));
    }
    if (hasJobs && (name == null || Names.isName(name))) {
      locks.putAll(ifPermitted(() -> jobLocks(cluster, name)));
    }
    return locks;
  }

  /** Returns the locks that a search finds, or none if the user may not read its keys. */
  private static Map<String, List<KeyValue>> ifPermitted(
      Callable<Map<String, List<KeyValue>>> search) throws Exception {
    try {
      return search.call();
    } catch (CommandException e) {
      if (!e.is(ErrorKinds.PERMISSION_DENIED)) {
        throw e;
      }
      return Map.of();
    }
  }

  private static Map<String, List<KeyValue>> plainLocks(Cluster cluster, String root, String stored)
      throws CommandException, InterruptedException {
    return queues(
        cluster,
        stored == null ? root : root + stored + "/",
        key -> key.substring(root.length()).split("/", 2)[0]);
  }

  private static Map<String, List<KeyValue>> jobLocks(Cluster cluster, String job)
      throws CommandException, InterruptedException {
    return queues(
        cluster,
        job == null ? RecipeKeys.JOBS : RecipeKeys.JOBS + job + "/" + JOB_LOCK,
        key -> {
          String[] parts = key.substring(RecipeKeys.JOBS.length()).split("/", 2);
          return parts.length == 2 && parts[1].startsWith(JOB_LOCK) ? JOB + parts[0] : null;
        });
  }

  /**
   * Reads the keys with a prefix, and groups them by lock.
   *
   * @param lockOf returns the name of a key's lock, or null if the key belongs to no lock
   */
  private static Map<String, List<KeyValue>> queues(
      Cluster cluster, String prefix, UnaryOperator<String> lockOf)
      throws CommandException, InterruptedException {
    Map<String, List<KeyValue>> queues = new TreeMap<>();
    cluster.follow(
        cluster.client().scan(prefix),
        false,
        key -> {
          String lock = lockOf.apply(key.keyText());
          if (lock != null) {
            queues.computeIfAbsent(lock, none -> new ArrayList<>()).add(key);
          }
          return true;
        });
    queues.values().forEach(keys -> keys.sort(Comparator.comparingLong(KeyValue::createRevision)));
    return queues;
  }
}
