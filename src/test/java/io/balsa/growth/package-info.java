/**
 * Checks that no public call makes a long-lived object grow. Start with {@code GrowthCases}. To
 * cover a new method, call it in the {@code round} of {@code JdkCalls}, {@code VertxCalls} or
 * {@code ClusterCalls}.
 */
package io.balsa.growth;
