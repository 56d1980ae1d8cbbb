package io.balsa.stress;

/**
 * A lock, semaphore, election or job that the workers compete for.
 *
 * @param name is unique among all resources, and is part of the keys in the resource's queue
 * @param permits how many holders the resource may have at one time
 */
record Resource(String name, int permits) {
  static final Resource FIRST_LOCK = new Resource("first-lock", 1);
  static final Resource SECOND_LOCK = new Resource("second-lock", 1);
  static final Resource SEMAPHORE = new Resource("pool", 2);
  static final Resource ELECTION = new Resource("coordinator", 1);
  static final Resource JOB = new Resource("report", 1);
}
