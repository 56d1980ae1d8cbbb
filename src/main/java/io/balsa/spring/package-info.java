// These classes are the same in the shaded artifact, and work with the application's Spring and
// Micrometer. So of Balsa they may use only io.balsa.jdk, io.balsa.machine, io.balsa.shedlock and
// the client's exceptions, and of Spring only what both versions have.

/**
 * Balsa in Spring Boot 3.5 and 4: a member or a client as a bean, a health indicator, metrics, an
 * Actuator endpoint, a {@link io.balsa.spring.BalsaLockRegistry} for Spring Integration, and a
 * {@link io.balsa.shedlock.BalsaLockProvider} for ShedLock. Start with {@link
 * io.balsa.spring.BalsaAutoConfiguration}. Arguments must not be null, and results are never null.
 *
 * <h2>Properties</h2>
 *
 * <ul>
 *   <li>{@code balsa.autoconfigure}: {@code member}, {@code client} or {@code temporary}. Without
 *       it, Balsa adds no bean and reads no property.
 *   <li>{@code balsa.member.*}: every flag of {@code balsa server}, except {@code config-file} and
 *       those for logging and tracing. {@code ssl.bundle} and {@code peer-ssl.bundle} name the SSL
 *       bundles of the client port and the peer port.
 *   <li>{@code balsa.client.*}: {@code endpoints}, {@code seeds}, {@code cluster-secret}, {@code
 *       cluster-secret-file}, {@code request-timeout} (7 s by default), {@code trusted-ca-file},
 *       {@code cert-file}, {@code key-file}, {@code keystore-password}, {@code
 *       truststore-password}, {@code ssl.bundle}, {@code user} and {@code password}.
 *   <li>{@code balsa.jobs.max-concurrent-runs}: how many scheduled jobs run at the same time in
 *       this instance; no limit by default.
 *   <li>{@code balsa.lock.ttl}: the TTL of the lock registry's locks; 10 s by default.
 *   <li>{@code balsa.health.timeout}: how long the health indicator waits for a quorum; 2 s by
 *       default.
 *   <li>{@code balsa.health.strict}: whether a managed member without a quorum is {@code DOWN} and
 *       not ready; false by default.
 *   <li>{@code balsa.health.break-liveness}: whether a member that has failed breaks the
 *       application's liveness; by default only a managed one does.
 * </ul>
 *
 * <p>Relaxed binding applies: {@code BALSA_MEMBER_DATA_DIR}, YAML lists, {@code PT2S} and {@code
 * 64MB} all work. An empty value means the default. Startup fails on an unknown member or client
 * property, on a client property for a member, and on a member property for a client. The
 * application's own {@code BalsaStore}, {@code LockRegistry} or {@code LockProvider} bean takes
 * precedence.
 *
 * <h2>Actuator endpoint</h2>
 *
 * <p>Once it is exposed, the web endpoint {@code balsa} shows the status, the diagnosis and the
 * jobs. It runs, pauses and resumes jobs only with {@code
 * management.endpoint.balsa.access=unrestricted}, and shows the text of failures only if {@code
 * management.endpoint.balsa.show-values} allows it.
 *
 * <h2>Tests</h2>
 *
 * <p>{@code balsa.autoconfigure=temporary} gives each test context its own empty member. It keeps
 * the application's machines, timeouts and request limits. It ignores {@code balsa.client.*} and
 * the settings of a deployment: name, data directory, URLs, cluster, discovery, leader priority,
 * TLS, {@code auth-token}, quota, memory budget and {@code skip-commands}. It opens a port only for
 * a URL with port 0, as in {@code balsa.member.listen-client-urls=http://127.0.0.1:0}.
 *
 * <p>To control time and faults, define an instance of a {@link io.balsa.jdk.TestStore} as the
 * {@code BalsaStore} bean.
 *
 * <p>A test may also replace the store with a mock. The metrics then call the mock from background
 * threads, unless the test sets {@code balsa.autoconfigure=false}.
 *
 * <h2>Life cycle</h2>
 *
 * <p>Other beans can use Balsa from their constructors to their destroy methods; a call waits for a
 * quorum for up to the request timeout, 7 s by default. On shutdown, the member stops after the web
 * server's graceful shutdown and after the tasks that Spring waits for.
 *
 * <p>A {@link io.balsa.jdk.Routine} bean starts when the context has started, or with a warning
 * after 30 s, not counting the time in which a {@link io.balsa.jdk.Subscription} waits for a good
 * value or for the member's first quorum. It keeps the JVM alive until it is closed. All routines
 * are cancelled when the context stops or begins to close, and their work is awaited before other
 * lifecycle beans stop.
 *
 * <p>A member stops on its own if it is removed from the cluster or its disk fails. The application
 * keeps running, its health turns {@code DOWN} with the reason, and a {@link
 * io.balsa.spring.BalsaMemberEndedEvent} is published.
 *
 * <p>With {@code balsa.member.membership=managed}, the member announces its stop when the context
 * begins to close. The application refuses traffic until the member has been ready once, and after
 * it has ended; a lost quorum in between is only a warning. A failure breaks liveness, and a
 * removal does not. The application starts while the member waits for its peers, so a call in a
 * constructor may fail: make it when it is needed. Only a subscription waits for the first quorum.
 *
 * <p>AOT processing and a training run ({@code -Dspring.context.exit=onRefresh}) do not start the
 * application's member. A training run for an AOT cache runs {@link io.balsa.jdk.AotTraining}. In a
 * training run, beans can obtain locks and counters, and routines, subscriptions and mirrors are
 * idle, but requests are refused as {@code client-closed}. A typed value's observer gets the
 * defaults. The same holds for a client that reaches no member. AOT processing fixes {@code
 * balsa.autoconfigure}: another value at run time fails the start or is logged, except that {@code
 * member} and {@code temporary} can replace each other. All other properties are read at run time.
 *
 * <p>In WebFlux, call the {@code Async} methods: blocking methods throw {@code
 * IllegalStateException} on an event loop.
 */
package io.balsa.spring;
