package io.balsa.client.recipe;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.faulty.MemberLinks;
import io.balsa.client.link.LeaseStatus;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCalls;
import io.balsa.kit.TempMember;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.servicediscovery.Record;
import io.vertx.servicediscovery.ServiceDiscovery;
import io.vertx.servicediscovery.ServiceDiscoveryOptions;
import io.vertx.servicediscovery.types.HttpEndpoint;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class DiscoveryBackendTest {
  private static final JsonObject GREETER = new JsonObject().put("name", "greeter");

  @TempMember(small = true)
  private static MemberLinks member;

  private static BalsaClient client;

  @BeforeAll
  static void start() throws Exception {
    client = member.client();
  }

  private static ServiceDiscovery discovery(Vertx vertx) {
    return ServiceDiscovery.create(
        vertx,
        new ServiceDiscoveryOptions()
            .setBackendConfiguration(
                new JsonObject()
                    .put("backend-name", "balsa")
                    .put("ttlSeconds", 5)
                    .put("endpoints", new JsonArray().add(member.url()))));
  }

  @Test
  void recordsArePublishedForOtherProcessesAndEndWithTheirOwn() throws Exception {
    Vertx publisher = Vertx.vertx();
    Vertx caller = Vertx.vertx();
    ServiceDiscovery published = discovery(publisher);
    ServiceDiscovery seen = discovery(caller);
    Record greeter =
        await(published.publish(HttpEndpoint.createRecord("greeter", "10.0.0.7", 8080, "/")));
    Record other = await(published.publish(HttpEndpoint.createRecord("x", "10.0.0.7", 1, "/")));

    assertThat(await(seen.getRecord(GREETER))).isEqualTo(greeter);
    assertThat(await(seen.getRecords(new JsonObject()))).hasSize(2);
    await(published.unpublish(other.getRegistration()));
    assertThat(await(seen.getRecord(other.getRegistration()))).isNull();
    assertThat(failure(seen.unpublish(other.getRegistration())))
        .hasMessage("Record '" + other.getRegistration() + "' not found");

    for (ServiceDiscovery each : new ServiceDiscovery[] {published, seen}) {
      String from = each == seen ? "caller" : "publisher";
      greeter.setMetadata(new JsonObject().put("from", from));
      await(each.update(greeter));
      assertThat(await(seen.getRecord(GREETER)).getMetadata().getString("from")).isEqualTo(from);
    }
    await(publisher.close());

    assertThat(await(seen.getRecord(GREETER))).isNull();
    await(caller.close());
  }

  @Test
  void anotherProcessCanTakeARecordOut() throws Exception {
    Vertx caller = Vertx.vertx();
    Record greeter =
        await(
            discovery(member.vertx)
                .publish(HttpEndpoint.createRecord("taken-out", "10.0.0.7", 8080, "/")));

    String key = "balsa/discovery/" + greeter.getRegistration();
    String lease = await(client.get(key)).leaseId();

    await(discovery(caller).unpublish(greeter.getRegistration()));

    Link link = member.link();
    until(
        "its publisher has given it up",
        () ->
            link.send(LinkCalls.keepAlive(lease))
                .map(LeaseStatus::info)
                .map(false)
                .otherwise(ClientErrors::isLeaseNotFound)
                .await());
    assertThat(await(client.get(key))).isNull();
    await(caller.close());
  }

  @Test
  void theConfigurationMayHaveStringsButNoMisspeltKeyInPlaceOfAnOption() {
    JsonObject config =
        new JsonObject()
            .put("backend-name", "balsa")
            .put("endpoints", member.url())
            .put("ttlSeconds", "1m")
            .put("ttl-seconds", 5);
    Vertx vertx = Vertx.vertx();
    try {
      ServiceDiscovery discovery =
          ServiceDiscovery.create(
              vertx, new ServiceDiscoveryOptions().setBackendConfiguration(config));
      Record record = await(discovery.publish(new Record().setName("spelt")));

      String lease = await(client.get("balsa/discovery/" + record.getRegistration())).leaseId();
      assertThat(await(member.link().send(LinkCalls.keepAlive(lease))).info().ttlSeconds())
          .isEqualTo(60);
      ServiceDiscoveryOptions misspelt =
          new ServiceDiscoveryOptions()
              .setBackendConfiguration(config.copy().putNull("ttlSeconds"));
      assertThatThrownBy(() -> ServiceDiscovery.create(vertx, misspelt))
          .hasMessageContaining("unknown option \"ttl-seconds\", did you mean ttlSeconds?");
    } finally {
      await(vertx.close());
    }
  }

  @Test
  void isNotUsedUnlessItIsNamed() throws Exception {
    Vertx vertx = Vertx.vertx();
    ServiceDiscovery local = ServiceDiscovery.create(vertx);

    await(local.publish(HttpEndpoint.createRecord("greeter", "10.0.0.7", 8080, "/")));

    assertThat(await(local.getRecord(GREETER))).isNotNull();
    await(vertx.close());
  }

  @Test
  void livesOnWithoutTheVerticleThatCreatedIt() throws Exception {
    Vertx vertx = Vertx.vertx();
    AtomicReference<ServiceDiscovery> made = new AtomicReference<>();
    Record record = HttpEndpoint.createRecord("outlives", "10.0.0.7", 8080, "/");
    String id =
        await(
            vertx.deployVerticle(
                context -> {
                  made.set(discovery(vertx));
                  return made.get().publish(record);
                }));

    await(vertx.undeploy(id));

    assertThat(await(made.get().getRecord(record.getRegistration()))).isEqualTo(record);
    await(discovery(vertx).update(record.setName("renamed")));
    assertThat(vertx.sharedData().getLocalMap("io.balsa.client.spi.DiscoveryRecords").size())
        .isEqualTo(1);
    await(vertx.close());
  }

  @Test
  void aVerticleUnpublishesWhileItsVertxCloses() throws Exception {
    Vertx publisher = Vertx.vertx();
    ServiceDiscovery discovery = discovery(publisher);
    Record record = await(discovery.publish(HttpEndpoint.createRecord("last", "10.0.0.7", 1, "/")));
    Promise<Void> unpublished = Promise.promise();
    await(
        publisher.deployVerticle(
            new VerticleBase() {
              @Override
              public Future<?> stop() {
                return discovery.unpublish(record.getRegistration()).onComplete(unpublished);
              }
            }));

    await(publisher.close());

    await(unpublished.future());
    assertThat(await(client.get("balsa/discovery/" + record.getRegistration()))).isNull();
  }

  @Test
  void anUpdateStoresAnUnknownRecord() throws Exception {
    ServiceDiscovery discovery = discovery(member.vertx);
    Record record =
        HttpEndpoint.createRecord("unknown", "10.0.0.7", 1, "/").setRegistration("own-id");

    await(discovery.update(record));

    assertThat(await(client.get("balsa/discovery/own-id")).json()).isEqualTo(record.toJson());
    await(discovery.unpublish("own-id"));
    assertThat(await(client.get("balsa/discovery/own-id"))).isNull();
  }
}
