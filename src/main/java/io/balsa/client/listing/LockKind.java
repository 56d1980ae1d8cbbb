package io.balsa.client.listing;

import io.balsa.client.job.JobKeys;
import io.balsa.client.recipe.RecipeKeys;

/** The recipes whose keys form a lock's queue. */
public enum LockKind {
  LOCK(RecipeKeys.LOCKS),
  JOB(RecipeKeys.JOBS),
  SEMAPHORE(RecipeKeys.SEMAPHORES),
  ELECTION(RecipeKeys.ELECTIONS);

  private final String prefix;

  LockKind(String prefix) {
    this.prefix = prefix;
  }

  /** Returns the prefix of the keys of all locks of this kind. */
  public String prefix() {
    return prefix;
  }

  /** Returns the prefix of one lock's queue. */
  public String prefix(String storedName) {
    return prefix + storedName + "/" + (this == JOB ? JobKeys.LOCK : "");
  }

  /** Returns a lock's name as its user wrote it. The names of jobs are never escaped. */
  public String writtenName(String storedName) {
    return this == JOB ? storedName : RecipeKeys.writtenName(storedName);
  }

  /** Returns the stored name of a key's lock, or null for the other keys of a job. */
  String storedNameOf(String key) {
    String name = key.substring(prefix.length()).split("/", 2)[0];
    return this != JOB || key.startsWith(prefix(name)) ? name : null;
  }
}
