/**
 * What members agree on through the log: their URLs, the promotion of learners, the cluster
 * version, and that their states are equal. Also whether this member is cut off from the others.
 *
 * <p>The caller passes on each applied notice, and on each tick asks for proposals. A proposal may
 * be lost, so each is repeated until it is applied ({@code Resend}).
 *
 * <p>Start with {@link io.balsa.engine.replica.cluster.ClusterDuties}.
 */
package io.balsa.engine.replica.cluster;
