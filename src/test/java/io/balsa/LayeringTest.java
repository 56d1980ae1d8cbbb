package io.balsa;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaModifier.PUBLIC;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.balsa.client.BalsaException;
import io.balsa.engine.BackupListing;
import io.balsa.engine.DataPosition;
import io.balsa.engine.Envelope;
import io.balsa.engine.ManagedSettings;
import io.balsa.engine.membership.ChangeDecision;
import io.balsa.engine.membership.identity.PeerGate;
import io.balsa.engine.membership.join.JoinTally;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.engine.request.Request;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.Timer;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The arrows of the house: who may import whom. An entry ending in two dots stands for a package
 * and all below it, one with a capital letter for a single class.
 */
@Tag("extended")
class LayeringTest {
  private static final String ROOT = "io.balsa.";

  private static final JavaClasses BALSA = folderOf(Balsa.class);
  private static final JavaClasses TESTS = folderOf(LayeringTest.class);

  /** What each package may import of Balsa beside itself. The most specific entry counts. */
  private static final Map<String, List<String>> ARROWS =
      Map.ofEntries(
          entry("Main", List.of("cli..")),
          entry("Rehearsal", List.of("Main", "jdk.AotTraining")),
          entry(
              "StartedMember",
              List.of(
                  "watchdog.ErrorTrap",
                  "bus.MachineThreads",
                  "bus.StopSteps",
                  "bus.EventLoopPlacement",
                  "client..",
                  "config",
                  "discovery",
                  "member")),
          entry("Balsa", List.of("client", "data.Libraries", "member.LogProviderCheck")),
          entry("BalsaVerticle", List.of("bus.Steps", "client.spi.VertxCloseHook")),
          entry("BalsaOptions", List.of("config", "machine", "names", "net.TlsSource")),
          entry(
              "machine",
              List.of("data", "names.Quantities", "names.Typos", "mvcc.command.MachineKeys")),
          entry("rxjava3..", List.of("machine", "client..", "rxjava3..", "Balsa", "BalsaOptions")),
          entry(
              "junit5",
              List.of(
                  "data.Libraries",
                  "config.TemporaryStore",
                  "machine",
                  "client",
                  "client.core.ClientContext",
                  "client.scope",
                  "client.spi",
                  "teststore",
                  "Balsa",
                  "BalsaOptions")),
          entry(
              "teststore",
              List.of(
                  "client",
                  "client.core",
                  "client.link",
                  "client.link.local",
                  "client.spi",
                  "engine.ReplicaOptions",
                  "engine.request",
                  "protocol")),
          entry(
              "jdk",
              List.of(
                  "data.Libraries",
                  "watchdog",
                  "bus.MachineThreads",
                  "bus.StopSteps",
                  "machine",
                  "client",
                  "client.core",
                  "mvcc.command.Command",
                  "transaction",
                  "client.job.JobPlanner",
                  "client.job.JobRecord",
                  "client.job.JobReport",
                  "client.job.NamedJob",
                  "client.lease.KeptLease",
                  "client.lock.HeldLock",
                  "client.recipe.KeyLatch",
                  "client.recipe.RecipeKeys",
                  "client.recipe.TypedMachine",
                  "client.recipe.TypedValue",
                  "client.recipe.TypedValues",
                  "client.scope.Acquisition",
                  "client.scope.ClientRoutine",
                  "client.scope.HeldScope",
                  "client.scope.HoldRequest",
                  "client.scope.HoldState",
                  "client.scope.Holder",
                  "client.scope.JobExecution",
                  "client.scope.OwnedScope",
                  "client.scope.QueueElection",
                  "client.scope.NamedRoutines",
                  "client.scope.PeriodicJob",
                  "client.scope.QueuePartitions",
                  "client.scope.ScopedCalls",
                  "client.scope.RoutineLoop",
                  "client.scope.Shutdown",
                  "client.watch.FirstQuorum",
                  "teststore",
                  "client.spi",
                  "doctor",
                  "Balsa",
                  "BalsaOptions",
                  "config.BadSettingException",
                  "config.TemporaryStore")),
          // Its classes enter the shaded jar as they are, so they can use nothing that is
          // relocated.
          entry(
              "spring..",
              List.of(
                  "spring..",
                  "gauges",
                  "names..",
                  "shedlock",
                  "machine",
                  "jdk",
                  "client.BalsaException",
                  "client.ErrorKinds",
                  "client.RefusedException",
                  "client.OutcomeUnknownException")),
          entry(
              "gauges",
              List.of("client.BalsaException", "client.ErrorKinds", "client.MemberStatus")),
          entry(
              "micrometer",
              List.of(
                  "gauges",
                  "client",
                  "client.job.JobReport",
                  "client.scope",
                  "client.spi",
                  "Balsa")),
          entry(
              "shedlock",
              List.of(
                  "jdk",
                  "transaction",
                  "teststore.StoreTime",
                  "client.BalsaException",
                  "client.ErrorKinds",
                  "client.OutcomeUnknownException")),
          entry(
              "clustering",
              List.of(
                  "data",
                  "watchdog.ErrorTrap",
                  "watchdog.OwnVertx",
                  "bus.Steps",
                  "bus.StopSteps",
                  "net.ForeignText",
                  "protocol.NodeListing",
                  "client",
                  "client.core",
                  "client.lease.ExpiryLeases",
                  "client.lock.StandingLease",
                  "client.spi",
                  "Balsa",
                  "BalsaOptions")),
          entry("data", List.of()),
          entry("names", List.of()),
          entry("names.tls", List.of()),
          entry("net", List.of("data", "names.tls")),
          entry("logging", List.of()),
          entry("watchdog", List.of()),
          entry("transaction", List.of()),
          entry("raft.message", List.of("data")),
          entry("raft..", List.of("data", "raft..")),
          entry("mvcc..", List.of("data", "mvcc..")),
          entry("storage..", List.of("data", "raft.message", "storage..")),
          entry("engine.request", List.of("data", "mvcc.auth", "mvcc.command")),
          entry("engine", List.of("data", "raft.message", "mvcc..", "storage", "engine.request")),
          entry("engine.ReplicaOptions", List.of("data", "mvcc", "engine.machine")),
          entry("engine.machine", List.of("data", "machine", "mvcc..")),
          entry(
              "engine.legacy",
              List.of("data", "machine", "mvcc..", "engine.MachineEntry", "engine.machine")),
          entry("engine.membership", membership()),
          entry("engine.membership.control", membership()),
          entry("engine.membership.probe", membership()),
          entry("engine.membership.identity", membership("probe")),
          entry("engine.membership.recovery", membership("probe")),
          entry("engine.membership.join", membership("probe", "identity", "recovery")),
          entry(
              "engine.life", List.of("data", "storage.Identity", "engine", "engine.membership..")),
          entry(
              "engine.consensus",
              List.of(
                  "data",
                  "raft..",
                  "mvcc.command",
                  "storage",
                  "engine",
                  "engine.membership..",
                  "engine.request")),
          entry(
              "engine.disk",
              List.of(
                  "data",
                  "raft.message",
                  "mvcc",
                  "storage..",
                  "engine",
                  "engine.life",
                  "engine.membership..",
                  "engine.request")),
          entry(
              "engine.backup",
              List.of(
                  "data",
                  "raft.message",
                  "mvcc..",
                  "storage.bolt",
                  "storage.file",
                  "engine.BackupLabel",
                  "engine.Lineage")),
          entry(
              "engine.replica.replication",
              List.of("data", "raft.message", "engine", "engine.request")),
          entry("engine.replica.state", replica("replication")),
          entry("engine.replica.cluster", replica("replication", "state")),
          entry("engine.replica.store", replica("replication", "state", "cluster")),
          entry("engine.replica.watch", replica("replication", "state", "cluster", "store")),
          entry("engine.replica.lock", replica("replication", "state", "cluster", "store")),
          entry("engine.replica.machine", replica("replication", "state", "cluster", "store")),
          entry("engine.replica.snapshot", replica("replication", "state", "store")),
          entry(
              "engine.replica.status",
              replica("replication", "state", "cluster", "store", "watch", "lock", "machine")),
          entry(
              "engine.replica",
              replica(
                  "replication",
                  "state",
                  "cluster",
                  "store",
                  "watch",
                  "lock",
                  "machine",
                  "snapshot",
                  "status")),
          entry("protocol", List.of("data", "engine.request", "mvcc.command")),
          entry(
              "wire..",
              List.of(
                  "data",
                  "raft.message",
                  "engine.PeerSignal",
                  "engine.MemberInfo",
                  "engine.membership.identity.PeerIdentity",
                  "engine.membership.identity.DirectoryHistory",
                  "wire..")),
          entry(
              "bus",
              List.of(
                  "data",
                  "watchdog.OwnVertx",
                  "engine.request",
                  "engine.ReplicaInput",
                  "mvcc.auth",
                  "mvcc.command")),
          entry("api", List.of()),
          entry("port.netty", List.of("data", "bus.Steps", "net", "protocol")),
          entry("port", callsAnd("port.netty")),
          entry("api.http", callsAnd("api", "logging")),
          entry("api.http.Batch", callsAnd("port.netty.JoinedBuffers")),
          entry("api.http.ItemEncoding", callsAnd("port.netty.JoinedBuffers")),
          entry("api.http.GroupedRead", callsAnd("client.KeyValue", "client.link.LocalResults")),
          entry("api.http.JobsResource", callsAnd("client.job", "client.recipe.RecipeKeys")),
          entry("api.http.LocksResource", callsAnd("client.KeyValue", "client.listing")),
          entry(
              "api.http.PartitionsResource",
              callsAnd("client.KeyValue", "client.partition", "client.recipe.RecipeKeys")),
          entry(
              "api.http.JobActionResource",
              callsAnd(
                  "client.ErrorKinds",
                  "client.KeyValue",
                  "client.RefusedException",
                  "client.job",
                  "client.recipe.RecipeKeys")),
          entry("api.eventbus", callsAnd("api")),
          entry(
              "api.etcd.transport",
              callsAnd("api.etcd.proto..", "port.netty.JoinedBuffers", "port.netty.ShortAnswers")),
          entry("api.etcd.service", callsAnd("api", "api.etcd.proto..", "api.etcd.transport")),
          entry("api.etcd", callsAnd("api.etcd..", "port.netty.ShortAnswers")),
          entry("client.spi.DiscoveryBackend", List.of("port.netty.DefaultDiscovery")),
          entry("client", client("link..", "spi")),
          entry("client.BalsaClientOptions", List.of("config.JsonOptions")),
          entry("client.core", client()),
          entry("client.core.VertxScheduler", List.of("watchdog.Watchdog")),
          entry("client.rx", List.of("client", "client.core", "Balsa")),
          entry("client.link.http.Attempt", linkWithChannels()),
          entry("client.link.http.BatchAttempt", linkWithChannels()),
          entry("client.link.http.BinaryDocumentParser", linkWithChannels()),
          entry("client.link.http.Connections", linkWithChannels()),
          entry("client.link.http.EndpointPool", linkWithChannels()),
          entry("client.link.http.HttpCallCodec", linkWithChannels()),
          entry(
              "client.link.http.SeedOptions",
              List.of(
                  "data",
                  "net",
                  "client",
                  "config.SeedAccess",
                  "config.Setting",
                  "config.BadSettingException")),
          entry("client.link", client("core")),
          entry("client.link.http", client("core", "link")),
          entry("client.link.bus", client("core", "link")),
          entry("client.link.local", client("core", "link")),
          entry("client.lease", client("core", "link")),
          entry("client.watch", client("core", "link")),
          entry("client.lock", client("core", "link", "lease", "watch")),
          entry("client.recipe", client("core", "link", "lease", "watch", "lock")),
          entry(
              "client.recipe.RecipeKeys",
              List.of("data", "names", "net.ForeignText", "client", "client.core")),
          entry("client.job", client("core", "link", "watch", "recipe.RecipeKeys")),
          entry(
              "client.listing",
              List.of(
                  "client",
                  "client.job.JobKeys",
                  "client.lock.Holders",
                  "client.recipe.RecipeKeys")),
          entry("client.partition", List.of("client", "client.recipe.RecipeKeys", "data.Sha256")),
          entry("client.scope", client("core", "link", "lock", "watch", "job", "partition")),
          entry(
              "client.spi",
              Stream.concat(
                      client("core", "link..", "lease", "watch", "lock", "scope", "recipe", "job")
                          .stream(),
                      Stream.of("config.JsonOptions", "doctor", "watchdog.ErrorTrap"))
                  .toList()),
          entry(
              "verticle..",
              List.of(
                  "data",
                  "names.tls",
                  "net",
                  "raft..",
                  "mvcc..",
                  "storage..",
                  "engine..",
                  "wire..",
                  "bus",
                  "watchdog",
                  "port..",
                  "api..",
                  "protocol",
                  "discovery",
                  "verticle..")),
          entry(
              "member",
              List.of(
                  "data",
                  "net",
                  "raft..",
                  "mvcc..",
                  "storage..",
                  "engine..",
                  "wire..",
                  "bus",
                  "watchdog",
                  "port..",
                  "api..",
                  "backup",
                  "backupstore",
                  "config",
                  "discovery",
                  "restore",
                  "verticle..")),
          entry(
              "backup",
              List.of(
                  "data",
                  "bus",
                  "backupstore",
                  "config.BackupConfig",
                  "engine.backup",
                  "engine.request",
                  "engine.Lineage",
                  "engine.BackupListing",
                  "engine.DataPosition",
                  "engine.membership.recovery",
                  "raft.message.EntryId",
                  "restore.BackupHeaders",
                  "restore.BackupFile",
                  "restore.BackupName",
                  "storage.file")),
          entry("backupstore", List.of("data", "engine.backup.Progress", "storage.file")),
          entry(
              "restore",
              List.of(
                  "backupstore",
                  "data",
                  "raft.message",
                  "mvcc..",
                  "storage..",
                  "engine..",
                  "config")),
          entry(
              "doctor",
              List.of(
                  "data.Text",
                  "data.Quote",
                  "data.ClusterChoice",
                  "data.ClockSkew",
                  "data.Quorum")),
          entry(
              "migration", List.of("data", "net", "api.etcd.proto..", "mvcc.command.MachineKeys")),
          entry("load", List.of("data", "net", "api.etcd.proto..")),
          entry("discovery", List.of("data", "net.UncachedLookup", "storage", "storage.file")),
          entry(
              "config",
              List.of(
                  "data",
                  "names",
                  "net",
                  "engine.MemberInfo",
                  "engine.MemoryBudget",
                  "engine.machine",
                  "machine",
                  "engine.RecoveryRequest",
                  "engine.RestoreRequest",
                  "engine.ReplicaOptions",
                  "port",
                  "engine.ManagedSettings",
                  "storage.DataDir",
                  "discovery.HazelcastOptions")),
          entry(
              "cli.server",
              List.of(
                  "data",
                  "bus.Steps",
                  "config",
                  "discovery",
                  "logging",
                  "member",
                  "watchdog.ErrorTrap",
                  "bus.StopSteps",
                  "client.scope.Shutdown")),
          entry(
              "cli",
              List.of(
                  "cli.server",
                  "client",
                  "client.core",
                  "client.job",
                  "client.listing",
                  "client.partition",
                  "client.recipe.RecipeKeys",
                  "client.spi",
                  "client.watch.PageReader",
                  "protocol.NodeListing",
                  "protocol.RequestKind",
                  "restore",
                  "data",
                  "names",
                  "net",
                  "config",
                  "storage..",
                  "engine.MemberInfo",
                  "engine.backup.Progress",
                  "engine.ReplicaOptions",
                  "engine.disk.MembershipFiles",
                  "engine.disk.ValueInspector",
                  "engine.machine.MachineCode",
                  "mvcc.command.MachineKeys",
                  "raft.message.EntryId",
                  "doctor",
                  "load",
                  "logging",
                  "migration")));

