/**
 * Defines and samples the gauges that an application reports about its cluster, jobs and
 * partitions. The packages {@code io.balsa.spring} and {@code io.balsa.micrometer} bind them to the
 * application's Micrometer registry.
 *
 * <p>This package is internal. It keeps its name in {@code balsa-shaded}, because the Spring
 * classes are not rewritten there. Its public signatures must therefore have no relocated type.
 *
 * <p>Get a {@link io.balsa.gauges.GaugeSampler} from {@link io.balsa.gauges.StatusGauges}, {@link
 * io.balsa.gauges.JobGauges} or {@link io.balsa.gauges.PartitionGauges}, register it with a
 * registry, start it, and finally close it.
 */
package io.balsa.gauges;
