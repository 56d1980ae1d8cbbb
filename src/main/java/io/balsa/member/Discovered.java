package io.balsa.member;

import io.balsa.discovery.AddressBook;
import io.balsa.engine.disk.KeptGrants;
import io.balsa.storage.DataDir;
import io.balsa.storage.file.StorageException;

/** What the data directory keeps about members that are discovered by their names. */
record Discovered(KeptGrants grants, AddressBook addresses) {
  /** Waits for the disk. */
  static Discovered open(DataDir directory) throws StorageException {
    return new Discovered(
        KeptGrants.open(directory), AddressBook.open(directory.note("addresses")));
  }
}
