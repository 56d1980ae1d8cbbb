package io.balsa.sim;

import io.balsa.machine.Machine;
import io.balsa.machine.View;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A machine and its test. The test kit passes it between class loaders, so it has only types of the
 * JDK and of {@code io.balsa.machine}.
 *
 * @param upgrade the code that members get one by one, or null
 * @param setUp commands that precede all others
 * @param queries null for none
 * @param invariants by name
 * @param timeout of one call of the application's code, in real time
 * @param isDeterministic whether a second run of a command or query must do the same
 */
public record Application(
    Class<? extends Machine<?, ?>> machine,
    Class<? extends Machine<?, ?>> upgrade,
    List<?> setUp,
    Function<Random, ?> commands,
    Function<Random, ?> queries,
    Map<String, Predicate<View>> invariants,
    Duration timeout,
    boolean isDeterministic) {}
