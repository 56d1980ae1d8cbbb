package io.balsa.soak;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.balsa.kit.Seed;
import java.time.Duration;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Repeats the tests of one class in this JVM, until one fails or a limit is reached. */
final class Repetitions implements TestExecutionListener {
  /** The prefix of the output line that reports the result. */
  static final String RESULT = "soak: ";

  private final Set<String> passed = new HashSet<>();
  private final Set<String> seeded = new HashSet<>();
  private long seedUses;
  private String failure;

  private Repetitions() {}

  /**
   * Takes the class, a regular expression for its methods, a tag expression, the limits on runs and
   * on seconds, and whether to repeat only the methods that use the seed. Exits with 1 at the first
   * failure.
   */
  public static void main(String[] arguments) {
    long runsMax = Long.parseLong(arguments[3]);
    long start = System.nanoTime();
    long end = start + Duration.ofSeconds(Long.parseLong(arguments[4])).toNanos();
    Repetitions results = new Repetitions();
    Set<String> repeated = Boolean.parseBoolean(arguments[5]) ? results.seeded : results.passed;
    Random seeds = Seed.random(Repetitions.class);
    Launcher launcher = LauncherFactory.create();
    Predicate<String> methods = name -> name.matches(arguments[1]);
    int runs = 0;
    do {
      System.setProperty(Seed.PROPERTY, Integer.toString(seeds.nextInt(1 << 30)));
      results.run(launcher, arguments[0], methods, arguments[2]);
      methods = repeated::contains;
      runs++;
    } while (results.failure == null
        && !repeated.isEmpty()
        && runs < runsMax
        && System.nanoTime() - end < 0);
    System.out.printf(
        "%n%s%d runs of %d methods in %d s: %s%n",
        RESULT,
        runs,
        repeated.size(),
        Duration.ofNanos(System.nanoTime() - start).toSeconds(),
        results.failure == null ? "passed" : results.failure);
    System.exit(results.failure == null ? 0 : 1);
  }

  private void run(Launcher launcher, String test, Predicate<String> methods, String tags) {
    PostDiscoveryFilter named =
        each ->
            FilterResult.includedIf(
                !(each.getSource().orElse(null) instanceof MethodSource method)
                    || methods.test(method.getMethodName()));
    seedUses = Seed.uses();
    launcher.execute(
        LauncherDiscoveryRequestBuilder.request()
            .selectors(selectClass(test))
            .filters(EngineFilter.includeEngines("junit-jupiter"))
            .filters(TagFilter.includeTags(tags), named)
            .build(),
        this);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    String name = test.getDisplayName();
    if (test.getSource().orElse(null) instanceof MethodSource method) {
      name = method.getMethodName();
      if (test.isTest() && result.getStatus() == TestExecutionResult.Status.SUCCESSFUL) {
        passed.add(name);
        if (Seed.uses() != seedUses) {
          seeded.add(name);
        }
      }
      seedUses = Seed.uses();
    }
    if (result.getStatus() == TestExecutionResult.Status.FAILED) {
      result.getThrowable().ifPresent(cause -> cause.printStackTrace(System.out));
      failure = "%s failed with -Dseed=%s".formatted(name, System.getProperty(Seed.PROPERTY));
    }
  }
}
