package io.balsa.member;

import io.balsa.discovery.AddressBook;
import io.balsa.engine.disk.JoinGrantStore;
import io.balsa.storage.DataDir;
import io.balsa.storage.file.StorageException;

/**
 * Combines the two things that a member stores for discovery: the member IDs that it has granted,
 * and its peers' addresses. A member needs them if its peers are configured by name only.
 *
 * @param grants for each member ID, the one joining process that may use it. This prevents two
 *     processes from joining under the same ID
 * @param addresses the peers' known addresses
 */
record DiscoveryState(JoinGrantStore grants, AddressBook addresses) {
  /** Reads the state from the data directory. This method blocks on IO. */
  static DiscoveryState open(DataDir directory) throws StorageException {
    return new DiscoveryState(
        JoinGrantStore.open(directory), AddressBook.open(directory.note("addresses")));
  }
}
