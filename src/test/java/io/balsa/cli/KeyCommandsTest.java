package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Ports;
import io.balsa.kit.TempMember;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code get}, {@code put} and {@code del}, with one member. */
class KeyCommandsTest {
  @TempDir static Path dir;
  @TempMember private static MemberCommands member;

  private static void assertEnds(Console console, int exitCode, String lastLine) {
    assertThat(console).isEqualTo(new Console(exitCode, "", "balsa: " + lastLine + "\n"));
  }

  @Test
  void aValueComesBackAsItWasWritten() {
    assertThat(member.run("put", "plain", "hello").out())
        .matches("applied: revision \\d+, version 1\\R");
    assertThat(member.run("get", "plain")).isEqualTo(new Console(0, "hello", ""));
    member.put("odd/../key +?%#é", "-5");
    assertThat(member.run("get", "odd/../key +?%#é").out()).isEqualTo("-5");
    member.put("empty", "");
    assertThat(member.run("get", "empty")).isEqualTo(new Console(0, "", ""));
  }

  @Test
  void aValueCanBeAFileOrStandardInput() throws Exception {
    Path file = Files.write(dir.resolve("value"), new byte[] {0, (byte) 0xff, '\n'});

    assertThat(member.run("put", "bytes", "--file", file.toString()).exitCode()).isZero();
    assertThat(member.run("get", "6279746573", "--encoding", "hex").out()).isEqualTo("00ff0a\n");
    assertThat(Console.pipe("a\u00ffb", member.here("put", "bytes", "--file", "-")).exitCode())
        .isZero();
    assertThat(member.run("get", "Ynl0ZXM=", "--encoding", "base64").out()).isEqualTo("Yf9i\n");

    assertEnds(
        member.run("put", "bytes", "--file", dir + "/none"),
        1,
        "cannot read " + dir + "/none: there is no such file");
  }

  @Test
  void keysCanBeHexOrBase64() {
    assertThat(member.run("put", "--encoding=hex", "ff00", "6869").exitCode()).isZero();

    assertThat(member.run("get", "--encoding=base64", "/wA=").out()).isEqualTo("aGk=\n");
    JsonObject item = items("get", "--encoding=hex", "ff", "--prefix").getJsonObject(0);
    assertThat(item.getString("keyHex")).isEqualTo("ff00");
    assertThat(item.getString("valueHex")).isEqualTo("6869");
  }

