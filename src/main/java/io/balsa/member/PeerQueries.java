package io.balsa.member;

import io.balsa.verticle.peer.PeerDirectory;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends questions to other members before this one has started. Any thread. */
record PeerQueries(Vertx vertx, MemberTls tls) {
  private static final Logger LOG = LoggerFactory.getLogger(PeerQueries.class);

  /** One of the questions of {@link PeerDirectory}. */
  interface Query<T> {
    Future<T> ask(PeerDirectory peers, String url);
  }

  PeerDirectory peers(long timeoutMillis) {
    return new PeerDirectory(vertx, tls.peer(), timeoutMillis);
  }

  /**
   * Asks members at the same time.
   *
   * @param members the peer URLs of each, which are tried one after the other
   * @return the answers, without the members that did not answer; never fails
   */
  <T> Future<List<T>> askAll(List<List<String>> members, long timeoutMillis, Query<T> query) {
    PeerDirectory peers = peers(timeoutMillis);
    List<Future<T>> asked = members.stream().map(urls -> ask(peers, urls, query)).toList();
    return Future.join(asked)
        .transform(
            done ->
                Future.succeededFuture(
                    asked.stream().map(Future::result).filter(Objects::nonNull).toList()));
  }

  private static <T> Future<T> ask(PeerDirectory peers, List<String> urls, Query<T> query) {
    return query
        .ask(peers, urls.get(0))
        .recover(
            failure -> {
              LOG.debug("no response: {}", failure.getMessage()); // Names the URL.
              return urls.size() == 1
                  ? Future.failedFuture(failure)
                  : ask(peers, urls.subList(1, urls.size()), query);
            });
  }

  /** Repeats {@code attempt}, with a pause between, until it has a result or fails. */
  <T> Future<T> repeat(long pauseMillis, Supplier<Future<Optional<T>>> attempt) {
    Promise<T> result = Promise.promise();
    repeat(pauseMillis, attempt, result);
    return result.future();
  }

  private <T> void repeat(
      long pauseMillis, Supplier<Future<Optional<T>>> attempt, Promise<T> result) {
    Future.succeededFuture()
        .compose(none -> attempt.get()) // What it throws must not be lost in a timer.
        .onFailure(result::fail)
        .onSuccess(
            found ->
                found.ifPresentOrElse(
                    result::complete,
                    () ->
                        vertx.setTimer(
                            pauseMillis, timer -> repeat(pauseMillis, attempt, result))));
  }
}
