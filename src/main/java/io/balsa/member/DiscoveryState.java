package io.balsa.member;

import io.balsa.discovery.AddressBook;
import io.balsa.engine.disk.JoinGrantStore;
import io.balsa.storage.DataDir;
import io.balsa.storage.file.StorageException;

/** What the data directory keeps about members that are discovered by their names. */
record DiscoveryState(JoinGrantStore grants, AddressBook addresses) {
  /** Waits for the disk. */
  static DiscoveryState open(DataDir directory) throws StorageException {
    return new DiscoveryState(
        JoinGrantStore.open(directory), AddressBook.open(directory.note("addresses")));
  }
}
