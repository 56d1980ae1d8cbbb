package io.balsa.member;

import static io.balsa.bus.Steps.ifFailed;

import io.balsa.backup.ScheduledBackups;
import io.balsa.bus.EventLoopPlacement;
import io.balsa.config.MemberConfig;
import io.balsa.data.ApiMemoryUsage;
import io.balsa.data.DeniedAccess;
import io.balsa.discovery.Discovery;
import io.balsa.engine.ManagedSettings;
import io.balsa.engine.membership.probe.JoinSettings;
import io.balsa.engine.request.Reply;
import io.balsa.storage.DataDir;
import io.balsa.storage.Identity;
import io.balsa.storage.file.LocalFileSystem;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Holds the configuration and services that a member uses from its start to its stop. A member with
 * {@code membership=managed} can restart within its process, even under a new ID, and keeps this
 * record when it does.
 *
 * @param context the Vert.x context on which the member starts and stops. It belongs to no
 *     verticle, because a verticle's thread may end before the member has finished stopping
 * @param config the configuration, with the ports that were actually bound
 * @param discovery finds the peers' addresses; null if the configuration lists the members, or the
 *     member is alone
 * @param warnings supplies the status warnings of the components outside the replication engine;
 *     thread-safe
 * @param firstLeader is completed when the member first knows a leader
 */
record MemberContext(
    Vertx vertx,
    EventLoopPlacement eventLoopPlacement,
    Context context,
    MemberConfig config,
    MemberTls tls,
    ApiMemoryUsage apiMemoryUsage,
    Discovery discovery,
    Supplier<List<Reply.Warning>> warnings,
    ScheduledBackups backups,
    Promise<Void> firstLeader) {
  MemberOptions options(Identity identity) {
    return new MemberOptions(config, identity, apiMemoryUsage);
  }

  /** Returns the options for a process that has no member ID yet. */
  MemberOptions options() {
    return options(new Identity(0, 0, config.name()));
  }

  JoinSettings joinSettings() {
    return new JoinSettings(
        config.name(),
        config.dataDir().toString(),
        config.hasPeerUrl() ? config.advertisePeerUrls() : List.of(),
        config.initialCluster().clusterId(),
        config.initialCluster().members(),
        config.isNew(),
        config.managed().isPresent() ? config.hazelcast().isPresent() : discovery != null);
  }

  /** Returns the settings of managed mode. Throws if the member is not managed. */
  ManagedSettings managed() {
    return config.managed().orElseThrow().settings();
  }

  /** Why discovery is down; empty if it works or is not used. */
  Optional<String> discoveryTrouble() {
    return discovery == null ? Optional.empty() : discovery.failure();
  }

  /** Opens the data directory and passes it to {@code use}. Closes it again if that fails. */
  <T> Future<T> openDirectory(Function<DataDir, Future<T>> use) {
    return vertx
        .executeBlocking(() -> DataDir.open(new LocalFileSystem(), config.dataDir()))
        .compose(
            directory ->
                closingOnFailure(
                    directory, () -> tls.enter(directory).compose(done -> use.apply(directory))))
        .recover(this::explainDenial);
  }

  /**
   * Explains a failure that denied access in the data directory has caused. A start as another user
   * may have left individual files that only that user can open.
   */
  <T> Future<T> explainDenial(Throwable failure) {
    Path root = DataDir.rootOf(config.dataDir());
    Optional<Path> denied = DeniedAccess.deniedFile(failure).filter(file -> file.startsWith(root));
    return denied.isEmpty()
        ? Future.failedFuture(failure)
        : vertx
            .executeBlocking(() -> DataDir.denied(root, denied.get()))
            .compose(Future::failedFuture);
  }

  /** Runs a step, and closes {@code opened} if it throws or fails. */
  <T> Future<T> closingOnFailure(AutoCloseable opened, Supplier<Future<T>> step) {
    return Future.succeededFuture()
        .compose(none -> step.get())
        .recover(
            failure ->
                close(opened)
                    .andThen(ifFailed(failure::addSuppressed))
                    .transform(done -> Future.failedFuture(failure)));
  }

  /** Closes a resource on a worker thread, because closing blocks on IO. */
  Future<Void> close(AutoCloseable opened) {
    return vertx.executeBlocking(
        () -> {
          opened.close();
          return null;
        });
  }
}
