package io.balsa.engine.disk;

import io.balsa.engine.ValueInput;
import io.balsa.engine.ValueIo;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.DiskFullException;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.values.ValueFiles;
import io.balsa.storage.values.ValueRecord;

/** Runs a value keeper during the start of a member, on a thread that may wait. */
public final class FirstKeeper {
  private final ValueKeeper keeper;
  private final StoredValues values;
  private StorageException failure;
  private ValueIo.Corrupt corrupt; // Of the fetch under way.
  // Told only between two steps: a transaction must find in memory what it has put itself.
  private ValueIo.Written written;

  public FirstKeeper(ValueFiles files, ValueOptions options) throws StorageException {
    files.restoreBroken();
    values = new StoredValues(files.segments(), files::newSegment, options, this::take);
    keeper = new ValueKeeper(files, this::answered);
  }

  private void answered(ValueIo answer) {
    if (answer instanceof ValueIo.Failed failed && failure == null) {
      failure = new DiskFullException("storage: values not durable: " + failed.reason());
    }
    if (answer instanceof ValueIo.Written newest) {
      written = newest;
    } else if (answer instanceof ValueIo.Corrupt found) {
      values.abandon(found.place());
      corrupt = found;
    } else {
      values.answered(answer);
    }
  }

  private void take(ValueInput input) {
    try {
      if (failure == null) {
        keeper.handle(input);
      }
    } catch (StorageException e) {
      failure = e;
    }
  }

  public StoredValues values() {
    return values;
  }

  /**
   * Throws if values could not be written. Call it often, because unwritten values stay in memory.
   */
  public void check() throws StorageException {
    takeOutcome();
    if (values.isBehind()) {
      throw new DiskFullException("storage: no room for the values of the snapshot");
    }
  }

  /**
   * Brings in the values that were missing.
   *
   * @throws DamagedException if one is corrupt; the values are as if it had not been looked for
   */
  public void fetch() throws StorageException {
    values.fetch();
    takeOutcome();
    if (corrupt != null) {
      ValueIo.Corrupt found = corrupt;
      corrupt = null;
      throw new DamagedException(
          found.reason()
              + "; the log cannot be applied without this value, the other values are intact",
          ValueFiles.nameOf(ValueRecord.segment(found.place())),
          ValueRecord.offset(found.place()));
    }
    if (values.isFetching()) {
      throw new DiskFullException("storage: values cannot be read: too many files are open");
    }
  }

  /** Releases what was fetched. Unlike {@link #check}, it does not throw for a full disk. */
  public void settle() throws StorageException {
    values.settled();
    takeOutcome();
  }

  private void takeOutcome() throws StorageException {
    if (written != null) {
      values.answered(written);
      written = null;
    }
    if (failure != null) {
      throw failure;
    }
  }
}
