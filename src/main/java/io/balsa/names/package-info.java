/**
 * The rules for text that Spring's support shares with the rest of Balsa. {@link
 * io.balsa.names.NameEscaping} turns any text into a name that can be part of a key, so that the
 * locks of the Java clients and of Spring's lock registry exclude each other. {@link
 * io.balsa.names.Quantities} parses numbers and durations, and {@link io.balsa.names.Typos}
 * recognizes misspelt settings.
 *
 * <p>This package is internal. It keeps its name in {@code balsa-shaded}, because the Spring
 * classes are not rewritten there. Its public signatures must therefore have only JDK types.
 */
package io.balsa.names;
