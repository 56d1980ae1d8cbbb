package io.balsa.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Rewrites the RxJava API that Vert.x generates, mainly so that a disposal cancels a call.
 *
 * <p>The rules depend on the generator's exact output. A rule that matches nothing fails the build,
 * because the code would still compile without it. So does a place that a rule has missed. Maven
 * launches this source file before it compiles anything, so the class may use only the JDK.
 */
public final class RxRewriter {
  /** The rules in the order in which they are applied. */
  private static final List<Rule> RULES =
      List.of(
          // The generated code has warnings, which the build treats as errors.
          new Rule(
              "warnings",
              "(?m)^(public (class|interface) )",
              "@SuppressWarnings({\"cast\", \"unchecked\", \"rawtypes\"}) $1"),
          // A result that is one of Balsa's own interfaces is a resource, such as a lock. It must
          // be released if it arrives after a disposal. The next rule takes the other results.
          new Rule(
                  "resources",
                  "AsyncResultSingle\\.toSingle\\((.*, __value -> io\\.balsa\\.rxjava3\\..*)\\);",
                  "io.balsa.client.rx.RxCalls.toResource($1, io.balsa.client.rx.Resources::release);")
              .leavingNo("RxCalls\\.toSingle\\(.*io\\.balsa\\.rxjava3\\..*newInstance"),
          // Vert.x's adapters for a call do not pass a disposal on.
          new Rule("singles", "AsyncResultSingle\\.toSingle", "io.balsa.client.rx.RxCalls.toSingle")
              .leavingNo("AsyncResultSingle\\."),
          new Rule(
                  "completables",
                  "AsyncResultCompletable\\.toCompletable",
                  "io.balsa.client.rx.RxCalls.toCompletable")
              .leavingNo("AsyncResultCompletable\\."),
          lazyGetter("ended"),
          lazyGetter("cancelled"),
          lazyGetter("synced"),
          // Nor do its adapters for a stream, which would leave a watch open. The items of a
          // typed value are the application's own objects, and so need no conversion either.
          new Rule(
                  "streams",
                  "io\\.vertx\\.rxjava3\\.core\\.streams\\.ReadStream\\.newInstance"
                      + "\\((.*), (?:TypeArg\\.unknown\\(\\)|__typeArg_0)\\)",
                  "new io.balsa.client.rx.RxStream($1)")
              .leavingNo("ReadStream\\.newInstance\\("),
          new Rule(
                  "flowables",
                  "FlowableHelper\\.toFlowable\\(",
                  "io.balsa.client.rx.RxStream.flowableOf(")
              .leavingNo("FlowableHelper\\."),
          new Rule(
                  "observables",
                  "ObservableHelper\\.toObservable\\(this\\.getDelegate\\(\\)\\)",
                  "toFlowable().toObservable()")
              .leavingNo("ObservableHelper\\."),
          // The generator describes an eager and a lazy method with the same words.
          new Rule(
              "javadoc",
              "NOTE: This class has been",
              "NOTE: A method with the prefix {@code rx} is lazy, and a disposal cancels its call."
                  + " Its twin without the prefix is eager. See {@link io.balsa.rxjava3.client}"
                  + " for the rules. This class has been"),
          // The generator cannot express a method that returns a Flowable.
          new Rule(
              "lazy-streams",
              "(class BalsaClient implements RxDelegate) \\{",
              "$1, LazyStreams {"));

  /**
   * One replacement in the generated code.
   *
   * @param leftover matches the code that remains where the rule has missed a place; may be null
   */
  private record Rule(String name, Pattern pattern, String replacement, Pattern leftover) {
    Rule(String name, String regex, String replacement) {
      this(name, Pattern.compile(regex), replacement, null);
    }

    Rule leavingNo(String regex) {
      return new Rule(name, pattern, replacement, Pattern.compile(regex));
    }

    /** Whether an earlier build has left the fixed parts of the replacement in this source. */
    boolean wasAppliedTo(String source) {
      return Stream.of(replacement.split("\\$\\d")).allMatch(source::contains);
    }
  }

  private RxRewriter() {}

  /** A generated getter subscribes at once, which would keep a listener for each call. */
  private static Rule lazyGetter(String name) {
    return new Rule(
        "getter-" + name,
        "(Completable " + name + "\\(\\) \\{)[^}]*\\}",
        "$1 return io.balsa.client.rx.RxCalls.toCompletable(delegate." + name + "()); }");
  }

  /**
   * Rewrites the sources below the folder that the only argument names. Sources that are already
   * rewritten stay untouched. A failure changes no file, so that the next build fails too.
   */
  public static void main(String[] arguments) throws IOException {
    Path folder = Path.of(arguments[0]);
    List<Rule> unmatched = new ArrayList<>(RULES);
    List<String> failures = new ArrayList<>();
    Map<Path, String> changed = new HashMap<>();
    for (Path file : sourcesBelow(folder)) {
      String original = Files.readString(file);
      String source = original;
      for (Rule rule : RULES) {
        String rewritten = rule.pattern().matcher(source).replaceAll(rule.replacement());
        if (!rewritten.equals(source) || rule.wasAppliedTo(original)) {
          unmatched.remove(rule);
        }
        source = rewritten;
      }
      failures.addAll(missedPlaces(file, source));
      if (!source.equals(original)) {
        changed.put(file, source);
      }
    }
    for (Rule rule : unmatched) {
      failures.add(failure(rule, "matches nothing in " + folder));
    }
    if (!failures.isEmpty()) {
      failures.forEach(System.err::println);
      System.exit(1);
    }
    for (Map.Entry<Path, String> each : changed.entrySet()) {
      Files.writeString(each.getKey(), each.getValue());
    }
  }

  private static List<String> missedPlaces(Path file, String rewritten) {
    List<String> failures = new ArrayList<>();
    for (Rule rule : RULES) {
      if (rule.leftover() != null) {
        rewritten
            .lines()
            .filter(rule.leftover().asPredicate())
            .forEach(
                line -> failures.add(failure(rule, "misses '" + line.strip() + "' in " + file)));
      }
    }
    return failures;
  }

  private static String failure(Rule rule, String problem) {
    return "The rule '%s' of RxRewriter %s. Fit its pattern to the generated code: %s"
        .formatted(rule.name(), problem, rule.pattern());
  }

  private static List<Path> sourcesBelow(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(file -> file.toString().endsWith(".java")).toList();
    }
  }
}
