/**
 * Tests of compatibility: rolling upgrades from the last release, and the data of every release.
 *
 * <p>Start with {@link io.balsa.cluster.upgrade.UpgradeTest}. {@link
 * io.balsa.cluster.upgrade.ReleasedFormatsTest} opens the data that each release has stored, and
 * {@link io.balsa.cluster.upgrade.OlderClusterTest} restarts a cluster of each stored format.
 */
package io.balsa.cluster.upgrade;
