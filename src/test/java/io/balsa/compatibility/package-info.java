/**
 * Keeps the public API compatible, and Balsa with the oldest protobuf. {@code
 * src/test/api/released.txt} lists what the last release published, and {@code unreleased.txt} what
 * was added since. {@link io.balsa.compatibility.ApiTest} compares them with the classes.
 *
 * <p>Record additions with {@code src/test/run ApiTest -Dapi.record=additions}. A release moves
 * them to {@code released.txt} with {@code -Dapi.record=release}. Neither accepts an incompatible
 * change.
 */
package io.balsa.compatibility;
