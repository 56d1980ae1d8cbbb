package io.balsa.clustering;

import io.balsa.client.BalsaClient;
import io.balsa.client.Change;
import io.balsa.client.ErrorKinds;
import io.balsa.client.MirrorStream;
import io.balsa.client.WatchOptions;
import io.balsa.client.core.Backoff;
import io.balsa.client.core.ClientErrors;
import io.vertx.core.buffer.Buffer;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports every change of the cluster's live keys, for as long as the node lives. If the client's
 * mirror fails, as when a permission is withdrawn, it opens another and reports the difference.
 * Confined to the {@link PrivateLoop}.
 */
final class ClusterMirror {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterMirror.class);

  interface Reader {
    /** Of a deleted key, the value is null and the revision 0. */
    void changed(String key, Buffer value, long modRevision);
  }

  private final PrivateLoop loop;
  private final Backoff backoff = Backoff.ofFailures();
  private final BalsaClient client;
  private final ClusterKeys keys;
  private final Reader reader;
  private final Set<String> known = new TreeSet<>();
  private boolean isBroken;

  ClusterMirror(PrivateLoop loop, BalsaClient client, ClusterKeys keys, Reader reader) {
    this.loop = loop;
    this.client = client;
    this.keys = keys;
    this.reader = reader;
  }

  void start() {
    Set<String> missing = new TreeSet<>(known);
    MirrorStream mirror = client.mirror(WatchOptions.ofPrefix(keys.live()));
    mirror
        .exceptionHandler(this::failed)
        .handler(event -> event.changes().forEach(change -> report(change, missing)));
    mirror
        .synced()
        .onSuccess(
            none -> {
              known.removeAll(missing);
              missing.forEach(key -> reader.changed(key, null, 0));
              missing.clear();
              if (isBroken) {
                isBroken = false;
                LOG.info("the node follows the cluster again");
              }
            });
  }

  private void report(Change change, Set<String> missing) {
    String key = change.key().toString();
    missing.remove(key);
    if (change.isDelete()) {
      known.remove(key);
      reader.changed(key, null, 0);
    } else {
      known.add(key);
      reader.changed(key, change.item().value(), change.item().modRevision());
    }
  }

  private void failed(Throwable failure) {
    if (loop.isClosing() || ClientErrors.is(failure, ErrorKinds.CLIENT_CLOSED)) {
      return;
    }
    if (!isBroken) {
      isBroken = true;
      backoff.reset();
      LOG.warn("the node cannot follow the cluster, retrying reason=\"{}\"", failure.getMessage());
    }
    loop.scheduler().pause(backoff).onSuccess(none -> start());
  }
}
