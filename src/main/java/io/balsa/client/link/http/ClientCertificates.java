package io.balsa.client.link.http;

import io.balsa.client.BalsaClientOptions;
import io.balsa.internals.Contexts;
import io.balsa.net.Certificates;
import io.balsa.net.TlsMaterial;
import io.balsa.net.TlsSource;
import io.balsa.net.TlsSources;
import io.balsa.net.UnusableTlsException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;

/**
 * Loads the TLS certificate and trusted CAs configured in a client's options, and reloads them when
 * they change. This class is thread-safe.
 */
final class ClientCertificates {
  private final Context owner;
  private final TlsSources sources;
  private final Function<TlsMaterial, Future<?>> renewed;
  private volatile Future<Certificates> opened; // Null until the first attempt to read them.
  private boolean isClosed;

  /**
   * Validates the options, but does not load the certificates yet.
   *
   * @param renewed receives the certificates when they are first loaded and after each change
   * @throws IllegalArgumentException if an option is invalid; the message names it
   */
  ClientCertificates(
      Context owner, BalsaClientOptions options, Function<TlsMaterial, Future<?>> renewed) {
    this.owner = owner;
    this.renewed = renewed;
    if (options.getCertFile() == null && options.getKeyFile() != null) {
      throw new IllegalArgumentException(
          "keyFile: found '" + options.getKeyFile() + "', but no certFile");
    }
    sources =
        new TlsSources(
            source(
                "certFile",
                options.getCertFile(),
                options.getKeystorePassword(),
                TlsSource.key("the supplied certificate", options.suppliedCertificate())),
            source("keyFile", options.getKeyFile(), null, null),
            source(
                "trustedCaFile",
                options.getTrustedCaFile(),
                options.getTruststorePassword(),
                TlsSource.trustStore("the supplied trust store", options.suppliedTrustStore())));
  }

  static boolean areNamedIn(BalsaClientOptions options) {
    return options.getCertFile() != null
        || options.getKeyFile() != null
        || options.getTrustedCaFile() != null
        || options.suppliedCertificate() != null
        || options.suppliedTrustStore() != null;
  }

  private static TlsSource source(String option, String file, String password, TlsSource supplied) {
    if (file == null) {
      return supplied;
    }
    if (supplied != null) {
      throw new IllegalArgumentException(
          option + ": found '" + file + "', which cannot be combined with " + supplied);
    }
    if (!Files.isReadable(Path.of(file))) {
      throw new IllegalArgumentException(
          option + ": found '" + file + "', expected a readable file");
    }
    return TlsSource.file(Path.of(file), password);
  }

  /**
   * Loads the certificates. On an event loop, this happens in the background. Other threads load
   * them synchronously, so that a mistake is reported early.
   *
   * @throws IllegalArgumentException if synchronous loading finds them unusable
   */
  void start() {
    if (Context.isOnEventLoopThread()) {
      openAgain();
      return;
    }
    try {
      opened = Future.succeededFuture(open());
    } catch (UnusableTlsException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private Certificates open() throws UnusableTlsException {
    Certificates certificates = Certificates.read(owner.owner(), "client library", sources);
    certificates.use(renewed);
    return certificates;
  }

  private synchronized Future<Certificates> openAgain() {
    if (opened == null || (opened.failed() && !isClosed)) {
      // Use the internal pool: the application's workers may all be waiting for this client.
      opened = Contexts.executeInInternalPool(owner, this::open);
    }
    return opened;
  }

  /**
   * Completes on the caller's context once the certificates are in use, or fails with the reason.
   */
  Future<?> ready() {
    if (opened.succeeded()) {
      return Future.succeededFuture();
    }
    Promise<Certificates> here = Contexts.promise(owner.owner());
    openAgain().onComplete(here);
    return here.future();
  }

  synchronized void close() {
    isClosed = true;
    opened.onSuccess(Certificates::close);
  }
}
