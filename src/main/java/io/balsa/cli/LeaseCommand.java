package io.balsa.cli;

import io.balsa.config.BadSettingException;
import io.balsa.config.Setting;
import io.balsa.data.Text;
import io.balsa.protocol.RequestKind;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code balsa lease}. */
@Command(
    name = "lease",
    description = {
      "Grant, renew, list and revoke leases. A lease's keys are deleted when it expires.",
      "See also: balsa put --lease"
    })
final class LeaseCommand {

  private static final String ID = "ID";
  private static final String SECONDS = "SECONDS";
  private static final String ID_HELP = "Lease ID.";
  private static final String JSON = "--json";
  private static final String JSON_HELP = "Print JSON.";

  @Spec private CommandSpec spec;

  private final ClusterOptions options;

  LeaseCommand(ClusterOptions options) {
    this.options = options;
  }

  @Command(description = "List all leases.")
  int list(@Option(names = JSON, description = JSON_HELP) boolean json) throws Exception {
    JsonObject leases = read(RequestKind.LEASES, new JsonObject());
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(leases.encode());
      return BalsaCommand.OK;
    }
    Table table = new Table(ID, "TTL", "REMAINING");
    for (Object each : leases.getJsonArray("leases")) {
      JsonObject lease = (JsonObject) each;
      table.row(
          lease.getString("id"),
          lease.getLong("ttlSeconds") + " s",
          lease.getLong("remainingSeconds") + " s");
    }
    table.lines().forEach(out::println);
    return BalsaCommand.OK;
  }

  @Command(
      description = "Grant a lease.",
      footer = {"", Outcomes.HELP})
  int grant(
      @Parameters(
              paramLabel = SECONDS,
              description = "Time to live, such as 60, 60s or 5m. The cluster may raise it.")
          String ttl,
      @Option(names = JSON, description = JSON_HELP) boolean json)
      throws Exception {
    JsonObject lease =
        write(RequestKind.LEASE_GRANT, JsonObject.of("ttlSeconds", seconds(SECONDS, ttl)));
    Outcomes.print(spec, json, lease, text(lease));
    return BalsaCommand.OK;
  }

  @Command(description = "Show a lease's remaining TTL and its keys.")
  int ttl(
      @Parameters(paramLabel = ID, description = ID_HELP) String id,
      @Option(names = JSON, description = JSON_HELP) boolean json)
      throws Exception {
    JsonObject lease = read(RequestKind.LEASE_GET, JsonObject.of("id", id));
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(lease.encode());
      return BalsaCommand.OK;
    }
    out.println(text(lease));
    lease
        .getJsonArray("keys", new JsonArray())
        .forEach(key -> out.println("key " + SafeText.line(String.valueOf(key))));
    lease.getJsonArray("keysBase64", new JsonArray()).forEach(key -> out.println("base64 " + key));
    return BalsaCommand.OK;
  }

  @Command(
      name = "keep-alive",
      description = "Renew a lease until this command is interrupted or the lease is lost.",
      footer = {"", Outcomes.HELP})
  int keepAlive(
      @Parameters(paramLabel = ID, description = ID_HELP) String id,
      @Option(names = "--once", description = "Renew it once.") boolean once,
      @Option(names = JSON, description = "Print JSON, one line per renewal.") boolean json)
      throws Exception {
    PrintWriter out = spec.commandLine().getOut();
    try (Cluster cluster = options.open(spec)) {
      cluster.follow(
          cluster.client().keepAlive(id),
          true,
          renewed -> {
            JsonObject lease = renewed.toJson().put("keys", new JsonArray()); // As over HTTP.
            Outcomes.print(spec, json, lease, text(lease));
            return !once && !out.checkError();
          });
    }
    return BalsaCommand.OK;
  }

  @Command(
      description = "Revoke a lease and delete its keys.",
      footer = {"", Outcomes.HELP})
  int revoke(
      @Parameters(paramLabel = ID, description = ID_HELP) String id,
      @Option(names = JSON, description = JSON_HELP) boolean json)
      throws Exception {
    JsonObject revoked = write(RequestKind.LEASE_REVOKE, JsonObject.of("id", id));
    Outcomes.print(spec, json, revoked, Text.format("lease %s revoked", SafeText.line(id)));
    return BalsaCommand.OK;
  }

  /** A number of seconds, or a duration as in flags, which is rounded up. */
  static long seconds(String name, String text) throws BadSettingException {
    if (text.matches("-?[0-9]{1,18}")) {
      if (Long.parseLong(text) < 1) {
        throw BadSettingException.of(name, text, "must be 1 or more");
      }
      return Long.parseLong(text);
    }
    try {
      long millis =
          new Setting(name, text, true)
              .millis(Duration.ofMillis(1), Duration.ofMillis(Long.MAX_VALUE));
      return (millis - 1) / 1_000 + 1;
    } catch (BadSettingException e) { // Its rule takes a plain number for milliseconds.
      throw BadSettingException.of(
          name, text, "must be a whole number of seconds, or a duration such as 60s or 5m");
    }
  }

  private JsonObject read(RequestKind kind, JsonObject request) throws Exception {
    try (Cluster cluster = options.open(spec)) {
      return cluster.read(() -> cluster.commands().read(kind, request));
    }
  }

  /** Below the client, whose leases end with it: these outlive the command. */
  private JsonObject write(RequestKind kind, JsonObject request) throws Exception {
    try (Cluster cluster = options.open(spec)) {
      return cluster.write(() -> cluster.commands().write(kind, request));
    }
  }

  private static String text(JsonObject lease) {
    return Text.format(
        "lease %s, %d of %d s remain",
        lease.getString("id"), lease.getLong("remainingSeconds"), lease.getLong("ttlSeconds"));
  }
}
