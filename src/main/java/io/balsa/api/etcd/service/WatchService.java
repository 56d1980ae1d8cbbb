package io.balsa.api.etcd.service;

import io.balsa.api.etcd.transport.StreamMethod;
import io.balsa.data.ByteWriter;
import io.balsa.data.ProtoWriter;
import io.balsa.mvcc.command.Change;
import io.balsa.mvcc.command.ChangeBytes;
import io.balsa.mvcc.command.WatchEvent;
import io.balsa.port.EncodedEvents;
import io.balsa.port.EventLoopState;
import io.balsa.protocol.ItemProto;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The service {@code etcdserverpb.Watch}. Each call is a {@link WatchSession}. */
public final class WatchService {
  public static final String WATCH = "/etcdserverpb.Watch/Watch";

  /** The filters of a watch, as bits. */
  static final int NO_PUT = 1;

  static final int NO_DELETE = 2;

  // One for each combination of the filters.
  private static final List<EncodedEvents.Form> FORMS =
      IntStream.rangeClosed(0, NO_PUT | NO_DELETE)
          .<EncodedEvents.Form>mapToObj(unwanted -> changed -> write(changed, unwanted))
          .toList();

  private final EventLoopState loop;

  public WatchService(EventLoopState loop) {
    this.loop = loop;
  }

  public void register(Map<String, StreamMethod> methods) {
    methods.put(WATCH, call -> new WatchSession(loop, this, call));
  }

  /** The encoded events of a revision, without those that are filtered out. Shared. */
  byte[] events(WatchEvent.Changed changed, int unwanted) {
    return loop.encoded().of(changed, FORMS.get(unwanted));
  }

  /** The encoded events of some changes, without those that are filtered out. */
  static byte[] write(WatchEvent.Changes changed, int unwanted) {
    List<Change> changes = changed.changes();
    ProtoWriter out = new ProtoWriter(Math.toIntExact(changed.bytes()));
    for (int i = changes.size() - 1; i >= 0; i--) {
      Change change = changes.get(i);
      if (isWanted(change, unwanted)) {
        int before = out.size();
        if (change.previous() != null) {
          ItemProto.write(out, 3, change.previous(), /* keysOnly= */ false);
        }
        ItemProto.write(out, 2, change.item(), /* keysOnly= */ false);
        out.bool(1, change.deletion()).message(11, before);
      }
    }
    return out.toArray();
  }

  private static boolean isWanted(Change change, int unwanted) {
    return (unwanted & (change.deletion() ? NO_DELETE : NO_PUT)) == 0;
  }

  /** Tells the lengths that {@link #write} gives to changes. */
  static ChangeBytes measure(int unwanted) {
    return (change, valueLength, previousLength) -> {
      if (!isWanted(change, unwanted)) {
        return 0;
      }
      long bytes =
          ProtoWriter.numberBytes(change.deletion() ? 1 : 0)
              + ItemProto.bytes(change.item(), valueLength)
              + (change.previous() == null
                  ? 0
                  : ItemProto.bytes(change.previous(), previousLength));
      return 1 + ByteWriter.varintBytes(bytes) + bytes;
    };
  }

  /**
   * Where to cut encoded events into messages.
   *
   * @return the end of a fragment from {@code start} on, which is shorter than {@code bytesMax} or
   *     has one event
   */
  static int endOfFragment(byte[] events, int start, int bytesMax) {
    if (events.length - start < bytesMax) {
      return events.length;
    }
    int end = endOfEvent(events, start);
    int next = end;
    while (next - start < bytesMax) {
      end = next;
      next = endOfEvent(events, end);
    }
    return end;
  }

  /** The end of the event at {@code start}, which has a tag of one byte and its length in front. */
  private static int endOfEvent(byte[] events, int start) {
    int position = start + 1;
    int length = 0;
    for (int shift = 0; ; shift += 7) {
      byte part = events[position++];
      length |= (part & 0x7f) << shift;
      if (part >= 0) {
        return position + length;
      }
    }
  }
}
