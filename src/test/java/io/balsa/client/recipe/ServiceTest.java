package io.balsa.client.recipe;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.KeyValue;
import io.balsa.client.RefusedException;
import io.balsa.client.Registration;
import io.balsa.client.Service;
import io.balsa.client.ServiceInstance;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.client.faulty.MemberLinks;
import io.balsa.kit.Await;
import io.balsa.kit.TempMember;
import io.balsa.protocol.RequestKind;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class ServiceTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempMember(small = true)
  private static MemberLinks member;

  private static BalsaClient client;

  @BeforeAll
  static void start() throws Exception {
    client = member.client();
  }

  private static ServiceInstance instance(String id) {
    return new ServiceInstance(id, "10.0.0.7", 8080, new JsonObject().put("zone", "a"));
  }

  private static JsonObject draining() {
    return new JsonObject().put("draining", true);
  }

  /** The ids of each list that came. */
  private static List<String> lists(ReadStream<List<ServiceInstance>> stream) {
    List<String> lists = new CopyOnWriteArrayList<>();
    stream.handler(
        list -> lists.add(String.join(" ", list.stream().map(ServiceInstance::id).toList())));
    return lists;
  }

  private static void expire(FaultyLink link) throws Exception {
    for (String lease : link.memory().leases()) {
      await(link.expire(lease));
    }
  }

  @Test
  void listsWhoIsRegistered() throws Exception {
    Service service = client.service("list");
    List<String> lists = lists(service.observe());
    until("the empty list came", () -> lists.equals(List.of("")));

    Registration b = await(service.register(instance("b")));
    await(service.register(instance("a")));
    await(client.put("balsa/service/list/other", "no instance"));
    assertThat(await(service.instances())).containsExactly(instance("a"), instance("b"));
    await(b.update(draining()));
    assertThat(await(service.instances()).get(1))
        .isEqualTo(new ServiceInstance("b", "10.0.0.7", 8080, draining()));
    await(b.deregister());
    await(b.deregister());

    assertThat(await(service.instances())).containsExactly(instance("a"));
    until("b is gone", () -> lists.get(lists.size() - 1).equals("a"));
    assertThat(lists).startsWith("", "b", "a b").endsWith("a");
    assertThat(((RefusedException) failure(b.update(draining()))).kind()).isEqualTo("deregistered");
  }

  /** When the instance was registered, which must be after this revision. */
  private static long registeredAfter(long revision) {
    return Await.value(
        "it is registered after revision " + revision,
        LIMIT,
        () ->
            Optional.ofNullable(await(client.get("balsa/service/lost/a")))
                .map(KeyValue::createRevision)
                .filter(created -> created > revision));
  }

  @Test
  void anInstanceComesBackAfterALostLease() throws Exception {
    FaultyLink link = member.faultyLink();
    BalsaClient instances = member.client(link);
    List<String> lists = lists(client.service("lost").observe());
    await(instances.service("lost").register(instance("a"), 1));

    long revision = registeredAfter(0);
    for (int i = 0; i < 3; i++) {
      link.nextWrites(FaultyLink.Fault.NO_ANSWER, FaultyLink.Fault.REFUSED);
      expire(link);
      revision = registeredAfter(revision);
    }
    await(instances.close());
    until("it goes with its client", () -> lists.get(lists.size() - 1).isEmpty());
  }

  @Test
  void anInstanceComesBackAsSoonAsItMay() throws Exception {
    AtomicBoolean isDenied = new AtomicBoolean();
    RefusedException denied = new RefusedException(403, "permission-denied", "no");
    BalsaClient instances =
        member.client(
            new RefusingLink(
                member.link(),
                (kind, document) ->
                    (kind == RequestKind.PUT || kind == RequestKind.TXN) && isDenied.get()
                        ? denied
                        : null));
    Service service = client.service("denied");
    Registration registration = await(instances.service("denied").register(instance("a")));

    isDenied.set(true);
    assertThat(failure(registration.update(draining()))).hasMessage("no");
    assertThat(await(service.instances())).containsExactly(instance("a"));
    isDenied.set(false);

    until(
        "the update is there",
        () -> {
          List<ServiceInstance> list = await(service.instances());
          return list.get(0).metadata().equals(draining());
        });
    await(instances.close());
  }

  @Test
  void anUpdateReachesTheClusterThoughTheLeaseIsLost() throws Exception {
    FaultyLink link = member.faultyLink();
    BalsaClient instances = member.client(link);
    Service service = client.service("update");
    Registration registration = await(instances.service("update").register(instance("a"), 60));

    link.isBehind = true; // Its watch tells nothing.
    expire(link); // Which the client learns by the update.
    assertThat(await(service.instances())).isEmpty();
    await(registration.update(draining()));

    assertThat(await(service.instances()))
        .extracting(ServiceInstance::metadata)
        .containsExactly(draining());
    await(registration.deregister());
    assertThat(await(service.instances())).isEmpty();
    assertThat(link.memory().leases()).isEmpty();
    await(instances.close());
  }

  @Test
  void updatesTakeEffectInTheirOrderAndTheirNumberIsBounded() throws Exception {
    FaultyLink link = member.faultyLink();
    BalsaClient instances = member.client(link);
    Registration registration = await(instances.service("order").register(instance("a")));
    link.holdAnswers();
    List<Future<Void>> updates = new ArrayList<>();
    for (int i = 0; i <= KeptKey.WAITING_MAX + 1; i++) {
      updates.add(registration.update(new JsonObject().put("number", i)));
    }
    RefusedException refused = (RefusedException) failure(updates.get(KeptKey.WAITING_MAX + 1));
    assertThat(refused.kind()).isEqualTo("too-many-requests");

    link.releaseAnswers();

    await(updates.get(KeptKey.WAITING_MAX));
    assertThat(await(client.service("order").instances()).get(0).metadata())
        .isEqualTo(new JsonObject().put("number", KeptKey.WAITING_MAX));
    await(instances.close());
  }

  @Test
  void aFailedRegistrationLeavesNothing() throws Exception {
    FaultyLink link = member.faultyLink();
    BalsaClient instances = member.client(link);
    assertThat(failure(instances.service("bad").register(instance("a/b"))))
        .hasMessageContaining("instance name: found 'a/b'");
    assertThatThrownBy(() -> client.service("a/b")).hasMessageContaining("service name");
    assertThatThrownBy(() -> new ServiceInstance("h", 0)).hasMessageContaining("port: found 0");
    assertThat(failure(instances.service("bad").register(instance("a"), 0)))
        .isInstanceOf(RefusedException.class);
    assertThat(link.memory().leases()).isEmpty();
    assertThat(await(client.service("bad").instances())).isEmpty();
    await(instances.close());
    assertThat(Stream.of("a").map(id -> instances.service("bad").register(instance(id))))
        .allSatisfy(late -> assertThat(failure(late)).hasMessage("the client is closed"));
  }

  private static ServiceInstance at(String host) {
    return new ServiceInstance("web-0", host, 80, new JsonObject());
  }

  private static void awaitListed(Service service, ServiceInstance instance) {
    until(instance + " is listed", () -> service.instances().await().equals(List.of(instance)));
  }

  @Test
  void aReplacedInstanceNeitherChangesNorRemovesItsSuccessor() throws Exception {
    FaultyLink link = member.faultyLink();
    BalsaClient old = member.client(link);
    Service service = client.service("replaced");
    Registration first = await(old.service("replaced").register(at("old"), 60));
    await(service.register(at("new"), 60));
    long registered = await(client.get("balsa/service/replaced/web-0")).modRevision();

    assertThat(((RefusedException) failure(first.update(draining()))).kind()).isEqualTo("replaced");
    expire(link);
    assertThat(((RefusedException) failure(first.update(draining()))).kind()).isEqualTo("replaced");
    await(first.deregister());
    await(old.close());

    assertThat(await(client.get("balsa/service/replaced/web-0")).modRevision())
        .isEqualTo(registered);
    assertThat(link.openWatches()).isZero();
  }

  @Test
  void aReplacedInstanceComesBackIfItsSuccessorLeavesFirst() throws Exception {
    Service service = client.service("rollback");
    await(service.register(at("old"), 60));

    await(await(service.register(at("new"), 60)).deregister());

    awaitListed(service, at("old"));
  }

  @Test
  void aDeletedInstanceComesBackEachTime() throws Exception {
    Service service = client.service("deleted");
    await(service.register(at("live"), 60));
    for (int i = 0; i < 3; i++) {
      assertThat(await(client.delete("balsa/service/deleted/web-0")).deleted()).isEqualTo(1);
      awaitListed(service, at("live"));
    }
  }

  @Test
  void aUserThatMayOnlyWriteUpdatesItsInstance() throws Exception {
    RefusedException denied = new RefusedException(403, "permission-denied", "no");
    BalsaClient writer =
        member.client(
            new RefusingLink(
                member.link(), (kind, document) -> kind == RequestKind.TXN ? denied : null));

    await(await(writer.service("blind").register(instance("a"))).update(draining()));

    assertThat(await(client.service("blind").instances()).get(0).metadata()).isEqualTo(draining());
    await(writer.close());
  }
}
