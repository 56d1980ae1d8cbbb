package io.balsa.member;

import io.balsa.discovery.AddressBook;
import io.balsa.engine.disk.JoinGrantStore;
import io.balsa.storage.DataDir;
import io.balsa.storage.file.StorageException;

/**
 * Holds the state that a member stores when it discovers its peers by name: the member IDs that it
 * has granted to joining processes, and the peers' known addresses.
 */
record DiscoveryState(JoinGrantStore grants, AddressBook addresses) {
  /** Reads the state from the data directory. This method blocks on IO. */
  static DiscoveryState open(DataDir directory) throws StorageException {
    return new DiscoveryState(
        JoinGrantStore.open(directory), AddressBook.open(directory.note("addresses")));
  }
}
