package io.balsa.raft.message;

/** The type of an entry's data. The order of the constants is part of the disk and wire formats. */
public enum EntryType {
  /**
   * Application data. The core also appends empty entries of this type, for a new leader and in
   * place of a refused configuration change; the application skips those.
   */
  NORMAL,
  /** A {@link ConfChange} with one operation, from bootstrapping or etcd's original API. */
  CONF_CHANGE,
  /** Any {@link ConfChange}. Its data is empty if it leaves a joint configuration. */
  CONF_CHANGE_V2
}
