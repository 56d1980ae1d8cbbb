package io.balsa.net;

import io.balsa.net.CertificateExpiries.Expiry;
import io.balsa.net.CertificateExpiries.Kind;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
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
 * sources change. Any thread.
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
  private final TlsSources files;
  private final long timer;
  private final AtomicBoolean looking = new AtomicBoolean();
  private final List<Function<TlsMaterial, Future<?>>> users = new CopyOnWriteArrayList<>();
  private volatile TlsMaterial current;
  // Of the looks, one at a time.
  private Object lastSeen; // A TlsMaterial.Reading, or why there was none.
  private Object refused;

  private Certificates(Vertx vertx, String user, TlsSources files, TlsMaterial first) {
    this.vertx = vertx;
    this.user = user;
    this.files = files;
    this.current = first;
    this.timer = vertx.setPeriodic(LOOK_MILLIS, id -> look());
  }

  /**
   * Reads the files and goes on to look at them until {@link #close}.
   *
   * @param user for the log: where the certificate is used
   * @return fails with a message that names the file which cannot be used
   */
  public static Future<Certificates> open(Vertx vertx, String user, TlsSources files) {
    return vertx.executeBlocking(() -> read(vertx, user, files));
  }

  /** As {@link #open}, on a thread that may block. */
  public static Certificates read(Vertx vertx, String user, TlsSources files)
      throws UnusableTlsException {
    TlsMaterial first = TlsMaterial.read(files);
    tell(user, first);
    return new Certificates(vertx, user, files, first);
  }

  /** What counts now. */
  public TlsMaterial current() {
    return current;
  }

  /**
   * The certificate that expires first, by the rules of {@link CertificateExpiries}; empty without
   * any.
   */
  public Optional<Expiry> firstExpiry() {
    return current.certificateExpiries().first(Instant.now());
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
      found = TlsMaterial.Reading.of(files);
    } catch (UnusableTlsException e) {
      found = ForeignText.of(e);
    }
    boolean settled = found.equals(lastSeen);
    lastSeen = found;
    if (found.equals(current.reading())) {
      refused = null;
    } else if (settled && !found.equals(refused)) {
      take(found);
    }
  }

  private void take(Object found) {
    try {
      if (!(found instanceof TlsMaterial.Reading reading)) {
        throw new IOException((String) found);
      }
      TlsMaterial renewed = new TlsMaterial(files, reading);
      tell(user, renewed);
      refused = null;
      synchronized (this) { // Nobody is handed the older one last.
        current = renewed;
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

  private static void tell(String user, TlsMaterial material) {
    Instant now = Instant.now();
    if (!material.chain().isEmpty()) {
      X509Certificate certificate = material.chain().get(0);
      Expiry leaf = Expiry.of(Kind.LEAF, certificate);
      if (CertificateChains.isValid(certificate, now)) {
        LOG.info(
            "certificate in use for=\"{}\" subject=\"{}\" until={}",
            user,
            leaf.subject(),
            leaf.ends());
      } else {
        LOG.warn(
            "certificate in use is not valid now for=\"{}\" subject=\"{}\" from={} until={}",
            user,
            leaf.subject(),
            certificate.getNotBefore().toInstant(),
            leaf.ends());
      }
    }
    material
        .certificateExpiries()
        .first(now)
        .filter(first -> first.kind() != Kind.LEAF && first.ends().isBefore(now))
        .ifPresent(
            ca ->
                LOG.warn(
                    "CA certificate has expired for=\"{}\" subject=\"{}\" until={}",
                    user,
                    ca.subject(),
                    ca.ends()));
  }
}
