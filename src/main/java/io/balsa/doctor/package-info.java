/**
 * Judges a cluster or a data directory: what is wrong, how sure that is, and what to do.
 *
 * <p>Pure: whoever calls it has gathered the facts. {@link io.balsa.doctor.ClusterDoctor} judges
 * {@link io.balsa.doctor.ClusterFacts}, {@link io.balsa.doctor.DirectoryDoctor} judges {@link
 * io.balsa.doctor.DirectoryFacts}. Both return a {@link io.balsa.doctor.Finding} for each problem,
 * the worst first. A cause stands before its consequences, or in place of them.
 *
 * <p>The command line and the JDK API share the checks, and differ only in their {@link
 * io.balsa.doctor.Tools}.
 */
package io.balsa.doctor;
