package io.balsa.cost;

/** What a row of the benchmark does on an empty cluster. */
@FunctionalInterface
interface Scenario {
  /** Prepares the cluster for the size n, which is not measured, and returns the measured work. */
  Work prepare(Deployment cluster, int n) throws Exception;

  /** The measured part of a scenario. It returns only when all its effects have happened. */
  @FunctionalInterface
  interface Work {
    void run() throws Exception;
  }
}
