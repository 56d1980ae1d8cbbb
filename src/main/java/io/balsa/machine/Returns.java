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
 * <p>The client decodes the result as {@code T}, so the machine's results class may be {@code
 * Object} or a sealed interface. The machine must return a {@code T} or null for this command;
 * otherwise the call may fail as {@code bad-result}.
 *
 * @param <T> a class without type arguments: wrap a {@code List<Item>} in a record. {@code Void} if
 *     the result is always null
 */
public interface Returns<T> {}