  /**
   * The only classes that use Vert.x's {@code internal} and {@code impl} packages. Check them after
   * an upgrade of Vert.x.
   */
  private static final List<String> VERTX_INTERNAL_USERS =
      List.of(
          "bus.QuietConsumer",
          "cli.server.BlockedThreadLog",
          "client.core.AwaitableFuture",
          "client.core.LazyFuture",
          "client.core.WithdrawableFuture",
          "client.scope.CallingVerticle",
          "client.spi.ApplicationVerticles",
          "internals.CloseHooks",
          "internals.Contexts",
          "internals.ForwardingRequest",
          "internals.Sockets",
          "port.netty.BootstrapInterceptor",
          "port.netty.Channels",
          "port.netty.ConnectedGrpcClient",
          "port.netty.DefaultDiscovery",
          "port.netty.HeapSockets",
          "port.netty.JoinedBuffers",
          "port.netty.OrderlyServer",
          "port.netty.PortServer",
          "watchdog.OwnVertx");

  /** What the pure packages may import of Java. */
  private static final List<String> PURE_JAVA =
      List.of(
          "java.lang",
          "java.lang.invoke", // What the compiler makes of lambdas and records.
          "java.lang.runtime",
          "java.nio", // Buffers; files and channels are packages of their own.
          "java.time.Instant", // Only as a value.
          "java.time.LocalDate", // The same.
          "java.util",
          "java.util.function",
          "java.util.random",
          "java.util.stream");

