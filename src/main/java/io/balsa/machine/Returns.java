package io.balsa.machine;

/**
 * Declares the class of a command's or query's result, so that its callers do not cast.
 *
 * <pre>{@code
 * record Reserve(String item, int count) implements Command, Returns<Reservation> {}
 *
 * Reservation reservation = stock.submitTyped(new Reserve("nails", 3));
 * }</pre>
 *
 * <p>The client decodes this command's result as {@code T}, which is {@code Reservation} in the
 * example. The state machine must therefore return a {@code T} or null for this command. Otherwise,
 * the call may fail as {@code bad-result}.
 *
 * <p>Different commands of one machine can have different result classes. The machine itself then
 * declares a common supertype as its result class, such as {@code Object} or a sealed interface.
 *
 * @param <T> the class of the result. It must have no type arguments, so wrap a {@code List<Item>}
 *     in a record. Use {@code Void} if the result is always null
 */
public interface Returns<T> {}
