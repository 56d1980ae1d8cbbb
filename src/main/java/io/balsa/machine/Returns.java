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
 * <p>A state machine declares one class for the results of all its commands. That class may be as
 * general as {@code Object} or a sealed interface, because the client decodes this command's result
 * as {@code T}. The machine must return a {@code T} or null for this command; otherwise the call
 * may fail as {@code bad-result}.
 *
 * @param <T> the class of the result. It must have no type arguments, so wrap a {@code List<Item>}
 *     in a record. Use {@code Void} if the result is always null
 */
public interface Returns<T> {}