  /** The tests that may make a Vert.x of their own, and why. So may programs, which have a main. */
  private static final Map<String, String> OWN_VERTX =
      Map.ofEntries(
          entry("FleetClientsTest", "all its clients share one event loop"),
          entry("BalsaMetricsTest", "closes it"),
          entry("BalsaTest", "closes it"),
          entry("VertxCloseTest", "closes it"),
          entry("UndeployAtCloseTest", "closes it"),
          entry("StoppingVerticleTest", "closes it"),
          entry("FailedStopStepTest", "closes it"),
          entry("GrowthCases", "clustered"),
          entry("BuilderPart", "jetcd closes it"),
          entry("ClusteredEventBusTest", "clustered"),
          entry("ClusteredApplication", "clustered"),
          entry("TestNodes", "clustered"),
          entry("DeliveryCheckTest", "a second event bus"),
          entry("DiscoveredJoiningTest", "closes it to end a member"),
          entry("DiscoveryBackendTest", "one for each application, which it closes"),
          entry("EventBusKvTest", "a second event bus"),
          entry("EventBusLinkTest", "a second event bus"),
          entry("FailingCluster", "intercepts the event bus of each of five clusters"),
          entry("LocalTracingTest", "traced"),
          entry("MemberTest", "closes it"),
          entry("OneClusterTest", "one Vert.x refuses a clone by itself"),
          entry("OwnershipTest", "closes it"),
          entry("PeerPortTest", "one thread of each kind"),
          entry("PeerVerticleTest", "one event loop"),
          entry("SharedAddressTest", "closes it"),
          entry("SharedVertxTest", "blocks and closes it"),
          entry("TraceExportTest", "traced"),
          entry("Twins", "closes it to end members that are still starting"));

