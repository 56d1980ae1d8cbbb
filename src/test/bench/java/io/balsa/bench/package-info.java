/**
 * Load from outside: {@link io.balsa.bench.PutLoad} is a closed loop of puts over HTTP against
 * servers that run already. {@code src/test/bench/compare-etcd.py} puts Balsa beside etcd. {@link
 * io.balsa.bench.StoreLoad} measures the index of a store alone, {@link io.balsa.bench.StateCost}
 * what three members write to their disks and keep in memory. {@link io.balsa.bench.GrpcPuts}
 * compares the two ways to serve gRPC. {@link io.balsa.bench.InProcessPuts} is an application with
 * a member in its process, {@link io.balsa.bench.ClientCalls} one with a remote client. {@link
 * io.balsa.bench.HotKeyLoad} increments one counter, by commands of a machine or by
 * compare-and-set. {@link io.balsa.bench.TimedCalls} times single calls of a remote client, and
 * {@link io.balsa.bench.TimedLists} its lists and mirrors. {@link io.balsa.bench.GrpcStreams}
 * measures watches and lease renewals, and {@link io.balsa.bench.ResumedWatches} watches that start
 * in the past.
 *
 * <p>{@code src/test/run core-bench} runs the classes that end in {@code Benchmark}, with JMH.
 */
package io.balsa.bench;
