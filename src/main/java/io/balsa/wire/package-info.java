/**
 * What members say to each other, as bytes and back: the frames of the two streams between peers,
 * laid out as {@code balsa/peer/v1/peer.proto} says.
 *
 * <p>Frames are written by hand, and the frequent ones are read by hand, because raft messages are
 * most of a member's traffic: an entry goes from record to bytes with at most one copy of its data
 * and no object in between. The generated classes read the rare ones, and the tests compare all
 * bytes with theirs. A change that an older member would misread must raise {@link
 * io.balsa.wire.Wire#VERSION}; one that it may skip need not. The hello keeps its place and its
 * version, so that both ends can say which is the older. Calls of one question and one answer have
 * their version in the name of the service.
 *
 * <p>Unknown fields are skipped, and so are unknown kinds of frames, messages and signals. A later
 * release can therefore add any kind whose loss is harmless. An unknown type of entry is refused,
 * because a log can have no gaps.
 *
 * <p>Pure and without state. Bytes from outside end in a {@code MalformedException}, never in
 * another exception, and cost memory only in proportion to their own length. Start with {@link
 * io.balsa.wire.Frame}, then {@link io.balsa.wire.Wire}.
 *
 * <p>{@link io.balsa.wire.MessageCodec} offers the encoding of raft messages to applications. It is
 * public API, and must go on decoding what any release encoded.
 */
package io.balsa.wire;