  private static final String[] PURE = {
    "io.balsa.data",
    "io.balsa.raft..",
    "io.balsa.mvcc..",
    "io.balsa.engine.membership..",
    "io.balsa.engine.life"
  };

  @Test
  void importsFollowTheArrows() {
    assertThat(
            BALSA.stream()
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .filter(arrow -> target(arrow).getName().startsWith(ROOT))
                .filter(arrow -> !isAllowed(arrow.getOriginClass(), target(arrow)))
                .map(Dependency::getDescription))
        .isEmpty();
  }

  @Test
  void thePurePackagesUseNothingButPlainJava() {
    assertThat(
            BALSA.stream()
                .filter(
                    type ->
                        Stream.of(
                                "raft..",
                                "mvcc..",
                                "engine.membership..",
                                "engine.life",
                                "engine.BackupListing",
                                "engine.DataPosition",
                                "engine.ManagedSettings")
                            .anyMatch(pure -> matches(type, pure)))
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .filter(arrow -> !target(arrow).isPrimitive())
                .filter(arrow -> !target(arrow).getName().startsWith(ROOT))
                .filter(arrow -> !isPureJava(target(arrow)))
                .map(Dependency::getDescription))
        .isEmpty();
  }

  @Test
  void thePurePackagesHaveNoClockThreadOrRandomnessOfTheirOwn() {
    noClasses()
        .that()
        .resideInAnyPackage(PURE)
        .or()
        .belongToAnyOf(BackupListing.class, DataPosition.class, ManagedSettings.class)
        .should()
        .callMethod(System.class, "nanoTime")
        .orShould()
        .callMethod(System.class, "currentTimeMillis")
        .orShould()
        .callMethod(Instant.class, "now")
        .orShould()
        .callMethod(LocalDate.class, "now")
        .orShould()
        .callMethod(Math.class, "random")
        .orShould()
        .callMethod(UUID.class, "randomUUID")
        .orShould()
        .dependOnClassesThat()
        .areAssignableTo(Thread.class)
        .orShould()
        .dependOnClassesThat()
        .belongToAnyOf(Random.class, SplittableRandom.class, ThreadLocalRandom.class, Timer.class)
        .allowEmptyShould(true)
        .check(BALSA);
  }

