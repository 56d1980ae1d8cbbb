/**
 * Looks for rare failures by repeating tests, each time with another seed.
 *
 * <p>{@link io.balsa.soak.Soak} chooses the classes, and starts a JVM of {@link
 * io.balsa.soak.Repetitions} for each. Run it as one of the soaks in {@code src/test/suites}. The
 * logs of failed classes are in {@code target/soak}.
 */
package io.balsa.soak;
