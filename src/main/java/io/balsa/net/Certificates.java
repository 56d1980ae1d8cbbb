package io.balsa.net;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.security.InvalidKeyException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Certificate, key and authorities of one end of TLS connections, which are read again when their
 * files change. Any thread.
 *
 * <p>Looks at the content, not at time stamps: Kubernetes swaps a link far above the files. What
 * has changed counts once two looks have found the same, for files are replaced one after the other
 * and not in one go; and only if certificate and key belong together. Until then, and for as long
 * as the files are broken, what was read before stays in use.
 */
public final class Certificates {
  private static final Logger LOG = LoggerFactory.getLogger(Certificates.class);
  private static final long LOOK_MILLIS = 1_000;

  private final Vertx vertx;
  private final String user;
  private final PemFiles files;
  private final long timer;
  private final AtomicBoolean looking = new AtomicBoolean();
  private final List<Function<TlsMaterial, Future<?>>> users = new CopyOnWriteArrayList<>();
  private volatile TlsMaterial current;
  private volatile Instant ends; // Of the current certificate; null without one.
  // Of the looks, one at a time.
  private Object lastSeen; // A TlsMaterial, or why there was none.
  private Object refused;

  private Certificates(Vertx vertx, String user, PemFiles files, TlsMaterial first) {
    this.vertx = vertx;
    this.user = user;
    this.files = files;
    this.current = first;
    this.ends = ends(first);
    this.timer = vertx.setPeriodic(LOOK_MILLIS, id -> look());
  }

  /**
   * Reads the files and goes on to look at them until {@link #close}.
   *
   * @param user for the log: where the certificate is used
   * @return fails with a message that names the file which cannot be used
   */
  public static Future<Certificates> open(Vertx vertx, String user, PemFiles files) {
    return vertx
        .executeBlocking(
            () -> {
              TlsMaterial first = TlsMaterial.read(files);
              first.check(vertx, files);
              tell(user, first);
              return first;
            })
        .map(first -> new Certificates(vertx, user, files, first));
  }

  /** What counts now. */
  public TlsMaterial current() {
    return current;
  }

  /** When the certificate ends that counts now; empty where none is shown. */
  public Optional<Instant> ends() {
    return Optional.ofNullable(ends);
  }

  private static Instant ends(TlsMaterial pem) {
    try {
      return pem.certificate() == null ? null : pem.leaf().getNotAfter().toInstant();
    } catch (InvalidKeyException e) {
      throw new IllegalStateException("a certificate that was checked", e);
    }
  }

  /**
   * Hands over what counts now, and again whatever will.
   *
   * @param renewed begins to use it, without waiting; called on any thread
   */
  public synchronized void use(Function<TlsMaterial, Future<?>> renewed) {
    users.add(renewed);
    hand(renewed, current);
  }

  /** Ends what {@link #use} began. */
  public void leave(Function<TlsMaterial, Future<?>> renewed) {
    users.remove(renewed);
  }

  /** Looks no more. */
  public void close() {
    vertx.cancelTimer(timer);
    users.clear();
  }

  private void look() {
    if (looking.compareAndSet(false, true)) {
      vertx
          .executeBlocking(
              () -> {
                lookOnce();
                return null;
              },
              false)
          .onComplete(done -> looking.set(false));
    }
  }

  private void lookOnce() {
    Object found;
    try {
      found = TlsMaterial.read(files);
    } catch (IOException e) {
      found = ForeignText.of(e);
    }
    boolean settled = found.equals(lastSeen);
    lastSeen = found;
    if (found.equals(current)) {
      refused = null;
    } else if (settled && !found.equals(refused)) {
      take(found);
    }
  }

  private void take(Object found) {
    try {
      if (!(found instanceof TlsMaterial renewed)) {
        throw new IOException((String) found);
      }
      renewed.check(vertx, files);
      tell(user, renewed);
      refused = null;
      synchronized (this) { // Nobody is handed the older one last.
        current = renewed;
        ends = ends(renewed);
        users.forEach(each -> hand(each, renewed));
      }
    } catch (IOException e) {
      refused = found;
      LOG.warn(
          "certificate files cannot be used, keeping the previous certificate for=\"{}\" reason=\"{}\"",
          user,
          e.getMessage());
    }
  }

  private void hand(Function<TlsMaterial, Future<?>> to, TlsMaterial pem) {
    to.apply(pem)
        .onFailure(
            failure ->
                LOG.warn(
                    "certificate not loaded for=\"{}\" reason=\"{}\"",
                    user,
                    ForeignText.of(failure)));
  }

  private static void tell(String user, TlsMaterial pem) {
    if (pem.certificate() == null) {
      return;
    }
    try {
      X509Certificate leaf = pem.leaf();
      Instant from = leaf.getNotBefore().toInstant();
      Instant until = leaf.getNotAfter().toInstant();
      String subject = ForeignText.of(leaf.getSubjectX500Principal().getName());
      Instant now = Instant.now();
      if (now.isBefore(from) || now.isAfter(until)) {
        LOG.warn(
            "certificate in use is not valid now for=\"{}\" subject=\"{}\" from={} until={}",
            user,
            subject,
            from,
            until);
      } else {
        LOG.info("certificate in use for=\"{}\" subject=\"{}\" until={}", user, subject, until);
      }
    } catch (InvalidKeyException e) {
      throw new IllegalStateException("a certificate that was checked", e);
    }
  }
}