  @Test
  void theProtocolsOfTheClientGetTimeAndRandomnessFromTheirScheduler() {
    Set<String> sources =
        Set.of(
            "nanoTime",
            "currentTimeMillis",
            "setTimer",
            "setPeriodic",
            "timer",
            "timeout",
            "schedule");
    List<String> exempt =
        List.of(
            "client.core.VertxScheduler",
            "client.core.AwaitableFuture", // Only applications call its timeout and await.
            "client.core.LazyFuture",
            "client.core.WithdrawableFuture",
            "client.link.bus",
            "client.link.http",
            "client.link.local",
            "client.spi.Ownership");
    assertThat(
            BALSA.stream()
                .filter(type -> matches(type, "client.."))
                .filter(type -> exempt.stream().noneMatch(each -> matches(type, each)))
                .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
                .filter(call -> !call.getTargetOwner().getName().startsWith(ROOT))
                .filter(
                    call ->
                        sources.contains(call.getName())
                            || call.getTargetOwner().isAssignableTo(Random.class))
                .map(call -> call.getDescription()))
        .isEmpty();
  }

  @Test
  void threadsInAnApplicationComeFromOwnThreads() {
    List<String> exempt =
        List.of(
            "threads",
            "backupstore.BackupThreads", // These two inherit neither values nor a class loader.
            "watchdog.Watchdog",
            "cli..", // These two run only in Balsa's own process.
            "logging");
    Set<String> creators = Set.of("<init>", "ofPlatform", "ofVirtual", "startVirtualThread");
    assertThat(
            BALSA.stream()
                .filter(type -> exempt.stream().noneMatch(each -> matches(type, each)))
                .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
                .filter(call -> call.getTargetOwner().isEquivalentTo(Thread.class))
                .filter(call -> creators.contains(call.getName()))
                .map(call -> call.getDescription()))
        .isEmpty();
  }

