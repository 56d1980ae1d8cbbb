package io.balsa.mvcc;

/** What some versions take: as the quota counts them, and where their values are kept. */
final class Tally {
  long bytes; // See Version#bytes.
  long versions;
  long deletionBytes; // Among the bytes.
  long values; // That are not empty.
  long valueBytes;

  void add(Tally other) {
    bytes += other.bytes;
    versions += other.versions;
    deletionBytes += other.deletionBytes;
    values += other.values;
    valueBytes += other.valueBytes;
  }

  void subtract(Tally other) {
    bytes -= other.bytes;
    versions -= other.versions;
    deletionBytes -= other.deletionBytes;
    values -= other.values;
    valueBytes -= other.valueBytes;
  }

  void addPut(Version put) {
    bytes += put.bytes();
    versions++;
    values += put.length > 0 ? 1 : 0;
    valueBytes += put.length;
  }

  /** The history keeps a key with each change. */
  void addOverwritten(Version put) {
    addPut(put);
    bytes += put.key.length();
  }

  void subtractPut(Version put) {
    bytes -= put.bytes();
    versions--;
    values -= put.length > 0 ? 1 : 0;
    valueBytes -= put.length;
  }

  /** A deletion is kept with its key, which has no other version. */
  void addDeletion(Version deletion) {
    bytes += deletion.bytes() + deletion.keyBytes();
    versions++;
    deletionBytes += deletion.bytes() + deletion.keyBytes();
  }
}