  @Test
  void conditionsAreToldByTheExitCode() {
    long first =
        new JsonObject(member.run("put", "c", "1", "--if-missing", "--json").out())
            .getLong("revision");
    assertEnds(
        member.run("put", "c", "2", "--if-missing"),
        4,
        "refused: the key exists, its mod revision is " + first);
    long second =
        new JsonObject(member.run("put", "c", "2", "--if-revision=" + first, "--json").out())
            .getLong("revision");
    assertThat(member.run("put", "c", "3", "--if-revision=" + first).exitCode()).isEqualTo(4);
    assertThat(member.run("del", "c", "--if-revision=" + first).exitCode()).isEqualTo(4);
    assertThat(member.run("get", "c").out()).isEqualTo("2");
    assertThat(member.run("del", "c", "--if-revision=" + second).out()).endsWith(", 1 deleted\n");
    assertThat(member.run("del", "c", "--if-revision=" + second).exitCode()).isEqualTo(4);
    assertThat(member.run("del", "c").out()).endsWith(", 0 deleted\n");
    assertEnds(member.run("get", "c"), 4, "refused: the key does not exist");
    assertEnds(
        member.run("get", "c/"),
        4,
        "refused: the key does not exist; for the keys that begin with it, add --prefix");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"put k -h", "put k --help", "put -h v", "get k -h", "machine submit m -h"})
  void aHelpOptionInPlaceOfAnArgumentIsNoSuccess(String line) {
    Console console = member.run(line.split(" "));

    assertThat(console.exitCode()).isEqualTo(2);
    assertThat(console.out()).startsWith("Usage: balsa ");
    assertThat(console.err()).contains("nothing was done", "put -- before the arguments");
  }

  @Test
  void manyKeysAreATableOrJson() {
    long first = member.put("many/a", "1");
    member.put("many/b", "x".repeat(100));
    member.put("many/c", "é\u001b[2J\n");
    member.put("many/a", "2");

    assertThat(member.run("get", "many/", "--prefix").out().lines())
        .containsExactly(
            "KEY     CREATED  CHANGED  VERSION  LEASE  VALUE",
            row("many/a", first, first + 3, 2, "2"),
            row("many/b", first + 1, first + 1, 1, "x".repeat(100)),
            row("many/c", first + 2, first + 2, 1, "é\\u001b[2J\\n"));
    assertThat(Console.terminal(member.here("get", "many/", "--prefix")).out())
        .contains(" " + "x".repeat(80) + "... (100 bytes)");
    assertThat(member.run("get", "many/", "--prefix", "--count").out()).isEqualTo("3\n");
    assertThat(member.run("get", "many/", "--prefix", "--keys-only", "--limit=1").out().lines())
        .containsExactly(
            "KEY     CREATED  CHANGED  VERSION  LEASE",
            row("many/a", first, first + 3, 2, "").strip());
    assertThat(items("get", "many/b", "many/c").size()).isEqualTo(1);
    assertThat(items("get", "many/", "--prefix", "--revision=" + first).encode())
        .isEqualTo(
            "[{\"key\":\"many/a\",\"value\":\"1\",\"createRevision\":%1$d,\"modRevision\":%1$d,\"version\":1}]"
                .formatted(first));
    assertThat(member.run("del", "many/", "--prefix").out()).endsWith(", 3 deleted\n");
    assertThat(member.run("get", "many/", "--prefix", "--json", "--serializable").out())
        .endsWith(",\"items\":[],\"count\":0}\n");
  }

  @Test
  void aLongRangeIsReadPageByPage() {
    List<String> keys = IntStream.range(100, 150).mapToObj(i -> "paged/" + i).toList();
    long last = keys.stream().mapToLong(key -> member.put(key, "v")).max().orElseThrow();

    assertThat(keys("paged/", "--prefix", "--limit=40")).isEqualTo(keys.subList(0, 40));
    assertThat(keys("paged/101", "paged/149")).isEqualTo(keys.subList(1, 49));
    assertThat(keys("paged/", "--prefix", "--revision=" + (last - 1)))
        .isEqualTo(keys.subList(0, 49));
  }

  private static List<String> keys(String... range) {
    String[] get = Stream.concat(Stream.of("get"), Stream.of(range)).toArray(String[]::new);
    return member.run(get).out().lines().skip(1).map(row -> row.split(" ")[0]).toList();
  }

  private static String row(String key, long created, long changed, int version, String value) {
    return "%-7s %-8d %-8d %-8d -      %s".formatted(key, created, changed, version, value);
  }

  private static JsonArray items(String... arguments) {
    String[] json = Stream.concat(Stream.of(arguments), Stream.of("--json")).toArray(String[]::new);
    return new JsonObject(member.run(json).out()).getJsonArray("items");
  }

  @Test
  void controlCharactersNeverReachATerminal() {
    member.put("terminal", "a\nb\u001b]0;x\u0007\u202e 👩\u200d🚀");

    assertThat(Console.terminal(member.here("get", "terminal")).out())
        .isEqualTo("a\nb\\u001b]0;x\\u0007\\u202e 👩\u200d🚀\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "get ''|KEY \"\": must have 1 to 4096 bytes",
        "get a b --prefix|END \"b\": cannot be combined with --prefix",
        "get a --limit -1|--limit \"-1\": must not be negative",
        "get a --encoding utf|--encoding \"utf\": must be text, hex or base64",
        "get abc --encoding hex|KEY \"abc\": must be hexadecimal, two digits for each byte",
        "get \ufffd|KEY \"\ufffd\": must be UTF-8, or written with --encoding hex",
        "put a|VALUE or --file: exactly one of them must be given",
        "put a b --file c|VALUE or --file: exactly one of them must be given",
        "put a b --if-missing --if-revision 3|--if-revision \"3\": cannot be combined with"
            + " --if-missing",
        "put a b --if-revision 0|--if-revision \"0\": must be 1 or more",
        "del '' --prefix|KEY \"\": must have 1 to 4096 bytes",
        "del a --prefix --if-revision 3|--if-revision \"3\": cannot be combined with --prefix",
      })
  void badInputIsRefusedBeforeAnythingIsSent(String line, String complaint) {
    String[] arguments =
        Stream.of(line.split(" "))
            .map(word -> word.equals("''") ? "" : word)
            .toArray(String[]::new);

    assertEnds(Console.run(arguments), 2, complaint);
  }

  @Test
  void aKeyWithATimeToLiveGetsALeaseOfThatLength() {
    assertThat(member.run("put", "expiring", "v", "--ttl", "1h").exitCode()).isZero();

    assertThat(member.run("lease", "list").out()).contains("3601 s");
    assertThat(member.run("put", "expiring", "v", "--ttl", "0").err()).contains("--ttl");
  }

  @Test
  void whatTheClusterRefusesIsTold() {
    assertEnds(
        member.run("get", "a", "--revision=999999"),
        4,
        "refused: etcdserver: mvcc: required revision is a future revision");
    assertThat(member.run("put", "a", "b", "--lease", "77").err())
        .startsWith("balsa: refused: ")
        .contains("lease");
    String peers = member.peerUrl;
    assertEnds(
        Console.run("put", "a", "b", "--endpoints", peers),
        1,
        "refused: " + peers + " answers 415");
    String closed = Ports.freeUrl();
    assertEnds(
        Console.run("put", "a", "b", "--endpoints", closed),
        1,
        "refused: " + closed + " does not respond: cannot connect");
  }

  /** A member that dies after it has read a request. */
  @Test
  void anUnknownOutcomeHasItsOwnExitCode() {
    String url =
        StandIn.serve(
            member.vertx,
            request -> {
              if (request.path().startsWith("/readyz")) {
                request.response().end();
              } else {
                request.body().onComplete(read -> request.connection().close());
              }
            });

    Console console = Console.run("put", "a", "b", "--endpoints", url);

    assertThat(console.err()).startsWith("balsa: outcome unknown: " + url).hasLineCount(1);
    assertThat(console.exitCode()).isEqualTo(3);
  }

  /** Java reads arguments in the character set of the locale, which is ASCII without one. */
  @Test
  @Tag("extended")
  void aProcessWithoutALocaleTakesAnyTextAndLoadsLittle() throws Exception {
    Path loaded = dir.resolve("loaded");
    // This JVM may have no locale either, and could then not pass the text as arguments.
    Path script = Files.writeString(dir.resolve("put.sh"), "exec \"$@\" 'ключ' 'é?'\n");
    ProcessBuilder builder =
        new ProcessBuilder(
            "sh",
            script.toString(),
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-Xlog:class+load:file=" + loaded + "::filecount=0",
            "-cp",
            System.getProperty("java.class.path"),
            "io.balsa.Main",
            "put",
            "--endpoints",
            member.url);
    builder.environment().put("LC_ALL", "C");
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
    assertThat(output).startsWith("applied: ");
    assertThat(member.run("get", "ключ").out()).isEqualTo("é?");
    Set<String> heavy = Set.of("org.apache.logging", "com.hazelcast.instance", "sun.security.ssl");
    assertThat(
            Files.readAllLines(loaded).stream()
                .map(line -> line.split(" ")[1])
                .filter(name -> heavy.stream().anyMatch(name::startsWith)))
        .isEmpty();
  }
}