  @Test
  void oneClassMakesTheErrorsOfTheClient() {
    assertThat(
            BALSA.stream()
                .filter(type -> !type.isAssignableTo(BalsaException.class))
                .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
                .filter(call -> call.getName().equals("<init>"))
                .filter(call -> call.getTargetOwner().isAssignableTo(BalsaException.class))
                .map(call -> call.getOriginOwner().getSimpleName()))
        .containsOnly("ClientErrors");
  }

  @Test
  void onlyTheMembershipPackagesDecideWhoIsAMember() {
    List<Class<?>> decisions =
        List.of(
            Envelope.Change.class,
            ChangeDecision.class,
            PeerGate.Ruling.class,
            JoinStep.ProbeRound.class,
            JoinStep.Refused.class);
    assertThat(
            BALSA.stream()
                .filter(
                    type ->
                        !matches(type, "engine.membership..") && !matches(type, "engine.Envelope"))
                .flatMap(type -> type.getConstructorCallsFromSelf().stream())
                .filter(call -> decisions.stream().anyMatch(call.getTargetOwner()::isAssignableTo))
                .map(call -> call.getDescription()))
        .isEmpty();
  }

  @Test
  void verticlesTransportAndMemberLackTheFactsForARuleOfMembership() {
    Set<String> facts =
        Set.of(
            "hasStarted", "isVoter", "confState", "voters", "learners", "hasHistory", "founders");
    assertThat(
            BALSA.stream()
                .filter(type -> matches(type, "verticle..") || matches(type, "member"))
                .filter(
                    type ->
                        !matches(type, "verticle.peer.ClusterDescriptionCodec")) // It only encodes.
                .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
                .filter(
                    call ->
                        facts.contains(call.getName())
                            || call.getTargetOwner().isEquivalentTo(Request.MemberAdd.class)
                            || call.getTargetOwner().isEquivalentTo(JoinTally.class))
                .map(call -> call.getDescription()))
        .isEmpty();
  }

  @Test
  void callsInThisProcessAreNeitherJsonNorBase64() {
    noClasses()
        .that()
        .haveNameMatching(".*client\\.link\\.Local(Fields|Results).*")
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(JsonObject.class, Base64.class)
        .check(BALSA);
  }

  @Test
  void nothingIsFormattedInTheDefaultLocale() {
    List<String> formatting =
        List.of("formatted", "format", "printf", "toLowerCase", "toUpperCase");
    List<String> owners = List.of("java.lang.String", "java.io.PrintWriter", "java.io.PrintStream");
    assertThat(
            BALSA.stream()
                .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
                .filter(call -> owners.contains(call.getTargetOwner().getName()))
                .filter(call -> formatting.contains(call.getName()))
                .filter(
                    call ->
                        call.getTarget().getRawParameterTypes().stream()
                            .noneMatch(type -> type.isEquivalentTo(Locale.class)))
                .map(call -> call.getDescription()))
        .as("calls that must use Text.format or Locale.ROOT")
        .isEmpty();
  }

  @Test
  void dataNeedsNothingButJava() {
    classes()
        .that()
        .resideInAPackage("io.balsa.data")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage("java..", "io.balsa.data")
        .check(BALSA);
  }

