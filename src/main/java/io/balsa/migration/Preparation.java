package io.balsa.migration;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.etcdserverpb.RangeResponse;
import io.balsa.data.Refusal;
import io.balsa.data.Revisions;
import io.balsa.data.Text;
import io.vertx.grpc.common.GrpcStatus;

/**
 * The steps before an import's first write, which make the destination safe for the source's
 * clients. A step that fails has changed nothing.
 */
public final class Preparation {
  private static final String KEEP_ADVICE =
      "or pass --keep-revision if no client will bring a revision or fencing token from the source";

  private final EtcdStore from;
  private final EtcdStore to;
  private final ByteString prefix;
  private final KeySpan span;

  /**
   * Prepares the import from one store to another.
   *
   * @param prefix of the keys that will be copied
   */
  public Preparation(EtcdStore from, EtcdStore to, ByteString prefix) {
    this.from = from;
    this.to = to;
    this.prefix = prefix;
    this.span = KeySpan.of(prefix);
  }

  /**
   * Checks that the destination demands a login or a client certificate if the source does.
   *
   * @throws MigrationException if the copied keys would be open to more clients
   */
  public void checkLogin() throws MigrationException {
    if (from.requiresLogin() && !to.requiresLogin()) {
      throw new MigrationException(
          "the source requires a login and the destination does not, so everyone could read and write the copied keys: create the users and roles in the destination and enable authentication there, or pass --allow-no-login");
    }
    if (!from.isOpen(span.key()) && to.isOpen(span.key())) {
      throw new MigrationException(
          "the source requires a client certificate and the destination does not, so everyone could read and write the copied keys: set client-cert-auth or enable authentication in the destination, or pass --allow-no-login");
    }
  }

  /**
   * Makes sure that the destination's revision is above the source's by a restore's margin. Fencing
   * tokens then keep rising, and a watch that resumes at a revision of the source fails as
   * compacted. The revision is raised by twice the margin, so that a later run need not raise it
   * again.
   *
   * @param mayDiscardHistory whether a destination that has keys may be raised
   * @throws MigrationException if the revision is too low, and cannot or may not be raised
   */
  public void raiseRevision(boolean mayDiscardHistory, Report report) throws MigrationException {
    MachinePrefix.checkSource(from, prefix);
    long source = from.count(span.key(), span.end(), 0).getHeader().getRevision();
    long destination = to.revision(span.key());
    if (isAhead(destination, source)) {
      return;
    }
    if (source > Revisions.JUMP_MAX - 2 * Revisions.MARGIN) {
      throw new MigrationException(
          Text.format(
              "%s: is at revision %d, and no destination can be raised above %d: migrate offline, %s",
              from.name(), source, Revisions.JUMP_MAX, KEEP_ADVICE));
    }
    long target = source + 2 * Revisions.MARGIN;
    try {
      KeySpan all = KeySpan.of(ByteString.EMPTY);
      RangeResponse keys = to.count(all.key(), all.end(), 0);
      if (isAhead(keys.getHeader().getRevision(), source)) {
        return; // An import of another prefix has raised it meanwhile.
      }
      if (keys.getCount() > 0 && !mayDiscardHistory) {
        throw new MigrationException(
            Text.format(
                "%s: already has keys, and raising its revision from %d to %d would compact their history and end their watches: pass --discard-history to allow that, %s",
                to.name(), destination, target, KEEP_ADVICE));
      }
      to.raiseRevision(target);
    } catch (MigrationException e) {
      throw withAdvice(e, target);
    }
    report.note(
        Text.format("raised the destination's revision from %d to %d", destination, target));
  }

  private static boolean isAhead(long destination, long source) {
    return destination - source >= Revisions.MARGIN;
  }

  private MigrationException withAdvice(MigrationException failure, long target) {
    if (failure.is(Refusal.PERMISSION_DENIED)) {
      return new MigrationException(
          Text.format(
              "%s: only root may raise the revision to %d: log in with --to-user as a user with the role root, %s",
              to.name(), target, KEEP_ADVICE));
    }
    if (failure.is(Refusal.FUTURE_REVISION)) {
      return new MigrationException(
          Text.format(
              "%1$s: cannot raise its revision to %2$d while it runs: restore an etcd with etcdutl snapshot restore --bump-revision %2$d --mark-compacted, %3$s",
              to.name(), target, KEEP_ADVICE));
    }
    return failure.is(GrpcStatus.FAILED_PRECONDITION.code) // The cluster version is too low.
        ? new MigrationException(failure.getMessage() + ", " + KEEP_ADVICE)
        : failure;
  }
}
