/**
 * The benchmark of growth, which checks that no feature's cost grows faster than its job. It is the
 * suite {@code growth}.
 *
 * <p>Each test is a row: it runs a {@code Scenario} at a size n and at 10n, and compares the counts
 * and allocations. Start with {@code GrowthBenchmark}. A finished feature needs a row in one of its
 * subclasses.
 */
package io.balsa.cost;