  @Test
  void onlyTheShellsKnowVertx() {
    noClasses()
        .that()
        .resideOutsideOfPackages(
            "io.balsa.bus..",
            "io.balsa.internals",
            "io.balsa.watchdog",
            "io.balsa.net",
            "io.balsa.wire.proto..",
            "io.balsa.port..",
            "io.balsa.api..",
            "io.balsa.backup",
            "io.balsa.member",
            "io.balsa.protocol",
            "io.balsa.discovery..",
            "io.balsa.load",
            "io.balsa.migration..",
            "io.balsa.verticle..",
            "io.balsa.cli..",
            "io.balsa.client..",
            "io.balsa.clustering",
            "io.balsa.gauges",
            "io.balsa.names.tls",
            "io.balsa.micrometer",
            "io.balsa.rxjava3..",
            "io.balsa.junit5",
            "io.balsa.teststore",
            "io.balsa.jdk",
            "io.balsa")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.vertx..", "io.netty..", "io.balsa.internals")
        .allowEmptyShould(true)
        .check(BALSA);
  }

  @Test
  void theJdkApiExposesOnlyTypesOfTheJdkAndItsOwn() {
    assertThat(
            BALSA.stream()
                .filter(type -> matches(type, "jdk") && type.getModifiers().contains(PUBLIC))
                .flatMap(type -> type.getMembers().stream())
                .filter(member -> member.getModifiers().contains(PUBLIC))
                .flatMap(member -> member.getAllInvolvedRawTypes().stream())
                .filter(type -> !type.isPrimitive())
                .map(JavaClass::getName))
        .contains(CompletionStage.class.getName())
        .allMatch(
            name ->
                name.matches("java\\..*|io\\.balsa\\.(jdk|machine)\\..*")
                    || name.matches(
                        "io\\.balsa\\.client\\.(\\w+Exception|ValueChange|ValueEntry)"));
  }

  /** Its API differs between the versions that applications choose. */
  @Test
  void nothingUsesThePrometheusClient() {
    noClasses().should().dependOnClassesThat().resideInAPackage("io.prometheus..").check(BALSA);
  }

  @Test
  void fewClassesUseTheInternalsOfVertx() {
    assertThat(
            BALSA.stream()
                .filter(type -> !matches(type, "rxjava3..")) // Vert.x generates these itself.
                .filter(LayeringTest::usesVertxInternals)
                .map(type -> type.getName().substring(ROOT.length()).replaceAll("\\$.*", ""))
                .distinct())
        .containsExactlyInAnyOrderElementsOf(VERTX_INTERNAL_USERS);
  }

  @Test
  void theCommandLineHasNoHttpClientOfItsOwn() {
    noClasses()
        .that()
        .resideInAPackage("io.balsa.cli")
        .should()
        .dependOnClassesThat()
        .haveNameMatching(
            "java\\.net\\.(http\\..*|.*URLConnection)|io\\.vertx\\..*(Http|Web)Client(?!Options).*")
        .check(BALSA);
  }

  private static boolean usesVertxInternals(JavaClass type) {
    return type.getDirectDependenciesFromSelf().stream()
        .map(arrow -> target(arrow).getName())
        .anyMatch(name -> name.matches("io\\.vertx\\.(.*\\.)?(impl|internal)\\..*"));
  }

  @Test
  void thereAreNoCycles() {
    slices()
        .assignedFrom(new Parts(1))
        .should()
        .beFreeOfCycles()
        .allowEmptyShould(true)
        .check(BALSA);
  }

  @Test
  void thereAreNoCyclesWithinTheEngine() {
    JavaClasses engine = BALSA.that(resideInAPackage("io.balsa.engine.."));

    slices().assignedFrom(new Parts(2)).should().beFreeOfCycles().check(engine);
    slices().assignedFrom(new Parts(3)).should().beFreeOfCycles().check(engine);
  }

  /**
   * The packages down to a depth below the root. Those at that depth include all that they hold.
   */
  private record Parts(int depth) implements SliceAssignment {
    @Override
    public SliceIdentifier getIdentifierOf(JavaClass type) {
      List<String> names =
          Stream.of(type.getPackageName().split("\\.")).skip(2).limit(depth).toList();
      if (names.isEmpty()) {
        return SliceIdentifier.ignore();
      }
      return SliceIdentifier.of(String.join(".", names));
    }

    @Override
    public String getDescription() {
      return "the parts of the house";
    }
  }

  @Test
  void noTestIsSwitchedOffAndNobodySleeps() {
    ArchRule rule =
        noClasses()
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(Disabled.class)
            .orShould()
            .callMethod(Thread.class, "sleep", long.class)
            .orShould()
            .callMethod(TimeUnit.class, "sleep", long.class)
            .allowEmptyShould(true);
    rule.check(BALSA);
    rule.check(TESTS.that(isNot(LayeringTest.class)));
  }

