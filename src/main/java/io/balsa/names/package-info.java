/**
 * Turns any text into a name that can be part of a key. The Java clients and Spring's lock registry
 * share this mapping, so that their locks exclude each other.
 *
 * <p>This package is internal. It keeps its name in {@code balsa-shaded}, because the Spring
 * classes are not rewritten there. Its public signatures must therefore have only JDK types.
 */
package io.balsa.names;
