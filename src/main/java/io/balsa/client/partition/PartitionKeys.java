package io.balsa.client.partition;

/**
 * Spells the keys of the partitions with one name; see the package's description.
 *
 * @param prefix the common prefix of those keys, which ends with a slash
 */
public record PartitionKeys(String prefix) {
  /** Returns the prefix of the presences and the plan. */
  public String group() {
    return prefix + "group/";
  }

  public String plan() {
    return group() + "plan";
  }

  /** Returns the prefix of the presences of the instances with this count. */
  public String presences(int count) {
    return group() + count + "/";
  }

  /** Returns the prefix of the lock at which instances with this count wait to return. */
  public String returns(int count) {
    return prefix + "return/" + count + "/";
  }

  /** Returns the prefix of the locks of all partitions, whatever their count. */
  public String owners() {
    return prefix + "owner/";
  }

  /** Returns the prefix of the locks that instances with this count use. */
  public String owners(int count) {
    return owners() + count + "/";
  }

  /** Returns the prefix of one partition's lock. */
  public String owners(int count, int partition) {
    return owners(count) + partition + "/";
  }
}