  @Test
  void testsGetTheirVertxFromTheKit() {
    assertThat(
            TESTS.stream()
                .filter(type -> type.tryGetMethod("main", String[].class).isEmpty())
                .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
                .filter(call -> call.getTargetOwner().isEquivalentTo(Vertx.class))
                .filter(call -> List.of("vertx", "builder").contains(call.getName()))
                .map(call -> call.getOriginOwner().getName().replaceAll(".*\\.|\\$.*", "")))
        .as("classes that make a Vert.x and do not use @TempVertx")
        .isSubsetOf(OWN_VERTX.keySet());
  }

  /**
   * All that was compiled together with this, but for messages of protobuf, which are generated and
   * take half of the time. Looking through the class path takes longer.
   */
  private static JavaClasses folderOf(Class<?> type) {
    return new ClassFileImporter()
        .withImportOption(file -> !file.contains("/proto/"))
        .importUrl(type.getProtectionDomain().getCodeSource().getLocation());
  }

  /** Lists what a membership package may import: the layers below it, and the given subpackages. */
  private static List<String> membership(String... folders) {
    Stream<String> below =
        Stream.of(
            "data",
            "raft..",
            "mvcc.command.Result",
            "storage.Identity",
            "engine",
            "engine.membership",
            "engine.request");
    return Stream.concat(below, Stream.of(folders).map(name -> "engine.membership." + name))
        .toList();
  }

  /** What a part of the replica may import: the layers below it, and these of its folders. */
  private static List<String> replica(String... folders) {
    Stream<String> below =
        Stream.of(
            "data",
            "raft.message",
            "mvcc..",
            "storage..",
            "engine",
            "engine.backup",
            "engine.disk",
            "engine.legacy",
            "engine.machine",
            "engine.membership..",
            "machine",
            "engine.request");
    return Stream.concat(below, Stream.of(folders).map(name -> "engine.replica." + name)).toList();
  }

  /** What a part of the client may import: its public types, and these of its folders. */
  private static List<String> client(String... folders) {
    Stream<String> below =
        Stream.of(
            "data",
            "net",
            "bus",
            "engine.request",
            "mvcc.command",
            "protocol",
            "machine",
            "client");
    return Stream.concat(below, Stream.of(folders).map(name -> "client." + name)).toList();
  }

  private static List<String> linkWithChannels() {
    return Stream.concat(
            client("core", "link").stream(),
            Stream.of(
                "port.netty.Http2Channel", "port.netty.HeapSockets", "port.netty.JoinedBuffers"))
        .toList();
  }

  /** What every way in for clients needs, and more. */
  private static List<String> callsAnd(String... more) {
    return Stream.concat(
            Stream.of(
                "data", "bus", "engine.request", "mvcc.auth", "mvcc.command", "protocol", "port"),
            Stream.of(more))
        .toList();
  }

  private static DescribedPredicate<JavaClass> isNot(Class<?> type) {
    return DescribedPredicate.describe(
        "are not " + type.getSimpleName(), each -> !each.isEquivalentTo(type));
  }

  private static JavaClass target(Dependency arrow) {
    return arrow.getTargetClass().getBaseComponentType();
  }

  private static boolean isAllowed(JavaClass from, JavaClass to) {
    // Whatever may use Vert.x may also use "internals": see onlyTheShellsKnowVertx.
    if (from.getPackageName().equals(to.getPackageName()) || matches(to, "internals")) {
      return true;
    }
    if (matches(to, "threads")) { // The pure packages have their own rule against threads.
      return true;
    }
    String entry =
        ARROWS.keySet().stream()
            .filter(each -> matches(from, each))
            .max(Comparator.comparingInt(each -> each.replace("..", "").length()))
            .orElse(null);
    return entry != null && ARROWS.get(entry).stream().anyMatch(each -> matches(to, each));
  }

  private static boolean matches(JavaClass type, String entry) {
    if (entry.endsWith("..")) {
      String top = ROOT + entry.substring(0, entry.length() - 2);
      return type.getPackageName().equals(top) || type.getPackageName().startsWith(top + ".");
    }
    String name = ROOT + entry;
    return type.getPackageName().equals(name)
        || type.getName().equals(name)
        || type.getName().startsWith(name + "$");
  }

  private static boolean isPureJava(JavaClass type) {
    return PURE_JAVA.contains(type.getPackageName()) || PURE_JAVA.contains(type.getName());
  }
}
