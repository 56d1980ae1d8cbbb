package io.balsa.jdk;

import io.balsa.BalsaOptions;
import io.balsa.config.TemporaryStore;
import io.balsa.data.Libraries;
import io.balsa.machine.Machine;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The settings of an embedded member. {@link #set} takes every flag of {@code balsa server}, except
 * those for logging and tracing; the other methods are shortcuts. Defaults are the server's, but
 * the memory budget is a quarter of the heap. Values are validated when the member starts.
 */
public final class MemberSettings {
  private static final Pattern DASHED = Pattern.compile("-([a-z])");

  private final JsonObject values;
  private final List<Machine<?, ?>> machines = new ArrayList<>();
  private Consumer<BalsaOptions> tls = options -> {};
  private Consumer<BalsaOptions> peerTls = options -> {};
  private Consumer<BalsaOptions> s3 = options -> {};

  /**
   * Creates the default settings: a single-member cluster in {@code ./balsa-data}, on ports 2379
   * and 2380.
   *
   * @throws IllegalStateException if the application has a Vert.x or Netty that is too old; never
   *     with {@code balsa-shaded}
   */
  public MemberSettings() {
    Libraries.checkForMember(); // Every member begins here, before Vert.x is loaded.
    values = new JsonObject();
  }

  /** Sets the member's name, unique in its cluster. */
  public MemberSettings name(String name) {
    return set("name", name);
  }

  /** Sets the directory for the member's data; created if it does not exist. */
  public MemberSettings dataDir(Path directory) {
    return set("dataDir", directory);
  }

  /**
   * Sets the URLs on which the member serves clients, metrics and the live page. With {@code none}
   * it opens no client port. A single member may use port 0 for an ephemeral port.
   */
  public MemberSettings listenClientUrls(String... urls) {
    return set("listenClientUrls", List.of(urls));
  }

  /**
   * Sets the URL on which the member listens for peers. A single member may use port 0 or {@code
   * none}.
   */
  public MemberSettings listenPeerUrl(String url) {
    return set("listenPeerUrls", url);
  }

  /**
   * Sets the founding members and their peer URLs, which must be the same on all of them: {@code
   * n1=http://...,n2=http://...}.
   */
  public MemberSettings initialCluster(String founders) {
    return set("initialCluster", founders);
  }

  /**
   * Lets the cluster manage its own members, so that all instances can have the same settings. The
   * first deployment also needs {@code set("found", date)}.
   *
   * @param seeds where the other instances are: hosts, {@code host:port} or peer URLs. A DNS name
   *     stands for all its addresses. None for Hazelcast discovery, or for a single member on
   *     loopback
   */
  public MemberSettings managed(String... seeds) {
    set("membership", "managed");
    return seeds.length == 0 ? this : set("seeds", List.of(seeds));
  }

  /**
   * Takes the client port's certificate and CAs from the application, in place of files. The
   * suppliers are called on Balsa's threads every second, and new connections use what they return.
   *
   * @param certificate the private key with its chain
   * @param trustStore the CAs of client certificates, which enable mutual TLS; null for none
   */
  public MemberSettings supplyTls(
      Supplier<KeyStore.PrivateKeyEntry> certificate, Supplier<KeyStore> trustStore) {
    Objects.requireNonNull(certificate, "certificate");
    tls = options -> options.supplyTls(certificate, trustStore);
    return this;
  }

  /** As {@link #supplyTls}, for the connections between members. */
  public MemberSettings supplyPeerTls(
      Supplier<KeyStore.PrivateKeyEntry> certificate, Supplier<KeyStore> trustStore) {
    Objects.requireNonNull(certificate, "certificate");
    peerTls = options -> options.supplyPeerTls(certificate, trustStore);
    return this;
  }

  /** Installs a state machine, or one more version of it. Every member needs the same machines. */
  public MemberSettings addMachine(Machine<?, ?> machine) {
    machines.add(Objects.requireNonNull(machine, "machine"));
    return this;
  }

  /**
   * Sets a setting by the name of its flag.
   *
   * @param name such as {@code election-timeout} or {@code electionTimeout}
   * @param value text as on the command line, or a number, boolean, {@link Duration}, {@link Path}
   *     or {@link Collection}
   * @throws IllegalArgumentException if there is no such setting
   */
  public MemberSettings set(String name, Object value) {
    String camel =
        DASHED
            .matcher(name.startsWith("--") ? name.substring(2) : name)
            .replaceAll(dashed -> dashed.group(1).toUpperCase(Locale.ROOT));
    // Resolves aliases, so that the last value wins.
    values.mergeIn(new BalsaOptions(new JsonObject().put(camel, text(value))).toJson());
    return this;
  }

  private static String text(Object value) {
    if (value instanceof Duration duration) {
      return TimeUnit.MILLISECONDS.convert(duration) + "ms";
    }
    if (value instanceof Collection<?> items) {
      return items.stream().map(MemberSettings::text).collect(Collectors.joining(","));
    }
    return value instanceof Object[] items ? text(List.of(items)) : value.toString();
  }

  /**
   * Supplies the client for a {@code backup-dir} or {@code restore-from} in an S3 bucket. Without
   * it, the member creates a client from the AWS SDK's own settings. The member does not close a
   * supplied client, which must stay open until the member has stopped.
   *
   * @param client a {@code software.amazon.awssdk.services.s3.S3Client}. The parameter has a
   *     general type because the SDK is optional
   */
  public MemberSettings supplyS3Client(AutoCloseable client) {
    Objects.requireNonNull(client, "client");
    s3 = options -> options.supplyS3Client(client);
    return this;
  }

  BalsaOptions options() {
    return options(values);
  }

  /** With other defaults, which have the data directory. */
  BalsaOptions options(TemporaryStore store) {
    if (values.containsKey("dataDir")) {
      throw new IllegalArgumentException(
          "dataDir: found '"
              + values.getValue("dataDir")
              + "', but a temporary member has its own");
    }
    return options(new JsonObject(store.defaults()).copy().mergeIn(values));
  }

  private BalsaOptions options(JsonObject json) {
    BalsaOptions options = new BalsaOptions(json);
    machines.forEach(options::addMachine);
    tls.andThen(peerTls).andThen(s3).accept(options);
    return options;
  }
}
