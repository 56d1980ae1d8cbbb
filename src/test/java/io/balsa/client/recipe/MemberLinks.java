package io.balsa.client.recipe;

import static io.balsa.kit.Await.await;

import io.balsa.client.BalsaClient;
import io.balsa.client.link.Link;
import io.balsa.client.link.LocalLink;
import io.balsa.client.spi.InternalClient;
import io.balsa.data.Bookings;
import io.balsa.kit.TestMember;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.Random;

/** Links to a small member, sound and faulty, and clients over them. */
final class MemberLinks {
  private static final int REQUEST_TIMEOUT_MILLIS = 7_000;

  final Vertx vertx;
  private final TestMember member;

  MemberLinks(TestMember member) {
    this.vertx = member.vertx();
    this.member = member;
    member.awaitReady(); // Until then its cluster is too old for additions.
  }

  /** Starts the member of another cluster in the same Vert.x. */
  MemberLinks another(Path directory) {
    return new MemberLinks(TestMember.start(vertx, TestMember.small(directory)));
  }

  String url() {
    return member.url();
  }

  Link link() {
    return await(
        LocalLink.open(
            vertx,
            member.addresses(),
            new Bookings(),
            REQUEST_TIMEOUT_MILLIS,
            TestMember.SMALL_REQUEST_BYTES_MAX));
  }

  FaultyLink faultyLink(Memory memory, long seed) {
    return new FaultyLink(vertx, link(), memory, new Random(seed));
  }

  FaultyLink faultyLink() {
    return faultyLink(new Memory(), 1);
  }

  BalsaClient client() {
    return client(link());
  }

  BalsaClient client(Link link) {
    return InternalClient.over(vertx, link);
  }

  void stop() {
    member.stop();
  }
}
