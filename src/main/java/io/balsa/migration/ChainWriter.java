package io.balsa.migration;

import io.balsa.api.etcd.proto.etcdserverpb.Compare;
import io.balsa.api.etcd.proto.etcdserverpb.RequestOp;
import io.balsa.api.etcd.proto.etcdserverpb.TxnRequest;
import io.balsa.api.etcd.proto.etcdserverpb.TxnResponse;
import io.balsa.data.Text;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes a chain of transactions to the destination, each at its own revision and in their order.
 *
 * <p>Many transactions are sent at once, so that the store commits them together. A store may
 * reorder concurrent calls, so each transaction has a condition: the last key of its predecessor
 * must have been written since this round began. A transaction that overtakes its predecessor thus
 * changes nothing, and is sent again in the next round.
 */
final class ChainWriter {
  private static final int ROUND_MAX = 200;

  private final EtcdStore to;
  private int roundSize = 2; // Shrinks for a store that often reorders.
  private long revision;

  ChainWriter(EtcdStore to) {
    this.to = to;
  }

  /** The destination's revision after the last transaction, or 0 if nothing was written. */
  long revision() {
    return revision;
  }

  /**
   * Writes one round of a chain.
   *
   * @param chain one transaction, or several that only put keys, and have no key in common
   * @param next how many of them are written
   * @return how many more are written, 1 or more
   */
  int writeSome(List<List<Change>> chain, int next) throws MigrationException {
    // The first transaction goes alone, because the conditions need a current revision.
    if (next > 0) {
      try {
        return writeTogether(chain.subList(next, Math.min(chain.size(), next + roundSize)));
      } catch (MigrationException e) {
        if (!e.isTooLarge()) {
          throw e;
        }
        roundSize = 2;
      }
    }
    write(chain.get(next));
    return 1;
  }

  private int writeTogether(List<List<Change>> round) throws MigrationException {
    List<TxnRequest> requests = new ArrayList<>();
    for (int i = 0; i < round.size(); i++) {
      TxnRequest.Builder request = TxnRequest.newBuilder().addAllSuccess(operations(round.get(i)));
      if (i > 0) {
        request.addCompare(isWritten(round.get(i - 1)));
      }
      requests.add(request.build());
    }
    List<TxnResponse> written =
        to.applyConcurrently(requests).stream().takeWhile(TxnResponse::getSucceeded).toList();
    revision = written.get(written.size() - 1).getHeader().getRevision();
    roundSize = Math.min(ROUND_MAX, 2 * written.size());
    return written.size();
  }

  /** Tests the last key, which is written last also if its transaction is divided. */
  private Compare isWritten(List<Change> transaction) {
    return Compare.newBuilder()
        .setKey(transaction.get(transaction.size() - 1).key())
        .setTarget(Compare.CompareTarget.MOD)
        .setResult(Compare.CompareResult.GREATER)
        .setModRevision(revision)
        .build();
  }

  /** Writes one transaction, or its halves if it exceeds the destination's limits. */
  private void write(List<Change> part) throws MigrationException {
    try {
      revision = to.apply(operations(part));
    } catch (MigrationException e) {
      if (!e.isTooLarge()) {
        throw e;
      }
      if (part.size() == 1) {
        throw tooLarge(part.get(0));
      }
      write(part.subList(0, part.size() / 2));
      write(part.subList(part.size() / 2, part.size()));
    }
  }

  private static List<RequestOp> operations(List<Change> transaction) {
    return transaction.stream().map(Change::operation).toList();
  }

  private MigrationException tooLarge(Change change) {
    return new MigrationException(
        Text.format(
            "%s: the key %s with its value of %d bytes is too large: raise the setting max-request-bytes on the destination's members, and run import again",
            to.name(), Reconciliation.shown(change.key()), change.pair().getValue().size()));
  }
}
