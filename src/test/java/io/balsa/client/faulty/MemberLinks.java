package io.balsa.client.faulty;

import static io.balsa.kit.Await.await;

import io.balsa.client.BalsaClient;
import io.balsa.client.core.VertxScheduler;
import io.balsa.client.link.Link;
import io.balsa.client.link.local.LocalLink;
import io.balsa.client.spi.InternalClient;
import io.balsa.data.ApiMemoryUsage;
import io.balsa.kit.Holders;
import io.balsa.kit.TestMember;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.Random;

/** Creates working and faulty links to a small real member, and clients that use those links. */
public final class MemberLinks {
  private static final int REQUEST_TIMEOUT_MILLIS = 7_000;

  public final Vertx vertx;
  private final TestMember member;

  public MemberLinks(TestMember member) {
    this.vertx = member.vertx();
    this.member = member;
    member.awaitReady(); // Until then, the cluster version is too low for additions.
  }

  /** Starts the member of another cluster in the same Vert.x. */
  public MemberLinks another(Path directory) {
    return new MemberLinks(TestMember.start(vertx, TestMember.small(directory)));
  }

  public String url() {
    return member.url();
  }

  public Link link() {
    return await(
        LocalLink.open(
            vertx,
            member.addresses(),
            new ApiMemoryUsage(),
            REQUEST_TIMEOUT_MILLIS,
            TestMember.SMALL_REQUEST_BYTES_MAX));
  }

  public FaultyLink faultyLink(long seed) {
    return new FaultyLink(VertxScheduler.create(vertx), link(), new Random(seed));
  }

  public FaultyLink faultyLink() {
    return faultyLink(1);
  }

  public BalsaClient client() {
    return client(link());
  }

  public BalsaClient client(Link link) {
    return Holders.unawaited(InternalClient.over(vertx, link));
  }

  public void stop() {
    member.stop();
  }
}
