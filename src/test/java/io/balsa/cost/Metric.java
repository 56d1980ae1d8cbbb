package io.balsa.cost;

/** A quantity that the benchmark measures, for all members and clients together. */
enum Metric {
  /** The bytes that all threads have allocated on the heap. */
  ALLOCATED_BYTES("allocated kB", 1_000),
  /** The reads and writes that the members have served, through any API. */
  REQUESTS("requests", 1),
  LOG_ENTRIES("log entries", 1),
  /** The bytes on the connections of HTTP clients, in both directions. */
  CLIENT_BYTES("client kB", 1_000),
  /** The bytes that the members have sent to each other. */
  PEER_BYTES("peer kB", 1_000),
  /** The bytes that the process has written to files and sockets. */
  WRITTEN_BYTES("written kB", 1_000),
  /** The process's CPU time. It is only printed, because it depends on the machine and its load. */
  CPU_NANOS("CPU ms", 1_000_000);

  final String heading;
  final long printedUnit;

  Metric(String heading, long printedUnit) {
    this.heading = heading;
    this.printedUnit = printedUnit;
  }
}
