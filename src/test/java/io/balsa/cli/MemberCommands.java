package io.balsa.cli;

import io.balsa.kit.TestMember;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.stream.Stream;

/** Runs commands against one member. */
final class MemberCommands {
  final String url;
  final String peerUrl;
  final Vertx vertx;

  MemberCommands(TestMember member) {
    url = member.url();
    peerUrl = member.config().listenPeerUrl().toString();
    vertx = member.vertx();
  }

  /** Runs a command with this member. */
  Console run(String... arguments) {
    return Console.run(here(arguments));
  }

  /** The arguments with the URL of this member. */
  String[] here(String... arguments) {
    // Behind the subcommand, and before any arguments that look like options.
    int words = arguments[0].matches("member|lease|lock|partition|job|machine") ? 2 : 1;
    return Stream.of(
            Stream.of(arguments).limit(words),
            Stream.of("--endpoints", url),
            Stream.of(arguments).skip(words))
        .flatMap(part -> part)
        .toArray(String[]::new);
  }

  /** Writes a key and returns the revision. */
  long put(String key, String value) {
    Console console = run("put", "--json", "--", key, value);
    if (console.exitCode() != 0) {
      throw new AssertionError(console);
    }
    return new JsonObject(console.out()).getLong("revision");
  }
}
