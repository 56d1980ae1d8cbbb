package io.balsa.member;

import io.balsa.discovery.AddressBook;
import io.balsa.engine.disk.JoinGrantStore;
import io.balsa.storage.DataDir;
import io.balsa.storage.file.StorageException;

/**
 * Holds what a member stores on disk when its peers are configured by name, and discovery supplies
 * their addresses.
 *
 * @param grants which joining process this member has allowed to use each member ID. This prevents
 *     two processes from joining under the same ID
 * @param addresses the peers' known addresses
 */
record DiscoveryState(JoinGrantStore grants, AddressBook addresses) {
  /** Reads the state from the data directory. This method blocks on IO. */
  static DiscoveryState open(DataDir directory) throws StorageException {
    return new DiscoveryState(
        JoinGrantStore.open(directory), AddressBook.open(directory.note("addresses")));
  }
}
